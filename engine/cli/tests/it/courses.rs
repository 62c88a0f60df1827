//! Labs with the same name in different courses, and in an exam, keep their work apart.
//!
//! `samples/2718534/state` has the lab `note` in the courses `networks` and `storage`, the exam handout of `networks`,
//! and the data folder that release 2718534 shared between them. The student took a snapshot in `networks` and stopped
//! it, answered in the exam and stopped it, and took a snapshot and answered in `storage`, whose process was then killed.

use std::fs;

use nix::sys::signal::Signal;
use serde_json::{Value, json};

use crate::home::{DATA, Home, is_alive, send_signal, wait_for};

fn home_with_released_work() -> Home {
    Home::with_samples("2718534/state")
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
