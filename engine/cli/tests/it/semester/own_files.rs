//! The instructor's own files and edits in the folder of the grades: none is lost, whenever it is saved and however a run ends.

use std::fs::{self, File};
use std::io::Write;
use std::process::Stdio;

use labkit_files::{Files, read_files};
use labkit_test_host::isolated;

use super::weeks::{COUNT, ESSAY, PARTLY, RIGHT, WORD, check_scores, course, submission, write_lab};
use crate::home::{CommandOutput, Home, wait_for};

const ONE_LAB: &str =
    "grade one in/one --roster roster.csv --policy grading.yaml --out grades --resume --jobs 1";
const ALL_LABS: &str =
    "grade --all in --roster roster.csv --policy grading.yaml --out grades --resume --jobs 1";

const MINE: &str = "my own work\n";
const FOREIGN: [&str; 5] = [
    ".git/HEAD",
    "import/canvas-backup.csv",
    "reports/notes.md",
    "feedback/letter.html",
    "one/feedback/letter.html",
];
const SHEET: &str = "grades/written-answers.csv";

/// Returns a course with a written question, one submission, and foreign files in the folder of the grades.
fn course_with_foreign_files() -> Home {
    let home = course("");
    write_lab(&home, "one", &[WORD, COUNT, ESSAY]);
    upload(&home, 1001, PARTLY);
    for name in FOREIGN {
        home.write(&format!("grades/{name}"), MINE);
    }
    home
}

fn upload(home: &Home, id: u32, answers: &str) {
    home.write(&format!("in/one/{id}.yaml"), submission("one", &format!("{answers}, why: Answer of {id}")));
}

fn run(home: &Home, line: &str) -> CommandOutput {
    home.run(&Vec::from_iter(line.split(' ')))
}

/// Calls `edit` when a run has read its roster and its sheet. The run waits for its policy, which comes through a pipe.
pub fn run_and_edit(home: &Home, line: &str, edit: impl FnOnce()) -> CommandOutput {
    let pipe = home.path().join("pipe");
    assert!(isolated("mkfifo").arg(&pipe).status().unwrap().success());
    let line = line.replace("grading.yaml", "pipe");
    let mut command = home.command(&Vec::from_iter(line.split(' ')));
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut writer = File::create(&pipe).unwrap();
    edit();
    writer.write_all(home.read("grading.yaml").as_bytes()).unwrap();
    drop(writer);
    let ran = CommandOutput::of(child.wait_with_output().unwrap());
    fs::remove_file(pipe).unwrap();
    ran
}

fn files(home: &Home) -> Files {
    read_files(&home.path().join("grades")).unwrap()
}

#[track_caller]
fn check_foreign_files(home: &Home) {
    for name in FOREIGN {
        assert_eq!(home.read(&format!("grades/{name}")), MINE);
    }
}

/// `lab_folder` is where the command puts the results of the lab.
#[track_caller]
fn check_taken_names(line: &str, lab_folder: &str) {
    let home = course_with_foreign_files();
    let of_lab =
        ["summary.csv", "reports/1001.md", "feedback/1001.html"].map(|name| format!("{lab_folder}/{name}"));
    let of_course =
        ["gradebook.csv", "report.html", "import/canvas.csv"].map(|name| format!("grades/{name}"));
    for name in of_lab.iter().chain(&of_course) {
        let path = home.write(name, MINE);
        let before = files(&home);
        run(&home, line).exits_with(2).err_has(&[name, "labkit did not write it"]);
        assert!(files(&home) == before, "{name}: the folder has changed");
        fs::remove_file(path).unwrap();
    }
    run(&home, line).exits_with(0);
    upload(&home, 1002, RIGHT);
    let name = format!("{lab_folder}/reports/1002.md");
    home.write(&name, MINE);
    run(&home, line).exits_with(2).err_has(&[&name]);
}

#[test]
fn a_foreign_file_with_the_name_of_a_result_is_refused() {
    check_taken_names(ONE_LAB, "grades");
    check_taken_names(ALL_LABS, "grades/one");
}

