//! Repeats work in a new cluster, and stops at the end of each task so that the caller can judge it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labkit_checks::{Watches, WorkAhead, watch_answers, watch_events};
use labkit_cluster::BootError;
use labkit_course::{Lab, Submission};
use labkit_reports::report::Report;
use labkit_run::state::{Audience, Run, RunSettings};
use labkit_sim::World;
use labkit_steps::{Step, Templates, await_reaction, run_step};
use labkit_text::Text;

use crate::options::GradeOptions;
use crate::player::{Cue, Player, TaskWork};
use crate::report::unreached_task;
use crate::setup::{begin_task, boot_at, run_setup, run_task_setup};
use crate::sources::{first_task_of_sources, source_steps};
use crate::webhooks::SubmittedWebhooks;

/// Everything that determines a replay, apart from the seeds of its world.
#[derive(Debug, Clone)]
pub struct Script {
    /// The lab with its variants filled in.
    pub lab: Lab,
    /// The answers and the circumstances of the work. Its steps are in `tasks`.
    pub submission: Submission,
    /// The tasks that the student has begun.
    pub tasks: Vec<TaskWork>,
    pub options: GradeOptions,
    /// The deadline for steps, in virtual time.
    pub until: Duration,
}

/// A script that is being played.
pub(crate) struct Replay {
    pub script: Arc<Script>,
    pub run: Arc<Run>,
    player: Player,
    webhooks: Arc<SubmittedWebhooks>,
    work_ahead: WorkAhead,
    /// The index of the current task.
    task: usize,
    /// The task whose setup has run, until it begins.
    set_up: Option<usize>,
    /// The watches of the current task.
    pub watches: Watches,
    /// The failures of later tasks' setups, which the student's work may have caused.
    setup_failures: Vec<Text>,
}

impl Script {
    /// Divides the steps of a submission among the tasks that the student has begun.
    pub(crate) fn of(lab: Lab, submission: Submission, options: GradeOptions, until: Duration) -> Script {
        let mut steps = steps_by_task(&lab, &submission.steps);
        if submission.is_for_earlier_version_of(&lab) {
            steps.entry(0).or_default().splice(0..0, lab.submission.earlier.clone());
        }
        let played = submission.played.as_ref().map(|played| &played.tasks);
        let begun_count = played.map_or(usize::MAX, Vec::len).min(lab.tasks.len());
        let first_of_sources = first_task_of_sources(&lab, &submission, &options);
        let mut tasks = Vec::new();
        for index in 0..begun_count {
            let steps = steps.remove(&index).unwrap_or_default();
            if first_of_sources.is_some_and(|first| first <= index) {
                tasks.push(TaskWork { steps: source_steps(&steps), played: None });
            } else {
                tasks.push(TaskWork { steps, played: played.map(|played| played[index].clone()) });
            }
        }
        Script { lab, submission, tasks, options, until }
    }

    /// Boots the lab's cluster as it was for this work.
    pub(crate) async fn boot(&self, world: &World) -> Result<Arc<Run>, BootError> {
        let played = self.submission.played.as_ref();
        let mut edition = self.submission.edition();
        if self.options.has_all_refusals {
            edition = edition.with_all_refusals();
        }
        match played {
            Some(played) => world.reproduce(edition, played.winners.clone()),
            None if !self.options.trusted => world.reproduce(edition, BTreeMap::new()),
            // A lab's own submissions follow the lab into every edition, and keep only their timing.
            None if self.submission.has_timed_steps() => world.skip_latencies(),
            None => {}
        }
        if let Some(key_seed) = played.and_then(|played| played.key_seed) {
            world.set_secret(key_seed.0);
        }
        let date = played.and_then(|played| played.date);
        let boot = played.and_then(|played| Some(played.boot?.0));
        let cluster = boot_at(world, &self.lab.cluster, date, boot).await?;
        cluster.allow_sleep();
        let run = Run::new(cluster, self.run_settings());
        self.configure(&run);
        Ok(run)
    }

