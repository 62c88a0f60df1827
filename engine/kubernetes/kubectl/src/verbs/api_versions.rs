//! `kubectl api-versions`.

use crate::command::{Command, run};
use crate::context::Kubectl;
use crate::error::{Result, error};

pub(super) static COMMAND: Command = Command {
    name: "api-versions",
    summary: "List the API groups and versions of the server",
    run: run!(api_versions),
    ..Command::DEFAULT
};

async fn api_versions(kubectl: &Kubectl) -> Result {
    kubectl.expect_no_operands("unexpected arguments")?;
    let discovery = kubectl.discovery().await;
    let discovery =
        discovery.map_err(|cause| error!("couldn't get available api versions from server: {cause}"))?;
    let mut versions = discovery.versions.clone();
    versions.sort();
    kubectl.println(versions.join("\n")).await;
    Ok(())
}
