//! Validates a task beyond its JSON schema: its faults, its hints, and how its checks are put together.

use labkit_checks::{Check, Ground, MAY_CHANGE, Task, Timing, TrialCheck};
use labkit_cluster::EtcdMembers;
use labkit_notation::document::{Part, list_of};
use labkit_run::{Validator, exclusive_fields};
use labkit_text::text;

use super::aliases::reads_present_state;
use super::references::{Role, validate_steps, validate_unique};
use crate::lab::Lab;

pub(super) fn validate_task(validator: &mut Validator<'_>, at: &str, task: &Task, lab: &Lab) {
    let mut ids = Vec::new();
    for (index, check) in task.checks.iter().enumerate() {
        if !check.id.is_empty() {
            ids.push((format!("{at}/checks/{index}/id"), check.id.as_str()));
        }
    }
    validate_unique(validator, &text!("check"), ids);
    validate_faults(validator, at, task, lab);
    validate_changes(validator, at, task);
    validate_hints(validator, at, task);
    for (index, check) in task.checks.iter().enumerate() {
        let at = format!("{at}/checks/{index}");
        validate_after(validator, &at, task, index, lab);
        validate_check(validator, &at, check, lab);
    }
    for (place, condition) in task.conditions() {
        validate_condition(validator, &format!("{at}/{place}"), condition, lab);
    }
}

fn check_ids(task: &Task) -> Vec<&str> {
    task.checks.iter().map(|check| check.id.as_str()).collect()
}

fn validate_faults(validator: &mut Validator<'_>, at: &str, task: &Task, lab: &Lab) {
    // Only the student's work or a command of the setup can add a member to etcd.
    let is_first = lab.tasks.first().is_some_and(|first| first.id == task.id);
    let has_commands = lab.setup_steps().any(|step| step.etcdctl.is_some() || step.node.is_some());
    for (index, fault) in task.faults.iter().enumerate() {
        let at = format!("{at}/faults/{index}");
        if fault.at.is_none() && fault.when.is_none() {
            let message =
                text!("the fault has no trigger; add a time such as `at: 3s`, or a condition with `when:`");
            validator.report(&at, message);
        }
        if let Some(when) = &fault.when {
            validator.condition(&format!("{at}/when"), when);
        }
        fault.validate_times(&at, validator);
        let may_have_joined = !is_first || has_commands || fault.when.is_some();
        let members = if may_have_joined { EtcdMembers::Unknown } else { EtcdMembers::OfSpec };
        fault.validate_target(&at, members, validator);
    }
}

/// Validates `mayChange` and `deletes`.
fn validate_changes(validator: &mut Validator<'_>, at: &str, task: &Task) {
    for (index, selection) in task.may_change.iter().flatten().enumerate() {
        let at = format!("{at}/mayChange/{index}");
        selection.validate(&at, validator);
        for path in &selection.fields {
            validator.field_path(&at, path, &selection.reference());
        }
    }
    for (index, selection) in task.deletes.iter().enumerate() {
        selection.validate(&format!("{at}/deletes/{index}"), validator);
    }
    if task.may_change.is_some() && check_ids(task).contains(&MAY_CHANGE) {
        let message = text!("`{name}` is a reserved name; choose another one", name = MAY_CHANGE);
        validator.report(&format!("{at}/mayChange"), message);
    }
}

fn validate_hints(validator: &mut Validator<'_>, at: &str, task: &Task) {
    let mut known = check_ids(task);
    if task.may_change.is_some() {
        known.push(MAY_CHANGE);
    }
    for (index, hint) in task.hints.iter().enumerate() {
        for (field, id) in [("afterFailed", &hint.after_failed), ("untilPassed", &hint.until_passed)] {
            if let Some(id) = id {
                validator.one_of(&format!("{at}/hints/{index}/{field}"), &text!("check"), id, &known);
            }
        }
    }
}

