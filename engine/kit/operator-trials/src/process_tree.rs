//! Measures a process with its descendants. The kernel's limits apply to a single process or to all processes of a user, and
//! root is exempt. A program that keeps starting processes is therefore detected by counting them. Only Linux has these
//! figures; elsewhere, they are zero.

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

/// The resources that a process and its descendants use.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub struct Usage {
    pub processes: usize,
    /// Anonymous and shared memory.
    pub kib: u64,
}

impl Usage {
    /// Measures a process and its descendants. Stops counting after `processes_max` processes.
    pub fn of_tree(pid: u32, processes_max: usize) -> Usage {
        let tree = tree(pid, processes_max);
        Usage { processes: tree.len(), kib: tree.into_iter().map(memory).sum() }
    }
}

/// The scheduling state of the threads of a process and its descendants.
#[derive(Debug, Default, Clone, Copy)]
pub(crate) struct Activity {
    /// Whether one of them runs, is ready to run, or waits for a disk.
    pub is_busy: bool,
    /// How long they have waited for a processor in all.
    pub waited: Duration,
}

impl Activity {
    pub fn of_tree(pid: u32, processes_max: usize) -> Activity {
        let mut activity = Activity::default();
        for thread in tree(pid, processes_max).into_iter().flat_map(threads) {
            // A thread that has ended meanwhile has no files, and counts as idle.
            let read = |name| fs::read_to_string(thread.join(name)).unwrap_or_default();
            activity.is_busy |=
                read("stat").rsplit_once(") ").is_some_and(|(_, state)| state.starts_with(['R', 'D']));
            let waited = read("schedstat").split(' ').nth(1).and_then(|nanoseconds| nanoseconds.parse().ok());
            activity.waited += Duration::from_nanos(waited.unwrap_or(0));
        }
        activity
    }
}

/// Returns the processes whose environment has this `NAME=VALUE`, wherever they are in the tree of processes.
pub(crate) fn with_variable(variable: &[u8]) -> Vec<u32> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let pids = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    let has_variable = |pid: &u32| {
        fs::read(format!("/proc/{pid}/environ"))
            .is_ok_and(|environment| environment.split(|byte| *byte == 0).any(|entry| entry == variable))
    };
    pids.filter(has_variable).collect()
}

/// Returns a process and its descendants, up to one more than `processes_max`.
fn tree(pid: u32, processes_max: usize) -> Vec<u32> {
    let mut open = vec![pid];
    let mut found = Vec::new();
    while found.len() <= processes_max
        && let Some(pid) = open.pop()
    {
        found.push(pid);
        open.extend(children(pid));
    }
    found
}

fn threads(pid: u32) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten().map(|thread| thread.path())
}

/// Returns the child processes. A process that has ended meanwhile has none.
fn children(pid: u32) -> Vec<u32> {
    let lists = threads(pid).filter_map(|thread| fs::read_to_string(thread.join("children")).ok());
    lists
        .flat_map(|list| list.split_whitespace().filter_map(|pid| pid.parse().ok()).collect::<Vec<_>>())
        .collect()
}

/// Returns the anonymous and shared memory of a process in KiB, or 0 if it has ended.
fn memory(pid: u32) -> u64 {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap_or_default();
    let held = status.lines().filter_map(|line| {
        let amount = line.strip_prefix("RssAnon:").or_else(|| line.strip_prefix("RssShmem:"))?;
        amount.trim().strip_suffix(" kB")?.parse::<u64>().ok()
    });
    held.sum()
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::io::{BufRead, BufReader};
    use std::process::{Command, Stdio};

    use super::*;

    #[test]
    fn usage_includes_child_processes() {
        let script = "sleep 60 & (sleep 60 & echo ready; wait) & wait";
        let mut child =
            Command::new("sh").args(["-c", script]).stdout(Stdio::piped()).spawn().expect("a shell");
        let mut line = String::new();
        BufReader::new(child.stdout.take().unwrap()).read_line(&mut line).unwrap();
        let all = Usage::of_tree(child.id(), 100);
        let few = Usage::of_tree(child.id(), 2);
        let started: Vec<u32> =
            children(child.id()).into_iter().flat_map(|pid| [children(pid), vec![pid]].concat()).collect();
        for pid in started {
            let pid = nix::unistd::Pid::from_raw(i32::try_from(pid).unwrap());
            let _ = nix::sys::signal::kill(pid, nix::sys::signal::Signal::SIGKILL);
        }
        child.wait().unwrap();
        assert_eq!((all.processes, few.processes), (4, 3), "{all:?}");
        assert!(all.kib > 0 && all.kib < 64 << 10, "{all:?}");
    }
}
