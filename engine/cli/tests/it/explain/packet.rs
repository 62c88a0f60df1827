//! Tests `labkit explain packet`, and services with the real kubectl.

use crate::home::{Home, interrupt, wait_for};
use crate::live::{client, has, start};
use crate::up::up;

const LAB: &str = "\
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: services}
title: {en: Services, ko: 서비스}
minutes: 5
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
      - {id: web, title: {en: It exists, ko: 있다}, points: 1, resource: {of: {kind: Service, name: web}}}
";

const START: &str = "\
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: services
steps: []
answers: {}
";

#[test]
fn a_service_answers_and_the_way_to_it_is_explained() {
    if !has("kubectl") {
        return;
    }
    let home = Home::new();
    home.write("services/lab.yaml", LAB);
    home.write("services/README.md", "# Services\n\n{{task expose}}\n");
    home.write("services/start/submission.yaml", START);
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
        page.as_deref() == Ok("<h1>Welcome to nginx!</h1>\n")
    });

    let report = home.json(&["explain", "packet", "client", "web:80"]);
    assert_eq!((&report["outcome"], &report["sent"]["port"]), (&"accepted".into(), &80.into()), "{report}");
    for (language, expected) in [("en", "accepts the connection"), ("ko", "연결을 받습니다")] {
        let shown =
            home.run(&["explain", "packet", "client", "web:80", "--lang", language]).exits_with(0).out;
        assert!(shown.contains(expected) && shown.contains("-j DNAT --to-destination"), "{shown}");
    }
    home.run(&["explain", "packet", "client", "web:81"]).exits_with(1);
    let refused = home.run(&["explain", "packet", "nobody", "web:80"]).exits_with(2);
    assert!(refused.err.contains("no pod nobody with an IP address"), "{}", refused.err);
    home.run(&["explain", "packet", "client", "web"]).exits_with(2);
}

#[test]
fn up_explains_packets_in_the_terms_of_its_proxy_mode() {
    let home = Home::new();
    let refused = home.run(&["up", "--network", "--proxy-mode", "userspace"]).exits_with(2);
    assert!(refused.err.contains("Invalid value: \"userspace\""), "{}", refused.err);
    let (mut child, ready) = up(&home, &["--network", "--control-plane", "--proxy-mode", "ipvs"]);
    let explain = || {
        let mut command =
            home.command(&["explain", "packet", "kube-system/etcd-master", "kubernetes.default:443"]);
        let output = command.env("LABKIT_UP", ready["env"]["LABKIT_UP"].as_str().unwrap()).output().unwrap();
        String::from_utf8(output.stdout).unwrap()
    };
    wait_for("IPVS selects the API server", || {
        explain().contains("TCP  10.96.0.1:443 rr -> 10.0.0.1:6443 Masq")
    });
    assert_eq!(interrupt(&mut child), Some(0));
}