    pub(crate) fn run_settings(&self) -> RunSettings {
        let GradeOptions { trusted, reveal_answers, .. } = self.options;
        // The report of an exam reveals the answers to a student, who must not get the notes for the lab's author.
        let audience = if reveal_answers && !self.was_exam() { Audience::Author } else { Audience::Student };
        RunSettings { trusted, reveal_answers, until: self.until, audience }
    }

    fn was_exam(&self) -> bool {
        self.submission.played.as_ref().is_some_and(|played| played.exam.is_some())
    }

    /// Tells the run what the submission reports besides its steps.
    pub(crate) fn configure(&self, run: &Run) {
        let Script { lab, submission, options, .. } = self;
        if !options.live_seeds_only {
            run.trials.add_grading_seeds();
        }
        let mut observed = submission.observed.clone();
        // Only the checks with `live` accept a value from the student's own run.
        let live_questions =
            || lab.checks().filter(|check| check.live).filter_map(|check| check.answer.as_ref());
        observed.retain(|id, _| live_questions().any(|question| question.id == *id));
        run.observe(observed, submission.played.as_ref().map(|played| played.lab_version.clone()));
        run.set_submitted_files(submission.files.clone());
        run.set_unapplied(submission.unapplied.clone());
        for (question, tries) in submission.played.iter().flat_map(|played| &played.tries) {
            run.change_try_log(question, |log| log.recorded = tries.counted);
        }
        for step in submission.steps.iter().rev().filter_map(|step| step.program.as_ref()) {
            step.offer_as_last_version(run);
        }
    }
}

impl Replay {
    /// Runs the setups of the lab and of its first task, whose failures are `bugs`.
    pub async fn begin(script: &Arc<Script>, run: &Arc<Run>, bugs: &mut Vec<String>) -> Replay {
        run_setup(run, &script.lab, bugs).await;
        let world = run.cluster.world();
        let played = script.submission.played.as_ref().map_or(&[][..], |played| &played.tasks);
        let webhooks = Arc::new(SubmittedWebhooks::of(played, world.clock().clone()));
        world.set_outside(webhooks.clone());
        Replay {
            script: script.clone(),
            run: run.clone(),
            player: Player::new(run, script.tasks.clone(), run.now()),
            webhooks,
            work_ahead: WorkAhead::default(),
            task: 0,
            set_up: (!script.tasks.is_empty()).then_some(0),
            watches: Watches::new(),
            setup_failures: Vec::new(),
        }
    }

    /// Goes on with another script, which must have the same start for the task that is set up.
    pub fn replace_script(&mut self, script: Arc<Script>) {
        self.player.replace_work(script.tasks.clone());
        self.script = script;
    }

    /// Plays until the next task is set up, and returns its index. Calls `after_step` after each step.
    pub async fn set_up_task(&mut self, after_step: &mut (dyn FnMut() + Send)) -> Option<usize> {
        if self.set_up.is_none() {
            self.set_up = self.follow_cues(after_step).await;
        }
        self.set_up
    }

    /// Like [`Replay::set_up_task`], but up to the end of that task.
    pub async fn play_task(&mut self, after_step: &mut (dyn FnMut() + Send)) -> Option<usize> {
        let index = self.set_up_task(after_step).await?;
        self.open(index);
        self.follow_cues(after_step).await
    }

