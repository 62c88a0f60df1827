//! Makes labs from `testdata/tasks.yaml`, which has every verb of checks, and works through them with random pauses. The
//! steps get the points that they deserve live, after a resume and in grading, however long the student waits after them,
//! whatever objects are left over, and however the task ends. `LABKIT_SEEDS` sets the number of histories, and `LABKIT_PLAY` the first one.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use labkit_checks::Check;
use labkit_cluster::client::{Output, Session as Process};
use labkit_cluster::node::SessionOptions;
use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_live::Snapshot;
use labkit_live::session::{Session, TaskPace, boot_cluster};
use labkit_notation::diagnostic::render_plain;
use labkit_reports::report::Report;
use labkit_sim::{Pace, Rng, Seed};
use labkit_test_host::{number_in, seeds};
use labkit_text::Language;
use rand::Rng as _;
use rand::seq::SliceRandom;
use serde_json::{Value, json};

use crate::replay::grade_file;

const TASKS: &str = include_str!("testdata/tasks.yaml");

/// The longest pauses, in milliseconds, of which one is drawn after the last step of a task.
const WAITS_MS: [u64; 6] = [0, 0, 300, 5_000, 60_000, 400_000];

/// Commands of an earlier attempt, whose objects no check is about.
const LEFTOVERS: [&str; 3] = [
    "kubectl create configmap NAME",
    "kubectl create deployment NAME --image=nginx",
    "kubectl run NAME --image=busybox -- sleep 30",
];

/// A task of the file, with the way that the student takes.
struct DrawnTask {
    name: String,
    task: Value,
    actions: Vec<Value>,
    points: u32,
}

fn catalogue(text: &str) -> BTreeMap<String, Value> {
    serde_yaml::from_str(text).unwrap()
}

#[test]
fn the_tasks_have_every_verb_of_checks() {
    let tasks = catalogue(TASKS);
    let checks: Vec<&Value> = tasks.values().flat_map(|task| task["checks"].as_array().unwrap()).collect();
    for verb in Check::VERBS {
        assert!(checks.iter().any(|check| check.get(verb).is_some()), "no task has `{verb}`");
    }
}

#[test]
fn the_same_steps_get_the_same_points_live_resumed_and_graded() {
    let first = number_in("LABKIT_PLAY").unwrap_or(0);
    let kinds = catalogue(TASKS).len() as u64;
    let histories = first..first + seeds(kinds, 100);
    let failed: Vec<u64> = histories.filter(|history| !has_deserved_points(*history)).collect();
    assert_eq!(failed, [0_u64; 0]);
}

fn has_deserved_points(history: u64) -> bool {
    let mut rng = Seed(history).stream("history");
    let tasks = draw_tasks(history, &mut rng);
    let lab = lab_of(&tasks, |task| task.task.clone());
    // As in an exam, no check ends a task, and the work is graded with the lab that has the checks.
    let is_blind = rng.gen_bool(0.25);
    let played = if is_blind { lab_of(&tasks, without_checks) } else { lab.clone() };
    let (live, saved, submission) = sit_down(&played, history, None, async |session| {
        work(session, &tasks, &mut rng).await;
        (session.check_at_rest().await, session.snapshot(0), session.export().await)
    });
    let mut reports = vec![("graded", grade_file(&lab, &submission, 1))];
    if !is_blind {
        let resumed = sit_down(&lab, history, Some(&saved), async |session| {
            pause(&mut rng).await;
            session.check_at_rest().await
        });
        reports.extend([("live", live), ("resumed", resumed)]);
    }
    reports.iter().all(|(way, report)| is_deserved(report, &tasks, &format!("history {history}, {way}")))
}

fn is_deserved(report: &Report, tasks: &[DrawnTask], label: &str) -> bool {
    let mut problems = report.bugs.clone();
    problems.extend(report.divergence.iter().map(|divergence| divergence.message().en));
    for (drawn, task) in tasks.iter().zip(&report.tasks) {
        let points: u32 = task.checks.iter().map(|check| check.points).sum();
        if points != drawn.points {
            let found: Vec<_> = task.checks.iter().map(|check| (check.points, check.summary().en)).collect();
            problems.push(format!("{} gets {points}, not {}: {found:?}", json!(drawn.actions), drawn.points));
        }
    }
    problems.iter().for_each(|problem| eprintln!("{label}: {problem}"));
    problems.is_empty()
}

