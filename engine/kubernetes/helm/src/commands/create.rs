//! `helm create`. The new chart is a copy of the folder `scaffold` of this crate.

use super::{Command, run};
use crate::context::Helm;
use crate::error::{Error, Result, error};
use crate::shelf::scaffold;

pub(super) static COMMAND: Command = Command {
    name: "create",
    summary: "Write a small chart to start from",
    usage: "NAME",
    run: run!(create),
    ..Command::DEFAULT
};

async fn create(helm: &Helm) -> Result {
    let folder = helm.operand(0).trim_end_matches('/');
    let name = folder.rsplit('/').next().unwrap_or(folder);
    let is_valid = |letter: char| letter.is_ascii_alphanumeric() || "._-".contains(letter);
    if name.trim_matches('.').is_empty() || !name.chars().all(is_valid) {
        return Err(error!("chart name must match the regular expression \"^[a-zA-Z0-9._-]+$\""));
    }
    helm.println(format!("Creating {folder}")).await?;
    for (path, content) in scaffold(name) {
        let path = format!("{folder}/{path}");
        if helm.host.metadata(&path).is_ok() {
            helm.warn(format!("WARNING: File {path:?} already exists. Overwriting.")).await;
        }
        helm.write(&path, &content)?;
    }
    let subcharts = format!("{folder}/charts");
    helm.host.create_directories(&subcharts).map_err(|cause| Error::file("mkdir", &subcharts, &cause))
}
