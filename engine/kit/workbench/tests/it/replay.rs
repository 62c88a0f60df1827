//! Tests the warnings about work that a submission cannot contain, and the pauses in a submission.

use labkit_cluster::etcd::PutRequest;
use labkit_commands::{check, clock};
use labkit_live::protocol::{Reply, requests};
use labkit_screen::Exit::{Failed, Passed};

use crate::student::play;

fn lab(check: &str) -> String {
    format!(
        "cluster: {{etcd: {{members: 1}}}}\ntasks:\n  - id: one\n    checks:\n      \
         - {{id: done, title: {{en: Done}}, points: 2, {check}}}\n"
    )
}

const HAS_KEY: &str = "etcd: {keys: [{prefix: a, count: 1}]}";

#[test]
fn check_reports_points_that_depend_on_a_verb_that_is_not_allowed() {
    play(&format!("{}submission: {{allow: [wait]}}\n", lab(HAS_KEY)), None, async |student| {
        let screen = &student.screen;
        let lab = &student.lab;
        student.put("other", b"x").await;
        assert!(!student.check(check::run(screen, lab), Failed, &[]).await.contains("grading"));
        student.put("a", b"x").await;
        let texts = ["but scores 0 in grading", "these actions: etcdctl.", "labkit reset --task one"];
        assert!(!student.check(check::run(screen, lab), Passed, &texts).await.contains("All done"));
    });
}

#[test]
fn check_warns_once_about_a_step_that_does_not_fit_into_the_submission() {
    play(&lab(HAS_KEY), None, async |student| {
        // Each of these bytes takes four in a file.
        let large = vec![1; 1 << 20];
        for _ in 0..2 {
            student.put("large", &large).await;
        }
        let events =
            [student.events(requests::Check {}).await, student.events(requests::Check {}).await].concat();
        let [Reply::Warning(warning)] = &events[..] else { panic!("{events:?}") };
        assert!(warning.contains("limited to 8 MiB and 10,000 steps: etcdctl put -- large"), "{warning}");
    });
}

#[test]
fn a_submission_keeps_its_pauses() {
    let lasted = |check: &str| {
        play(&lab(check), None, async |student| {
            let etcdctl = student.lab.session().cluster().etcd_client("etcdctl");
            let lease = etcdctl.lease_grant(0, 1860).await.unwrap().id;
            etcdctl.put(PutRequest { lease, ..PutRequest::new("leased", "x") }).await.unwrap();
            student.check(clock::run(&student.screen, &student.lab, Some("+32m")), Passed, &[]).await;
            student.put("a", b"x").await;
            let submitted = student.send(requests::Submit {}).await;
            assert_eq!(submitted["points"], 2);
            submitted["files"][0][1].as_str().unwrap().split_once("lasted: ").unwrap().1.to_owned()
        })
    };
    assert!(lasted(HAS_KEY).starts_with("32m"));
    assert!(lasted("etcd: {keys: [{prefix: a, count: 1}, {prefix: leased, count: 0}]}").starts_with("32m"));
}

#[test]
fn a_lost_point_comes_with_the_first_step_that_differs() {
    play(&lab(HAS_KEY), None, async |student| {
        // The replay lacks this lease.
        let cluster = student.lab.session().cluster();
        let lease = cluster.etcd_client("other").lease_grant(0, 600).await.unwrap().id;
        cluster.etcd_client("etcdctl").put(PutRequest { lease, ..PutRequest::new("a", "x") }).await.unwrap();
        student.send(requests::Clock { forward_ms: 100 }).await;
        let submitted = student.send(requests::Submit {}).await;
        assert!(submitted["lost"][0]["actual"].is_string(), "{submitted}");
        let divergence = &submitted["lost"][0]["divergence"];
        assert_eq!((&submitted["points"], &submitted["divergence"]), (&0.into(), divergence));
        assert!(divergence["command"].as_str().unwrap().starts_with("etcdctl put --lease"), "{divergence}");
    });
}
