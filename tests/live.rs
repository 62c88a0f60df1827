//! Boots a cluster in real time with its ports open, and runs the real clients against it.

use std::future::Future;
use std::path::Path;
use std::process::{Output, Stdio};
use std::time::Duration;

use labkit_cluster::{Cluster, ClusterSpec, ServeOptions, ServedEndpoints};
use labkit_sim::{Pace, World, run};
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, Command};

/// Timeout for a client.
const CLIENT_MAX: Duration = Duration::from_secs(60);

/// Exit code of a shell command that was stopped, as in `timeout(1)`.
const TIMED_OUT: i32 = 124;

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

/// Whether a program is installed. A test without it is skipped with a message; in CI a missing program is a failure.
pub fn has(program: &str) -> bool {
    let found = std::env::var_os("PATH")
        .is_some_and(|path| std::env::split_paths(&path).any(|folder| folder.join(program).is_file()));
    if !found {
        assert!(std::env::var_os("CI").is_none(), "{program} is missing; ./tests/run says where to get it");
        eprintln!("SKIPPED: {program} is missing; ./tests/run says where to get it");
    }
    found
}

/// Boots a cluster in real time, opens its ports and runs `body`.
pub fn with_cluster<Fut: Future<Output = ()>>(spec: ClusterSpec, body: impl FnOnce(LiveCluster) -> Fut) {
    run(Pace::Wall, 7, |world| async move {
        let cluster = Cluster::boot(&world, &spec).await.unwrap();
        let served = cluster.serve(&ServeOptions::default()).await.unwrap();
        let folder = TempDir::new().unwrap();
        let write = |name: &str, text: &str| std::fs::write(folder.path().join(name), text).unwrap();
        write("kubeconfig", served.kubeconfig.as_deref().unwrap_or_default());
        write("ca.crt", &served.etcd_ca_pem);
        write("client.crt", &served.etcd_cert_pem);
        write("client.key", &served.etcd_key_pem);
        body(LiveCluster { world: world.clone(), cluster, served, folder }).await;
        assert_eq!(world.bugs(), Vec::<String>::new());
    });
}

impl LiveCluster {
    /// A temporary folder that is deleted at the end of the test.
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// Writes a file beside the kubeconfig and returns its path.
    pub fn file(&self, name: &str, text: &str) -> String {
        let path = self.folder.path().join(name);
        std::fs::write(&path, text).unwrap();
        path.to_str().unwrap().to_owned()
    }

    /// Runs kubectl. The arguments are separated by blanks.
    pub async fn kubectl(&self, arguments: &str) -> ClientOutput {
        finish(self.kubectl_command(arguments)).await
    }

    /// Runs kubectl with additional environment variables.
    pub async fn kubectl_with(&self, arguments: &str, variables: &[(&str, &str)]) -> ClientOutput {
        let mut command = self.kubectl_command(arguments);
        command.envs(variables.iter().copied());
        finish(command).await
    }

    /// Runs kubectl with `stdin` as its input. The arguments may contain blanks.
    pub async fn kubectl_with_input(&self, words: &[&str], stdin: &str) -> ClientOutput {
        let mut command = self.kubectl_command("");
        command.args(words);
        run_with_input(command, stdin).await
    }

    /// Runs kubectl on a terminal and types `typed`. All output is in `stdout`.
    pub async fn kubectl_on_a_terminal(&self, arguments: &str, typed: &str) -> ClientOutput {
        let mut command = Command::new("script");
        let line = format!("kubectl {arguments}");
        // util-linux and BSD have different versions of `script`.
        if cfg!(target_os = "linux") {
            command.args(["-qec", &line, "/dev/null"]);
        } else {
            command.args(["-q", "/dev/null", "sh", "-c", &line]);
        }
        command.env("KUBECONFIG", self.folder.path().join("kubeconfig")).env("HOME", self.folder.path());
        run_with_input(command, typed).await
    }

    /// Runs kubectl and returns its output. Panics if it fails.
    #[track_caller]
    pub fn kubectl_ok(&self, arguments: &str) -> impl Future<Output = String> {
        let command = self.kubectl_command(arguments);
        let arguments = arguments.to_owned();
        async move {
            let printed = finish(command).await;
            assert_eq!(printed.code, 0, "kubectl {arguments}: {}", printed.stderr);
            printed.stdout
        }
    }

