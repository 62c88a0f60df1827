//! Tests of when checks are evaluated and faults are injected.

use std::time::Duration;

use labkit_course::{MemoryFiles, load_lab};
use labkit_replay::{GradeOptions, Grading, Keep};
use labkit_reports::report::{CheckReport, Report, Verdict};

use crate::grade_solution;

/// Grades one task with these faults and checks, on a cluster with three etcd members.
fn task(faults: &str, checks: &str, steps: &str) -> Report {
    let tasks = format!("\n  - id: one\n    faults: [{faults}]\n    checks:{checks}");
    grade_solution("{etcd: {members: 3}}", " []", &tasks, steps)
}

fn only(report: &Report) -> &CheckReport {
    let mut checks = report.checks();
    let (_, only) = checks.next().unwrap();
    assert!(checks.next().is_none());
    only
}

#[track_caller]
fn check(faults: &str, timing: &str, verb: &str, expected: (Verdict, u64)) {
    let checks = format!("\n      - {{id: a, title: {{en: A, ko: 가}}, points: 2{timing}, {verb}}}");
    let report = task(faults, &checks, " [{wait: 1s}]");
    let only = only(&report);
    assert_eq!((only.verdict, only.at_ms / 100), expected, "{only:?}");
}

const KILL: &str = "{id: crash, at: 2s, kill: etcd/etcd1}";
const KILL_AND_HEAL: &str = "{id: crash, at: 2s, for: 3s, kill: etcd/etcd1}";

#[test]
fn a_check_without_timing_is_judged_after_the_faults() {
    check(KILL, "", "etcd: {members: 2}", (Verdict::Passed, 20));
    check("", "", "etcd: {members: 2}", (Verdict::Failed, 10));
}

#[test]
fn eventually_passes_immediately_or_fails_at_its_deadline() {
    check(KILL_AND_HEAL, ", eventually: 10s", "etcd: {members: 3}", (Verdict::Passed, 50));
    check("", ", eventually: 10s", "etcd: {members: 5}", (Verdict::Failed, 110));
    check("", ", eventually: 10s", "cel: 'elapsed > 3.5'", (Verdict::Passed, 36));
}

#[test]
fn always_and_never_fail_immediately_or_pass_at_their_end() {
    check(KILL_AND_HEAL, ", always: 10s", "etcd: {members: 2}", (Verdict::Failed, 50));
    check("", ", always: 10s", "etcd: {members: 3}", (Verdict::Passed, 110));
    check(KILL_AND_HEAL, ", never: 10s", "etcd: {members: 3}", (Verdict::Failed, 50));
    check("", ", never: 10s", "etcd: {members: 2}", (Verdict::Passed, 110));
}

#[test]
fn throughout_detects_violations_while_the_steps_run() {
    let checks = "\n      - {id: a, title: {en: A, ko: 가}, points: 2, throughout: task, etcd: {members: 3}}";
    let report = task(KILL_AND_HEAL, checks, " [{wait: 8s}]");
    assert_eq!((only(&report).verdict, only(&report).at_ms / 100), (Verdict::Failed, 20));
    assert_eq!(report.faults[0].healed_ms, Some(5000));
    let report = task("", checks, " [{wait: 8s}]");
    assert_eq!(only(&report).verdict, Verdict::Passed);
}

#[test]
fn lease_renewals_rarely_wake_a_check_and_a_write_does_at_once() {
    let cluster =
        "{etcd: {members: 3}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 1}}";
    let tasks = crate::task(&["throughout: task, gone: {kind: ConfigMap, name: a}"]);
    let steps = " [{wait: 205s}, {kubectl: create configmap a}, {wait: 10ms}, {kubectl: delete configmap a}]";
    let lab = crate::lab_from_yaml(cluster, " []", &tasks, steps);
    let recording = Grading::of(&lab, &lab.solution, &GradeOptions::default()).run(Keep::History);
    let report = recording.report.clone();
    assert_eq!(only(&report).verdict, Verdict::Failed);
    let idle = recording.trace.iter().filter(|record| (100..200).contains(&record.at.as_secs()));
    let reads = idle.filter(|record| &*record.from == "grader").count();
    assert!((5..=10).contains(&reads), "{reads}");
}

#[test]
fn a_watched_expression_notices_each_change_of_what_it_reads() {
    let steps = " [{wait: 1s}, {etcdctl: put a 1}, {wait: 5s}]";
    for (cel, second) in [
        ("etcd.revision < 2", 1),
        ("etcd.members.all(m, m['revision'] < 2)", 1),
        ("etcd.members.all(m, m.running)", 2),
        ("size(etcd.members) == 3 && !has(faults.crash)", 2),
    ] {
        let checks = format!("\n      - {{id: a, title: A, points: 2, throughout: task, cel: \"{cel}\"}}");
        let report = task(KILL_AND_HEAL, &checks, steps);
        assert_eq!((only(&report).verdict, only(&report).at_ms / 1000), (Verdict::Failed, second), "{cel}");
    }
}

