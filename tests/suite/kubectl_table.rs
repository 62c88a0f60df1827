//! Runs tables of commands with the real kubectl, and compares their output with the tables. The book shows those in
//! `book/kubectl`. Those beside this file cover further cases. `LABKIT_BLESS=1` updates them.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use labkit_cluster::ClusterSpec;
use labkit_test_host::masks::{Masks, kubectl_differences};
use labkit_test_host::{has, is_kubectl_in};
use serde::{Deserialize, Serialize};

use crate::support::live::{ClientOutput, LiveCluster, with_cluster};

const BOOK: &str = "../../book/kubectl";
const FURTHER: &str = "kubectl_table";

/// A table. Its rows run one after another on the same cluster.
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
    /// Whether to run without controllers, whose writes could conflict with those of kubectl.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    without_controllers: bool,
    rows: Vec<Row>,
}

/// A command and its expected output.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    /// What the row shows, if the command does not make that clear.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    about: String,
    /// The minor version of the oldest kubectl that supports the command.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    since: Option<u32>,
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
    /// For a command that does not end by itself: the number of lines after which it is stopped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    stop_after_lines: Option<usize>,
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

fn folder(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(name)
}

fn check(path: PathBuf) {
    if !["kubectl", "openssl", "curl"].into_iter().all(has) {
        return;
    }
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
    spec.controller_manager.take_if(|_| table.without_controllers);
    // A table may have been written with any version of kubectl, so the masks of all versions apply.
    let versions = Masks::parse(&kubectl_differences(), 0);
    let runs = Masks::parse(include_str!("kubectl_table/masks.txt"), 0);
    with_cluster(spec, |live| async move {
        let mut wrong = Vec::new();
        for row in &mut table.rows {
            if !is_kubectl_in(row.since.unwrap_or(0)..=u32::MAX, &row.run) {
                continue;
            }
            let ClientOutput { code, stdout, stderr } = run(&live, row).await;
            let (out, err) = (runs.apply(&stdout), runs.apply(&stderr));
            let found = (code, versions.apply(&out), versions.apply(&err));
            let expected = (row.code, versions.apply(&row.out), versions.apply(&row.err));
            if found != expected {
                wrong.push(format!("$ {}\n--- the table:\n{expected:#?}\n--- printed:\n{found:#?}", row.run));
                (row.code, row.out, row.err) = (code, out, err);
            }
        }
        if !labkit_test_host::bless(&path, serde_yaml::to_string(&table).unwrap()) {
            assert!(wrong.is_empty(), "{} rows differ:\n{}", wrong.len(), wrong.join("\n\n"));
        }
    });
}

async fn run(live: &LiveCluster, row: &Row) -> ClientOutput {
    row.files.iter().for_each(|(name, text)| live.file(name, text));
    if let Some(seconds) = row.forward {
        live.world.clock().fast_forward(Duration::from_secs(seconds)).await;
    }
    if !row.before.is_empty() {
        let before = live.shell(&row.before).await;
        assert_eq!(before.code, 0, "{}: {}", row.before, before.stderr);
    }
    live.shell_until(&row.run, row.stop_after_lines).await
}

macro_rules! tables {
    ($folder:ident: $($name:ident)*) => {$(
        #[test]
        fn $name() {
            check(folder($folder).join(concat!(stringify!($name), ".yaml")));
        }
    )*};
}

tables!(BOOK: access metrics nodes reads streams workloads writes);
tables!(FURTHER: containers controllers custom_resources updates);

#[test]
fn the_book_shows_every_verb_of_kubectl() {
    // Without `completion`, `options` and `plugin`, which do not use the API server.
    const VERBS: &str = "annotate api-resources api-versions apply attach auth autoscale certificate cluster-info \
        config cordon cp create debug delete describe diff drain edit events exec explain expose get kustomize label \
        logs patch port-forward proxy replace rollout run scale set taint top uncordon version wait";
    let files = std::fs::read_dir(folder(BOOK)).unwrap();
    let tables: String = files.map(|file| std::fs::read_to_string(file.unwrap().path()).unwrap()).collect();
    for verb in VERBS.split(' ') {
        assert!([' ', '\n'].iter().any(|end| tables.contains(&format!("kubectl {verb}{end}"))), "{verb}");
    }
}
