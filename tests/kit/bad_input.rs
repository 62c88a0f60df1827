//! Invalid input gives a clear report and never a panic. Each file in `testdata/bad` replaces one file of the good lab.
//! The expected report is in the golden file next to it; `LABKIT_BLESS=1` rewrites it.

use std::path::{Path, PathBuf};

use labkit_course::{Examples, Files, LabFolder, MemoryFiles, load_course, load_lab};
use labkit_live::session::load_submission;
use labkit_notation::diagnostic::{Diagnostic, render_plain};
use labkit_text::Language;

fn testdata() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata")
}

fn good() -> MemoryFiles {
    let mut files = MemoryFiles::default();
    for path in [
        "lab.yaml",
        "README.md",
        "README.ko.md",
        "start/submission.yaml",
        "solution/submission.yaml",
        "wrong/one/submission.yaml",
    ] {
        let bytes = std::fs::read(testdata().join("good").join(path)).unwrap();
        files.0.insert(format!("good/{path}"), bytes);
    }
    files
}

fn problems_with(path: &str, bytes: Vec<u8>) -> Vec<Diagnostic> {
    let mut files = good();
    files.0.insert(format!("good/{path}"), bytes);
    load_lab(&files, "good").and_then(LabFolder::with_valid_submissions).expect_err("the case is bad")
}

#[test]
fn the_good_lab_loads_without_problems() {
    let lab = load_lab(&good(), "good")
        .unwrap_or_else(|problems| panic!("{}", render_plain(&problems, Language::En)));
    assert_eq!(lab.lab.points_max(), 5);
    assert_eq!(crate::lint_lab(&lab, 2).problems, []);
}

#[test]
fn each_bad_file_gives_the_expected_report() {
    let mut cases: Vec<PathBuf> =
        std::fs::read_dir(testdata().join("bad")).unwrap().map(|entry| entry.unwrap().path()).collect();
    cases.retain(|case| case.extension().is_some_and(|extension| extension != "txt"));
    cases.sort();
    assert!(cases.len() > 25);
    for case in cases {
        let name = case.file_name().unwrap().to_str().unwrap();
        let (name, of) = name.split_once('.').unwrap();
        let path = match of {
            "solution.yaml" => "solution/submission.yaml",
            "wrong.yaml" => "wrong/one/submission.yaml",
            other => other,
        };
        let problems = problems_with(path, std::fs::read(&case).unwrap());
        assert!(!problems.is_empty(), "{name}");
        for (language, golden) in
            [(Language::En, format!("{name}.txt")), (Language::Ko, format!("{name}.ko.txt"))]
        {
            labkit_test_host::check_golden(case.with_file_name(golden), &render_plain(&problems, language));
        }
    }
}

#[test]
fn problems_of_a_course_and_its_labs_are_reported_together() {
    let mut files = good();
    files.0.insert("good/lab.yaml".into(), b"kind: Lab\nminuets: 5\n".to_vec());
    let course = "apiVersion: labkit.dev/v1\nkind: Course\ntitle: {en: Course, ko: 강의}\nsessions:\n\
        \x20 - {id: session-1, title: {en: One, ko: 하나}, labs: [good, gone]}\n\
        \x20 - {id: session-1, title: {en: Two, ko: 둘}, labs: [good]}\n";
    files.0.insert("course.yaml".into(), course.into());
    let problems = load_course(&files, Examples::Load).unwrap_err();
    let messages: Vec<String> = problems.iter().map(ToString::to_string).collect();
    for expected in [
        ("course.yaml:5:", "there is no lab in gone: no such file"),
        ("course.yaml:6:", "duplicate `session-1`"),
        ("course.yaml:6:", "duplicate `good`"),
        ("good/lab.yaml:2:", "unknown field `minuets`"),
    ] {
        let is_expected = |message: &String| message.starts_with(expected.0) && message.contains(expected.1);
        assert!(messages.iter().any(is_expected), "{expected:?}\n{messages:#?}");
    }
}

