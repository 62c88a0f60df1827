//! Chooses the exercise with which a review asks about a subject.

use std::collections::BTreeSet;

use labkit_course::drills::{Catalogue, Drill, parse_review_name, review_name};
use labkit_text::text;

use super::describe::title_of_lesson;
use super::knowledge::{Knowledge, Subject};
use super::review::{Exercise, Item};
use super::schedule::Schedule;
use crate::record::Fact;
use crate::topic::topic_title;

/// The number of an application's drills among which one is chosen. Drawing all of them takes too long.
const DRILL_CANDIDATES: usize = 30;

/// The estimated time for a quiz or a reading.
const QUICK_ITEM_MINUTES: u32 = 1;

/// Orders the exercises that can stand in for a lab, the best first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Preference {
    Question { reviews: u32, minutes: u32 },
    QuizOfMissedTask,
    OtherQuiz,
    Drill,
}

impl<'a> Knowledge<'a> {
    /// Returns the item with which a review asks about a missed subject, if the course has an exercise for it.
    pub fn item_for(&self, subject: &Subject, schedule: &Schedule<'_>) -> Option<Item<'a>> {
        let asked = match subject {
            Subject::Lab(lab) => self.stand_in_for(lab).unwrap_or_else(|| subject.clone()),
            _ => subject.clone(),
        };
        let mut title = self.title_of(&asked);
        let (exercise, minutes) = match &asked {
            Subject::Quiz(id) => {
                let lesson = self.teacher_of(&asked)?;
                title = title_of_lesson(lesson);
                let reviews = (asked != *subject).then(|| lesson.name.clone());
                (Exercise::Quiz { lesson, id: id.clone(), reviews }, QUICK_ITEM_MINUTES)
            }
            Subject::Question(question) => {
                let name = review_name(self.reviews_of(question).saturating_add(1), question);
                (Exercise::Lab { name }, self.syllabus.questions[question].minutes)
            }
            Subject::DrillTopic(topic) => {
                let (drill, catalogue) = self.choose_drill(topic)?;
                title = text!("Drill {number} on {topic}", number = drill.id(), topic = topic_title(topic));
                (Exercise::Lab { name: drill.name() }, catalogue.minutes())
            }
            Subject::Lab(lab) => (Exercise::Reading { lab: lab.clone() }, QUICK_ITEM_MINUTES),
        };
        let reason = if schedule.is_ahead_of(self.today) {
            text!("Your last try has a later date than today, so it is due now. Check this computer's clock.")
        } else {
            self.reason_for(schedule.miss)
        };
        // An exercise that stands in for a lab need not be about the task that was missed.
        let section = self.section_of(&asked, schedule.miss);
        Some(Item { exercise, title, reason, minutes, section })
    }

    /// A lab is too long to repeat. In its place, a review asks a question or a drill that it teaches, or else a quiz of it.
    fn stand_in_for(&self, lab: &str) -> Option<Subject> {
        let lesson = self.syllabus.lab(lab)?;
        let mut candidates = self.exercises();
        candidates.retain(|exercise| self.teacher_of(exercise).is_some_and(|teacher| teacher.name == lab));
        if candidates.is_empty() {
            candidates.extend(lesson.quizzes.iter().map(|quiz| Subject::Quiz(quiz.id.clone())));
        }
        let missed_task = match &self.schedules.get(&Subject::Lab(lab.to_owned()))?.miss.fact {
            Fact::Slip { task, .. } => task.as_ref(),
            _ => None,
        };
        let missed_quizzes = lesson.quizzes.iter().filter(|quiz| quiz.task.as_ref() == missed_task);
        let of_missed_task: Vec<Subject> =
            missed_quizzes.map(|quiz| Subject::Quiz(quiz.id.clone())).collect();
        candidates.into_iter().min_by_key(|candidate| {
            let is_due = self.schedules.get(candidate).is_some_and(|schedule| schedule.is_due(self.today));
            let preference = match candidate {
                Subject::Question(name) => Preference::Question {
                    reviews: self.reviews_of(name),
                    minutes: self.syllabus.questions[name].minutes,
                },
                Subject::Quiz(_) if of_missed_task.contains(candidate) => Preference::QuizOfMissedTask,
                Subject::Quiz(_) => Preference::OtherQuiz,
                Subject::DrillTopic(_) | Subject::Lab(_) => Preference::Drill,
            };
            (!is_due, preference)
        })
    }

    /// Returns the number of the last review of a question that has a result, or 0.
    fn reviews_of(&self, question: &str) -> u32 {
        let reviews = self.ended.iter().filter_map(|name| parse_review_name(name));
        reviews.filter(|(_, asked)| *asked == question).map(|(number, _)| number).max().unwrap_or(0)
    }

    /// Chooses a new drill of the lowest level. After a miss it has the same cause if possible, and later another one.
    fn choose_drill(&self, topic: &str) -> Option<(Drill<'a>, &'a Catalogue)> {
        let schedule = self.schedules.get(&Subject::DrillTopic(topic.to_owned()));
        let wanted = match schedule.filter(|schedule| schedule.is_weak()).map(|weak| &weak.miss.fact) {
            Some(Fact::Slip { lab, .. } | Fact::Result { lab, .. }) => self.drill(lab),
            _ => None,
        };
        let wanted_causes: BTreeSet<_> = wanted.iter().flat_map(causes_of).collect();
        let seen: Vec<Drill<'_>> = self.ended.iter().filter_map(|name| self.drill(name)).collect();
        let seen_causes: BTreeSet<_> = seen.iter().flat_map(causes_of).collect();
        let mut candidates = Vec::new();
        for catalogue in &self.drills?.catalogues {
            if catalogue.causes.values().any(|cause| cause.topic == topic) {
                let of_topic = catalogue.pool().filter(|drill| drill.has_topic(topic));
                let new = of_topic.filter(|drill| !self.ended.contains(drill.name().as_str()));
                candidates.extend(new.take(DRILL_CANDIDATES).map(|drill| (drill, catalogue)));
            }
        }
        candidates.into_iter().min_by_key(|(drill, _)| {
            let is_wanted = causes_of(drill).any(|cause| wanted_causes.contains(&cause));
            let is_seen = causes_of(drill).any(|cause| seen_causes.contains(&cause));
            (drill.level, !is_wanted, is_seen)
        })
    }
}

/// Returns the application and the name of each cause.
fn causes_of<'a>(drill: &'a Drill<'_>) -> impl Iterator<Item = (&'a str, &'a str)> {
    drill.causes.iter().map(|(name, _)| (drill.application(), name.as_str()))
}
