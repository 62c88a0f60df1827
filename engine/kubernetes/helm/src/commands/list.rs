//! `helm list`. As in Helm 4, it shows releases of every status. It also accepts Helm 3's `--all`, which many guides use.

use std::collections::BTreeMap;

use labkit_flags::{Flag, Kind};
use labkit_gaps::Gap;
use labkit_text::text;
use serde_json::{Value, json};

use super::{Command, flags, run, table};
use crate::cluster::storage;
use crate::context::Helm;
use crate::error::{Result, error};
use crate::release::Release;

pub(super) static COMMAND: Command = Command {
    name: "list",
    aliases: &["ls"],
    summary: "List releases",
    flags: &[&[
        Flag::switch("all").letter('a'),
        Flag::switch("all-namespaces").letter('A'),
        Flag::switch("date").letter('d'),
        Flag::switch("deployed"),
        Flag::switch("failed"),
        Flag::value("filter").letter('f'),
        Flag::new("max", Kind::Int).letter('m'),
        Flag::switch("no-headers"),
        Flag::switch("pending"),
        Flag::switch("reverse").letter('r'),
        Flag::value("selector").letter('l'),
        Flag::switch("short").letter('q'),
        Flag::switch("superseded"),
        Flag::switch("uninstalled"),
        Flag::switch("uninstalling"),
        flags::OUTPUT,
    ]],
    run: run!(list),
    ..Command::DEFAULT
};

/// The flags that select a status by its start.
const STATUSES: [&str; 6] = ["deployed", "failed", "pending", "superseded", "uninstalled", "uninstalling"];

const COLUMNS: [(&str, &str); 7] = [
    ("NAME", "name"),
    ("NAMESPACE", "namespace"),
    ("REVISION", "revision"),
    ("UPDATED", "updated"),
    ("STATUS", "status"),
    ("CHART", "chart"),
    ("APP VERSION", "app_version"),
];

async fn list(helm: &Helm) -> Result {
    if helm.flags.has("all") {
        helm.report(Gap::Difference(text!(
            "Helm 4 has no flag --all for list, and lists all releases without it"
        )))
        .await;
    }
    let namespace = if helm.flags.is_on("all-namespaces") { "" } else { helm.namespace() };
    let releases = select(helm, storage::list(helm, namespace, helm.flag("selector")).await?)?;
    if !helm.flags.is_on("short") {
        return table::print(helm, &COLUMNS, releases.iter().map(row).collect()).await;
    }
    let names = releases.iter().map(|release| release.name.as_str());
    let lines: String = names.clone().map(|name| format!("{name}\n")).collect();
    helm.print(helm.encode(&names.collect()).unwrap_or(lines)).await
}

/// Takes all revisions, the oldest first, and returns those to show.
fn select(helm: &Helm, mut releases: Vec<Release>) -> Result<Vec<Release>> {
    let mut statuses = STATUSES.to_vec();
    statuses.retain(|status| helm.flags.is_on(status) && !helm.flags.is_on("all"));
    if statuses != ["superseded"] {
        let key = |release: &Release| (release.name.clone(), release.namespace.clone());
        let latest: BTreeMap<_, _> = releases.into_iter().map(|release| (key(&release), release)).collect();
        releases = latest.into_values().collect();
    }
    let filter = labkit_go_regex::compile(helm.flag("filter")).map_err(|cause| error!("{cause}"))?;
    releases.retain(|release| {
        let has_status = statuses.is_empty()
            || statuses.iter().any(|status| release.status().to_string().starts_with(status));
        has_status && filter.is_match(&release.name)
    });
    if helm.flags.is_on("date") {
        releases.sort_by_key(Release::last_deployed);
    }
    if helm.flags.is_on("reverse") {
        releases.reverse();
    }
    if let Ok(count @ 1..) = helm.flag("max").parse::<usize>() {
        releases.truncate(count);
    }
    Ok(releases)
}

fn row(release: &Release) -> Value {
    json!({
        "name": release.name,
        "namespace": release.namespace,
        "revision": release.revision().to_string(),
        "updated": release.last_deployed().strftime("%Y-%m-%d %H:%M:%S%.f +0000 UTC").to_string(),
        "status": release.status(),
        "chart": release.chart_label(),
        "app_version": release.chart.metadata.app_version,
    })
}
