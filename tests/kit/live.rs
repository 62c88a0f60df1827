//! Live labs with a real-time clock that is fast-forwarded: results, hints, and the export of a session to a submission
//! with the same score.

use std::time::Duration;

use http::Method;
use labkit_cluster::Cluster;
use labkit_cluster::etcd::PutRequest;
use labkit_course::LabFolder;
use labkit_live::session::Session;
use labkit_notation::duration::LabDuration;
use labkit_reports::report::{Report, Verdict};
use labkit_sim::{Pace, run};
use serde_json::{Value, json};

use crate::{graded, guided_lab, in_session, lab_from_yaml, task};

fn verdicts(report: &Report) -> Vec<(String, Verdict)> {
    report.checks().map(|(_, check)| (check.id.clone(), check.verdict)).collect()
}

/// Equivalent to `labkit fault kill etcd/leader`.
fn kills_the_leader() -> labkit_steps::faults::FaultSpec {
    serde_json::from_value(json!({"id": "", "kill": "etcd/leader"})).unwrap()
}

#[test]
fn an_exported_session_gets_the_same_points() {
    let lab = guided_lab("session-2/kill-the-leader");
    let (live, submission) = in_session(&lab, Pace::Wall, 3, async |session| {
        let first = session.check().await;
        assert!(!first.passed());
        assert!(first.checks().all(|(_, check)| check.verdict != Verdict::Failed), "{:?}", verdicts(&first));

        session.fault(kills_the_leader()).await.unwrap();
        session.fast_forward(LabDuration::seconds(9)).await.unwrap();
        let etcdctl = session.cluster().etcd_client("etcdctl");
        etcdctl.put(PutRequest::new("note", "the leader \"died\"")).await.unwrap();
        session.fast_forward(LabDuration::seconds(5)).await.unwrap();

        let leader = session.cluster().etcd().leader().unwrap();
        let outage = session.check().await.tables.loads["writer"]["outageMs"].as_u64().unwrap();
        session.answer("leader", json!(leader)).await.unwrap();
        session.answer("outage", json!(format!("{outage}ms"))).await.unwrap();
        session.answer("term", json!(99)).await.unwrap();
        assert!(session.answer("leder", json!("x")).await.unwrap_err().en.contains("`leader`"));
        (session.check().await, session.export().await)
    });
    assert_eq!(live.failed(), ["survive/new-term"]);
    assert_eq!(submission.observed.get("term"), None, "a submission never reveals the correct answer");
    let commands: Vec<Value> =
        submission.steps.iter().map(|step| serde_json::to_value(step).unwrap()).collect();
    assert!(
        commands.iter().any(|step| step["etcdctl"]
            .as_str()
            .is_some_and(|line| line.ends_with(r#" -- note "the leader \"died\"""#))),
        "{commands:?}"
    );
    let replayed = graded(&lab, &submission, 3);
    assert_eq!((replayed.points, replayed.failed()), (live.points, live.failed()));
}

#[test]
fn kubectl_requests_are_exported_as_steps() {
    let lab = guided_lab("session-1/follow-one-pod");
    let (live, submission) = in_session(&lab, Pace::Wall, 1, async |session| {
        let kubectl = session.cluster().client("kubectl").unwrap();
        let pod = json!({
            "apiVersion": "v1", "kind": "Pod", "metadata": {"name": "web", "namespace": "default", "labels": {"run": "web"}},
            "spec": {"containers": [{"name": "web", "image": "nginx"}]}
        });
        kubectl.raw(Method::POST, "/api/v1/namespaces/default/pods", Some(pod)).await.unwrap();
        session.fast_forward(LabDuration::seconds(20)).await.unwrap();
        session.answer("order", json!(["kubectl", "scheduler", "kubelet"])).await.unwrap();
        // The recorder reads the trace in the background.
        session.cluster().world().settle().await;
        (session.check().await, session.export().await)
    });
    let step = submission.steps.iter().find(|step| step.request.is_some()).expect("the pod was created");
    let step = serde_json::to_value(step).unwrap();
    assert_eq!(step["request"]["path"], "/api/v1/namespaces/default/pods");
    assert_eq!(step["request"]["body"]["metadata"]["name"], "web");
    let replayed = graded(&lab, &submission, 1);
    assert_eq!(replayed.points, live.points, "{}", replayed.to_json());
}

#[test]
fn hints_are_given_one_at_a_time_and_faults_are_exported() {
    let lab = guided_lab("session-2/kill-the-leader");
    in_session(&lab, Pace::Wall, 1, async |session| {
        let leader = session.cluster().etcd().leader().unwrap();
        session.answer("leader", json!(leader)).await.unwrap();
        assert!(session.fault(kills_the_leader()).await.unwrap().starts_with("kill etcd/etcd"));
        session.fast_forward(LabDuration::seconds(13)).await.unwrap();
        assert!(session.check().await.failed().contains(&"survive/new-leader".to_owned()));
        let first = session.hint();
        assert_eq!(first.given.len(), 1);
        assert!(first.given[0].text.en.contains("IS LEADER"), "the hint for a failed check comes first");
        for left in (0..first.left).rev() {
            assert_eq!(session.hint().left, left);
        }

        session.heal("live-1").await.unwrap();
        let steps = session.export().await.steps;
        assert!(
            steps.iter().any(|step| step.fault.is_some()) && steps.iter().any(|step| step.heal.is_some())
        );
    });
}

/// A lab with a question whose correct answer changes with every write, and a second task that only needs time.
fn asks() -> LabFolder {
    let revision = "{id: revision, title: {en: r, ko: r}, points: 1, live: true, answer: {id: revision, equals: etcd.revision}}";
    let late = "{id: late, title: {en: l, ko: l}, points: 1, cel: \"elapsed > 30.0\"}";
    let tasks = format!("\n  - id: one\n    checks: [{revision}]\n  - id: two\n    checks: [{late}]");
    crate::lab_from_yaml("{etcd: {members: 1}}", " []", &tasks, " []")
}

#[test]
fn an_accepted_answer_still_counts_after_later_changes() {
    let lab = asks();
    let (live, submission) = in_session(&lab, Pace::Wall, 1, async |session| {
        let etcdctl = session.cluster().etcd_client("etcdctl");
        let written = etcdctl.put(PutRequest::new("a", "x")).await.unwrap();
        session.answer("revision", json!(written.header.revision)).await.unwrap();
        assert_eq!((session.check().await.points, session.task().id.as_str()), (1, "two"));
        // The correct answer has changed, but the first answer still counts.
        etcdctl.put(PutRequest::new("b", "x")).await.unwrap();
        assert!(session.answer("revision", json!(99)).await.unwrap_err().en.contains("has ended"));
        session.fast_forward(LabDuration::seconds(20)).await.unwrap();
        // The exported submission must include the time spent on the current task.
        session.cluster().world().clock().fast_forward(Duration::from_secs(20)).await;
        session.cluster().world().settle().await;
        (session.check().await, session.export().await)
    });
    assert_eq!(live.points, 2, "{:?}", verdicts(&live));
    assert_eq!(submission.answers["revision"], submission.observed["revision"], "{submission:?}");
    let replayed = graded(&lab, &submission, 1);
    assert_eq!(replayed.points, 2, "{:?} {:?}", verdicts(&replayed), submission.steps);
}

/// A lab in which one key must keep its value for a minute, followed by other tasks.
fn keeps() -> LabFolder {
    let check = |id: &str, timing: &str, key: &str| {
        format!(
            "{{id: {id}, title: {{en: {id}, ko: {id}}}, points: 1, {timing}etcd: {{keys: [{{key: {key}, value: x}}]}}}}"
        )
    };
    let (once, kept) = (check("once", "", "a"), check("kept", "always: 60s, ", "b"));
    let tasks = format!(
        "\n  - id: one\n    checks: [{once}, {kept}]\n  - id: two\n    checks: [{}]\n  - id: three\n    checks: [{}]",
        check("then", "", "c"),
        check("last", "", "d"),
    );
    crate::lab_from_yaml("{etcd: {members: 1}}", " [{etcdctl: put b x}]", &tasks, " []")
}

#[test]
fn a_task_ends_when_its_always_checks_will_hold_long_enough() {
    in_session(&keeps(), Pace::Wall, 1, async |session| {
        let etcdctl = session.cluster().etcd_client("etcdctl");
        let held = session.check().await;
        assert_eq!(verdicts(&held)[1], ("kept".to_owned(), Verdict::SoFar));

        etcdctl.put(PutRequest::new("b", "y")).await.unwrap();
        etcdctl.put(PutRequest::new("a", "x")).await.unwrap();
        session.fast_forward(LabDuration::seconds(1)).await.unwrap();
        assert_eq!(verdicts(&session.check().await)[1], ("kept".to_owned(), Verdict::Failed));
        etcdctl.put(PutRequest::new("b", "x")).await.unwrap();
        assert_eq!((session.check().await.points, session.task().id.as_str()), (2, "two"));

        for key in ["a", "b"] {
            etcdctl.put(PutRequest::new(key, "y")).await.unwrap();
        }
        session.fast_forward(LabDuration::seconds(1)).await.unwrap();
        assert_eq!(session.check().await.points, 2, "finished tasks stay finished");
    });
}

#[test]
fn a_session_can_be_restored_from_a_snapshot() {
    let lab = keeps();
    let digest = lab.digest();
    let (before, snapshot) = in_session(&lab, Pace::Wall, 1, async |session| {
        let etcdctl = session.cluster().etcd_client("etcdctl");
        etcdctl.put(PutRequest::new("a", "x")).await.unwrap();
        session.fast_forward(LabDuration::seconds(90)).await.unwrap();
        assert_eq!(session.check().await.points, 2);
        etcdctl.put(PutRequest::new("c", "x")).await.unwrap();
        session.fast_forward(LabDuration::seconds(1)).await.unwrap();
        session.check().await;
        assert_eq!(session.task().id, "three");
        (session.check().await, session.snapshot(digest))
    });
    let snapshot: labkit_live::Snapshot =
        serde_json::from_str(&serde_json::to_string(&snapshot).unwrap()).unwrap();
    assert!(snapshot.at_ms >= 91_000, "{}", snapshot.at_ms);
    run(Pace::Wall, 2, |world| async move {
        let cluster = Cluster::boot(&world, &lab.lab.cluster).await.unwrap();
        let session = Session::start(lab, cluster, snapshot.seed).await;
        assert_eq!(session.restore(&snapshot).await, Vec::<String>::new());
        assert_eq!(session.task().id, "three");
        let after = session.check().await;
        assert_eq!((after.points, verdicts(&after)), (before.points, verdicts(&before)));
        assert!(after.virtual_ms >= 91_000, "{}", after.virtual_ms);
        // The restored session includes the earlier steps and records new ones.
        session.cluster().world().settle().await;
        let again = session.snapshot(digest);
        assert_eq!(again.steps(), snapshot.steps());
        session.cluster().etcd_client("etcdctl").put(PutRequest::new("d", "x")).await.unwrap();
        assert_eq!(session.check().await.points, 4);
    });
}

#[test]
fn reads_and_refused_requests_are_exported_if_a_check_counts_them() {
    let cluster = "{etcd: {members: 1}, apiServer: {flags: {authorization-mode: 'Node,RBAC'}}}";
    let tasks = crate::task(&[
        "requests: {by: bob, verb: delete, code: 403}",
        "requests: {verb: get, resource: nodes, name: worker1}",
        "requests: {verb: delete, resource: pods, code: 404}",
    ]);
    let lab = crate::lab_from_yaml(cluster, " []", &tasks, " []");
    let (live, submission) = in_session(&lab, Pace::Wall, 1, async |session| {
        let kubectl = session.cluster().client("kubectl").unwrap();
        let bob = kubectl.with_user(labkit_api::UserInfo::new("bob", &["dev"]));
        let pod = "/api/v1/namespaces/default/pods/web";
        assert_eq!(bob.raw(Method::DELETE, pod, None).await.unwrap().0, 403);
        kubectl.raw(Method::GET, "/api/v1/nodes/worker1", None).await.unwrap();
        kubectl.raw(Method::GET, "/api/v1/nodes", None).await.unwrap();
        assert_eq!(kubectl.raw(Method::DELETE, pod, None).await.unwrap().0, 404);
        session.cluster().world().settle().await;
        (session.check().await, session.export().await)
    });
    assert_eq!(live.points, 3, "{:?}", verdicts(&live));
    assert_eq!(submission.steps.len(), 3, "{submission:?}");
    let replayed = graded(&lab, &submission, 1);
    assert_eq!(replayed.points, 3, "{:?} {:?}", verdicts(&replayed), submission.steps);
}

#[test]
fn deeds_still_count_after_their_writes_and_messages_are_dropped() {
    let checks = [
        // The lab evaluates no further checks while this one fails.
        "changed: {key: never}",
        "changed: {of: {kind: ConfigMap}, through: api, is: 2}",
        "sometime: task, while: {down: scheduler}, changed: {of: {kind: ConfigMap, name: early}}",
        "unchanged: {except: [{kind: ConfigMap, name: late}], nothingAdded: true}",
    ];
    let lab =
        lab_from_yaml("{etcd: {members: 1}, apiServer: {}, scheduler: {}}", " []", &task(&checks), " []");
    let report = in_session(&lab, Pace::Virtual, 1, async |session| {
        let kubectl = session.cluster().client("kubectl").unwrap();
        for name in ["early", "late"] {
            let object = json!({"metadata": {"name": name}});
            kubectl.raw(Method::POST, "/api/v1/namespaces/default/configmaps", Some(object)).await.unwrap();
            session.fast_forward(LabDuration::seconds(300)).await.unwrap();
        }
        session.stop("scheduler/0").await.unwrap();
        session.check().await
    });
    let checks: Vec<_> = report.checks().map(|(_, check)| check).collect();
    assert_eq!(Vec::from_iter(checks.iter().map(|check| check.points)), [0, 1, 1, 0]);
    assert_eq!(checks[3].summary().en, "configmap/early: a new object (wanted nothing)");
}

#[test]
fn a_long_timeline_has_one_gap_before_its_latest_messages() {
    let lab = lab_from_yaml("{etcd: {members: 1}}", " []", &task(&["changed: {key: never}"]), " []");
    let report = in_session(&lab, Pace::Virtual, 1, async |session| {
        let etcdctl = session.cluster().etcd_client("etcdctl");
        for _ in 0..1000 {
            etcdctl.put(PutRequest::new("a", "1")).await.unwrap();
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        session.timeline_report(&Default::default())
    });
    let [gap] = report.left_out[..] else { panic!("{:?}", report.left_out) };
    assert_eq!((gap.after, report.timeline.len()), (0, 1500));
    assert!(gap.count >= 500 && gap.to_ms <= report.timeline[0].at_ms, "{gap:?}");
}
