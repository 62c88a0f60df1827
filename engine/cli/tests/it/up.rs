//! Tests `labkit up`, with kubectl and with a real etcd.

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::Stdio;

use crate::home::{Home, interrupt, send_signal, wait_for};
use crate::live::start;
use crate::playground::Playground;
use labkit_test_host::{has, isolated, reserve_port, skip};
use nix::sys::signal::Signal;

#[test]
fn up_serves_kubectl_until_ctrl_c() {
    let home = Home::new();
    home.write("tokens.csv", "secret-1,ana,1,dev\n");
    let flags = ["--nodes", "0", "--authorization-mode", "RBAC", "--token-auth-file", "tokens.csv"];
    let more = ["--service-cluster-ip-range", "10.7.0.0/24", "--controllers", "*,-deployment-controller"];
    let cluster = Playground::start(&home, &[&flags[..], &more].concat());
    let kubeconfig = cluster.ready["kubeconfig"].as_str().unwrap().to_owned();
    assert_eq!(cluster.ready["env"]["KUBECONFIG"], cluster.ready["kubeconfig"]);
    let url = cluster.ready["apiServer"].as_str().unwrap();
    assert!(url.starts_with("https://127.0.0.1:"), "{url}");
    if has("kubectl") {
        let kubectl = |words: &str| cluster.line(&format!("kubectl {words}")).0;
        assert_eq!(kubectl("get service kubernetes -o jsonpath={.spec.clusterIP}"), "10.7.0.1");
        assert!(kubectl("get clusterroles").contains("cluster-admin"));
        assert_eq!(kubectl("get nodes"), "No resources found\n");
        let refused = kubectl("get pods --as ana");
        assert!(refused.contains("User \"ana\" cannot list resource \"pods\""), "{refused}");
    }
    drop(cluster);
    assert!(!Path::new(&kubeconfig).exists());
}

#[test]
fn up_accepts_clients_of_another_ca() {
    if !has("kubectl") || !has("openssl") {
        return;
    }
    let home = Home::new();
    home.write("leaf.cnf", "extendedKeyUsage = clientAuth\n");
    let key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    for line in [
        format!("req -x509 {key} -keyout ca.key -out ca.crt -subj /CN=elsewhere"),
        format!("req -new {key} -keyout bo.key -out bo.csr -subj /O=ops/CN=bo"),
        "x509 -req -in bo.csr -CA ca.crt -CAkey ca.key -CAcreateserial -extfile leaf.cnf -out bo.crt"
            .to_owned(),
        // Without extensions, OpenSSL before 3.2 writes a certificate of version 1.
        "x509 -req -in bo.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out plain.crt".to_owned(),
        format!("req -x509 {key} -keyout other.key -out other.crt -subj /CN=elsewhere"),
        "x509 -req -in bo.csr -CA other.crt -CAkey other.key -CAcreateserial -out forged.crt".to_owned(),
    ] {
        let mut openssl = isolated("openssl");
        let ran = openssl.args(line.split(' ')).current_dir(home.path()).output().unwrap();
        assert!(ran.status.success(), "{line}: {}", String::from_utf8_lossy(&ran.stderr));
    }
    let mut cluster = Playground::start(&home, &["--nodes", "0", "--client-ca-file", "ca.crt"]);
    let config = std::fs::read_to_string(cluster.ready["kubeconfig"].as_str().unwrap()).unwrap();
    let is_own = |line: &&str| !line.contains("client-certificate-data") && !line.contains("client-key-data");
    home.write("bare", config.lines().filter(is_own).collect::<Vec<_>>().join("\n"));
    let whoami = "kubectl --kubeconfig bare --client-certificate bo.crt --client-key bo.key auth whoami";
    cluster.check(whoami, &["[ops system:authenticated]"]);
    cluster.check(&whoami.replace("bo.crt", "plain.crt"), &["[ops system:authenticated]"]);
    cluster.check(&format!("{} 2>&1 || true", whoami.replace("bo.crt", "forged.crt")), &["Unauthorized"]);
    send_signal(cluster.process.id(), Signal::SIGTERM);
    cluster.process.wait().unwrap();
}

