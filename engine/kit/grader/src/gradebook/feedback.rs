//! The feedback for students: a page with the final grade and the failed checks, and for each lab a ZIP file with all
//! pages that its platform distributes in one upload.

use std::collections::BTreeMap;
use std::path::PathBuf;

use labkit_replay::report::other_version_warning;
use labkit_reports::report::{CheckReport, GradedSubmission, Outcome, Platform, Verdict};
use labkit_submission_files::kept::zipped;
use labkit_submission_files::names::PlatformName;
use labkit_text::{Language, Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::exports::PLATFORMS;
use super::{Grade, Gradebook, GradedLab, Row, Status};
use crate::result_paths::file_name;

/// The first is a web page. Canvas shows a file under the name of the student's upload, so it gets plain text.
const TEMPLATES: [(&str, &str); 2] = [
    ("page", include_str!("../html/templates/feedback.hbs")),
    ("text", include_str!("../html/templates/feedback-text.hbs")),
];

/// The contents of files, by path or by name.
type Files<N> = Vec<(N, Vec<u8>)>;

/// What a student reads about a grade.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Feedback {
    language: String,
    pub title: String,
    student: String,
    /// Such as `7 / 10`.
    pub score: String,
    /// How the score was computed.
    pub parts: Vec<String>,
    pub notes: Vec<String>,
    pub written: Vec<AnswerFeedback>,
    pub missed: Vec<CheckFeedback>,
    passed: Vec<CheckFeedback>,
    command: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct AnswerFeedback {
    pub question: String,
    answer: String,
    pub points: String,
    pub comment: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct CheckFeedback {
    pub title: String,
    pub points: String,
    expected: String,
    pub found: String,
    /// The finding as a terminal shows it. It takes the place of the two values.
    lines: Vec<String>,
    hint: Option<String>,
}

impl Gradebook {
    /// Returns each student's page, and the ZIP files by name. A grade that is pending has no feedback yet.
    pub(super) fn feedback(&self, language: Language) -> (Files<PathBuf>, Files<String>) {
        let pages = labkit_templates::templates(&TEMPLATES[..1], language);
        let mut texts = labkit_templates::templates(&TEMPLATES[1..], language);
        texts.register_escape_fn(handlebars::no_escape);
        let to_bytes = |rendered: Result<String, handlebars::RenderError>| {
            rendered.expect("the templates are checked by a test").into_bytes()
        };
        let mut files = Vec::new();
        let mut zips = Vec::new();
        for (index, lab) in self.labs.iter().enumerate() {
            let mut uploads: BTreeMap<(&str, String), Vec<&Row>> = BTreeMap::new();
            for row in self.rows.iter().filter(|row| row.grades[index].score.is_some()) {
                let Some(graded) = lab.submission(&row.grades[index]) else { continue };
                if let Some(folder) = &lab.folder {
                    let page = pages.render("page", &Feedback::of(lab, index, &[row], language));
                    let path = folder.join("feedback").join(file_name(&row.student.id) + ".html");
                    files.push((path, to_bytes(page)));
                }
                if let Some(name) = name_in_zip(graded) {
                    uploads.entry(name).or_default().push(row);
                }
            }
            for (platform, prefix) in PLATFORMS {
                let mut contents = BTreeMap::new();
                for ((_, name), rows) in uploads.iter().filter(|((uploaded_to, _), _)| *uploaded_to == prefix)
                {
                    let feedback = Feedback::of(lab, index, rows, language);
                    let rendered = match platform {
                        Platform::Canvas => texts.render("text", &feedback),
                        _ => pages.render("page", &feedback),
                    };
                    contents.insert(name.as_str(), to_bytes(rendered));
                }
                if !contents.is_empty() {
                    let entries =
                        contents.iter().map(|(name, content)| (*name, content.as_slice())).collect();
                    zips.push((format!("feedback/{prefix}-{}.zip", lab.class.lab), zipped(entries)));
                }
            }
        }
        (files, zips)
    }
}

/// Returns the platform's prefix, and the name under which it gives a file to the submission's authors.
fn name_in_zip(graded: &GradedSubmission) -> Option<(&'static str, String)> {
    let source = graded.source.as_ref()?;
    let (platform, prefix) =
        PLATFORMS.into_iter().find(|(platform, _)| source.platform == Some(*platform))?;
    let upload = source.upload.as_deref()?;
    let own_name = PlatformName::of_file(upload)?.file;
    let start = upload.strip_suffix(own_name)?;
    let name = match platform {
        Platform::Canvas => format!("{start}feedback.txt"),
        // Moodle reads this form in every version.
        Platform::Moodle => format!("{}_feedback.html", start.trim_end_matches('_')),
        _ if own_name.is_empty() => format!("{start}/feedback.html"),
        _ => format!("{start}feedback.html"),
    };
    Some((prefix, name))
}

impl Feedback {
    /// Describes the submission of one student or of a team. A team's page shows nothing that applies to only some members.
    pub(super) fn of(lab: &GradedLab, index: usize, rows: &[&Row], language: Language) -> Feedback {
        let grade = &rows[0].grades[index];
        let nothing = GradedSubmission::absent("", lab.class.points_max, Vec::new());
        let graded = lab.submission(grade).unwrap_or(&nothing);
        let mut score = grade.score.unwrap_or(0.0);
        let mut parts = lab.parts(grade);
        let mut most = lab.points_max();
        if rows.iter().any(|row| lab.parts(&row.grades[index]) != parts) {
            score = f64::from(graded.points);
            most = graded.points_max;
            parts = vec![text!(
                "These are the points of your team's checks. Your own grade is in the gradebook."
            )];
        }
        let name = |row: &&Row| {
            if row.student.name.is_empty() { row.student.id.clone() } else { row.student.name.clone() }
        };
        let answers = graded.work.iter().flat_map(|work| work.written.values());
        let written = grade.written.iter().zip(answers).map(|(mark, answer)| AnswerFeedback {
            question: answer.question.in_language(language),
            answer: answer.text.clone(),
            points: format!(
                "{}/{}",
                mark.points.map_or("–".to_owned(), |points| points.to_string()),
                mark.points_max
            ),
            comment: mark.comment.clone(),
        });
        let mut passed = Vec::new();
        let mut missed = Vec::new();
        let mut notes = Vec::new();
        if graded.outcome == Outcome::Graded {
            for (_, check) in graded.checks() {
                if !check.verdict.is_good() {
                    missed.push(CheckFeedback::of(check, language));
                } else if check.instructor_points.is_none() {
                    passed.push(CheckFeedback::of(check, language));
                }
            }
        } else {
            notes.clone_from(&graded.problems);
        }
        // After a correction of the lab, every student has this note, and it is meant for the instructor.
        let other_version = other_version_warning();
        let for_student = graded.notes(language).filter(|note| *note != other_version.for_language(language));
        notes.extend(for_student.map(str::to_owned));
        Feedback {
            language: language.code().to_owned(),
            title: lab.class.title.in_language(language),
            student: rows.iter().map(name).collect::<Vec<_>>().join(", "),
            score: format!("{score} / {most}"),
            parts: parts.iter().map(|part| part.in_language(language)).collect(),
            notes,
            written: written.collect(),
            missed,
            passed,
            command: format!("labkit run {} --submission submission.yaml", lab.class.lab),
        }
    }
}

const FINDING_COLUMNS: usize = 76;

impl CheckFeedback {
    fn of(check: &CheckReport, language: Language) -> CheckFeedback {
        let expected = if check.verdict == Verdict::Skipped { "" } else { check.expected_in(language) };
        let lines = check.finding.iter().flat_map(|finding| finding.lines(language, FINDING_COLUMNS));
        CheckFeedback {
            title: check.title.in_language(language),
            points: check.score(language),
            expected: expected.to_owned(),
            found: check.actual_in(language).to_owned(),
            lines: lines.map(|line| line.text()).collect(),
            hint: check.hint.as_ref().map(|hint| hint.in_language(language)),
        }
    }
}

impl GradedLab {
    /// Explains a score, in sentences.
    fn parts(&self, grade: &Grade) -> Vec<Text> {
        let mut parts = Vec::new();
        let graded = self.submission(grade);
        if let Some(graded) = graded {
            let points = graded.points;
            let most = graded.points_max;
            parts.push(text!("The checks earned {points} of {most} points."));
            parts.extend(self.class.instructor_points.map(|most| describe_written(grade, most)));
        }
        let percent = grade.penalty_percent;
        if percent > 0.0 {
            parts.push(describe_penalty(grade));
        }
        if let Some(choice) = graded.and_then(|graded| graded.choice.as_ref())
            && choice.written_penalties.values().any(|penalty| super::rounded(*penalty) != percent)
        {
            parts.push(text!("A written answer has the late penalty for the time at which it arrived."));
        }
        if grade.status == Status::Overridden {
            let score = grade.score.unwrap_or(0.0);
            parts.push(text!("Your instructor has set the grade to {score}."));
        }
        if let Some(reason) = &grade.reason {
            parts.push(text!("Your instructor's note: {reason}"));
        }
        if let Some(there) = &grade.kept_in_platform {
            parts.push(text!("The course's gradebook has another grade for you: {there}."));
        }
        parts
    }

    /// Explains a score in one line, for a platform's comment field.
    pub(super) fn comment(&self, grade: &Grade, language: Language) -> String {
        Text::joined(&self.parts(grade), " ").in_language(language)
    }
}

fn describe_written(grade: &Grade, most: u32) -> Text {
    let mut points = 0.0;
    for mark in &grade.written {
        match mark.points {
            Some(given) => points += given,
            None => return text!("The written answers are not fully marked yet."),
        }
    }
    text!("The written answers earned {points} of {most} points.")
}

fn describe_penalty(grade: &Grade) -> Text {
    let count = grade.days_late;
    let percent = grade.penalty_percent;
    if grade.is_penalty_estimated {
        return text!(
            "Canvas marks the submission as late. Without its time, it counts as one day late, which costs {percent}%. If that is wrong, tell your instructor."
        );
    }
    text!(
        "The submission was {count} day late, which costs {percent}%."
            | "The submission was {count} days late, which costs {percent}%."
    )
}
