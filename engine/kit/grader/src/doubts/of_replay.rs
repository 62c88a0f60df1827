//! Puts what a submission says about itself to the test: its edition, its tries, its variants and its finished tasks.

use std::collections::BTreeSet;

use labkit_course::variants::student_seed;
use labkit_course::{LabFolder, Submission};
use labkit_replay::GradeOptions;
use labkit_reports::report::{Doubt, Gains, Question, Reading, Report};
use labkit_run::answer_key;
use labkit_sim::Edition;
use labkit_text::{Text, text};

use super::{changed_checks, gains, gains_in};

/// A submission with the report of its replay.
pub(crate) struct Replayed<'a> {
    pub lab: &'a LabFolder,
    pub submission: &'a Submission,
    pub report: &'a Report,
    /// The ids of the student. The first one selects the assigned variants.
    pub aliases: &'a [String],
    /// Whether the replay must earn what the student's lab has shown.
    pub is_as_played: bool,
    pub replay: &'a dyn Fn(&Submission, &GradeOptions) -> Report,
}

impl Replayed<'_> {
    pub fn questions(&self) -> Vec<Question> {
        let mut questions = vec![self.unconfirmed_tasks()];
        if self.report.points > 0 {
            questions.extend([self.earlier_edition(), self.uncounted_tries(), self.foreign_variants()]);
        }
        questions.into_iter().flatten().filter_map(Question::if_it_matters).collect()
    }

    fn earlier_edition(&self) -> Option<Question> {
        if self.submission.edition() == Edition::CURRENT {
            return None;
        }
        let losses = self.losses(self.submission, GradeOptions { has_all_refusals: true, ..self.options() });
        let detail = changed_checks(&losses);
        let readings = vec![
            self.reading("earlier", text!("the earlier edition counts"), Gains::new()),
            self.reading("current", text!("the current edition counts"), losses),
        ];
        Some(Question::new(Doubt::EarlierEdition, detail, readings))
    }

    fn uncounted_tries(&self) -> Option<Question> {
        let mut recounted = self.submission.clone();
        let limited: Vec<&str> =
            self.lab.lab.tasks.iter().flat_map(|task| task.limited_questions()).collect();
        for (question, tries) in &mut recounted.played.as_mut()?.tries {
            if limited.contains(&question.as_str()) {
                let mut wrong: BTreeSet<String> =
                    tries.wrong.iter().map(|answer| answer_key(&answer.as_str().into())).collect();
                wrong.remove(&self.submission.answers.get(question).map(answer_key).unwrap_or_default());
                tries.counted = tries.counted.max(u32::try_from(wrong.len()).unwrap_or(u32::MAX));
            }
        }
        if recounted.played == self.submission.played {
            return None;
        }
        let losses = self.losses(&recounted, self.options());
        let detail = changed_checks(&losses);
        let readings = vec![
            self.reading("counted", text!("the submission's count of tries applies"), Gains::new()),
            self.reading("listed", text!("every listed wrong answer costs a try"), losses),
        ];
        Some(Question::new(Doubt::UncountedTries, detail, readings))
    }

    /// The question stays only if another student has the same variants.
    fn foreign_variants(&self) -> Option<Question> {
        let seeds: Vec<u64> = self.aliases.iter().map(|id| student_seed(self.lab.name(), id)).collect();
        if self.lab.lab.variants.is_empty() || seeds.contains(&self.report.seed) {
            return None;
        }
        let losses = self.losses(self.submission, GradeOptions { seed: seeds[0], ..self.options() });
        let readings = vec![
            self.reading("used", text!("the variants that the work was done with count"), Gains::new()),
            self.reading("own", text!("the variants of the student's ID count"), losses),
        ];
        Some(Question::new(Doubt::SharedVariants, Text::default(), readings))
    }

    fn unconfirmed_tasks(&self) -> Option<Question> {
        let tasks = &self.submission.played.as_ref().filter(|_| self.is_as_played)?.tasks;
        let was_done = |id: &str| tasks.iter().any(|task| task.id == id && task.done);
        let claimed = gains(self.report.checks(), |task, check| {
            if was_done(task) && !check.verdict.is_good() { check.points_max } else { check.points }
        });
        Some(unconfirmed_claim(self.report.points, changed_checks(&claimed), claimed))
    }

    /// Returns what the checks lose in another replay.
    fn losses(&self, submission: &Submission, options: GradeOptions) -> Gains {
        let mut gains = gains_in(self.report, &(self.replay)(submission, &options));
        gains.retain(|_, gain| *gain < 0);
        gains
    }

    fn options(&self) -> GradeOptions {
        GradeOptions { seed: self.report.seed, skips_timeline: true, ..GradeOptions::default() }
    }

    fn reading(&self, id: &str, label: Text, gains: Gains) -> Reading {
        Reading::new(id, label, self.report.points, gains)
    }
}

/// The question about a replay with these points, if the student's lab is said to have shown more.
pub(crate) fn unconfirmed_claim(points: u32, detail: Text, claimed: Gains) -> Question {
    let readings = vec![
        Reading::new("replay", text!("the points of the replay count"), points, Gains::new()),
        Reading::new("claim", text!("the points that the student's lab showed count"), points, claimed),
    ];
    Question::new(Doubt::UnconfirmedClaim, detail, readings)
}
