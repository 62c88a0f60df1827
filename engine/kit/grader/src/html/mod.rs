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
pub(crate) mod player;
mod statistics;
mod students;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use labkit_reports::copies::Finding;
use labkit_text::{Language, Text};
use labkit_work::Release;
use serde_json::{Value, json};

use crate::gradebook::{Change, Gradebook, Review};
use crate::stored::write_together;

const TEMPLATES: [(&str, &str); 6] = [
    ("group", include_str!("templates/group.hbs")),
    ("groups", include_str!("templates/groups.hbs")),
    ("report", include_str!("templates/report.hbs")),
    ("histogram", include_str!("templates/histogram.hbs")),
    ("lab", include_str!("templates/lab.hbs")),
    ("student", include_str!("templates/student.hbs")),
];

/// The content of a report.
struct Page<'a> {
    gradebook: &'a Gradebook,
    /// For each lab.
    copies: Vec<Vec<Finding>>,
    reviews: Vec<Review>,
    language: Language,
}

impl Gradebook {
    /// Writes the report into a folder and returns its path. `course` is its title if there are several labs.
    pub fn write_report(
        &self,
        folder: &Path,
        course: &Text,
        changes: &[Change],
        language: Language,
    ) -> io::Result<PathBuf> {
        let path = folder.join("report.html");
        write_together(&[(path.clone(), self.to_html(course, changes, language).into_bytes())])?;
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
        let render = |name: &str, data: &Value| {
            templates.render(name, data).expect("the templates are checked by a test")
        };
        let students: String = page.students().map(|student| render("student", &student)).collect();
        let labs: Vec<Value> = (0..self.labs.len()).map(|index| page.lab(index)).collect();
        let title = if let [only] = &self.labs[..] { &only.class.title } else { course };
        let data = json!({
            "language": language.code(),
            "style": include_str!("templates/report.css"),
            "player": students.contains("<button").then(|| json!({"style": player::STYLE, "script": player::script(language)})),
            "title": page.localize(title),
            "release": Release::current().to_string(),
            "isCourse": page.is_course(),
            "overview": page.overview(),
            "warnings": self.warnings.iter().map(|warning| page.localize(warning).replace('`', "")).collect::<Vec<_>>(),
            "reviews": page.reviews(),
            "changes": page.changes(changes),
            "copies": page.copies(),
            "labs": labs,
            "students": students,
        });
        render("report", &data)
    }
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

    fn reviews(&self) -> Vec<Value> {
        let rows = self.gradebook.rows.iter().enumerate();
        let rows: BTreeMap<&String, Value> =
            rows.map(|(number, row)| (&row.student.id, students::label(number, row))).collect();
        let review = |review: &Review| {
            let lab = self.gradebook.labs.iter().find(|lab| lab.class.lab == review.lab);
            json!({
                "lab": lab.map(|lab| self.localize(&lab.class.title)),
                "students": review.students.iter().map(|id| &rows[id]).collect::<Vec<_>>(),
                "reason": students::shortened_to(&review.reason.replace('`', ""), Review::REASON_LENGTH_MAX),
                "command": review.command,
                "affectsGrade": review.affects_grade,
            })
        };
        self.reviews.iter().map(review).collect()
    }

    /// Returns the findings of all labs, with links to the rows of their students.
    fn copies(&self) -> Vec<Value> {
        let mut all = Vec::new();
        for (index, (lab, findings)) in self.gradebook.labs.iter().zip(&self.copies).enumerate() {
            let labels = self.labels(index);
            for finding in findings {
                let students: Vec<&Value> =
                    finding.students.iter().filter_map(|id| labels.get(id.as_str())).collect();
                let evidence: Vec<String> = finding
                    .evidence
                    .iter()
                    .map(|evidence| evidence.text().in_language(self.language))
                    .collect();
                all.push(json!({
                    "lab": self.localize(&lab.class.title),
                    "students": students,
                    "evidence": evidence,
                }));
            }
        }
        all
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
