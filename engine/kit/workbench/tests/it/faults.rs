//! Tests `labkit fault` and `labkit raft`.

use labkit_commands::fault::{self, FaultVerb, Injection};
use labkit_commands::raft::{self, RaftVerb};
use labkit_live::protocol::requests;
use labkit_screen::Exit::{Passed, Usage};
use serde_json::json;

use crate::student::play;
use crate::tasks::LAB;

fn kill(target: &str) -> FaultVerb {
    FaultVerb::Inject(Injection::Kill { target: target.to_owned() })
}

#[test]
fn faults_are_injected_listed_and_healed() {
    play(LAB, None, async |student| {
        let screen = &student.screen;
        let lab = &student.lab;
        let run = |verb| fault::run(screen, lab, Some(verb));
        let heal = |id: &str| run(FaultVerb::Heal { id: Some(id.to_owned()) });
        student.check(run(kill("etcd1")), Passed, &["labkit fault heal fault-1"]).await;
        student
            .check(fault::list(screen, lab), Passed, &["fault-1: kill etcd/etcd1", "etcd/etcd1 down"])
            .await;
        student.check(heal("fault-1"), Passed, &["Healed: etcd/etcd1"]).await;
        student.check(fault::list(screen, lab), Passed, &["etcd/etcd1 running"]).await;
        student.check(run(FaultVerb::Stop { target: "etcd2".into() }), Passed, &["Stopped etcd/etcd2"]).await;
        student
            .check(run(FaultVerb::Start { target: "etcd2".into() }), Passed, &["Started etcd/etcd2"])
            .await;
        student.check(run(kill("etcd9")), Usage, &["labkit fault lists the members of etcd"]).await;
        student.check(heal("fault-9"), Usage, &["there is no fault fault-9"]).await;
        let partition = FaultVerb::Inject(Injection::Partition { link: "etcd1 | etcd2, etcd3".to_owned() });
        student.check(run(partition), Passed, &["labkit fault heal fault-2"]).await;
        student.check(run(FaultVerb::Heal { id: None }), Passed, &["Healed"]).await;
    });
}

#[test]
fn a_fault_is_undone_by_the_name_of_its_target() {
    play(LAB, None, async |student| {
        let run = |verb| fault::run(&student.screen, &student.lab, Some(verb));
        let heal = |id: &str| run(FaultVerb::Heal { id: Some(id.to_owned()) });
        student.check(run(kill("etcd")), Usage, &["several", "etcd/leader, etcd/etcd1, etcd/etcd2"]).await;
        let pause = FaultVerb::Inject(Injection::Pause { target: "ETCD-1".into() });
        student.check(run(pause), Passed, &["into etcd/etcd1"]).await;
        student.check(heal("etcd2"), Usage, &["no fault of etcd2", "fault-1 (pause etcd/etcd1)"]).await;
        student
            .check(run(FaultVerb::Start { target: "etcd1".into() }), Passed, &["Started etcd/etcd1"])
            .await;

        let link = || "Etcd1 | ETCD2".to_owned();
        student.check(run(FaultVerb::Inject(Injection::Partition { link: link() })), Passed, &[]).await;
        let delay = FaultVerb::Inject(Injection::Delay { link: link(), by: "1s".into() });
        student.check(run(delay), Passed, &["fault-3"]).await;
        student.check(heal("3"), Passed, &["Healed: etcd1 | etcd2"]).await;
        student.check(heal("etcd2"), Passed, &["Healed: etcd1 | etcd2"]).await;
        let one_side = FaultVerb::Inject(Injection::Partition { link: "etcd1 ".into() });
        student.check(run(one_side), Usage, &["only one side"]).await;

        student.check(run(FaultVerb::Stop { target: "Etcd3".into() }), Passed, &[]).await;
        student.check(run(FaultVerb::Heal { id: None }), Passed, &["labkit fault start etcd/etcd3"]).await;
        student.check(heal("etcd3"), Passed, &["Healed: etcd/etcd3"]).await;
        let work = student.send(requests::Snapshot { name: None }).await.to_string();
        assert!(work.contains("etcd/etcd2") && !work.contains("ETCD"), "{work}");
    });
}

#[test]
fn healing_says_that_lost_data_is_not_restored() {
    play(LAB, None, async |student| {
        let run = |verb| fault::run(&student.screen, &student.lab, Some(verb));
        let heal = |id: &str| run(FaultVerb::Heal { id: Some(id.to_owned()) });
        let power_loss = FaultVerb::Inject(Injection::PowerLoss { target: "etcd2".into() });
        student.check(run(power_loss), Passed, &[]).await;
        student.check(heal("fault-1"), Passed, &["does not restore data that was lost on etcd/etcd2."]).await;

        let wipe = FaultVerb::Inject(Injection::WipeDisk { target: "etcd3".into() });
        student.check(run(wipe), Passed, &[]).await;
        student.check(run(kill("etcd2")), Passed, &[]).await;
        student.check(heal("etcd2"), Passed, &["Healed: etcd/etcd2"]).await;
        let heal_all = run(FaultVerb::Heal { id: None });
        let reply =
            student.check(heal_all, Passed, &["does not restore data that was lost on etcd/etcd3."]).await;
        assert!(!reply.contains("Healed"), "{reply}");
    });
}

#[test]
fn simultaneous_faults_get_different_ids() {
    play(LAB, None, async |student| {
        let kill = |target| student.send(requests::Fault { fault: json!({ "kill": target }) });
        let (one, other) = tokio::join!(kill("etcd1"), kill("etcd2"));
        assert_ne!(one["id"], other["id"]);
    });
}

#[test]
fn holding_raft_twice_is_not_reported_as_a_missing_message() {
    play(LAB, None, async |student| {
        let hold = || raft::run(&student.screen, &student.lab, Some(RaftVerb::Hold));
        student.check(hold(), Passed, &["MEMBER ROLE TERM"]).await;
        assert!(!student.check(hold(), Usage, &["already"]).await.contains("no messages are pending"));
    });
}
