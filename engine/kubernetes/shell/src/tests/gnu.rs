//! Runs the lines of `one-liners.txt` in the shell of a machine and in this computer's bash with the GNU tools, and compares their
//! standard output and exit codes. The lines share a directory and the files that the first ones write.

use labkit_test_host::{has, isolated, skip};

use super::*;

const LINES: &str = include_str!("one-liners.txt");
const SEPARATOR: &str = "@@ next line @@";

struct Machine;

impl Runtime for Machine {
    fn machine_name(&self) -> Option<&str> {
        Some("worker")
    }
}

#[test]
fn one_liners_behave_as_with_the_gnu_tools() {
    if !has("bash") {
        return;
    }
    let is_gnu = |tool| {
        isolated(tool)
            .arg("--version")
            .output()
            .is_ok_and(|output| String::from_utf8_lossy(&output.stdout).contains("(GNU "))
    };
    if !["find", "grep", "ls", "sed", "sort", "tar"].into_iter().all(is_gnu) {
        return skip("the GNU tools are not installed");
    }
    let lines: Vec<&str> = LINES.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
    let script: String = lines
        .iter()
        .map(|line| format!("( {line} ) 2> /dev/null < /dev/null; echo \"<$?>{SEPARATOR}\"\n"))
        .collect();
    let ours = result_with(Arc::new(Machine), &["sh", "-c", &format!("cd /tmp\n{script}")], "").1;
    let in_folder = format!(
        "folder=$(mktemp -d) && cd \"$folder\" || exit; trap 'rm -r \"$folder\"' EXIT; umask 022\n{script}"
    );
    let output =
        isolated("bash").args(["-c", &in_folder]).env("LC_ALL", "C").env("TZ", "UTC").output().unwrap();
    let theirs = String::from_utf8_lossy(&output.stdout);
    assert_eq!(
        [ours.matches(SEPARATOR).count(), theirs.matches(SEPARATOR).count()],
        [lines.len(); 2],
        "{ours}"
    );
    let results = lines.iter().zip(ours.split(SEPARATOR).zip(theirs.split(SEPARATOR)));
    let differences = results.filter(|(_, (ours, theirs))| ours != theirs);
    let report: String = differences
        .map(|(line, (ours, theirs))| format!("{line}\n  ours {ours:?}\n  GNU  {theirs:?}\n"))
        .collect();
    assert!(report.is_empty(), "{report}");
}
