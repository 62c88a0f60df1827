//! What the student knows, by topic. The topics are the sessions of the course. A question or a topic of the drills belongs
//! to the session of the lab that teaches it, else to its domain of the exam, else it is a topic of its own.

use jiff::Timestamp;
use labkit_course::drills::Domain;
use labkit_course::syllabus::{Lesson, Session};
use labkit_text::Text;
use schemars::JsonSchema;
use serde::Serialize;

use super::describe::Section;
use super::knowledge::{Knowledge, Subject};
use super::schedule::Calendar;
use crate::record::{Fact, Slip};

#[derive(Debug)]
pub struct Topic<'a> {
    pub id: String,
    pub title: Text,
    /// The first page of a session.
    pub lesson: Option<&'a Lesson>,
    pub counts: Counts,
    /// The subjects that will return, the soonest first.
    pub misses: Vec<ScheduledMiss<'a>>,
}

/// The labs, quizzes, questions and topics of drills in a topic, by their state.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Counts {
    /// Right without a miss, or in every review since.
    pub known: usize,
    /// Missed, and then right in a review.
    pub improving: usize,
    pub weak: usize,
    pub unseen: usize,
}

/// The worst state among the subjects that the student has met.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum TopicState {
    New,
    Weak,
    Improving,
    Good,
}

#[derive(Debug)]
pub struct ScheduledMiss<'a> {
    pub title: Text,
    pub reason: Text,
    /// The beginning of the day on which it returns.
    pub due: Timestamp,
    /// The days until then. It is due unless this is positive.
    pub days: i64,
    pub is_weak: bool,
    /// The lab, drill or question, if the miss is a hint in it.
    pub hint_in: Option<&'a str>,
    pub section: Option<Section<'a>>,
}

impl Counts {
    pub fn total(self) -> usize {
        self.known + self.improving + self.weak + self.unseen
    }

    pub fn state(self) -> TopicState {
        if self.weak > 0 {
            TopicState::Weak
        } else if self.improving > 0 {
            TopicState::Improving
        } else if self.known > 0 {
            TopicState::Good
        } else {
            TopicState::New
        }
    }
}

/// Returns the topics that have any subject, in the order of the course.
pub(super) fn of<'a>(knowledge: &Knowledge<'a>, calendar: Calendar) -> Vec<Topic<'a>> {
    let mut topics = Vec::new();
    let mut exercises = knowledge.exercises();
    for session in &knowledge.syllabus.sessions {
        let mut topic = Topic::new(&session.id, &session.title);
        topic.lesson = session.lessons.first();
        let is_taught_here = |exercise: &mut Subject| {
            knowledge.teacher_of(exercise).is_some_and(|teacher| session.lessons.contains(teacher))
        };
        let mut subjects = subjects_of(session, knowledge);
        subjects.extend(exercises.extract_if(.., is_taught_here));
        for subject in &subjects {
            topic.add(subject, knowledge, calendar);
        }
        topics.push(topic);
    }
    for exercise in &exercises {
        let new_topic = topic_without_session(exercise, knowledge);
        let index = topics.iter().position(|topic| topic.id == new_topic.id).unwrap_or(topics.len());
        if index == topics.len() {
            topics.push(new_topic);
        }
        topics[index].add(exercise, knowledge, calendar);
    }
    topics.retain(|topic| topic.counts.total() > 0);
    for topic in &mut topics {
        topic.misses.sort_by_key(|miss| miss.days);
    }
    topics
}

fn subjects_of(session: &Session, knowledge: &Knowledge<'_>) -> Vec<Subject> {
    let mut subjects = Vec::new();
    for lesson in &session.lessons {
        if lesson.is_lab() && knowledge.is_lab(&lesson.name) {
            subjects.push(Subject::Lab(lesson.name.clone()));
        }
        subjects.extend(lesson.quizzes.iter().map(|quiz| Subject::Quiz(quiz.id.clone())));
    }
    subjects
}

/// Creates the empty topic for a question or a drill that no lab teaches.
fn topic_without_session<'a>(exercise: &Subject, knowledge: &Knowledge<'_>) -> Topic<'a> {
    let exam = knowledge.drills.and_then(|drills| drills.exam.as_ref());
    let has_exercise = |domain: &Domain| match exercise {
        Subject::Question(name) => domain.questions.contains(name),
        Subject::DrillTopic(name) => domain.topics.contains(name),
        Subject::Quiz(_) | Subject::Lab(_) => false,
    };
    match exam.and_then(|exam| exam.domains.iter().find(|domain| has_exercise(domain))) {
        Some(domain) => Topic::new(&format!("domain/{}", domain.title.en), &domain.title),
        None => {
            let title = knowledge.title_of(exercise);
            Topic::new(&format!("drills/{}", title.en), &title)
        }
    }
}

impl<'a> Topic<'a> {
    fn new(id: &str, title: &Text) -> Topic<'a> {
        let counts = Counts::default();
        Topic { id: id.to_owned(), title: title.clone(), lesson: None, counts, misses: Vec::new() }
    }

    /// Counts a subject by its state, and lists it if it will return in a review.
    fn add(&mut self, subject: &Subject, knowledge: &Knowledge<'a>, calendar: Calendar) {
        let Some(schedule) = knowledge.schedules.get(subject) else {
            if knowledge.solved.contains(subject) {
                self.counts.known += 1;
            } else {
                self.counts.unseen += 1;
            }
            return;
        };
        let Some(day) = schedule.due_day(knowledge.today) else {
            self.counts.known += 1;
            return;
        };
        if schedule.is_weak() {
            self.counts.weak += 1;
        } else {
            self.counts.improving += 1;
        }
        let hint_in = match &schedule.miss.fact {
            Fact::Slip { lab, slip: Slip::Hint, .. } => Some(lab.as_str()),
            _ => None,
        };
        self.misses.push(ScheduledMiss {
            title: knowledge.title_of(subject),
            reason: knowledge.reason_for(schedule.miss),
            due: calendar.midnight_before(day),
            days: day - knowledge.today,
            is_weak: schedule.is_weak(),
            hint_in,
            section: knowledge.section_of(subject, schedule.miss),
        });
    }
}