    /// Runs a shell command in the folder of the kubeconfig. `stop_after` ends commands that do not end by themselves.
    pub async fn shell(&self, line: &str, stop_after: Option<Duration>) -> ClientOutput {
        let mut command = Command::new("sh");
        command.args(["-c", line]).process_group(0).kill_on_drop(true);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        command.current_dir(self.folder.path()).env("HOME", self.folder.path()).env("TZ", "UTC");
        command.env("KUBECONFIG", self.folder.path().join("kubeconfig"));
        command.env_remove("KUBE_EDITOR").env_remove("EDITOR");
        let child = command.spawn().expect("the shell starts");
        let group = Pid::from_raw(child.id().expect("it is running").cast_signed());
        let mut output = std::pin::pin!(child.wait_with_output());
        if let Ok(output) = tokio::time::timeout(stop_after.unwrap_or(CLIENT_MAX), &mut output).await {
            return printed(output.expect("it ran"));
        }
        // The group may have ended just now.
        let _ = killpg(group, Signal::SIGKILL);
        ClientOutput { code: TIMED_OUT, ..printed(output.await.expect("it ran")) }
    }

    /// Starts kubectl and returns its output line by line, for `--watch`.
    pub fn kubectl_lines(&self, arguments: &str) -> OutputLines {
        OutputLines::of(self.kubectl_command(arguments))
    }

    fn kubectl_command(&self, arguments: &str) -> Command {
        let mut command = Command::new("kubectl");
        command.args(arguments.split_whitespace());
        command.env("KUBECONFIG", self.folder.path().join("kubeconfig")).env("HOME", self.folder.path());
        command
    }

    /// Runs etcdctl with the endpoints of all members.
    pub async fn etcdctl(&self, arguments: &str) -> ClientOutput {
        finish(self.etcdctl_command(arguments)).await
    }

    pub fn etcdctl_lines(&self, arguments: &str) -> OutputLines {
        OutputLines::of(self.etcdctl_command(arguments))
    }

    fn etcdctl_command(&self, arguments: &str) -> Command {
        let endpoints: Vec<&str> = self.served.etcd_endpoints.iter().map(|(_, url)| url.as_str()).collect();
        let mut command = Command::new("etcdctl");
        command.args(arguments.split_whitespace());
        command
            .env("ETCDCTL_API", "3")
            .env("ETCDCTL_ENDPOINTS", endpoints.join(","))
            .env("ETCDCTL_CACERT", self.folder.path().join("ca.crt"))
            .env("ETCDCTL_CERT", self.folder.path().join("client.crt"))
            .env("ETCDCTL_KEY", self.folder.path().join("client.key"));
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

async fn finish(mut command: Command) -> ClientOutput {
    let output = command.stdin(Stdio::null()).kill_on_drop(true).output();
    printed(tokio::time::timeout(CLIENT_MAX, output).await.expect("the client ends").expect("it starts"))
}

/// Runs a client with `stdin` as its input.
async fn run_with_input(mut command: Command, stdin: &str) -> ClientOutput {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
    let mut child = command.spawn().expect("the client starts");
    let mut writer = child.stdin.take().expect("it is piped");
    let feeding = async {
        // The client may exit without reading its input.
        let _ = writer.write_all(stdin.as_bytes()).await;
        drop(writer);
    };
    let both = async { tokio::join!(feeding, child.wait_with_output()).1 };
    printed(tokio::time::timeout(CLIENT_MAX, both).await.expect("the client ends").expect("it ran"))
}

fn printed(output: Output) -> ClientOutput {
    // Since 1.34, kubectl also names the namespace of a deleted object.
    let deleted = regex::Regex::new(r#"" (force )?deleted from \S+ namespace"#).expect("a constant");
    ClientOutput {
        code: output.status.code().unwrap_or(-1),
        stdout: deleted.replace_all(&String::from_utf8_lossy(&output.stdout), "\" ${1}deleted").into_owned(),
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}

/// The output of a running client, line by line. Dropping this ends the client.
#[derive(Debug)]
pub struct OutputLines {
    _child: Child,
    lines: tokio::io::Lines<BufReader<tokio::process::ChildStdout>>,
}

impl OutputLines {
    fn of(mut command: Command) -> OutputLines {
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null()).kill_on_drop(true);
        let mut child = command.spawn().expect("the client starts");
        let lines = BufReader::new(child.stdout.take().expect("it is piped")).lines();
        OutputLines { _child: child, lines }
    }

    /// Returns the next line, or `None` when the client has ended.
    pub async fn next(&mut self) -> Option<String> {
        let line = tokio::time::timeout(CLIENT_MAX, self.lines.next_line()).await;
        line.expect("the client goes on").expect("its output is text")
    }

    /// Returns the next line that contains `part`.
    pub async fn line_with(&mut self, part: &str) -> String {
        let reading = async {
            loop {
                let line =
                    self.lines.next_line().await.expect("its output is text").expect("the client goes on");
                if line.contains(part) {
                    return line;
                }
            }
        };
        tokio::time::timeout(CLIENT_MAX, reading).await.unwrap_or_else(|_| panic!("no line with {part:?}"))
    }
}
