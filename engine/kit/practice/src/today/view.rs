//! The review and the topics as JSON in one language, for a page and for `labkit --json`.

use jiff::Timestamp;
use labkit_course::drills::parse_review_name;
use labkit_text::Language;
use schemars::JsonSchema;
use serde::Serialize;

use super::describe::Section;
use super::review::{Exercise, Item, NextReview, Review, ReviewState};
use super::topics::{Counts, ScheduledMiss, Topic, TopicState};
use crate::record::Fact;

#[derive(Debug, Serialize, JsonSchema)]
pub struct ReviewView {
    state: ReviewState,
    /// The quick items, and then at most one lab.
    items: Vec<ReviewItem>,
    /// The items that do not fit into this review.
    waiting: Vec<ReviewItem>,
    minutes: u32,
    next: Option<NextReview>,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "camelCase")]
enum ReviewItem {
    Quiz {
        #[serde(flatten)]
        head: ItemHead,
        /// The attribute `data-quiz` of its element in the page `href`.
        quiz: String,
        href: String,
        /// With `at` and `isRight`, this is the line for the record.
        #[schemars(with = "serde_json::Map<String, serde_json::Value>")]
        event: Option<Fact>,
    },
    Lab {
        #[serde(flatten)]
        head: ItemHead,
        lab: String,
        /// The question of which the lab is a copy. A drill has none.
        question: Option<String>,
    },
    Reading {
        #[serde(flatten)]
        head: ItemHead,
        #[schemars(with = "serde_json::Map<String, serde_json::Value>")]
        event: Option<Fact>,
    },
}

#[derive(Debug, Serialize, JsonSchema)]
struct ItemHead {
    title: String,
    /// A sentence about the miss.
    reason: String,
    minutes: u32,
    section: Option<SectionView>,
}

/// The part of the book that teaches something.
#[derive(Debug, Serialize, JsonSchema)]
struct SectionView {
    title: String,
    /// Relative to the book in one language.
    href: String,
}

#[derive(Debug, Serialize, JsonSchema)]
pub struct TopicView {
    id: String,
    title: String,
    href: Option<String>,
    state: TopicState,
    #[serde(flatten)]
    counts: Counts,
    /// The soonest first.
    misses: Vec<MissView>,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct MissView {
    title: String,
    reason: String,
    /// The beginning of the day on which it returns.
    #[schemars(with = "String")]
    due: Timestamp,
    /// The days until then. It is due unless this is positive.
    days: i64,
    is_weak: bool,
    /// The lab, drill or question, if the miss is a hint in it.
    hint_in: Option<String>,
    section: Option<SectionView>,
}

impl Review<'_> {
    pub fn view(&self, language: Language) -> ReviewView {
        ReviewView {
            state: self.state,
            items: self.items.iter().map(|item| item.view(language)).collect(),
            waiting: self.waiting.iter().map(|item| item.view(language)).collect(),
            minutes: self.minutes(),
            next: self.next,
        }
    }
}

impl Item<'_> {
    fn view(&self, language: Language) -> ReviewItem {
        let head = ItemHead {
            title: self.title.in_language(language),
            reason: self.reason.in_language(language),
            minutes: self.minutes,
            section: self.section.as_ref().map(|section| section.view(language)),
        };
        let event = self.exercise.answered(false);
        match &self.exercise {
            Exercise::Quiz { lesson, id, .. } => {
                let href = format!("{}#quiz-{}", lesson.href(), id.position);
                ReviewItem::Quiz { head, quiz: id.to_string(), href, event }
            }
            Exercise::Lab { name } => {
                let question = parse_review_name(name).map(|(_, question)| question.to_owned());
                ReviewItem::Lab { head, lab: name.clone(), question }
            }
            Exercise::Reading { .. } => ReviewItem::Reading { head, event },
        }
    }
}

impl Section<'_> {
    fn view(&self, language: Language) -> SectionView {
        SectionView { title: self.title().in_language(language), href: self.href() }
    }
}

impl Topic<'_> {
    pub fn view(&self, language: Language) -> TopicView {
        TopicView {
            id: self.id.clone(),
            title: self.title.in_language(language),
            href: self.lesson.map(|lesson| lesson.href()),
            state: self.counts.state(),
            counts: self.counts,
            misses: self.misses.iter().map(|miss| miss.view(language)).collect(),
        }
    }
}

impl ScheduledMiss<'_> {
    fn view(&self, language: Language) -> MissView {
        MissView {
            title: self.title.in_language(language),
            reason: self.reason.in_language(language),
            due: self.due,
            days: self.days,
            is_weak: self.is_weak,
            hint_in: self.hint_in.map(str::to_owned),
            section: self.section.as_ref().map(|section| section.view(language)),
        }
    }
}
