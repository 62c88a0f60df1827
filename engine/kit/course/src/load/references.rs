//! Validates a whole file beyond its JSON schema: ids must be unique, and references to tasks and checks must be valid.
//! Each verb validates its own fields.

use std::collections::{BTreeMap, BTreeSet};

use labkit_checks::TrialCheck;
use labkit_notation::cel::VARIABLES;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, PROBLEMS_MAX, Part, list_of, suggestion};
use labkit_notation::objects::{CustomKinds, collect_custom_kinds};
use labkit_notation::template::{escaped, plain_text, with_escape_help};
use labkit_run::program_cases::{COMBINATIONS_MAX, GRADING_SEEDS};
use labkit_run::{DocumentKind, Validator};
use labkit_steps::{RequestTarget, Step};
use labkit_text::{Text, text};
use serde_json::Value;

use super::aliases;
use super::names::known_names;
use super::reader::LoadedFile;
use super::task_references::validate_task;
use super::{submitted_files, withheld};
use crate::availability::{release_time, solutions_time};
use crate::course::{Course, LabEntry};
use crate::drills::Cause;
use crate::kubeadm;
use crate::lab::{Lab, SubmissionRules};
use crate::submission::Submission;
use crate::variants::{Variant, is_template_of};

/// The verb that is allowed in every submission.
const ANSWER: &str = "answer";

/// The name in `${n}`, which a step replaces by a running number.
pub(super) const COUNTER: &str = "n";

/// The purpose of some steps, which decides what they may contain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    /// The lab runs them itself.
    Setup,
    Submission,
}

/// Reports duplicate sessions and labs, and invalid fields of entries.
pub(super) fn check_course(loaded: &LoadedFile<Course>) -> Vec<Diagnostic> {
    let mut problems = Vec::new();
    let mut seen = BTreeSet::new();
    let mut report = |pointer: String, message: Text| {
        problems.push(loaded.document.problem(&pointer, Part::Value, message));
    };
    for (session_index, session) in loaded.typed.sessions.iter().enumerate() {
        if !seen.insert(&session.id) {
            report(format!("/sessions/{session_index}/id"), text!("duplicate `{name}`", name = session.id));
        }
        for (index, entry) in session.pages.iter().enumerate() {
            if let Some(after) = &entry.after
                && session.labs.iter().all(|lab| lab.name() != LabEntry::new(after).name())
            {
                let help = suggestion(after, session.labs.iter().map(|lab| lab.lab.as_str()));
                let at = format!("/sessions/{session_index}/pages/{index}/after");
                report(at, text!("this session has no lab `{after}`; {help}"));
            }
        }
        for (index, entry) in session.labs.iter().enumerate() {
            let at = |field: &str| format!("/sessions/{session_index}/labs/{index}/{field}");
            if !seen.insert(&entry.lab) {
                report(at("lab"), text!("duplicate `{name}`", name = entry.lab));
            }
            if entry.built_in().is_none()
                && let Some(field) = entry.changed_field()
            {
                report(
                    at(field),
                    text!("`{field}` applies only to built-in labs; edit this lab's own files"),
                );
            }
            if release_time(entry.released.as_ref()).is_none() {
                let message = text!(
                    "`released` must be true, false, a date such as 2026-10-05, or a time with its offset such as 2026-10-05 09:00+09:00"
                );
                report(at("released"), message);
            }
            if solutions_time(entry.solutions.as_ref()).is_none() {
                report(at("solutions"), invalid_solutions());
            }
        }
    }
    if solutions_time(loaded.typed.solutions.as_ref()).is_none() {
        report("/solutions".to_owned(), invalid_solutions());
    }
    problems
}

fn invalid_solutions() -> Text {
    text!(
        "`solutions` must be never, always, a date such as 2026-10-05, or a time with its offset such as 2026-10-05 09:00+09:00"
    )
}

/// Validates a lab. `with_files` is the document including the files that its steps refer to.
pub(super) fn check_lab(loaded: &LoadedFile<Lab>, with_files: &Value, folder: &str) -> Vec<Diagnostic> {
    let lab = &loaded.typed;
    let mut validator = new_validator(&loaded.document, with_files, lab, DocumentKind::Lab);
    validate_lab(&mut validator, lab, with_files, folder);
    validator.problems
}