#[track_caller]
fn check_bytes(bytes: impl Into<Vec<u8>>, expected: &str) {
    let problems = problems_with("lab.yaml", bytes.into());
    let messages: Vec<&str> = problems.iter().map(|problem| problem.message.en.as_str()).collect();
    assert!(messages.iter().any(|message| message.contains(expected)), "{messages:?}");
    problems.iter().for_each(|problem| drop(problem.render_fancy(Language::Ko)));
}

#[test]
fn malicious_files_are_refused() {
    let mut bomb = String::from("a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n");
    for level in 1..12 {
        let below = vec![format!("*a{}", level - 1); 10].join(", ");
        bomb.push_str(&format!("a{level}: &a{level} [{below}]\n"));
    }
    check_bytes(bomb, "values once aliases are expanded");
    check_bytes("a: &a [*a]\n", "an alias cannot be used inside its own anchor");
    check_bytes(vec![b'x'; 10 << 20], "10240 KiB exceeds the limit");
    check_bytes("- ".repeat(10_000), "levels deep");
    check_bytes("[".repeat(10_000), "");
    check_bytes("{a: ".repeat(10_000), "");
    check_bytes(b"title: \xff\xfe".to_vec(), "the file is not UTF-8");
    check_bytes("", "the file is empty");
    check_bytes("\u{feff}", "the file is empty");
    check_bytes("a: .nan\n", "");
    check_bytes("? [a]\n: b\n", "a key must be a string");
    check_bytes("\0", "");
    check_bytes(format!("equals: \"{}\"\n", "(".repeat(5000)), "unknown field `equals`");
}

#[test]
fn a_missing_file_is_reported_by_name() {
    let mut files = good();
    files.0.remove("good/solution/submission.yaml");
    let problems = crate::lint_lab(&load_lab(&files, "good").unwrap(), 1).problems;
    assert!(problems[0].en.starts_with("there is no solution/"), "{problems:?}");
    files.0.remove("good/lab.yaml");
    let problems = load_lab(&files, "good").unwrap_err();
    assert_eq!(problems[0].to_string(), "good/lab.yaml:1:1: cannot read the file: no such file");
}

/// Loads the good lab with one replacement in its lab.yaml.
fn edited(from: &str, to: &str) -> Result<LabFolder, Vec<Diagnostic>> {
    let mut files = good();
    let lab = String::from_utf8(files.0["good/lab.yaml"].clone()).unwrap();
    assert!(lab.contains(from), "{from}");
    files.0.insert("good/lab.yaml".to_owned(), lab.replace(from, to).into_bytes());
    load_lab(&files, "good")
}

#[test]
fn a_lab_with_stale_submissions_loads_but_fails_lint() {
    let lab = edited("{id: leader,", "{id: renamed,").unwrap();
    assert!(lab.invalid.contains_key("solution") && lab.solution.answers.is_empty());
    let problems = crate::lint_lab(&lab, 1).problems;
    assert!(problems.iter().any(|problem| problem.en.starts_with("good/solution/")), "{problems:?}");
}

#[test]
fn a_template_in_a_flow_collection_is_reported_with_its_remedy() {
    for value in ["${killAt}", "1${killAt}", "[${killAt}]"] {
        let problems = edited("\"${killAt}\"", value).unwrap_err();
        let message = &problems[0].message.en;
        assert!(message.contains("`${killAt}`") && message.contains("in quotes"), "{message}");
    }
}

