//! Draws a review from the subjects that are due. A review has no state: an answer moves its subject to another day, and the
//! same record gives the same items until then.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_course::page::QuizId;
use labkit_course::syllabus::Lesson;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::Serialize;

use super::describe::Section;
use super::knowledge::{Knowledge, Subject};
use super::schedule::{Calendar, Day, Schedule};
use crate::record::Fact;

/// A quiz or a reading takes about a minute.
const QUICK_ITEMS_MAX: usize = 5;

/// With more quick items than this, a question or a drill waits for the next review.
const QUICK_ITEMS_BEFORE_A_LAB_MAX: usize = 2;

#[derive(Debug)]
pub struct Review<'a> {
    pub state: ReviewState,
    /// The quick items, and then at most one lab.
    pub items: Vec<Item<'a>>,
    /// The items that do not fit into this review.
    pub waiting: Vec<Item<'a>>,
    pub next: Option<NextReview>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum ReviewState {
    Due,
    /// Nothing is due. The items are today's misses, which return tomorrow even if they are answered now.
    Ahead,
    None,
}

/// The next day on which something becomes due.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, JsonSchema)]
pub struct NextReview {
    /// The beginning of that day.
    #[schemars(with = "String")]
    pub due: Timestamp,
    pub days: i64,
    pub count: usize,
}

#[derive(Debug, Clone)]
pub struct Item<'a> {
    pub exercise: Exercise<'a>,
    pub title: Text,
    /// A sentence about the miss.
    pub reason: Text,
    pub minutes: u32,
    /// The section that teaches it.
    pub section: Option<Section<'a>>,
}

#[derive(Debug, Clone, PartialEq)]
pub enum Exercise<'a> {
    Quiz {
        lesson: &'a Lesson,
        id: QuizId,
        /// The lab for whose slips it is asked, if the student has not missed the quiz itself.
        reviews: Option<String>,
    },
    /// A drill, or the copy of a question. Its result is its score.
    Lab { name: String },
    /// The student reads the item's section again.
    Reading { lab: String },
}

impl Exercise<'_> {
    /// Returns what a host adds to the record after the student's answer. A lab needs nothing.
    pub fn answered(&self, is_right: bool) -> Option<Fact> {
        match self {
            Exercise::Quiz { id, reviews, .. } => {
                Some(Fact::Prediction { quiz: id.clone(), is_right, reviews: reviews.clone() })
            }
            Exercise::Reading { lab } => Some(Fact::Reading { lab: lab.clone() }),
            Exercise::Lab { .. } => None,
        }
    }

    fn is_quick(&self) -> bool {
        !matches!(self, Exercise::Lab { .. })
    }
}

impl<'a> Review<'a> {
    /// Selects the items that are due, or else the misses that have no right answer yet.
    pub(super) fn of(knowledge: &Knowledge<'a>, calendar: Calendar) -> Review<'a> {
        let today = knowledge.today;
        let mut pending: Vec<(&Subject, &Schedule<'a>)> = knowledge.schedules.iter().collect();
        let is_anything_due = pending.iter().any(|(_, schedule)| schedule.is_due(today));
        if is_anything_due {
            pending.retain(|(_, schedule)| schedule.is_due(today));
        } else {
            pending.retain(|(_, schedule)| !schedule.is_answered);
        }
        pending.sort_by_key(|(_, schedule)| (schedule.due_day(today), schedule.miss.at));
        let mut all = items_for(knowledge, &pending);
        all.sort_by_key(|item| match &item.exercise {
            Exercise::Quiz { id, .. } => knowledge.skipped.get(id).copied(),
            Exercise::Lab { .. } | Exercise::Reading { .. } => None,
        });
        let state = if all.is_empty() {
            ReviewState::None
        } else if is_anything_due {
            ReviewState::Due
        } else {
            ReviewState::Ahead
        };
        let (items, waiting) = fit_into_review(all);
        Review { state, items, waiting, next: next_review(knowledge, calendar) }
    }

    pub fn minutes(&self) -> u32 {
        self.items.iter().map(|item| item.minutes).sum()
    }
}

/// Returns the items that ask about these subjects. There can be fewer items than subjects.
fn items_for<'a>(knowledge: &Knowledge<'a>, subjects: &[(&Subject, &Schedule<'a>)]) -> Vec<Item<'a>> {
    let mut items = Vec::new();
    for (subject, schedule) in subjects {
        if let Some(item) = knowledge.item_for(subject, schedule) {
            add_once(&mut items, item);
        }
    }
    items
}

/// Adds an item, unless its exercise is already listed. One exercise can serve both a lab and a question or a quiz of
/// it.
fn add_once<'a>(items: &mut Vec<Item<'a>>, new: Item<'a>) {
    for item in items.iter_mut() {
        if item.exercise == new.exercise {
            return;
        }
        if let Exercise::Quiz { id, reviews, .. } = &mut item.exercise
            && let Exercise::Quiz { id: new_id, reviews: new_reviews, .. } = &new.exercise
            && id == new_id
        {
            *reviews = reviews.take().or_else(|| new_reviews.clone());
            return;
        }
    }
    items.push(new);
}

/// Returns the items of one review, and the others.
fn fit_into_review(all: Vec<Item<'_>>) -> (Vec<Item<'_>>, Vec<Item<'_>>) {
    let (mut items, labs): (Vec<_>, Vec<_>) = all.into_iter().partition(|item| item.exercise.is_quick());
    let count = if items.len() > QUICK_ITEMS_BEFORE_A_LAB_MAX {
        items.len().min(QUICK_ITEMS_MAX)
    } else {
        items.len() + labs.len().min(1)
    };
    items.extend(labs);
    let waiting = items.split_off(count);
    (items, waiting)
}

/// Finds the next day on which items become due, and counts them as the review of that day will.
fn next_review(knowledge: &Knowledge<'_>, calendar: Calendar) -> Option<NextReview> {
    let today = knowledge.today;
    let mut subjects_by_day: BTreeMap<Day, Vec<_>> = BTreeMap::new();
    for (subject, schedule) in &knowledge.schedules {
        if let Some(day) = schedule.due_day(today)
            && day > today
        {
            subjects_by_day.entry(day).or_default().push((subject, schedule));
        }
    }
    for (day, subjects) in subjects_by_day {
        let count = items_for(&knowledge.on(day), &subjects).len();
        if count > 0 {
            return Some(NextReview { due: calendar.midnight_before(day), days: day - today, count });
        }
    }
    None
}
