//! Copies this process with `fork`, and carries the copy's result back through a pipe.

#![expect(unsafe_code, reason = "only `fork` can copy the tasks of a running world")]

use std::io::{self, PipeReader, PipeWriter, Read, Write};
use std::os::fd::AsFd;
use std::time::Duration;

use labkit_cluster::programs::watchdog;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::wait::waitpid;
use nix::unistd::{ForkResult, Pid};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The kernel counts a thread for a moment after it was joined.
const THREAD_EXIT_TIME: Duration = Duration::from_millis(1);

pub(super) enum Side {
    Original(Fork),
    Copy(Reply),
}

/// A copy, as its original sees it.
pub(super) struct Fork {
    id: Pid,
    result: PipeReader,
}

/// The copy's end of the pipe. Dropping it ends the copy, which therefore never returns to the code of its original.
pub(super) struct Reply(PipeWriter);

/// Returns twice, or else `None`.
pub(super) fn fork() -> Option<Side> {
    if watchdog::end_thread() {
        std::thread::sleep(THREAD_EXIT_TIME);
    }
    if !num_threads::is_single_threaded()? {
        return None;
    }
    let (reader, writer) = io::pipe().ok()?;
    // SAFETY: there is no other thread, so the copy inherits no lock that nobody would release.
    match unsafe { nix::unistd::fork() }.ok()? {
        ForkResult::Parent { child } => Some(Side::Original(Fork { id: child, result: reader })),
        ForkResult::Child => Some(Side::Copy(Reply(writer))),
    }
}

/// Waits until a fork has finished its job or has ended, and returns its position.
pub(super) fn first_to_answer<'a>(forks: impl Iterator<Item = &'a Fork>) -> usize {
    let mut pipes: Vec<_> = forks.map(|fork| PollFd::new(fork.result.as_fd(), PollFlags::POLLIN)).collect();
    // After an error, the caller waits for the first fork, which costs only time.
    let _ = poll(&mut pipes, PollTimeout::NONE);
    pipes.iter().position(|pipe| pipe.any() == Some(true)).unwrap_or(0)
}

impl Fork {
    /// Waits for the end of the fork. Returns `None` if it has failed.
    pub fn result<T: DeserializeOwned>(mut self) -> Option<T> {
        let mut json = Vec::new();
        let read = self.result.read_to_end(&mut json);
        let _ = waitpid(self.id, None);
        read.ok()?;
        // The brackets show that nothing is missing, even of a number.
        let [result] = serde_json::from_slice(&json).ok()?;
        Some(result)
    }
}

impl Reply {
    pub fn send(mut self, result: &impl Serialize) -> ! {
        // The original has to meet a program that hangs itself, because that affects all its later results.
        if !watchdog::has_hung()
            && let Ok(json) = serde_json::to_vec(&[result])
        {
            // The original may have ended.
            let _ = self.0.write_all(&json);
        }
        exit()
    }
}

impl Drop for Reply {
    fn drop(&mut self) {
        exit()
    }
}

fn exit() -> ! {
    // SAFETY: `_exit` has no preconditions. Unlike `exit`, it does not write the original's buffered output again.
    unsafe { nix::libc::_exit(0) }
}
