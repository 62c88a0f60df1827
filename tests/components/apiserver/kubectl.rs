//! Tests with the real kubectl over TLS, in real time. The tables of `tests/suite` cover the usual commands.

use std::path::PathBuf;
use std::process::Stdio;

use labkit_apiserver::edge::ServerTls;
use labkit_pki::{Authority, LeafSpec, kubeconfig};
use labkit_test_host::{has, isolated};
use tokio::io::{AsyncBufReadExt, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};

use super::*;

/// A live server and a home directory for kubectl.
pub(super) struct LiveServer {
    cluster: TestCluster,
    home: tempfile::TempDir,
    config: PathBuf,
}

impl LiveServer {
    async fn boot(world: &World) -> LiveServer {
        let etcd = Etcd::boot(world, EtcdConfig::default()).await;
        let cluster = TestCluster::start(world, &etcd, "apiserver", config(&etcd)).await;
        let authority = Authority::new(world, "kubernetes");
        let names = vec!["localhost".to_owned(), "127.0.0.1".to_owned()];
        let leaf = authority.issue(&LeafSpec {
            common_name: "kube-apiserver".to_owned(),
            names,
            ..Default::default()
        });
        let admin = authority.issue(&LeafSpec {
            common_name: "kubernetes-admin".to_owned(),
            organizations: vec!["system:masters".to_owned()],
            ..Default::default()
        });
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("https://{}", listener.local_addr().unwrap());
        let tls = ServerTls::new(&leaf, authority.cert_pem()).unwrap();
        let transport = cluster.server.transport();
        cluster.component.spawn(labkit_apiserver::edge::serve(world.clone(), transport, listener, tls, None));
        let home = tempfile::tempdir().unwrap();
        let config = home.path().join("admin.conf");
        std::fs::write(&config, kubeconfig("labkit", &url, authority.cert_pem(), "kubernetes-admin", &admin))
            .unwrap();
        LiveServer { cluster, home, config }
    }

    /// Returns the command `kubectl ARGUMENTS`, which is stopped after a minute.
    fn command(&self, arguments: &str) -> Command {
        let mut command = Command::from(isolated("timeout"));
        command.args(["60", "kubectl", "--kubeconfig"]).arg(&self.config).args(arguments.split(' '));
        command.env("HOME", self.home.path());
        command
    }

    /// Runs `kubectl ARGUMENTS`, where `INPUT` is a file that contains `input`. Returns standard output and standard error.
    pub(super) async fn kubectl(&self, arguments: &str, input: &str) -> String {
        let file = self.home.path().join("input.yaml");
        std::fs::write(&file, input).unwrap();
        let output =
            self.command(&arguments.replace("INPUT", &file.to_string_lossy())).output().await.unwrap();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    }

    /// Runs kubectl and checks that the output contains the texts.
    async fn shows(&self, arguments: &str, input: &str, parts: &[&str]) {
        let output = self.kubectl(arguments, input).await;
        for part in parts {
            assert!(output.contains(part), "kubectl {arguments} does not show {part:?}:\n{output}");
        }
    }
}

/// A kubectl that keeps running. It exits when the server does.
struct Watch(Child, Lines<BufReader<ChildStdout>>);

impl Watch {
    fn start(command: &mut Command) -> Watch {
        let mut child = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
        let lines = BufReader::new(child.stdout.take().unwrap()).lines();
        Watch(child, lines)
    }

    /// Waits for a line that begins with these words.
    async fn shows(&mut self, words: &[&str]) {
        while let Some(line) = self.1.next_line().await.unwrap() {
            if line.split_whitespace().collect::<Vec<_>>().starts_with(words) {
                return;
            }
        }
        panic!("kubectl does not show {words:?}");
    }
}

pub(super) fn run_live<Fut: Future<Output = ()>>(body: impl FnOnce(LiveServer) -> Fut) {
    if !has("kubectl") {
        return;
    }
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let live = LiveServer::boot(&world).await;
        body(live).await;
        assert_eq!(world.bugs(), [""; 0]);
    });
}