#[track_caller]
fn check_edits(line: &str, lab_folder: &str) {
    let home = course_with_foreign_files();
    run(&home, line).exits_with(0);

    upload(&home, 1002, RIGHT);
    let page = format!("{lab_folder}/reports/1001.md");
    let ran = run_and_edit(&home, line, || {
        home.write(SHEET, home.read(SHEET).replace(",,5,,", ",4,5,Well argued,"));
        home.write("grades/gradebook.csv", MINE);
        home.write("roster.csv", home.read("roster.csv") + "\n");
    });
    let ran =
        ran.exits_with(0).err_has(&["grades/gradebook.csv.edited", "roster.csv was saved during this run"]);
    assert!(!ran.err.contains("written-answers.csv"), "{ran:?}");
    check_scores(&home, "10 pending absent absent");
    assert!(home.read(SHEET).contains("Well argued") && home.read(SHEET).contains("Answer of 1002"));
    assert_eq!(home.read("grades/gradebook.csv.edited"), MINE);

    // A sheet with a mistake stays as it is.
    let mistaken = home.read(SHEET).replace(",,5,,", ",good,5,,");
    upload(&home, 1003, RIGHT);
    let ran = run_and_edit(&home, line, || drop(home.write(SHEET, &mistaken)));
    ran.exits_with(0).err_has(&["`good` is not a number", "written-answers.csv was saved during this run"]);
    assert_eq!(home.read(SHEET), mistaken);

    // A second edit does not replace the copy of the first.
    let with_column = mistaken.replace("good", "1").replace("\r\n", ",mine\r\n");
    home.write(SHEET, &with_column);
    home.write("grades/gradebook.csv", "again");
    home.write(&page, MINE);
    upload(&home, 1001, RIGHT);
    run(&home, line).exits_with(0).err_has(&["written-answers.csv.edited", "1001.md.edited"]);
    check_scores(&home, "14 11 pending absent");
    let copies = [&format!("{SHEET}.edited"), &format!("{page}.edited"), "grades/gradebook.csv.edited.1"];
    assert_eq!(copies.map(|path| home.read(path)), [&with_column, MINE, MINE]);
    check_foreign_files(&home);
}

#[test]
fn edits_are_used_or_kept_when_one_lab_is_graded() {
    check_edits(ONE_LAB, "grades");
}

#[test]
fn edits_are_used_or_kept_when_all_labs_are_graded() {
    check_edits(ALL_LABS, "grades/one");
}

#[track_caller]
fn check_failures(line: &str, lab_folder: &str) {
    let home = course_with_foreign_files();
    run(&home, line).exits_with(0);
    home.write(SHEET, home.read(SHEET).replace(",,5,,", ",4,5,,"));
    home.write("grades/gradebook.csv", MINE);
    for id in 1002..=1004 {
        upload(&home, id, RIGHT);
    }

    let before = files(&home);
    home.run_limited("-f 0", line).exits_with(1).err_has(&["cannot write"]);
    assert!(files(&home) == before, "the folder has changed");

    let mut command = home.command(&Vec::from_iter(line.split(' ')));
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    wait_for("a new report", || home.path().join(lab_folder).join("reports/1002.md").exists());
    child.kill().unwrap();
    child.wait().unwrap();

    run(&home, line).exits_with(0);
    check_scores(&home, "10 pending pending pending");
    let names = files(&home).into_keys().map(|name| name.display().to_string());
    assert_eq!(Vec::from_iter(names.filter(|name| name.contains(".edited"))), ["gradebook.csv.edited"]);
    assert_eq!(home.read("grades/gradebook.csv.edited"), MINE);
    check_foreign_files(&home);
}

#[test]
fn a_full_disk_and_a_kill_lose_nothing() {
    check_failures(ONE_LAB, "grades");
    check_failures(ALL_LABS, "grades/one");
}

#[test]
fn the_folder_of_an_earlier_release_is_used_without_complaint_and_its_edits_are_kept() {
    let home = Home::with_samples("0.1.0-f5be279c/class");
    let edited = home.read("grades/gradebook.csv").replace("\r\n", ",mine\r\n");
    home.write("grades/gradebook.csv", &edited);
    for _ in 0..2 {
        let ran = run(&home, "grade --all class --out grades --as-of 2027-02-01").exits_with(0);
        assert!(!ran.err.contains("edited"), "{ran:?}");
    }
    assert_ne!(home.read("grades/gradebook.csv"), edited);
    assert_eq!(home.read("grades/.before-upgrade/gradebook.csv"), edited);
}
