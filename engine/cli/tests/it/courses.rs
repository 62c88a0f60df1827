//! Courses of one's own. They can refer to built-in labs and withhold labs. Labs with the same name in different
//! courses, and in an exam, keep their work apart.
//!
//! `samples/0.1.0-2718534/state` has the lab `note` in the courses `networks` and `storage`, the exam handout of `networks`,
//! and the data folder that release 2718534 shared between them. The student took a snapshot in `networks` and stopped
//! it, answered in the exam and stopped it, and took a snapshot and answered in `storage`, whose process was then killed.

use std::fs;

use nix::sys::signal::Signal;
use serde_json::{Value, json};

use crate::home::{DATA, Home, is_alive, send_signal, wait_for};

fn home_with_released_work() -> Home {
    Home::with_samples("0.1.0-2718534/state")
}

/// Returns a home folder with the three courses, and no saved work.
fn home() -> Home {
    let home = home_with_released_work();
    fs::remove_dir_all(home.path().join(DATA)).unwrap();
    home
}

fn replace(home: &Home, file: &str, old: &str, new: &str) {
    home.write(file, home.read(file).replace(old, new));
}

/// Continues the lab, and stops it. Returns its steps and answers.
#[track_caller]
fn saved_work(home: &Home, course: &str) -> Value {
    home.run(&["start", "note", "--continue", "--course", course]).exits_with(0);
    home.run(&["submit", "--force", "--out", "mine"]).exits_with(0);
    home.run(&["stop"]).exits_with(0);
    let text = home.read("mine/submission.yaml");
    let submission: Value = serde_yaml::from_str(&text).unwrap();
    let mut steps = submission["steps"].as_array().into_iter().flatten();
    json!([
        steps.find_map(|step| step["etcdctl"].as_str()?.rsplit(' ').next()),
        submission["answers"]["size"]
    ])
}

/// Sets `topic` to the course's name, takes the snapshot `mine`, and stops the lab.
fn work_in(home: &Home, course: &str) {
    let line = format!("labkit etcdctl put topic {course} && labkit snapshot mine && labkit stop");
    home.run(&["shell", "note", "--course", course, "-c", &line]).exits_with(0);
}

#[test]
fn each_course_and_its_exam_have_their_own_journals_and_snapshots() {
    let (home, courses) = (home(), ["networks", "exam", "storage"]);
    courses.iter().for_each(|course| work_in(&home, course));
    assert!(home.path().join(DATA).join("snapshots/note/mine.json").exists(), "the manual names this path");
    for course in courses {
        assert_eq!(saved_work(&home, course), json!([course, null]));
        home.run(&["start", "note", "--snapshot", "mine", "--course", course]).exits_with(0);
        home.run(&["stop"]).exits_with(0);
    }
}

#[test]
fn work_follows_a_course_that_is_moved_or_renamed() {
    let home = home();
    work_in(&home, "storage");
    fs::rename(home.path().join("storage"), home.path().join("moved")).unwrap();
    assert_eq!(saved_work(&home, "moved")[0], "storage");
    replace(&home, "moved/course.yaml", "Storage", "Disks");
    assert_eq!(saved_work(&home, "moved")[0], "storage");
    home.run(&["pack", "--student", "--course", "moved", "--out", "handout"]).exits_with(0);
    home.run(&["shell", "note", "--course", "handout", "-c", "labkit restore --list; labkit stop"])
        .out_has(&["mine", "previous"]);
    home.run(&["start", "moved/note", "--snapshot", "mine"]).exits_with(0);
}

#[test]
fn a_running_lab_belongs_to_its_course() {
    let home = home();
    let pid = home.json(&["start", "note", "--course", "networks"])["pid"].as_u64().unwrap();
    let join = |flags: &[&str]| home.run(&[&["shell", "note", "-c", "true"], flags].concat());
    join(&[]).exits_with(0);
    join(&["--course", "networks"]).exits_with(0);
    for other in ["storage", "exam"] {
        join(&["--course", other]).exits_with(1).err_has(&["(Networks)"]);
    }
    let listed = |state: &str| {
        ["networks", "storage"].map(|course| home.json(&["--course", course])["labs"][0][state] == true)
    };
    assert_eq!(listed("running"), [true, false]);
    replace(&home, "exam/course.yaml", "sessions", "seasons");
    join(&["--course", "exam"]).exits_with(0).err_has(&["cannot be loaded"]);
    send_signal(pid, Signal::SIGKILL);
    wait_for("the process is gone", || !is_alive(pid));
    assert_eq!(listed("unfinished"), [true, false]);
}

#[test]
fn released_work_goes_to_its_course_in_any_order() {
    for courses in
        [["networks", "exam", "storage"], ["storage", "networks", "exam"], ["exam", "storage", "networks"]]
    {
        let home = home_with_released_work();
        for course in courses {
            let work = saved_work(&home, course);
            assert_eq!((&work[0], work[1].is_null()), (&json!(course), course == "networks"));
        }
        for (course, snapshot) in [("networks", "written"), ("storage", "stored")] {
            home.run(&["start", "note", "--snapshot", snapshot, "--course", course]).exits_with(0);
            home.run(&["stop"]).exits_with(0);
        }
        assert_eq!(home.json(&["--course", "networks"])["labs"][0]["points"], 2);
        assert!(!home.path().join(DATA).join("journals/note@released").exists());
    }
}

