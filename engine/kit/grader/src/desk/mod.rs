//! The desk: the instructor decides about a few submissions of a drafted assignment, and each decision changes its checks.
//!
//! - `order`: which submission to ask about. `view`: what the desk shows, with `listing` and `other_values`. `page`: its HTML.
//! - `decision`: what a decision covers. `lab_files` writes it into the lab, and `check_list` edits the checks in `lab.yaml`.
//! - `marks`: the marks by hand, which any lab can get. `action`: decisions and marks, as the hosts ask for them.
//! - `examples`: keeps the submissions of the decisions. `recorded`: work that has steps instead of manifests.
//!
//! Invariants: a decision covers all differences of its submission. It replays no other submission, because the results
//! have all differences, whether they are checks or facts. Only the lab stores decisions, and it names no student.
//! Marks belong to students, so they are stored with the results.

mod action;
mod check_list;
mod decision;
mod examples;
mod lab_files;
mod listing;
mod marks;
mod order;
mod other_values;
pub mod page;
mod recorded;
mod view;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use labkit_course::page::{Page, Reader, without_title};
use labkit_course::{Facts, LabFolder, Ruling};
use labkit_gradebook::GradedLab;
use labkit_reports::report::{Deviation, GradedSubmission, Outcome, Work};
use labkit_screen::{Failure, cannot_read};
use labkit_text::{Language, Text, text};
use labkit_work::EntryId;

use crate::deviations::{checks_of, ruling};
use crate::results::{ResultsFolder, read_graded_labs};
pub use action::{Action, Done, Leaving};
pub use decision::Refusal;
pub use examples::UnsavedExample;
pub use listing::{Listing, ListingLine};
use marks::HandMarks;
pub use marks::{ItemView, MarkEdit, Reach, RubricView};
pub use view::{Counts, DifferenceView, Standing, SubmissionView};

pub struct Desk {
    /// As it was when the desk was opened.
    lab: LabFolder,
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
    /// The version that counts, for each student whose work has a history.
    versions: BTreeMap<String, EntryId>,
    marks: HandMarks,
    /// The number of further submissions, on which the grader has failed.
    not_graded: usize,
    /// The student of each example that is not saved yet.
    new_examples: BTreeMap<String, String>,
}

impl Desk {
    /// Reads the results that `labkit grade` has written into `out` for the lab in `folder`. A built-in lab has no folder.
    pub fn open(
        lab: &LabFolder,
        folder: Option<&Path>,
        out: &Path,
        language: Language,
    ) -> Result<Desk, Failure> {
        let folder = Desk::folder_of(lab, folder)?;
        let facts = lab.facts.clone().unwrap_or_default();
        let unreadable = |error| cannot_read(out, &error);
        let graded =
            read_graded_labs(&ResultsFolder::expected(out, lab.name(), true), &[]).map_err(unreadable)?;
        let Some(GradedLab { class, folder: Some(results), .. }) =
            graded.into_iter().find(|graded| graded.class.lab == lab.name())
        else {
            return Err(Failure::failed(text!("{out} has no grades of this lab", out = out.display())));
        };
        let (current, others): (Vec<_>, Vec<_>) = class
            .submissions
            .into_iter()
            .partition(|graded| graded.outcome == Outcome::Graded && !graded.is_outdated);
        let version =
            |graded: &GradedSubmission| Some((graded.student.clone(), graded.choice.as_ref()?.version?));
        let versions = current.iter().filter_map(version).collect();
        let mut class = Vec::new();
        let mut checks = checks_of(lab, &facts);
        for mut graded in current {
            let Some(mut work) = graded.work.take() else { continue };
            // Without facts, the differences of a submission are its failed checks, which need no decision.
            if lab.facts.is_none() {
                work.deviations = failed_checks(&graded);
                checks = graded.checks().map(|(task, check)| check.qualified_id(task)).collect();
            }
            class.push((graded.student, work));
        }
        let mut new_examples = BTreeMap::new();
        for UnsavedExample { name, student, .. } in UnsavedExample::in_results(&results) {
            if facts.decisions.iter().any(|decision| decision.example == name) {
                new_examples.insert(name, student);
            }
        }
        other_values::add_to(&mut class);
        Ok(Desk {
            lab: lab.clone(),
            folder,
            results,
            title: lab.lab.title.clone(),
            task: lab.readme_in(language).map(|page| prose_of(page)).unwrap_or_default(),
            language,
            checks,
            facts,
            not_graded: others
                .iter()
                .filter(|graded| graded.outcome.is_pending() || graded.is_outdated)
                .count(),
            class,
            versions,
            marks: HandMarks::read(lab.name(), out).map_err(unreadable)?,
            new_examples,
        })
    }

    /// Returns the folder that decisions change, or fails if a lab with facts has none. That of another lab is not used.
    pub fn folder_of(lab: &LabFolder, folder: Option<&Path>) -> Result<PathBuf, Failure> {
        if lab.facts.is_some() && folder.is_none() {
            let name = lab.name();
            return Err(Failure::usage(text!("{name} is a built-in lab, whose files cannot be changed")));
        }
        Ok(folder.map(Path::to_owned).unwrap_or_default())
    }

    /// Whether the lab was drafted from a solution. At the desk of any other lab, the instructor only marks by hand.
    pub fn has_facts(&self) -> bool {
        self.lab.facts.is_some()
    }

    /// The lab's page, in Markdown.
    pub fn task(&self) -> &str {
        &self.task
    }

    /// The example of the latest decision.
    pub fn last_example(&self) -> Option<&str> {
        self.facts.decisions.last().map(|decision| decision.example.as_str())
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

fn failed_checks(graded: &GradedSubmission) -> Vec<Deviation> {
    let mut deviations = Vec::new();
    for (task, check) in graded.checks().filter(|(_, check)| check.has_failed()) {
        deviations.push(Deviation {
            id: check.qualified_id(task),
            title: check.title.clone(),
            finding: check.finding.clone(),
            ..Deviation::default()
        });
    }
    deviations
}

/// Returns a page without its title and its directives.
fn prose_of(page: &str) -> String {
    let blocks = Page::parse(page).blocks_for(Reader::Terminal { commands: true });
    let prose = without_title(&blocks).iter().filter(|block| block.directive().is_none());
    prose.map(|block| &*block.source).collect()
}
