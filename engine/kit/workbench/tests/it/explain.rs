//! Tests `labkit explain schedule`.

use labkit_commands::explain::schedule;
use labkit_screen::Exit::{Passed, Usage};
use labkit_screen::Screen;
use labkit_text::Language;

use crate::student::play;

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}, scheduler: {}, nodes: {count: 3}}
setup:
  - patch: {kind: Node, name: worker3, patch: {spec: {unschedulable: true}}}
  - apply:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: web}
          spec: {containers: [{name: web, image: nginx, resources: {requests: {cpu: \"1\", memory: 2Gi}}}]}
        - apiVersion: v1
          kind: Pod
          metadata: {name: huge}
          spec: {containers: [{name: huge, image: nginx, resources: {requests: {cpu: \"100\"}}}]}
  - wait: 5s
tasks:
  - id: look
    checks:
      - id: placed
        title: {en: The pod has a node}
        points: 1
        has: {of: {kind: Pod, name: web}}
";

#[test]
fn a_pods_node_is_explained_in_tables_and_json() {
    play(LAB, None, async |student| {
        let english = &student.screen;
        let json = &student.screen.with_json(true);
        let korean = &Screen { language: Language::Ko, ..english.clone() };
        let explain = |screen, pod| schedule::run(screen, &student.lab, "default", pod);
        student
            .check(explain(json, "pod/web"), Passed, &[r#""filteredBy": { "plugin": "NodeUnschedulable""#])
            .await;
        let texts =
            ["NORMALIZED", "at random among the 2 nodes", "node(s) were unschedulable", "NodeResourcesFit"];
        student.check(explain(english, "web"), Passed, &texts).await;
        student.check(explain(korean, "web"), Passed, &["정규화", "무작위로 골랐습니다"]).await;
        student
            .check(
                explain(english, "huge"),
                Passed,
                &["default/huge is not scheduled. 0/3 nodes are available"],
            )
            .await;
        student.check(explain(english, "nobody"), Usage, &["a decision about the pod default/nobody"]).await;
    });
}
