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
    let mut exact = exact(live);
    let reference = observe(&mut exact, |exact| grade(&same_variants, exact, &trusted("recording", seed)));
    let differs_on = |lab: &LabFolder, submission: &Submission, seeds: &[u64]| {
        let differs =
            |seed: &u64| points(&grade(lab, submission, &trusted("recording", *seed))) != points(&reference);
        seeds.iter().copied().find(differs)
    };
    let timed = Submission { played: None, observed: BTreeMap::new(), ..exact.clone() };
    let untimed = |keeps_waits: bool| {
        let steps = timed.steps.iter().filter(|step| keeps_waits || step.fast_forward.is_none());
        Submission { steps: steps.map(|step| Step { at: None, ..step.clone() }).collect(), ..timed.clone() }
    };
    let chances: Vec<u64> = (1..).take(TRIALS).collect();
    let mut shortest = untimed(false);
    shortest.steps = shortest.steps.iter().filter(|step| !step.effects.are_none()).map(readable).collect();
    let mut simpler = [shortest, untimed(false), untimed(true), timed].into_iter();
    let simplest = simpler.find(|form| differs_on(&same_variants, form, &chances).is_none()).unwrap_or(exact);

    let (variants, seeds) = (lab.draw_variants(Seed(seed)).1, other_variants(lab, seed));
    let mut candidates = with_templates(&simplest, &variants).into_iter();
    let first = candidates.next().unwrap_or(simplest);
    let (mut submission, differs_on_seed) = match differs_on(lab, &first, &seeds) {
        None => (first, None),
        seed => candidates
            .find(|other| differs_on(lab, other, &seeds).is_none())
            .map_or((first, seed), |other| (other, None)),
    };
    let report = grade(lab, &submission, &trusted("recording", seed));
    submission.expect = Some(Expect { fails: report.failed() }).filter(|expect| !expect.fails.is_empty());
    Recorded { submission, report, differs_on_seed }
}

fn points(report: &Report) -> Vec<u32> {
    report.checks().map(|(_, check)| check.points).collect()
}

/// The live run with all that an exact replay needs, and without the details of the person who played it.
fn exact(live: &Submission) -> Submission {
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
    let own = Submission { played, observed: live.observed.clone(), ..Submission::new(&live.lab) };
    // The course's own submissions also run with other variants, where a step may have another outcome.
    let steps: Vec<Step> = live.steps.iter().map(|step| Step { outcome: None, ..step.clone() }).collect();
    let mut work = json!({"steps": with_last_programs(&steps), "answers": live.answers});
    for (pointer, _) in scalars(&work, "") {
        // In the course's own submissions, `${` would start a template.
        if let Some(Value::String(text)) = work.pointer_mut(&pointer) {
            *text = text.replace("${", "$${");
        }
    }
    with_work(&own, work).expect("only texts have changed")
}

/// Removes the versions of a program that a later one in the same task replaces.
fn with_last_programs(steps: &[Step]) -> Vec<&Step> {
    let mut seen = BTreeSet::new();
    let is_kept = |step: &&Step| {
        step.program
            .as_ref()
            .is_none_or(|program| seen.insert((step.task.clone(), step.after_task, program.name.clone())))
    };
    let mut kept: Vec<&Step> = steps.iter().rev().filter(is_kept).collect();
    kept.reverse();
    kept
}

/// Returns seeds whose variants differ from those of `seed` and from each other, the most different first.
fn other_variants(lab: &LabFolder, seed: u64) -> Vec<u64> {
    let values = |seed| labkit_course::variants::draw(&lab.lab.variants, lab.name(), Seed(seed));
    let own = values(seed);
    let mut others: Vec<_> = (1..=SEEDS_SEARCHED).map(|seed| (seed, values(seed))).collect();
    others.sort_by_key(|(_, other)| other.iter().filter(|(name, value)| own[*name] == **value).count());
    let mut seen = vec![own];
    others.retain(|(_, other)| {
        let is_new = !seen.contains(other);
        seen.push(other.clone());
        is_new
    });
    others.into_iter().take(TRIALS).map(|(seed, _)| seed).collect()
}

/// Returns the submission with templates in place of the variants' values. A value such as 2 may also occur by
/// coincidence, so the first result replaces all occurrences, the next ones all but one, and the last ones only one.
fn with_templates(submission: &Submission, variants: &BTreeMap<String, Value>) -> Vec<Submission> {
    let work = json!({"steps": submission.steps, "answers": submission.answers});
    let templated = |(pointer, value): (String, Value)| {
        let is_own_field =
            pointer.matches('/').count() == 3 && (pointer.ends_with("/task") || pointer.ends_with("/at"));
        let new = template(&value, variants).filter(|_| !is_own_field)?;
        Some((pointer, Value::from(new)))
    };
    let occurrences: Vec<(String, Value)> = scalars(&work, "").into_iter().filter_map(templated).collect();
    let replacing = |is_replaced: &dyn Fn(usize) -> bool| {
        let mut work = work.clone();
        for (_, (pointer, new)) in occurrences.iter().enumerate().filter(|(index, _)| is_replaced(*index)) {
            work.pointer_mut(pointer)?.clone_from(new);
        }
        with_work(submission, work)
    };
    let tested = || 0..occurrences.len().min(OCCURRENCES_MAX);
    let all_but_one = tested().map(|kept| replacing(&|index| index != kept));
    let only_one = tested().map(|replaced| replacing(&|index| index == replaced));
    [replacing(&|_| true)].into_iter().chain(all_but_one).chain(only_one).flatten().collect()
}

/// Returns a value with templates in place of the variants, if it contains any.
fn template(value: &Value, variants: &BTreeMap<String, Value>) -> Option<String> {
    let (known, text) = (template_values(variants), plain_text(value));
    if let Some(name) =
        variants.keys().flat_map(|name| template_names(name)).find(|name| known[name] == *value)
    {
        return Some(format!("${{{name}}}"));
    }
    let replace = |text: String, (name, value): (&String, &Value)| {
        let units = UNITS.iter().filter(|unit| unit.is_empty() || value.is_number());
        let value = plain_text(value);
        units.fold(text, |text, unit| {
            replace_word(&text, &format!("{value}{unit}"), &format!("${{{name}}}{unit}"))
        })
    };
    Some(variants.iter().fold(text.clone(), replace)).filter(|new| value.is_string() && *new != text)
}

/// Returns all values that are neither lists nor maps, with their JSON pointers. Programs are left out, because they have
/// no templates.
fn scalars(value: &Value, pointer: &str) -> Vec<(String, Value)> {
    let inside = |key: String, value: &Value| scalars(value, &format!("{pointer}/{key}"));
    match value {
        Value::Object(_) if pointer.matches('/').count() == 3 && pointer.ends_with("/program") => Vec::new(),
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