/// The `after` of the check with this index may name earlier checks of its task, and `task/check` of earlier tasks.
fn validate_after(validator: &mut Validator<'_>, at: &str, task: &Task, index: usize, lab: &Lab) {
    let checks = check_ids(task);
    for (number, id) in task.checks[index].after.iter().enumerate() {
        let pointer = format!("{at}/after/{number}");
        if id.contains('/') {
            let mut known = Vec::new();
            for earlier in lab.tasks.iter().take_while(|other| other.id != task.id) {
                known.extend(earlier.checks.iter().map(|check| format!("{}/{}", earlier.id, check.id)));
            }
            validator.one_of(&pointer, &text!("check"), id, &known);
        } else if !checks.contains(&id.as_str()) {
            validator.report_unknown(&pointer, Part::Value, &text!("check"), id, &checks);
        } else if !checks[..index].contains(&id.as_str()) {
            let message = text!("`{id}` is defined later; `after` can only refer to earlier checks");
            validator.report(&pointer, message);
        }
    }
}

/// Validates an entry of `needs` or `endsWith`.
fn validate_condition(validator: &mut Validator<'_>, at: &str, condition: &Check, lab: &Lab) {
    let has_actions = has_own_actions(condition) || has_part_with_actions(condition);
    if !reads_present_state(condition)
        || has_actions
        || condition.answer.is_some()
        || condition.timing() != Timing::AtTheEnd
    {
        validator.report(at, text!("this condition must be about the present state of the cluster"));
    }
    if condition.points > 0 || !condition.after.is_empty() || !condition.some.is_empty() {
        validator.report(at, text!("points, `after` and `some` belong to the task's `checks`"));
    }
    if condition.hint.is_none() && condition.up.is_none() {
        validator.report(at, text!("add a `hint` that says what is missing and how to get there"));
    }
    validate_check(validator, at, condition, lab);
}

fn validate_trial(validator: &mut Validator<'_>, at: &str, check: &Check, trial: &TrialCheck, lab: &Lab) {
    if check.timing() != Timing::AtTheEnd {
        validator.report(at, text!("a trial is evaluated once; give the time window to its own checks"));
    }
    let at = format!("{at}/trial");
    for (index, inner) in trial.checks.iter().enumerate() {
        let at = format!("{at}/checks/{index}");
        if let name @ ("trial" | "answer") = inner.verb_name() {
            validator.report(&format!("{at}/{name}"), text!("a trial cannot contain `{name}`"));
        } else if !inner.when.is_empty() || has_part_with_actions(inner) {
            validator.report(&at, text!("a trial cannot contain `{name}`", name = "when"));
        }
    }
    validate_trial_files(validator, &format!("{at}/files"), trial);
    if let Some(name) = &trial.program {
        validate_trial_program(validator, &format!("{at}/program"), name, trial);
    } else if trial.quiet || !trial.faults.is_empty() {
        validator.report(&at, text!("`faults` and `quiet` need `program`"));
    }
    validate_steps(validator, &format!("{at}/setup"), &trial.setup, lab, Role::Setup);
    validate_steps(validator, &format!("{at}/steps"), &trial.steps, lab, Role::Setup);
    validate_task(validator, &at, &Task { checks: trial.checks.clone(), ..Task::default() }, lab);
}

fn validate_trial_files(validator: &mut Validator<'_>, at: &str, trial: &TrialCheck) {
    let nodes = validator.node_names();
    for (index, file) in trial.files.iter().enumerate() {
        if trial.on != Some(Ground::Fresh) {
            validator.report(at, text!("a copy has all files; `files` needs `on: fresh`"));
        }
        validator.one_of(&format!("{at}/{index}/node"), &text!("node"), &file.node, &nodes);
    }
}

fn validate_trial_program(validator: &mut Validator<'_>, at: &str, name: &str, trial: &TrialCheck) {
    let programs = validator.programs.clone();
    validator.one_of(at, &text!("program"), name, &programs);
    if trial.on == Some(Ground::Copy) || !trial.files.is_empty() {
        validator.report(at, text!("the trial of a program gets only its source; remove `on` and `files`"));
    }
}

