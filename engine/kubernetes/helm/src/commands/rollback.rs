//! `helm rollback`. It applies the stored manifest of an earlier revision as a new one, and renders nothing.

use super::{Command, flags, run};
use crate::cluster::{self, Action, storage};
use crate::context::Helm;
use crate::error::{Result, error};

pub(super) static COMMAND: Command = Command {
    name: "rollback",
    summary: "Return a release to an earlier revision",
    usage: "RELEASE [REVISION]",
    flags: &[&[flags::HISTORY_MAX], flags::APPLY, flags::CHANGE],
    run: run!(rollback),
    ..Command::DEFAULT
};

async fn rollback(helm: &Helm) -> Result {
    let history = storage::history(helm, helm.operand(0)).await?;
    let current = history.last().ok_or_else(storage::not_found)?;
    let revision = match helm.operand(1) {
        "" | "0" => current.revision() - 1,
        text => text.parse().map_err(|_| {
            error!("could not convert revision to a number: strconv.Atoi: parsing {text:?}: invalid syntax")
        })?,
    };
    let Some(mut release) = history.iter().find(|release| release.revision() == revision).cloned() else {
        return Err(error!("release has no {revision} version"));
    };
    let description = format!("Rollback to {revision}");
    release.0["version"] = (current.revision() + 1).into();
    release.0["apply_method"] = current.0["apply_method"].clone();
    release.0["info"] = serde_json::json!({
        "first_deployed": current.info("first_deployed"),
        "last_deployed": helm.host.now().to_string(),
        "description": description,
        "notes": release.info("notes"),
    });
    let plan = cluster::plan(helm, Action::Rollback, &release, Some(current)).await?;
    cluster::deploy(helm, Action::Rollback, &plan, &mut release, &history, &description).await?;
    helm.println("Rollback was a success! Happy Helming!").await
}
