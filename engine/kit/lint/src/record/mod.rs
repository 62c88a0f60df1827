//! Turns the work in a live lab into one of the lab's own submissions. The result should hold for every seed, so it keeps
//! as little of the live run as possible, and refers to variants instead of their values. Grading decides what is needed.

mod readable;

use std::collections::{BTreeMap, BTreeSet};

use labkit_course::variants::{template_names, template_values};
use labkit_course::{Expect, LabFolder, Played, Submission};
use labkit_notation::template::{escaped, plain_text};
use labkit_replay::{grade, trusted};
use labkit_reports::report::Report;
use labkit_run::replace_word;
use labkit_sim::Seed;
use labkit_steps::Step;
use serde_json::{Value, json};

use crate::observed::observe;
pub use readable::readable;

/// Number of other seeds that a recording is graded with.
const TRIALS: usize = 3;
/// Number of seeds that are searched for other variants.
const SEEDS_SEARCHED: u64 = 100;
/// Maximum number of a variant's occurrences that are tested one by one.
const OCCURRENCES_MAX: usize = 12;
/// The units that may follow the value of a variant, as in `${cpu}m`.
const UNITS: [&str; 10] = ["", "m", "k", "M", "G", "Ki", "Mi", "Gi", "s", "h"];

/// A submission for `solution/`, `right/` or `wrong/`.
#[derive(Debug)]
pub struct Recorded {
    /// If it fails any checks, `expect` lists them.
    pub submission: Submission,
    /// The submission's report with the variants of the live lab.
    pub report: Report,
    /// A seed whose variants give the submission other points, if there is one.
    pub differs_on_seed: Option<u64>,
}

/// Converts the export of a live lab whose variants have this seed.
pub fn record(lab: &LabFolder, live: &Submission, seed: u64) -> Recorded {
    let same_variants = lab.with_variants_of(seed);
    let mut exact = exact_form(live);
    let reference = observe(&mut exact, |exact| grade(&same_variants, exact, &trusted("recording", seed)));
    let expected_points = points(&reference);

    let trial_seeds: Vec<u64> = (1..).take(TRIALS).collect();
    let simplest = simpler_forms(&exact)
        .into_iter()
        .find(|form| seed_with_other_points(&same_variants, form, &trial_seeds, &expected_points).is_none())
        .unwrap_or(exact);

    // The first candidate is kept unless another one gets the same points with all other variants.
    let (_, variants) = lab.draw_variants(Seed(seed));
    let other_seeds = other_variants(lab, seed);
    let differs_on =
        |candidate: &Submission| seed_with_other_points(lab, candidate, &other_seeds, &expected_points);
    let mut candidates = with_templates(&simplest, &variants).into_iter();
    let mut submission = candidates.next().unwrap_or(simplest);
    let mut differs_on_seed = differs_on(&submission);
    if differs_on_seed.is_some()
        && let Some(better) = candidates.find(|candidate| differs_on(candidate).is_none())
    {
        submission = better;
        differs_on_seed = None;
    }

    let report = grade(lab, &submission, &trusted("recording", seed));
    let fails = report.failed();
    submission.expect = if fails.is_empty() { None } else { Some(Expect { fails }) };
    Recorded { submission, report, differs_on_seed }
}

/// Returns forms of a recording that keep more and more of the live run: readable steps that change something, all steps,
/// also the fast-forwards, and also the times.
fn simpler_forms(exact: &Submission) -> [Submission; 4] {
    let timed = Submission { played: None, observed: BTreeMap::new(), ..exact.clone() };
    let mut untimed = timed.clone();
    for step in &mut untimed.steps {
        step.at = None;
    }
    let mut without_waits = untimed.clone();
    without_waits.steps.retain(|step| step.fast_forward.is_none());
    let changing = without_waits.steps.iter().filter(|step| !step.effects.are_none());
    let shortest = Submission { steps: changing.map(readable).collect(), ..without_waits.clone() };
    [shortest, without_waits, untimed, timed]
}

/// Returns the first seed on which a submission does not get the `expected` points for each check.
fn seed_with_other_points(
    lab: &LabFolder,
    submission: &Submission,
    seeds: &[u64],
    expected: &[u32],
) -> Option<u64> {
    seeds
        .iter()
        .copied()
        .find(|seed| points(&grade(lab, submission, &trusted("recording", *seed))) != expected)
}

fn points(report: &Report) -> Vec<u32> {
    report.checks().map(|(_, check)| check.points).collect()
}

/// The live run with all that an exact replay needs, and without the details of the person who played it.
fn exact_form(live: &Submission) -> Submission {
    let played = live.played.clone().map(
        |Played { chance, key_seed, date, boot, edition, winners, tasks, .. }| Played {
            chance,
            key_seed,
            date,
            boot,
            edition,
            winners,
            tasks,
            ..Played::default()
        },
    );
    let without_work = Submission {
        played,
        observed: live.observed.clone(),
        files: live.files.clone(),
        ..Submission::new(&live.lab)
    };
    // The course's own submissions also run with other variants, where a step may have another outcome.
    let steps: Vec<Step> = live.steps.iter().map(|step| Step { outcome: None, ..step.clone() }).collect();
    let mut work = json!({"steps": with_last_programs(&steps), "answers": live.answers});
    for (pointer, _) in scalars(&work, "") {
        // In the course's own submissions, `${` would start a template.
        if let Some(Value::String(text)) = work.pointer_mut(&pointer) {
            *text = text.replace("${", "$${");
        }
    }
    with_work(&without_work, work).expect("only texts have changed")
}

