//! Mistakes that only lint finds: checks that test nothing, mutants that cost no points, and different commands in the
//! two READMEs.

use labkit_course::{Equivalent, Expect, LabFolder};
use labkit_lint::{LintOptions, LintResult, lint_with};
use labkit_text::{Language, Text};
use parking_lot::Mutex;

use crate::{lab_from_yaml, lint_lab, lint_without_mutants, task};

/// A lab with one check, and two wrong submissions that do nothing.
fn lab(check: &str, steps: &str) -> LabFolder {
    let check = format!("{{id: seen, title: {{en: Seen, ko: 보임}}, points: 2, {check}}}");
    let mut lab =
        lab_from_yaml("{etcd: {members: 1}}", " []", &format!("\n  - id: one\n    checks: [{check}]"), steps);
    let mut wrong = lab.start.clone();
    wrong.expect = Some(Expect { fails: vec!["one/seen".to_owned()] });
    lab.wrong = [("idle".to_owned(), wrong.clone()), ("idle-too".to_owned(), wrong)].into();
    lab
}

fn put() -> LabFolder {
    lab("etcd: {keys: [{key: a, value: b}]}", " [{etcdctl: put a b}, {etcdctl: put c d}, {etcdctl: get a}]")
}

#[track_caller]
fn check(result: &LintResult, problem: &str) {
    assert!(result.problems.iter().any(|reported| reported.en.contains(problem)), "{:#?}", result.problems);
    assert_eq!(result.mutants, 0, "mutants are skipped if the lab has problems");
}

#[test]
fn surviving_mutants_are_reported_but_are_no_problem() {
    let result = lint_lab(&put(), 1);
    assert_eq!(result.problems, []);
    let survivors: Vec<&str> = result.survivors.iter().map(|survivor| survivor.what.en.as_str()).collect();
    assert_eq!(
        survivors,
        [
            "omits step 2, `etcdctl put c d`",
            "step 2 sets etcdctl to \"put c d-mutant\" instead of \"put c d\"",
        ]
    );
    assert_eq!(result.mutants, 4, "read-only steps have no mutants");
}

#[test]
fn declared_mutants_are_listed_as_equivalent() {
    let mut lab = put();
    let because = serde_json::json!({"en": "c is nobody's key", "ko": "c는 아무도 보지 않는 키"});
    let because: Text = serde_json::from_value(because).unwrap();
    let equivalent = |mutants: &[&str]| Equivalent {
        mutants: mutants.iter().map(|mutant| (*mutant).to_owned()).collect(),
        because: because.clone(),
    };
    lab.solution.equivalent = vec![equivalent(&["without-step-2", "step-2.etcdctl"])];
    let result = lint_lab(&lab, 2);
    assert_eq!((&result.problems[..], &result.survivors[..]), (&[][..], &[][..]));
    let declared: Vec<(&str, &[u64])> =
        result.equivalent.iter().map(|of| (of.mutant.as_str(), of.seeds.as_slice())).collect();
    assert_eq!(declared, [("without-step-2", &[1, 2][..]), ("step-2.etcdctl", &[1, 2][..])]);
    assert_eq!(result.equivalent[0].because.as_ref(), Some(&because));

    lab.solution.equivalent.push(equivalent(&["step-9.x", "without-step-1"]));
    let problems = lint_lab(&lab, 1).problems;
    assert_eq!(problems.len(), 2, "{problems:?}");
    assert!(problems[0].en.contains("names step-9.x"));
    assert!(problems[1].for_language(Language::Ko).contains("without-step-1"));
}

#[test]
fn a_check_that_passes_on_an_empty_cluster_is_a_problem() {
    let blind = lab("cel: \"etcd.members.size() == 1\"", " [{etcdctl: put a b}]");
    check(&lint_lab(&blind, 1), "one/seen passes on an empty cluster");
}

#[test]
fn a_rule_may_pass_on_an_empty_cluster() {
    let mut lab = put();
    let rule = "{id: rule, title: Rule, points: 0, cel: 'etcd.members.size() == 1'}";
    lab.lab.tasks[0].checks.push(serde_yaml::from_str(rule).unwrap());
    assert_eq!(lint_without_mutants(&lab, 1).problems, []);
}

