//! Resource limits of a worker process. The process sets them before it reads the first request. A submission cannot
//! raise them, because its steps are data, and its programs cannot make system calls.

use std::io;

use labkit_text::{Text, text};
use nix::sys::resource::{Resource, UsageWho, getrlimit, getrusage, setrlimit};
use nix::sys::time::TimeVal;

/// Maximum number of open files: stdin, stdout, stderr, and the files of the lab and the submission.
const OPEN_FILES: u64 = 64;

/// CPU time for reading the lab, before the first submission.
const START_CPU_SECONDS: u64 = 60;

/// The most by which a long run multiplies its time limit: once for each half hour of at most eight hours.
pub(crate) const TIME_FACTOR_MAX: u32 = 16;

/// What one submission may use.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    pub cpu_seconds: u64,
    pub memory_mib: u64,
}

impl Limits {
    pub(crate) fn with_time_multiplied(self, factor: u32) -> Limits {
        Limits { cpu_seconds: self.cpu_seconds.saturating_mul(factor.into()), ..self }
    }
}

/// Sets the limits for the whole life of the process. Returns those that the system refuses, with the reason. For
/// example, macOS refuses a memory limit below the address space that every process reserves.
pub fn restrict_process(limits: Limits) -> Vec<Text> {
    let open_files = getrlimit(Resource::RLIMIT_NOFILE).map_or(OPEN_FILES, |(_, hard)| hard.min(OPEN_FILES));
    let results = [
        // RLIMIT_DATA counts private writable memory even if it is unused. The allocator reserves more than it uses.
        ("RLIMIT_DATA", lower_limit(Resource::RLIMIT_DATA, limits.memory_mib << 20)),
        ("RLIMIT_CORE", lower_limit(Resource::RLIMIT_CORE, 0)),
        // The process cannot write files. Its pipe to the grader is not affected.
        ("RLIMIT_FSIZE", lower_limit(Resource::RLIMIT_FSIZE, 0)),
        ("RLIMIT_NOFILE", lower_limit(Resource::RLIMIT_NOFILE, open_files)),
        ("RLIMIT_CPU", allow_cpu_seconds(START_CPU_SECONDS.max(limits.cpu_seconds))),
        #[cfg(target_os = "linux")]
        ("PR_SET_PDEATHSIG", end_with_parent()),
    ];
    let mut refusals = Vec::new();
    for (name, result) in results {
        if let Err(error) = result {
            refusals.push(text!("{name}: {problem}", problem = Text::of_io_error(&error)));
        }
    }
    refusals
}

/// Sets the soft and the hard limit. A lower hard limit stays in force, even for root, and is an error.
fn lower_limit(resource: Resource, wanted: u64) -> io::Result<()> {
    let limit = wanted.min(getrlimit(resource)?.1);
    setrlimit(resource, limit, limit)?;
    if limit < wanted {
        return Err(text!("the hard limit is {limit}").into_io_error(io::ErrorKind::Other));
    }
    Ok(())
}

/// Returns the memory limit that is in force, in MiB.
pub fn memory_mib() -> u64 {
    getrlimit(Resource::RLIMIT_DATA).map_or(u64::MAX, |(soft, _)| soft >> 20)
}

/// Allows the process this many more CPU seconds. After that the kernel ends it.
pub fn allow_cpu_seconds(seconds: u64) -> io::Result<()> {
    let usage = getrusage(UsageWho::RUSAGE_SELF)?;
    let until = cpu_limit(usage.user_time(), usage.system_time(), seconds);
    let (_, hard) = getrlimit(Resource::RLIMIT_CPU)?;
    Ok(setrlimit(Resource::RLIMIT_CPU, until.min(hard), hard)?)
}

/// Returns the value for RLIMIT_CPU. The limit is in whole seconds, so it is rounded up in favour of the submission.
fn cpu_limit(user: TimeVal, system: TimeVal, seconds: u64) -> u64 {
    let used = u64::try_from((user + system).tv_sec()).unwrap_or(0);
    used.saturating_add(seconds).saturating_add(1)
}

/// Makes the kernel kill this process when the grader dies. Elsewhere the worker ends when its stdin is closed.
#[cfg(target_os = "linux")]
fn end_with_parent() -> io::Result<()> {
    Ok(nix::sys::prctl::set_pdeathsig(nix::sys::signal::Signal::SIGKILL)?)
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