/// Validates a submission. `with_files` is the document including the files that its steps refer to.
pub(super) fn check_submission(
    loaded: &LoadedFile<Submission>,
    with_files: &Value,
    lab: &Lab,
) -> Vec<Diagnostic> {
    let submission = &loaded.typed;
    let mut validator = new_validator(&loaded.document, with_files, lab, DocumentKind::Submission);
    if submission.lab != lab.metadata.name {
        let theirs = &submission.lab;
        let ours = &lab.metadata.name;
        validator.report("/lab", text!("this submission is for the lab `{theirs}`, not for `{ours}`"));
    }
    validate_steps(&mut validator, "/steps", &submission.steps, lab, Role::Submission);
    for (index, run) in submission.earlier_runs().iter().enumerate() {
        let pointer = format!("/played/earlierRuns/{index}/steps");
        validate_steps(&mut validator, &pointer, &run.steps, lab, Role::Submission);
    }
    let answers = lab.answer_ids();
    for id in submission.answers.keys().filter(|id| !answers.contains(&id.as_str())) {
        let pointer = format!("/answers/{}", escaped(id));
        validator.report_unknown(&pointer, Part::Key, &text!("answer"), id, &answers);
    }
    let mut checks = Vec::new();
    for task in &lab.tasks {
        checks.extend(task.checks.iter().map(|check| format!("{}/{}", task.id, check.id)));
    }

    for (index, id) in submission.expect.iter().flat_map(|expect| &expect.fails).enumerate() {
        validator.one_of(&format!("/expect/fails/{index}"), &text!("check"), id, &checks);
    }
    validator.problems
}

/// Validates a cause of drills. Its repairs are submissions for the drills' lab.
pub(super) fn check_cause(loaded: &LoadedFile<Cause>, with_files: &Value, lab: &Lab) -> Vec<Diagnostic> {
    let Cause { breaking, repair, right, wrong, .. } = &loaded.typed;
    let broken = Lab { setup: [&lab.setup[..], breaking].concat(), ..lab.clone() };
    let mut validator = new_validator(&loaded.document, with_files, &broken, DocumentKind::Lab);
    validate_steps(&mut validator, "/break", breaking, lab, Role::Setup);
    validate_steps(&mut validator, "/repair", repair, lab, Role::Submission);
    for (field, named) in [("right", right), ("wrong", wrong)] {
        for (name, steps) in named {
            validate_steps(
                &mut validator,
                &format!("/{field}/{}", escaped(name)),
                steps,
                lab,
                Role::Submission,
            );
        }
    }
    validator.problems
}

/// Creates a validator for a document, which is the lab itself or a submission. `with_files` is its content including
/// the files that its steps refer to.
fn new_validator<'a>(
    document: &'a Document,
    with_files: &Value,
    lab: &Lab,
    kind: DocumentKind,
) -> Validator<'a> {
    Validator::new(document, known_names(lab), &lab.cluster, custom_kinds(lab, with_files), kind)
}

fn custom_kinds(lab: &Lab, document: &Value) -> CustomKinds {
    let mut custom = CustomKinds::default();
    let setup: Vec<&Step> = lab.setup_steps().collect();
    let setup = serde_json::to_value(setup).expect("steps are plain data");
    collect_custom_kinds(&setup, &mut custom);
    collect_custom_kinds(document, &mut custom);
    if lab.cluster.gateway_controller.is_some() {
        collect_custom_kinds(&Value::from(labkit_cluster::GATEWAY_DEFINITIONS), &mut custom);
    }
    custom
}

/// Reports the duplicates among some ids, each of which comes with its JSON pointer.
pub(super) fn validate_unique(validator: &mut Validator<'_>, what: &Text, ids: Vec<(String, &str)>) {
    let mut seen: BTreeMap<&str, String> = BTreeMap::new();
    for (pointer, id) in ids {
        if let Some(earlier) = seen.get(id) {
            let line = validator.document.problem(earlier, Part::Value, "").line;
            validator.report(&pointer, text!("duplicate {what} `{id}`; first defined on line {line}"));
        } else {
            seen.insert(id, pointer);
        }
    }
}

