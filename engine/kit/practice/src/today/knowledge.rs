//! What a record says about each subject of a course. Events about something that has left the course are ignored.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use labkit_course::drills::{Drill, Drills, parse_review_name};
use labkit_course::page::QuizId;
use labkit_course::syllabus::{Lesson, Syllabus};

use super::schedule::{Calendar, Day, Schedule};
use crate::record::{Event, Fact, Outcome, Record};

/// Something that a student can miss, and that has a schedule of its own.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Subject {
    Quiz(QuizId),
    /// A question of the practice exam, by name.
    Question(String),
    /// A topic of the drills.
    DrillTopic(String),
    /// The tasks of a lab, by its name.
    Lab(String),
}

/// The state of every subject, after all events of a student's record.
#[derive(Debug, Clone)]
pub(super) struct Knowledge<'a> {
    pub syllabus: &'a Syllabus,
    pub drills: Option<&'a Drills>,
    pub today: Day,
    /// The subjects that the student has missed.
    pub schedules: BTreeMap<Subject, Schedule<'a>>,
    /// The subjects that the student has got right at least once.
    pub solved: BTreeSet<Subject>,
    /// The names of the drills and questions that have a result.
    pub ended: BTreeSet<&'a str>,
    /// When the student has last skipped each quiz, unless an answer has followed.
    pub skipped: BTreeMap<QuizId, Timestamp>,
    /// The lab that the student has begun or finished last.
    latest_lab: Option<&'a str>,
}

