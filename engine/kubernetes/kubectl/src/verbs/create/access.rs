//! `kubectl create serviceaccount`, and the roles and bindings of RBAC.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::{GENERATOR, WRITE, name, submit};
use crate::command::shared::OUTPUT;
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, distinct, error};
use crate::generate::{SUBJECTS, parse_labels, subjects};

const GROUP: &str = "rbac.authorization.k8s.io";
const VERSION: &str = "rbac.authorization.k8s.io/v1";

const RESOURCE_VERBS: [&str; 10] =
    ["*", "create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];
const URL_VERBS: [&str; 8] = ["*", "delete", "get", "head", "options", "patch", "post", "put"];

/// Verbs that apply only to certain groups and resources. The server does not have to serve these.
const SPECIAL_VERBS: [(&str, &[(&str, &str)]); 4] = [
    ("bind", &[(GROUP, "roles"), (GROUP, "clusterroles")]),
    ("escalate", &[(GROUP, "roles"), (GROUP, "clusterroles")]),
    (
        "impersonate",
        &[("", "users"), ("", "groups"), ("", "serviceaccounts"), ("authentication.k8s.io", "userextras")],
    ),
    ("use", &[("policy", "podsecuritypolicies"), ("extensions", "podsecuritypolicies")]),
];

const RULE: &[Flag] = &[
    Flag::slice("verb", "The verbs to allow, such as get,list."),
    Flag::slice("resource", "The resources, such as pods,pods/log,deployments.apps."),
    Flag::array("resource-name", "Allow only the object with this name. Can be repeated."),
];
const BOUND_CLUSTER_ROLE: Flag = Flag::string("clusterrole", "The ClusterRole to grant.");

pub(super) static SERVICE_ACCOUNT: Command = Command {
    name: "serviceaccount",
    aliases: &["sa"],
    summary: "Create a ServiceAccount",
    run: run!(service_account),
    ..GENERATOR
};

async fn service_account(kubectl: &Kubectl) -> Result {
    submit(kubectl, ("v1", "ServiceAccount"), json!({}), "serviceaccount:").await
}

pub(super) static ROLE: Command = Command {
    name: "role",
    summary: "Create a Role",
    usage: "NAME --verb=VERBS --resource=RESOURCES",
    examples: "kubectl create role reader --verb=get,list --resource=pods,deployments.apps",
    flags: &[RULE, WRITE, OUTPUT],
    run: run!(role),
    ..GENERATOR
};

async fn role(kubectl: &Kubectl) -> Result {
    name(kubectl)?;
    let rules = resource_rules(kubectl, &verbs(kubectl)?).await?;
    if rules.is_empty() {
        return Err(error!("at least one resource must be specified"));
    }
    submit(kubectl, (VERSION, "Role"), json!({"rules": rules}), "").await
}

pub(super) static CLUSTER_ROLE: Command = Command {
    name: "clusterrole",
    summary: "Create a ClusterRole",
    usage: "NAME --verb=VERBS --resource=RESOURCES",
    flags: &[
        RULE,
        &[
            Flag::slice("aggregation-rule", "Combine the rules of the ClusterRoles with these labels."),
            Flag::slice("non-resource-url", "The paths to allow, such as /metrics or /logs/*."),
        ],
        WRITE,
        OUTPUT,
    ],
    run: run!(cluster_role),
    ..GENERATOR
};

async fn cluster_role(kubectl: &Kubectl) -> Result {
    name(kubectl)?;
    let flags = &kubectl.flags;
    let text = flags.strings("aggregation-rule").join(",");
    let labels = parse_labels(&text).map_err(|_| {
        error!(
            "invalid argument {text:?} for \"--aggregation-rule\" flag: malformed pair, expect string=string\n\
             See '{} --help' for usage.",
            kubectl.path
        )
    })?;
    let fields = if labels.is_null() {
        let (verbs, urls) = (verbs(kubectl)?, distinct(flags.strings("non-resource-url")));
        let mut rules = Vec::new();
        if flags.is_set("resource") {
            rules = resource_rules(kubectl, &verbs).await?;
        }
        if !urls.is_empty() {
            rules.push(url_rule(&verbs, &urls)?);
        }
        if rules.is_empty() {
            return Err(error!("one of resource or nonResourceURL must be specified"));
        }
        json!({"rules": rules})
    } else if ["non-resource-url", "verb", "resource", "resource-name"].iter().any(|flag| flags.is_set(flag))
    {
        return Err(
            "aggregation rule must be specified without nonResourceURLs, verbs, resources or resourceNames"
                .into(),
        );
    } else {
        json!({"aggregationRule": {"clusterRoleSelectors": [{"matchLabels": labels}]}})
    };
    submit(kubectl, (VERSION, "ClusterRole"), fields, "").await
}

/// Returns the values of a flag, each once. `*` replaces all others.
fn values_or_wildcard(kubectl: &Kubectl, flag: &str) -> Vec<String> {
    let values = distinct(kubectl.flags.strings(flag));
    if values.iter().any(|value| value == "*") { vec!["*".to_owned()] } else { values }
}

fn verbs(kubectl: &Kubectl) -> Result<Vec<String>> {
    let verbs = values_or_wildcard(kubectl, "verb");
    if verbs.is_empty() { Err(error!("at least one verb must be specified")) } else { Ok(verbs) }
}

/// Returns one rule for each API group in `--resource`.
async fn resource_rules(kubectl: &Kubectl, verbs: &[String]) -> Result<Vec<Value>> {
    for verb in verbs {
        if !RESOURCE_VERBS.contains(&verb.as_str())
            && SPECIAL_VERBS.iter().all(|(special, _)| special != verb)
        {
            kubectl.eprintln(format!("Warning: '{verb}' is not a standard resource verb")).await;
        }
    }
    let mut groups = BTreeMap::<String, Vec<String>>::new();
    for given in values_or_wildcard(kubectl, "resource") {
        let (type_name, subresource) = given.split_at(given.find('/').unwrap_or(given.len()));
        let (group, plural) = find_resource(kubectl, type_name, verbs).await?;
        groups.entry(group).or_default().push(plural + subresource);
    }
    let names = distinct(kubectl.flags.strings("resource-name"));
    let rule = |(group, resources): (String, Vec<String>)| {
        let resources = distinct(resources);
        json!({"verbs": verbs, "apiGroups": [group], "resources": resources, "resourceNames": names})
    };
    Ok(groups.into_iter().map(rule).collect())
}

/// Returns the group and the plural for a name such as `deploy`, and checks that the verbs apply to it.
async fn find_resource(kubectl: &Kubectl, type_name: &str, verbs: &[String]) -> Result<(String, String)> {
    let (plural, group) = type_name.split_once('.').unwrap_or((type_name, ""));
    match plural {
        "" => return Err(error!("resource must be specified if apiGroup/subresource specified")),
        "*" => return Ok((group.to_owned(), plural.to_owned())),
        _ => {}
    }
    let found = kubectl.discovery().await?.find(type_name).map(|found| &found.resource);
    let (group, plural) = found.map_or((group, plural), |found| (&found.gvk.group, &found.plural));
    let mut is_known = found.is_some();
    for (verb, resources) in
        SPECIAL_VERBS.iter().filter(|(special, _)| verbs.iter().any(|verb| verb == special))
    {
        if !resources.contains(&(group, plural)) {
            return Err(error!("can not perform '{verb}' on '{plural}' in group '{group}'"));
        }
        is_known = true;
    }
    if is_known { Ok((group.to_owned(), plural.to_owned())) } else { Err(Error::unknown_type(plural, group)) }
}

fn url_rule(verbs: &[String], urls: &[String]) -> Result<Value> {
    if let Some(verb) = verbs.iter().find(|verb| !URL_VERBS.contains(&verb.as_str())) {
        return Err(error!("invalid verb: '{verb}' for nonResourceURL"));
    }
    for url in urls.iter().filter(|url| *url != "*") {
        if !url.starts_with('/') {
            return Err(error!("nonResourceURL should start with /"));
        }
        if url.strip_suffix('*').unwrap_or(url).contains('*') {
            return Err(error!("nonResourceURL only supports wildcard matches when '*' is at the end"));
        }
    }
    Ok(json!({"verbs": verbs, "nonResourceURLs": urls}))
}

pub(super) static ROLE_BINDING: Command = Command {
    name: "rolebinding",
    summary: "Create a RoleBinding",
    usage: "NAME (--role=NAME | --clusterrole=NAME)",
    examples: "kubectl create rolebinding bot-reads --role=reader --serviceaccount=default:bot",
    flags: &[&[BOUND_CLUSTER_ROLE, Flag::string("role", "The Role to grant.")], SUBJECTS, WRITE, OUTPUT],
    run: run!(role_binding),
    ..GENERATOR
};

async fn role_binding(kubectl: &Kubectl) -> Result {
    submit(kubectl, (VERSION, "RoleBinding"), binding(kubectl)?, "rolebinding:").await
}

pub(super) static CLUSTER_ROLE_BINDING: Command = Command {
    name: "clusterrolebinding",
    summary: "Create a ClusterRoleBinding",
    usage: "NAME --clusterrole=NAME",
    flags: &[&[BOUND_CLUSTER_ROLE], SUBJECTS, WRITE, OUTPUT],
    run: run!(cluster_role_binding),
    ..GENERATOR
};

async fn cluster_role_binding(kubectl: &Kubectl) -> Result {
    kubectl.require_flags(&["clusterrole"])?;
    submit(kubectl, (VERSION, "ClusterRoleBinding"), binding(kubectl)?, "clusterrolebinding:").await
}

fn binding(kubectl: &Kubectl) -> Result<Value> {
    name(kubectl)?;
    let (kind, name) = match (kubectl.flags.string("role"), kubectl.flags.string("clusterrole")) {
        (name, "") if !name.is_empty() => ("Role", name),
        ("", name) if !name.is_empty() => ("ClusterRole", name),
        _ => return Err(error!("exactly one of clusterrole or role must be specified")),
    };
    let subjects = subjects(|flag| kubectl.flags.strings(flag), "")?;
    Ok(json!({"roleRef": {"apiGroup": GROUP, "kind": kind, "name": name}, "subjects": subjects}))
}
