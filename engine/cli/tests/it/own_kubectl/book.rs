//! Turns the commands in the book into scripts: the page of each lab, and the tables of the page on kubectl.

use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use labkit_lab::shell_quoted;
use regex::Regex;
use serde_json::Value;

/// Commands that need other servers, run in the background, or never end.
const LEFT_OUT: [&str; 8] = [
    "etcdctl ",
    "labkit etcd",
    "curl ",
    "controller.sh",
    "until ",
    "kubectl proxy",
    "port-forward",
    "kustomize",
];
/// Commands that only the real kubectl supports.
const REFUSED: [&str; 3] = [" -k ", "auth reconcile", "cluster-info dump"];

static WAITS: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"kubectl (-n \S+ )?(delete|wait|drain|rollout status|replace --force|debug \S+ -i)").unwrap()
});
static RESTARTS: LazyLock<Regex> = LazyLock::new(|| Regex::new("rollout restart (.*)").unwrap());

pub fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Returns the script for a lab such as `session-3/apply-twice`.
pub fn lab(folder: &str) -> String {
    let page = std::fs::read_to_string(repository().join("labs").join(folder).join("README.md")).unwrap();
    let mut script = format!("# lab: {folder}\n");
    for block in page.split("\n```").skip(1).step_by(2).filter_map(|block| block.strip_prefix('\n')) {
        let block = block.replace("|\n", "| ").replace("\\\n", " ");
        if !block.contains("etcdctl get --print-value-only") {
            script.extend(block.lines().map(|line| command(line, line.contains("--watch"))));
        }
        script += "advance 3s\n";
    }
    script
}

/// Returns the script for a file of `tests/suite/kubectl_table`.
pub fn table(name: &str) -> String {
    let path = repository().join(format!("tests/suite/kubectl_table/{name}.yaml"));
    let table: Value = serde_yaml::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    let flag = |field: &str, flag| if table[field] == true { flag } else { "" };
    let flags = [flag("rbac", "--authorization-mode=Node,RBAC"), flag("metrics_server", "--metrics-server")];
    let mut script = format!("# up: --nodes={} {}\n", table["nodes"], flags.join(" "));
    for row in table["rows"].as_array().unwrap() {
        for (path, content) in row["files"].as_object().into_iter().flatten() {
            let content = shell_quoted(content.as_str().unwrap());
            script += &format!("mkdir -p $(dirname {path}); printf %s {content} >{path}\n");
        }
        script += &command(row["before"].as_str().unwrap_or_default(), false);
        script += &format!("advance {}s\n", row["forward"].as_u64().unwrap_or(1));
        script += &command(row["run"].as_str().unwrap(), row["stop_after"].is_u64());
    }
    script
}

/// Adds the prefixes that a command needs.
fn command(line: &str, never_ends: bool) -> String {
    if LEFT_OUT.iter().chain(&REFUSED).any(|part| line.contains(part)) {
        return String::new();
    }
    // A restart puts the client's time into the template, so the names of the new Pods would differ.
    let line = RESTARTS.replace(line, "set env $1 RESTARTED=yes");
    let line = match never_ends {
        true => line.replacen("kubectl ", "following 1 kubectl ", 1),
        false => WAITS.replace_all(&line, "waiting unordered $0").into_owned(),
    };
    line + "\n"
}
