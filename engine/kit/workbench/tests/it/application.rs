//! Tests which graph of the application a live lab shows, and that reading it leaves the lab alone.

use labkit_live::protocol::requests;
use serde_json::{Value, json};

use crate::student::{Student, play, tiny_lab};

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 1}, network: {}}
setup:
  - kubectl: create service clusterip web --tcp=80
  - kubectl: run client --image=busybox -- sh -c 'sleep 15; wget http://early; sleep 20; wget http://web; sleep 9999'
  - wait: 25s
tasks:
  - id: look
    checks: [{id: read, title: Read, points: 1, trace: {order: [{kind: GET, text: /pods/gone}]}}]
";

async fn read(student: &Student) -> Value {
    student.send(requests::Application { version: None }).await
}

/// Returns one field of each card or relation.
fn each(reply: &Value, list: &str, field: &str) -> Value {
    reply["graph"][list].as_array().unwrap().iter().map(|item| item[field].clone()).collect()
}

#[test]
fn the_graph_has_the_recent_calls_after_the_setup_and_lets_the_cluster_sleep() {
    play(LAB, None, async |student| {
        student.send(requests::Clock { forward_ms: 40_000 }).await;
        let cluster = student.lab.session().cluster();
        let state = || (cluster.world().trace().last_id(), cluster.etcd().members()[0].revision);
        let before = state();
        let first = read(student).await;
        assert_eq!(each(&first, "cards", "name"), json!(["app=web", "client", "web"]));
        assert_eq!(
            each(&first, "relations", "problem"),
            json!([{"type": "refused", "port": 80}, {"type": "noPod"}])
        );
        let again = requests::Application { version: first["version"].as_u64() };
        assert_eq!(student.send(again.clone()).await, json!({"state": "unchanged"}));
        assert_eq!(state(), before);
        assert!(cluster.world().sleep().is_asleep());

        student.send(requests::Clock { forward_ms: 120_000 }).await;
        assert_eq!(each(&student.send(again).await, "relations", "kind"), json!(["selects"]));
    });
}

#[test]
fn there_is_no_graph_while_kubectl_gets_no_answer() {
    play(LAB, None, async |student| {
        for fault in [
            json!({"partition": "apiServer/0 | etcd1"}),
            json!({"kill": "apiServer/0"}),
            json!({"kill": "etcd1"}),
        ] {
            assert_eq!(read(student).await["state"], "changed", "before {fault}");
            student.send(requests::Fault { fault }).await;
            assert_eq!(read(student).await, json!({"state": "unavailable"}));
            student.send(requests::Heal { id: None }).await;
            student.send(requests::Clock { forward_ms: 5_000 }).await;
        }
    });
}

#[test]
fn an_exam_shows_neither_broken_links_nor_calls() {
    let (without_checks, _) = LAB.split_once("    checks:").unwrap();
    play(&format!("{without_checks}exam: {{labVersion: original, points: 1}}\n"), None, async |student| {
        student.send(requests::Clock { forward_ms: 40_000 }).await;
        let reply = read(student).await;
        assert_eq!(each(&reply, "cards", "name"), json!(["client", "web"]));
        assert_eq!(reply["graph"]["relations"], json!([]));
    });
}

#[test]
fn the_first_view_is_no_part_of_a_labs_identity() {
    let identity = |body: &str| {
        let folder = tiny_lab(body);
        (folder.version(), folder.digest(), labkit_live::grading_digest(&folder.lab))
    };
    assert_eq!(identity(&format!("picture: application\n{LAB}")), identity(LAB));
}
