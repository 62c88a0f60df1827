//! The fields `replicas` and `images`. Counterparts: `filters/replicacount`, `filters/imagetag`.

use labkit_api::json::items_mut;
use serde_json::Value;

use crate::error::{Result, invalid};
use crate::fields::{Absent, visit};
use crate::kustomization::{Image, Replicas};
use crate::limits::Usage;
use crate::resource::{Resource, text_or};

const SCALABLE_KINDS: [&str; 4] = ["Deployment", "StatefulSet", "ReplicaSet", "ReplicationController"];

pub(crate) fn set_replicas(resources: &mut [Resource], replicas: &Replicas, usage: &mut Usage) -> Result {
    usage.add_transformation()?;
    let mut is_found = false;
    for resource in resources {
        if resource.has_id(|id| id.name == replicas.name && SCALABLE_KINDS.contains(&id.gvk.kind.as_str())) {
            is_found = true;
            visit(resource, "spec/replicas", Absent::Create, &mut |field| {
                *field = replicas.count.into();
                Ok(())
            })?;
        }
    }
    if is_found {
        return Ok(());
    }
    let kinds = SCALABLE_KINDS.map(|kind| format!("{kind}.[noVer].[noGrp]")).join(" ");
    Err(invalid!(
        "resource with name {} does not match a config with the following GVK [{kinds}]",
        replicas.name
    ))
}

pub(crate) fn set_image(resources: &mut [Resource], image: &Image, usage: &mut Usage) -> Result {
    usage.add_transformation()?;
    // The name is a regular expression. An invalid one matches nothing.
    let version = "[a-zA-Z0-9_.{}-]*";
    let pattern = format!("^{}(:{version})?(@sha256:{version})?$", image.name);
    let Ok(pattern) = labkit_go_regex::compile(&pattern) else { return Ok(()) };
    for resource in resources.iter_mut().filter(|resource| resource.kind() != "CustomResourceDefinition") {
        let mut fields = Vec::new();
        find_images(&mut resource.value, &mut fields);
        for field in fields.into_iter().filter(|field| pattern.is_match(field)) {
            *field = changed(field, image);
            usage.add_bytes(field.len())?;
        }
    }
    Ok(())
}

/// Finds the images of containers at any depth, so that custom resources are included.
fn find_images<'a>(value: &'a mut Value, found: &mut Vec<&'a mut String>) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| find_images(item, found)),
        Value::Object(fields) => {
            for (name, field) in fields {
                let pointer = match name.as_str() {
                    "containers" | "initContainers" => "/image",
                    "volumes" => "/image/reference",
                    _ => {
                        find_images(field, found);
                        continue;
                    }
                };
                for item in items_mut(Some(field)) {
                    if let Some(Value::String(image)) = item.pointer_mut(pointer) {
                        found.push(image);
                    }
                }
            }
        }
        _ => {}
    }
}

/// A new tag or digest replaces both the old tag and the old digest.
fn changed(reference: &str, image: &Image) -> String {
    // A colon before the first slash belongs to the port of a registry.
    let path_start = reference.find('/').unwrap_or(0);
    let name_end = reference[path_start..].find([':', '@']).map_or(reference.len(), |end| path_start + end);
    let (name, version) = reference.split_at(name_end);
    let name = text_or(&image.new_name, name);
    match (image.new_tag.as_str(), image.digest.as_str()) {
        ("", "") => format!("{name}{version}"),
        (tag, "") => format!("{name}:{tag}"),
        ("", digest) => format!("{name}@{digest}"),
        (tag, digest) => format!("{name}:{tag}@{digest}"),
    }
}
