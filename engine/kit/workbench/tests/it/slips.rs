//! Tests that the reply to a common slip says how to go on.

use crate::laptop::Laptop;

const LAB: &str = "\
cluster: {etcd: {members: 1}}
setup: [{etcdctl: put /shop/menu tea}]
tasks:
  - id: find
    checks:
      - {id: a, title: Key a, points: 1, etcd: {keys: [{key: a, value: x}]}}
      - {id: key, title: Key, points: 1, after: [a], answer: {id: key, form: {type: text, shape: storedKey}, oneOf: [/shop/menu]}}
  - id: write
    checks:
      - {id: b, title: Key b, points: 1, changed: {key: b}}
";

#[track_caller]
fn check(script: &str, expected: &[&str]) {
    Laptop::new(LAB).check(script, expected);
}

#[test]
fn a_command_in_the_korean_layout_is_recognized() {
    check("labkit 촏차; ㅏㅕㅠㄷㅊ시", &["these keys are `check`", "these keys are `kubectl`"]);
}

#[test]
fn an_incomplete_command_is_completed() {
    check("next; labkit fault pause", &["Did you mean labkit next?", "labkit fault lists them"]);
}

#[test]
fn a_unit_can_be_a_word() {
    check("labkit clock +1 min; labkit clock 20초", &["1m2"]);
}

#[test]
fn the_clock_does_not_go_back() {
    check("labkit clock -20s", &["the clock only moves forward"]);
}

#[test]
fn an_answer_for_a_skipped_task_leads_back_to_it() {
    check("labkit next; labkit answer key /shop/menu", &["to retry that task, run labkit reset --task 1"]);
}

#[test]
fn a_key_that_does_not_exist_costs_no_try() {
    check("labkit answer key /shop/menus", &["etcd has no key `/shop/menus`", "did not count as a try"]);
}

#[test]
fn an_answer_says_what_it_waits_for() {
    check("labkit answer key /shop/menu/", &["not checked yet: this check waits for “Key a”"]);
}

#[test]
fn a_command_that_came_too_early_has_to_be_repeated() {
    check("etcdctl put b x; labkit next; labkit check", &["If you did it earlier, do it again."]);
}

#[test]
fn the_end_of_a_lab_leads_back_to_a_skipped_task() {
    for command in ["check", "hint"] {
        check(&format!("labkit next; etcdctl put b x; labkit {command}"), &["Task 1 is still unfinished."]);
    }
}
