//! Remembers when an exam began, so that its time keeps running while the lab is reset or stopped.

use labkit_lab::{ExamAttempt, Session};

use super::DaemonOptions;
use crate::real_time;

/// Sets the time limit if the lab is an exam. Restored work keeps the limit of the attempt in which it was done.
pub(super) fn limit_time(session: &Session, options: &DaemonOptions) {
    let lab = &options.live.lab;
    if lab.lab.exam.is_none() {
        return;
    }
    let restored = options.snapshot.as_ref().and_then(|snapshot| snapshot.exam);
    let attempt = restored.unwrap_or_else(|| {
        let name = format!("exam-{:016x}", lab.digest());
        let attempt =
            ExamAttempt::current(options.journals.load_value(&name), lab.lab.minutes, real_time::date());
        options.journals.store_value(&name, &attempt);
        attempt
    });
    session.limit_time(attempt, real_time::date);
}
