//! `kubectl api-resources`. Counterpart: `pkg/cmd/apiresources`.

use labkit_api::{Resource, Scope};
use serde_json::{Value, json};

use crate::command::{Command, Flag, Flags, run};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::output::{Columns, Printer};
use crate::server::ApiResource;

pub(super) static COMMAND: Command = Command {
    name: "api-resources",
    summary: "List the resource types of the server",
    examples: "kubectl api-resources --api-group=apps -o wide\nkubectl api-resources --namespaced=false",
    flags: &[&[
        Flag::string("api-group", "Show only the resources of this group."),
        Flag::bool("cached", "Has no effect, because this kubectl keeps no cache."),
        Flag::slice("categories", "Show only resources in all of these categories."),
        Flag::bool("namespaced", "Show only namespaced resources or, with =false, only the others."),
        Flag::bool("no-headers", "Omit the header of the table."),
        Flag::string("output", "The output format: wide, name, json or yaml.").letter('o'),
        Flag::string("sort-by", "Sort by name or kind instead of by group."),
        Flag::slice("verbs", "Show only resources that support all of these verbs."),
    ]],
    refused: &["show-managed-fields"],
    run: run!(api_resources),
    ..Command::DEFAULT
};

const HEADER: [&str; 7] = ["NAME", "SHORTNAMES", "APIVERSION", "NAMESPACED", "KIND", "VERBS", "CATEGORIES"];

async fn api_resources(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    let (output, order) = (flags.string("output"), flags.string("sort-by"));
    kubectl.expect_no_operands("unexpected arguments")?;
    let printer = match output {
        "" | "name" | "wide" => None,
        "json" | "kyaml" | "yaml" => Some(Printer::new(kubectl)?.typed()),
        _ => {
            return Err(error!(
                "unable to match a printer suitable for the output format {output:?}, allowed formats are: \
                 json,kyaml,name,wide,yaml"
            ));
        }
    };
    if !["", "name", "kind"].contains(&order) {
        return Err(error!("--sort-by accepts only name or kind"));
    }
    let discovery = kubectl.discovery().await?;
    let mut resources = discovery.preferred();
    resources.retain(|found| is_selected(found, flags));
    resources.sort_by_key(|&ApiResource { resource: Resource { gvk, plural, .. }, .. }| match order {
        "name" => (plural, plural),
        "kind" => (&gvk.kind, plural),
        _ => (&gvk.group, plural),
    });

    if let Some(printer) = printer {
        let entries: Value = resources.into_iter().map(entry).collect();
        let list =
            json!({"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "", "resources": entries});
        printer.print(&list, "").await?;
    } else if output == "name" {
        kubectl
            .print(resources.iter().map(|found| found.resource.qualified() + "\n").collect::<String>())
            .await;
    } else {
        let header = (!flags.bool("no-headers")).then(|| HEADER.map(str::to_owned));
        let width = if output == "wide" { HEADER.len() } else { 5 };
        let rows = header.into_iter().chain(resources.into_iter().map(row));
        let text: String = rows.map(|cells| cells[..width].join("\t") + "\n").collect();
        kubectl.print(Columns::table().align(&text)).await;
    }
    let stale =
        discovery.stale.iter().map(|version| format!("{version}: stale GroupVersion discovery: {version}"));
    match stale.collect::<Vec<_>>().join(", ").as_str() {
        "" => Ok(()),
        causes => Err(error!("unable to retrieve the complete list of server APIs: {causes}")),
    }
}

fn is_selected(found: &ApiResource, flags: &Flags) -> bool {
    let has_all =
        |flag: &str, values: &[String]| flags.strings(flag).iter().all(|value| values.contains(value));
    !found.verbs.is_empty()
        && (!flags.is_set("api-group") || flags.string("api-group") == found.resource.gvk.group)
        && (!flags.is_set("namespaced") || flags.bool("namespaced") == is_namespaced(found))
        && has_all("verbs", &found.verbs)
        && has_all("categories", &found.categories)
}

fn is_namespaced(found: &ApiResource) -> bool {
    found.resource.scope == Scope::Namespaced
}

fn row(found: &ApiResource) -> [String; 7] {
    let Resource { gvk, plural, .. } = &found.resource;
    [
        plural.clone(),
        found.short_names.join(","),
        gvk.api_version(),
        is_namespaced(found).to_string(),
        gvk.kind.clone(),
        found.verbs.join(","),
        found.categories.join(","),
    ]
}

fn entry(found: &ApiResource) -> Value {
    let Resource { gvk, plural, .. } = &found.resource;
    let mut entry = json!({
        "name": plural, "singularName": found.singular, "namespaced": is_namespaced(found), "group": gvk.group,
        "version": gvk.version, "kind": gvk.kind, "verbs": found.verbs, "shortNames": found.short_names,
        "categories": found.categories,
    });
    if let Value::Object(fields) = &mut entry {
        fields.retain(|_, value| *value != "" && *value != json!([]));
    }
    entry
}
