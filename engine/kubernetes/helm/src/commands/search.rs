//! `helm search`. Both of its subcommands search the shelf.

use labkit_api::json::Json;
use labkit_flags::Flag;
use serde_json::{Value, json};

use super::{Command, flags, repositories, run, table};
use crate::chart::Chart;
use crate::context::Helm;
use crate::error::{Result, error};
use crate::shelf::is_in_range;

pub(super) static COMMAND: Command = Command {
    name: "search",
    summary: "Search for charts",
    subcommands: &[
        &Command {
            name: "hub",
            summary: "Search labkit's charts, which stand in for Artifact Hub",
            usage: "[KEYWORD...]",
            flags: &[&[Flag::switch("list-repo-url"), flags::OUTPUT]],
            run: run!(hub),
            ..Command::DEFAULT
        },
        &Command {
            name: "repo",
            summary: "Search the repositories that you have added",
            usage: "[KEYWORD...]",
            flags: &[&[Flag::value("version"), Flag::switch("versions").letter('l'), flags::OUTPUT]],
            run: run!(repo),
            ..Command::DEFAULT
        },
    ],
    ..Command::DEFAULT
};

/// The address that a search of the hub shows. Any other address has the same charts.
const SHELF_URL: &str = "https://charts.labkit.example";

const COLUMNS: [(&str, &str); 3] =
    [("CHART VERSION", "version"), ("APP VERSION", "app_version"), ("DESCRIPTION", "description")];

async fn repo(helm: &Helm) -> Result {
    let mut repositories = repositories::load(helm)?;
    if repositories.is_empty() {
        return Err(error!("no repositories configured"));
    }
    repositories.sort_by(|left, right| left.name.cmp(&right.name));
    let rows: Vec<Value> =
        repositories.iter().flat_map(|repository| matches(helm, "name", &repository.name)).collect();
    if rows.is_empty() {
        helm.report(repositories::stand_in(helm, &repositories[0].url)).await;
    }
    print(helm, &[&[("NAME", "name")][..], &COLUMNS].concat(), rows).await
}

async fn hub(helm: &Helm) -> Result {
    helm.report(repositories::stand_in(helm, "https://artifacthub.io")).await;
    let mut rows = matches(helm, "url", SHELF_URL);
    let mut columns = [&[("URL", "url")][..], &COLUMNS].concat();
    if helm.flags.is_on("list-repo-url") {
        columns.push(("REPO URL", "repository"));
        rows.iter_mut().for_each(|row| row["repository"] = SHELF_URL.into());
    }
    print(helm, &columns, rows).await
}

/// Returns a row for each chart that matches the keywords. Its first field has `REPOSITORY/NAME`.
fn matches(helm: &Helm, field: &str, repository: &str) -> Vec<Value> {
    let keywords = helm.flags.operands.join(" ").to_lowercase();
    let mut charts = helm.shelf.charts();
    charts.retain(|chart| {
        let text = format!(
            "{repository}/{} {} {}",
            chart.name(),
            chart.metadata["description"],
            chart.metadata["keywords"]
        );
        text.to_lowercase().contains(&keywords) && is_in_range(chart, helm.flag("version"))
    });
    if !helm.flags.is_on("versions") {
        charts.dedup_by(|older, newer| older.name() == newer.name());
    }
    let row = |chart: &Chart| {
        json!({
            field: format!("{repository}/{}", chart.name()),
            "version": chart.version(),
            "app_version": chart.metadata["appVersion"].text(),
            "description": chart.metadata["description"].text(),
        })
    };
    charts.iter().map(row).collect()
}

async fn print(helm: &Helm, columns: &[(&str, &str)], rows: Vec<Value>) -> Result {
    if rows.is_empty() && ["", "table"].contains(&helm.flag("output")) {
        return helm.println("No results found").await;
    }
    table::print(helm, columns, rows).await
}
