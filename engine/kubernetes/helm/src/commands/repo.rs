//! `helm repo`

use labkit_api::go_yaml::yaml;
use labkit_flags::Flag;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::repositories::{self, Repository};
use super::{Command, flags, run, table};
use crate::chart::Chart;
use crate::context::Helm;
use crate::error::{Error, Result, error};

pub(super) static COMMAND: Command = Command {
    name: "repo",
    summary: "Add, list and remove repositories of charts",
    subcommands: &[
        &Command {
            name: "add",
            summary: "Add a repository. Every URL serves labkit's own charts",
            usage: "NAME URL",
            flags: &[&[Flag::switch("force-update")]],
            run: run!(add),
            ..Command::DEFAULT
        },
        &Command {
            name: "index",
            summary: "Write index.yaml for a folder with packaged charts",
            usage: "DIR",
            flags: &[&[Flag::value("url")]],
            run: run!(index),
            ..Command::DEFAULT
        },
        &Command {
            name: "list",
            aliases: &["ls"],
            summary: "List the repositories",
            flags: &[&[Flag::switch("no-headers"), flags::OUTPUT]],
            run: run!(list),
            ..Command::DEFAULT
        },
        &Command {
            name: "remove",
            aliases: &["rm"],
            summary: "Remove repositories",
            usage: "NAME [...]",
            run: run!(remove),
            ..Command::DEFAULT
        },
        &Command {
            name: "update",
            aliases: &["up"],
            summary: "Update the lists of charts. labkit's charts never change",
            usage: "[NAME...]",
            run: run!(update),
            ..Command::DEFAULT
        },
    ],
    ..Command::DEFAULT
};

async fn add(helm: &Helm) -> Result {
    let name = helm.operand(0);
    let url = helm.operand(1);
    if name.contains('/') {
        return Err(error!(
            "repository name ({name}) contains '/', please specify a different name without '/'"
        ));
    }
    if !url.starts_with("https://") && !url.starts_with("http://") {
        return Err(error!(
            "could not find protocol handler for: {}",
            url.split_once("://").unwrap_or_default().0
        ));
    }
    let mut repositories = repositories::load(helm)?;
    match repositories.iter_mut().find(|known| known.name == name) {
        Some(known) if helm.flags.is_on("force-update") => known.url = url.to_owned(),
        Some(known) if known.url == url => {
            return helm
                .println(format!("{name:?} already exists with the same configuration, skipping"))
                .await;
        }
        Some(_) => {
            return Err(error!("repository name ({name}) already exists, please specify a different name"));
        }
        None => repositories.push(Repository { name: name.to_owned(), url: url.to_owned() }),
    }
    repositories::save(helm, &repositories)?;
    helm.println(format!("{name:?} has been added to your repositories")).await?;
    helm.report(repositories::stand_in(helm, url)).await;
    Ok(())
}

async fn list(helm: &Helm) -> Result {
    let repositories = repositories::load(helm)?;
    if repositories.is_empty() && ["", "table"].contains(&helm.flag("output")) {
        helm.warn("no repositories to show").await;
        return Ok(());
    }
    table::print(
        helm,
        &[("NAME", "name"), ("URL", "url")],
        repositories.iter().map(Repository::to_json).collect(),
    )
    .await
}

async fn remove(helm: &Helm) -> Result {
    let mut repositories = repositories::load(helm)?;
    if repositories.is_empty() {
        return Err(error!("no repositories configured"));
    }
    for name in &helm.flags.operands {
        let at = repositories.iter().position(|known| known.name == *name);
        repositories.remove(at.ok_or_else(|| error!("no repo named {name:?} found"))?);
        repositories::save(helm, &repositories)?;
        helm.println(format!("{name:?} has been removed from your repositories")).await?;
    }
    Ok(())
}

async fn update(helm: &Helm) -> Result {
    let mut names: Vec<String> = repositories::load(helm)?.into_iter().map(|known| known.name).collect();
    if names.is_empty() {
        return Err(error!("no repositories found. You must add one before updating"));
    }
    let wanted = &helm.flags.operands;
    if let Some(name) = wanted.iter().find(|name| !names.contains(name)) {
        return Err(error!("no repositories found matching '{name}'.  Nothing will be updated"));
    }
    names.retain(|name| wanted.is_empty() || wanted.contains(name));
    helm.println("Hang tight while we grab the latest from your chart repositories...").await?;
    for name in names {
        helm.println(format!("...Successfully got an update from the {name:?} chart repository")).await?;
    }
    helm.println("Update Complete. ⎈Happy Helming!⎈").await
}

async fn index(helm: &Helm) -> Result {
    let folder = helm.operand(0);
    let now = helm.host.now().to_string();
    let mut charts = Vec::new();
    for name in helm.host.list(folder).map_err(|cause| Error::file("open", folder, &cause))? {
        if name.ends_with(".tgz") {
            let path = format!("{folder}/{name}");
            let archive = helm.host.read(&path).map_err(|cause| Error::file("open", &path, &cause))?;
            let mut chart = Chart::from_archive(&archive).map_err(|cause| cause.during(&path))?;
            let url = helm.flags.value("url").map(|base| format!("{}/{name}", base.trim_end_matches('/')));
            chart.metadata["created"] = now.as_str().into();
            chart.metadata["digest"] = base16ct::lower::encode_string(&Sha256::digest(&archive)).into();
            chart.metadata["urls"] = json!([url.unwrap_or(name)]);
            charts.push(chart);
        }
    }
    charts.sort_by_cached_key(Chart::index_order);
    let versions = |same: &[Chart]| {
        (same[0].name().to_owned(), same.iter().map(|chart| chart.metadata.clone()).collect::<Value>())
    };
    let entries: Value = charts.chunk_by(|left, right| left.name() == right.name()).map(versions).collect();
    let index = json!({"apiVersion": "v1", "entries": entries, "generated": now});
    helm.write(&format!("{folder}/index.yaml"), yaml(&index).as_bytes())
}
