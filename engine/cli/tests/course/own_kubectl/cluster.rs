//! A cluster on a real port whose time passes only on request, so that two runs of a script reach the same states.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use labkit_cluster::{Cluster, ClusterSpec, ServeOptions};
use labkit_live::session::Session;
use labkit_sim::{Pace, World};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Mutex;

use crate::files;

/// Half a day more than 30 days, so that an age of `30d` does not change while a test runs.
pub const AGE: SignedDuration = SignedDuration::from_hours(30 * 24 + 12);

/// The world, the gate and the traffic of a [`SteppedCluster`].
type Shared = (World, Arc<Mutex<()>>, Arc<AtomicUsize>);

pub struct SteppedCluster {
    pub world: World,
    pub kubeconfig: String,
    /// The port of [`relay`].
    pub port: u16,
    traffic: Arc<AtomicUsize>,
    /// Held while the cluster works, so that no request arrives in the meantime.
    gate: Arc<Mutex<()>>,
    brake: Option<mpsc::Sender<()>>,
    lab: Option<Session>,
    _cluster: Cluster,
}

/// Returns the date at which the clusters of a test start.
pub fn start_date() -> Timestamp {
    let now = labkit_sim::run(Pace::Wall, 0, |world| async move { world.clock().now() });
    Timestamp::from_second(now.as_second() / 3600 * 3600).unwrap() - AGE
}

/// Tokio's paused clock jumps to the next timer unless a blocking task runs. This one runs until the result is dropped.
fn brake() -> Option<mpsc::Sender<()>> {
    let (brake, released) = mpsc::channel();
    tokio::task::spawn_blocking(move || released.recv());
    Some(brake)
}

fn spec(flags: &str) -> ClusterSpec {
    let mut spec =
        json!({"etcd": {}, "apiServer": {}, "controllerManager": {}, "scheduler": {}, "nodes": {"count": 1}});
    for flag in flags.split_whitespace() {
        match flag.split_once('=').unwrap_or((flag, "")) {
            ("--nodes", count) => spec["nodes"]["count"] = count.parse::<u16>().unwrap().into(),
            ("--metrics-server", "") => spec["metricsServer"] = json!({}),
            ("--network", "") => spec["network"] = json!({}),
            ("--storage", "") => {
                spec["controllerManager"]["flags"]["enable-hostpath-provisioner"] = "true".into()
            }
            ("--authorization-mode", modes) => {
                spec["apiServer"]["flags"]["authorization-mode"] = modes.into()
            }
            _ => panic!("a script cannot use the flag {flag}"),
        }
    }
    serde_json::from_value(spec).unwrap()
}

impl SteppedCluster {
    /// Must be called on a runtime whose clock is paused. The script's line `# up:` or `# lab:` selects the cluster.
    pub async fn boot(world: World, script: &str, start: Timestamp) -> SteppedCluster {
        let setting = |name| script.lines().find_map(|line| line.strip_prefix(name));
        let flags = setting("# up:").unwrap_or_default();
        let lab = setting("# lab: ").map(files::lab);
        let spec = lab.as_ref().map_or_else(|| spec(flags), |lab| lab.lab.cluster.clone());
        world.clock().shift_date(start.duration_since(world.clock().now()));
        world.trace().keep_bodies();
        let cluster = Cluster::boot(&world, &spec).await.unwrap();
        if flags.contains("--storage") {
            cluster.install_storage_class().await.unwrap();
        }
        // The setup of a lab can stop API servers, whose ports must be known by then.
        let served = cluster.serve(&ServeOptions::default()).await.unwrap();
        let lab = match lab {
            Some(lab) => {
                // The page has no commands for this task, and its setup would race with those of the task before.
                let mut lab = lab.with_variants_of(1);
                lab.lab.tasks.retain(|task| task.id != "your-turn");
                Some(Session::start(lab, cluster.clone(), 1).await)
            }
            None => None,
        };
        tokio::time::sleep(Duration::from_secs(2)).await;
        let brake = brake();
        let server = served.api_server_url.unwrap().replace("https://", "");
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let kubeconfig = served.kubeconfig.unwrap().replace(&server, &address.to_string());
        let (gate, traffic) = (Arc::default(), Arc::default());
        let shared: Shared = (world.clone(), Arc::clone(&gate), Arc::clone(&traffic));
        labkit_sim::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                // While the clock runs, the server's timeout for the handshake would expire.
                let _gate = shared.1.lock().await;
                if let Ok(server) = TcpStream::connect(&server).await {
                    labkit_sim::spawn(relay(client, server, shared.clone()));
                }
            }
        });
        SteppedCluster {
            world,
            kubeconfig,
            port: address.port(),
            traffic,
            gate,
            brake,
            lab,
            _cluster: cluster,
        }
    }

    /// Waits until no component can run. Returns a number that grows whenever a client sends or receives something.
    pub async fn traffic(&self) -> usize {
        let _gate = self.gate.lock().await;
        self.world.settle().await;
        self.traffic.load(Ordering::Relaxed)
    }

    pub async fn advance(&mut self, by: Duration) {
        let clock = self.world.clock().clone();
        self.with_running_clock(async {
            if !by.is_zero() {
                clock.fast_forward(by).await
            }
        })
        .await;
    }

    /// Runs `labkit fault VERB TARGET` in the lab.
    pub async fn fault(&mut self, verb: &str, target: &str) {
        let lab = self.lab.clone().unwrap();
        let work = async {
            match verb {
                "stop" => _ = lab.stop(target).await.unwrap(),
                "start" => _ = lab.start_component(target).await.unwrap(),
                // Some of the faults have been healed already.
                "heal" => {
                    for fault in lab.faults() {
                        let _ = lab.heal(&fault.id).await;
                    }
                }
                _ => {
                    let fault = json!({"id": "", verb.replace("-off", "Off"): target});
                    lab.fault(serde_json::from_value(fault).unwrap()).await.unwrap();
                }
            }
        };
        self.with_running_clock(work).await;
    }

    /// Lets time pass until the work has ended, and then waits until no component can run.
    async fn with_running_clock(&mut self, work: impl Future<Output = ()>) {
        let _gate = self.gate.lock().await;
        self.world.settle().await;
        // The work must set its timer before the brake is released, or the clock would jump past it.
        tokio::join!(biased; work, async { self.brake = None });
        self.brake = brake();
        self.world.settle().await;
    }
}

/// Passes the bytes of a connection on. Those of the client wait until no component can run, so the speed of a client
/// does not affect the order of events.
async fn relay(client: TcpStream, server: TcpStream, shared: Shared) {
    client.set_nodelay(true).and_then(|()| server.set_nodelay(true)).unwrap();
    let (client, server) = (client.into_split(), server.into_split());
    tokio::join!(copy(client.0, server.1, &shared, true), copy(server.0, client.1, &shared, false));
}

async fn copy(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, (world, gate, traffic): &Shared, waits: bool) {
    let mut buffer = vec![0; 1 << 16];
    while let Ok(length @ 1..) = from.read(&mut buffer).await {
        if waits {
            let _gate = gate.lock().await;
            world.settle().await;
        }
        traffic.fetch_add(1, Ordering::Relaxed);
        // After an error, the rest is read and dropped, so that the other direction is not reset.
        let _ = to.write_all(&buffer[..length]).await;
    }
}