    /// Plays until a task is set up or has ended, and returns its index.
    async fn follow_cues(&mut self, after_step: &mut (dyn FnMut() + Send)) -> Option<usize> {
        let run = &self.run.clone();
        loop {
            match self.player.next_cue().await? {
                Cue::Open(index) => {
                    self.setup_failures.extend(run_task_setup(run, &self.script.lab, index).await);
                    return Some(index);
                }
                Cue::Step { step, timeout } => {
                    let templates = Templates::of_submission(run);
                    // A failed step is not an error of the grader. The report lists it, and the checks show its effect.
                    let _ = run.gaps.of_work.collect(run_step(run, &step, templates, timeout)).await;
                    if let Some(answer) = &step.answer {
                        // The world reports a panic as a bug.
                        let _ = self.script.lab.tasks[self.task].measure_for_answer(run, &answer.id).await;
                    }
                    after_step();
                }
                Cue::Answer(question) => {
                    self.give_answer(&question).await;
                    self.script.lab.tasks[self.task].measure_for_answer(run, &question);
                    tokio::task::yield_now().await;
                }
                Cue::Idle => self.watch_wait(),
                Cue::WorkAhead(index) => {
                    self.work_ahead = WorkAhead::begin(run, &self.script.lab.tasks[index..])
                }
                Cue::End(index) => {
                    self.end(index).await;
                    return Some(index);
                }
            }
        }
    }

    /// Adds the tasks that the work has not reached to a report, and the setups that have failed.
    pub fn complete(self, report: &mut Report) {
        let tasks = self.script.lab.tasks.iter().zip(&mut report.tasks);
        for (task, unreached) in tasks.skip(self.script.tasks.len()) {
            *unreached = unreached_task(task);
        }
        for failure in self.setup_failures {
            if self.run.trusted { report.bugs.push(failure.en) } else { report.warnings.push(failure) }
        }
    }

    /// Begins a task whose setup has run.
    fn open(&mut self, index: usize) {
        let Script { lab, submission, options, .. } = &*self.script;
        self.task = index;
        self.set_up = None;
        self.webhooks.begin_task(index);
        if first_task_of_sources(lab, submission, options) == Some(index) {
            self.run.trials.stop_starting_programs();
        }
        let work_ahead = std::mem::take(&mut self.work_ahead);
        self.watches = begin_task(&self.run, &lab.tasks[index], work_ahead, Duration::MAX);
    }

    /// Waits for the faults of a task that was not recorded, and gives the answers that no step has given.
    async fn end(&self, index: usize) {
        let run = &self.run;
        let task = &self.script.lab.tasks[index];
        if self.script.tasks[index].played.is_none() {
            task.await_schedule(run).await;
            if task.has_check_that_settles() {
                await_reaction(run).await;
            }
        }
        // Answers without a time are given last, because they are about the run.
        for question in task.answer_checks() {
            self.give_answer(&question.id).await;
        }
    }

    /// Gives the submission's answer to a question, unless the run has one.
    async fn give_answer(&self, question: &str) {
        let run = &self.run;
        if let Some(answer) = self.script.submission.answers.get(question)
            && run.answered(question).is_none()
        {
            let step = Step::answer(question, answer.clone());
            // The report lists the step with its error.
            let _ = run_step(run, &step, Templates::of_submission(run), None).await;
        }
    }

    /// Keeps the verdicts that the current task has without the wait that follows.
    fn watch_wait(&mut self) {
        let task = &self.script.lab.tasks[self.task];
        let mut watches = watch_events(&self.run, task);
        // A lab that shows verdicts has told the student when an answer has come true.
        if self.script.tasks[self.task].played.is_none() || self.script.was_exam() {
            watches.extend(watch_answers(&self.run, task));
        }
        // Work ahead of the task has its verdict already.
        watches.append(&mut self.watches);
        self.watches = watches;
    }
}

/// Groups the steps by task. A step that names no task belongs to the same task as the step before it.
pub fn steps_by_task(lab: &Lab, steps: &[Step]) -> BTreeMap<usize, Vec<Step>> {
    let mut by_task: BTreeMap<usize, Vec<Step>> = BTreeMap::new();
    let mut current = 0;
    for step in steps {
        let named = step.task.as_ref().and_then(|id| lab.tasks.iter().position(|task| task.id == *id));
        // Steps are in the order they were done, so a later step never belongs to an earlier task.
        current = named.unwrap_or(current).max(current);
        by_task.entry(current).or_default().push(step.clone());
    }
    by_task
}