fn validate_lab(validator: &mut Validator<'_>, lab: &Lab, value: &Value, folder: &str) {
    let name = folder.rsplit('/').next().unwrap_or_default();
    if !name.is_empty() && name != lab.metadata.name {
        let called = &lab.metadata.name;
        validator
            .report("/metadata/name", text!("the lab name `{called}` must match the folder name `{name}`"));
    }
    for problem in kubeadm::in_lab::problems(&lab.cluster) {
        validator.report("/cluster/kubeadm", problem);
    }
    for problem in lab.cluster.problems() {
        validator.report(&format!("/cluster{}", problem.pointer), problem.message);
    }
    for (name, program) in &lab.cluster.programs {
        for kind in program.cached_kinds() {
            validator.kind(&format!("/cluster/programs/{}", escaped(name)), kind, None);
        }
    }
    if let Some(node) = &lab.terminal {
        validator.one_of("/terminal", &text!("node"), node, &validator.node_names());
    }
    validate_submission_rules(validator, lab);
    validate_variants(validator, lab);
    validate_combinations(validator, lab);
    validate_templates(validator, value, lab);
    validate_steps(validator, "/setup", &lab.setup, lab, Role::Setup);
    validate_steps(validator, "/submission/earlier", &lab.submission.earlier, lab, Role::Setup);
    validate_ids(validator, lab);
    for (index, task) in lab.tasks.iter().enumerate() {
        validate_steps(validator, &format!("/tasks/{index}/setup"), &task.setup, lab, Role::Setup);
        validate_task(validator, &format!("/tasks/{index}"), task, lab);
        aliases::validate(validator, &format!("/tasks/{index}"), task, &value["tasks"][index], lab);
        submitted_files::validate(validator, &format!("/tasks/{index}"), task, &value["tasks"][index]);
        withheld::validate(validator, &format!("/tasks/{index}"), task, &value["tasks"][index], lab);
    }
}

fn validate_ids(validator: &mut Validator<'_>, lab: &Lab) {
    let mut step_ids = Vec::new();
    for (index, step) in lab.setup.iter().enumerate() {
        if let Some(id) = &step.id {
            step_ids.push((format!("/setup/{index}/id"), id.as_str()));
        }
    }
    let mut task_ids = Vec::new();
    let mut fault_ids = Vec::new();
    for (task_index, task) in lab.tasks.iter().enumerate() {
        task_ids.push((format!("/tasks/{task_index}/id"), task.id.as_str()));
        for (index, fault) in task.faults.iter().enumerate() {
            fault_ids.push((format!("/tasks/{task_index}/faults/{index}/id"), fault.id.as_str()));
        }
    }
    validate_unique(validator, &text!("step"), step_ids);
    validate_unique(validator, &text!("task"), task_ids);
    validate_unique(validator, &text!("fault"), fault_ids);
}

fn validate_submission_rules(validator: &mut Validator<'_>, lab: &Lab) {
    let rules = &lab.submission;
    for (index, verb) in rules.allow.iter().enumerate() {
        validator.one_of(&format!("/submission/allow/{index}"), &text!("verb"), verb, Step::VERBS);
    }
    for (index, verb) in rules.forbid.iter().enumerate() {
        validator.one_of(
            &format!("/submission/forbid/{index}"),
            &text!("verb"),
            verb,
            &SubmissionRules::FORBIDDABLE,
        );
    }
}

fn validate_variants(validator: &mut Validator<'_>, lab: &Lab) {
    for (name, variant) in &lab.variants {
        validate_variant(validator, &format!("/variants/{}", escaped(name)), name, variant);
    }
    for (name, input) in &lab.inputs {
        let pointer = format!("/inputs/{}", escaped(name));
        if lab.variants.contains_key(name) {
            validator.report(&pointer, text!("duplicate `{name}`"));
        }
        // Each seed tries one choice, and so does the undisturbed run.
        let most = GRADING_SEEDS + 1;
        if input.choice.as_ref().is_some_and(|choices| choices.len() as u64 > most) {
            let message = text!("`{name}`: grading tries only {most} choices; use several inputs");
            validator.report(&pointer, message);
        }
        validate_variant(validator, &pointer, name, input);
    }
}

