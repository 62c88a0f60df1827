//! The instructor's report: one HTML file without links to other files.
//!
//! - [`statistics`]: the distribution of the scores, and the hard checks and wrong answers of a lab.
//! - [`groups`]: the findings of a lab, the differences from its solution, and the changed grades.
//! - [`students`]: each student's verdicts and steps.
//! - [`player`]: the picture of each student's run.
//!
//! Invariants: all text reaches the page through a template, which escapes it. The steps and pictures in a report have a fixed total
//! size, whatever the number of submissions.

mod groups;
pub mod player;
mod statistics;
mod students;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use handlebars::Handlebars;
use labkit_reports::copies::Finding;
use labkit_text::{Language, Text};
use labkit_work::Release;
use serde::Serialize;

use crate::gradebook::{Change, Gradebook, Review};
use crate::output::Output;
use groups::ChangeView;
use player::Player;
use statistics::{LabView, OverviewView};
use students::{StudentLink, shortened_to};

/// Stands in place of a score or a mean that does not exist.
const NO_NUMBER: &str = "–";

const TEMPLATES: [(&str, &str); 6] = [
    ("group", include_str!("templates/group.hbs")),
    ("groups", include_str!("templates/groups.hbs")),
    ("report", include_str!("templates/report.hbs")),
    ("histogram", include_str!("templates/histogram.hbs")),
    ("lab", include_str!("templates/lab.hbs")),
    ("student", include_str!("templates/student.hbs")),
];

/// The sources from which the data of the templates is prepared.
struct Page<'a> {
    gradebook: &'a Gradebook,
    /// The possible copies in each lab.
    copies: Vec<Vec<Finding>>,
    reviews: Vec<Review>,
    language: Language,
}

/// The data of `report.hbs`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ReportView<'a> {
    language: &'a str,
    style: &'static str,
    /// `None` if no student's run can be played.
    player: Option<Player>,
    title: &'a str,
    release: String,
    is_course: bool,
    overview: OverviewView,
    warnings: Vec<String>,
    reviews: Vec<ReviewView<'a>>,
    changes: Vec<ChangeView<'a>>,
    copies: Vec<CopyView<'a>>,
    labs: Vec<LabView<'a>>,
    /// The rows of the students, as HTML.
    students: String,
}

/// A reason why the instructor should look at some grades.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ReviewView<'a> {
    lab: &'a str,
    students: Vec<StudentLink<'a>>,
    reason: String,
    details: &'a [String],
    commands: Vec<&'a str>,
    affects_grade: bool,
}

/// Submissions that may be copies.
#[derive(Serialize)]
struct CopyView<'a> {
    lab: &'a str,
    students: Vec<StudentLink<'a>>,
    evidence: Vec<String>,
}

impl Gradebook {
    /// Writes the report into a folder and returns its path. `course` is its title if there are several labs.
    pub fn write_report(
        &self,
        output: &Output,
        folder: &Path,
        course: &Text,
        changes: &[Change],
        language: Language,
    ) -> io::Result<PathBuf> {
        let path = folder.join("report.html");
        output.write(
            folder,
            vec![(path.clone(), Some(self.to_html(course, changes, language).into_bytes()))],
        )?;
        Ok(path)
    }

    fn to_html(&self, course: &Text, changes: &[Change], language: Language) -> String {
        let page = Page {
            gradebook: self,
            copies: self.labs.iter().map(|lab| lab.class.copies()).collect(),
            reviews: self.reviews(language),
            language,
        };
        let templates = labkit_templates::templates(&TEMPLATES, language);
        let students: String =
            page.students().map(|student| render(&templates, "student", &student)).collect();
        let title = if let [only] = &self.labs[..] { &only.class.title } else { course };
        // The only button in a student's row is the one that plays the run.
        let has_pictures = students.contains("<button");
        let report = ReportView {
            language: language.code(),
            style: include_str!("templates/report.css"),
            player: has_pictures.then(|| Player::new(language)),
            title: page.localize(title),
            release: Release::current().to_string(),
            is_course: page.is_course(),
            overview: page.overview(),
            warnings: self.warnings.iter().map(|warning| page.localize(warning).replace('`', "")).collect(),
            reviews: page.reviews(),
            changes: changes.iter().map(|change| page.change(change)).collect(),
            copies: page.copies(),
            labs: (0..self.labs.len()).map(|index| page.lab(index)).collect(),
            students,
        };
        render(&templates, "report", &report)
    }
}

fn render(templates: &Handlebars<'_>, name: &str, data: &impl Serialize) -> String {
    templates.render(name, data).expect("the templates are checked by a test")
}

impl Page<'_> {
    fn is_course(&self) -> bool {
        self.gradebook.labs.len() > 1
    }

    fn localize<'t>(&self, text: &'t Text) -> &'t str {
        text.for_language(self.language)
    }

    /// Returns the students whose work in a lab needs a person, for any reason.
    fn flagged(&self, lab: usize) -> BTreeSet<&str> {
        let class = &self.gradebook.labs[lab].class;
        // A note that most students share is listed once, and marks none of them.
        let shared = class.shared_notes(self.language);
        let is_personal =
            |review: &&Review| review.lab == class.lab && !shared.contains_key(review.reason.as_str());
        let reviews = self.reviews.iter().filter(is_personal);
        let copies = self.copies[lab].iter().flat_map(|finding| &finding.students);
        reviews.flat_map(|review| &review.students).chain(copies).map(String::as_str).collect()
    }

    fn reviews(&self) -> Vec<ReviewView<'_>> {
        let mut links = BTreeMap::new();
        for (number, row) in self.gradebook.rows.iter().enumerate() {
            links.insert(&row.student.id, StudentLink::new(number, &row.student));
        }
        let mut views = Vec::new();
        for review in &self.reviews {
            let lab = self.gradebook.labs.iter().find(|lab| lab.class.lab == review.lab);
            views.push(ReviewView {
                lab: lab.map_or(&review.lab, |lab| self.localize(&lab.class.title)),
                students: review.students.iter().map(|id| links[id]).collect(),
                reason: shortened_to(&review.reason.replace('`', ""), Review::REASON_LENGTH_MAX),
                details: &review.details,
                commands: review.command.iter().flat_map(|commands| commands.lines()).collect(),
                affects_grade: review.affects_grade,
            });
        }
        views
    }

    /// Returns the possible copies in all labs, with links to the rows of their students.
    fn copies(&self) -> Vec<CopyView<'_>> {
        let mut views = Vec::new();
        for (index, (lab, findings)) in self.gradebook.labs.iter().zip(&self.copies).enumerate() {
            let links = self.student_links(index);
            for finding in findings {
                let students = finding.students.iter().filter_map(|id| links.get(id.as_str()));
                let evidence = finding.evidence.iter().map(|item| item.text().in_language(self.language));
                views.push(CopyView {
                    lab: self.localize(&lab.class.title),
                    students: students.copied().collect(),
                    evidence: evidence.collect(),
                });
            }
        }
        views
    }
}

/// Returns a share in whole percent.
fn percent(part: f64, whole: f64) -> u32 {
    if whole > 0.0 { (part * 100.0 / whole).round().clamp(0.0, 100.0) as u32 } else { 0 }
}

/// Formats a number with at most one decimal.
fn decimal(number: f64) -> String {
    ((number * 10.0).round() / 10.0).to_string()
}
