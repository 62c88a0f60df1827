//! Runs JavaScript on a second thread, and suspends that thread if it hangs.
//!
//! A thread cannot be killed, or suspended for good, because it may hold a lock of the allocator. So it gets a
//! millisecond each second, which is enough to release a lock, and ends when the engine next asks whether to go on.

use std::cell::Cell;
use std::ffi::c_int;
use std::os::unix::thread::JoinHandleExt;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use nix::sys::pthread::{Pthread, pthread_kill};
use nix::sys::signal::{SaFlags, SigAction, SigHandler, SigSet, Signal, sigaction};

use crate::limits::{HANG_SECONDS, STACK_BYTES};

/// Nothing else in labkit uses this signal, and by default it is ignored.
const SUSPEND: Signal = Signal::SIGURG;
const SUSPENDED_SECONDS: u32 = 1;
const TURN: Duration = Duration::from_millis(1);

type Job = Box<dyn FnOnce() + Send>;

struct Worker {
    jobs: Sender<Job>,
    thread: JoinHandle<()>,
}

thread_local!(static WORKER: Cell<Option<Worker>> = const { Cell::new(None) });

/// Returns `None` if the work hangs.
pub(super) fn run<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    let worker = WORKER.take().unwrap_or_else(spawn);
    let (sender, output) = channel();
    worker.jobs.send(Box::new(move || drop(sender.send(work())))).expect("the thread waits for jobs");
    // With one long timeout, a computer that was suspended meanwhile would blame the program.
    for _ in 0..HANG_SECONDS {
        match output.recv_timeout(Duration::from_secs(1)) {
            Ok(output) => {
                WORKER.set(Some(worker));
                return Some(output);
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => panic!("the thread for JavaScript has panicked"),
        }
    }
    suspend(worker.thread);
    None
}

/// Ends the thread that runs JavaScript for this one, and returns whether there was any. The next call of a program
/// starts another.
pub fn end_thread() -> bool {
    let Some(Worker { jobs, thread }) = WORKER.take() else { return false };
    drop(jobs);
    thread.join().is_ok()
}

fn spawn() -> Worker {
    let (jobs, received) = channel::<Job>();
    let builder = thread::Builder::new().name("javascript".to_owned()).stack_size(4 * STACK_BYTES);
    let thread = builder.spawn(move || received.into_iter().for_each(|job| job()));
    Worker { jobs, thread: thread.expect("the host can start a thread") }
}

#[expect(unsafe_code, reason = "only a signal reaches a thread inside a built-in function of the engine")]
fn suspend(hung: JoinHandle<()>) {
    extern "C" fn pause(_: c_int) {
        nix::unistd::sleep(SUSPENDED_SECONDS);
    }
    let action = SigAction::new(SigHandler::Handler(pause), SaFlags::SA_RESTART, SigSet::empty());
    // SAFETY: the handler only calls `sleep`, which is async-signal-safe.
    unsafe { sigaction(SUSPEND, &action) }.expect("the signal can be caught");
    let keep_suspended = move || {
        while !hung.is_finished() && pthread_kill(hung.as_pthread_t() as Pthread, SUSPEND).is_ok() {
            thread::sleep(Duration::from_secs(SUSPENDED_SECONDS.into()) + TURN);
        }
    };
    thread::Builder::new()
        .name("watchdog".to_owned())
        .spawn(keep_suspended)
        .expect("the host can start a thread");
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::*;

    #[test]
    fn a_thread_that_only_computes_is_put_to_sleep() {
        let worker = spawn();
        let (started, task) = channel();
        let compute = move || {
            started.send(fs::read_link("/proc/thread-self").unwrap()).unwrap();
            loop {
                std::hint::spin_loop();
            }
        };
        worker.jobs.send(Box::new(compute)).unwrap();
        let status = Path::new("/proc").join(task.recv().unwrap()).join("status");
        suspend(worker.thread);
        let sleeps = |_| {
            thread::sleep(Duration::from_millis(10));
            fs::read_to_string(&status).unwrap().contains("S (sleeping)")
        };
        assert!((0..3000).any(sleeps));
    }
}
