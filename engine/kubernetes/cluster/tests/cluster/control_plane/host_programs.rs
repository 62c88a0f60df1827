//! The programs of nodes: `tcpdump`, `ss`, `crictl`, the runtime's journal, and `chroot` from a container.

use std::time::Duration;

use labkit_cluster::Cluster;
use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::node::SessionOptions;
use labkit_sim::Rule;
use serde_json::{Value, json};

use super::{TLS, on_node, options, result_of, run};
use crate::{create, wait};

/// Creates a pod and waits until it has had time to start.
pub async fn start_pod(cluster: &Cluster, name: &str, spec: Value) {
    create(cluster, "Pod", name, json!({"spec": spec})).await;
    wait(10).await;
}

fn nginx() -> Value {
    json!({"containers": [{"name": "nginx", "image": "nginx"}]})
}

/// Runs a command on a node, which must print each of the texts.
pub async fn check(cluster: &Cluster, node: &str, command: &str, expected: &[&str]) -> String {
    let text = on_node(cluster, node, command).await;
    let missing: Vec<&&str> = expected.iter().filter(|expected| !text.contains(**expected)).collect();
    assert!(missing.is_empty(), "{command}: missing {missing:?} in:\n{text}");
    text
}

#[test]
fn tcpdump_shows_the_messages_of_its_node() {
    run(1, |cluster| async move {
        let expected = [
            "eth0  Out IP 10.0.0.11.",
            " > 10.0.0.1.6443: Flags [P.], seq 1:",
            "eth0  In  IP 10.0.0.1.6443 > ",
            "4 packets captured",
        ];
        let text = check(&cluster, "worker1", "tcpdump -i any port 6443 -n -c 4", &expected).await;
        assert_eq!(text.matches(" IP ").count(), 4, "{text}");
        check(&cluster, "master", "tcpdump -i lo -c1 dst port 2379", &[" > localhost.2379: "]).await;
        let other = on_node(&cluster, "worker1", "timeout 30 tcpdump -ni any port 2379").await;
        assert!(other.starts_with("listening on any") && !other.contains(" IP "), "{other}");
        for (wrong, why) in
            [("-w a", "invalid option -w"), ("-i eth9", "No such device"), ("-c 0", "invalid packet count")]
        {
            check(&cluster, "master", &format!("tcpdump {wrong}"), &[why]).await;
        }
    });
}

#[test]
fn tcpdump_shows_lost_messages_only_where_they_leave() {
    run(1, |cluster| async move {
        let groups = ["kubelet/worker1", "apiServer/0"].map(|name| [name.to_owned()].into()).to_vec();
        cluster.world().network().add(Rule::Partition { groups });
        let command = "timeout 30 tcpdump -n src host 10.0.0.11 2> /dev/null | grep -c ' IP '";
        assert_eq!(on_node(&cluster, "master", command).await, "0\n");
        assert_ne!(on_node(&cluster, "worker1", command).await, "0\n");
    });
}

#[test]
fn tcpdump_shows_requests_to_pods() {
    run(1, |cluster| async move {
        start_pod(&cluster, "web", nginx()).await;
        let command = "(sleep 1; curl -s -o /dev/null 10.244.1.2/a) & tcpdump -i cni0 -c 1 port http";
        check(&cluster, "worker1", command, &[" > 10.244.1.2.http: ", ": HTTP: GET /a HTTP/1.1\n"]).await;
    });
}

#[test]
fn ss_shows_what_runs_on_the_node() {
    run(1, |cluster| async move {
        let expected = [
            "127.0.0.1:2379 ",
            "10.0.0.1:2380 ",
            "0.0.0.0:6443 ",
            "127.0.0.1:10259 ",
            "((\"kube-controller\",pid=",
        ];
        check(&cluster, "master", "ss -tlnp", &expected).await;
        check(&cluster, "worker1", "ss -tnp", &["ESTAB ", " 10.0.0.1:6443 users:((\"kubelet\",pid=812))"])
            .await;
        start_pod(&cluster, "own", nginx()).await;
        assert!(!on_node(&cluster, "worker1", "ss -tln").await.contains(":80 "));
        let mut spec = nginx();
        spec["hostNetwork"] = json!(true);
        start_pod(&cluster, "shared", spec).await;
        check(
            &cluster,
            "worker1",
            "ss -tln; curl -s localhost",
            &["0.0.0.0:80 ", "0.0.0.0:10250 ", "nginx!"],
        )
        .await;
        let stopped = on_node(&cluster, "worker1", "systemctl stop kubelet; ss -tan").await;
        assert!(!stopped.contains(":10250") && !stopped.contains("ESTAB"), "{stopped}");
    });
}

