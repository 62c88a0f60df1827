//! The API group `batch`.

pub(crate) mod cron_jobs;
pub(crate) mod jobs;
