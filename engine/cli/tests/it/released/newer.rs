//! Files of a newer release. Each test lets labkit write a file, and then raises the version in its stamp.

use labkit_sim::Edition;
use labkit_stamp::BUILD;
use labkit_work::{HomeFiles, Journal, JournalHeader, Origin, Placement, Work};
use serde_json::json;

use crate::class::{folder_contents, row};
use crate::home::{DATA, Home};

const VERSION: &str = env!("CARGO_PKG_VERSION");

fn course() -> Home {
    Home::with_samples("0.1.0-f5be279c/class")
}

#[track_caller]
fn make_newer(home: &Home, file: &str) {
    let content = home.read(file);
    // The lines of work are the same for all builds.
    assert!(content.contains(BUILD) || file.ends_with("work.jsonl"), "{file} does not name the build");
    home.write(file, content.replace(&format!("\"{VERSION}\""), "\"99.0.0\""));
}

/// Checks that each command names the file and its release, and changes nothing in the file's folder.
#[track_caller]
fn check_refused(home: &Home, file: &str, commands: &[&str]) {
    let original = home.read(file);
    make_newer(home, file);
    let (folder, name) = file.rsplit_once('/').unwrap();
    let before = folder_contents(&home.path().join(folder));
    for command in commands {
        let words: Vec<&str> = command.split(' ').collect();
        home.run(&words).exits_with(2).err_has(&[name, "99.0.0"]);
        assert!(folder_contents(&home.path().join(folder)) == before, "{command}");
    }
    home.write(file, original);
}

#[test]
fn the_version_and_the_reports_of_runs_name_the_same_build() {
    let home = course();
    assert_eq!(home.run(&["--version"]).out, format!("labkit {VERSION} (build {BUILD})\n"));
    let release = json!({"labkit": VERSION, "build": BUILD});
    assert_eq!(home.json(&["run", "keys"])["madeWith"], release);
    assert_eq!(home.json(&["run", "keys", "secret"])[1]["madeWith"], release);
    let graded =
        home.run(&["grade", "keys", "labs/keys/solution", "--student", "kim", "--format", "gradescope"]);
    graded.out_has(&[BUILD]);
}

#[test]
fn saved_work_is_refused_and_left_unchanged() {
    let home = course();
    let work = "labkit etcdctl put a b && labkit snapshot half && labkit submit --out kim";
    home.run(&["shell", "keys", "-c", work]).exits_with(0);
    home.run(&["stop"]).exits_with(0);
    let commands = ["start keys", "start keys --fresh", "shell keys -c true", "submit --all"];
    check_refused(&home, &format!("{DATA}/journals/keys/work.jsonl"), &commands);
    check_refused(&home, "kim/submission.yaml", &["run keys --submission kim"]);
    home.run(&["start", "keys"]).exits_with(0);
    check_refused(&home, &format!("{DATA}/snapshots/keys/half.json"), &["restore half"]);
}

#[test]
fn recorded_points_are_left_unchanged() {
    let home = course();
    let file = format!("{DATA}/points.json");
    home.run(&["run", "keys", "--submission", "labs/keys/solution"]).exits_with(0);
    make_newer(&home, &file);
    let before = home.read(&file);
    home.run(&[]).exits_with(2).err_has(&["points.json", "99.0.0"]);
    home.run(&["run", "note", "--submission", "labs/note/solution"]).exits_with(0).err_has(&["99.0.0"]);
    assert_eq!(home.read(&file), before);
}

#[test]
fn a_folder_of_grades_is_refused_and_left_unchanged() {
    let home = course();
    let command = "grade --all class --out new";
    home.run(&command.split(' ').collect::<Vec<_>>()).exits_with(0);
    for file in ["new/gradebook.json", "new/keys/summary.json", "new/keys/reports/1002.json"] {
        check_refused(&home, file, &[command]);
    }
}

