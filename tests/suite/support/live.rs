//! Boots a cluster in real time with its ports open, and runs the real clients against it.

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use labkit_cluster::spec::ApiServerSpec;
use labkit_cluster::{Cluster, ClusterSpec, ServeOptions, ServedEndpoints};
use labkit_sim::{Pace, World, run};
use labkit_test_host::isolated;
use labkit_test_support::https::Endpoint;
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, BufReader};
use tokio::process::Command;

/// Timeout for a client.
const CLIENT_MAX: Duration = Duration::from_secs(120);

/// A running cluster, and a folder with the files that clients need.
#[derive(Debug)]
pub struct LiveCluster {
    pub world: World,
    pub cluster: Cluster,
    pub served: ServedEndpoints,
    folder: TempDir,
}

/// Exit code and output of a client.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientOutput {
    pub code: i32,
    pub stdout: String,
    pub stderr: String,
}

/// Returns the spec of a cluster that has only etcd and API servers.
pub fn api_servers(replicas: u8) -> ClusterSpec {
    let api_server = Some(ApiServerSpec { replicas, ..ApiServerSpec::default() });
    ClusterSpec { etcd: Some(Default::default()), api_server, ..ClusterSpec::default() }
}

/// Boots a cluster in real time, opens its ports and runs `body`.
pub fn with_cluster<Fut: Future<Output = ()>>(spec: ClusterSpec, body: impl FnOnce(LiveCluster) -> Fut) {
    run(Pace::Wall, 7, |world| async move {
        let cluster = Cluster::boot(&world, &spec).await.unwrap();
        let served = cluster.serve(&ServeOptions::default()).await.unwrap();
        let live = LiveCluster { world: world.clone(), cluster, served, folder: TempDir::new().unwrap() };
        live.file("kubeconfig", live.served.kubeconfig.as_deref().unwrap_or_default());
        live.file("ca.crt", &live.served.etcd_ca_pem);
        live.file("client.crt", &live.served.etcd_cert_pem);
        live.file("client.key", &live.served.etcd_key_pem);
        body(live).await;
        assert_eq!(world.bugs(), Vec::<String>::new());
    });
}

impl LiveCluster {
    /// The folder in which commands run. It is deleted at the end of the test.
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// The address of the API server, with an administrator's credentials.
    pub fn endpoint(&self) -> Endpoint {
        Endpoint::of(self.served.kubeconfig.as_deref().unwrap())
    }

    /// Writes a file in [`Self::folder`].
    pub fn file(&self, name: &str, text: &str) {
        let path = self.folder().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }

    /// Runs a shell command, whose kubectl and etcdctl connect to the cluster.
    pub async fn shell(&self, line: &str) -> ClientOutput {
        self.shell_until(line, None).await
    }

    /// Like [`Self::shell`], but stops the command after it has printed a number of lines. Its exit code is then 0.
    pub async fn shell_until(&self, line: &str, lines_max: Option<usize>) -> ClientOutput {
        let mut child = self.command(line).spawn().expect("the shell starts");
        let group = Pid::from_raw(child.id().expect("it is running").cast_signed());
        // The group may have ended just now.
        let stop = || _ = killpg(group, Signal::SIGKILL);
        let (mut out, mut err) = (BufReader::new(child.stdout.take().unwrap()), child.stderr.take().unwrap());
        let (mut stdout, mut stderr) = (String::new(), String::new());
        let read_lines = async {
            for _ in 0..lines_max.unwrap_or(usize::MAX) {
                if out.read_line(&mut stdout).await.expect("the output is text") == 0 {
                    return child.wait().await.expect("it ran").code().unwrap_or(-1);
                }
            }
            stop();
            0
        };
        let reading = async { tokio::join!(read_lines, err.read_to_string(&mut stderr)).0 };
        let Ok(code) = tokio::time::timeout(CLIENT_MAX, reading).await else {
            stop();
            panic!("{line} does not end. It has printed:\n{stdout}");
        };
        ClientOutput { code, stdout, stderr }
    }

    fn command(&self, line: &str) -> Command {
        let endpoints: Vec<&str> = self.served.etcd_endpoints.iter().map(|(_, url)| url.as_str()).collect();
        let mut command = Command::from(isolated("sh"));
        command.args(["-c", line]).process_group(0).kill_on_drop(true);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        command.current_dir(self.folder()).env("HOME", self.folder()).env("TZ", "UTC");
        command.env("KUBECONFIG", self.folder().join("kubeconfig"));
        command.env("ETCDCTL_API", "3").env("ETCDCTL_ENDPOINTS", endpoints.join(","));
        command.env("ETCDCTL_CACERT", "ca.crt").env("ETCDCTL_CERT", "client.crt");
        command.env("ETCDCTL_KEY", "client.key");
        command
    }

    /// Repeats `probe` after every message in the world until it returns a value.
    pub async fn until<T, Fut: Future<Output = Option<T>>>(
        &self,
        what: &str,
        mut probe: impl FnMut() -> Fut,
    ) -> T {
        let waiting = async {
            loop {
                let seen = self.world.trace().last_id();
                if let Some(found) = probe().await {
                    return found;
                }
                self.world.trace().after(seen).await;
            }
        };
        tokio::time::timeout(CLIENT_MAX, waiting).await.unwrap_or_else(|_| panic!("never: {what}"))
    }
}
