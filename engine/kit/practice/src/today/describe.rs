//! Names a subject, says why it returns, and finds the section that teaches it.

use labkit_course::drills::parse_review_name;
use labkit_course::syllabus::Lesson;
use labkit_text::{Text, text};

use super::knowledge::{Knowledge, Subject};
use crate::record::{Event, Fact, Outcome, Slip};
use crate::topic::topic_title;

/// A part of a lesson.
#[derive(Debug, Clone, PartialEq)]
pub struct Section<'a> {
    pub lesson: &'a Lesson,
    /// An index of the lesson's tasks. Without one, the section is the whole lesson.
    pub task: Option<usize>,
}

impl<'a> Section<'a> {
    fn at_task(lesson: &'a Lesson, task: Option<&String>) -> Section<'a> {
        Section { lesson, task: lesson.tasks.iter().position(|id| Some(id) == task) }
    }

    /// `2.4 Kill the leader mid-write, task 1`
    pub fn title(&self) -> Text {
        let lesson = title_of_lesson(self.lesson);
        match self.task {
            Some(index) => text!("{lesson}, task {number}", number = index + 1),
            None => lesson,
        }
    }

    /// Its address, relative to the book in one language.
    pub fn href(&self) -> String {
        match self.task {
            Some(index) => format!("{}#task-{}", self.lesson.href(), self.lesson.tasks[index]),
            None => self.lesson.href(),
        }
    }
}

pub(super) fn title_of_lesson(lesson: &Lesson) -> Text {
    match &lesson.number {
        Some(number) => lesson.title.map(|title| format!("{number} {title}")),
        None => lesson.title.clone(),
    }
}

impl<'a> Knowledge<'a> {
    pub fn title_of(&self, subject: &Subject) -> Text {
        match subject {
            Subject::Quiz(id) => {
                self.syllabus.find_quiz(id).expect("a subject is in the course").1.question.clone()
            }
            Subject::Lab(name) => {
                title_of_lesson(self.syllabus.lab(name).expect("a subject is in the course"))
            }
            Subject::Question(name) => self.syllabus.questions[name].title.clone(),
            Subject::DrillTopic(topic) => text!("Drills on {topic}", topic = topic_title(topic)),
        }
    }

    pub fn section_of(&self, subject: &Subject, miss: &Event) -> Option<Section<'a>> {
        let lesson = self.teacher_of(subject)?;
        let task = match (subject, &miss.fact) {
            (Subject::Quiz(id), _) => self.syllabus.find_quiz(id)?.1.task.as_ref(),
            (Subject::Lab(_), Fact::Slip { task, .. }) => task.as_ref(),
            _ => None,
        };
        Some(Section::at_task(lesson, task))
    }

    pub fn reason_for(&self, miss: &Event) -> Text {
        match &miss.fact {
            Fact::Prediction { .. } | Fact::Reading { .. } | Fact::Skip { .. } => {
                text!("You missed this prediction before.")
            }
            Fact::Slip { lab, slip, .. } => {
                let place = self.place_of(lab);
                match slip {
                    Slip::Hint => text!("You used a hint in {place}."),
                    Slip::WrongAnswer => text!("You gave a wrong answer in {place}."),
                    Slip::FailedCheck => text!("A check did not pass in {place}."),
                }
            }
            Fact::Result { lab, outcome } => {
                let place = self.place_of(lab);
                match outcome {
                    Outcome::Missed => text!("You lost points on this in a practice exam."),
                    Outcome::GaveUp => text!("You gave up on {place}."),
                    Outcome::Unfinished | Outcome::Solved => text!("You did not finish {place}."),
                }
            }
        }
    }

    /// Names a lab, a drill or a question within a sentence.
    fn place_of(&self, name: &str) -> Text {
        if let Some(drill) = self.drill(name) {
            return text!("drill {number}", context = "within a sentence", number = drill.id());
        }
        if let Some(number) = self.syllabus.lab(name).and_then(|lab| lab.number.as_ref()) {
            return text!("lab {number}", context = "within a sentence");
        }
        if parse_review_name(name).is_some() { text!("an earlier review") } else { text!("this question") }
    }
}
