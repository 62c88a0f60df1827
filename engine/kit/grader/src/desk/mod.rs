//! The desk: the instructor decides about a few submissions of a drafted assignment, and each decision changes its checks.
//!
//! - `order`: which submission to ask about. `view`: what the desk shows, with the files of `listing`. `page`: its HTML.
//! - `lab_files`: writes a decision into the lab. `check_list` edits the checks in `lab.yaml`.
//!
//! Invariants: a decision covers all differences of its submission. It replays no other submission, because the results
//! have all differences, whether they are checks or facts. Only the lab stores decisions, and it names no student.

mod check_list;
mod lab_files;
mod listing;
mod order;
pub mod page;
mod view;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use labkit_course::{Decision, FACTS_FILE, Facts, LabFolder, PART_OF, Ruling};
use labkit_gradebook::GradedLab;
use labkit_reports::report::{Deviation, Outcome, Work};
use labkit_screen::{Failure, cannot_read};
use labkit_text::{Language, Text, text};

use crate::deviations::{checks_of, ruling};
use crate::results::read_graded_labs;
pub use listing::{Listing, ListingLine};
pub use view::{Counts, DifferenceView, Standing, SubmissionView};

pub struct Desk {
    /// The folder of the lab, and that of its results.
    folder: PathBuf,
    results: PathBuf,
    title: Text,
    /// The lab's page, in Markdown.
    task: String,
    language: Language,
    facts: Facts,
    /// The ids of the checks in `lab.yaml`.
    checks: Vec<String>,
    class: Vec<(String, Work)>,
    /// The number of further submissions, on which the grader has failed.
    not_graded: usize,
    /// The student of each example that is not saved yet.
    new_examples: BTreeMap<String, String>,
}

/// Why a decision was not made.
#[derive(Debug)]
pub enum Refusal {
    /// An earlier decision says the opposite about a difference.
    Contradiction {
        example: String,
        difference: Text,
    },
    Other(Text),
}

impl Desk {
    /// Reads the results that `labkit grade` has written into `out` for the lab in `folder`.
    pub fn open(lab: &LabFolder, folder: &Path, out: &Path, language: Language) -> Result<Desk, Failure> {
        let facts = Desk::facts_of(lab)?.clone();
        let graded = read_graded_labs(out, &[]).map_err(|error| cannot_read(out, &error))?;
        let Some(GradedLab { class, folder: Some(results), .. }) =
            graded.into_iter().find(|graded| graded.class.lab == lab.name())
        else {
            return Err(Failure::failed(text!("{out} has no grades of this lab", out = out.display())));
        };
        let (current, others): (Vec<_>, Vec<_>) = class
            .submissions
            .into_iter()
            .partition(|graded| graded.outcome == Outcome::Graded && !graded.is_outdated);
        Ok(Desk {
            folder: folder.to_owned(),
            results,
            title: lab.lab.title.clone(),
            task: lab.readme_in(language).cloned().unwrap_or_default(),
            language,
            checks: checks_of(lab, &facts),
            facts,
            not_graded: others
                .iter()
                .filter(|graded| graded.outcome.is_pending() || graded.is_outdated)
                .count(),
            class: current.into_iter().filter_map(|graded| Some((graded.student, graded.work?))).collect(),
            new_examples: BTreeMap::new(),
        })
    }

    /// Fails for a lab that the desk cannot work with.
    pub fn facts_of(lab: &LabFolder) -> Result<&Facts, Failure> {
        lab.facts.as_ref().ok_or_else(|| {
            Failure::usage(text!(
                "the desk needs the file {FACTS_FILE}, which only a draft from a model solution has"
            ))
            .next("labkit new lab NAME --solution MODEL")
        })
    }

    /// The lab's page, in Markdown.
    pub fn task(&self) -> &str {
        &self.task
    }

    /// The example of the latest decision.
    pub fn last_example(&self) -> Option<&str> {
        self.facts.decisions.last().map(|decision| decision.example.as_str())
    }

    /// The examples of the decisions since the desk was opened, each with its student. The caller saves them at the end, because that
    /// takes replays.
    pub fn new_examples(&self) -> &BTreeMap<String, String> {
        &self.new_examples
    }

    /// Names an example for a message, by its student if that is known.
    pub fn name_of_example<'a>(&'a self, example: &'a str) -> &'a str {
        self.new_examples.get(example).map_or(example, String::as_str)
    }

    /// Says that the desk lacks some submissions.
    pub fn warning(&self) -> Option<Text> {
        let count = self.not_graded;
        (count > 0).then(|| text!("Submissions that labkit could not grade, and that are not shown here: {count}. The results name the causes."))
    }

    fn work_of(&self, student: &str) -> Option<&Work> {
        self.class.iter().find(|(id, _)| id == student).map(|(_, work)| work)
    }