#[test]
fn wrong_flags_exit_with_2() {
    let home = Home::new();
    home.write("tokens.csv", "only-a-token\n");
    home.write("ca.crt", "no certificate\n");
    for (words, part) in [
        (["--authorization-mode", "ABAC"], "authorization policy file not passed"),
        (["--api-server-flag", "profiling"], "expected NAME=VALUE"),
        (["--api-server-flag", "oidc-ca-file=nowhere"], "cannot read nowhere"),
        (["--authorization-mode", "Nope"], "is not a valid mode"),
        (["--service-cluster-ip-range", "10"], "want an IPv4 range"),
        (["--token-auth-file", "nowhere"], "cannot read nowhere"),
        (["--token-auth-file", "tokens.csv"], "line 1: a line has token"),
        (["--client-ca-file", "ca.crt"], "no certificate in PEM"),
        (["--enable-admission-plugins", "Nope"], "\"Nope\" is unknown here"),
        (["--controllers", "nope"], "is not in the list of known controllers"),
        (["--nodes", "5001"], "5001 is not in 0..=5000"),
        (["--etcd", "2"], "1, 3 or 5 members"),
    ] {
        home.run(&[&["up"], &words[..]].concat()).exits_with(2).err_has(&[part]);
    }
}

#[test]
fn up_runs_on_the_external_etcd_of_a_kubeadm_file() {
    if !has("etcd") || !has("etcdctl") || !has("kubectl") {
        return;
    }
    let home = Home::new();
    let (client, peer) = (reserve_port(), reserve_port());
    let (client, peer) = (format!("http://127.0.0.1:{client}"), format!("http://127.0.0.1:{peer}"));
    let mut etcd = isolated("etcd");
    etcd.args(["--data-dir"]).arg(home.path().join("etcd-data"));
    etcd.args(["--listen-client-urls", &client, "--advertise-client-urls", &client]);
    etcd.args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer]);
    etcd.args(["--initial-cluster", &format!("default={peer}")]);
    let mut etcd = etcd.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    let etcdctl = |words: &str| {
        let mut etcdctl = isolated("etcdctl");
        etcdctl.args(["--endpoints", &client]).args(words.split(' ')).env("ETCDCTL_API", "3");
        String::from_utf8(etcdctl.output().unwrap().stdout).unwrap()
    };
    wait_for("etcd is healthy", || etcdctl("put ready 1") == "OK\n");

    home.write(
        "kubeadm.yaml",
        format!(
            "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nclusterName: outside\n\
             networking: {{serviceSubnet: 10.8.0.0/24}}\netcd: {{external: {{endpoints: ['{client}']}}}}\n\
             apiServer: {{extraArgs: [{{name: authorization-mode, value: 'Node,RBAC'}}]}}\n"
        ),
    );
    let cluster = Playground::start(&home, &["--config", "kubeadm.yaml", "--nodes", "1"]);
    let kubectl = |words: &str| cluster.line(&format!("kubectl {words}")).0;
    assert_eq!(kubectl("get service kubernetes -o jsonpath={.spec.clusterIP}"), "10.8.0.1");
    assert_eq!(kubectl("create configmap outside"), "configmap/outside created\n");
    assert!(kubectl("config view").contains("name: outside"));
    assert!(kubectl("get nodes").contains("worker1"));
    assert_eq!(
        etcdctl("get /registry/configmaps/default/outside --keys-only").trim(),
        "/registry/configmaps/default/outside"
    );
    assert_eq!(cluster.ready["env"]["ETCDCTL_ENDPOINTS"], client.as_str());
    assert!(
        cluster.ready["env"]["ETCDCTL_CERT"].is_null() && cluster.ready["components"][0] != "etcd",
        "{}",
        cluster.ready
    );
    cluster.check("labkit fault stop scheduler && labkit status && labkit timeline", &["scheduler/0"]);
    for refused in ["clock +1m", "pause", "timeline --at 1", "raft"] {
        let (printed, code) = cluster.line(&format!("labkit {refused}"));
        assert!(code == Some(2) && printed.contains("etcd"), "{refused}: {printed}");
    }
    drop(cluster);

    home.run(&["up", "--config", "kubeadm.yaml", "--etcd", "3"])
        .exits_with(2)
        .err_has(&["--etcd cannot be used"]);
    etcd.kill().unwrap();
    etcd.wait().unwrap();
    let gone = home.run(&["up", "--config", "kubeadm.yaml", "--nodes", "0"]).exits_with(1);
    assert!(gone.err.contains(&format!("on the etcd at {client}")), "{}", gone.err);
}