#[test]
fn the_names_of_an_expression_may_stand_beside_it() {
    let verb = "load: {id: writer, acknowledgedLost: 0}";
    let nested = edited(verb, "cel: {cel: seq.size() > 0, history: {seq: seq}}").unwrap();
    let beside = edited(verb, "history: {seq: seq}\n        cel: seq.size() > 0").unwrap();
    assert_eq!(beside.digest(), nested.digest());
    let problems = edited(verb, "history: {seq: seq}\n        cel: sec.size() > 0").unwrap_err();
    assert_eq!(&problems[0].source[problems[0].span.clone()], "sec.size() > 0");
    let problems = edited(verb, &format!("{verb}\n        history: {{seq: seq}}")).unwrap_err();
    assert!(problems[0].message.en.contains("unknown field `history`"), "{problems:?}");
}

#[test]
fn any_continues_the_work_of_every_version() {
    let lab = |digests: &str| edited("{forbid:", &format!("{{continues: [{digests}], forbid:")).unwrap();
    assert_eq!(["'7'", "'8'", "any"].map(|digests| lab(digests).continues(7)), [true, false, true]);
}

#[test]
fn thorough_a_single_readme_is_used_for_both_languages() {
    for (gone, left) in [("README.ko.md", Language::En), ("README.md", Language::Ko)] {
        let mut files = good();
        files.0.remove(&format!("good/{gone}"));
        let lab = load_lab(&files, "good").unwrap();
        assert_eq!(Vec::from_iter(lab.readme.keys()), [&left]);
        assert_eq!(lab.readme_in(Language::En), lab.readme_in(Language::Ko));
        assert_eq!(crate::lint_lab(&lab, 1).problems, []);
    }
    let mut files = good();
    assert_eq!(load_lab(&files, "good").unwrap().readme.len(), 2);
    files.0.retain(|path, _| !path.contains("README"));
    let problems = load_lab(&files, "good").unwrap_err();
    assert_eq!(problems[0].to_string(), "good/README.md:1:1: there is no README.md");
}

#[test]
fn a_text_in_one_language_is_used_for_both() {
    let mut files = good();
    let lab = String::from_utf8(files.0["good/lab.yaml"].clone()).unwrap();
    let lab = lab.replace("{en: A good lab, ko: 좋은 실습}", "{ko: 좋은 실습}");
    let lab = lab.replace("en: Look at the table, ko: 표를 보세요", "en: Look at the table");
    files.0.insert("good/lab.yaml".to_owned(), lab.into_bytes());
    let lab = load_lab(&files, "good").unwrap().lab;
    assert_eq!((lab.title.en.as_str(), lab.title.for_language(Language::Ko)), ("좋은 실습", "좋은 실습"));
    assert_eq!(lab.tasks[0].hints[0].text().for_language(Language::Ko), "Look at the table");
}

#[test]
fn a_string_is_enough_for_a_text() {
    let mut files = good();
    let lab = String::from_utf8(files.0["good/lab.yaml"].clone()).unwrap();
    let lab =
        lab.replace("{en: A good lab, ko: 좋은 실습}", "좋은 실습").replace("hints: [", "hints: [Look, ");
    files.0.insert("good/lab.yaml".to_owned(), lab.into_bytes());
    let lab = load_lab(&files, "good").unwrap().lab;
    assert_eq!((lab.title, lab.tasks[0].hints[0].text()), ("좋은 실습".into(), "Look".into()));
}

#[test]
fn a_shell_variable_in_a_manifest_file_is_reported_with_its_escape() {
    let mut files = good();
    let lab = String::from_utf8(files.0["good/lab.yaml"].clone()).unwrap();
    let lab = lab
        .replace("setup:\n", "setup:\n  - create: {file: a.yaml}\n")
        .replace("cluster:", "cluster:\n  apiServer: {}");
    files.0.insert("good/lab.yaml".to_owned(), lab.into_bytes());
    let manifest = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {run: 'echo ${HOME}'}}";
    files.0.insert("good/a.yaml".to_owned(), manifest.into());
    let problems = render_plain(&load_lab(&files, "good").unwrap_err(), Language::En);
    assert!(problems.contains("file: a.yaml") && problems.contains("write `$${HOME}`"), "{problems}");
}

