//! Lists the doubts that keep grades pending, with what each reading gives and how to choose it.

use std::collections::{BTreeMap, BTreeSet};

use labkit_notation::shell_words::shell_quoted;
use labkit_reports::report::{Doubt, Question, Reading};
use labkit_text::{Language, Text, text};

use super::{Concern, Gradebook, GradedLab, Remedy, Review};

/// The students who have one question.
struct Asked<'a> {
    lab: &'a GradedLab,
    question: &'a Question,
    students: Vec<&'a str>,
}

impl Gradebook {
    /// Returns one item for each lab and doubt that has open questions. The labs share one if it is about each as a whole.
    pub(super) fn question_reviews(&self, language: Language) -> Vec<Review> {
        let mut groups: BTreeMap<(Option<usize>, Doubt), Vec<Asked<'_>>> = BTreeMap::new();
        for index in 0..self.labs.len() {
            for asked in self.asked(index).filter(|asked| asked.question.is_open()) {
                let doubt = asked.question.doubt;
                let lab = if doubt.is_about_lab() { None } else { Some(index) };
                groups.entry((lab, doubt)).or_default().push(asked);
            }
        }
        groups.into_iter().map(|((_, doubt), asked)| self.review(doubt, &asked, language)).collect()
    }

    /// Returns a concern for each question, including those that are decided.
    pub(super) fn question_concerns(&self) -> Vec<Concern> {
        let mut concerns = Vec::new();
        for index in 0..self.labs.len() {
            for Asked { lab, question, students } in self.asked(index) {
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
        let lab = &self.labs[index];
        let mut by_id: BTreeMap<&str, Asked<'_>> = BTreeMap::new();
        for row in &self.rows {
            for question in &row.grades[index].questions {
                let asked =
                    by_id.entry(&question.id).or_insert(Asked { lab, question, students: Vec::new() });
                asked.students.push(&row.student.id);
            }
        }
        let mut all: Vec<Asked<'_>> = by_id.into_values().collect();
        all.sort_by_key(|asked| (asked.question.doubt, asked.students[0]));
        all.into_iter()
    }

    fn review(&self, doubt: Doubt, asked: &[Asked<'_>], language: Language) -> Review {
        let mut details = Vec::new();
        let mut commands = Vec::new();
        let mut labs = Vec::from_iter(asked.iter().map(|asked| asked.lab.class.lab.as_str()));
        labs.dedup();
        let about = if let [lab] = labs[..] { format!("{lab}/{}", doubt.name()) } else { doubt.name() };
        let with_most = asked.iter().max_by_key(|asked| asked.question.readings.len());
        let readings = with_most.map_or(&[][..], |asked| &asked.question.readings);
        if doubt.is_about_lab() {
            details.extend(
                readings
                    .iter()
                    .map(|reading| Text::joined([&Text::plain(&reading.id), &reading.label], ": ")),
            );
        } else {
            details.extend(asked.iter().map(describe));
        }
        if labs.len() > 1 {
            details.push(text!("A command decides for all of these labs. For one lab, write LAB/{about}=…"));
        } else if asked.len() > 1 {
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
        let students: BTreeSet<&str> =
            asked.iter().flat_map(|asked| asked.students.iter().copied()).collect();
        Review {
            lab: labs.join(", "),
            reason: doubt.question().in_language(language),
            students: students.into_iter().map(str::to_owned).collect(),
            affects_grade: true,
            details: details.iter().map(|line| line.in_language(language)).collect(),
            command: Some(commands.join("\n")),
        }
    }
}

/// Such as `1001 (attempt 2): count 10/10, zero 0/10`.
fn describe(asked: &Asked<'_>) -> Text {
    let points_max = asked.lab.class.points_max;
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