/// Removes the versions of a program that a later one in the same task replaces.
fn with_last_programs(steps: &[Step]) -> Vec<&Step> {
    let mut seen = BTreeSet::new();
    let mut kept = Vec::new();
    for step in steps.iter().rev() {
        if let Some(program) = &step.program {
            let is_last_version = seen.insert((&step.task, step.after_task, &program.name));
            if !is_last_version {
                continue;
            }
        }
        kept.push(step);
    }
    kept.reverse();
    kept
}

/// Returns seeds whose variants differ from those of `seed` and from each other, the most different first.
fn other_variants(lab: &LabFolder, seed: u64) -> Vec<u64> {
    let values = |seed| labkit_course::variants::draw(&lab.lab.variants, lab.name(), Seed(seed));
    let recorded = values(seed);
    let mut others: Vec<_> = (1..=SEEDS_SEARCHED).map(|seed| (seed, values(seed))).collect();
    others.sort_by_key(|(_, other)| other.iter().filter(|(name, value)| recorded[*name] == **value).count());

    let mut seen = vec![recorded];
    let mut seeds = Vec::new();
    for (seed, variants) in others {
        if seeds.len() < TRIALS && !seen.contains(&variants) {
            seen.push(variants);
            seeds.push(seed);
        }
    }
    seeds
}

/// Returns the submission with templates in place of the variants' values. A value such as 2 may also occur by
/// coincidence, so the first result replaces all occurrences, the next ones all but one, and the last ones only one.
fn with_templates(submission: &Submission, variants: &BTreeMap<String, Value>) -> Vec<Submission> {
    let work = json!({"steps": submission.steps, "answers": submission.answers});
    let mut occurrences = Vec::new();
    for (pointer, value) in scalars(&work, "") {
        let is_task_or_time = is_field_of_step(&pointer, "task") || is_field_of_step(&pointer, "at");
        if !is_task_or_time && let Some(templated) = template(&value, variants) {
            occurrences.push((pointer, Value::from(templated)));
        }
    }
    let replacing = |is_replaced: &dyn Fn(usize) -> bool| {
        let mut work = work.clone();
        for (index, (pointer, templated)) in occurrences.iter().enumerate() {
            if is_replaced(index) {
                work.pointer_mut(pointer)?.clone_from(templated);
            }
        }
        with_work(submission, work)
    };

    let tested_count = occurrences.len().min(OCCURRENCES_MAX);
    let mut candidates = Vec::new();
    candidates.extend(replacing(&|_| true));
    for kept in 0..tested_count {
        candidates.extend(replacing(&|index| index != kept));
    }
    for replaced in 0..tested_count {
        candidates.extend(replacing(&|index| index == replaced));
    }
    candidates
}

/// Whether a JSON pointer has the form `/steps/0/FIELD`.
fn is_field_of_step(pointer: &str, field: &str) -> bool {
    pointer.matches('/').count() == 3 && pointer.rsplit('/').next() == Some(field)
}

/// Returns a value with templates in place of the variants, if it contains any.
fn template(value: &Value, variants: &BTreeMap<String, Value>) -> Option<String> {
    let known = template_values(variants);
    let mut names = variants.keys().flat_map(|name| template_names(name));
    if let Some(name) = names.find(|name| known[name] == *value) {
        return Some(format!("${{{name}}}"));
    }

    // A text may also have variants among its words.
    if !value.is_string() {
        return None;
    }
    let original = plain_text(value);
    let mut text = original.clone();
    for (name, variant) in variants {
        let units: &[&str] = if variant.is_number() { &UNITS } else { &[""] };
        let word = plain_text(variant);
        for unit in units {
            text = replace_word(&text, &format!("{word}{unit}"), &format!("${{{name}}}{unit}"));
        }
    }
    (text != original).then_some(text)
}

/// Returns all values that are neither lists nor maps, with their JSON pointers. Programs are left out, because they have
/// no templates.
fn scalars(value: &Value, pointer: &str) -> Vec<(String, Value)> {
    let inside = |key: String, value: &Value| scalars(value, &format!("{pointer}/{key}"));
    match value {
        Value::Object(_) if is_field_of_step(pointer, "program") => Vec::new(),
        Value::Object(fields) => {
            fields.iter().flat_map(|(name, field)| inside(escaped(name), field)).collect()
        }
        Value::Array(items) => {
            items.iter().enumerate().flat_map(|(index, item)| inside(index.to_string(), item)).collect()
        }
        scalar => vec![(pointer.to_owned(), scalar.clone())],
    }
}

/// Replaces the steps and answers. Returns `None` if a template stands where a step needs a number or a duration.
fn with_work(submission: &Submission, mut work: Value) -> Option<Submission> {
    let steps = serde_json::from_value(work["steps"].take()).ok()?;
    let answers = serde_json::from_value(work["answers"].take()).ok()?;
    Some(Submission { steps, answers, ..submission.clone() })
}