#[test]
fn a_lab_without_a_solution_is_a_copy_for_students() {
    let mut files = good();
    files.0.retain(|path, _| !path.starts_with("good/solution") && !path.starts_with("good/wrong"));
    files
        .0
        .insert("good/right/other/submission.yaml".to_owned(), files.0["good/start/submission.yaml"].clone());
    let lab = load_lab(&files, "good").unwrap();
    assert!(lab.is_students_copy && lab.solution.steps.is_empty());
    assert!(crate::lint_lab(&lab, 1).problems[0].en.contains("no solution/"));
}

#[test]
fn a_script_cannot_be_combined_with_steps_or_used_by_the_course() {
    let lab = load_lab(&good(), "good").unwrap();
    let head = "apiVersion: labkit.dev/v1\nkind: Submission\nlab: good\n";
    let read = |text: &str| {
        let files =
            MemoryFiles([("submission.yaml".to_owned(), format!("{head}{text}").into_bytes())].into());
        load_submission(&files, "", &lab.lab)
    };
    assert_eq!(read("script: kubectl get pods\n").unwrap().script.as_deref(), Some("kubectl get pods"));
    let both = read("script: x\nsteps: [{wait: 5s}]\n").unwrap_err();
    assert!(both[0].message.en.contains("not both"), "{both:?}");
    let own = problems_with("solution/submission.yaml", format!("{head}script: x\n").into_bytes());
    assert!(own.iter().any(|problem| problem.message.en.contains("cannot use `script`")), "{own:?}");
}

#[test]
fn windows_line_endings_are_accepted() {
    let mut files = good();
    for bytes in files.0.values_mut() {
        *bytes = String::from_utf8(bytes.clone()).unwrap().replace('\n', "\r\n").into_bytes();
    }
    let windows = load_lab(&files, "good")
        .unwrap_or_else(|problems| panic!("{}", render_plain(&problems, Language::En)));
    let unix = load_lab(&good(), "good").unwrap();
    assert_eq!(windows.lab, unix.lab);
    let report =
        |lab| labkit_replay::grade(lab, &lab.solution, &labkit_replay::GradeOptions::default()).to_json();
    assert_eq!(report(&windows), report(&unix));
    let broken =
        String::from_utf8(good().0["good/lab.yaml"].clone()).unwrap().replace('\n', "\r\n") + "extra: 1\r\n";
    let problems = problems_with("lab.yaml", broken.into_bytes());
    assert!(
        problems[0].line > 5 && !render_plain(&problems, Language::En).contains('\r'),
        "{}",
        render_plain(&problems, Language::En)
    );
}

#[test]
fn truncated_files_never_cause_a_panic() {
    let whole = good().read("good/lab.yaml").unwrap();
    for length in 0..whole.len() {
        let mut files = good();
        files.0.insert("good/lab.yaml".into(), whole[..length].to_vec());
        if let Err(problems) = load_lab(&files, "good") {
            assert!(!problems.is_empty());
            assert!(!render_plain(&problems, Language::En).is_empty());
        }
    }
}

#[test]
fn templates_and_expectations_of_students_are_ignored() {
    let lab = load_lab(&good(), "good").unwrap();
    let mut files = MemoryFiles::default();
    let text = "apiVersion: labkit.dev/v1\nkind: Submission\nlab: good\nsteps: [{wait: 5s}]\n\
                answers: {leader: \"${etcd.leader.name}\"}\nexpect: {fails: [one/kept]}\n";
    files.0.insert("submission.yaml".into(), text.into());
    let submission = load_submission(&files, "", &lab.lab).unwrap();
    assert_eq!(submission.expect, None);
    let report = labkit_replay::grade(&lab, &submission, &labkit_replay::GradeOptions::default());
    assert_eq!(report.failed(), ["one/named"]);
    assert_eq!(report.tables.answers["leader"], "${etcd.leader.name}");
}