    fn ruling(&self, deviation: &Deviation) -> Ruling<'_> {
        ruling(&self.facts, &self.checks, deviation)
    }

    /// Decides that a submission is right, whatever its differences. Returns what has changed.
    pub fn decide_right(&mut self, student: &str) -> Result<Vec<Text>, Refusal> {
        self.decide(student, &[])
    }

    /// Decides that these differences of a submission are mistakes, and that its others are not.
    pub fn decide_wrong(&mut self, student: &str, mistakes: &[String]) -> Result<Vec<Text>, Refusal> {
        let deviations = self.work_of(student).map_or(&[][..], |work| &work.deviations);
        if deviations.iter().any(|deviation| mistakes.contains(&deviation.id)) {
            return self.decide(student, mistakes);
        }
        let by_hand = text!("To mark it by hand, give {student} an override with `points` in the policy.");
        let reason =
            if deviations.iter().all(|deviation| matches!(self.ruling(deviation), Ruling::Accepted(_))) {
                text!("labkit sees no difference between this submission and a right one.")
            } else {
                text!("Mark each difference that is a mistake. If none is, labkit cannot see the mistake.")
            };
        Err(Refusal::Other(Text::joined([&reason, &by_hand], " ")))
    }

    fn decide(&mut self, student: &str, mistakes: &[String]) -> Result<Vec<Text>, Refusal> {
        let work = self
            .work_of(student)
            .ok_or_else(|| Refusal::Other(text!("{student} has no graded submission")))?;
        let mut facts = self.facts.clone();
        let group = if mistakes.is_empty() { "right" } else { "wrong" };
        let mut decision = Decision { example: self.free_example(group), ..Decision::default() };
        for deviation in &work.deviations {
            if mistakes.contains(&deviation.id) {
                decision.mistakes.push(deviation.id.clone());
                deviation.new_fact.iter().for_each(|fact| facts.define(fact.clone()));
            } else {
                decision.accepted.push(self.widest_acceptance(deviation).to_owned());
                decision.accepted.extend(deviation.consequences.iter().cloned());
            }
        }
        if let Some((earlier, id)) = facts.contradiction(&decision) {
            return Err(Refusal::Contradiction {
                example: earlier.example.clone(),
                difference: self.title_of(id),
            });
        }
        let example = decision.example.clone();
        facts.decisions.push(decision);
        let changes = self.store(facts, None).map_err(Refusal::Other)?;
        self.new_examples.insert(example, student.to_owned());
        Ok(changes)
    }

    /// Accepting an added field accepts it in all objects, unless it is a mistake in one.
    fn widest_acceptance<'a>(&self, deviation: &'a Deviation) -> &'a str {
        let whole = deviation.new_fact.as_ref().and_then(|fact| fact[PART_OF].as_str());
        let mut mistakes = self.facts.decisions.iter().flat_map(|decision| &decision.mistakes);
        match whole {
            Some(whole) if !mistakes.any(|mistake| self.facts.lineage(mistake).any(|id| id == whole)) => {
                whole
            }
            _ => &deviation.id,
        }
    }

    /// Takes a decision back, and deletes its example. Returns what has changed.
    pub fn withdraw(&mut self, example: &str) -> Result<Vec<Text>, Text> {
        let mut facts = self.facts.clone();
        if facts.decisions.extract_if(.., |decision| decision.example == example).count() == 0 {
            return Err(text!("there is no decision to take back"));
        }
        let changes = self.store(facts, Some(example))?;
        self.new_examples.remove(example);
        Ok(changes)
    }

    fn store(&mut self, facts: Facts, obsolete_example: Option<&str>) -> Result<Vec<Text>, Text> {
        let stored = lab_files::store(&self.folder, &self.facts, facts, obsolete_example, self.language)?;
        let earlier = std::mem::replace(&mut self.checks, stored.checks);
        self.facts = stored.facts;
        let added = self.checks.iter().filter(|id| !earlier.contains(id));
        let removed = earlier.iter().filter(|id| !self.checks.contains(id));
        let added = added.map(|id| text!("New check: {title}", title = self.title_of(id)));
        Ok(added
            .chain(removed.map(|id| text!("No longer a check: {title}", title = self.title_of(id))))
            .collect())
    }

    fn title_of(&self, id: &str) -> Text {
        let mut deviations = self.class.iter().flat_map(|(_, work)| &work.deviations);
        let of_fact = self.facts.find(id).and_then(|fact| serde_json::from_value(fact["title"].clone()).ok());
        of_fact
            .or_else(|| Some(deviations.find(|deviation| deviation.id == id)?.title.clone()))
            .unwrap_or_else(|| Text::plain(id))
    }

    fn free_example(&self, group: &str) -> String {
        let is_free = |example: &String| {
            !self.folder.join(example).exists()
                && self.facts.decisions.iter().all(|decision| decision.example != *example)
        };
        (1..).map(|number| format!("{group}/example-{number}")).find(is_free).expect("the numbers do not end")
    }
}
