//! `helm version`

use labkit_api::KUBERNETES_MINOR;
use labkit_flags::Flag;

use super::{Command, run};
use crate::VERSION;
use crate::context::Helm;
use crate::error::Result;

pub(super) static COMMAND: Command = Command {
    name: "version",
    summary: "Print the version of Helm that labkit follows",
    flags: &[&[Flag::switch("short")]],
    run: run!(version),
    ..Command::DEFAULT
};

async fn version(helm: &Helm) -> Result {
    if helm.flags.is_on("short") {
        return helm.println(format!("{VERSION}+labkit")).await;
    }
    helm.println(format!(
        "version.BuildInfo{{Version:\"{VERSION}+labkit\", KubeClientVersion:\"v1.{KUBERNETES_MINOR}\"}}"
    ))
    .await
}