#[test]
fn kubectl_requests_are_recorded_as_causes() {
    run_live(|live| async move {
        live.shows("create deployment cd --image=nginx", "", &["deployment.apps/cd created"]).await;
        let records = live.cluster.world.trace().records();
        let asked = records.iter().find(|record| record.payload.kind() == "POST").unwrap();
        assert_eq!((&*asked.from, &*asked.to), ("kubectl", "apiserver"));
        assert_eq!(asked.payload.fields()["user"], "kubernetes-admin");
        let caused = |record: &&labkit_sim::Record| record.cause == Some(asked.id);
        let to: Vec<&str> = records.iter().filter(caused).map(|record| &*record.to).collect();
        assert!(to.contains(&"etcd1") && to.contains(&"kubectl"), "{to:?}");
    });
}

#[test]
fn kubectl_works_with_http_1() {
    run_live(|live| async move {
        let mut watch = Watch::start(live.command("get pods -w").env("DISABLE_HTTP2", "1"));
        for name in ["first", "second"] {
            live.cluster.post(PODS, pod(name)).await;
            watch.shows(&[name, "0/1", "Pending"]).await;
        }
    });
}

#[test]
fn killing_the_server_closes_its_connections() {
    run_live(|live| async move {
        let mut watch = Watch::start(&mut live.command("get pods -w"));
        // The first pod may come from the list. The second one shows that the watch is open.
        for name in ["first", "second"] {
            live.cluster.post(PODS, pod(name)).await;
            watch.shows(&[name]).await;
        }
        live.cluster.component.kill().await;
        let timed_out = Some(124);
        assert_ne!(watch.0.wait().await.unwrap().code(), timed_out, "kubectl waits for a dead server");
        live.shows("get ns", "", &["was refused"]).await;
    });
}

#[test]
fn responses_have_an_audit_id_and_forbid_caching() {
    run_live(|live| async move {
        let parts = ["Audit-Id: ", "Cache-Control: no-cache, private", "Content-Type: application/json"];
        live.shows("get namespaces -v=8", "", &parts).await;
    });
}

#[test]
fn kubectl_logs_in_with_a_certificate_a_token_and_a_plugin() {
    run_live(|live| async move {
        live.shows("auth whoami", "", &["kubernetes-admin", "[system:masters system:authenticated]"]).await;
        live.kubectl("create serviceaccount robot", "").await;
        let token = live.kubectl("create token robot", "").await;
        let admin: Value = serde_yaml::from_str(&std::fs::read_to_string(&live.config).unwrap()).unwrap();
        let log_in = async |user: Value, command: &str, expected: &str| {
            let mut config = admin.clone();
            config["users"][0]["user"] = user;
            live.shows(&format!("--kubeconfig INPUT {command}"), &config.to_string(), &[expected]).await;
        };
        let (robot, version) = ("system:serviceaccount:default:robot", "client.authentication.k8s.io/v1");
        log_in(json!({"token": token.trim()}), "auth whoami", robot).await;
        let credential =
            json!({"apiVersion": version, "kind": "ExecCredential", "status": {"token": token.trim()}});
        let plugin = json!({"apiVersion": version, "command": "echo", "args": [credential.to_string()], "interactiveMode": "Never"});
        log_in(json!({"exec": plugin}), "auth whoami", robot).await;

        let refused = "You must be logged in to the server (Unauthorized";
        let stranger =
            Authority::new(&live.cluster.world, "elsewhere").issue(&LeafSpec::new("kubernetes-admin"));
        let stranger: Value = serde_yaml::from_str(&kubeconfig("", "", "", "", &stranger)).unwrap();
        log_in(stranger["users"][0]["user"].clone(), "get --raw /api", refused).await;
        let why = format!("{refused}: Kubernetes 1.19 removed basic authentication");
        log_in(json!({"username": "ana", "password": "secret"}), "get --raw /api", &why).await;
    });
}
