//! `kubectl auth`: asks the server who the user is and what the user may do.

use std::collections::BTreeMap;

use labkit_api::Scope;
use labkit_api::canonical::go_text;
use labkit_api::json::Json;
use serde_json::{Value, json};

use crate::command::shared::{ALL_NAMESPACES, OUTPUT, SUBRESOURCE};
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, distinct, error};
use crate::output::{Columns, Printer};

const RESOURCE_VERBS: &str = "get list watch create update patch delete deletecollection use bind impersonate * approve sign escalate attest";
pub(super) const RULES_HEADER: &str = "Resources\tNon-Resource URLs\tResource Names\tVerbs\n";
const PATH_VERBS: &str = "get put post head options delete patch *";

pub(super) static COMMAND: Command = Command {
    name: "auth",
    summary: "Check identity and permissions",
    subcommands: &[
        &Command {
            name: "can-i",
            summary: "Check whether an action is allowed",
            usage: "(VERB (TYPE | TYPE/NAME | PATH) | --list)",
            examples: "kubectl auth can-i create pods\nkubectl auth can-i --list --as system:serviceaccount:shop:robot",
            flags: &[&[
                ALL_NAMESPACES,
                SUBRESOURCE,
                Flag::bool("list", "List all allowed actions."),
                Flag::bool("no-headers", "Omit the header of the list."),
                Flag::bool("quiet", "Print nothing, and answer with the exit code.").letter('q'),
            ]],
            run: run!(can_i),
            ..Command::DEFAULT
        },
        &Command {
            name: "whoami",
            summary: "Show the user and the groups that the server authenticates",
            flags: &[OUTPUT],
            run: run!(who_am_i),
            ..Command::DEFAULT
        },
    ],
    refused_subcommands: &["reconcile"],
    ..Command::DEFAULT
};

/// Creates a review in a group such as `authorization`, and returns the server's answer.
async fn review(kubectl: &Kubectl, group: &str, kind: &str, spec: Option<Value>) -> Result<Value> {
    let mut review = json!({"apiVersion": format!("{group}.k8s.io/v1"), "kind": kind});
    spec.into_iter().for_each(|spec| review["spec"] = spec);
    kubectl.post(format!("/apis/{group}.k8s.io/v1/{}s", kind.to_lowercase()), &review).json().await
}

async fn who_am_i(kubectl: &Kubectl) -> Result {
    let printer = Printer::new(kubectl)?.typed();
    let answer = review(kubectl, "authentication", "SelfSubjectReview", None).await.map_err(|error| {
        let text = "the selfsubjectreviews API is not enabled in the cluster or you do not have permission to call it";
        if error.is("Forbidden") { text.into() } else { error }
    })?;
    if kubectl.flags.is_set("output") {
        return printer.print(&labkit_api::typed(&answer).map_err(String::from)?, "").await;
    }
    let user = &answer["status"]["userInfo"];
    let rows = [("Username", "username"), ("UID", "uid"), ("Groups", "groups")];
    let rows = rows.into_iter().filter_map(|(title, field)| Some((title.to_owned(), user.get(field)?)));
    let extra = user["extra"].entries().into_iter().map(|(key, values)| (format!("Extra: {key}"), values));
    let rows: String =
        rows.chain(extra).map(|(title, value)| format!("{title}\t{}\n", go_text(value))).collect();
    kubectl.print(Columns::table().align(&format!("ATTRIBUTE\tVALUE\n{rows}"))).await;
    Ok(())
}

async fn can_i(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    if flags.bool("list") {
        return list(kubectl).await;
    }
    let [verb, target] = kubectl.operands.as_slice() else {
        return Err(error!(
            "you must specify two arguments: verb resource or verb resource/resourceName.\n\
             See 'kubectl auth can-i -h' for help and examples."
        ));
    };
    let (spec, known_verbs) = match target.starts_with('/') {
        true if flags.is_set("subresource") => {
            return Err(error!("--subresource can not be used with NonResourceURL"));
        }
        true => (json!({"nonResourceAttributes": {"verb": verb, "path": target}}), PATH_VERBS),
        false => (json!({"resourceAttributes": attributes(kubectl, verb, target).await?}), RESOURCE_VERBS),
    };
    if !flags.bool("all-namespaces") && !known_verbs.split(' ').any(|known| known == verb) {
        kubectl.eprintln(format!("Warning: verb '{verb}' is not a known verb\n")).await;
    }
    if flags.bool("no-headers") {
        return Err(error!("--no-headers cannot be set without --list specified"));
    }
    let answer = review(kubectl, "authorization", "SelfSubjectAccessReview", Some(spec)).await?;
    let status = &answer["status"];
    let is_allowed = status["allowed"] == true;
    let refusal = ["no", status["reason"].text(), status["evaluationError"].text()];
    let refusal: Vec<&str> = refusal.into_iter().filter(|part| !part.is_empty()).collect();
    if !flags.bool("quiet") {
        kubectl.println(if is_allowed { "yes".to_owned() } else { refusal.join(" - ") }).await;
    }
    if is_allowed { Ok(()) } else { Err(Error::exit(1)) }
}

