//! Tests `labkit explain packet`, and services with the real kubectl.

use labkit_test_host::has;

use crate::home::{Home, wait_for};
use crate::live::{client, start};
use crate::playground::Playground;

const LAB: &str = "\
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
  network: {}
tasks:
  - id: expose
    checks:
      - {id: web, title: {en: It exists}, points: 1, has: {of: {kind: Service, name: web}}}
";

#[test]
fn a_service_answers_and_the_way_to_it_is_explained() {
    if !has("kubectl") {
        return;
    }
    let home = Home::new();
    home.write_lab("services", LAB);
    let (ready, _) = start(&home, "./services");
    let kubectl =
        |line: &str| client(&ready, "kubectl", line).unwrap_or_else(|error| panic!("{line}: {error}"));
    kubectl("create deployment web --image=nginx --replicas=2 --port=80");
    kubectl("run client --image=busybox --command -- sleep 1d");
    kubectl("wait --for=condition=Available --timeout=60s deployment/web");
    kubectl("wait --for=condition=Ready --timeout=60s pod/client");
    kubectl("expose deployment web");
    // kube-proxy writes its rules at most once a second.
    wait_for("the service answers", || {
        let page = client(&ready, "kubectl", "exec client -- wget -qO- -T 1 http://web");
        page.as_deref() == Ok("<title>Welcome to nginx!</title>\n<h1>Welcome to nginx!</h1>\n")
    });

    let report = home.json(&["explain", "packet", "client", "web:80"]);
    assert_eq!((&report["outcome"], &report["sent"]["port"]), (&"accepted".into(), &80.into()), "{report}");
    for (language, expected) in [("en", "accepts the connection"), ("ko", "연결을 받습니다")] {
        let shown =
            home.run(&["explain", "packet", "client", "web:80", "--lang", language]).exits_with(0).out;
        assert!(shown.contains(expected) && shown.contains("-j DNAT --to-destination"), "{shown}");
    }
    home.run(&["explain", "packet", "client", "web:81"]).exits_with(1);
    home.run(&["explain", "packet", "nobody", "web:80"])
        .exits_with(2)
        .err_has(&["no pod nobody with an IP address"]);
    home.run(&["explain", "packet", "client", "web"]).exits_with(2);
}

#[test]
fn up_explains_packets_in_the_terms_of_its_proxy_mode() {
    let home = Home::new();
    home.run(&["up", "--network", "--proxy-mode", "userspace"])
        .exits_with(2)
        .err_has(&["Invalid value: \"userspace\""]);
    let cluster = Playground::start(&home, &["--network", "--control-plane", "--proxy-mode", "ipvs"]);
    let explain = || cluster.line("labkit explain packet kube-system/etcd-master kubernetes.default:443").0;
    wait_for("IPVS selects the API server", || {
        explain().contains("TCP  10.96.0.1:443 rr -> 10.0.0.1:6443 Masq")
    });
}
