//! The image of etcd in an ordinary pod: a store with one member, whose data ends with its container.
//!
//! Not implemented: its ports. Only servers of the same pod reach it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use futures::future::BoxFuture;
use labkit_client::{Request, Response};
use labkit_etcd::{Etcd, EtcdConfig};
use labkit_node::pod_server::{PodProcess, PodServer};
use tokio::sync::oneshot;

use super::flags;

const LISTEN: &str = "listen-client-urls";

/// The uid of a pod, and a port of its loopback address.
pub(super) type PodPort = (String, u16);

/// The stores that run in pods. Clones share them.
#[derive(Debug, Clone, Default)]
pub(crate) struct PodStores(Arc<Mutex<BTreeMap<PodPort, Etcd>>>);

impl PodStores {
    pub(super) fn locked(&self) -> MutexGuard<'_, BTreeMap<PodPort, Etcd>> {
        self.0.lock().expect("no panic happens under this lock")
    }
}

#[derive(Debug)]
pub(super) struct PodEtcd {
    stores: PodStores,
    process: PodProcess,
    port: u16,
}

impl PodEtcd {
    pub fn new(stores: &PodStores, process: PodProcess) -> Result<PodEtcd, String> {
        // No client asks for the advertised URLs.
        let flags = flags::parse(&process.command, &[LISTEN, "advertise-client-urls"])?;
        let port = flags::local_port(flags.get(LISTEN).unwrap_or(&"http://localhost:2379"))?;
        Ok(PodEtcd { stores: stores.clone(), process, port })
    }
}

impl PodServer for PodEtcd {
    fn run(&self) -> BoxFuture<'_, String> {
        Box::pin(async move {
            let (world, name) = (self.process.client.world().clone(), self.process.name.clone());
            let (stores, place) = (self.stores.clone(), (self.process.pod.clone(), self.port));
            if stores.locked().contains_key(&place) {
                return format!("listen tcp 127.0.0.1:{}: bind: address already in use", self.port);
            }
            // This task outlives the container and its machine, so that it can end the member.
            let (_running, ended) = oneshot::channel::<()>();
            world.component(&format!("{name}/runtime")).spawn(async move {
                let config = EtcdConfig { own_name: Some(name.clone()), ..EtcdConfig::default() };
                let etcd = Etcd::boot(&world, config).await;
                stores.locked().insert(place.clone(), etcd.clone());
                let _the_container_has_ended = ended.await;
                stores.locked().remove(&place);
                etcd.kill(&name).await.expect("the member has this name");
                let disk = world.disk(&name);
                disk.files("").iter().for_each(|file| disk.remove(file));
            });
            std::future::pending().await
        })
    }

    fn port(&self) -> Option<u16> {
        None
    }

    fn respond(&self, _: Request) -> BoxFuture<'_, Response> {
        unreachable!("a server without a port gets no requests")
    }
}
