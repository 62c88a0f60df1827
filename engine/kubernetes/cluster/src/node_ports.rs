//! Opens the node ports of services on the loopback address of this computer, for real clients. A connection enters the
//! cluster at the first worker whose rules let it through, as if it came from another machine.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::net::Ipv4Addr;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use labkit_client::Pipe;
use labkit_sim::watch;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Notify;
use tokio::task::JoinHandle;

use crate::cluster::{Cluster, Inner, LocalNodePort};
use crate::layout::control_plane_nodes;

/// Time until a port that did not open is tried again.
const RETRY: Duration = Duration::from_secs(5);
const BUFFER: usize = 16 << 10;

impl Cluster {
    /// Keeps the TCP node ports of all services open on 127.0.0.1, and returns their state. This needs wall pace. It
    /// sends no request to the API server, so a live lab has the same history as a graded run.
    pub fn serve_node_ports(&self) -> watch::Receiver<Vec<LocalNodePort>> {
        let (state, receiver) = watch::channel(Vec::new());
        if self.spec().network.is_some() {
            let changes = Arc::new(Notify::new());
            self.inner
                .machines
                .values()
                .for_each(|machine| machine.kernel().observe_node_ports(changes.clone()));
            self.world().component("nodePorts").spawn(follow(Arc::downgrade(&self.inner), changes, state));
        }
        receiver
    }
}

/// Opens and closes ports as the rules change.
async fn follow(cluster: Weak<Inner>, changes: Arc<Notify>, state: watch::Sender<Vec<LocalNodePort>>) {
    let mut open: BTreeMap<u16, JoinHandle<()>> = BTreeMap::new();
    loop {
        let wanted = cluster.upgrade().map(|inner| node_ports(&inner)).unwrap_or_default();
        let wanted: BTreeMap<u16, String> = wanted.into_iter().flat_map(|(_, ports)| ports).collect();
        for (_, task) in open.extract_if(.., |port, _| !wanted.contains_key(port)) {
            task.abort();
        }
        let mut ports = Vec::new();
        for (port, service) in wanted {
            let mut error = None;
            if let Entry::Vacant(entry) = open.entry(port) {
                match TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await {
                    Ok(listener) => {
                        entry.insert(labkit_sim::spawn(accept(cluster.clone(), listener, port)));
                    }
                    Err(why) => error = Some(why.to_string()),
                }
            }
            ports.push(LocalNodePort { port, service, error });
        }
        let is_complete = ports.len() == open.len();
        state.send_replace(ports);
        tokio::select! {
            biased;
            () = changes.notified() => {}
            () = tokio::time::sleep(RETRY), if !is_complete => {}
        }
    }
}

/// Returns the workers with their node ports.
fn node_ports(inner: &Inner) -> Vec<(String, BTreeMap<u16, String>)> {
    let masters = control_plane_nodes(&inner.spec);
    let workers = inner.machines.iter().filter(|(name, _)| !masters.contains(name));
    workers.map(|(name, machine)| (name.clone(), machine.kernel().node_ports())).collect()
}

async fn accept(cluster: Weak<Inner>, listener: TcpListener, port: u16) {
    loop {
        match listener.accept().await {
            Ok((stream, _)) => drop(labkit_sim::spawn(connect(cluster.clone(), stream, port))),
            // The process may have no file descriptor left until other connections end.
            Err(_) => tokio::time::sleep(RETRY).await,
        }
    }
}

/// Serves a connection. If it does not reach a pod, it is closed.
async fn connect(cluster: Weak<Inner>, stream: TcpStream, port: u16) -> Option<()> {
    let inner = cluster.upgrade()?;
    if !inner.world.admits(stream.peer_addr().ok()?, stream.local_addr()).await {
        return None;
    }
    let serving = node_ports(&inner).into_iter().filter(|(_, ports)| ports.contains_key(&port));
    let pipe = inner.open_connection(serving.map(|(node, _)| node).collect(), port).await?;
    relay(stream, pipe).await;
    Some(())
}

/// Copies bytes in both directions, until the pod has closed its side.
async fn relay(stream: TcpStream, pipe: Pipe) {
    let ((mut from_client, mut to_client), Pipe { sender, mut receiver }) = (stream.into_split(), pipe);
    let requests = async move {
        let mut piece = vec![0; BUFFER];
        while let Ok(length @ 1..) = from_client.read(&mut piece).await {
            if sender.send(Bytes::copy_from_slice(&piece[..length])).await.is_err() {
                break;
            }
        }
        drop(sender);
        std::future::pending::<()>().await;
    };
    let responses = async move {
        while let Some(bytes) = receiver.recv().await {
            if to_client.write_all(&bytes).await.is_err() {
                break;
            }
        }
    };
    tokio::select! {
        biased;
        () = responses => {}
        () = requests => {}
    }
}
