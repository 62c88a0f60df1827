//! Tests the built-in Helm on the workstation. Each `check` resumes the lab, so it also replays the earlier commands.

use crate::laptop::Laptop;

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}, scheduler: {}, controllerManager: {}, nodes: {count: 1}}
tasks:
  - id: guess
    checks:
      - {id: color, title: Color, points: 4, answer: {id: color, oneOf: [red]}}
";

const REPLICAS: &str = "kubectl get deployment web-nginx -o jsonpath=replicas={.spec.replicas}";

#[test]
fn a_release_is_replayed_and_each_command_is_undone_as_a_whole() {
    let mut laptop = Laptop::new(LAB);
    let install = "helm install web bitnami/nginx --set replicaCount=2";
    let upgrade = "helm upgrade web bitnami/nginx --set replicaCount=3";
    laptop.check(
        &format!("helm repo add bitnami https://charts.example.com; {install}; {upgrade}; {REPLICAS}"),
        &["labkit's own charts", "REVISION: 2", "replicas=3"],
    );
    laptop
        .check(&format!("helm rollback web; helm history web; {REPLICAS}"), &["Rollback to 1", "replicas=2"]);
    assert_eq!(laptop.labels(), [install, upgrade, "helm rollback web"]);
    laptop.check("labkit undo", &["Undid: helm rollback web"]);
    laptop.check(&format!("helm status web; {REPLICAS}"), &["REVISION: 2", "replicas=3"]);
    laptop
        .check("helm uninstall web; kubectl get deployments,secrets", &["uninstalled", "No resources found"]);
}
