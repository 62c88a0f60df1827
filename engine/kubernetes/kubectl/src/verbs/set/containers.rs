//! `kubectl set image` and `resources`.

use std::collections::BTreeMap;

use labkit_api::json::Json;
use serde_json::{Value, json};

use super::{CONTAINERS, FLAGS, FOR_WORKLOADS, Setter, containers, select};
use crate::changes;
use crate::command::shared::{FILES, OUTPUT, RECORD, SELECTOR};
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::generate::parse_quantities;

pub(super) static IMAGE: Command = Command {
    name: "image",
    summary: "Change the images of containers",
    usage: "(-f FILENAME | TYPE NAME) CONTAINER=IMAGE...",
    examples: "kubectl set image deployment/web nginx=nginx:1.27\nkubectl set image deployment/web '*=nginx:1.27'",
    flags: &[FLAGS, &[RECORD, SELECTOR], FILES, OUTPUT],
    run: run!(image),
    ..FOR_WORKLOADS
};

async fn image(kubectl: &Kubectl) -> Result {
    let (operands, changes) = changes::split(&kubectl.operands, "image", changes::is_change)?;
    let invalid: Vec<&str> =
        changes.iter().map(String::as_str).filter(|change| !change.contains('=')).collect();
    if !invalid.is_empty() {
        return Err(error!("invalid image format: {}", invalid.join(", ")));
    }
    let images: BTreeMap<&str, &str> = changes.iter().filter_map(|change| change.split_once('=')).collect();
    let items = select(kubectl, operands).await?;
    if images.is_empty() {
        return Err(error!("at least one image update is required"));
    }
    if images.len() > 1 && images.contains_key("*") {
        return Err(error!(
            "all containers are already specified by *, but saw more than one container_name=container_image pairs"
        ));
    }
    let edit = |object: &mut Value, errors: &mut Vec<Error>| {
        for (name, image) in &images {
            let mut found = containers(object, "*")?;
            found.retain(|container| ["*", container["name"].text()].contains(name));
            errors.extend(found.is_empty().then(|| error!("error: unable to find container named {name:?}")));
            found.into_iter().for_each(|container| container["image"] = json!(image));
        }
        Ok(())
    };
    let setter =
        Setter { property: "image", failure: "image update to pod template:", sends_empty_patch: false };
    setter.run(kubectl, items, edit).await
}

pub(super) static RESOURCES: Command = Command {
    name: "resources",
    summary: "Change the requests and limits of containers",
    usage: "(-f FILENAME | TYPE NAME) [--requests=AMOUNTS] [--limits=AMOUNTS]",
    examples: "kubectl set resources deployment web --requests=cpu=100m --limits=cpu=1,memory=256Mi",
    flags: &[
        &[
            Flag::string("limits", "The limits, as RESOURCE=AMOUNT separated by commas."),
            Flag::string("requests", "The requests, as RESOURCE=AMOUNT separated by commas."),
        ],
        &[CONTAINERS, SELECTOR],
        FLAGS,
        FILES,
        &[RECORD],
        OUTPUT,
    ],
    run: run!(resources),
    ..FOR_WORKLOADS
};

async fn resources(kubectl: &Kubectl) -> Result {
    let (flags, items) = (&kubectl.flags, select(kubectl, &kubectl.operands).await?);
    let (limits, requests) =
        (parse_quantities(flags.string("limits"))?, parse_quantities(flags.string("requests"))?);
    if limits.is_null() && requests.is_null() {
        return Err(error!(
            "you must specify an update to requests or limits (in the form of --requests/--limits)"
        ));
    }
    let pattern = flags.string("containers");
    let edit = |object: &mut Value, errors: &mut Vec<Error>| {
        let found = containers(object, pattern)?;
        errors.extend(found.is_empty().then(|| error!("error: unable to find container named {pattern}")));
        for container in found {
            for (field, amounts) in [("limits", &limits), ("requests", &requests)] {
                for (name, amount) in amounts.entries() {
                    container["resources"][field][name] = amount.clone();
                }
            }
        }
        Ok(())
    };
    let failure = "resources update to pod template";
    Setter { property: "resource requirements", failure, sends_empty_patch: false }
        .run(kubectl, items, edit)
        .await
}
