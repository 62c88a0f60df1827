//! Tests the picture and the dashboard of a live lab.

use labkit_live::protocol::{Client, requests};
use serde_json::{Value, json};

use crate::student::play;

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}, scheduler: {}, nodes: {count: 1}}
setup:
  - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: nginx}]}}}
tasks:
  - id: look
    checks: [{id: read, title: Read, points: 1, trace: {order: [{kind: GET, text: /pods/gone}]}}]
";

fn objects(resource: &str, name: Option<&str>) -> requests::Objects {
    let namespace = name.map(|_| "default".to_owned());
    requests::Objects { resource: resource.to_owned(), namespace, name: name.map(str::to_owned) }
}

fn frames(since: &Value) -> requests::Frames {
    requests::Frames { since: serde_json::from_value(since.clone()).unwrap() }
}

#[test]
fn frames_continue_at_a_position() {
    play(LAB, None, async |student| {
        let first = student.send(frames(&Value::Null)).await;
        assert_eq!(first["scene"]["etcd1"], json!({"state": "running"}), "a single member has no role");
        assert!(first["scene"]["pod/default/web"].is_object(), "{first}");
        student.send(requests::Clock { forward_ms: 5_000 }).await;
        student.send(requests::Fault { fault: json!({"kill": "scheduler"}) }).await;
        let next = student.send(frames(&first["position"])).await;
        assert!(
            next["scene"].is_null() && next.to_string().contains(r#"{"status":"Running","on":"worker1"}"#),
            "{next}"
        );
        let last = next["frames"].as_array().unwrap().last().unwrap();
        assert_eq!((&last["kind"], &last["set"]["scheduler/0"]["state"]), (&json!("fault"), &json!("down")));
        assert_eq!(student.send(frames(&next["position"])).await["frames"], json!([]));
        assert_eq!(student.send(frames(&json!(999))).await["scene"], first["scene"]);
    });
}

#[test]
fn a_lab_that_hides_its_faults_hides_them_in_the_picture() {
    let lab = LAB.replace("setup:", "hidesFaults: true\nsetup:\n  - stop: scheduler");
    play(&lab, None, async |student| {
        let picture = student.send(frames(&Value::Null)).await;
        assert_eq!(picture["scene"]["scheduler/0"], json!({"state": "hidden"}));
        assert!(
            !picture.to_string().contains("down") && !picture.to_string().contains("leader"),
            "{picture}"
        );
    });
}

#[test]
fn the_dashboard_reads_objects_without_a_trace_in_the_lab() {
    play(LAB, None, async |student| {
        student.send(requests::Clock { forward_ms: 5_000 }).await;
        let session = student.lab.session();
        let recorded = async || {
            let revision = session.cluster().etcd().members()[0].revision;
            (revision, session.export().await.steps, session.timeline_report(&Default::default()).timeline)
        };
        let before = recorded().await;
        let pods = student.send(objects("pods", None)).await;
        assert_eq!(pods["columns"], json!(["Name", "Ready", "Status", "Restarts", "Age", "Node"]));
        assert_eq!(
            (&pods["rows"][0]["name"], &pods["rows"][0]["cells"][2]),
            (&json!("web"), &json!("Running"))
        );
        let pod = student.send(objects("pods", Some("web"))).await;
        assert!(pod["yaml"].as_str().unwrap().contains("nodeName: worker1"), "{pod}");
        let script = include_str!("../../../../../book/theme/picture/dashboard.js");
        let offered = script.split_once("RESOURCES = `").unwrap().1.split_once('`').unwrap().0.to_lowercase();
        for resource in offered.split_whitespace() {
            assert!(student.send(objects(resource, None)).await["rows"].is_array(), "{resource}");
        }
        student.send(frames(&Value::Null)).await;
        assert!(before == recorded().await);
        for refused in
            [objects("secrets", None), objects("pods", Some("web/log")), objects("pods", Some("gone"))]
        {
            assert!(student.lab.send(refused.into()).await.is_err());
        }
        assert_eq!(student.send(requests::Check {}).await["points"], 0);
    });
}
