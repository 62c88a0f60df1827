//! Tests `labkit fault` and `labkit raft`.

use labkit_lab::steps::Raft;
use labkit_live::Exit::{Passed, Usage};
use labkit_live::commands::{fault, raft};
use labkit_live::protocol::Request;
use serde_json::json;

use crate::student::play;
use crate::tasks::LAB;

fn kill(target: &str) -> Request {
    Request::Fault { fault: json!({ "kill": target }) }
}

#[test]
fn faults_are_injected_listed_and_healed() {
    play(LAB, None, async |student| {
        let (screen, lab) = (&student.screen, &student.lab);
        let run = |request| fault::run(screen, lab, request);
        let heal = |id: &str| run(Request::Heal { id: Some(id.to_owned()) });
        student.check(run(kill("etcd1")), Passed, &["labkit fault heal fault-1"]).await;
        student
            .check(fault::list(screen, lab), Passed, &["fault-1: kill etcd/etcd1", "etcd/etcd1 down"])
            .await;
        student.check(heal("fault-1"), Passed, &["Healed: etcd/etcd1"]).await;
        student.check(fault::list(screen, lab), Passed, &["etcd/etcd1 running"]).await;
        student
            .check(run(Request::StopComponent { target: "etcd2".into() }), Passed, &["Stopped etcd/etcd2"])
            .await;
        student
            .check(run(Request::StartComponent { target: "etcd2".into() }), Passed, &["Started etcd/etcd2"])
            .await;
        student.check(run(kill("etcd9")), Usage, &["did you mean etcd/etcd1?"]).await;
        student.check(heal("fault-9"), Usage, &["there is no fault fault-9"]).await;
        let partition = Request::Fault { fault: json!({"partition": "etcd1 | etcd2, etcd3"}) };
        student.check(run(partition), Passed, &["labkit fault heal fault-2"]).await;
        student.check(run(Request::Heal { id: None }), Passed, &["Healed"]).await;
    });
}

#[test]
fn simultaneous_faults_get_different_ids() {
    play(LAB, None, async |student| {
        let (one, other) = tokio::join!(student.send(kill("etcd1")), student.send(kill("etcd2")));
        assert_ne!(one["id"], other["id"]);
    });
}

#[test]
fn holding_raft_twice_is_not_reported_as_a_missing_message() {
    play(LAB, None, async |student| {
        let hold = || raft::run(&student.screen, &student.lab, Some(Raft::Hold));
        student.check(hold(), Passed, &["MEMBER ROLE TERM"]).await;
        assert!(!student.check(hold(), Usage, &["already"]).await.contains("no messages are pending"));
    });
}
