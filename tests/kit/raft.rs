//! The `raft` step delivers messages one at a time, while the clock only advances on request.

use std::time::Duration;

use labkit_cluster::RaftView;
use labkit_sim::Pace;
use labkit_steps::Raft;

use crate::{grade_solution, graded, in_session, lab_from_yaml};

const TASKS: &str = "
  - id: one
    checks:
      - {id: written, title: {en: W, ko: 쓰}, points: 1, etcd: {keys: [{key: a, value: '1'}]}}
      - {id: same, title: {en: S, ko: 같}, points: 1, cel: 'etcd.term == etcd.termAtTaskStart'}";

const STEPS: &str = "
  - raft: {deliver: 1}
  - raft: hold
  - raft: hold
  - etcdctl: put a 1
  - raft: {deliver: 1}
  - raft: {deliver: 1}
  - raft: {deliver: 2}
  - raft: release";

#[test]
fn a_put_can_be_followed_message_by_message() {
    let report = grade_solution("{etcd: {members: 3}}", " []", TASKS, STEPS);
    assert!(report.passed(), "{:#?}", report.steps);
    let steps = &report.steps;
    assert!(steps.iter().all(|step| step.at_ms == steps[0].at_ms), "{steps:#?}");
    let error = |index: usize| steps[index].error.clone().unwrap_or_default();
    assert!(error(0).contains("are not held; hold them with `raft: hold`"), "{}", error(0));
    assert!(error(2).contains("held already"), "{}", error(2));
    assert_eq!(steps[3].output, "OK", "the late response is in the report");
    let arrived = |index: usize| steps[index].output.lines().next().unwrap_or_default().to_owned();
    let standing = |index: usize| {
        let lines = steps[index].output.lines().filter(|line| line.starts_with("  etcd"));
        lines.map(|line| line.trim().to_owned()).collect::<Vec<_>>()
    };
    // The client may be connected to a follower, which forwards the write to the leader first.
    let first = if arrived(4).contains(": Propose ") { 5 } else { 4 };
    assert!(arrived(first).contains(": AppendEntries term=2 prevIndex="), "{}", arrived(first));
    assert!(arrived(first).contains(" entries=1 "), "{}", arrived(first));
    let members = standing(first);
    let with_the_entry = members.iter().filter(|member| member.contains("last=2")).count();
    assert_eq!((members.len(), with_the_entry), (3, 2), "{members:?}");
    assert!(members.iter().all(|member| member.contains("commit=1 applied=1")), "{members:?}");
    assert!(members.iter().any(|member| member.contains(" leader term=2 last=2 ")), "{members:?}");
    assert!(
        standing(7).iter().all(|member| member.contains("last=2 commit=2 applied=2")),
        "{:?}",
        standing(7)
    );

    let again = grade_solution("{etcd: {members: 3}}", " []", TASKS, STEPS);
    assert_eq!(report.to_json(), again.to_json());
}

#[test]
fn an_election_needs_time_and_delivered_votes() {
    let steps = "
  - raft: hold
  - fault: {id: crash, kill: etcd/leader}
  - raft: {deliver: 1}
  - wait: 2500ms
  - raft: {deliver: 20}
  - wait: 500ms
  - raft: release
  - wait: 5s
  - heal: crash";
    let tasks =
        TASKS.replace("etcd: {keys: [{key: a, value: '1'}]}", "etcd: {termGrew: true, leaderChanged: true}");
    let report = grade_solution("{etcd: {members: 3}}", " []", &tasks, steps);
    let steps = &report.steps;
    assert!(steps[2].error.as_deref().unwrap().contains("no message is on the way"), "{:?}", steps[2]);
    let output = &steps[4].output;
    assert!(output.contains(": PreVote term=3 lastIndex="), "{output}");
    assert!(output.contains(": PreVoteResponse term=3 granted=true"), "{output}");
    assert!(
        output.contains(": Vote term=3 ") && output.contains(": VoteResponse term=3 granted=true"),
        "{output}"
    );
    assert!(output.contains(" candidate term=3 ") && output.contains(" leader term=3 "), "{output}");
    assert!(report.checks().any(|(_, check)| check.id == "written" && check.points == 1), "{report:#?}");
}

#[test]
fn invalid_raft_steps_fail_with_an_explanation() {
    let alone = grade_solution(
        "{etcd: {members: 1}}",
        " []",
        TASKS,
        "\n  - raft: hold\n  - etcdctl: put a 1\n  - raft: {deliver: 1}\n  - raft: release\n  - raft: release",
    );
    assert!(alone.passed(), "a lone member sends nothing: {:#?}", alone.steps);
    let errors: Vec<String> = alone.steps.iter().filter_map(|step| step.error.clone()).collect();
    assert_eq!(errors.len(), 2, "{errors:?}");
    for (wrong, explanation) in
        [("faster", "expected hold, release"), ("{deliver: 0}", "at least 1"), ("{count: 1}", "count")]
    {
        let step: Result<Raft, _> = serde_yaml::from_str(wrong);
        assert!(step.unwrap_err().to_string().contains(explanation), "{wrong}");
    }
}

#[test]
fn held_messages_stop_the_clock_and_can_be_replayed() {
    let lab = lab_from_yaml("{etcd: {members: 3}}", " []", TASKS, " []");
    let (submission, passed) = in_session(&lab, Pace::Wall, 5, async |session| {
        let world = session.cluster().world();
        let view: RaftView = session.raft(Raft::Hold).await.unwrap();
        assert!(view.held && view.waiting.is_empty() && world.clock().is_frozen());
        assert!(session.raft(Raft::Hold).await.unwrap_err().en.contains("held already"));
        let began = world.clock().elapsed();

        let client = session.cluster().etcd_client("etcdctl");
        let put = labkit_sim::spawn(async move {
            client.put(labkit_cluster::etcd::PutRequest::new("a", "1")).await.map(drop)
        });
        world.settle().await;
        let mut delivered = 0;
        while !put.is_finished() {
            let view = session.raft(Raft::Deliver(1)).await.unwrap();
            assert_eq!(view.delivered.len(), 1);
            delivered += 1;
            assert!(delivered < 12, "{view:#?}");
        }
        put.await.unwrap().unwrap();
        assert!(delivered >= 2, "{delivered}");
        assert_eq!(world.clock().elapsed(), began, "time stood");
        let view = session.raft(Raft::Release).await.unwrap();
        assert!(!view.held && !world.clock().is_frozen());
        tokio::time::sleep(Duration::from_millis(20)).await;
        assert!(world.clock().elapsed() > began);
        (session.export().await, session.check().await.passed())
    });
    assert!(passed);
    let verbs: Vec<bool> =
        submission.steps.iter().filter(|s| s.wait.is_none()).map(|s| s.raft.is_some()).collect();
    assert!(
        verbs.len() > 4 && verbs[0] && !verbs[1] && verbs[2..].iter().all(|raft| *raft),
        "{submission:#?}"
    );
    let replayed = graded(&lab, &submission, 5);
    assert!(replayed.passed(), "{:#?}", replayed.steps);
}
