//! The questions of one practice exam, and what the student has done with them.

use jiff::Timestamp;
use labkit_course::drills::question_folder;
use labkit_live::BestScore;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use crate::question::{Miss, Place, QuestionResult};

/// A practice exam. A terminal stores it in this form, so the exams of earlier releases must stay readable.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PracticeExam {
    pub attempt: ExamAttempt,
    pub pass_percent: u32,
    /// The titles of the domains.
    pub domains: Vec<Text>,
    #[serde(rename = "drills")]
    pub questions: Vec<Question>,
    /// The index of the current question. Without it, that is the first one that is not graded.
    pub opened: Option<usize>,
}

/// A drill, or a lab in `drills/questions/`.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Question {
    pub lab: String,
    /// An index of [`PracticeExam::domains`].
    pub domain: usize,
    /// Only a drill has a topic.
    pub topic: Option<String>,
    /// The titles of a drill's causes. Another question has its own title, once it is graded.
    pub causes: Vec<Text>,
    pub taught_in: Option<String>,
    pub is_flagged: bool,
    /// `None` until the question is graded.
    pub score: Option<BestScore>,
    /// The checks that have failed.
    pub misses: Vec<Miss>,
    pub explanation: Option<Text>,
}

impl Question {
    pub fn is_drill(&self) -> bool {
        self.topic.is_some()
    }

    /// Keeps what the report says about it.
    pub fn record(&mut self, result: QuestionResult) -> BestScore {
        self.misses = result.misses;
        self.explanation = result.explanation;
        if !self.is_drill() {
            self.causes = vec![result.title];
        }
        *self.score.insert(BestScore::new(result.points, result.points_max))
    }

    /// The path of its lab in the course.
    pub fn folder(&self) -> String {
        if self.is_drill() { self.lab.clone() } else { question_folder(&self.lab) }
    }
}

impl PracticeExam {
    pub fn is_time_up(&self, now: Timestamp) -> bool {
        self.attempt.time_left(now).is_zero()
    }

    /// Returns the index of the current question.
    pub fn current(&self) -> Option<usize> {
        let opened = self.opened.filter(|index| *index < self.questions.len());
        opened.or_else(|| self.questions.iter().position(|question| question.score.is_none()))
    }

    /// Returns the next question. After the last one, that is the first one that has not begun.
    pub fn following(&self) -> Option<usize> {
        let current = self.current()?;
        if current + 1 < self.questions.len() {
            return Some(current + 1);
        }
        self.questions[..current].iter().position(|question| question.score.is_none())
    }

    /// Returns the index for the argument of `labkit goto`: a number, or `back` for the question before the current one.
    pub fn destination(&self, word: &str) -> Result<usize, Failure> {
        if word != "back" {
            return self.index_of(word);
        }
        let previous = self.current().and_then(|current| current.checked_sub(1));
        previous.ok_or_else(|| Failure::usage(text!("this is the first question")).next("labkit next"))
    }

    /// Returns the numbers of the flagged questions. They count from 1.
    pub fn flagged(&self) -> Vec<usize> {
        let flagged = self.numbered().filter(|(_, question)| question.is_flagged);
        flagged.map(|(number, _)| number).collect()
    }

    /// Returns the numbers of the questions that have not begun.
    pub fn unopened(&self) -> Vec<usize> {
        let current = self.current().map(|index| index + 1);
        let ungraded = self.numbered().filter(|(_, question)| question.score.is_none());
        ungraded.map(|(number, _)| number).filter(|number| Some(*number) != current).collect()
    }

    /// Returns each question with its number.
    pub fn numbered(&self) -> impl Iterator<Item = (usize, &Question)> {
        (1..).zip(&self.questions)
    }

    pub fn place(&self, index: usize) -> Place {
        Place { attempt: self.attempt, number: index + 1, total: self.questions.len() }
    }

    /// Returns the index for a number that counts from 1.
    pub fn index_of(&self, number: &str) -> Result<usize, Failure> {
        let max = self.questions.len();
        match number.parse::<usize>() {
            Ok(number) if (1..=max).contains(&number) => Ok(number - 1),
            _ => Err(Failure::usage(text!("this exam has no question {number}"))
                .next(text!("use a number from {min} to {max}", min = 1))),
        }
    }
}
