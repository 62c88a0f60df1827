//! Runs every kubectl command in a table of YAML files, and compares its output with the table. `LABKIT_BLESS=1`
//! updates the table. The book shows the same files.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::time::Duration;

use labkit_cluster::ClusterSpec;
use labkit_tests::live::{ClientOutput, LiveCluster, has, with_cluster};
use regex::Regex;
use serde::{Deserialize, Serialize};

/// A file of the table. Its rows run one after another on the same cluster.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Table {
    title: BTreeMap<String, String>,
    nodes: u16,
    /// Whether to enable RBAC. Otherwise every request is allowed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    rbac: bool,
    /// Whether to install a metrics server.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    metrics_server: bool,
    rows: Vec<Row>,
}

/// A command and its expected output.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    /// Seconds to fast-forward the cluster before the command.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    forward: Option<u64>,
    /// A command that runs first and is not shown in the book.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    before: String,
    /// The shell command.
    run: String,
    /// Files to write before the command.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    files: BTreeMap<String, String>,
    /// Seconds after which the command is stopped, if it does not end by itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    stop_after: Option<u64>,
    #[serde(default, skip_serializing_if = "is_zero")]
    code: i32,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    out: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    err: String,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde calls it so")]
fn is_zero(code: &i32) -> bool {
    *code == 0
}

/// Replacements for output that differs between runs.
static MASKS: LazyLock<Vec<(Regex, &str)>> = LazyLock::new(|| {
    let masks = [
        (r"/tmp/[^ ]*\.yaml", "<file>"),
        (r"\beyJ[\w-]+\.[\w-]+\.[\w-]+", "<token>"),
        (r"\b([0-9a-f]{64}|[0-9a-f]{32})\b", "<id>"),
        (r"(JTI|X509SHA256)=[0-9a-f-]+", "$1=<id>"),
        (r"\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b", "<uid>"),
        (r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z", "<time>"),
        (r"[A-Z][a-z]{2}, \d\d [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d [+-]\d{4}", "<date>"),
        (r"\b(127\.0\.0\.1|localhost):\d+", "$1:<port>"),
        (r"-[0-9bcdf-hj-np-tv-xz]{8,10}-[bcdfghjklmnpqrstvwxz2456789]{5}\b", "-<hash>-<id>"),
        (r"-[bcdfghjklmnpqrstvwxz2456789]{5}([\s:]|$)", "-<id>$1"),
        (r"\b10\.(9[6-9]|1[01]\d)\.\d+\.\d+\b", "<service-ip>"),
        (r"\b10\.244\.\d+\.\d+\b", "<pod-ip>"),
        (r"(resourceVersion: ?)?(\x22resourceVersion\x22: ?)?\x22\d+\x22", "$1$2\"<n>\""),
        (r":3\d{4}/TCP", ":<node-port>/TCP"),
        (r"(NodePort: +\S* +)\d+/", "$1<node-port>/"),
        (r"\b(\d+h)?(\d+m)?\d+(\.\d+)?s\b|\b\d+m\b|<invalid>", "<age>"),
        (r"Client Version: .*", "Client Version: <client>"),
        (r"(?m)([^ \n]) {2,}", "$1  "),
        (r"(?m)[ \t]+$", ""),
    ];
    masks.map(|(pattern, by)| (Regex::new(pattern).expect("a constant"), by)).into()
});

fn masked(text: &str) -> String {
    MASKS.iter().fold(text.to_owned(), |text, (pattern, by)| pattern.replace_all(&text, *by).into_owned())
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../book/kubectl")
}

#[track_caller]
fn check(name: &str) {
    if !has("kubectl") || !has("openssl") {
        return;
    }
    let path = folder().join(name);
    let mut table: Table = serde_yaml::from_str(&std::fs::read_to_string(&path).unwrap()).unwrap();
    let mut spec = ClusterSpec::whole(1, table.nodes.max(1));
    if table.nodes == 0 {
        spec.nodes = None;
    }
    spec.metrics_server = table.metrics_server.then(Default::default);
    if table.rbac {
        let flags = &mut spec.api_server.as_mut().unwrap().flags;
        flags.insert("authorization-mode".to_owned(), "Node,RBAC".to_owned());
    }
    with_cluster(spec, |live| async move {
        let mut wrong = Vec::new();
        for row in &mut table.rows {
            let ClientOutput { code, stdout, stderr } = run(&live, row).await;
            let found = (code, masked(&stdout), masked(&stderr));
            let expected = (row.code, row.out.clone(), row.err.clone());
            if found != expected {
                wrong.push(format!("$ {}\n--- the table:\n{expected:#?}\n--- printed:\n{found:#?}", row.run));
                (row.code, row.out, row.err) = found;
            }
        }
        if !labkit_sim::testing::bless(&path, serde_yaml::to_string(&table).unwrap()) {
            assert!(wrong.is_empty(), "{} rows differ:\n{}", wrong.len(), wrong.join("\n\n"));
        }
    });
}

async fn run(live: &LiveCluster, row: &Row) -> ClientOutput {
    for (name, text) in &row.files {
        std::fs::create_dir_all(live.folder().join(name).parent().unwrap()).unwrap();
        live.file(name, text);
    }
    if let Some(seconds) = row.forward {
        live.world.clock().fast_forward(Duration::from_secs(seconds)).await;
    }
    if !row.before.is_empty() {
        let before = live.shell(&row.before, None).await;
        assert_eq!(before.code, 0, "{}: {}", row.before, before.stderr);
    }
    live.shell(&row.run, row.stop_after.map(Duration::from_secs)).await
}

#[test]
fn kubectl_reads_objects() {
    check("reads.yaml");
}

#[test]
fn kubectl_creates_and_changes_objects() {
    check("writes.yaml");
}

#[test]
fn kubectl_manages_workloads() {
    check("workloads.yaml");
}

#[test]
fn kubectl_manages_nodes() {
    check("nodes.yaml");
}

#[test]
fn kubectl_checks_permissions() {
    check("access.yaml");
}

#[test]
fn kubectl_shows_resource_usage() {
    check("metrics.yaml");
}

#[test]
fn kubectl_runs_commands_in_containers() {
    check("streams.yaml");
}

#[test]
fn every_verb_of_kubectl_has_a_row() {
    // Without `completion`, `options` and `plugin`, which do not use the API server.
    const VERBS: &[&str] = &[
        "annotate",
        "api-resources",
        "api-versions",
        "apply",
        "attach",
        "auth",
        "autoscale",
        "certificate",
        "cluster-info",
        "config",
        "cordon",
        "cp",
        "create",
        "debug",
        "delete",
        "describe",
        "diff",
        "drain",
        "edit",
        "events",
        "exec",
        "explain",
        "expose",
        "get",
        "kustomize",
        "label",
        "logs",
        "patch",
        "port-forward",
        "proxy",
        "replace",
        "rollout",
        "run",
        "scale",
        "set",
        "taint",
        "top",
        "uncordon",
        "version",
        "wait",
    ];
    let mut lines = String::new();
    for entry in std::fs::read_dir(folder()).unwrap() {
        lines += &std::fs::read_to_string(entry.unwrap().path()).unwrap();
    }
    for verb in VERBS {
        assert!(
            lines.contains(&format!("kubectl {verb} ")) || lines.contains(&format!("kubectl {verb}\n")),
            "{verb}"
        );
    }
}
