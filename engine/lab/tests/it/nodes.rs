//! Commands on a node are exported, and replayed during grading and restoring.

use labkit_cluster::Cluster;
use labkit_cluster::client::{Input, Output, Session as ProcessSession};
use labkit_cluster::node::SessionOptions;
use labkit_lab::duration::LabDuration;
use labkit_lab::{GradeOptions, LabFolder, Session, grade};
use labkit_sim::{Pace, World, run};
use serde_json::{Value, json};

const POD: &str =
    "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: web, image: nginx}]}\n";
const WRITE: &str = "mkdir -p /etc/kubernetes/manifests && cat > /etc/kubernetes/manifests/web.yaml";

/// A lab in which the student creates a static pod and then removes it.
fn lab() -> LabFolder {
    let check = |count: &str| {
        format!("[{{id: pods, title: {{en: p, ko: p}}, points: 1, count: {{of: {{kind: Pod}}, {count}}}}}]")
    };
    let tasks = format!(
        "\n  - id: one\n    checks: {}\n  - id: two\n    checks: {}",
        check("atLeast: 1"),
        check("atMost: 0")
    );
    crate::lab_from_yaml("{etcd: {members: 1}, apiServer: {}, nodes: {count: 1}}", " []", &tasks, " []")
}

async fn begin(world: &World, lab: &LabFolder) -> Session {
    let cluster = Cluster::boot(world, &lab.lab.cluster).await.unwrap();
    Session::start(lab.clone(), cluster, 1).await
}

fn open(session: &Session, command: &[&str], tty: bool) -> ProcessSession {
    let command: Vec<String> = command.iter().map(|word| (*word).to_owned()).collect();
    let machine = session.cluster().machine("worker1").unwrap();
    let process = machine.open_host_session(SessionOptions::on_machine(command.clone(), tty)).unwrap();
    session.record_on_node("worker1".to_owned(), command, tty, process)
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
    let (live, submission, snapshot) = run(Pace::Wall, 1, |world| {
        let lab = lab.clone();
        async move {
            let session = begin(&world, &lab).await;
            play(&session).await;
            (session.check().await, session.export().await, session.snapshot(1))
        }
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
    let options = GradeOptions { seed: 1, ..GradeOptions::default() };
    let read_back = serde_yaml::from_str(&submission.to_yaml()).unwrap();
    let replayed = grade(&lab, &read_back, &options);
    assert_eq!((replayed.points, replayed.bugs.len()), (2, 0), "{}", replayed.to_json());

    run(Pace::Wall, snapshot.chance.unwrap(), |world| async move {
        let session = begin(&world, &lab).await;
        assert_eq!(session.restore(&snapshot).await, Vec::<String>::new());
        assert_eq!(session.snapshot(1).steps().len(), snapshot.steps().len());
        assert_eq!(session.check().await.points, 2);
    });
}

#[test]
fn a_kill_is_over_when_the_component_runs_again() {
    let lab = lab();
    run(Pace::Wall, 1, |world| async move {
        let session = begin(&world, &lab).await;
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
