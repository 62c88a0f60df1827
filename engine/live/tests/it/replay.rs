//! Tests the warnings about work that a submission cannot contain, and the pauses in a submission.

use std::sync::Mutex;

use labkit_cluster::etcd::PutRequest;
use labkit_live::Exit::{Failed, Passed};
use labkit_live::commands::{check, clock};
use labkit_live::protocol::{Reply, requests};

use crate::student::{Student, play};

fn lab(allow: &str, check: &str) -> String {
    format!(
        "cluster: {{etcd: {{members: 1}}}}\nsubmission: {{allow: [{allow}]}}\ntasks:\n  - id: one\n    checks:\n      \
         - {{id: done, title: {{en: Done}}, points: 2, {check}}}\n"
    )
}

const HAS_KEY: &str = "etcd: {keys: [{prefix: a, count: 1}]}";

async fn put(student: &Student, key: &'static str, value: Vec<u8>) {
    let etcdctl = student.lab.session().cluster().etcd_client("etcdctl");
    etcdctl.put(PutRequest::new(key, value)).await.unwrap();
    student.send(requests::Clock { forward_ms: 10 }).await;
}

#[test]
fn check_reports_points_that_depend_on_a_verb_that_is_not_allowed() {
    play(&lab("wait", HAS_KEY), None, async |student| {
        let (screen, lab) = (&student.screen, &student.lab);
        put(student, "other", vec![b'x']).await;
        assert!(!student.check(check::run(screen, lab), Failed, &[]).await.contains("grading"));
        put(student, "a", vec![b'x']).await;
        let texts = ["but scores 0 in grading", "these actions: etcdctl.", "labkit reset --task one"];
        assert!(!student.check(check::run(screen, lab), Passed, &texts).await.contains("All done"));
    });
}

#[test]
fn check_warns_once_about_a_step_that_does_not_fit_into_the_submission() {
    play(&lab("etcdctl", HAS_KEY), None, async |student| {
        // Each of these bytes takes four in a file.
        for _ in 0..2 {
            put(student, "large", vec![1; 1 << 20]).await;
        }
        let events = Mutex::new(Vec::new());
        for _ in 0..2 {
            student
                .lab
                .execute(requests::Check {}.into(), &|event| events.lock().unwrap().push(event))
                .await
                .unwrap();
        }
        let events = events.into_inner().unwrap();
        let [Reply::Warning(warning)] = &events[..] else { panic!("{events:?}") };
        assert!(warning.contains("limited to 8 MiB and 10,000 steps: etcdctl put -- large"), "{warning}");
    });
}

#[test]
fn a_long_pause_is_shortened_unless_a_check_depends_on_it() {
    let lasted = |check: &str| {
        play(&lab("etcdctl, fastForward", check), None, async |student| {
            let etcdctl = student.lab.session().cluster().etcd_client("etcdctl");
            let lease = etcdctl.lease_grant(0, 1860).await.unwrap().id;
            etcdctl.put(PutRequest { lease, ..PutRequest::new("leased", "x") }).await.unwrap();
            student.check(clock::run(&student.screen, &student.lab, Some("+32m")), Passed, &[]).await;
            put(student, "a", vec![b'x']).await;
            let submitted = student.send(requests::Submit {}).await;
            assert_eq!(submitted["points"], 2);
            submitted["files"][0][1].as_str().unwrap().split_once("lasted: ").unwrap().1.to_owned()
        })
    };
    assert!(!lasted(HAS_KEY).starts_with("32m"));
    assert!(lasted("etcd: {keys: [{prefix: a, count: 1}, {prefix: leased, count: 0}]}").starts_with("32m"));
}
