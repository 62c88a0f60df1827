//! `helm upgrade`

use labkit_flags::Flag;
use serde_json::Value;

use super::install::{self, DryRun};
use super::{Command, flags, input, run, status};
use crate::chart::Chart;
use crate::cluster::{self, Action, storage};
use crate::context::Helm;
use crate::error::{Result, error};
use crate::release::Release;
use crate::render::Target;
use crate::values::overlay;

pub(super) static COMMAND: Command = Command {
    name: "upgrade",
    summary: "Change a release to another chart or to other values",
    usage: "RELEASE CHART",
    flags: &[
        &[
            Flag::switch("install").letter('i'),
            Flag::switch("reset-then-reuse-values"),
            Flag::switch("reset-values"),
            Flag::switch("reuse-values"),
            flags::HISTORY_MAX,
        ],
        flags::APPLY,
        flags::CHANGE,
        flags::CHART,
        flags::INSTALL,
        flags::VALUES,
    ],
    run: run!(command),
    ..Command::DEFAULT
};

async fn command(helm: &Helm) -> Result {
    let name = helm.operand(0);
    let history = storage::history(helm, name).await?;
    let chart = input::chart(helm, helm.operand(1)).await?;
    let given = input::values(helm).await?;
    let is_table = ["", "table"].contains(&helm.flag("output"));
    if helm.flags.is_on("install") && history.last().is_none_or(|last| last.status() == "uninstalled") {
        if is_table {
            helm.println(format!("Release {name:?} does not exist. Installing it now.")).await?;
        }
        return status::print_result(helm, &install::install(helm, name, &chart, &given).await?).await;
    }
    let release =
        upgrade(helm, &history, chart, given).await.map_err(|cause| cause.during("UPGRADE FAILED"))?;
    if is_table {
        helm.println(format!("Release {name:?} has been upgraded. Happy Helming!")).await?;
    }
    status::print_result(helm, &release).await
}

async fn upgrade(helm: &Helm, history: &[Release], mut chart: Chart, given: Value) -> Result<Release> {
    let name = helm.operand(0);
    let Some(last) = history.last().filter(|last| !last.status().starts_with("uninstall")) else {
        return Err(error!("{name:?} has no deployed releases"));
    };
    if last.status().starts_with("pending") {
        return Err(error!("another operation (install/upgrade/rollback) is in progress"));
    }
    let current = history.iter().rfind(|release| release.status() == "deployed").unwrap_or(last);
    if helm.flags.is_on("reuse-values") && !helm.flags.is_on("reset-values") {
        chart.values = current.computed_values();
    }
    let given = with_earlier_values(helm, current, given);
    let first = install::target(helm, name, cluster::capabilities(helm).await?);
    let target = Target { revision: last.revision() + 1, is_upgrade: true, ..first };
    let mut release = install::new_revision(helm, &chart, &given, &target).await?;
    release.0["info"]["first_deployed"] = current.info("first_deployed").into();
    let plan = cluster::plan(helm, Action::Upgrade, &release, Some(current)).await?;
    if DryRun::of(helm) != DryRun::None {
        return Ok(install::as_dry_run(release, Action::Upgrade));
    }
    release.describe("Preparing upgrade");
    cluster::deploy(helm, Action::Upgrade, &plan, &mut release, history, "Upgrade complete").await?;
    Ok(release)
}

/// Without a flag, the earlier values stay only if the command line has no values at all.
fn with_earlier_values(helm: &Helm, current: &Release, given: Value) -> Value {
    let has_values = given.as_object().is_some_and(|values| !values.is_empty());
    let reuses = helm.flags.is_on("reuse-values") || helm.flags.is_on("reset-then-reuse-values");
    if helm.flags.is_on("reset-values") || (has_values && !reuses) {
        return given;
    }
    let mut values = current.given_values();
    overlay(&mut values, &given);
    values
}