#[test]
fn the_tools_of_administrators_agree_about_a_node() {
    run(1, |cluster| async move {
        let output = async |command: &str| on_node(&cluster, "worker1", command).await;
        let ids = "netstat -tulpn | awk '/:10250 .*LISTEN/ {print $7}'; pidof kubelet; pgrep -l '^kubel'";
        let printed = output(ids).await;
        let lines = Vec::from_iter(printed.lines().filter(|line| !line.starts_with("labkit: ")));
        assert_eq!(lines, ["812/kubelet", "812", "812 kubelet"]);
        assert_eq!(output("free -m | awk '/Mem:/ {print ($3 >= 350), ($2 - $3 - $7 < 2)}'").await, "1 1\n");
        assert_eq!(
            output("ip -br addr show type bridge | awk '{print $1, $3}'").await,
            "cni0 10.244.1.1/24\n"
        );
        output("sleep 120; systemctl restart kubelet; sleep 120").await;
        let writers = async |options: &str| {
            output(&format!(
                "journalctl -xu kubelet --no-pager {options} | grep -o 'kubelet.81.' | uniq | xargs"
            ))
            .await
        };
        assert_eq!(writers("-r").await, "kubelet[813 kubelet[812\n");
        assert!(writers("--since '3 min ago'").await.ends_with("kubelet[813\n"));
        assert_eq!(writers("--until -3m").await, "kubelet[812\n");
        assert_eq!(output("journalctl --since tomorrow").await, "-- No entries --\n");
    });
}

#[test]
fn no_program_of_a_node_ignores_an_argument() {
    run(1, |cluster| async move {
        let unknown = "for tool in $(ls /bin | grep -vxE '\\[+|echo|expr|false|printf|test|true|yes'); do
            $tool --surplus < /dev/null > /dev/null 2>&1 && echo $tool; done";
        let printed = on_node(&cluster, "master", unknown).await;
        assert!(printed.lines().all(|line| line.starts_with("labkit: ")), "{printed}");
        let commands = "crictl ps,crictl pods,crictl images etcd,crictl logs $id,crictl inspect $id,free,iptables-save,\
            ipvsadm -Ln,journalctl,netstat,nft list ruleset,pgrep kubelet,ps aux,ss,\
            su -c true root,sudo hostname";
        for command in commands.split(',') {
            let script = format!(
                "id=$(crictl ps -q --name etcd); for word in '' surplus; do {command} $word > /dev/null 2>&1 && echo obeyed || echo refused; done"
            );
            let printed = on_node(&cluster, "master", &script).await;
            let results = Vec::from_iter(printed.lines().filter(|line| !line.starts_with("labkit: ")));
            assert_eq!(results, ["obeyed", "refused"], "{command}");
        }
    });
}

#[test]
fn the_directories_of_the_network_plugin_say_that_it_is_simulated() {
    run(1, |cluster| async move {
        let printed = on_node(&cluster, "worker1", "ls /etc/cni/net.d /opt/cni/bin").await;
        assert_eq!(printed.matches("has only the files that are simulated").count(), 2, "{printed}");
    });
}