/// Validates the range and the name of a variant or an input.
fn validate_variant(validator: &mut Validator<'_>, pointer: &str, name: &str, variant: &Variant) {
    if variant.duration.is_some_and(|[low, high]| low > high)
        || variant.integer.is_some_and(|[low, high]| low > high)
        || variant.word.is_some_and(|[low, high]| low > high)
    {
        validator.report(pointer, text!("`{name}`: the minimum is greater than the maximum"));
    }
    if VARIABLES.contains(&name) || name == COUNTER {
        validator.report(pointer, text!("`{name}` is a reserved name; choose another one"));
    }
}

/// Validates the inputs that each trial names in `combine`.
fn validate_combinations(validator: &mut Validator<'_>, lab: &Lab) {
    for (task_index, task) in lab.tasks.iter().enumerate() {
        for (index, check) in task.checks.iter().enumerate() {
            let pointer = format!("/tasks/{task_index}/checks/{index}/trial/combine");
            let mut count: usize = 1;
            for name in check.trial.iter().flat_map(|trial| &trial.combine) {
                let Some(choices) = lab.inputs.get(name).and_then(|input| input.choice.as_ref()) else {
                    validator.report(&pointer, text!("`{name}` is not an input with a `choice`"));
                    continue;
                };
                validate_use_of_input(validator, &pointer, name, lab);
                count = count.saturating_mul(choices.len());
            }
            if count > COMBINATIONS_MAX {
                let problem = text!(
                    "these inputs have {count} combinations, but a trial tries at most {COMBINATIONS_MAX}"
                );
                validator.report(&pointer, problem);
            }
        }
    }
}

/// Validates all templates. Outside the setup steps, only variants are available.
fn validate_templates(validator: &mut Validator<'_>, value: &Value, lab: &Lab) {
    let mut found = Vec::new();
    labkit_notation::template::expressions(value, "", &mut found);
    for (pointer, expression) in &found {
        if let Some(name) = lab.inputs.keys().find(|name| is_template_of(expression, name)) {
            validate_use_of_input(validator, pointer, name, lab);
        }
    }
    for (pointer, expression) in found {
        if is_exempt_from_templates(&pointer) {
            continue;
        }
        if let Some(message) = template_mistake(validator, lab, &pointer, &expression)
            && validator.problems.len() < PROBLEMS_MAX
        {
            let problem = validator.document.problem(&pointer, Part::Value, message);
            validator.problems.push(with_escape_help(problem, &expression));
        }
    }
}

/// Returns the message for a template that uses a name which is unknown at its place.
fn template_mistake(validator: &Validator<'_>, lab: &Lab, pointer: &str, expression: &str) -> Option<Text> {
    let variants = &validator.names.variants;
    if variants.iter().any(|name| is_template_of(expression, name))
        || aliases::is_template_of_alias(lab, pointer, expression)
    {
        return None;
    }
    if !is_in_step(pointer) {
        let help = suggestion(expression, variants.iter().map(String::as_str));
        return Some(text!("unknown variant `{expression}`; {help}"));
    }
    if expression == COUNTER {
        return None;
    }
    validator.names.check_expression(expression, &[], &[])
}

/// Whether a pointer leads to the source of a program, or to a sentence of a check, which the check validates itself.
fn is_exempt_from_templates(pointer: &str) -> bool {
    match segments(pointer)[..] {
        [.., "checks" | "all" | "any", _, "says", _] | [.., "program", "source"] => true,
        [.., "checks" | "all" | "any", _, "says", _, field] => field != "when",
        _ => false,
    }
}

/// Whether a pointer leads into a step that the lab runs, where templates can have CEL expressions.
fn is_in_step(pointer: &str) -> bool {
    matches!(
        segments(pointer)[..],
        [_, "setup", ..]
            | [_, "tasks", _, "setup", ..]
            | [_, "tasks", _, "checks", _, "trial", "setup" | "steps", ..]
            | [_, "tasks", _, "checks", _, "when", ..]
            | [_, "tasks", _, "checks", _, "all" | "any", _, "when", ..]
    )
}

