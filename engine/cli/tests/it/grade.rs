//! Tests `labkit grade`: results that do not depend on the number of jobs, output formats, interruptions, and a full
//! disk.

use std::fs;
use std::process::Stdio;

use nix::sys::signal::Signal;
use serde_json::Value;

use crate::class::{HEAD, STEPS, folder_contents, full_marks, read_vault, row, vault};
use crate::home::{CommandOutput, Home, send_signal, wait_for};

/// Returns the size of the generated class: LABKIT_SEEDS, but at least 20.
fn class_size() -> usize {
    let seeds = labkit_test_host::number_in("LABKIT_SEEDS").map(|seeds| seeds as usize);
    seeds.unwrap_or(0).max(20)
}

/// Writes a class with complete, partial, broken and hostile submissions.
fn generate_class(home: &Home, size: usize) {
    let lab = read_vault();
    for index in 0..size {
        let student = format!("student-{index:04}");
        let text = match index % 10 {
            0 => full_marks(&lab, &student),
            1 | 2 => format!("{HEAD}{STEPS}"),
            3 => format!("{HEAD}{STEPS}answers: {{victim: etcd1, code: guess}}\n"),
            4 => format!("{HEAD}steps: [{{etcdctl: put door open}}, {{wait: {}s}}]\n", index % 60),
            5 => format!("{HEAD}steps: [{{fault: {{id: x, pause: etcd/etcd{}}}}}]\n", 1 + index % 3),
            6 => format!("{HEAD}steps: [{{wiat: 1s}}]\n"),
            7 => format!("{HEAD}answers: {{victim: \"${{faults.crash.name}}\"}}\n"),
            8 => format!("{HEAD}answers: {{victim: {}\n", "[".repeat(5000)),
            _ => HEAD.to_owned(),
        };
        home.write(&format!("class/{student}/submission.yaml"), text);
    }
}

#[test]
fn thorough_a_class_is_graded_the_same_on_one_core_on_two_and_again() {
    let home = Home::new();
    vault(&home);
    let size = class_size();
    generate_class(&home, size);
    let grade = |more: &[&str]| {
        let words = ["grade", "vault", "class", "--out", "grades", "--format", "json"];
        home.run(&[&words[..], more].concat()).exits_with(0).out
    };
    let first = grade(&["--jobs", "1"]);
    let one = folder_contents(&home.path().join("grades"));
    fs::rename(home.path().join("grades"), home.path().join("first")).unwrap();
    let again = grade(&["--jobs", "2"]);
    assert!(first == again, "one job and two differ");
    assert!(one == folder_contents(&home.path().join("grades")), "the reports of one job and of two differ");
    assert!(first == grade(&["--renewed-after", "5"]), "replacing the workers changes a grade");
    let class: Value = serde_json::from_str(&first).unwrap();
    assert_eq!(class["submissions"].as_array().unwrap().len(), size);
    assert_eq!(class["notReached"], serde_json::json!([]));
    let points = |student: &str| row(&class, student)["points"].as_u64().unwrap();
    assert_eq!((points("student-0000"), points("student-0001"), points("student-0004")), (10, 4, 2));
    assert_eq!(row(&class, "student-0006")["outcome"], "refused");
    assert_eq!(row(&class, "student-0008")["outcome"], "refused");
}

/// Writes a class of three students: full marks, no points, and an unreadable submission.
fn three_students(home: &Home) {
    vault(home);
    home.write("class/alice/submission.yaml", full_marks(&read_vault(), "alice"));
    home.write("class/bob/vault/submission.yaml", HEAD);
    home.write("class/김민수/submission.yaml", format!("{HEAD}steps: [{{wiat: 1s}}]\n"));
    home.write("class/grades.xlsx", "");
}

