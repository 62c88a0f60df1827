//! Report of a run: points, the expected and actual value of every check, and a timeline.

mod bounds;
mod class;
pub mod csv;
mod gradescope;
mod junit;
mod markdown;
mod source;
mod text;
mod timeline;
mod translations;
mod types;
mod words;
mod work;

pub(crate) use bounds::shortened;
pub use class::{CheckStatistics, ClassReport, EarlierPoints, GradedSubmission, Outcome};
pub use gradescope::{Visibility, gradescope_without_points};
pub use source::{Platform, Source};
pub(crate) use timeline::{relevant_messages, timeline_excerpt};
pub(crate) use translations::is_translated;
pub use translations::{Translations, Values};
pub use types::{
    CheckReport, ComponentRow, FaultReport, Report, StepReport, Tables, TaskReport, TimelineGap, Verdict,
    score,
};
pub use work::{Tries, Work, WorkStep, WrittenAnswer};
