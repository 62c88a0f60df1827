//! `helm uninstall`

use labkit_flags::Flag;

use super::{Command, flags, run};
use crate::cluster::objects::{self, Object};
use crate::cluster::{hooks, readiness, storage};
use crate::context::Helm;
use crate::error::{Result, error};
use crate::release::Release;

pub(super) static COMMAND: Command = Command {
    name: "uninstall",
    aliases: &["del", "delete", "un"],
    summary: "Delete the objects of a release, and its history",
    usage: "RELEASE_NAME [...]",
    flags: &[
        &[Flag::value("description"), Flag::switch("ignore-not-found"), Flag::switch("keep-history")],
        flags::CHANGE,
    ],
    run: run!(command),
    ..Command::DEFAULT
};

async fn command(helm: &Helm) -> Result {
    for name in &helm.flags.operands {
        let history = storage::history(helm, name).await?;
        let keeps_history = helm.flags.is_on("keep-history");
        match history.last() {
            None if helm.flags.is_on("ignore-not-found") => {}
            None => return Err(storage::not_found().during(format!("uninstall: Release not loaded: {name}"))),
            Some(last) if last.status() != "uninstalled" => uninstall(helm, last.clone()).await?,
            Some(_) if keeps_history => return Err(error!("the release named {name:?} is already deleted")),
            Some(_) => {}
        }
        if !keeps_history {
            for release in &history {
                storage::delete(helm, release).await?;
            }
        }
        helm.println(format!("release {name:?} uninstalled")).await?;
    }
    Ok(())
}

async fn uninstall(helm: &Helm, mut release: Release) -> Result {
    let apis = helm.client.served_apis().await?;
    hooks::run(helm, &mut release, "pre-delete", &apis).await?;
    release.set_status("uninstalling");
    release.describe("Deletion in progress (or silently failed)");
    release.0["info"]["deleted"] = helm.host.now().to_string().into();
    storage::update(helm, &release).await?;
    let (kept, deleted): (Vec<_>, Vec<_>) =
        objects::build_existing(&release, &apis)?.into_iter().partition(Object::is_kept);
    for object in deleted.iter().rev() {
        // The first revision may have failed, and somebody else may have created the object since.
        match object.check_owner(helm, &release).await {
            Ok(()) => helm.client.delete(&object.path()).await?,
            Err(cause) => helm.warn(format!("WARNING: not deleted: {cause}")).await,
        }
    }
    if readiness::is_requested(helm) {
        readiness::wait_until_deleted(helm, &deleted).await?;
    }
    hooks::run(helm, &mut release, "post-delete", &apis).await?;
    if helm.flags.is_on("keep-history") {
        release.set_status("uninstalled");
        release.describe(helm.flags.value("description").unwrap_or("Uninstallation complete"));
        storage::update(helm, &release).await?;
    }
    if kept.is_empty() {
        return Ok(());
    }
    let lines: String =
        kept.iter().map(|object| format!("[{}] {}\n", object.kind(), object.name())).collect();
    helm.println(format!("These resources were kept due to the resource policy:\n{lines}")).await
}
