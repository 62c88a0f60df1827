//! The reasons behind the controllers' decisions, for `labkit why`. These are the functions that the controllers use, so
//! they also answer while no controller runs.

pub use crate::cron_job::next_run;
pub use crate::daemon_set::placement::{Exclusion, exclusion};
pub use crate::deployment::rollout::{max_surge, max_unavailable};
pub use crate::horizontal_pod_autoscaler::{RequestError, request_error};
