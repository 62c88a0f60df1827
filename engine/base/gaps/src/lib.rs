//! The places where the simulation ends. What labkit lacks is endless, so the crates declare what they model, and report a
//! [`Gap`] for everything else.
//!
//! - `gap`: [`Gap`], and its wording.
//! - `collector`: [`Gaps`], which receives the gaps of a session, a container or a graded run.
//!
//! Invariant: a gap is added to a result, and never changes it. Output, exit codes and the trace stay as they are.

mod collector;
mod gap;

pub use collector::Gaps;
pub use gap::{Gap, StandIn};
