//! PodTopologySpread: distributes matching pods evenly over the domains of a topology, such as zones. Counterpart:
//! `plugins/podtopologyspread`.
//!
//! - `constraints`: the constraints of a pod, and the defaults for pods without any.
//! - `filter`: constraints with `DoNotSchedule`.
//! - `score`: constraints with `ScheduleAnyway`.

mod constraints;
mod filter;
mod score;
#[cfg(test)]
mod tests;

pub(super) struct PodTopologySpread;

const NAME: &str = "PodTopologySpread";