/// An example from a lecture. It names an external etcd that does not exist on this computer.
const TEXTBOOK: &str = r#"apiVersion: kubeadm.k8s.io/v1beta3
kind: ClusterConfiguration
metadata:
  name: ha-cluster
kubernetesVersion: v1.28.0
controlPlaneEndpoint: "k8s-api.example.com:6443"
etcd:
  external:
    endpoints:
    - https://etcd1.example.com:2379
    - https://etcd2.example.com:2379
    - https://etcd3.example.com:2379
    caFile: /etc/kubernetes/pki/etcd/ca.crt
    certFile: /etc/kubernetes/pki/apiserver-etcd-client.crt
    keyFile: /etc/kubernetes/pki/apiserver-etcd-client.key
networking:
  serviceSubnet: "10.96.0.0/12"
  podSubnet: "10.244.0.0/16"
apiServer:
  extraArgs:
    audit-log-maxage: "30"
    audit-log-maxbackup: "3"
    audit-log-maxsize: "100"
    audit-log-path: /var/log/audit.log
  certSANs:
  - "k8s-api.example.com"
  - "10.0.0.100"
controllerManager:
  extraArgs:
    bind-address: "0.0.0.0"
scheduler:
  extraArgs:
    bind-address: "0.0.0.0"
"#;

#[test]
fn up_boots_the_kubeadm_file_of_a_textbook() {
    if Path::new("/etc/kubernetes/pki").exists() {
        return skip("this computer has the certificates that the file names");
    }
    let home = Home::new();
    home.write("kubeadm.yaml", TEXTBOOK);
    let cluster = Playground::start(&home, &["--config", "kubeadm.yaml", "--control-plane", "--nodes", "0"]);
    assert_eq!(cluster.ready["components"][0], "etcd × 3", "{}", cluster.ready);
}

#[test]
fn invalid_kubeadm_files_are_refused_and_unsupported_fields_are_warnings() {
    let home = Home::new();
    home.write("kubeadm.yaml", "apiVersion: kubeadm.k8s.io/v1beta9\nkind: ClusterConfiguration\n");
    home.run(&["up", "--config", "kubeadm.yaml"]).exits_with(2).err_has(&["v1beta9\" is not supported"]);
    home.run(&["up", "--config", "kubeadm.yaml", "--lang", "ko"])
        .exits_with(2)
        .err_has(&["v1beta9\"는 지원하지"]);
    home.run(&["up", "--config", "absent.yaml"]).exits_with(2);
    let text = "apiVersion: kubeadm.k8s.io/v1beta3\nkind: ClusterConfiguration\ncertificatesDir: /pki\n\
        networking: {serviceSubnet: nowhere}\n";
    home.write("kubeadm.yaml", text);
    home.run(&["up", "--config", "kubeadm.yaml"]).exits_with(2).err_has(&["want an IPv4 range"]);
}