impl<'a> Knowledge<'a> {
    pub fn of(
        record: &'a Record,
        syllabus: &'a Syllabus,
        drills: Option<&'a Drills>,
        calendar: Calendar,
    ) -> Knowledge<'a> {
        let mut knowledge = Knowledge {
            syllabus,
            drills,
            today: calendar.today(),
            schedules: BTreeMap::new(),
            solved: BTreeSet::new(),
            ended: BTreeSet::new(),
            skipped: BTreeMap::new(),
            latest_lab: None,
        };
        for event in record.events() {
            if let Fact::Result { lab, .. } = &event.fact
                && knowledge.is_lab(lab)
            {
                knowledge.latest_lab = Some(lab);
            }
        }
        for event in counted_events(record, calendar) {
            knowledge.apply(event, calendar.day_of(event.at));
        }
        knowledge
    }

    /// Returns the same schedules as they are seen on a later day.
    pub fn on(&self, day: Day) -> Knowledge<'a> {
        Knowledge { today: day, ..self.clone() }
    }

    /// Updates the subjects that an event is about.
    fn apply(&mut self, event: &'a Event, day: Day) {
        match &event.fact {
            Fact::Prediction { quiz, is_right, reviews } => {
                if let Some((_, found)) = self.syllabus.find_quiz(quiz) {
                    self.skipped.remove(&found.id);
                    self.note_answer(Subject::Quiz(found.id.clone()), *is_right, event, day);
                }
                if let Some(lab) = reviews {
                    self.note_review_of_lab(lab, *is_right, day);
                }
            }
            Fact::Skip { quiz } => {
                if let Some((_, found)) = self.syllabus.find_quiz(quiz) {
                    self.skipped.insert(found.id.clone(), event.at);
                }
            }
            Fact::Reading { lab } => self.note_review_of_lab(lab, true, day),
            Fact::Slip { lab, .. } if self.is_lab(lab) => {
                self.note_answer(Subject::Lab(lab.clone()), false, event, day);
            }
            Fact::Slip { lab, .. } => self.note_exercise(lab, false, event, day),
            // Finishing a lab is no review of its slips, and leaving it for later is no miss.
            Fact::Result { lab, outcome } if self.is_lab(lab) => {
                if *outcome == Outcome::Solved {
                    self.solved.insert(Subject::Lab(lab.clone()));
                }
            }
            Fact::Result { lab, outcome } => {
                self.ended.insert(lab);
                self.note_exercise(lab, *outcome == Outcome::Solved, event, day);
            }
        }
    }

    /// A question or a drill counts for its own subjects, and as a review of the labs that teach them.
    fn note_exercise(&mut self, name: &str, is_right: bool, event: &'a Event, day: Day) {
        for subject in self.subjects_of_exercise(name) {
            if let Some(lab) = self.teacher_of(&subject) {
                self.note_review_of_lab(&lab.name, is_right, day);
            }
            self.note_answer(subject, is_right, event, day);
        }
    }

    /// Restarts the schedule of a subject after a miss, or advances it after a right answer.
    fn note_answer(&mut self, subject: Subject, is_right: bool, event: &'a Event, day: Day) {
        if !is_right {
            self.schedules.insert(subject, Schedule::after_miss(event, day));
            return;
        }
        if let Some(schedule) = self.schedules.get_mut(&subject) {
            schedule.answer_right(day);
        }
        self.solved.insert(subject);
    }

    /// Counts an answer as a review of a lab's slips. A wrong answer has a schedule of its own, so it affects the lab
    /// only if that is due.
    fn note_review_of_lab(&mut self, lab: &str, is_right: bool, day: Day) {
        let Some(schedule) = self.schedules.get_mut(&Subject::Lab(lab.to_owned())) else { return };
        if is_right {
            schedule.answer_right(day);
        } else if schedule.is_due(day) {
            *schedule = Schedule::after_miss(schedule.miss, day);
        }
    }

    /// Returns the first lab that is not done. See [`Today::next_lab`](super::Today::next_lab).
    pub fn next_lab(&self, opened_last: Option<&str>) -> Option<&'a Lesson> {
        let latest = opened_last.or(self.latest_lab);
        let labs = || self.syllabus.lessons().filter(|lesson| lesson.is_lab());
        let from_latest = labs().skip_while(|lab| Some(lab.name.as_str()) != latest);
        let is_done = |lab: &Lesson| {
            self.solved.contains(&Subject::Lab(lab.name.clone())) || self.ended.contains(lab.name.as_str())
        };
        from_latest.chain(labs()).find(|lab| !is_done(lab))
    }

    /// Whether a name is that of a lab of the course. A drill that the course lists is still a drill.
    pub fn is_lab(&self, name: &str) -> bool {
        self.syllabus.lab(name).is_some() && self.drill(name).is_none()
    }

    pub fn drill(&self, name: &str) -> Option<Drill<'a>> {
        self.drills?.find(name)
    }

    /// Returns the topics of a drill, or the question that a name refers to.
    fn subjects_of_exercise(&self, name: &str) -> BTreeSet<Subject> {
        if let Some(drill) = self.drill(name) {
            return drill.causes.iter().map(|(_, cause)| Subject::DrillTopic(cause.topic.clone())).collect();
        }
        let question = parse_review_name(name).map_or(name, |(_, question)| question);
        if self.syllabus.questions.contains_key(question) {
            return BTreeSet::from([Subject::Question(question.to_owned())]);
        }
        BTreeSet::new()
    }

    /// Returns the lesson that teaches a subject. A course can take the built-in drills without the labs that teach them.
    pub fn teacher_of(&self, subject: &Subject) -> Option<&'a Lesson> {
        match subject {
            Subject::Quiz(id) => Some(self.syllabus.find_quiz(id)?.0),
            Subject::Lab(name) => self.syllabus.lab(name),
            Subject::Question(name) | Subject::DrillTopic(name) => {
                self.syllabus.lab(self.drills?.exam.as_ref()?.taught_in.get(name)?)
            }
        }
    }

    /// Returns the questions, and then the topics of the drills.
    pub fn exercises(&self) -> Vec<Subject> {
        let questions = self.syllabus.questions.keys().cloned().map(Subject::Question);
        let topics = self.drills.into_iter().flat_map(Drills::topics);
        questions.chain(topics.map(|topic| Subject::DrillTopic(topic.to_owned()))).collect()
    }
}

/// Returns the events in the order in which they count. An unfinished drill or question is a miss once its day is over,
/// unless it got another result on that day.
fn counted_events(record: &Record, calendar: Calendar) -> Vec<&Event> {
    let mut events = record.events();
    let mut ended = BTreeSet::new();
    for event in &events {
        if let Fact::Result { lab, outcome } = &event.fact
            && *outcome != Outcome::Unfinished
        {
            ended.insert((lab.clone(), calendar.day_of(event.at)));
        }
    }
    events.retain(|event| {
        let Fact::Result { lab, outcome: Outcome::Unfinished } = &event.fact else { return true };
        let day = calendar.day_of(event.at);
        day != calendar.today() && !ended.contains(&(lab.clone(), day))
    });
    // A date in the future is from a wrong clock. Whatever the student does now comes after it.
    events.sort_by_key(|event| calendar.day_of(event.at) <= calendar.today());
    events
}
