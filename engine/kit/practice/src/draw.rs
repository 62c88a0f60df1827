//! Draws the questions of a practice exam. The weights decide the domain of each place, and the student's history
//! decides its question.

use jiff::Timestamp;
use labkit_course::drills::{Catalogue, Domain, Drill, Drills};
use labkit_live::BestScores;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_screen::Failure;
use labkit_sim::Seed;
use labkit_text::text;

use crate::exam::{PracticeExam, Question};
use crate::history::{History, random_rank};

impl PracticeExam {
    /// Draws an exam that starts `now`, with drills of this level. `scores` has the student's drills and questions.
    pub fn draw(
        drills: &Drills,
        scores: &BestScores,
        level: usize,
        now: Timestamp,
        seed: Seed,
    ) -> Result<PracticeExam, Failure> {
        let plan = drills.exam.as_ref().ok_or_else(|| {
            Failure::usage(text!("this course has no practice exam"))
                .next(text!("its author can define one in drills/exam.yaml"))
        })?;
        let pool = drills.catalogues.iter().flat_map(Catalogue::pool).collect();
        let history = History::of(drills, scores);
        let mut draw = Draw { pool, history, scores, level, seed, drawn: Vec::new() };
        for (place, domain) in plan.allot(seed.0).into_iter().enumerate() {
            // Drills and written questions alternate, as far as the domain has both.
            let question = if place % 2 == 0 {
                draw.drill(domain).or_else(|| draw.written_question(domain))
            } else {
                draw.written_question(domain).or_else(|| draw.drill(domain))
            };
            let question = question.ok_or_else(|| {
                Failure::usage(text!(
                    "the domain {title} has too few questions for its weight",
                    title = domain.title
                ))
            })?;
            let of_topic = question.topic.as_ref().and_then(|topic| plan.taught_in.get(topic));
            let taught_in = plan.taught_in.get(&question.lab).or(of_topic).cloned();
            let domain = plan.domains.iter().take_while(|earlier| *earlier != domain).count();
            draw.drawn.push(Question { domain, taught_in, ..question });
        }
        let mut questions = draw.drawn;
        // In the order of the domains, the position of a drill would reveal its topic.
        questions.sort_by_key(|question| random_rank(seed.derive("order"), &question.lab));
        Ok(PracticeExam {
            attempt: ExamAttempt::current(None, plan.minutes, now),
            pass_percent: plan.pass_percent,
            domains: plan.domains.iter().map(|domain| domain.title.clone()).collect(),
            questions,
            opened: None,
        })
    }
}

/// Chooses the questions that the student has seen least recently.
struct Draw<'a> {
    pool: Vec<Drill<'a>>,
    history: History<'a>,
    scores: &'a BestScores,
    level: usize,
    seed: Seed,
    drawn: Vec<Question>,
}

impl Draw<'_> {
    fn is_new(&self, lab: &str) -> bool {
        self.drawn.iter().all(|question| question.lab != lab)
    }

    /// Draws a drill of a domain, at the level nearest to the wanted one. Later draws avoid its causes.
    fn drill(&mut self, domain: &Domain) -> Option<Question> {
        let topic = |drill: &Drill<'_>| domain.topics.iter().find(|topic| drill.has_topic(topic)).cloned();
        let of_domain: Vec<_> =
            self.pool.iter().filter(|drill| topic(drill).is_some() && self.is_new(&drill.name())).collect();
        // A domain may have no drill at this level.
        let nearest =
            of_domain.iter().map(|drill| drill.level).min_by_key(|level| level.abs_diff(self.level))?;
        let candidates = of_domain.into_iter().filter(|drill| drill.level == nearest);
        let drill = self.history.choose(candidates, self.seed)?;
        self.history.avoid(drill);
        let causes = drill.causes.iter().map(|(_, cause)| cause.title.clone()).collect();
        Some(Question { lab: drill.name(), topic: topic(drill), causes, ..Question::default() })
    }

    /// Prefers new questions, then missed ones, then the oldest.
    fn written_question(&self, domain: &Domain) -> Option<Question> {
        let unused = domain.questions.iter().filter(|name| self.is_new(name));
        let seen = |name: &String| self.scores.get(name).map(|score| (score.is_full(), score.at));
        let lab = unused.min_by_key(|name| (seen(name), random_rank(self.seed, name)))?.clone();
        Some(Question { lab, ..Question::default() })
    }
}
