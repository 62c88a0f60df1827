//! Long pauses: what happens in them, and that a replay repeats it.

use std::time::Duration;

use futures::FutureExt;
use http::Method;
use labkit_live::Snapshot;
use labkit_live::session::{Session, boot_cluster};
use labkit_notation::duration::SkippedTime;
use labkit_sim::{Pace, Stepped};
use serde_json::{Value, json};

use crate::replay::{check, grade_file, kubectl, lab, send, wait};
use crate::{grade_solution, in_session, lab_from_yaml, printed, task};

const HOUR: u64 = 3600;
const ETCD: &str = "{etcd: {members: 1}}";
const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";

async fn create_note(session: &Session) -> i64 {
    send(session, Method::POST, CONFIG_MAPS, json!({"metadata": {"name": "note"}})).await;
    session.cluster().etcd().peek("/registry/configmaps/default/note").unwrap()[0].mod_revision
}

#[test]
fn a_revision_after_a_pause_depends_on_the_time_alone() {
    let cluster = "{etcd: {members: 1}, apiServer: {}, scheduler: {}}";
    let revision = in_session(&lab(cluster, "[]", &[]), Pace::Virtual, 1, async |session| {
        session.fast_forward(SkippedTime::parse("90m1s").unwrap()).await.unwrap();
        create_note(session).await
    });
    assert!(revision > 2700, "each renewal takes a revision: {revision}");

    let objects = "objects: {note: {kind: ConfigMap, name: note}}";
    let is_same =
        format!("cel: 'note != null && int(note.metadata.resourceVersion) == {revision}', {objects}");
    check(&lab(cluster, "[]", &[&is_same]), async |session| {
        for _ in 0..11 {
            kubectl(session).raw(Method::GET, "/apis/coordination.k8s.io/v1/leases", None).await.unwrap();
            session.check().await;
            wait(491).await;
        }
        create_note(session).await;
    });
}

#[test]
fn a_step_after_more_than_a_day_is_graded() {
    let lab = lab(ETCD, "[]", &["cel: 'etcd.revision == 2'"]);
    let submission = check(&lab, async |session| {
        session.fast_forward(SkippedTime::parse("24h").unwrap()).await.unwrap();
        wait(HOUR).await;
        let put = labkit_cluster::etcd::PutRequest::new("key", "value");
        session.cluster().etcd_client("etcdctl").put(put).await.unwrap();
    });
    assert_eq!(submission.steps[1].at.unwrap().0.as_secs(), 25 * HOUR);
}

#[test]
fn events_expire_and_cron_jobs_fire_when_days_are_skipped() {
    let steps = "
  - kubectl: create deployment web --image=nginx
  - kubectl: create cronjob noon --image=busybox --schedule='0 12 * * *'
  - wait: 5s
  - kubectl: get events --field-selector=reason=ScalingReplicaSet -o name
  - fastForward: 2d
  - kubectl: get events --field-selector=reason=ScalingReplicaSet -o name
  - kubectl: get cronjob noon -o jsonpath={.status.lastScheduleTime}";
    let cluster = "{etcd: {members: 1}, apiServer: {}, controllerManager: {}}";
    let report = grade_solution(cluster, " []", &task(&["cel: 'etcd.revision > 0'"]), steps);
    let printed = printed(&report);
    assert!(printed[3].starts_with("event/web"), "{printed:?}");
    assert_eq!(printed[5..], ["", "2026-01-02T12:00:00Z"]);
}

#[test]
fn an_unused_lab_pauses_until_the_student_returns() {
    let (sender, mut started) = tokio::sync::oneshot::channel();
    let stepped = Stepped::new(1, 1, |world| {
        let lab = lab(ETCD, "[]", &[]);
        let start = async move {
            let cluster = boot_cluster(&world, &lab.lab.cluster, None).await.unwrap();
            sender.send(Session::start(lab, cluster, 1).await).unwrap();
        };
        start.boxed()
    });
    while stepped.step(Duration::ZERO) {}
    let session = started.try_recv().unwrap();
    let is_paused_after = |hours| {
        stepped.step(Duration::from_secs(hours * HOUR));
        session.cluster().world().clock().is_frozen()
    };
    assert!(!is_paused_after(7));
    session.note_activity();
    assert!(!is_paused_after(7));
    assert!(is_paused_after(2));
    session.note_activity();
    assert!(!is_paused_after(0));
    assert!(session.take_warnings()[0].en.contains("8 hours without activity"));
}

#[test]
fn only_the_absences_in_released_work_are_limited() {
    let lab = lab(ETCD, "[]", &[]);
    let mut saved = json!(in_session(&lab, Pace::Virtual, 1, async |session| session.snapshot(1)));
    saved["steps"] = json!([{"atMs": 100 * HOUR * 1000, "task": 0, "step": {"fastForward": "1d"}}]);
    saved["atMs"] = json!(125 * HOUR * 1000);
    let hours = |saved: &Value| {
        let snapshot: Snapshot = serde_json::from_value(saved.clone()).unwrap();
        snapshot.into_submission(&lab.lab, None).played.unwrap().tasks[0].lasted.0.as_secs() / HOUR
    };
    assert_eq!(hours(&saved), 125);
    saved["edition"] = json!(1);
    saved["date"] = Value::Null;
    assert_eq!(hours(&saved), 8 + 24 + 1);
}

#[test]
fn a_task_that_ends_during_a_jump_of_days_is_graded_at_that_moment() {
    let setup = r#" [{kubectl: "create cronjob noon --image=busybox '--schedule=0 12 * * *'"}]"#;
    // The Event has expired by the end of the jump.
    let has_run = "has: {of: {kind: Event, fieldSelector: 'reason=SuccessfulCreate,involvedObject.kind=CronJob'}, count: 1}";
    let cluster = "{etcd: {members: 1}, apiServer: {}, controllerManager: {}}";
    let lab = lab_from_yaml(cluster, setup, &task(&[has_run]), " []");
    let submission = in_session(&lab, Pace::Virtual, 1, async |session| {
        session.fast_forward(SkippedTime::parse("2d").unwrap()).await.unwrap();
        assert!(session.check().await.passed());
        session.export().await
    });
    assert!(grade_file(&lab, &submission, 1).passed());
}
