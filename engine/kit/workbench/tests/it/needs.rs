//! Tests the conditions of a task that earn no points, and that advice waits for an attempt.

use labkit_course::{MemoryFiles, load_lab};
use labkit_live::session::TaskPace;
use labkit_sim::Pace;

use crate::laptop::{Laptop, run};
use crate::student::tiny_lab;

const LAB: &str = "\
cluster: {etcd: {members: 3}}
tasks:
  - id: stop
    checks:
      - {id: stopped, title: Stopped, points: 1, sometime: task, down: etcd/etcd3}
  - id: write
    needs: [{up: etcd}]
    puzzle: true
    hints: [{afterFailed: written, en: Use put.}]
    checks:
      - {id: written, title: Written, points: 1, etcd: {keys: [{key: a, value: espresso}]}}
    endsWith:
      - {etcd: {keys: [{key: b, value: tea}]}, hint: Write the key b.}
";

const START: &str = "etcd3 is not running. To start it, run `labkit fault start etcd3`.";

fn laptop(body: &str) -> Laptop {
    Laptop { pace: TaskPace::Student, ..Laptop::new(body) }
}

/// Returns the output of `command` after `script`, in a world that has resumed the work.
fn output_after(laptop: &mut Laptop, script: &str, command: &str) -> String {
    laptop.in_world(async |lab| run(lab, &format!("{script}; sleep 3"), None).await);
    laptop.in_world(async |lab| run(lab, command, None).await)
}

#[test]
fn a_task_is_not_called_done_while_the_next_one_lacks_something() {
    let mut laptop = laptop(LAB);
    let printed =
        output_after(&mut laptop, "labkit fault stop etcd3", "labkit check; labkit hint; labkit task");
    assert_eq!(printed.matches(START).count(), 3, "{printed}");
    assert!(printed.contains("1/2 points") && !printed.contains("is done"), "{printed}");

    let printed = output_after(&mut laptop, "labkit fault start etcd3", "labkit check");
    assert!(printed.contains("This task is done") && !printed.contains(START), "{printed}");
}

#[test]
fn a_need_is_named_instead_of_the_advice_of_a_check_also_after_a_reset() {
    let mut laptop = laptop(LAB);
    let script = "labkit fault stop etcd3; sleep 3; labkit next; etcdctl put a 1";
    for script in [script, "labkit reset --task"] {
        let printed = output_after(&mut laptop, script, "labkit check");
        assert!(printed.contains(&format!("Before you go on with this task: {START}")), "{printed}");
        assert!(!printed.contains("Use put."), "{printed}");
    }
}

#[test]
fn conditions_that_fail_cost_no_points() {
    let script = "labkit fault stop etcd3; sleep 3; labkit next; etcdctl put a espresso";
    let printed = output_after(&mut laptop(LAB), script, "labkit check; labkit submit");
    assert!(printed.contains("not finished: Write the key b."), "{printed}");
    assert!(printed.contains("earns 2 of 2 points"), "{printed}");
}

#[test]
fn conditions_do_not_outdate_saved_work() {
    let without = LAB.replace("    needs: [{up: etcd}]\n", "");
    let before = tiny_lab(without.split("    endsWith").next().unwrap());
    let after = tiny_lab(LAB);
    assert_eq!(before.digest(), after.digest());
    assert_eq!(before.version(), after.version());
    assert_eq!(labkit_live::grading_digest(&before.lab), labkit_live::grading_digest(&after.lab));
}

#[test]
fn advice_and_the_wanted_values_of_a_puzzle_wait_for_a_change() {
    let mut laptop = laptop(LAB);
    let script = "labkit fault stop etcd3; sleep 3; labkit fault start etcd3; sleep 3; labkit next; labkit clock +5s; etcdctl get a";
    let printed = output_after(&mut laptop, script, "labkit check");
    assert!(!printed.contains("Use put.") && !printed.contains("espresso"), "{printed}");

    let printed = output_after(&mut laptop, "etcdctl put a latte", "labkit check");
    assert!(printed.contains("Use put.") && printed.contains("espresso"), "{printed}");
}

#[test]
fn a_hint_is_given_on_request_before_any_attempt() {
    laptop(LAB).check("labkit next; labkit hint", &["Use put."]);
}

#[test]
fn a_task_with_a_penalty_is_shown_as_finished() {
    let body = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: ask
    title: Ask
    checks: [{id: sum, points: 3, answer: {equals: '2', penalty: 1}}]
  - id: more
    checks: [{id: product, points: 1, answer: {equals: '1'}}]
";
    let script =
        "labkit answer sum 1; labkit answer sum 2; labkit next; labkit answer product 1; labkit submit";
    laptop(body).check(script, &["✓ Task 1 Ask 2/3", "earns 3 of 4 points. All tasks are done"]);
}

/// Returns the warnings of lint for a lab whose first task has these commands.
fn warnings(body: &str, commands: &str) -> Vec<String> {
    let mut lab = tiny_lab(body);
    let page = format!("{{{{task stop}}}}\n\n{{{{fold}}}}\n\n```\n{commands}\n```\n\n{{{{task write}}}}\n");
    lab.readme.insert(labkit_text::Language::En, page);
    let warnings = labkit_sim::run(Pace::Virtual, 1, |world| labkit_workbench::follow_text(world, &lab));
    warnings.into_iter().map(String::from).collect()
}

#[test]
fn lint_finds_a_task_that_is_done_before_its_text_ends() {
    let commands = "labkit fault stop etcd3\nlabkit clock +5s\netcdctl get a\nlabkit fault start etcd3";
    assert_eq!(warnings(LAB, commands), [""; 0]);
    let found = warnings(&LAB.replace("    needs: [{up: etcd}]\n", ""), commands);
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].contains("still changes the cluster: labkit fault start etcd3."), "{found:?}");
}

#[test]
fn lint_finds_a_need_that_the_text_does_not_meet() {
    let found = warnings(LAB, "labkit fault stop etcd3");
    assert!(found[0].contains(&format!("task stop gets a notice of a missing step: {START}")), "{found:?}");
}

#[test]
fn a_member_of_etcd_can_be_named_by_its_id() {
    let body = "\
cluster: {etcd: {members: 3}}
tasks:
  - id: ask
    checks: [{id: member, points: 1, answer: {oneOf: [etcd2], form: {type: choice, options: [etcd1, etcd2]}}}]
";
    let script = "labkit answer member $(etcdctl member list | grep etcd2, | cut -d, -f1)";
    laptop(body).check(script, &["member is etcd2: correct"]);
}

#[test]
fn a_condition_needs_a_hint_and_is_about_the_present() {
    let problem = |condition: &str| {
        let head = "apiVersion: labkit.dev/v1\nkind: Lab\nmetadata: {name: tiny}\ntitle: Tiny\nminutes: 1\ncluster: {preset: basic}";
        let task = format!("{{id: one, needs: [{condition}], checks: [{{id: a, points: 1, gone: pod/a}}]}}");
        let files =
            [("lab.yaml", format!("{head}\ntasks: [{task}]\n")), ("README.md", "{{task one}}\n".to_owned())];
        let files = MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into_bytes())).into());
        load_lab(&files, "").unwrap_err().remove(0).message.en
    };
    assert!(problem("{runs: deployment/web}").starts_with("add a `hint`"));
    assert!(problem("{up: scheduler, sometime: task}").contains("about the present state"));
    assert!(problem("{up: scheduler, points: 1}").contains("belong to the task's `checks`"));
}
