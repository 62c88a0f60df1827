//! Tests that the encoding of a file changes no grade, that a guess is named, and that a wrong one costs no points silently.

use encoding_rs::{EUC_KR, Encoding, WINDOWS_1252};
use serde_json::Value;

use crate::home::{CommandOutput, Home};
use crate::recorded_work::{ON_TIME, Student};
use crate::submission_forms::{utf16, zipped};

const SUBMISSION: &str = "apiVersion: labkit.dev/v1\nkind: Submission\nlab: words\n";

/// A word that is too short for the library to recognize as Korean.
const SHORT_WORD: &str = "똠";

fn manifest(word: &str) -> String {
    format!("apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: words}}\ndata:\n  word: {word}\n")
}

fn encoded(encoding: &'static Encoding, text: &str) -> Vec<u8> {
    encoding.encode(text).0.into_owned()
}

const LAB: &str = "\
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: words}
title: Words
minutes: 10
cluster: {etcd: {members: 1}, apiServer: {}}
tasks:
  - id: words
    title: Words
    checks:
      - {id: word, title: The word, points: 1, has: {of: configmap/words, fields: {data: {word: WORD}}}}
";

/// Without a course of its own, each gradebook would load all labs of the built-in course.
const COURSE: &str = "\
apiVersion: labkit.dev/v1
kind: Course
id: words
title: Words
sessions: [{id: one, title: One, labs: [words]}]
";

/// Writes a course with one lab, whose only point is for a ConfigMap with this word.
fn home_with_lab(word: &str) -> Home {
    let home = Home::new();
    home.write("course.yaml", COURSE);
    home.write("words/lab.yaml", LAB.replace("WORD", word));
    home.write("words/README.md", "# Words\n\n{{task words}}\n");
    home.write("words/solution/words.yaml", manifest(word));
    home
}

fn run(home: &Home, line: &str) -> CommandOutput {
    home.run_with("COLUMNS", "200", &Vec::from_iter(line.split(' '))).exits_with(0)
}

/// Packs a file whose name is in the Korean code page, as Windows does.
fn zipped_by_windows(name: &str, content: &str, others: &[(&str, &[u8])]) -> Vec<u8> {
    let name = encoded(EUC_KR, name);
    let placeholder = "Q".repeat(name.len());
    let mut zip = zipped(&[others, &[(placeholder.as_str(), content.as_bytes())]].concat());
    while let Some(at) = zip.windows(name.len()).position(|bytes| bytes == placeholder.as_bytes()) {
        zip[at..at + name.len()].copy_from_slice(&name);
    }
    zip
}

/// Grades with the roster, and compares the score or else the status of each student.
#[track_caller]
fn check(home: &Home, arguments: &str, expected: &str) -> CommandOutput {
    let output = run(home, &format!("grade ./words {arguments} --roster roster.csv --out out"));
    let gradebook: Value = serde_json::from_str(&home.read("out/gradebook.json")).unwrap();
    let cell = |row: &Value| match &row["grades"][0] {
        grade if grade["score"].is_null() => grade["status"].as_str().unwrap().to_owned(),
        grade => grade["score"].as_f64().unwrap().to_string(),
    };
    let cells = Vec::from_iter(gradebook["students"].as_array().unwrap().iter().map(cell));
    assert_eq!(cells.join(" "), expected, "{}{}", output.out, output.err);
    output
}

#[test]
fn manifests_and_rosters_give_the_same_grades_in_every_encoding() {
    for (encoding, word, names) in [
        (WINDOWS_1252, "Größe", ["Jürgen Müller", "Ángel Núñez", "Zoë Weiß", "René Köhler"]),
        (EUC_KR, "안녕하세요", ["한소라", "고보미", "김민수", "이지우"]),
    ] {
        let home = home_with_lab(word);
        let text = manifest(word);
        let folders = names.map(|name| format!("in/{name}"));
        home.write(&format!("{}/a.yaml", folders[0]), &text);
        home.write(&format!("{}/a.yaml", folders[1]), utf16(&text));
        home.write(&format!("{}/a.yaml", folders[2]), encoded(encoding, &text));
        home.write(&format!("{}/a.yaml", folders[3]), encoded(encoding, &text));
        home.write(
            &format!("{}/submission.yaml", folders[3]),
            format!("{SUBMISSION}steps: [{{apply: {{file: a.yaml}}}}]"),
        );
        let notice = |file: &str| {
            format!("{file} is not UTF-8, so labkit has guessed its encoding: {}", encoding.name())
        };

        let rows = names.iter().zip(1..).map(|(name, id)| format!("{id},{name}\r\n"));
        let roster = format!("id,name\r\n{}", String::from_iter(rows));
        for (bytes, is_guessed) in [
            (roster.clone().into_bytes(), false),
            (utf16(&roster), false),
            (encoded(encoding, &roster), true),
        ] {
            home.write("roster.csv", bytes);
            let CommandOutput { out, err, .. } = check(&home, "in", "1 1 1 1");
            assert_eq!(format!("{out}{err}").contains(&notice("roster.csv")), is_guessed, "{out}{err}");
        }

        for (index, is_guessed) in [false, false, true, true].into_iter().enumerate() {
            let graded = home.read(&format!("out/reports/{}.json", index + 1));
            let ran = home.run(&["run", "./words", "--submission", &folders[index], "--format", "json"]);
            for report in [graded, ran.exits_with(0).out] {
                assert_eq!(report.contains(&notice("a.yaml")), is_guessed, "{report}");
            }
        }
    }
}