fn segments(pointer: &str) -> Vec<&str> {
    pointer.split('/').collect()
}

/// Returns the trial that a JSON pointer leads into.
fn trial_at<'a>(lab: &'a Lab, pointer: &str) -> Option<&'a TrialCheck> {
    let [_, "tasks", task, "checks", check, "trial", ..] = segments(pointer)[..] else { return None };
    let task = lab.tasks.get(task.parse::<usize>().ok()?)?;
    let check = task.checks.get(check.parse::<usize>().ok()?)?;
    check.trial.as_ref()
}

fn validate_use_of_input(validator: &mut Validator<'_>, pointer: &str, name: &str, lab: &Lab) {
    if trial_at(lab, pointer).is_none_or(|trial| trial.program.is_none()) {
        validator.report(pointer, text!("`{name}` is an input, so only the trial of a program can use it"));
    }
}

pub(super) fn validate_steps(
    validator: &mut Validator<'_>,
    pointer: &str,
    steps: &[Step],
    lab: &Lab,
    role: Role,
) {
    for (index, step) in steps.iter().enumerate() {
        let at = format!("{pointer}/{index}");
        let (name, verb) = step.verb();
        validate_only(validator, &at, step, lab);
        if role == Role::Submission {
            validate_submission_step(validator, &at, step, lab);
        } else if step.task.is_some() {
            validator.report(&format!("{at}/task"), text!("a setup step cannot belong to a task"));
        }
        if step.identity.is_some() && verb.request_target() != RequestTarget::ApiServer {
            let message = text!(
                "`as` cannot be used with `{name}`; it applies only to steps that correspond to kubectl commands"
            );
            validator.report(&format!("{at}/as"), message);
        }
        verb.validate(&format!("{at}/{name}"), step.context(), validator);
    }
}

/// Checks that `only` names variants, and values that they can have.
fn validate_only(validator: &mut Validator<'_>, at: &str, step: &Step, lab: &Lab) {
    for (name, values) in step.conditions() {
        let at = format!("{at}/only/{}", escaped(name));
        if lab.inputs.contains_key(name) {
            validate_use_of_input(validator, &at, name, lab);
        }
        let Some(variant) = lab.variants.get(name).or(lab.inputs.get(name)) else {
            let names: Vec<&str> = lab.variants.keys().chain(lab.inputs.keys()).map(String::as_str).collect();
            validator.report_unknown(&at, Part::Key, &text!("variant"), name, &names);
            continue;
        };
        let choices: Vec<String> = variant.choice.iter().flatten().map(plain_text).collect();
        if choices.is_empty() {
            continue;
        }
        for value in values.iter() {
            validator.one_of(&at, &text!("value"), value, &choices);
        }
    }
}

/// Checks that a step of a submission uses an allowed verb and an existing task.
fn validate_submission_step(validator: &mut Validator<'_>, at: &str, step: &Step, lab: &Lab) {
    let verb = step.verb_name();
    let allowed = lab.submission.allow.iter().map(String::as_str);
    let allowed: Vec<&str> = allowed.filter(|verb| *verb != ANSWER).chain([ANSWER]).collect();
    if step.script.is_some() {
        let message = text!("a submission cannot use the step `script`; use `node` or `kubectl`");
        validator.problems.push(validator.document.problem(&format!("{at}/{verb}"), Part::Key, message));
    } else if lab.submission.forbids(verb) || !step.is_allowed(&allowed) {
        let allowed = list_of(allowed);
        let message = text!("this lab does not allow `{verb}` in a submission; it allows {allowed}");
        validator.problems.push(validator.document.problem(&format!("{at}/{verb}"), Part::Key, message));
    }
    if let Some(task) = step.task.as_ref().filter(|task| lab.task(task).is_none()) {
        let tasks: Vec<&str> = lab.tasks.iter().map(|task| task.id.as_str()).collect();
        validator.report_unknown(&format!("{at}/task"), Part::Value, &text!("task"), task, &tasks);
    }
}