#[test]
fn probes_run_without_mutants_and_report_their_progress() {
    let mut lab = put();
    lab.solution.equivalent =
        vec![Equivalent { mutants: vec!["without-step-2".to_owned()], because: "Nobody reads c.".into() }];
    let stages = Mutex::new(Vec::new());
    let progress = |stage: Text| stages.lock().push(stage.en);
    let options =
        LintOptions { seeds: 1, mutants: false, probes: true, forks: 1, progress: &progress, sandbox: None };
    let result = lint_with(&lab, options);
    assert_eq!((result.problems.len(), result.mutants, result.probes), (0, 0, 2));
    let stages = stages.into_inner();
    // The solution has run before the other three.
    assert_eq!(stages[2], "submissions: 3 of 3");
    assert!(stages[3].starts_with("probes of ") && stages[3].ends_with(": 1 of 5"), "{stages:?}");
}

#[test]
fn a_submission_that_does_nothing_gets_at_most_a_fifth_of_the_points() {
    let lab = |idle: u32, worked: u32| {
        let checks = format!(
            "\n  - id: one\n    checks:\n      - {{id: ticks, title: {{en: Ticks}}, points: {idle}, eventually: 5s, load: {{id: writer, acknowledgedLost: 0}}}}\n      \
             - {{id: seen, title: {{en: Seen}}, points: {worked}, etcd: {{keys: [{{key: a, value: b}}]}}}}"
        );
        let setup = "\n  - {id: writer, load: {rate: 10/s, etcdctl: \"put seq ${n}\"}}";
        let mut lab =
            lab_from_yaml("{etcd: {members: 1}}", setup, &checks, " [{etcdctl: put a b}, {wait: 1s}]");
        let mut wrong = lab.start.clone();
        wrong.expect = Some(Expect { fails: vec!["one/seen".to_owned()] });
        lab.wrong = [("idle".to_owned(), wrong.clone()), ("idle-too".to_owned(), wrong)].into();
        lint_without_mutants(&lab, 2)
    };
    assert_eq!(lab(1, 4).problems, []);
    let result = lab(2, 6);
    check(&result, "a submission that does nothing gets 2 of 8 points from one/ticks (2)");
    let korean = result.problems[0].for_language(Language::Ko);
    assert!(korean.contains("8점 중 2점") && korean.contains("`after:`"), "{korean}");
}

#[test]
fn both_readmes_must_have_the_same_commands() {
    let mut lab = put();
    let readme = |code: &str| format!("# x\n\n{{{{task one}}}}\n\n```\n{code}\n```\n");
    lab.readme.insert(Language::En, readme("etcdctl put a b  # writes\netcdctl get a"));
    lab.readme.insert(Language::Ko, readme("etcdctl put a b  # 쓰기"));
    check(
        &lint_lab(&lab, 1),
        "README.ko.md is missing a command that appears in task one in the other README: etcdctl get a",
    );
    lab.readme.insert(Language::Ko, readme("# 읽기\netcdctl put a b\netcdctl get a"));
    assert_eq!(lint_without_mutants(&lab, 1).problems, []);
}

#[test]
fn a_repair_lab_may_have_checks_that_pass_on_an_empty_cluster() {
    let mut repair = lab("etcd: {keys: [{key: stale, count: 0}]}", " [{etcdctl: del stale}]");
    repair.lab.setup = serde_yaml::from_str("[{etcdctl: put stale x}]").unwrap();
    assert_eq!(lint_without_mutants(&repair, 1).problems, []);
}

#[test]
fn other_correct_solutions_must_get_full_marks() {
    let mut lab = put();
    lab.right = [("same".to_owned(), lab.solution.clone()), ("idle".to_owned(), lab.start.clone())].into();
    let result = lint_lab(&lab, 1);
    check(&result, "right/idle, seed 1: 0/2; failed: one/seen");
    assert_eq!(result.problems.len(), 1);
}

fn findings(result: &LintResult) -> Vec<String> {
    assert_eq!(result.problems, []);
    result.findings.iter().map(|finding| format!("{}: {}", finding.probe, finding.what.en)).collect()
}