/// Validates the fields that say when a check is evaluated.
fn validate_timing(validator: &mut Validator<'_>, at: &str, check: &Check) {
    let timings = [
        ("eventually", check.eventually.is_some()),
        ("always", check.always.is_some()),
        ("never", check.never.is_some()),
        ("throughout", check.throughout.is_some()),
        ("sometime", check.sometime.is_some()),
    ];
    let set: Vec<&str> = timings.iter().filter(|(_, set)| *set).map(|(name, _)| *name).collect();
    if set.len() > 1 {
        let set = list_of(set.iter().copied());
        validator.report(at, text!("{set} are mutually exclusive"));
    }
    let is_about_moments = matches!(check.timing(), Timing::Never(_) | Timing::Throughout | Timing::Sometime);
    if check.at_rest.is_some() && (is_about_moments || check.answer.is_some() || check.trial.is_some()) {
        validator.report(
            &format!("{at}/atRest"),
            text!("`atRest` cannot be used with `answer`, `trial`, `never`, `sometime` or `throughout`"),
        );
    }
    if check.script.is_some()
        && let Some(timing) = set.first()
    {
        validator.report(&format!("{at}/{timing}"), exclusive_fields("script", timing));
    }
    if let Some(during) = &check.during {
        during.validate(&format!("{at}/while"), validator);
        if !matches!(check.timing(), Timing::Throughout | Timing::Sometime) {
            validator.report(
                &format!("{at}/while"),
                text!("`while` needs `sometime: task` or `throughout: task`"),
            );
        }
    }
}

fn validate_check(validator: &mut Validator<'_>, at: &str, check: &Check, lab: &Lab) {
    validate_timing(validator, at, check);
    let (name, verb) = check.verb();
    verb.validate(&format!("{at}/{name}"), validator);
    check.validate_says(at, validator);
    validate_when(validator, at, check, lab);
    for (index, part) in check.parts().iter().enumerate() {
        validate_part(validator, &format!("{at}/{name}/{index}"), part, lab);
    }
    if let Some(trial) = &check.trial {
        validate_trial(validator, at, check, trial, lab);
    }
    if check.live && check.answer.is_none() {
        let message = text!("`live` can only be used with an `answer` check");
        validator.report(&format!("{at}/live"), message);
    }
}

/// Validates a check in `all` or `any`, which is only a condition.
fn validate_part(validator: &mut Validator<'_>, at: &str, part: &Check, lab: &Lab) {
    let name = part.verb_name();
    let reads_history = !reads_present_state(part);
    if part.answer.is_some() || (reads_history && part.when.is_empty()) {
        validator.report(
            &format!("{at}/{name}"),
            text!("`{name}` needs a check of its own; refer to it with `after`"),
        );
    }
    let has_window = part.timing() != Timing::AtTheEnd && part.when.is_empty();
    if has_window || part.points > 0 || !part.after.is_empty() || part.hint.is_some() {
        validator.report(at, text!("points, `after`, a hint and a time window belong to the whole check"));
    }
    validate_check(validator, at, part, lab);
}

fn validate_when(validator: &mut Validator<'_>, at: &str, check: &Check, lab: &Lab) {
    if !check.when.is_empty()
        && (check.answer.is_some() || check.trial.is_some() || has_part_with_actions(check))
    {
        validator.report(&format!("{at}/when"), text!("a trial cannot contain a question or another trial"));
    }
    if has_part_with_actions(check) && !matches!(check.timing(), Timing::AtTheEnd | Timing::Eventually(_)) {
        validator.report(at, text!("a trial is evaluated once; give the time window to its own checks"));
    }
    let steps: Vec<_> = check.when.iter().map(|step| step.0.clone()).collect();
    validate_steps(validator, &format!("{at}/when"), &steps, lab, Role::Setup);
}

/// Whether a check runs steps or a script, instead of only observing.
fn has_own_actions(check: &Check) -> bool {
    check.trial.is_some() || check.script.is_some() || !check.when.is_empty()
}

/// Whether any check in `all` or `any`, at any depth, runs steps or a script.
fn has_part_with_actions(check: &Check) -> bool {
    check.parts().iter().any(|part| has_own_actions(part) || has_part_with_actions(part))
}
