//! The questions of one practice exam, and what the student has done with them. A question is a drill, or a lab in
//! `drills/questions/`.

use std::fs;
use std::hash::{BuildHasher, RandomState};
use std::path::Path;

use labkit_course::drills::{Catalogue, Domain, Drill, DrillExam, Drills, question_folder};
use labkit_live::practice::{Miss, QuestionResult};
use labkit_live::{BestScore, BestScores};
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_screen::Failure;
use labkit_storage::files::{cannot_read, cannot_write, create_parent, write_atomically};
use labkit_storage::{CourseKey, real_time};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::history::History;

const FILE: &str = "exam.json";

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Paper {
    pub course: CourseKey,
    pub attempt: ExamAttempt,
    pub pass_percent: u32,
    /// The titles of the domains.
    pub domains: Vec<Text>,
    #[serde(rename = "drills")]
    pub questions: Vec<Question>,
    /// The index of the current question. Without it, that is the first one that is not graded.
    pub opened: Option<usize>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Question {
    pub lab: String,
    /// An index of [`Paper::domains`].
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
        (self.misses, self.explanation) = (result.misses, result.explanation);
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

/// Chooses the questions that the student has seen least recently.
struct Draw<'a> {
    pool: Vec<Drill<'a>>,
    history: History<'a>,
    scores: BestScores,
    level: usize,
    random: RandomState,
    drawn: Vec<Question>,
}

impl Draw<'_> {
    fn is_new(&self, lab: &str) -> bool {
        self.drawn.iter().all(|own| own.lab != lab)
    }

    fn drill(&mut self, domain: &Domain) -> Option<Question> {
        let topic = |drill: &Drill<'_>| domain.topics.iter().find(|topic| drill.has_topic(topic)).cloned();
        let of_domain = Vec::from_iter(
            self.pool.iter().filter(|drill| topic(drill).is_some() && self.is_new(&drill.name())),
        );
        // A domain may have no drill at this level.
        let nearest = of_domain.iter().map(|drill| drill.level).min_by_key(|own| own.abs_diff(self.level))?;
        let drill = self.history.choose(of_domain.into_iter().filter(|drill| drill.level == nearest))?;
        self.history.avoid(drill);
        let causes = drill.causes.iter().map(|(_, cause)| cause.title.clone()).collect();
        Some(Question { lab: drill.name(), topic: topic(drill), causes, ..Question::default() })
    }

    fn other(&self, domain: &Domain) -> Option<Question> {
        let unused = domain.questions.iter().filter(|name| self.is_new(name));
        let seen = |name: &String| self.scores.get(name).map(|score| (score.is_full(), score.at));
        let lab = unused.min_by_key(|name| (seen(name), self.random.hash_one(name)))?.clone();
        Some(Question { lab, ..Question::default() })
    }
}

impl Paper {
    pub fn draw(
        all: &Drills,
        plan: &DrillExam,
        course: CourseKey,
        scores: BestScores,
        level: usize,
    ) -> Result<Paper, Failure> {
        let pool = all.catalogues.iter().flat_map(Catalogue::pool).collect();
        let history = History::of(all, scores.clone());
        let mut draw = Draw { pool, history, scores, level, random: RandomState::new(), drawn: Vec::new() };
        for (place, domain) in plan.allot(draw.random.hash_one(())).into_iter().enumerate() {
            let question = if place % 2 == 0 {
                draw.drill(domain).or_else(|| draw.other(domain))
            } else {
                draw.other(domain).or_else(|| draw.drill(domain))
            };
            let question = question.ok_or_else(|| {
                Failure::usage(text!(
                    "the domain {title} has too few questions for its weight",
                    title = domain.title
                ))
            })?;
            let of_topic = question.topic.as_ref().and_then(|topic| plan.taught_in.get(topic));
            let taught_in = plan.taught_in.get(&question.lab).or(of_topic).cloned();
            let domain = plan.domains.iter().take_while(|own| *own != domain).count();
            draw.drawn.push(Question { domain, taught_in, ..question });
        }
        let Draw { drawn: mut questions, random, .. } = draw;
        // In the order of the domains, the position of a drill would reveal its topic.
        questions.sort_by_key(|question| random.hash_one((&question.lab, "order")));
        let attempt = ExamAttempt::current(None, plan.minutes, real_time::date());
        let domains = plan.domains.iter().map(|domain| domain.title.clone()).collect();
        Ok(Paper { course, attempt, pass_percent: plan.pass_percent, domains, questions, opened: None })
    }

    pub fn load(folder: &Path) -> Result<Option<Paper>, Failure> {
        let file = folder.join(FILE);
        let read = || -> std::io::Result<Paper> { Ok(serde_json::from_slice(&fs::read(&file)?)?) };
        file.exists().then(read).transpose().map_err(|error| cannot_read(&file, &error))
    }

    pub fn save(&self, folder: &Path) -> Result<(), Failure> {
        let file = folder.join(FILE);
        let written = create_parent(&file)
            .and_then(|()| write_atomically(&file, json!(self).to_string().as_bytes(), 0o600));
        written.map_err(|error| cannot_write(&file, &error))
    }

    pub fn is_time_up(&self) -> bool {
        self.attempt.time_left(real_time::date()).is_zero()
    }

    pub fn current(&self) -> Option<usize> {
        let opened = self.opened.filter(|index| *index < self.questions.len());
        opened.or_else(|| self.questions.iter().position(|question| question.score.is_none()))
    }

    /// Returns the next question that has not begun. After the last one, the search continues with the first.
    pub fn following(&self) -> Option<usize> {
        let current = self.current()?;
        (current + 1..self.questions.len())
            .chain(0..current)
            .find(|index| self.questions[*index].score.is_none())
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