#[test]
fn every_format_has_the_same_grades() {
    let home = Home::new();
    three_students(&home);
    let grade = |more: &[&str]| home.run(&[&["grade", "vault", "class"], more].concat()).exits_with(0);
    let rows = ["alice    10/10  ✓", "bob       0/10", "refused: submission.yaml:4:10: "];
    let text = grade(&[]).out_has(&rows).out_has(&["The vault (vault)", "Mean 3.3 of 10"]);
    text.err_has(&["grades.xlsx is not a submission", "[3/3]"]);
    grade(&["--lang", "ko"]).out_has(&["금고", "거부됨", "평균 10점"]);
    let csv = grade(&["--format", "csv"]).out;
    assert!(csv.starts_with("student,points,points_max,percent,outcome,"), "{csv}");
    assert!(csv.contains("\r\nalice,10,10,100.0,graded,0,") && csv.lines().count() == 4, "{csv}");
    let bob = csv.lines().find(|line| line.starts_with("bob,")).unwrap();
    assert!(bob.ends_with(",0,0,0,,"), "what was skipped has no points, not even none: {bob}");
    grade(&["--format", "junit"])
        .out_has(&["<testsuite name=\"vault/bob\" tests=\"4\" failures=\"3\" errors=\"0\" skipped=\"1\">"]);
    grade(&["--format", "markdown"]).out_has(&["| alice | 10/10 | graded |  |"]);
    let gradescope: Value = serde_json::from_str(&grade(&["--format", "gradescope"]).out).unwrap();
    assert_eq!((&gradescope["alice"]["score"], &gradescope["bob"]["score"]), (&10.into(), &0.into()));
    let narrow = home.run_with("COLUMNS", "40", &["grade", "vault", "class"]).exits_with(0).out;
    let wide = narrow.lines().map(labkit_screen::layout::columns).max();
    assert!(wide <= Some(44), "{narrow}");
}

#[test]
fn a_single_submission_is_graded_for_the_named_student() {
    let home = Home::new();
    three_students(&home);
    let words = ["grade", "vault", "class/alice", "--format", "gradescope", "--out", "results", "--student"];
    let results: Value =
        serde_json::from_str(&home.run(&[&words[..], &["alice"]].concat()).exits_with(0).out).unwrap();
    assert_eq!((&results["score"], results["tests"].as_array().unwrap().len()), (&10.into(), 4));
    let kept = fs::read(home.path().join("results/reports/alice.results.json")).unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&kept).unwrap(), results);
    // The answers of one student are wrong for another one, who has other variants.
    let other = home.run(&[&words[..], &["mallory"]].concat()).exits_with(0).out;
    let other: Value = serde_json::from_str(&other).unwrap();
    assert!(other["score"].as_u64().unwrap() < 10, "{other:#}");
}

#[test]
fn bad_usage_is_reported_with_the_next_step() {
    let home = Home::new();
    three_students(&home);
    fs::create_dir(home.path().join("empty")).unwrap();
    let cases: [(&[&str], &str); 6] = [
        (&["grade", "vault", "nowhere"], "cannot read nowhere"),
        (&["grade", "vault", "empty"], "there is no submission in empty"),
        (&["grade", "vault", "class", "--out", "class/grades"], "is inside the class folder"),
        (&["grade", "vault", "class", "--resume"], "--out"),
        (&["grade", "vault", "class", "--student", "x"], "--student requires a single submission"),
        (&["grade", "no-such-lab", "class"], "no lab no-such-lab"),
    ];
    for (words, says) in cases {
        home.run(words).exits_with(2).err_has(&[says]);
    }
    // Other systems do not limit memory.
    if cfg!(target_os = "linux") {
        home.run(&["grade", "vault", "class", "--memory", "16"])
            .exits_with(1)
            .err_has(&["did not start", "--memory"]);
    }
}

fn is_temporary(path: &str) -> bool {
    path.contains("grades/.tmp") || path.contains("reports/.tmp")
}

#[test]
fn thorough_grading_resumes_after_ctrl_c() {
    let home = Home::new();
    vault(&home);
    let slow = format!("{HEAD}steps:\n{}", "  - fastForward: 1h\n".repeat(2));
    for index in 0..12 {
        let text = if index == 0 { HEAD } else { slow.as_str() };
        home.write(&format!("class/s{index:02}/submission.yaml"), text);
    }
    let words = ["grade", "vault", "class", "--out", "grades", "--jobs", "1"];
    let child = home.command(&words).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let first = home.path().join("grades/reports/s00.json");
    wait_for("the first report", || first.exists());
    send_signal(child.id(), Signal::SIGINT);
    CommandOutput::of(child.wait_with_output().unwrap()).exits_with(1).err_has(&["interrupted:", "--resume"]);
    let kept = folder_contents(&home.path().join("grades"));
    let done = kept.keys().filter(|path| path.ends_with(".json") && path.contains("/reports/")).count();
    assert!((1..12).contains(&done), "{done}");
    assert!(kept.keys().any(|path| path.ends_with("summary.csv")), "{:?}", kept.keys());
    assert!(!kept.keys().any(|path| is_temporary(path)), "{:?}", kept.keys());

    for index in done..12 {
        home.write(&format!("class/s{index:02}/submission.yaml"), HEAD);
    }
    let resumed = home.run(&[&words[..], &["--resume"]].concat()).exits_with(0);
    assert!(resumed.err.contains(&format!("[{0}/{0}]", 12 - done)), "{}", resumed.err);
    assert_eq!(home.read("grades/summary.csv").lines().count(), 13);
    // A change of the lab invalidates the grades.
    let lab = home.read("vault/lab.yaml");
    home.write("vault/lab.yaml", lab.replace("points: 2", "points: 1"));
    (0..12).for_each(|index| drop(home.write(&format!("class/s{index:02}/submission.yaml"), HEAD)));
    home.run(&[&words[..], &["--resume"]].concat()).exits_with(0).err_has(&["[12/12]"]);
}

