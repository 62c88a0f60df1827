//! Loads one lab from one file and from its parts, and with mistakes in them.

use labkit_course::page::{Page, Reader};
use labkit_course::{LabFolder, LabLock, MemoryFiles, load_lab, merged_definition};
use labkit_text::Language;

const WHOLE: &str = r#"apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: web}
title: Web
minutes: 5
objectives: [{en: You can scale., ko: 스케일할 수 있습니다.}]
cluster: basic
variants: {pods: {integer: [2, 4]}}
submission: {continues: ["7"]}
setup:
  - apply: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {pods: "${string(pods)}"}}}
tasks:
  - id: scale
    title: {en: Scale it, ko: 스케일하기}
    hints:
      - {en: "Run ${pods} pods in $${HOME}.", ko: "Pod ${pods}개"}
      - {afterFailed: runs, untilPassed: runs, en: Use `kubectl scale`., ko: 둘째}
    explanation: {en: It scaled., ko: 설명}
    checks:
      - id: runs
        title: {en: It runs, ko: 실행된다}
        points: 1
        waivedFor: [abc]
        hint: {en: Wait., ko: 기다리세요.}
        runs: deployment/web
"#;

const DEFINITION: &str = "apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: web}
title: Web
minutes: 5
cluster: basic
variants: {pods: {integer: [2, 4]}}
setup:
  - apply: setup/web.yaml
tasks:
  - id: scale
    checks:
      - id: runs
        points: 1
        runs: deployment/web
";

const INSTRUCTIONS: &str = "# Web\n\n{{task scale}}\n\nScale it up.\n\n{{hints scale}}\n";

const ENGLISH: &str = "# Web

{{objective}}
You can scale.

{{task scale}}

{{title}}
Scale it

{{title runs}}
It runs

Scale it up.

{{hint}}
Run ${pods} pods
in $${HOME}.

{{hint afterFailed runs untilPassed runs}}

Use `kubectl scale`.

{{hints scale}}

{{advice runs}}
Wait.

{{explanation}}
It scaled.
";

const KOREAN: &str = "{{objective}}\n스케일할 수 있습니다.\n{{task scale}}\n{{title}}\n스케일하기\n{{title runs}}\n실행된다\n\
    {{hint}}\nPod ${pods}개\n{{hint afterFailed runs untilPassed runs}}\n둘째\n{{advice runs}}\n기다리세요.\n\
    {{explanation}}\n설명\n";

const MANIFEST: &str =
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata: {pods: \"${string(pods)}\"}\n";

const LOCK: &str = "continues: [\"7\"]\nwaivedFor: {scale/runs: [abc]}\n";

fn files(files: &[(&str, &str)]) -> MemoryFiles {
    MemoryFiles(files.iter().map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec())).collect())
}

fn parts() -> MemoryFiles {
    files(&[
        ("lab.yaml", DEFINITION),
        ("README.md", ENGLISH),
        ("README.ko.md", KOREAN),
        ("setup/web.yaml", MANIFEST),
        ("lab.lock", LOCK),
    ])
}

fn edited(path: &str, old: &str, new: &str) -> MemoryFiles {
    let mut files = parts();
    let text = String::from_utf8_lossy(&files.0[path]).replacen(old, new, 1);
    files.0.insert(path.to_owned(), text.into_bytes());
    files
}

fn load(files: &MemoryFiles) -> LabFolder {
    load_lab(files, "").unwrap()
}

#[track_caller]
fn check_is_whole(files_of_lab: &MemoryFiles) {
    let whole = load(&files(&[("lab.yaml", WHOLE), ("README.md", INSTRUCTIONS)]));
    let lab = load(files_of_lab);
    assert_eq!(lab.lab, whole.lab);
    assert_eq!((lab.digest(), lab.version()), (whole.digest(), whole.version()));
    assert_eq!(lab.readme[&Language::En], INSTRUCTIONS);
}

#[track_caller]
fn check_problem(path: &str, old: &str, new: &str, expected: &str) {
    let problems = load_lab(&edited(path, old, new), "").unwrap_err();
    assert!(problems.iter().any(|problem| problem.to_string().starts_with(expected)), "{problems:#?}");
}

#[test]
fn the_parts_make_the_same_lab_as_one_file() {
    check_is_whole(&parts());
}

#[test]
fn parts_may_have_a_byte_order_mark_and_windows_line_endings() {
    let mut files = parts();
    for bytes in files.0.values_mut() {
        *bytes = format!("\u{feff}{}", String::from_utf8_lossy(bytes).replace('\n', "\r\n")).into_bytes();
    }
    check_is_whole(&files);
}

