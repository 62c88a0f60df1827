//! Report of a run: points, the finding of every check that has not passed, and a timeline.

mod bounds;
mod choice;
mod class;
pub mod csv;
mod deviation;
mod difference;
mod divergence;
mod doubt;
mod earlier;
mod gradescope;
mod junit;
mod markdown;
mod pasted;
mod source;
mod text;
mod timeline;
mod types;
mod words;
mod work;

pub use bounds::shortened;
pub use choice::{OtherAnswer, UnconfirmedClaim, UncountedReason, UncountedWork, WorkChoice};
pub use class::{CheckStatistics, ClassReport, EarlierPoints, FailedReplay, GradedSubmission, Outcome};
pub use deviation::{Deviation, OwnValue};
pub use difference::{Difference, DifferenceKind};
pub use divergence::{Divergence, StepOutcome};
pub use doubt::{Doubt, Gains, Guess, Question, Reading, Stake};
pub use gradescope::{Visibility, gradescope_without_replay};
pub use pasted::Pasted;
pub use source::{Platform, Source};
pub(crate) use timeline::relevant_messages;
pub use timeline::timeline_excerpt;
pub use types::{
    CheckReport, ClusterReport, ComponentRow, FaultReport, GapReport, Report, StepKind, StepReport, Tables,
    TaskReport, TimelineGap, Unconfirmed, Verdict, is_translated, score,
};
pub use work::{Tries, Work, WorkStep, WrittenAnswer};
