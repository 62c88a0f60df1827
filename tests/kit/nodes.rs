//! Commands on a node are exported, and replayed during grading and restoring.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::client::{Input, Output, Session as ProcessSession};
use labkit_cluster::shell::Editor;
use labkit_course::LabFolder;
use labkit_live::session::Session;
use labkit_notation::duration::LabDuration;
use labkit_replay::{GradeOptions, grade};
use labkit_sim::Pace;
use serde_json::{Value, json};

use crate::{graded, in_session};

const POD: &str =
    "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: web, image: nginx}]}\n";
const WRITE: &str = "mkdir -p /etc/kubernetes/manifests && cat > /etc/kubernetes/manifests/web.yaml";

/// A lab in which the student creates a static pod and then removes it.
fn lab() -> LabFolder {
    let check = |count: &str| {
        format!(
            "[{{id: pods, title: {{en: p, ko: p}}, points: 1, has: {{of: {{kind: Pod}}, count: {{{count}}}}}}}]"
        )
    };
    let tasks = format!(
        "\n  - id: one\n    checks: {}\n  - id: two\n    checks: {}",
        check("atLeast: 1"),
        check("atMost: 0")
    );
    crate::lab_from_yaml("{etcd: {members: 1}, apiServer: {}, nodes: {count: 1}}", " []", &tasks, " []")
}

fn open(session: &Session, command: &[&str], tty: bool) -> ProcessSession {
    let command: Vec<String> = command.iter().map(|word| (*word).to_owned()).collect();
    session
        .open_on_node(
            "worker1".to_owned(),
            command,
            tty,
            Some(Arc::new(SlowEditor)),
            labkit_text::Language::En,
        )
        .unwrap()
}

/// An editor that takes ten seconds. `vi` writes the pod, and `nano` fails.
#[derive(Debug)]
struct SlowEditor;

impl Editor for SlowEditor {
    fn edit<'a>(&'a self, program: &str, _: &'a str, _: &'a [u8]) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        let edited = if program == "vi" { Ok(POD.into()) } else { Err("crashed".to_owned()) };
        Box::pin(async move {
            tokio::time::sleep(LabDuration::seconds(10).0).await;
            edited
        })
    }
}

async fn end_of(mut process: ProcessSession) -> i32 {
    while let Some(output) = process.output.recv().await {
        if let Output::End(end) = output {
            return end.unwrap();
        }
    }
    panic!("the process has no end")
}

/// Types a line and waits for the next prompt.
async fn type_line(process: &mut ProcessSession, line: &str) {
    let mut shown = String::new();
    process.input.send(Input::Stdin(format!("{line}\r").into())).await.unwrap();
    while !(shown.contains(line) && shown.ends_with("# ")) {
        let Some(Output::Stdout(bytes)) = process.output.recv().await else { panic!("{shown}") };
        shown.push_str(&String::from_utf8_lossy(&bytes));
    }
}

async fn play(session: &Session) {
    let write = open(session, &[WRITE], false);
    write.input.send(Input::Stdin(POD.into())).await.unwrap();
    write.input.send(Input::StdinEnd).await.unwrap();
    assert_eq!(end_of(write).await, 0);
    session.fast_forward(LabDuration::seconds(5)).await.unwrap();
    assert_eq!(end_of(open(session, &["test", "-e", "/no-such"], false)).await, 1);
    let log = open(session, &["sleep", "1000"], false);
    session.fast_forward(LabDuration::seconds(2)).await.unwrap();
    drop(log);
    let mut shell = open(session, &[], true);
    type_line(&mut shell, "cd /etc/kubernetes/manifests").await;
    type_line(&mut shell, "rm web.yaml").await;
    session.fast_forward(LabDuration::seconds(40)).await.unwrap();
}

