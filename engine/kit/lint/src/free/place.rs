//! Shortens the path of a value for the summary.

use labkit_api::json::Json;
use labkit_objects::FieldPath;
use serde_json::Value;

use crate::effect::workloads::pod_pointer;

const SHORT_PATH_MAX: usize = 48;

/// The path without the prefix that leads to the pod's spec, or to its container if it has only one.
pub(super) fn short_path(place: &FieldPath, manifest: &Value) -> String {
    let mut prefixes = Vec::new();
    if let Some(pod) = pod_pointer(manifest) {
        let spec = FieldPath::of_pointer(pod).field("spec");
        let containers = spec.field("containers");
        if let [only] = containers.value_in(manifest, 0).items()
            && spec.field("initContainers").value_in(manifest, 0).items().is_empty()
        {
            prefixes.push(containers.item(0, only).dotted());
        }
        prefixes.push(spec.dotted());
    }
    prefixes.extend([".spec.jobTemplate.spec", ".spec", ".metadata", ""].map(str::to_owned));
    let path = place.dotted();
    let short = prefixes.iter().find_map(|prefix| path.strip_prefix(prefix)?.strip_prefix('.'));
    match short {
        // Alone, it would be taken for the name of the object.
        Some("name") => "container.name".to_owned(),
        short => without_middle(short.unwrap_or_default()),
    }
}

/// Shortens a long path to its first field and as many of the last ones as fit.
fn without_middle(path: &str) -> String {
    if path.len() <= SHORT_PATH_MAX {
        return path.to_owned();
    }
    let Some((first, rest)) = path.split_once('.') else { return path.to_owned() };
    let mut end = rest;
    while first.len() + end.len() > SHORT_PATH_MAX
        && let Some((_, shorter)) = end.split_once('.')
    {
        end = shorter;
    }
    if end == rest { path.to_owned() } else { format!("{first}…{end}") }
}