#[test]
fn a_merged_definition_needs_no_other_file() {
    let merged = merged_definition(&parts(), "").unwrap();
    assert_eq!(merged.files, ["setup/web.yaml", "lab.lock"]);
    check_is_whole(&files(&[("lab.yaml", &merged.text), ("README.md", INSTRUCTIONS)]));
    let whole = files(&[("lab.yaml", WHOLE), ("README.md", INSTRUCTIONS)]);
    assert_eq!(merged_definition(&whole, "").unwrap().text, WHOLE);
}

#[test]
fn no_reader_of_the_file_sees_the_texts() {
    for reader in [
        Reader::Book,
        Reader::Student { solutions: false },
        Reader::Exam,
        Reader::Terminal { commands: true },
    ] {
        let page = Page::parse(ENGLISH).markdown_for(reader);
        assert!(
            page.contains("Scale it up.") && !page.contains("kubectl") && !page.contains("scaled"),
            "{page}"
        );
    }
    let handout = load(&parts()).exam_handout(5);
    assert!(!handout.contains("kubectl") && !handout.contains("scaled"), "{handout}");
}

#[test]
fn the_instructions_can_keep_their_line_numbers() {
    let page = load(&parts()).readme_with_gaps(Language::En).unwrap();
    let line = |text: &str| text.lines().position(|line| line == "{{hints scale}}");
    assert_eq!(line(&page), line(ENGLISH));
}

#[test]
fn a_translation_without_texts_uses_those_of_another_language() {
    let lab = load(&edited("README.ko.md", KOREAN, INSTRUCTIONS)).lab;
    assert_eq!(lab.tasks[0].hints[1].text().for_language(Language::Ko), "Use `kubectl scale`.");
}

#[test]
fn mistakes_in_a_page_are_reported_at_their_line() {
    let check = |old, new, expected| check_problem("README.md", old, new, expected);
    check("afterFailed runs", "afterFailed rnus", "README.md:20:1: this task has no check `rnus`");
    check("{{advice runs}}", "{{advice}}", "README.md:26:1: write this directive as {{advice CHECK}}");
    check("{{hint}}", "{{hint runs}}", "README.md:16:1: write this directive as {{hint}}, ");
    check("{{objective}}", "{{hint}}", "README.md:3:1: this text belongs to a task");
    check("{{title runs}}", "{{title}}", "README.md:11:1: this text is already defined on line 8");
    check("${pods}", "${pod}", "README.md:16:1: unknown variant `pod`");
    check("It scaled.\n", "", "README.md:29:1: this directive must be followed by a paragraph");
    check("Wait.\n", "Wait.\n```\nls\n```\n", "README.md:26:1: this text can only be one paragraph");
    check("Scale it up.", "```", "README.md:16:1: this directive is read as code");
    check_problem(
        "lab.yaml",
        "    checks:",
        "    hints: [Look]\n    checks:",
        "README.md:16:1: lab.yaml already has `hints`",
    );
}

#[test]
fn languages_must_have_the_same_texts() {
    let check = |old, new, expected| check_problem("README.ko.md", old, new, expected);
    check("{{explanation}}\n설명\n", "", "README.md:29:1: README.ko.md has no `{{explanation}}`");
    check("설명\n", "설명\n{{hint}}\n셋째\n", "README.ko.md:16:1: README.md has no `{{hint}}`");
    check(
        "{{hint}}",
        "{{hint untilPassed runs}}",
        "README.ko.md:8:1: README.md has no `{{hint untilPassed runs}}`",
    );
}

#[test]
fn mistakes_in_a_manifest_or_the_lock_are_reported_at_their_line() {
    check_problem("lab.yaml", "setup/web", "setup/db", "lab.yaml:9:12: cannot read `setup/db.yaml`");
    check_problem("lab.yaml", "setup/web", "../web", "lab.yaml:9:12: `../web.yaml` is outside");
    check_problem("setup/web.yaml", "kind: ConfigMap", "kind: a: b", "setup/web.yaml:2:");
    check_problem("lab.lock", "scale/runs", "scale/gone", "lab.lock:2:13: the lab has no check `scale/gone`");
    check_problem("lab.lock", "continues", "continue", "lab.lock:1:1: the lock file is damaged");
}

#[test]
fn the_lock_adds_to_the_hashes_in_the_definition() {
    let mut files = edited("lab.yaml", "setup:", "submission: {continues: ['5']}\nsetup:");
    let mut lock = LabLock::load(&files, "").unwrap();
    for digest in [7, u64::MAX] {
        lock.add_digest(digest);
    }
    lock.waive("scale/runs", "1e10");
    files.0.insert(LabLock::FILE.to_owned(), lock.to_yaml().into_bytes());
    let lab = load(&files).lab;
    assert_eq!(lab.submission.continues, ["5", "7", &u64::MAX.to_string()]);
    assert_eq!(lab.tasks[0].checks[0].waived_for, ["abc", "1e10"]);
}
