//! Resource limits of a worker process. The process sets them before it reads the first request. A submission cannot
//! raise them, because it is data and never executed here.

use std::io;

use nix::sys::resource::{Resource, UsageWho, getrlimit, getrusage, setrlimit};
use nix::sys::time::TimeVal;

/// Maximum number of open files: stdin, stdout, stderr, and the files of the lab and the submission.
const OPEN_FILES: u64 = 64;

/// Sets the limits for the whole life of the process.
pub fn set_process_limits(memory_mib: u64) -> io::Result<()> {
    // RLIMIT_DATA counts private writable memory even if it is unused. The allocator reserves more than it uses.
    setrlimit(Resource::RLIMIT_DATA, memory_mib << 20, memory_mib << 20)?;
    setrlimit(Resource::RLIMIT_CORE, 0, 0)?;
    // The process cannot write files. Its pipe to the grader is not affected.
    setrlimit(Resource::RLIMIT_FSIZE, 0, 0)?;
    let (_, most) = getrlimit(Resource::RLIMIT_NOFILE)?;
    setrlimit(Resource::RLIMIT_NOFILE, OPEN_FILES.min(most), OPEN_FILES.min(most))?;
    end_with_parent()
}

/// Allows the process this many more CPU seconds. After that the kernel ends it.
pub fn allow_cpu_seconds(seconds: u64) -> io::Result<()> {
    let usage = getrusage(UsageWho::RUSAGE_SELF)?;
    let until = cpu_limit(usage.user_time(), usage.system_time(), seconds);
    let (_, most) = getrlimit(Resource::RLIMIT_CPU)?;
    Ok(setrlimit(Resource::RLIMIT_CPU, until.min(most), most)?)
}

/// Returns the value for RLIMIT_CPU. The limit is in whole seconds, so it is rounded up in favour of the submission.
fn cpu_limit(user: TimeVal, system: TimeVal, seconds: u64) -> u64 {
    let used = u64::try_from((user + system).tv_sec()).unwrap_or(0);
    used.saturating_add(seconds).saturating_add(1)
}

/// Makes the kernel kill this process when the grader dies.
#[cfg(target_os = "linux")]
fn end_with_parent() -> io::Result<()> {
    Ok(nix::sys::prctl::set_pdeathsig(nix::sys::signal::Signal::SIGKILL)?)
}

/// On other systems the worker ends when its stdin is closed.
#[cfg(not(target_os = "linux"))]
fn end_with_parent() -> io::Result<()> {
    Ok(())
}

#[cfg(test)]
mod tests {
    use nix::sys::time::TimeValLike;

    use super::*;

    #[test]
    fn a_submission_gets_at_least_its_time_limit() {
        let millis = |millis: i64| TimeVal::milliseconds(millis);
        assert_eq!(cpu_limit(millis(900), millis(800), 20), 22, "1.7 s are used, and 20.3 s are left");
        assert_eq!(cpu_limit(millis(100), millis(200), 20), 21);
        assert_eq!(cpu_limit(millis(0), millis(0), u64::MAX), u64::MAX);
    }
}
