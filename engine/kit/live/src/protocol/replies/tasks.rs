//! The replies about a lab's tasks: their texts, checks, trials and hints.

use labkit_checks::QuestionForm;
use labkit_cluster::TimelineEntry;
use labkit_reports::finding::Finding;
use labkit_reports::report::{FaultReport, StepReport, TimelineGap, Verdict};
use labkit_screen::Exit;
use labkit_text::{Language, Text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{ExamView, LostPoints};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct CheckResults {
    pub lab: String,
    pub title: Text,
    pub points: u32,
    pub points_max: u32,
    pub tasks: Vec<TaskView>,
    /// All questions of the tasks that have begun.
    pub questions: Vec<Question>,
    /// Index of the current task. `None` when all tasks are done.
    pub current_task: Option<usize>,
    /// Whether the current task has changed since `check` or `task` last showed its text.
    pub is_new_task: bool,
    /// Whether the student opens each task, but has not opened the current one. It has begun by itself, for example to
    /// repeat work after a reset.
    pub is_unopened: bool,
    /// Whether the current task is finished, and the student has yet to open the next one.
    pub is_waiting: bool,
    /// What the current task needs and does not have, each with the way to get there. Once its checks have passed, these
    /// are the steps that its text still has.
    pub missing_steps: Vec<Text>,
    /// Says that the student has broken a rule of the current task, or has deleted an object that it needs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub setback: Option<SetbackView>,
    /// Whether the student has given up the drill.
    pub gave_up: bool,
    /// Whether the student has done something in the current task.
    pub is_attempted: bool,
    pub bugs: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exam: Option<ExamView>,
    /// Checks that would get fewer points in grading, because the submission leaves out an action.
    pub lost: Vec<LostPoints>,
    /// Absent in the simulation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<RealClusterView>,
}

/// The real cluster of a lab. The points on it are practice.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct RealClusterView {
    pub context: String,
    /// Says that the current task is waiting for the judge.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending: Option<Text>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SetbackView {
    pub text: Text,
    /// The number of commands that undo has to take back, if the mistake's command is known.
    pub undo_count: Option<u32>,
}

impl CheckResults {
    /// Says that the current task is not done until the judge has watched a real cluster.
    pub fn pending(&self) -> Option<&Text> {
        self.cluster.as_ref()?.pending.as_ref()
    }

    /// Returns the number of the first task that the student has left, and that a retry can improve.
    pub fn task_to_retry(&self) -> Option<usize> {
        let earlier = &self.tasks[..self.current_task?];
        earlier.iter().position(|task| self.can_earn_more(task)).map(|index| index + 1)
    }

    /// Whether a task has a failing check that is not a question without tries.
    pub fn can_earn_more(&self, task: &TaskView) -> bool {
        let fails = |check: &CheckView| matches!(check.verdict, Verdict::Failed | Verdict::NotYet);
        task.checks.iter().any(|check| fails(check) && !self.is_out_of_tries(check))
    }

    pub fn mode(&self) -> labkit_course::Mode {
        self.exam.map_or(labkit_course::Mode::Practice, |_| labkit_course::Mode::Exam)
    }

    /// Whether all checks of the last task pass, which earns the lab's closing section.
    pub fn is_last_task_solved(&self) -> bool {
        let is_solved = |task: &TaskView| task.begun && task.is_solved();
        self.mode().shows_results() && self.pending().is_none() && self.tasks.last().is_some_and(is_solved)
    }

    /// Whether the checks of the current task have passed, so that the missing steps are its last ones.
    pub fn has_task_ended(&self) -> bool {
        self.is_waiting || self.is_last_task_solved()
    }

    /// Sets the states of the task with the index `current`, and of those before it.
    pub(crate) fn with_task_states(mut self, current: usize) -> CheckResults {
        if !self.mode().shows_results() {
            return self;
        }
        for task in &mut self.tasks[..current] {
            task.state = if task.is_solved() { TaskState::Done } else { TaskState::Skipped };
        }
        if self.has_task_ended() {
            self.tasks[current].state =
                if self.missing_steps.is_empty() { TaskState::Done } else { TaskState::StepsLeft };
        }
        self
    }

    /// Whether a check waits for a question that has no tries left.
    pub fn is_out_of_tries(&self, check: &CheckView) -> bool {
        let Some(id) = &check.question else { return false };
        self.questions
            .iter()
            .any(|question| question.id == *id && !question.is_right && question.tries_left == Some(0))
    }

    /// Returns the exit code of `labkit check`.
    pub fn exit(&self) -> Exit {
        if !self.bugs.is_empty() {
            Exit::Bug
        } else if (self.points == self.points_max && self.pending().is_none()) || !self.mode().shows_results()
        {
            Exit::Passed
        } else {
            Exit::Failed
        }
    }
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct CheckUpdate {
    /// The lab's change count before the check.
    #[serde(rename = "news")]
    pub change_count: u64,
    /// Real time that the check took.
    pub took_ms: u64,
    pub paused: bool,
    pub checked: CheckResults,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct TaskView {
    pub id: String,
    pub title: Option<Text>,
    /// The task's section of the README, as plain text for a terminal.
    pub text: Text,
    /// Whether the task is the current one or an earlier one.
    pub begun: bool,
    pub state: TaskState,
    pub checks: Vec<CheckView>,
    /// Says how many hidden checks the task has. Such a task stays open until the student leaves it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub withheld_notice: Option<Text>,
    /// Set once all checks pass.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub explanation: Option<Text>,
}

/// How far the student has got with a task. In an exam, all tasks stay open.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum TaskState {
    Open,
    StepsLeft,
    Done,
    Skipped,
}

impl TaskView {
    /// Returns the title, or the id if the task has none.
    pub fn title(&self, language: Language) -> &str {
        self.title.as_ref().map_or(&self.id, |title| title.for_language(language))
    }