#[test]
fn a_grade_is_pending_if_a_wrong_guess_could_explain_it() {
    let home = home_with_lab(SHORT_WORD);
    home.write("roster.csv", "id\n1\n2\n3\n4\n");
    home.write("in/1/a.yaml", encoded(EUC_KR, &manifest(SHORT_WORD)));
    home.write("in/2/a.yaml", encoded(EUC_KR, &manifest("rice # 틀린 답입니다")));
    let steps = format!("{SUBMISSION}steps: [{{apply: {{file: {SHORT_WORD}.yaml}}}}]");
    let name = format!("{SHORT_WORD}.yaml");
    let misnamed = zipped_by_windows(&name, &manifest("rice"), &[("submission.yaml", steps.as_bytes())]);
    home.write("in/3.zip", misnamed);
    home.write("in/4/a.yaml", manifest("rice"));
    check(&home, "in", "pending 0 pending 0").out_has(&["--decide words/guessed-encoding=as-read"]);

    // The lab changes, so the kept copies are graded again.
    std::fs::remove_dir_all(home.path().join("in/1")).unwrap();
    std::fs::remove_file(home.path().join("in/3.zip")).unwrap();
    home.write("words/lab.yaml", home.read("words/lab.yaml").replace(SHORT_WORD, "국"));
    check(&home, "in", "pending 0 pending 0");

    check(&home, "in --decide words/guessed-encoding/1=pass", "1 0 pending 0");
    check(&home, "in --decide words/guessed-encoding/3=as-read", "1 0 0 0");
}

#[test]
fn a_misread_name_does_not_make_a_student_absent() {
    let home = home_with_lab("rice");
    home.write("roster.csv", format!("id,name\n1,{SHORT_WORD}\n2,Kim\n"));
    let text = manifest("rice");
    home.write(
        "in.zip",
        zipped_by_windows(&format!("{SHORT_WORD}/a.yaml"), &text, &[("Kim/a.yaml", text.as_bytes())]),
    );
    check(&home, "in.zip", "pending 1 1").out_has(&["their work may be the one that is graded as"]);
    check(&home, "in.zip --decide words/guessed-encoding=as-read", "absent 1 1");
}

const NUL_NOTICE: &str = "it may be UTF-16 without a byte order mark";

fn utf16_without_mark(text: &str) -> Vec<u8> {
    utf16(text).split_off(2)
}

#[test]
fn a_manifest_in_utf16_without_a_mark_leaves_the_grade_pending() {
    let home = home_with_lab("rice");
    let unreadable = utf16_without_mark(&manifest("rice"));
    home.write("roster.csv", "id\n1\n2\n3\n");
    home.write("in/1/a.yaml", &unreadable);
    home.write("in/2/a.yaml", &unreadable);
    home.write("in/2/b.yaml", manifest("bread"));
    home.write("in/3/a.yaml", &unreadable);
    home.write("in/3/b.yaml", manifest("rice"));
    check(&home, "in", "pending pending 1");
    assert!(home.read("out/reports/1.json").contains(NUL_NOTICE));

    // The lab changes, so the kept copy is graded again.
    std::fs::remove_dir_all(home.path().join("in/2")).unwrap();
    home.write("words/lab.yaml", home.read("words/lab.yaml").replace("rice", "soup"));
    check(&home, "in", "pending pending pending");
}

#[test]
fn a_program_in_utf16_without_a_mark_leaves_the_grade_pending() {
    let home = Home::new();
    home.write("in/1/a.js", utf16_without_mark("let a = 1;\n"));
    let class: Value =
        serde_json::from_str(&home.run(&["grade", "clean-up-outside", "in", "--format", "json"]).out)
            .unwrap();
    let graded = &class["submissions"][0];
    assert_eq!(graded["outcome"], "unreadable");
    assert!(graded["problems"].to_string().contains(NUL_NOTICE), "{graded}");
}

#[test]
fn run_names_the_guess_for_an_export() {
    let home = Home::new();
    let task = "  - id: put\n    title: Put\n    checks: [{id: why, title: Why, points: 1, answer: {id: why, equals: \"1\"}}]\n";
    home.write_lab("keys", &format!("cluster: {{etcd: {{members: 1}}}}\ntasks:\n{task}"));
    let export = Student::new("keys").answer("한국어로 쓴 답입니다", 0, ON_TIME).export();
    home.write("keys.labkit.json", encoded(EUC_KR, &export));
    let report = home.replay("./keys", "keys.labkit.json", "1");
    assert!(report["warnings"].to_string().contains("guessed its encoding: EUC-KR"), "{report}");
}

#[test]
fn a_linked_page_in_a_code_page_is_handed_out() {
    let home = Home::new();
    let page = "한국어로 쓴 설명입니다\n";
    run(&home, "new course mine");
    let readme = "mine/two-replicas/README.md";
    home.write(readme, home.read(readme) + "[More](more.md)\n");
    home.write("mine/two-replicas/more.md", encoded(EUC_KR, page));
    run(&home, "pack --student --course mine --out handout").err_has(&["more.md is not UTF-8", "EUC-KR"]);
    assert_eq!(home.read("handout/labs/two-replicas/more.md"), page);
}

#[test]
fn the_index_of_a_scenario_may_be_in_a_code_page() {
    let home = Home::new();
    let title = "한국어로 쓴 시나리오입니다";
    let index = serde_json::json!({
        "title": title,
        "backend": {"imageid": "kubernetes-kubeadm-1node"},
        "details": {"steps": [{"title": "One", "text": "one.md", "verify": "one.sh"}]},
    });
    home.write("source/index.json", encoded(EUC_KR, &index.to_string()));
    home.write("source/one.md", "Run it.\n");
    home.write("source/one.sh", "kubectl get pod web\n");
    let CommandOutput { out, err, .. } = run(&home, "new lab imported --scenario source");
    assert!(format!("{out}{err}").contains("index.json is not UTF-8"), "{out}{err}");
    assert!(home.read("imported/lab.yaml").contains(title));
}
