//! The player: decides when each step of some work runs, and when each task ends and begins. Grading, resuming, undoing and
//! looking ahead all follow it, so they arrive at the same cluster.
//!
//! Recorded work keeps its times, and so its dates. If a replay falls behind, the next steps keep their distances from
//! each other, and the first pause before a task's steps makes up for the delay.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use labkit_course::{AnswerTime, PlayedTask};
use labkit_run::state::Run;
use labkit_steps::{Step, await_deletion};

/// A setup that takes this much longer than it did live is a different one, and moves all later times.
const SETUP_DELAY_MAX: Duration = Duration::from_secs(2);

/// The work in one task.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct TaskWork {
    /// Their times count from the start of the task.
    pub steps: Vec<Step>,
    /// `None` if the work was written by hand. The task then ends after its last step.
    pub played: Option<PlayedTask>,
}

/// What the player's caller has to do now. A task is named by its index in the work.
#[derive(Debug, Clone)]
pub enum Cue {
    /// Set up and begin this task. The first one has begun before the player starts.
    Open(usize),
    /// Run a step. A request that is unanswered after `timeout` may be waiting for the next step.
    Step { step: Box<Step>, timeout: Option<Duration> },
    /// From here on, work also counts for the task after this one.
    WorkAhead(usize),
    /// The student answers the question with this id.
    Answer(String),
    /// The student does nothing more in this task, but time passes before it ends.
    Idle,
    /// The work on this task is over.
    End(usize),
}

struct TimedCue {
    /// The time since the start of the task. Without one, the cue is due at once.
    at: Option<Duration>,
    cue: Cue,
}

/// Gives the cues for some work, each at its time.
pub struct Player {
    run: Arc<Run>,
    work: Vec<TaskWork>,
    task: usize,
    /// The remaining cues of the task.
    cues: VecDeque<TimedCue>,
    previous: Option<Cue>,
    /// When the previous cue was given.
    previous_at: Duration,
    /// When the task began, according to the work.
    task_began: Duration,
    /// How far the replay is behind the recorded times.
    delay: Duration,
}

impl Player {
    /// `task_began` is the time at which the first task of the work has begun.
    pub fn new(run: &Arc<Run>, work: Vec<TaskWork>, task_began: Duration) -> Player {
        let cues = work.first().map_or_else(VecDeque::new, |first| cues_of(first, 0));
        Player {
            run: run.clone(),
            work,
            task: 0,
            cues,
            previous: None,
            previous_at: task_began,
            task_began,
            delay: Duration::ZERO,
        }
    }

    /// Goes on with other work, which must have the same tasks before the one that is about to begin.
    pub(crate) fn replace_work(&mut self, work: Vec<TaskWork>) {
        if self.previous.is_none() {
            *self = Player::new(&self.run, work, self.task_began);
        } else {
            self.work = work;
        }
    }

    /// Waits until the next cue is due. Returns `None` at the end of the work.
    pub async fn next_cue(&mut self) -> Option<Cue> {
        if let Some(Cue::Open(index)) = self.previous {
            self.enter(index);
        }
        let TimedCue { at, mut cue } = self.cues.pop_front()?;
        if let Some(at) = at {
            // A setup or the checks may have taken longer than they did live.
            if matches!(self.previous, Some(Cue::Open(_) | Cue::End(_))) {
                self.delay = self.run.now().saturating_sub(self.task_began + at);
            }
            self.run.sleep_until(self.due(at)).await;
        }
        match &mut cue {
            Cue::Open(index) if *index == self.work.len() => return None,
            Cue::Step { step, timeout } if at.is_some() => *timeout = self.prepare(step).await,
            _ => {}
        }
        if !matches!(cue, Cue::WorkAhead(_) | Cue::Answer(_) | Cue::Idle) {
            self.previous = Some(cue.clone());
            self.previous_at = self.run.now();
        }
        Some(cue)
    }

    /// Converts a time in the task to a time of the run.
    fn due(&self, at: Duration) -> Duration {
        (self.task_began + self.delay + at).min(self.run.until)
    }

