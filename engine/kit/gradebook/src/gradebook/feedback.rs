//! The feedback for students: a page with the final grade and the failed checks, and for each lab a ZIP file with all
//! pages that its platform distributes in one upload.

use std::collections::BTreeMap;
use std::path::PathBuf;

use handlebars::Handlebars;
use labkit_replay::report::other_version_warning;
use labkit_reports::report::{CheckReport, GradedSubmission, Outcome, Platform};
use labkit_submissions::kept::zipped;
use labkit_submissions::names::PlatformName;
use labkit_text::{Language, Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::exports::PLATFORMS;
use super::{Grade, Gradebook, GradedLab, Row, RubricItem, Status, WrittenMark, signed};
use crate::result_paths::file_name;

/// The width at which the lines of a finding are wrapped.
const FINDING_COLUMNS: usize = 76;

/// Writes feedback as a web page or as plain text.
struct Renderer {
    html: Handlebars<'static>,
    plain: Handlebars<'static>,
}

impl Renderer {
    const TEMPLATE: &str = "feedback";

    fn new(language: Language) -> Renderer {
        let load = |source| labkit_templates::templates(&[(Renderer::TEMPLATE, source)], language);
        let html = load(include_str!("../html/templates/feedback.hbs"));
        let mut plain = load(include_str!("../html/templates/feedback-text.hbs"));
        plain.register_escape_fn(handlebars::no_escape);
        Renderer { html, plain }
    }

    /// Renders the file for a platform, or the page in the output folder if there is none.
    fn render(&self, feedback: &Feedback, platform: Option<Platform>) -> Vec<u8> {
        // Canvas shows a file under the name of the student's upload, so it gets plain text.
        let templates = if platform == Some(Platform::Canvas) { &self.plain } else { &self.html };
        let text = templates.render(Renderer::TEMPLATE, feedback);
        text.expect("the templates are checked by a test").into_bytes()
    }
}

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
    /// The instructor's mark for the whole submission.
    pub adjustment: Option<AdjustmentFeedback>,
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
    pub items: Vec<ItemFeedback>,
    pub comment: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct AdjustmentFeedback {
    /// Such as `−2`.
    pub points: String,
    pub items: Vec<ItemFeedback>,
    pub comment: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct ItemFeedback {
    pub text: String,
    pub points: String,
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
        let renderer = Renderer::new(language);
        let mut pages = Vec::new();
        let mut zips = Vec::new();
        for (index, lab) in self.labs.iter().enumerate() {
            let rows: Vec<&Row> = self.rows.iter().filter(|row| row.grades[index].score.is_some()).collect();
            for &row in &rows {
                if let Some(folder) = &lab.folder
                    && lab.submission(&row.grades[index]).is_some()
                {
                    let path = folder.join("feedback").join(file_name(&row.student.id) + ".html");
                    pages.push((path, renderer.render(&Feedback::of(lab, index, &[row], language), None)));
                }
            }
            for (platform, prefix) in PLATFORMS {
                let mut files = BTreeMap::new();
                for (name, authors) in authors_by_file(lab, index, &rows, platform) {
                    let feedback = Feedback::of(lab, index, &authors, language);
                    files.insert(name, renderer.render(&feedback, Some(platform)));
                }
                if !files.is_empty() {
                    let entries = files.iter().map(|(name, content)| (name.as_str(), content.as_slice()));
                    zips.push((
                        format!("feedback/{prefix}-{}.zip", lab.class.lab),
                        zipped(entries.collect()),
                    ));
                }
            }
        }
        (pages, zips)
    }
}

/// Groups the students who submitted through a platform by the name of their feedback file. A team shares one file.
fn authors_by_file<'a>(
    lab: &GradedLab,
    index: usize,
    rows: &[&'a Row],
    platform: Platform,
) -> BTreeMap<String, Vec<&'a Row>> {
    let mut authors: BTreeMap<String, Vec<&Row>> = BTreeMap::new();
    for &row in rows {
        if let Some(graded) = lab.submission(&row.grades[index])
            && let Some(name) = name_in_zip(graded, platform)
        {
            authors.entry(name).or_default().push(row);
        }
    }
    authors
}