#[test]
fn a_pod_with_a_claim_answers_at_a_local_node_port() {
    if !has("kubectl") || !has("curl") {
        return;
    }
    let home = Home::new();
    home.write(
        "app.yaml",
        "---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: echo, labels: {app: echo}},
          spec: {nodeSelector: {kubernetes.io/hostname: worker2}, containers: [{name: c, image: registry.k8s.io/echoserver}],
                 volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: echo},
          spec: {type: NodePort, externalTrafficPolicy: Local, selector: {app: echo}, ports: [{port: 8080}]}}
",
    );
    let cluster = Playground::start(&home, &["--nodes", "2", "--storage", "--network", "--control-plane"]);
    let run = |line: &str| cluster.line(line).0;
    run("kubectl apply -f app.yaml && kubectl wait --for=condition=Ready pod/echo");
    let port = run("kubectl get service echo -o jsonpath={.spec.ports[0].nodePort}");
    let request = format!("curl -s --noproxy '*' -m 2 127.0.0.1:{port}");
    wait_for("the pod sees this computer's address", || {
        run(&request).contains("client_address=192.168.0.100")
    });
    let posted = run(&format!("{request} -d hello"));
    let log = run("kubectl logs -n kube-system daemonset/kube-proxy");
    assert!(posted.contains("Request Body:\nhello"), "{posted}");
    assert!(log.contains("\"Using iptables Proxier\""), "{log}");
}

#[test]
fn up_is_a_lab_without_tasks() {
    let home = Home::new();
    let mut cluster = Playground::start(&home, &["--nodes", "1"]);
    // The only running cluster needs no variables.
    let status = home.json(&["status"]);
    assert_eq!(
        (&status["lab"], &status["apiServerUrl"]),
        (&cluster.ready["lab"], &cluster.ready["apiServer"])
    );
    assert!(!home.run(&["status"]).exits_with(0).out.contains("points"));
    cluster.check("labkit fault power-off node/worker1 && labkit clock +1m", &["fault-1"]);
    cluster.check("labkit timeline --object node/worker1", &["power", "/nodes/worker1/status"]);
    cluster.check("labkit fault heal && labkit node worker1 -- hostname", &["worker1\n"]);
    for (command, reason) in
        [("check", "no tasks"), ("watch", "no tasks"), ("reset", "cannot be saved or reset")]
    {
        assert!(home.run(&[command]).exits_with(2).err.contains(reason), "{command}");
    }

    // A lab is preferred, except in a terminal with the variables of the cluster.
    start(&home, "kill-the-leader");
    assert_eq!(home.json(&["status"])["lab"], "kill-the-leader");
    cluster.check("labkit status", &["up: "]);
    cluster.check(". ~/.local/state/labkit/kill-the-leader/env; labkit stop", &["Stopped: kill-the-leader"]);

    let second = Playground::start(&home, &["--nodes", "0"]);
    assert_eq!(second.ready["lab"], "up-2");
    cluster.check("labkit stop", &["Stopped: up\n"]);
    assert!(cluster.process.wait().unwrap().success() && !home.state().join("up").exists());
}

#[test]
fn up_says_when_everybody_may_do_everything() {
    let home = Home::new();
    for (mode, is_open) in [("AlwaysAllow", true), ("RBAC,AlwaysAllow", true), ("Node,RBAC", false)] {
        let mut up = home.command(&["up", "--nodes", "0", "--authorization-mode", mode]);
        // The cluster also starts if the state folder cannot be created.
        up.env("XDG_STATE_HOME", home.write("a-file", "")).env("TMPDIR", home.path());
        let mut up = up.stdout(Stdio::piped()).spawn().unwrap();
        let lines = BufReader::new(up.stdout.as_mut().unwrap()).lines().map(Result::unwrap);
        let banner: String = lines.take_while(|line| !line.contains("Ctrl-C")).collect();
        assert_eq!(interrupt(&mut up), Some(0));
        assert_eq!(banner.contains("may do everything"), is_open, "{banner}");
    }
}