    /// Turns to a task whose setup has just ended.
    fn enter(&mut self, index: usize) {
        if index == self.task {
            return;
        }
        let setup_time = self.run.now().saturating_sub(self.previous_at);
        self.task_began = match (&self.work[self.task].played, &self.work[index].played) {
            (Some(previous_task), Some(next_task)) => {
                let recorded = next_task.setup.map(|setup| setup.0);
                let recorded = recorded.filter(|recorded| setup_time <= *recorded + SETUP_DELAY_MAX);
                self.task_began + time_of_leaving(previous_task) + recorded.unwrap_or(setup_time)
            }
            _ => self.run.now(),
        };
        self.task = index;
        self.delay = Duration::ZERO;
        self.cues = cues_of(&self.work[index], index);
    }

    /// Gets a step with a time ready to run. Returns the time until the next cue.
    async fn prepare(&self, step: &mut Step) -> Option<Duration> {
        if let Some(Cue::Step { step: previous, .. }) = &self.previous
            && previous.at == step.at
        {
            await_deletion(&self.run, previous, step).await;
        }
        let next = self.cues.iter().find(|next| !matches!(next.cue, Cue::Answer(_) | Cue::Idle))?.at?;
        // A task can end while time is being skipped. A jump that suspends the machines also sets the date, so it stays whole.
        if let Some(skipped) = &mut step.fast_forward
            && !skipped.suspends_machines()
            && self.work[self.task].played.is_some()
        {
            skipped.0 = skipped.0.min(next.saturating_sub(step.at?.0));
        }
        Some(self.due(next).saturating_sub(self.run.now()))
    }
}

/// The time from the start of a task to the setup of the next one.
fn time_of_leaving(played: &PlayedTask) -> Duration {
    played.lasted.0 + played.pause.map_or(Duration::ZERO, |pause| pause.0)
}

/// Returns the cues of the task with this index, in order, up to the opening of the next one.
fn cues_of(work: &TaskWork, index: usize) -> VecDeque<TimedCue> {
    let played = work.played.as_ref();
    let lasted = played.map(|played| played.lasted.0);
    let count_in_task = work.steps.iter().take_while(|step| !step.after_task).count();
    let (during_task, after_task) = work.steps.split_at(count_in_task);

    let mut cues = with_answers(during_task, played.map_or(&[], |played| &played.answered));
    // A task that was done has ended at the first moment at which it could.
    let action_count = cues.iter().rposition(|timed| !is_wait(&timed.cue)).map_or(0, |last| last + 1);
    if played.map_or(action_count < cues.len(), |played| !played.done) {
        cues.insert(action_count, TimedCue { at: None, cue: Cue::Idle });
    }
    cues.push_back(TimedCue { at: lasted, cue: Cue::End(index) });
    if let Some(ahead) = played.and_then(|played| played.ahead) {
        let at = Some(ahead.0);
        let cue = Cue::WorkAhead(index);
        if at < lasted {
            let position = cues.iter().take_while(|earlier| earlier.at < at).count();
            cues.insert(position, TimedCue { at, cue });
        } else {
            cues.push_back(TimedCue { at: None, cue });
        }
    }
    cues.extend(after_task.iter().map(cue_of_step));
    cues.push_back(TimedCue { at: played.map(time_of_leaving), cue: Cue::Open(index + 1) });
    cues
}

/// Merges steps and answers by their times. While the clock is stopped, their order is unknown, so the answer is repeated.
fn with_answers(steps: &[Step], answers: &[AnswerTime]) -> VecDeque<TimedCue> {
    let cue_of =
        |answer: &AnswerTime| TimedCue { at: Some(answer.at.0), cue: Cue::Answer(answer.id.clone()) };
    let mut cues = VecDeque::new();
    let mut remaining = answers;
    for step in steps {
        cues.extend(remaining.iter().take_while(|answer| Some(answer.at) <= step.at).map(cue_of));
        remaining = &remaining[remaining.iter().take_while(|answer| Some(answer.at) < step.at).count()..];
        cues.push_back(cue_of_step(step));
    }
    cues.extend(remaining.iter().map(cue_of));
    cues
}

fn is_wait(cue: &Cue) -> bool {
    matches!(cue, Cue::Step { step, .. } if step.wait.is_some() || step.fast_forward.is_some())
}

fn cue_of_step(step: &Step) -> TimedCue {
    TimedCue { at: step.at.map(|at| at.0), cue: Cue::Step { step: Box::new(step.clone()), timeout: None } }
}