    /// Whether all checks pass. Wrong answers may still have cost points.
    pub fn is_solved(&self) -> bool {
        self.checks.iter().all(|check| check.verdict.is_good())
    }

    /// Whether only hidden checks may still fail.
    pub fn passes_visible_checks(&self) -> bool {
        self.withheld_notice.is_some() && self.is_solved()
    }

    /// Returns the points of the task and their maximum.
    pub fn points(&self) -> (u32, u32) {
        let sum = |points: fn(&CheckView) -> u32| self.checks.iter().map(points).sum();
        (sum(|check| check.points), sum(|check| check.points_max))
    }
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct CheckView {
    pub id: String,
    pub title: Text,
    pub points: u32,
    pub points_max: u32,
    /// For a written answer, the points that the instructor can award.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub instructor_points: Option<u32>,
    pub verdict: Verdict,
    /// Id of the question that this check waits for.
    pub unanswered: Option<String>,
    /// Whether the check fails now, but will pass as soon as the cluster reaches the expected state.
    pub can_still_pass: bool,
    /// Why the check does not pass. It is empty if it does.
    pub finding: Finding,
    pub error: Option<String>,
    /// `error` in every language.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub localized_error: Option<Text>,
    pub hint: Option<Text>,
    /// Id of the question whose answer this check evaluates.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub question: Option<String>,
    /// Whether `labkit trial` can open the run of this check.
    pub is_trial: bool,
}

impl CheckView {
    pub(crate) fn is_failed_trial(&self) -> bool {
        self.is_trial && matches!(self.verdict, Verdict::Failed | Verdict::NotYet)
    }
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Question {
    /// The id that `labkit answer` takes.
    pub id: String,
    pub title: Text,
    pub answer: Option<Value>,
    pub is_right: bool,
    /// Whether the answer was checked and does not match the run.
    pub is_wrong: bool,
    /// Why the answer is not checked yet, if its check waits for another one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waits: Option<Text>,
    /// Whether the question's task has ended, so that its answer is final.
    pub is_over: bool,
    /// The number of answers that the student can still give, if it is limited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tries_left: Option<u32>,
    /// Explains the tries that are left, and the cost of a wrong answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<Text>,
    /// Absent if the question has no type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub form: Option<QuestionForm>,
}

/// A question without its verdict.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct QuestionOutline {
    pub id: String,
    /// Whether the current task asks it. Other questions have no options.
    pub is_current: bool,
    pub is_list: bool,
    pub options: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Trials {
    /// The trials of the tasks that have begun.
    pub trials: Vec<CheckView>,
    pub opened: Option<TrialView>,
}

/// The last run of a trial. Its times count from the first step.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct TrialView {
    pub id: String,
    pub title: Text,
    pub does: Text,
    /// Whether the trial ran in a new cluster instead of a copy.
    pub is_fresh: bool,
    /// Whether it is the trial of a program. The summary of its timeline has the program's own messages and log.
    pub is_program: bool,
    pub steps: Vec<StepReport>,
    pub checks: Vec<CheckView>,
    /// The reason why `checks` is empty.
    pub problem: Option<Text>,
    #[schemars(with = "Vec<Value>")]
    pub faults: Vec<FaultReport>,
    #[schemars(with = "Vec<Value>")]
    pub timeline: Vec<TimelineEntry>,
    #[schemars(with = "Vec<Value>")]
    pub left_out: Vec<TimelineGap>,
    pub bugs: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<labkit_reports::picture::Picture>")]
    pub picture: Option<Value>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TaskText {
    pub lab: String,
    pub id: String,
    /// The title, or the id if the task has none.
    pub title: Text,
    /// Number of the task, from 1.
    pub number: usize,
    /// Number of the current task, and of all tasks.
    pub current: usize,
    pub count: usize,
    /// Whether the current task is finished, and the student has yet to open the next one.
    pub is_waiting: bool,
    /// As in [`CheckResults`].
    pub missing_steps: Vec<Text>,
    /// The text before the first task. It is empty for the other tasks.
    pub introduction: Text,
    pub text: Text,
    /// The numbers of the quizzes that the student has answered since the lab was started or continued.
    pub answered_quizzes: Vec<usize>,
}

/// A quiz of the lab's page. Its texts are plain text for a terminal.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct QuizView {
    /// Counts the quizzes of the page, from 1.
    pub number: usize,
    /// Whether it belongs to the current task.
    pub is_current: bool,
    /// The question with its options, as the task shows it.
    pub text: String,
    /// Empty for an open question.
    pub options: Vec<QuizOptionView>,
    pub outcome: String,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct QuizOptionView {
    pub letter: String,
    /// Begins with the letter.
    pub text: String,
    pub is_right: bool,
}

/// The closing section of the lab's page.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Lesson {
    /// Empty if the page has none.
    pub text: Text,
    /// Whether this is the first request since the student has earned it.
    pub is_new: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Hints {
    /// The hints given so far, newest last.
    pub given: Vec<HintView>,
    /// Number of hints that are left.
    pub left: usize,
    /// All tasks have ended.
    pub is_complete: bool,
    /// The current task is finished, and the student has yet to open the next one.
    pub is_waiting: bool,
    /// As in the results of the checks.
    pub missing_steps: Vec<Text>,
    /// The number of a task that the student has left unfinished.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub task_to_retry: Option<usize>,
    pub is_on_real_cluster: bool,
    /// The student can give up, and read the explanation.
    pub can_give_up: bool,
    /// A mistake that the hints do not allow for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub setback: Option<SetbackView>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HintView {
    pub task: String,
    /// Number of the task, from 1.
    pub task_number: usize,
    pub text: Text,
}
