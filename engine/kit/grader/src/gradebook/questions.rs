//! Lists the doubts that keep grades pending, with what each reading gives and how to choose it.

use std::collections::BTreeMap;

use labkit_notation::shell_words::shell_quoted;
use labkit_reports::report::{Doubt, Question, Reading};
use labkit_text::{Language, Text, text};

use super::{Concern, Gradebook, GradedLab, Remedy, Review};

/// The students who have one question.
struct Asked<'a> {
    question: &'a Question,
    students: Vec<&'a str>,
}

impl Gradebook {
    /// Returns one item for each lab and doubt that has open questions.
    pub(super) fn question_reviews(&self, language: Language) -> Vec<Review> {
        let mut reviews = Vec::new();
        for (index, lab) in self.labs.iter().enumerate() {
            let mut by_doubt: BTreeMap<Doubt, Vec<Asked<'_>>> = BTreeMap::new();
            for asked in self.asked(index).filter(|asked| asked.question.is_open()) {
                by_doubt.entry(asked.question.doubt).or_default().push(asked);
            }
            reviews
                .extend(by_doubt.into_iter().map(|(doubt, asked)| self.review(lab, doubt, &asked, language)));
        }
        reviews
    }

    /// Returns a concern for each question, including those that are decided.
    pub(super) fn question_concerns(&self) -> Vec<Concern> {
        let mut concerns = Vec::new();
        for (index, lab) in self.labs.iter().enumerate() {
            for Asked { question, students } in self.asked(index) {
                let Question { doubt, id, detail, mut readings, decision } = question.clone();
                if doubt.is_about_lab() {
                    readings.iter_mut().for_each(|reading| reading.points = None);
                }
                concerns.push(Concern {
                    lab: lab.class.lab.clone(),
                    students: students.into_iter().map(str::to_owned).collect(),
                    reason: doubt.question(),
                    affects_grade: true,
                    remedy: Some(Remedy::Decide {
                        doubt,
                        question: id,
                        detail,
                        points_max: lab.class.points_max,
                        readings,
                        decision,
                    }),
                });
            }
        }
        concerns
    }

    /// Returns the questions of the lab with this index, in the order of their first students.
    fn asked(&self, index: usize) -> impl Iterator<Item = Asked<'_>> {
        let mut by_id: BTreeMap<&str, Asked<'_>> = BTreeMap::new();
        for row in &self.rows {
            for question in &row.grades[index].questions {
                let asked = by_id.entry(&question.id).or_insert(Asked { question, students: Vec::new() });
                asked.students.push(&row.student.id);
            }
        }
        let mut all: Vec<Asked<'_>> = by_id.into_values().collect();
        all.sort_by_key(|asked| (asked.question.doubt, asked.students[0]));
        all.into_iter()
    }

    fn review(&self, lab: &GradedLab, doubt: Doubt, asked: &[Asked<'_>], language: Language) -> Review {
        let mut details = Vec::new();
        let mut commands = Vec::new();
        let about = format!("{}/{}", lab.class.lab, doubt.name());
        let with_most = asked.iter().max_by_key(|asked| asked.question.readings.len());
        let readings = with_most.map_or(&[][..], |asked| &asked.question.readings);
        if doubt.is_about_lab() {
            details.extend(
                readings
                    .iter()
                    .map(|reading| Text::joined([&Text::plain(&reading.id), &reading.label], ": ")),
            );
        } else {
            details.extend(asked.iter().map(|asked| describe(asked, lab.class.points_max)));
        }
        if asked.len() > 1 {
            details
                .push(text!("A command decides for all of them. For one student, write {about}/STUDENT=…"));
        }
        for Reading { id, .. } in readings {
            let flag = format!("--decide {}", shell_quoted(&format!("{about}={id}")));
            commands.push(match &self.repeat_command {
                Some(command) => format!("{} {flag}", command.line),
                None => flag,
            });
        }
        if self.repeat_command.is_none() {
            details.push(text!("To decide, grade again with one of these options:"));
        }
        Review {
            lab: lab.class.lab.clone(),
            reason: doubt.question().in_language(language),
            students: asked.iter().flat_map(|asked| &asked.students).map(|id| (*id).to_owned()).collect(),
            affects_grade: true,
            details: details.iter().map(|line| line.in_language(language)).collect(),
            command: Some(commands.join("\n")),
        }
    }
}

/// Such as `1001 (attempt 2): count 10/10, zero 0/10`.
fn describe(asked: &Asked<'_>, points_max: u32) -> Text {
    let Question { doubt, detail, readings, .. } = asked.question;
    let mut students = Text::plain(asked.students.join(", "));
    if !detail.en.is_empty() {
        students = Text::joined([&students, &detail.map(|detail| format!("({detail})"))], " ");
    }
    let reading = |Reading { id, label, points, .. }: &Reading| {
        let points = points.unwrap_or_default();
        // The number of a submission means nothing without its name.
        let name = if *doubt == Doubt::TwoSubmissions { format!(" ({})", label.en) } else { String::new() };
        format!("{id}{name} → {points}/{points_max}")
    };
    Text::joined([&students, &Text::plain(Vec::from_iter(readings.iter().map(reading)).join(", "))], ": ")
}
