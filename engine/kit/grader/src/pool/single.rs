//! Has a new worker process answer one request of a [`Replayer`](crate::run::Replayer).

use std::sync::atomic::AtomicBool;

use labkit_reports::report::Outcome;
use labkit_screen::Failure;
use labkit_text::{Text, text};

use super::process::Worker;
use super::{Exchange, Pool, Reply, StartError};
use crate::protocol::{Answer, SingleAnswer, SingleRequest};
use crate::sandbox::Sandbox;

impl Pool {
    /// Fails if the worker exceeds a limit, crashes or is interrupted.
    pub(crate) fn ask_new_worker(
        &self,
        sandbox: Option<&Sandbox>,
        request: &SingleRequest,
        interrupted: &AtomicBool,
    ) -> Result<SingleAnswer, Failure> {
        let interruption = || Failure::failed(text!("interrupted"));
        // macOS refuses the limit of memory every time, so only `labkit grade` reports refused limits.
        let started = Worker::start(self, sandbox, interrupted, &|_| {});
        let started = started.map_err(|StartError(error)| {
            Failure::failed(if sandbox.is_some() {
                text!("the sandbox did not start: {error}")
            } else {
                text!("cannot start a process: {error}")
            })
        })?;
        let mut worker = started.ok_or_else(interruption)?;
        let Exchange { reply, time_factor, .. } = self.ask(&mut worker, request, interrupted);
        match reply {
            Reply::Answer(Answer::Single(answer)) => Ok(*answer),
            Reply::Answer(_) | Reply::Unexpected => Err(Failure::bug(super::unexpected_response())),
            Reply::Interrupted => Err(interruption()),
            Reply::TimedOut => Err(over_limit(self.describe_timeout(time_factor))),
            Reply::Exited => {
                match Pool::explain_exit(&worker.end(), self.limits.with_time_multiplied(time_factor)) {
                    (Outcome::OverLimit, why) => Err(over_limit(why)),
                    (_, why) => Err(Failure::bug(why)),
                }
            }
        }
    }
}

fn over_limit(why: Text) -> Failure {
    Failure::failed(why).next(text!("to raise the limits, pass --time-limit or --memory"))
}