#[test]
fn crictl_shows_and_changes_the_runtime() {
    run(1, |cluster| async move {
        start_pod(&cluster, "web", nginx()).await;
        let on_worker =
            async |command: &str, expected: &[&str]| check(&cluster, "worker1", command, expected).await;
        on_worker("crictl pods --namespace default", &["POD ID ", " Ready ", " web "]).await;
        assert_eq!(on_worker("crictl pods -q --name other", &[]).await, "");
        on_worker("crictl images", &["docker.io/library/nginx ", " latest "]).await;
        let images = "crictl images -q nginx | wc -l; crictl images -q nginx:1 | wc -l";
        assert_eq!(on_worker(images, &[]).await, "1\n0\n");
        assert_eq!(on_node(&cluster, "master", "crictl pods -q --label component=etcd | wc -l").await, "1\n");
        let endpoints = "echo 'runtime-endpoint: unix:///a' > /etc/crictl.yaml; crictl ps; \
            crictl -r unix:///run/containerd/containerd.sock pods; rm /etc/crictl.yaml";
        on_worker(endpoints, &["dial unix /a: ", " web "]).await;
        let invalid = "echo 'timeout: [' > /etc/crictl.yaml; crictl ps; rm /etc/crictl.yaml";
        on_worker(invalid, &["load config file: yaml: "]).await;
        let id = on_worker("crictl ps -q --pod $(crictl pods -q)", &[]).await;
        let id = id.trim();
        let details: Value =
            serde_json::from_str(&on_worker(&format!("crictl inspect {id}"), &[]).await).unwrap();
        assert_eq!(details["status"]["state"], "CONTAINER_RUNNING");
        assert_eq!(details["status"]["labels"]["io.kubernetes.pod.name"], "web");
        on_worker(
            &format!("echo a | crictl exec -i {id} sh -c 'cat; hostname; exit 3'; echo $?"),
            &["a\nweb\n3\n"],
        )
        .await;
        on_worker(&format!("crictl rm {id}"), &["is running, please stop it first"]).await;
        on_worker(&format!("crictl rm -f {id}; sleep 20"), &[id]).await;
        let after = on_worker("crictl ps -a --quiet", &[]).await;
        assert!(after.lines().count() == 1 && !after.contains(id), "{after}");
        let calls =
            on_worker("journalctl -u containerd | cut -d'\"' -f4 | head -6 | tr '\\n' ' '", &[]).await;
        assert_eq!(calls, "RunPodSandbox PullImage CreateContainer StartContainer Exec StopContainer ");
        assert!(!on_worker("journalctl -u kubelet", &["kubelet[812]"]).await.contains("containerd["));
    });
}

/// Types a text into a terminal, and returns what it prints within five seconds.
async fn type_text(session: &mut Session, text: &'static str) -> String {
    session.input.send(Input::Stdin(text.into())).await.unwrap();
    let mut printed = String::new();
    let reading = async {
        while let Some(Output::Stdout(bytes)) = session.output.recv().await {
            printed.push_str(&String::from_utf8_lossy(&bytes));
        }
    };
    assert!(tokio::time::timeout(Duration::from_secs(5), reading).await.is_err(), "it has ended: {printed}");
    printed
}

#[test]
fn chroot_gives_a_container_the_programs_of_its_node() {
    run(1, |cluster| async move {
        let mounts = json!([{"name": "root", "mountPath": "/host"}]);
        let container = json!({"name": "debugger", "image": "busybox", "command": ["sleep", "9999"], "volumeMounts": mounts});
        let volumes = json!([{"name": "root", "hostPath": {"path": "/"}}]);
        start_pod(
            &cluster,
            "debug",
            json!({"hostNetwork": true, "containers": [container], "volumes": volumes}),
        )
        .await;
        let open = |options| {
            cluster.machine("worker1").unwrap().open_session("default", "debug", "debugger", options).unwrap()
        };
        assert_eq!(result_of(open(options("crictl ps"))).await.1, 127);
        assert_eq!(result_of(open(options("chroot /tmp"))).await.1, 1);
        let command = "chroot /host bash -c 'systemctl is-active kubelet > /tmp/state'";
        assert_eq!(result_of(open(options(command))).await, (String::new(), 0));
        assert_eq!(on_node(&cluster, "worker1", "cat /tmp/state").await, "active\n");

        // Ctrl-C ends the program, and not the shell that `chroot` has started.
        let mut terminal =
            open(SessionOptions { command: Some(vec!["sh".to_owned()]), tty: true, ..options("") });
        for text in ["chroot /host\n", "tcpdump icmp\n", "\x03"] {
            type_text(&mut terminal, text).await;
        }
        assert!(type_text(&mut terminal, "crictl ps\n").await.contains(" debugger "));
        type_text(&mut terminal, "exit\n").await;
        assert!(type_text(&mut terminal, "crictl ps\n").await.contains("not found"));
    });
}