/// Returns the name that a file must have for a platform to give it to the authors of a submission. Returns `None` if
/// the submission did not come through that platform.
fn name_in_zip(graded: &GradedSubmission, platform: Platform) -> Option<String> {
    let source = graded.source.as_ref().filter(|source| source.platform == Some(platform))?;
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
    Some(name)
}

impl Feedback {
    /// Describes the submission of one student or of a team. A team's page shows nothing that applies to only some members.
    pub(super) fn of(lab: &GradedLab, index: usize, rows: &[&Row], language: Language) -> Feedback {
        let grade = &rows[0].grades[index];
        let no_submission = GradedSubmission::absent("", lab.class.points_max, Vec::new());
        let graded = lab.submission(grade).unwrap_or(&no_submission);
        let mut score = grade.score.unwrap_or(0.0);
        let mut parts = lab.explain_score(grade);
        let mut points_max = lab.points_max();
        if rows.iter().any(|row| lab.explain_score(&row.grades[index]) != parts) {
            score = f64::from(graded.points);
            points_max = graded.points_max;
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
                mark.earned().map_or("–".to_owned(), |points| points.to_string()),
                mark.points_max
            ),
            items: mark.items.iter().map(ItemFeedback::of).collect(),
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
            score: format!("{score} / {points_max}"),
            parts: parts.iter().map(|part| part.in_language(language)).collect(),
            notes,
            adjustment: grade.adjustment.as_ref().and_then(AdjustmentFeedback::of),
            written: written.collect(),
            missed,
            passed,
            command: format!("labkit run {} --submission submission.yaml", lab.class.lab),
        }
    }
}

impl AdjustmentFeedback {
    fn of(mark: &WrittenMark) -> Option<AdjustmentFeedback> {
        (mark.has_effect() || !mark.comment.is_empty()).then(|| AdjustmentFeedback {
            points: signed(mark.change()),
            items: mark.items.iter().map(ItemFeedback::of).collect(),
            comment: mark.comment.clone(),
        })
    }
}

impl ItemFeedback {
    fn of(item: &RubricItem) -> ItemFeedback {
        ItemFeedback { text: item.text.clone(), points: signed(item.points) }
    }
}

impl CheckFeedback {
    fn of(check: &CheckReport, language: Language) -> CheckFeedback {
        let lines = check.finding.lines(language, FINDING_COLUMNS);
        CheckFeedback {
            title: check.title.in_language(language),
            points: check.score(language),
            expected: check.finding.wanted_answer().unwrap_or_default().in_language(language),
            found: check.finding.summary().in_language(language),
            lines: lines.iter().map(|line| line.text()).collect(),
            hint: check.hint.as_ref().map(|hint| hint.in_language(language)),
        }
    }
}

impl GradedLab {
    /// Explains a score, in sentences.
    fn explain_score(&self, grade: &Grade) -> Vec<Text> {
        let mut parts = Vec::new();
        let graded = self.submission(grade);
        if let Some(graded) = graded {
            let points = graded.points_of_replay.unwrap_or(graded.points);
            let most = graded.points_max;
            parts.push(text!("The checks earned {points} of {most} points."));
            parts.extend(graded.notices_about(&grade.questions));
            parts.extend(describe_adjustment(grade, graded));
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
        Text::joined(&self.explain_score(grade), " ").in_language(language)
    }
}

fn describe_adjustment(grade: &Grade, graded: &GradedSubmission) -> Option<Text> {
    let of_checks = f64::from(graded.points);
    let points = super::rounded(grade.adjusted(of_checks));
    grade.adjustment.as_ref()?.has_effect().then(|| text!("With your instructor's marks, that is {points}."))
}

fn describe_written(grade: &Grade, most: u32) -> Text {
    let mut points = 0.0;
    for mark in &grade.written {
        match mark.earned() {
            Some(given) => points += given,
            None => return text!("The written answers are not fully marked yet."),
        }
    }
    text!("The written answers earned {points} of {most} points.")
}

fn describe_penalty(grade: &Grade) -> Text {
    let count = grade.days_late;
    let percent = grade.penalty_percent;
    text!(
        "The submission was {count} day late, which costs {percent}%."
            | "The submission was {count} days late, which costs {percent}%."
    )
}