#[test]
fn a_full_disk_is_reported_and_leaves_no_partial_files() {
    let home = Home::new();
    three_students(&home);
    // Limit files to 4 KiB. The full reports exceed this limit; the other files fit.
    let ran = home
        .run_limited("-f 8", "grade vault class --out grades")
        .exits_with(1)
        .err_has(&["cannot write all reports", "--resume"]);
    assert!(ran.out.contains("alice    10/10"), "the grades are printed all the same: {}", ran.out);
    for (path, bytes) in folder_contents(&home.path().join("grades")) {
        assert!(!is_temporary(&path) && !bytes.is_empty(), "{path}");
        if path.ends_with(".json") {
            serde_json::from_slice::<Value>(&bytes).unwrap_or_else(|error| panic!("{path}: {error}"));
        }
    }
    home.run(&["grade", "vault", "class", "--out", "grades", "--resume"]).exits_with(0);
}

#[test]
fn a_limit_that_the_system_refuses_is_one_warning() {
    let home = Home::new();
    three_students(&home);
    // The hard limit of 32 GiB is below the wanted one. macOS may refuse it, but also refuses that of the workers.
    let ran = home
        .run_limited("-d 33554432", "grade vault class --memory 65536 --jobs 2 --renewed-after 1")
        .exits_with(0);
    assert_eq!(ran.err.matches("warning: some resource limits").count(), 1, "{}", ran.err);
    assert!(ran.err.contains("RLIMIT_DATA") && ran.out.contains("alice    10/10"), "{ran:?}");
}

/// Returns the worker processes of a grader.
#[cfg(target_os = "linux")]
fn workers(grader: u32) -> Vec<u32> {
    let parent = |pid: u32| -> Option<u32> {
        let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
        stat.rsplit(')').next()?.split_whitespace().nth(1)?.parse().ok()
    };
    let all = fs::read_dir("/proc").into_iter().flatten().flatten();
    let all = all.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    all.filter(|pid| parent(*pid) == Some(grader)).collect()
}

/// Grades a class whose second submission takes long, and sends a signal to the worker meanwhile.
#[cfg(target_os = "linux")]
fn grade_while_disturbed(patience: &str, signal: Signal) -> Value {
    let home = Home::new();
    vault(&home);
    let slow = format!("{HEAD}steps:\n{}", "  - fastForward: 10m\n".repeat(2));
    for (student, text) in [("a", HEAD), ("b", slow.as_str()), ("c", HEAD)] {
        home.write(&format!("class/{student}/submission.yaml"), text);
    }
    let words = [
        "grade",
        "vault",
        "class",
        "--jobs",
        "1",
        "--out",
        "grades",
        "--format",
        "json",
        "--patience",
        patience,
    ];
    let child = home.command(&words).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let first = home.path().join("grades/reports/a.json");
    wait_for("the first report", || first.exists());
    workers(child.id()).into_iter().for_each(|worker| send_signal(worker, signal));
    let ran = CommandOutput::of(child.wait_with_output().unwrap());
    serde_json::from_str(&ran.out).unwrap_or_else(|error| panic!("{error}: {ran:?}"))
}

#[test]
#[cfg(target_os = "linux")]
fn workers_that_die_or_hang_are_replaced() {
    let outcomes = |class: &Value| {
        ["a", "b", "c"].map(|student| row(class, student)["outcome"].as_str().unwrap().to_owned())
    };
    // A worker that was killed after other submissions: the submission is graded again in a new process.
    let killed = grade_while_disturbed("60", Signal::SIGKILL);
    assert_eq!(outcomes(&killed), ["graded", "graded", "graded"]);
    // A stopped process uses no CPU time and never answers.
    let hung = grade_while_disturbed("6", Signal::SIGSTOP);
    assert_eq!(outcomes(&hung), ["graded", "overLimit", "graded"]);
    assert!(row(&hung, "b")["problems"][0].as_str().unwrap().contains("no response within 6 s"), "{hung:#}");
}