#[test]
fn a_fault_waits_for_its_condition_or_reports_that_it_never_held() {
    let checks = "\n      - {id: a, title: {en: A, ko: 가}, points: 2, etcd: {members: 2}}";
    let when = |cel: &str| format!("{{id: crash, when: \"{cel}\", at: 500ms, kill: etcd/leader}}");
    let report = task(
        &when("etcd.revision >= 3"),
        checks,
        "\n  - etcdctl: put a 1\n  - wait: 2s\n  - etcdctl: put a 2",
    );
    assert_eq!(report.faults[0].at_ms / 100, 25, "{:?}", report.faults);
    assert_eq!(only(&report).verdict, Verdict::Passed);

    let report = task(&when("etcd.revision >= 30"), checks, " []");
    assert!(report.faults[0].error.as_ref().unwrap().contains("never met"), "{:?}", report.faults);
    assert_eq!(only(&report).verdict, Verdict::Failed);
}

#[test]
fn dependent_checks_are_skipped_and_partial_credit_is_given() {
    let checks = "
      - {id: a, title: {en: A, ko: 가}, points: 10, partial: true, etcd: {members: 3, keys: [{key: tea}, {key: tee}]}}
      - {id: b, title: {en: B, ko: 나}, points: 5, after: [a], etcd: {leader: true}}
      - {id: c, title: {en: C, ko: 다}, points: 5, after: [b], etcd: {leader: true}}
      - {id: d, title: {en: D, ko: 라}, points: 5, etcd: {leader: true, keys: [{key: tea, value: '1'}, {prefix: '', count: 1}]}}";
    let report = task("", checks, "\n  - etcdctl: put tea 1");
    let points: Vec<(Verdict, u32)> =
        report.checks().map(|(_, check)| (check.verdict, check.points)).collect();
    let skipped = (Verdict::Skipped, 0);
    assert_eq!(points, [(Verdict::Failed, 6), skipped, skipped, (Verdict::Passed, 5)]);
    assert_eq!(report.failed(), ["one/a"]);
    let (_, first) = report.checks().next().unwrap();
    assert_eq!(first.summary().en, r#"key tee: nothing (wanted any value), similar: "tea""#);
    assert_eq!(report.tasks[0].checks[1].summary().en, "this check waits for “A”");
}

#[test]
fn a_violated_check_says_when_it_failed_and_what_was_there_then() {
    let checks = "
      - id: kept
        title: Kept
        points: 0
        throughout: task
        etcd: {keys: [{key: x, count: 0}]}
        says: [{when: 'elapsed < 75.0', en: The key is there.}, It is gone.]";
    let report = task("", checks, "\n  - {at: 70s, etcdctl: put x 1}\n  - {at: 80s, etcdctl: del x}");
    let actual = &report.tasks[0].checks[0].summary().en;
    assert_eq!(actual, r#"The key is there. This failed 1m10s into the task: key x: "1" (wanted nothing)"#);
    assert!(report.to_markdown(labkit_text::Language::En).contains("| Kept | ✗ failed | rule |"));
}

#[test]
fn each_task_has_its_own_steps_and_start_time() {
    let tasks = "
  - id: one
    checks: [{id: a, title: {en: A, ko: 가}, points: 1, cel: 'etcd.revision == 2'}]
  - id: two
    lasts: 5s
    faults: [{id: crash, at: 1s, kill: etcd/leader}]
    checks:
      - {id: a, title: {en: A, ko: 가}, points: 1, cel: 'etcd.revision == 3 && elapsed >= 5.0'}
      - {id: b, title: {en: B, ko: 나}, points: 1, etcd: {termGrew: true, leaderChanged: true}}";
    let steps = "\n  - etcdctl: put a 1\n  - {task: two, etcdctl: put a 2}\n  - etcdctl: get a";
    let report = grade_solution("{etcd: {members: 3}}", "\n  - wait: 3s", tasks, steps);
    assert!(report.passed(), "{}", report.to_json());
    assert_eq!(report.faults[0].at_ms, 4000);
    assert_eq!(report.steps.last().unwrap().output, "a\n2");
}

#[test]
fn steps_after_the_deadline_fail() {
    let files = [
        ("lab.yaml", include_bytes!("testdata/good/lab.yaml").as_slice()),
        ("README.md", include_bytes!("testdata/good/README.md")),
        ("README.ko.md", include_bytes!("testdata/good/README.ko.md")),
        ("start/submission.yaml", include_bytes!("testdata/good/start/submission.yaml")),
        ("solution/submission.yaml", include_bytes!("testdata/good/solution/submission.yaml")),
    ];
    let files = files.map(|(path, bytes)| (path.to_owned(), bytes.to_vec()));
    let lab = load_lab(&MemoryFiles(files.into()), "").unwrap();
    let mut submission = lab.start.clone();
    submission.steps = vec![serde_json::from_str(r#"{"wait": "40s"}"#).unwrap(); 3];
    let report = Grading {
        until: Duration::from_secs(60),
        ..Grading::of(&lab, &submission, &GradeOptions::default())
    }
    .run(Keep::Report)
    .report;
    let errors: Vec<Option<&str>> = report.steps[1..].iter().map(|step| step.error.as_deref()).collect();
    let late = Some("the run has reached its time limit of 1m0s");
    assert_eq!(errors, [None, late, late]);
    assert!(
        report.to_text(labkit_text::Language::Ko, 100).contains("오류  실행 시간 한도(1m0s)에 도달했습니다")
    );
    assert_eq!((report.bugs.len(), report.virtual_ms), (0, 60_000));
}
