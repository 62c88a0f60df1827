//! Measures the resources of all processes in a sandbox. The kernel's limits apply to a single process or to all
//! processes of a user, and root is exempt. A script that keeps starting processes is therefore detected by counting
//! them.

use std::fs;

/// The resources that a process and its descendants use.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub struct Usage {
    pub processes: usize,
    /// Anonymous and shared memory.
    pub kib: u64,
}

impl Usage {
    /// Measures a process and its descendants. Stops counting after `most` processes.
    pub fn of_tree(pid: u32, most: usize) -> Usage {
        let (mut open, mut usage) = (vec![pid], Usage::default());
        while let Some(pid) = open.pop() {
            usage.processes += 1;
            if usage.processes > most {
                break;
            }
            usage.kib += memory(pid);
            open.extend(children(pid));
        }
        usage
    }
}

/// Returns the child processes. A process that has ended meanwhile has none.
fn children(pid: u32) -> Vec<u32> {
    let threads = fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
    let lists = threads.filter_map(|thread| fs::read_to_string(thread.path().join("children")).ok());
    lists
        .flat_map(|list| list.split_whitespace().filter_map(|pid| pid.parse().ok()).collect::<Vec<_>>())
        .collect()
}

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
        let (all, few) = (Usage::of_tree(child.id(), 100), Usage::of_tree(child.id(), 2));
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
