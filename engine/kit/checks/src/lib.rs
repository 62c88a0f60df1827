//! Checks, and the tasks that they belong to.
//!
//! - [`CheckVerb`]: the trait of the verbs. `message_pattern`: the messages that one looks for.
//! - `check`: [`Check`], with the list of all verbs. `verbs` has a file for each, with its fields and its behaviour.
//! - `combined`, `trial`: the verbs that contain other checks. `completion`, `when` and `may_change` expand short forms.
//! - `some`: aliases for the objects whose names a student chooses. `alias_choice`: the object for each.
//! - `alias_search`: finds the best choice.
//! - `needs`: the conditions of a task that earn no points. `deletions`: the objects whose deletion is a mistake in a task.
//! - `titles`: a title for a check without one. `says`, `explanation`: the author's sentence and the cause of a failure.
//! - `nearest_work`: the student's own work that a failed check shows.
//! - `task`: [`Task`] and its hints.
//! - `timing`: evaluates a check over time. `work_ahead`: does so for the next task. `verdicts`: turns results into points.
//! - `at_rest`: judges a task by what becomes of its cluster if nobody touches it. `unrest`: names what keeps changing.
//! - `last_wait`: keeps a wait after the last step from changing the points.
//! - `in_place`: judges a task on a real cluster. `reported_cause`: the cause of a failure there.
//! - [`trial_run`]: carries out a trial in a second cluster. `program_trial` and `tested_program` do so for a program.
//!
//! Invariants: a live lab and grading use the same verdicts. A student's mistake fails a check, and is never an error.

mod alias_choice;
mod alias_search;
mod at_rest;
mod check;
mod check_verb;
mod combined;
mod completion;
mod deletions;
mod explanation;
mod in_place;
mod last_wait;
mod may_change;
mod message_pattern;
mod nearest_work;
mod needs;
mod program_trial;
mod reported_cause;
mod says;
mod some;
mod task;
mod tested_program;
mod timing;
mod titles;
mod trial;
pub mod trial_run;
mod unrest;
mod verbs;
mod verdicts;
mod when;
mod work_ahead;

#[cfg(test)]
use labkit_test_translations as _;

pub use at_rest::{judge_at_rest, last_in_copy};
pub use check::{Check, Timing};
pub use check_verb::{Input, Sort};
pub use in_place::judge_in_place;
pub use last_wait::{watch_answers, watch_events};
pub use may_change::MAY_CHANGE;
pub use message_pattern::MessagePattern;
pub use needs::missing_steps;
pub use program_trial::start_with_seed;
pub use some::{alias_in, object_of_alias};
pub use task::{Hint, Task, YOUR_TURN};
pub use tested_program::{ProgramUnderTest, baseline};
pub use timing::{Judgement, LIVE_READ_INTERVAL, Watches, begin_checks};
pub use trial::{Ground, Inputs, TrialCheck};
pub use verbs::answer::{
    AnswerCheck, AnswerForm, AnswerType, QuestionForm, WRITTEN_MAX, as_text_list, earlier_wrong_answers,
    refused_by_form,
};
pub use verbs::cel::CelCheck;
pub use verbs::ingress_routes::Route;
pub use verbs::outcomes::{ANY, FileCheck, shared_paths};
pub use verdicts::{judge_after_windows, judge_now, judge_once, unevaluated_check, verdicts};
pub use work_ahead::WorkAhead;