#[cfg(feature = "book")]
#[test]
fn the_folder_of_a_class_is_refused_and_left_unchanged() {
    let home = course();
    home.write("class/class.json", json!({"madeWith": {"labkit": VERSION, "build": BUILD}}).to_string());
    let commands =
        ["class forget class 1001", "grade --all class --out new", "class serve class --listen 127.0.0.1:0"];
    check_refused(&home, "class/class.json", &commands);
}

#[test]
fn a_submission_or_an_export_stays_pending_and_the_others_are_graded() {
    let home = course();
    let solution = home.read("labs/keys/solution/submission.yaml");
    let release = json!({"labkit": "99.0.0"});
    home.write("in/1001/submission.yaml", format!("# madeWith: {release}\n{solution}newField: 1\n"));
    let export = json!({"kept": {}, "snapshot": {"madeWith": release, "lab": "keys"}});
    home.write("in/1002/keys.labkit.json", export.to_string());
    home.write("in/1003/submission.yaml", solution);
    let ran =
        home.run(&["grade", "keys", "in", "--roster", "roster.csv", "--out", "new", "--json"]).exits_with(1);
    let class = serde_json::from_str(&ran.out).unwrap();
    assert_eq!(row(&class, "1003")["points"], 10);
    for (student, file) in [("1001", "submission.yaml"), ("1002", "keys.labkit.json")] {
        let graded = row(&class, student);
        assert_eq!(graded["outcome"], "newerRelease");
        let problem = graded["problems"][0].as_str().unwrap();
        assert!([file, "99.0.0", "not at fault"].iter().all(|part| problem.contains(part)), "{problem}");
    }
    assert_eq!(home.read("new/gradebook.csv").matches(",,,keys: not graded yet").count(), 2);
}

#[test]
fn work_of_an_unknown_edition_is_refused_by_its_number_and_left_unchanged() {
    let home = course();
    let work = "labkit etcdctl put a b && labkit snapshot half && labkit submit --out in/1001";
    home.run(&["shell", "keys", "-c", work]).exits_with(0);
    home.run(&["stop"]).exits_with(0);
    let raise = |file: &str, written: &str| {
        let content = home.read(file);
        assert!(content.contains(&format!("{written}{}", Edition::CURRENT)), "{file} names no edition");
        home.write(file, content.replace(written, &format!("{written}9")));
    };
    let edition = format!("edition 9{}", Edition::CURRENT);

    raise("in/1001/submission.yaml", "edition: ");
    home.run(&["run", "keys", "--submission", "in/1001"]).exits_with(2).err_has(&[&edition]);
    let graded = home.run(&["grade", "keys", "in", "--out", "new", "--json"]).exits_with(1);
    let class = serde_json::from_str(&graded.out).unwrap();
    assert_eq!(row(&class, "1001")["outcome"], "newerRelease");

    let snapshot = format!("{DATA}/snapshots/keys/half.json");
    raise(&snapshot, r#""edition":"#);
    home.run(&["start", "keys"]).exits_with(0);
    home.run(&["restore", "half"]).exits_with(2).err_has(&[&edition]);
    home.run(&["stop"]).exits_with(0);

    let files = ["work.jsonl", "work-copy.jsonl"].map(|name| format!("{DATA}/journals/keys/{name}"));
    // The id of an entry is its digest, so the history is made from the snapshot instead of being edited.
    let journal = Journal {
        header: JournalHeader::default(),
        snapshot: serde_json::from_str(&home.read(&snapshot)).unwrap(),
        files: HomeFiles::default(),
    };
    let mut history = Work::new("keys");
    history
        .import(&journal, Origin { computer: "other", placement: Placement::Latest, receipt: None })
        .unwrap();
    for file in &files {
        home.write(file, history.lines().to_text());
    }
    let before = files.each_ref().map(|file| home.read(file));
    for command in [&["start", "keys"][..], &["start", "keys", "--continue"], &["start", "keys", "--fresh"]] {
        home.run(command).exits_with(2).err_has(&[&edition]);
        assert_eq!(files.each_ref().map(|file| home.read(file)), before);
    }
}