#[test]
fn commands_on_nodes_are_exported_and_repeated() {
    let lab = lab();
    let (live, submission, snapshot) = in_session(&lab, Pace::Wall, 1, async |session| {
        play(session).await;
        (session.check().await, session.export().await, session.snapshot(1))
    });
    assert_eq!(live.points, 2, "{}", live.to_json());
    let steps: Vec<Value> = submission
        .steps
        .iter()
        .filter_map(|step| serde_json::to_value(step.node.as_ref()?).ok())
        .map(|mut step| {
            // The interruption has no exact time.
            let after = step.as_object_mut().unwrap().remove("interruptAfter");
            assert_eq!(after.is_some(), step["command"][0] == "sleep", "{step}");
            step
        })
        .collect();
    let expected = json!([
        {"name": "worker1", "command": [WRITE], "stdin": POD},
        {"name": "worker1", "command": ["test", "-e", "/no-such"]},
        {"name": "worker1", "command": ["sleep", "1000"]},
        {"name": "worker1", "terminal": 1, "stdin": "cd /etc/kubernetes/manifests\n"},
        {"name": "worker1", "terminal": 1, "stdin": "rm web.yaml\n"},
    ]);
    assert_eq!(json!(steps), expected);
    let read_back = serde_yaml::from_str(&submission.to_yaml()).unwrap();
    let replayed = graded(&lab, &read_back, 1);
    assert_eq!((replayed.points, replayed.bugs.len()), (2, 0), "{}", replayed.to_json());

    in_session(&lab, Pace::Wall, snapshot.chance, async |session| {
        assert_eq!(session.restore(&snapshot).await, Vec::<String>::new());
        assert_eq!(session.snapshot(1).steps().len(), snapshot.steps().len());
        assert_eq!(session.check().await.points, 2);
    });
}

#[test]
fn edited_lines_and_files_are_exported_and_repeated() {
    let lab = lab();
    let (live, submission) = in_session(&lab, Pace::Virtual, 1, async |session| {
        assert_eq!(end_of(open(session, &["sudo", "vi", "web.yaml"], false)).await, 0);
        let shell = open(session, &[], true);
        shell.input.send(Input::Resize { width: 80, height: 24 }).await.unwrap();
        for keys in [
            "kdir -p /etc/kubernetes/manifests\x01m\r",
            "nano we\t|| mv web.yaml /etc/kub\tman\t\r",
            "vi new && cmp=$(diff new /etc/kub\tman\t\t) && rm /etc/kub\tman\t\t\r",
        ] {
            shell.input.send(Input::Stdin(keys.into())).await.unwrap();
            tokio::time::sleep(LabDuration::seconds(50).0).await;
        }
        (session.check().await, session.export().await)
    });
    let steps: Vec<_> = submission.steps.iter().filter_map(|step| step.node.as_ref()).collect();
    let new_pod = |file: &str| json!([{"file": file, "changes": [{"line": 1, "remove": 0, "insert": POD, "context": {}}]}]);
    let typed = |line: &str| json!({"name": "worker1", "terminal": 1, "stdin": line.replace('M', "/etc/kubernetes/manifests")});
    let expected = json!([
        {"name": "worker1", "command": ["sudo", "vi", "web.yaml"], "edits": new_pod("/root/web.yaml")},
        typed("mkdir -p M\n"),
        typed("nano web.yaml || mv web.yaml M/\n"),
        {"name": "worker1", "terminal": 1, "edits": [{"file": "/root/web.yaml", "failed": true}]},
        typed("vi new && cmp=$(diff new M/web.yaml ) && rm M/web.yaml \n"),
        {"name": "worker1", "terminal": 1, "edits": new_pod("/root/new")},
    ]);
    assert_eq!(json!(steps), expected);
    let replayed = graded(&lab, &serde_yaml::from_str(&submission.to_yaml()).unwrap(), 2);
    assert_eq!((live.points, replayed.points), (2, 2), "{}", replayed.to_json());
}

#[test]
fn a_recorded_editor_without_an_edit_does_not_block_the_terminal() {
    let typed = |text: &str| json!({"node": {"name": "worker1", "terminal": 1, "stdin": text}});
    let steps = [typed("vi a\n"), typed("echo $?\n"), typed("vi a\necho b > a\n"), typed("cat a\n")];
    let submission =
        json!({"apiVersion": "labkit.dev/v1", "kind": "Submission", "lab": lab().name(), "steps": steps});
    let report = grade(&lab(), &serde_json::from_value(submission).unwrap(), &GradeOptions::default());
    let outputs: Vec<&str> = report.steps.iter().map(|step| step.output.as_str()).collect();
    assert!(outputs[1].ends_with('1') && outputs[3].ends_with('b'), "{outputs:?}");
}

#[test]
fn a_kill_is_over_when_the_component_runs_again() {
    let lab = lab();
    in_session(&lab, Pace::Wall, 1, async |session| {
        let kill = json!({"id": "", "kill": "kubelet/worker1"});
        session.fault(serde_json::from_value(kill).unwrap()).await.unwrap();
        session.fast_forward(LabDuration::seconds(1)).await.unwrap();
        assert_eq!(session.faults()[0].healed_ms, None);
        session.start_component("kubelet/worker1").await.unwrap();
        session.fast_forward(LabDuration::seconds(1)).await.unwrap();
        assert!(session.faults()[0].healed_ms.is_some());
        session.heal("live-1").await.unwrap();
    });
}
