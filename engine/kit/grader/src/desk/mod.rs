//! The desk: the instructor decides about a few submissions of a drafted assignment, and each decision changes its checks.
//!
//! - `order`: which submission to ask about. `view`: what the desk shows, with `listing` and `other_values`. `page`: its HTML.
//! - `decision`: what a decision covers. `lab_files` writes it into the lab, and `check_list` edits the checks in `lab.yaml`.
//!
//! Invariants: a decision covers all differences of its submission. It replays no other submission, because the results
//! have all differences, whether they are checks or facts. Only the lab stores decisions, and it names no student.

mod check_list;
mod decision;
mod lab_files;
mod listing;
mod order;
mod other_values;
pub mod page;
mod view;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use labkit_course::{FACTS_FILE, Facts, LabFolder, Ruling};
use labkit_gradebook::GradedLab;
use labkit_reports::report::{Deviation, Outcome, Work};
use labkit_screen::{Failure, cannot_read};
use labkit_text::{Language, Text, text};

use crate::deviations::{checks_of, ruling};
use crate::results::read_graded_labs;
pub use decision::Refusal;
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
        let mut class: Vec<(String, Work)> =
            current.into_iter().filter_map(|graded| Some((graded.student, graded.work?))).collect();
        other_values::add_to(&mut class);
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
            class,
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
}