async fn attributes(kubectl: &Kubectl, verb: &str, target: &str) -> Result<Value> {
    let (type_name, name) = target.split_once('/').unwrap_or((target, ""));
    let namespace = if kubectl.flags.bool("all-namespaces") { "" } else { kubectl.namespace()? };
    let found = kubectl.discovery().await?.find(type_name).map(|found| &found.resource);
    let (plural, group) = found.map_or((type_name, ""), |found| (&found.plural, &found.gvk.group));
    let in_group =
        |group: &str| if group.is_empty() { String::new() } else { format!(" in group '{group}'") };
    let warning = match found {
        None if !["*", "users", "groups"].contains(&type_name) => {
            let lower = type_name.to_lowercase();
            let (plural, group) = lower.split_once('.').unwrap_or((&lower, ""));
            Some(format!("the server doesn't have a resource type '{plural}'{}", in_group(group)))
        }
        Some(found) if found.scope == Scope::Cluster && !namespace.is_empty() => {
            Some(format!("resource '{plural}' is not namespace scoped{}", in_group(group)))
        }
        _ => None,
    };
    if let Some(warning) = warning {
        kubectl.eprintln(format!("Warning: {warning}\n")).await;
    }
    let subresource = kubectl.flags.string("subresource");
    Ok(json!({
        "namespace": namespace, "verb": verb, "group": group, "resource": plural, "subresource": subresource, "name": name,
    }))
}

async fn list(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    if !kubectl.operands.is_empty() {
        return Err(error!("list option must be specified with no arguments"));
    }
    if flags.bool("quiet") || flags.bool("all-namespaces") || flags.is_set("subresource") {
        return Err(error!(
            "list option can't be specified with neither quiet, all-namespaces nor subresource options"
        ));
    }
    let spec = json!({"namespace": kubectl.namespace()?});
    let answer = review(kubectl, "authorization", "SelfSubjectRulesReview", Some(spec)).await?;
    let status = &answer["status"];
    if status["incomplete"] == true {
        kubectl.warn(format!("the list may be incomplete: {}", status["evaluationError"].text())).await;
    }
    let header = if flags.bool("no-headers") { "" } else { RULES_HEADER };
    let rows = rule_rows(&[status["resourceRules"].items(), status["nonResourceRules"].items()].concat());
    kubectl.print(Columns::table().align(&format!("{header}{}", rows.concat()))).await;
    Ok(())
}

/// Returns one line for each resource and name with all its verbs, and one for each URL and verb.
pub(super) fn rule_rows(rules: &[Value]) -> Vec<String> {
    let texts = |list| Json::items(list).iter().map(Json::text);
    let mut verbs_of: BTreeMap<(&str, &str, &str), Vec<&str>> = BTreeMap::new();
    // Verbs, group, resource, name and URL.
    let mut rows: Vec<(String, &str, &str, &str, &str)> = Vec::new();
    for rule in rules {
        let names: Vec<&str> = texts(&rule["resourceNames"]).collect();
        for group in texts(&rule["apiGroups"]) {
            for resource in texts(&rule["resources"]) {
                for name in if names.is_empty() { [""].as_slice() } else { names.as_slice() } {
                    verbs_of.entry((group, resource, name)).or_default().extend(texts(&rule["verbs"]));
                }
            }
        }
        for url in texts(&rule["nonResourceURLs"]) {
            rows.extend(texts(&rule["verbs"]).map(|verb| (verb.to_owned(), "", "", "", url)));
        }
    }
    for ((group, resource, name), verbs) in verbs_of {
        rows.push((distinct(verbs).join(" "), group, resource, name, ""));
    }
    // kubectl sorts the rules by their text in Go, in which a bracket ends each field.
    rows.sort_by_cached_key(|(verbs, group, resource, name, url)| {
        format!("{verbs}]{group}]{resource}]{name}]{url}]")
    });
    let lines = rows.into_iter().map(|(verbs, group, resource, name, url)| {
        let (resource, subresource) = resource.split_at(resource.find('/').unwrap_or(resource.len()));
        let dot = if group.is_empty() { "" } else { "." };
        format!("{resource}{dot}{group}{subresource}\t[{url}]\t[{name}]\t[{verbs}]\n")
    });
    lines.collect()
}
