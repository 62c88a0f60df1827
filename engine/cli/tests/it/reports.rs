//! Tests the reports of `labkit grade`: separate folders for labs, `--resume`, and the formats for Gradescope and
//! spreadsheets.

use std::fs;

use labkit_course::variants::student_seed;
use nix::sys::signal::Signal;
use serde_json::Value;

use crate::class::{HEAD, STEPS, folder_contents, full_marks, read_vault, vault};
use crate::home::{CommandOutput, Home, send_signal, wait_for};

/// Writes a copy of the lab under another name.
fn renamed(home: &Home, name: &str) {
    for (path, bytes) in folder_contents(&home.path().join("vault")) {
        let within = path.rsplit_once("/vault/").expect("it is a file of the vault").1;
        let text = String::from_utf8(bytes).unwrap();
        let text = text.replace("name: vault}", &format!("name: {name}}}"));
        home.write(&format!("{name}/{within}"), text.replace("lab: vault\n", &format!("lab: {name}\n")));
    }
}

#[test]
fn a_second_lab_does_not_overwrite_the_reports_of_the_first() {
    let home = Home::new();
    vault(&home);
    renamed(&home, "cellar");
    home.write("class/kim/submission.yaml", format!("{HEAD}{STEPS}"));
    home.write("other/kim/submission.yaml", HEAD.replace("vault", "cellar"));
    let grade = |lab: &str, class: &str, more: &[&str]| {
        home.run(&[&["grade", lab, class, "--out", "grades"], more].concat()).exits_with(0)
    };
    grade("vault", "class", &[]).out_has(&["Reports: grades/reports, summary: grades/summary.csv"]);
    let of_first = folder_contents(&home.path().join("grades"));

    let second = grade("cellar", "other", &[])
        .err_has(&["grades contains the reports for vault; the reports for cellar are in grades/cellar"]);
    assert!(second.out.contains("summary: grades/cellar/summary.csv"), "{}", second.out);
    let both = folder_contents(&home.path().join("grades"));
    assert!(
        of_first.iter().all(|(path, bytes)| both.get(path) == Some(bytes)),
        "the first lab's have changed"
    );
    assert!(home.path().join("grades/cellar/reports/kim.json").exists());

    // `--resume` finds each lab's own reports.
    for (lab, class) in [("vault", "class"), ("cellar", "other")] {
        let again = grade(lab, class, &["--resume"]);
        assert!(!again.err.contains("[1/1]"), "{lab} is graded again: {}", again.err);
    }
    assert!(both == folder_contents(&home.path().join("grades")));
}

#[test]
fn changed_submissions_are_graded_again() {
    let home = Home::new();
    vault(&home);
    for student in ["jiu", "kim", "lee"] {
        home.write(&format!("class/{student}/submission.yaml"), HEAD);
    }
    let resume = |more: &[&str]| {
        let words = ["grade", "vault", "class", "--out", "grades", "--resume"];
        home.run(&[&words[..], more].concat()).exits_with(0)
    };
    resume(&[]);
    // Rewriting a file with the same content does not invalidate the grade, for example after unpacking an archive
    // again.
    home.write("class/jiu/submission.yaml", HEAD);
    home.write("class/kim/submission.yaml", full_marks(&read_vault(), "kim"));
    let second = resume(&[]).out_has(&["kim   10/10"]);
    assert!(
        second.err.contains("regrading 1: 1 resubmitted") && second.err.contains("[1/1]"),
        "{}",
        second.err
    );
    // Other options invalidate the grades.
    resume(&["--replay-only", "--lang", "ko"]).err_has(&["3개를 새로 채점합니다", "[3/3]"]);
    assert_eq!(resume(&["--replay-only"]).err, "");
    // The results for Gradescope are added even if the earlier run has not written them.
    resume(&["--replay-only", "--format", "gradescope"]);
    let results = fs::read(home.path().join("grades/reports/kim.results.json")).unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&results).unwrap()["score"], 10);
}

