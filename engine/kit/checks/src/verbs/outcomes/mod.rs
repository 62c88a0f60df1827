//! Outcomes: checks that name what a student has to achieve, such as `runs: deployment/web`. Each gets time to settle.
//!
//! `amount` and `pod_traits` are fields that several have. `containers` reads the containers of a pod, and `stored_data`
//! their volumes.

mod amount;
mod can_only;
mod components;
mod containers;
mod file;
mod gone;
mod has;
mod pod_traits;
mod pods;
mod release;
mod runs;
mod stored_data;

use labkit_notation::duration::LabDuration;

pub use can_only::CanOnly;
pub use components::{Down, Up};
pub use containers::shared_paths;
pub use file::FileCheck;
pub use gone::Gone;
pub use has::{Has, Matches};
pub use pod_traits::ANY;
pub use pods::Pods;
pub use release::ReleaseCheck;
pub use runs::Runs;

/// Enough for a rollout of a few pods, or for a pod's default grace period.
pub(crate) const SETTLING_TIME: LabDuration = LabDuration::seconds(60);
