//! Trials: steps and checks in a second cluster.

use labkit_course::Submission;
use labkit_notation::duration::LabDuration;
use labkit_reports::report::Report;
use labkit_sim::Pace;

use crate::{grade_solution, graded, in_session, lab_from_yaml, task};

const NODES: &str =
    "{etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 2}}";

const COMES_BACK: &str = "trial: {does: We deleted the pods., steps: [{delete: {kind: Pod, labelSelector: app=web}}, {wait: 5s}], \
    checks: [{id: back, title: A pod is back, eventually: 30s, has: {of: {kind: Pod, labelSelector: app=web}, count: {atLeast: 1}}}]}";

fn actual(report: &Report) -> Vec<(u32, String)> {
    report.checks().map(|(_, check)| (check.points, check.summary().en)).collect()
}

#[test]
fn a_trial_tells_a_deployment_from_a_pod_and_leaves_no_trace() {
    let grade = |check: &str, step: &str| {
        grade_solution(NODES, " []", &task(&[check]), &format!(" [{{kubectl: {step}}}, {{wait: 5s}}]"))
    };
    let (deployment, pod) = ("create deployment web --image=nginx", "run web --image=nginx -l app=web");
    let tried = grade(COMES_BACK, deployment);
    assert_eq!(tried.points, 1, "{:?}", actual(&tried));
    let untried = grade("changed: {key: a, is: 0}", deployment);
    assert_eq!((&tried.timeline, tried.virtual_ms), (&untried.timeline, untried.virtual_ms));
    let failure = "A trial in a copy of your cluster: We deleted the pods. Not met: “A pod is back” \
                   pods -l app=web: nothing (wanted at least 1)";
    assert_eq!(actual(&grade(COMES_BACK, pod)), [(0, failure.to_owned())]);
}

#[test]
fn a_copy_has_the_flags_files_and_pods_of_the_original() {
    let cluster = "{etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, controlPlane: {}, nodes: {count: 1}, network: {}}";
    let steps = "
  - node: {name: master, command: ['sed -i \"s/- kube-apiserver$/&\\n    - --enable-admission-plugins=AlwaysPullImages/\" /etc/kubernetes/manifests/kube-apiserver.yaml; echo hi > /opt/note']}
  - wait: 40s
  - kubectl: run once --image=nginx --restart=Never
  - wait: 10s";
    let trial = |rest: &str, check: &str| {
        format!("trial: {{does: D., {rest} checks: [{{id: c, title: C, {check}}}]}}")
    };
    let note = "exec: {in: {node: master}, command: cat /opt/note, output: {equals: hi}}";
    let checks = [
        trial(
            "steps: [{kubectl: 'run new --image=nginx:1.27'}],",
            "has: {of: {kind: Pod, name: new}, fields: {spec: {containers: [{imagePullPolicy: Always}]}}}",
        ),
        trial(
            "",
            "has: {of: {kind: Pod, name: once}, fields: {status: {phase: Running, containerStatuses: [{restartCount: 0}]}}}",
        ),
        trial("on: fresh, files: [{node: master, path: /opt/note}],", note),
        trial("on: fresh, files: [{node: master, path: /opt/none}],", note),
    ];
    let report = grade_solution(cluster, " []", &task(&checks.each_ref().map(String::as_str)), steps);
    let found = actual(&report);
    assert_eq!(report.points, 3, "{found:?}");
    assert_eq!(found[3].1, "A trial in a new cluster: D.\nthe node master has no file /opt/none");
}

#[test]
fn a_trial_that_cannot_end_or_begin_gives_its_reason() {
    let trial = |step: &str| {
        format!("trial: {{does: D., steps: [{step}], checks: [{{id: c, title: C, changed: {{key: a}}}}]}}")
    };
    let reason = |step: &str, steps: &str| {
        actual(&grade_solution("{etcd: {members: 3}}", " []", &task(&[&trial(step)]), steps)).remove(0).1
    };
    assert!(
        reason("{wait: 1h}", " []")
            .ends_with("the trial had not ended after 15 minutes, so labkit stopped it")
    );
    assert!(reason("{start: etcd1}", " []").contains("` did not work: "));
    assert!(reason("{wait: {until: 'false', atMost: 1s}}, {etcdctl: put a 1}", " []").ends_with(
        "D. That was the plan, but the run did not get that far.\nthe cluster did not reach the state that the next step needs"
    ));
    let no_quorum = reason("{etcdctl: put a 1}", " [{stop: etcd1}, {stop: etcd2}, {wait: 10s}]");
    assert_eq!(no_quorum, "etcd has no leader, so labkit cannot copy your cluster for the trial");
}

#[test]
fn a_live_lab_runs_a_trial_again_after_a_change_and_agrees_with_its_replay() {
    let lab = lab_from_yaml(NODES, " []", &task(&[COMES_BACK]), " []");
    for pace in [Pace::Virtual, Pace::Wall] {
        let submission: Submission = in_session(&lab, pace, 1, async |session| {
            assert_eq!(session.check().await.points, 0);
            let web = serde_json::json!({"apiVersion": "apps/v1", "kind": "ReplicaSet", "metadata": {"name": "web"}, "spec": {
                "selector": {"matchLabels": {"app": "web"}},
                "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "nginx"}]}},
            }});
            crate::replay::send(
                session,
                http::Method::POST,
                "/apis/apps/v1/namespaces/default/replicasets",
                web,
            )
            .await;
            session.fast_forward(LabDuration::seconds(5)).await.unwrap();
            assert_eq!(session.check().await.points, 1, "{pace:?}");
            session.export().await
        });
        assert_eq!(graded(&lab, &submission, 1).points, 1, "{pace:?}");
    }
}