#[test]
fn gradescope_gets_results_after_an_error() {
    let home = Home::new();
    vault(&home);
    home.write("class/kim/submission.yaml", HEAD);
    home.write("broken/kim/submission.yaml", "steps: [");
    home.write("unfinished/lab.yaml", "kind: Lab\nsecret: 42\n");
    fs::create_dir(home.path().join("empty")).unwrap();
    let cases: &[(&[&str], i32, &str)] = &[
        (&["vault", "nowhere"], 2, "nowhere"),
        (&["vault", "empty"], 2, "submission"),
        (&["vault", "broken/kim"], 0, "refused\nsubmission.yaml:"),
        (&["no-such-lab", "class/kim"], 2, "no-such-lab"),
        (&["./unfinished", "class/kim"], 2, "the lab has an error in ./unfinished/lab.yaml"),
        #[cfg(target_os = "linux")]
        (&["vault", "class/kim", "--memory", "16"], 1, "did not start"),
    ];
    for &(words, code, why) in cases {
        let ran = home.run(&[&["grade"], words, &["--format", "gradescope"]].concat()).exits_with(code);
        let results: Value =
            serde_json::from_str(&ran.out).unwrap_or_else(|error| panic!("{words:?}: {error}: {ran:?}"));
        let output = results["output"].as_str().unwrap();
        let is_students_fault = ["empty", "broken/kim"].contains(&words[1]);
        assert_eq!(results["score"].as_u64(), is_students_fault.then_some(0), "{results:#}");
        assert!(
            output.contains(why) && !output.replace("secrets-at-rest", "").contains("secret"),
            "{words:?}: {output}"
        );
    }
}

#[test]
fn an_interrupted_run_writes_results_for_every_student() {
    let home = Home::new();
    vault(&home);
    let slow = format!("{HEAD}steps:\n{}", "  - fastForward: 1h\n".repeat(2));
    home.write("class/a/submission.yaml", HEAD);
    (0..20).for_each(|index| drop(home.write(&format!("class/s{index:02}/submission.yaml"), &slow)));
    let words = ["grade", "vault", "class", "--jobs", "1", "--out", "grades", "--format", "gradescope"];
    let mut command = home.command(&words);
    let child =
        command.stdout(std::process::Stdio::piped()).stderr(std::process::Stdio::piped()).spawn().unwrap();
    wait_for("the first report", || home.path().join("grades/reports/a.json").exists());
    send_signal(child.id(), Signal::SIGTERM);
    let ran = CommandOutput::of(child.wait_with_output().unwrap()).exits_with(1);
    let results: Value = serde_json::from_str(&ran.out).unwrap();
    assert_eq!(results.as_object().unwrap().len(), 21);
    assert!(results["s19"]["output"].as_str().unwrap().contains("interrupted"), "{results:#}");
    let kept = fs::read(home.path().join("grades/reports/s19.results.json")).unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&kept).unwrap(), results["s19"]);
}

#[test]
fn the_summary_is_written_for_spreadsheets_and_stdout_for_programs() {
    let home = Home::new();
    vault(&home);
    home.write("class/한지우/submission.yaml", HEAD);
    let printed =
        home.run(&["grade", "vault", "class", "--out", "grades", "--format", "csv"]).exits_with(0).out;
    let file = home.read("grades/summary.csv");
    assert!(printed.starts_with("student,points,"), "{printed}");
    assert!(file.starts_with("\u{feff}student,points,"), "{file}");
    let seed = student_seed("vault", "한지우").to_string();
    assert!(
        file.contains(&format!(",\"\t{seed}\",")) && printed.contains(&format!(",{seed},")),
        "{file}{printed}"
    );
}

#[test]
fn a_missing_summary_is_not_announced() {
    let home = Home::new();
    vault(&home);
    home.write("class/kim/submission.yaml", HEAD);
    // Limits the size of files to 512 bytes.
    let ran = home.run_limited("-f 1", "grade vault class --out grades").exits_with(1);
    assert!(ran.out.contains("kim    0/10") && !ran.out.contains("summary.csv"), "{}", ran.out);
    assert!(ran.err.contains("free up space"), "{}", ran.err);
}
