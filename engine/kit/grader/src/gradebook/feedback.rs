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
        let render = |feedback: &Feedback, as_text: bool| {
            let rendered =
                if as_text { texts.render("text", feedback) } else { pages.render("page", feedback) };
            rendered.expect("the templates are checked by a test").into_bytes()
        };
        let mut files = Vec::new();
        let mut zips = Vec::new();
        for (index, lab) in self.labs.iter().enumerate() {
            let mut uploads: BTreeMap<(&str, String), Vec<&Row>> = BTreeMap::new();
            for row in self.rows.iter().filter(|row| row.grades[index].score.is_some()) {
                let Some(graded) = lab.submission(&row.grades[index]) else { continue };
                let page = render(&Feedback::of(lab, index, &[row], language), false);
                files.extend(lab.folder.iter().map(|folder| {
                    (folder.join("feedback").join(file_name(&row.student.id) + ".html"), page.clone())
                }));
                if let Some(name) = name_in_zip(graded) {
                    uploads.entry(name).or_default().push(row);
                }
            }
            for (platform, prefix) in PLATFORMS {
                let own = uploads.iter().filter(|((own, _), _)| *own == prefix);
                let own = own.map(|((_, name), rows)| {
                    (name, render(&Feedback::of(lab, index, rows, language), platform == Platform::Canvas))
                });
                let own: Vec<(&String, Vec<u8>)> = own.collect();
                let entries = own.iter().map(|(name, content)| (name.as_str(), content.as_slice()));
                zips.extend((!own.is_empty()).then(|| {
                    (format!("feedback/{prefix}-{}.zip", lab.class.lab), zipped(entries.collect()))
                }));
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
            (score, most) = (f64::from(graded.points), graded.points_max);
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
        let checks = graded.checks().map(|(_, check)| check).filter(|_| graded.outcome == Outcome::Graded);
        let checks = checks.filter(|check| check.instructor_points.is_none() || !check.verdict.is_good());
        let (passed, missed): (Vec<_>, Vec<_>) = checks.partition(|check| check.verdict.is_good());
        let refusals =
            graded.problems.iter().filter(|_| graded.outcome != Outcome::Graded).map(String::as_str);
        // After a correction of the lab, every student has this note, and it is meant for the instructor.
        let other_version = other_version_warning();
        let notes = graded.notes(language).filter(|note| *note != other_version.for_language(language));
        Feedback {
            language: language.code().to_owned(),
            title: lab.class.title.in_language(language),
            student: rows.iter().map(name).collect::<Vec<_>>().join(", "),
            score: format!("{score} / {most}"),
            parts: parts.iter().map(|part| part.in_language(language)).collect(),
            notes: refusals.chain(notes).map(str::to_owned).collect(),
            written: written.collect(),
            missed: missed.into_iter().map(|check| CheckFeedback::of(check, language)).collect(),
            passed: passed.into_iter().map(|check| CheckFeedback::of(check, language)).collect(),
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
        let checks = self.submission(grade).map(|graded| {
            let points = graded.points;
            let most = graded.points_max;
            text!("The checks earned {points} of {most} points.")
        });
        let written = self.class.instructor_points.filter(|_| checks.is_some()).map(|most| {
            if grade.written.iter().any(|mark| mark.points.is_none()) {
                return text!("The written answers are not fully marked yet.");
            }
            let points =
                grade.written.iter().filter_map(|mark| mark.points).fold(0.0, |sum, points| sum + points);
            text!("The written answers earned {points} of {most} points.")
        });
        let count = grade.days_late;
        let percent = grade.penalty_percent;
        let score = grade.score.unwrap_or(0.0);
        let late = (percent > 0.0).then(|| {
            if grade.is_penalty_estimated {
                return text!("Canvas marks the submission as late. Without its time, it counts as one day late, which costs {percent}%. If that is wrong, tell your instructor.");
            }
            text!(
                "The submission was {count} day late, which costs {percent}%."
                    | "The submission was {count} days late, which costs {percent}%."
            )
        });
        let choice = self.submission(grade).and_then(|graded| graded.choice.as_ref());
        let mut penalties = choice.into_iter().flat_map(|choice| choice.written_penalties.values());
        let own_penalties = penalties
            .any(|penalty| super::rounded(*penalty) != percent)
            .then(|| text!("A written answer has the late penalty for the time at which it arrived."));
        let overridden = (grade.status == Status::Overridden)
            .then(|| text!("Your instructor has set the grade to {score}."));
        let reason = grade.reason.as_ref().map(|reason| text!("Your instructor's note: {reason}"));
        let kept = grade
            .kept_in_platform
            .as_ref()
            .map(|there| text!("The course's gradebook has another grade for you: {there}."));
        [checks, written, late, own_penalties, overridden, reason, kept].into_iter().flatten().collect()
    }

    /// Explains a score in one line, for a platform's comment field.
    pub(super) fn comment(&self, grade: &Grade, language: Language) -> String {
        Text::joined(&self.parts(grade), " ").in_language(language)
    }
}