#[test]
fn etcdctl_watches_until_it_is_stopped() {
    run(1, |cluster| async move {
        let changes = format!("(sleep 1; etcdctl {TLS} put /a/b c; etcdctl {TLS} del /a/b) > /dev/null &");
        let watched =
            on_node(&cluster, "master", &format!("{changes} timeout 5 etcdctl {TLS} watch --prefix /a/"))
                .await;
        assert_eq!(watched, "PUT\n/a/b\nc\nDELETE\n/a/b\n\n");
        let old = format!("etcdctl {TLS} compaction 5; etcdctl {TLS} watch --rev 2 a; echo $?");
        check(
            &cluster,
            "master",
            &old,
            &["has been compacted)\nError: watch is canceled by the server\n5\n"],
        )
        .await;
        check(&cluster, "master", "ETCDCTL_API=2 etcdctl get a", &["only version 3"]).await;
    });
}

#[test]
fn an_ordinary_pod_with_the_image_of_etcd_leaves_the_control_plane_alone() {
    run(1, |cluster| async move {
        let member = cluster.world().find("etcd1").unwrap();
        let containers = json!([{"name": "own", "image": "registry.k8s.io/etcd"}]);
        start_pod(&cluster, "store", json!({"nodeName": "master", "containers": containers})).await;
        let script = "id=$(crictl ps | grep ' own ' | cut -d' ' -f1); crictl exec $id etcdctl version; crictl stop $id; sleep 3";
        check(&cluster, "master", script, &["etcdctl version: 3.5"]).await;
        assert_eq!(member.state(), labkit_sim::ComponentState::Running);
    });
}

#[test]
fn a_container_that_runs_another_command_of_a_components_image_leaves_the_component_running() {
    run(1, |cluster| async move {
        let container = json!({"name": "c", "image": "registry.k8s.io/kube-scheduler", "command": ["true"]});
        let spec = json!({"nodeName": "master", "restartPolicy": "Never", "containers": [container]});
        start_pod(&cluster, "probe", spec).await;
        check(&cluster, "master", "crictl ps -a --name '^c$'", &["Exited"]).await;
        let schedulers = check(&cluster, "master", "crictl ps -a --name kube-scheduler", &["Running"]).await;
        assert!(!schedulers.contains("Exited"), "{schedulers}");
    });
}

#[test]
fn openssl_shows_certificates_and_creates_requests() {
    run(1, |cluster| async move {
        let show = "openssl x509 -noout -in /etc/kubernetes/pki/apiserver.crt";
        let fields = "subject=CN=kube-apiserver\nissuer=CN=kubernetes\nnotAfter=Jan  1 00:00:00 2027 GMT\n";
        assert_eq!(on_node(&cluster, "master", &format!("{show} -subject -issuer -enddate")).await, fields);
        let parts = [
            "Not After : Jan  1",
            "TLS Web Server Authentication\n",
            "DNS:kubernetes.default,",
            "IP Address:",
        ];
        check(&cluster, "master", &format!("{show} -text"), &parts).await;
        check(&cluster, "master", &format!("{show} -checkend 40000000; echo $?"), &["will expire\n1\n"])
            .await;
        check(&cluster, "master", "openssl genrsa 1024", &["only RSA keys of 2048, 3072"]).await;
        let create =
            "openssl ecparam -name prime256v1 -genkey -out k; openssl req -new -key k -subj /CN=jane/O=a/O=b";
        let request = labkit_pki::SigningRequest::parse(&on_node(&cluster, "master", create).await).unwrap();
        assert_eq!((request.common_name.as_str(), request.organizations.join(" ").as_str()), ("jane", "a b"));
    });
}
