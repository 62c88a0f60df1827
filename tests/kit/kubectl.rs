//! The step `kubectl`, and how a live lab records the built-in kubectl.

use labkit_notation::duration::LabDuration;
use labkit_sim::Pace;

use crate::{grade_solution, graded, in_session, lab_from_yaml, printed, task};

const CLUSTER: &str =
    "{etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 1}}";

#[test]
fn the_step_prints_and_fails_like_kubectl() {
    let steps = "
  - kubectl: create namespace shop
  - kubectl: config set-context --current --namespace=shop
  - kubectl: |
      create -f -
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: a}
  - {kubectl: 'get cm a -o jsonpath={.metadata.namespace}', as: bob}
  - kubectl: delete cm a --dry-run=server -o name
  - kubectl: get cm b";
    let tasks = task(&[
        "requests: {by: bob, verb: get, resource: configmaps, is: 1}",
        "requests: {verb: delete, is: 0}",
    ]);
    let report = grade_solution(CLUSTER, " []", &tasks, steps);
    let expected = [
        "namespace/shop created",
        r#"Context "kubernetes-admin@labkit" modified."#,
        "configmap/a created",
        "shop",
        "configmap/a",
        r#"Error from server (NotFound): configmaps "b" not found"#,
    ];
    assert_eq!((printed(&report), report.points), (expected.to_vec(), 2));
}

#[test]
fn only_the_students_own_requests_are_recorded() {
    let by_pod =
        "requests: {by: 'system:serviceaccount:default:default', verb: create, resource: configmaps, is: 2}";
    let tasks = task(&[by_pod, "requests: {verb: delete, resource: configmaps, is: 0}"]);
    let lab = lab_from_yaml(CLUSTER, " []", &tasks, " []");
    let (live, submission) = in_session(&lab, Pace::Wall, 1, async |session| {
        let cluster = session.cluster();
        let script = "kubectl create cm a; kubectl delete cm a --dry-run=server; sleep 1d";
        for words in [
            &["run", "tool", "--image=alpine/k8s", "--", "sh", "-c", script][..],
            &["exec", "tool", "--", "kubectl", "create", "cm", "b"],
        ] {
            let words = words.iter().map(|word| (*word).to_owned()).collect();
            let output = cluster.run_kubectl(&cluster.world().component("test"), (words, b""), None).await;
            assert_eq!(output.code, 0, "{output:?}");
            session.fast_forward(LabDuration::seconds(10)).await.unwrap();
        }
        (session.check().await, session.export().await)
    });
    let commands =
        submission.steps.iter().map(|step| step.command()).filter(|line| line.starts_with("kubectl"));
    let expected = [
        "kubectl create --raw '/api/v1/namespaces/default/pods?fieldManager=kubectl-run' -f -",
        "kubectl exec tool -c tool -- kubectl create cm b",
    ];
    assert_eq!(commands.collect::<Vec<_>>(), expected);
    let replayed = graded(&lab, &submission, 1);
    assert_eq!((live.points, replayed.points), (2, 2), "{}", replayed.to_json());
}