#[test]
fn a_check_that_a_pause_breaks_is_found_unless_it_is_declared() {
    let steps = " [{etcdctl: lease grant 600 --id=a}, {etcdctl: put a b --lease=a}, {etcdctl: put c d}]";
    let mut lab = lab("etcd: {keys: [{key: a}, {key: c}]}", steps);
    let found = findings(&lint_lab(&lab, 1));
    assert!(matches!(&found[..], [only] if only.starts_with("pause.one: a two-hour pause")), "{found:?}");
    lab.solution.equivalent =
        vec![Equivalent { mutants: vec!["pause.one".to_owned()], because: "It expires.".into() }];
    assert_eq!(findings(&lint_lab(&lab, 1)), [""; 0]);
}

#[test]
fn checks_that_a_shortcut_passes_are_found() {
    let setup = " [{create: {manifest: {apiVersion: v1, kind: Node, metadata: {name: old}}}}]";
    let tasks = "
  - id: one
    checks:
      - {id: named, title: {en: N}, points: 1, has: {of: {kind: ConfigMap, name: a}}}
      - {id: filled, title: {en: F}, points: 1, has: {of: {kind: ConfigMap, name: a}, fields: {data: {k: v}}}}
      - {id: ready, title: {en: R}, points: 1, condition: {of: {kind: Node, name: old}, type: Ready}}
      - {id: sent, title: {en: S}, points: 1, cel: \"requests.exists(r, r.verb == 'create' && r.requestURI.contains('default/configmaps'))\"}";
    let steps = "
  - create: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {k: v}}}
  - patch: {kind: Node, name: old, subresource: status, patch: {status: {conditions: [{type: Ready, status: 'True'}]}}}";
    let policy = "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, users: [kubernetes-admin], verbs: [create]}]}";
    let cluster =
        format!("{{etcd: {{members: 1}}, apiServer: {{flags: {{audit-policy-file: '{policy}'}}}}}}");
    let mut lab = lab_from_yaml(&cluster, setup, tasks, steps);
    let mut wrong = lab.start.clone();
    wrong.expect =
        Some(Expect { fails: ["named", "filled", "ready", "sent"].map(|id| format!("one/{id}")).to_vec() });
    lab.wrong = [("idle".to_owned(), wrong.clone()), ("idle-too".to_owned(), wrong)].into();
    assert_eq!(
        findings(&lint_lab(&lab, 1)),
        ["dry-run.one: dry runs pass one/sent", "status.one: a patched status passes one/ready",]
    );
}

#[test]
fn a_deletion_that_the_task_does_not_declare_gets_a_warning() {
    let mut lab = lab_from_yaml(
        "{etcd: {members: 1}, apiServer: {}}",
        " [{kubectl: create configmap old}]",
        &task(&["has: {of: configmap/old, fields: {data: {a: b}}}"]),
        " [{kubectl: delete configmap old}, {kubectl: create configmap old --from-literal=a=b}]",
    );
    assert!(lint_lab(&lab, 1).warnings[0].en.contains("deletes configmap/old"));
    lab.lab.tasks[0].deletes = serde_yaml::from_str("[configmap/old]").unwrap();
    assert_eq!(lint_lab(&lab, 1).warnings, []);
}

#[test]
fn values_are_tried_if_kubectl_on_a_node_writes_them() {
    let lab = lab_from_yaml(
        "{preset: standard, controlPlane: {}}",
        " []",
        &task(&["has: configmap/menu"]),
        " [{node: {name: master, command: [kubectl create configmap menu --from-literal=tea=green]}}]",
    );
    let free = lint_lab(&lab, 1).free;
    assert_eq!((free[0].object.as_str(), free[0].path.as_str()), ("configmap/menu", ".data"), "{free:?}");
}

#[test]
fn a_correct_answer_that_the_form_refuses_gets_a_warning() {
    let warnings = |form: &str| {
        let mut lab = lab(&format!("answer: {{oneOf: [tea, chai], form: {form}}}"), " []");
        lab.solution.answers.insert("seen".to_owned(), "tea".into());
        lint_without_mutants(&lab, 1).warnings
    };
    let found = warnings("{type: choice, options: [tea, coffee]}");
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].en.starts_with("one/seen accepts the answer `chai`, but its form refuses it"));
    assert_eq!(warnings("{type: choice, options: [tea, coffee], aliases: {tea: [chai]}}"), []);
}