#[test]
fn released_work_waits_for_the_files_that_it_fits() {
    let home = home_with_released_work();
    replace(&home, "storage/note/lab.yaml", "key: topic", "key: subject");
    home.run(&["start", "note", "--course", "storage"]).exits_with(0).err_has(&["note@released"]);
    home.run(&["stop"]).exits_with(0);
    replace(&home, "storage/note/lab.yaml", "key: subject", "key: topic");
    assert_eq!(saved_work(&home, "storage")[0], "storage");
}

#[test]
fn status_sums_the_labs_that_the_course_lists() {
    let home = home();
    let score = |points: u32| json!({"points": points, "pointsMax": 50});
    let labs = json!({"note": score(2), "removed": score(20), "drill-7": score(10)});
    home.write(
        &format!("{DATA}/points.json"),
        json!({"courses": [{"id": "networks", "labs": labs}]}).to_string(),
    );
    home.run(&["start", "note", "--course", "networks"]).exits_with(0);
    home.run(&["status"]).exits_with(0).out_has(&["in this lab: 2; in the course: 2 points in 1 lab"]);
}

/// Returns a home folder with the course `mine`, whose only session has these labs.
fn home_with_course(labs: &str) -> Home {
    let home = Home::new();
    let head = "apiVersion: labkit.dev/v1\nkind: Course\ntitle: Mine\n";
    home.write("mine/course.yaml", format!("{head}sessions: [{{id: one, title: One, labs: [{labs}]}}]\n"));
    home
}

#[test]
fn work_on_the_public_lab_is_graded_with_the_points_of_the_course() {
    let home = home_with_course("{lab: builtin:key-value-by-hand, title: Keys, points: 34}");
    let line = "labkit submit --force --out downloads/1.1/1001; labkit stop";
    home.run(&["shell", "key-value-by-hand", "--student", "1001", "-c", line]).exits_with(0);
    home.run_in("mine", &["run", "1.1", "--solution"]).exits_with(0).out_has(&["Keys", "34/34"]);
    let report = home.json(&["run", "1.1", "--course", "mine", "--submission", "downloads/1.1/1001"]);
    assert!(report["pointsMax"] == 34 && !report.to_string().contains("different version"), "{report}");
}

#[test]
fn a_handout_omits_exams_and_unreleased_labs_and_keeps_the_numbers() {
    let home = home_with_course(
        "{lab: builtin:run-a-pod, exam: true}, {lab: builtin:quarantine, released: 2999-01-01}, \
         {lab: builtin:time-machine, released: 2020-01-01}",
    );
    let said = ["run-a-pod, which is an exam", "until 2999-01-01", "To release a lab"];
    home.run_in("mine", &["pack", "--student", "--out", "../handout"]).exits_with(0).out_has(&said);
    let labs = &home.json(&["--course", "handout"])["labs"];
    assert_eq!(json!([labs[0]["name"], labs[0]["number"], labs[1]]), json!(["time-machine", "1.3", null]));
    assert!(!home.path().join("handout/labs/builtin/time-machine/solution").exists());
    let packed = |words: &[&str]| home.json(&[&["pack", "--course", "mine"], words].concat())["labs"].take();
    assert_eq!(packed(&["--student", "1.2", "--out", "named"]), json!(["quarantine"]));
    assert_eq!(packed(&["--exam", "--out", "exam"]), json!(["run-a-pod"]));
}

#[cfg(feature = "book")]
#[test]
fn a_book_for_students_has_no_trace_of_an_exam() {
    let home = home_with_course("builtin:key-value-by-hand, {lab: midterm, exam: true}");
    home.run_in("mine", &["new", "lab", "midterm", "--from", "kill-the-leader"]).exits_with(0);
    home.write("mine/README.md", "# Mine\n\n[The exam](midterm/README.md)\n\n{{picture midterm}}\n");
    home.write("engine.gz", crate::engine_module::matching_module());
    let words = ["book", "build", "--student", "--engine", "../engine.gz", "--out", "../site"];
    home.run_in("mine", &words).exits_with(0).out_has(&["midterm, which is an exam"]);
    assert!(home.read("site/en/labs/builtin/key-value-by-hand/index.html").contains(">1.1<"));
    let edition = home.read("site/assets/engine/edition.json");
    assert!(edition.contains("key-value-by-hand") && !edition.contains("midterm"), "{edition}");
    assert!(
        !home.path().join("site/en/midterm").exists() && !home.path().join("site/en/labs/midterm").exists()
    );
}

#[test]
fn lint_reports_a_changed_lab_until_the_change_is_accepted() {
    let home = home_with_course("builtin:key-value-by-hand");
    let lint =
        |flags: &[&str]| home.run_in("mine", &[&["lint", "--seeds", "1"], flags].concat()).exits_with(0);
    lint(&[]).out_has(&["course.lock"]);
    let lock = home.read("mine/course.lock");
    home.write("mine/course.lock", "key-value-by-hand: {grading: old, texts: old}\n");
    lint(&[]).err_has(&["builtin:key-value-by-hand has changed", "--accept"]);
    assert!(home.read("mine/course.lock").contains("old"));
    lint(&["--accept"]);
    assert_eq!(home.read("mine/course.lock"), lock);
}