/// The kinds of tasks take turns, each with up to two others.
fn draw_tasks(history: u64, rng: &mut Rng) -> Vec<DrawnTask> {
    let all: Vec<String> = catalogue(TASKS).into_keys().collect();
    let mut kinds = vec![&all[history as usize % all.len()]];
    let others = *[0, 0, 0, 1, 1, 2].choose(rng).unwrap();
    kinds.extend(all.choose_multiple(rng, others));
    kinds.shuffle(rng);
    let draw = |(index, kind): (usize, &String)| {
        let name = format!("{kind}-{index}");
        let text = TASKS.replace("NAME", &name).replace("COUNT", &rng.gen_range(1..=3).to_string());
        let mut task =
            catalogue(&text.replace("SECONDS", &rng.gen_range(5..=100).to_string())).remove(kind).unwrap();
        let ways = task.as_object_mut().unwrap().remove("ways").unwrap();
        let way = ways.as_array().unwrap().choose(rng).unwrap();
        task["id"] = json!(name);
        for (number, check) in task["checks"].as_array_mut().unwrap().iter_mut().enumerate() {
            check["id"] = json!(format!("c{number}"));
            check["title"] = json!("A check");
            check["points"] = json!(1);
        }
        let mut actions = way["does"].as_array().unwrap().clone();
        if rng.gen_bool(0.25) {
            let leftover = LEFTOVERS.choose(rng).unwrap().replace("NAME", &format!("old-{index}"));
            actions.insert(0, json!({"run": leftover}));
        }
        DrawnTask { name, task, actions, points: way["points"].as_u64().unwrap() as u32 }
    };
    kinds.into_iter().enumerate().map(draw).collect()
}

fn without_checks(drawn: &DrawnTask) -> Value {
    let mut task = drawn.task.clone();
    task["checks"] =
        json!([{"id": drawn.name, "title": "Open", "points": 1, "answer": {"equals": "'never'"}}]);
    task
}

fn lab_of(tasks: &[DrawnTask], definition: fn(&DrawnTask) -> Value) -> LabFolder {
    lab_with_tasks(&tasks.iter().map(definition).collect::<Vec<_>>())
}

pub fn lab_with_tasks(tasks: &[Value]) -> LabFolder {
    let lab = json!({
        "apiVersion": "labkit.dev/v1", "kind": "Lab", "metadata": {"name": "made"}, "title": "Made", "minutes": 1,
        "cluster": {
            "etcd": {"members": 1}, "apiServer": {"flags": {"authorization-mode": "Node,RBAC"}},
            "controllerManager": {}, "scheduler": {}, "nodes": {"count": 1}, "network": {},
        },
        "tasks": tasks,
    });
    let page: String =
        tasks.iter().map(|task| format!("{{{{task {}}}}}\n", task["id"].as_str().unwrap())).collect();
    let files = [("lab.yaml", serde_yaml::to_string(&lab).unwrap()), ("README.md", page)];
    let files = MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into_bytes())).into());
    load_lab(&files, "").unwrap_or_else(|problems| panic!("\n{}", render_plain(&problems, Language::En)))
}

/// Starts the lab with a date and keys of its own, or resumes it on a computer that has others.
pub fn sit_down<T>(
    lab: &LabFolder,
    history: u64,
    saved: Option<&Snapshot>,
    work: impl AsyncFnOnce(&Session) -> T,
) -> T {
    let mut computer =
        Seed(history).stream(if saved.is_some() { "second computer" } else { "first computer" });
    let date = Timestamp::from_millisecond(computer.gen_range(1_800_000_000_000..1_900_000_000_000)).unwrap();
    labkit_sim::run_with_secret(Pace::Virtual, history, computer.r#gen(), |world| async move {
        world.clock().set_start_date(date);
        let cluster = boot_cluster(&world, &lab.lab.cluster, saved).await.unwrap();
        let session = Session::start(lab.clone(), cluster, 1).await;
        session.set_pace(if history.is_multiple_of(3) { TaskPace::Auto } else { TaskPace::Student });
        if let Some(saved) = saved {
            assert_eq!(session.restore(saved).await, [""; 0], "history {history}");
        }
        session.follow_work();
        work(&session).await
    })
}

async fn work(session: &Session, tasks: &[DrawnTask], rng: &mut Rng) {
    let workstation =
        session.cluster().workstation(Default::default(), Arc::new(|_| Box::pin(std::future::pending())));
    for (index, task) in tasks.iter().enumerate() {
        session.settle().await;
        if session.task_index() < index {
            session.next().await.unwrap();
        }
        let mut copied = String::new();
        for action in &task.actions {
            tokio::time::sleep(Duration::from_millis(rng.gen_range(20..4_000))).await;
            let (verb, argument) = action.as_object().unwrap().iter().next().unwrap();
            let argument = argument.as_str().unwrap().replace("COPIED", copied.trim());
            match verb.as_str() {
                "run" => {
                    copied =
                        output_of(workstation.open_session(SessionOptions::on_machine(vec![argument], false)))
                            .await
                }
                "node" => {
                    let process =
                        session.open_on_node("worker1".to_owned(), vec![argument], false, None, Language::En);
                    copied = output_of(process.unwrap()).await;
                }
                "start" => drop(session.start_component(&argument).await.unwrap()),
                "answer" => drop(session.answer(&task.name, json!(argument)).await.unwrap()),
                _ => panic!("unknown action {verb}"),
            }
        }
        pause(rng).await;
    }
}

async fn pause(rng: &mut Rng) {
    let longest_ms = *WAITS_MS.choose(rng).unwrap();
    tokio::time::sleep(Duration::from_millis(1 + rng.gen_range(0..=longest_ms))).await;
}

pub async fn output_of(mut process: Process) -> String {
    let mut printed = Vec::new();
    while let Some(output) = process.output.recv().await {
        if let Output::Stdout(bytes) = output {
            printed.extend(bytes);
        }
    }
    String::from_utf8(printed).unwrap()
}
