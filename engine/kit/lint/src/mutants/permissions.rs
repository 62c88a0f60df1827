//! Roles and bindings that grant too much or too little.

use labkit_api::json::Json;
use labkit_text::text;
use serde_json::{Value, json};

use super::values::{Mistake, mistake};
use crate::demands::Demands;
use crate::effect::{Part, replaced, title_of};

pub(super) fn mistakes(part: &Part<'_>, demands: &Demands) -> Vec<Mistake> {
    let mut mistakes = narrower_bindings(part);
    mistakes.extend(wider_bindings(part, demands));
    mistakes.extend(other_permissions(part, demands));
    mistakes
}

/// A check may test the permission only in the default namespace, or in that of the account.
fn narrower_bindings(part: &Part<'_>) -> Vec<Mistake> {
    if part.key() != "roleRef" || part.change.kind() != "ClusterRoleBinding" || !part.change.is_creation() {
        return Vec::new();
    }
    let object = title_of(&part.change.after);
    let binding = replaced(&part.change.after, "/kind", &json!("RoleBinding"));
    let of_account = binding["subjects"][0]["namespace"].as_str().filter(|namespace| *namespace != "default");
    let within = |namespace: &str| {
        let what = text!("{object} is only a RoleBinding in the namespace {namespace}");
        Mistake::of_object(what, replaced(&binding, "/metadata/namespace", &namespace.into()))
    };
    of_account.into_iter().chain(["default"]).map(within).collect()
}

fn wider_bindings(part: &Part<'_>, demands: &Demands) -> Vec<Mistake> {
    if part.key() != "roleRef"
        || !part.change.is_creation()
        || !demands.restrict()
        || part.after["name"] == "cluster-admin"
    {
        return Vec::new();
    }
    let binding = &part.change.after;
    let object = title_of(binding);
    let admin = json!({"apiGroup": part.after["apiGroup"], "kind": "ClusterRole", "name": "cluster-admin"});
    let mut mistakes = vec![mistake(part, text!("{object} grants cluster-admin"), &admin)];
    if part.change.kind() == "RoleBinding" && part.after["kind"] == "ClusterRole" {
        let everywhere = replaced(
            &replaced(binding, "/kind", &json!("ClusterRoleBinding")),
            "/metadata/namespace",
            &Value::Null,
        );
        mistakes.push(Mistake::of_object(text!("{object} is a ClusterRoleBinding"), everywhere));
    }
    mistakes
}

fn other_permissions(part: &Part<'_>, demands: &Demands) -> Vec<Mistake> {
    if !part.change.kind().ends_with("Role") || !matches!(part.key(), "verbs" | "resources") {
        return Vec::new();
    }
    let (object, name, items) = (title_of(&part.change.after), part.key(), part.after.items());
    let mut mistakes = Vec::new();
    if demands.restrict() && *part.after != json!(["*"]) {
        mistakes.push(mistake(part, text!("{object} allows all {name}"), &json!(["*"])));
        let surpluses: &[&str] = if name == "verbs" { &["create", "delete", "update"] } else { &["secrets"] };
        for &surplus in surpluses.iter().filter(|surplus| is_plausible_surplus(part, surplus)) {
            let more = Value::from_iter(items.iter().cloned().chain([surplus.into()]));
            mistakes.push(mistake(part, text!("{object} also has {surplus} in its {name}"), &more));
        }
    }
    for item in items.iter().filter(|item| items.len() > 1 && demands.mention(item.text())) {
        let fewer = Value::from_iter(items.iter().filter(|other| *other != item).cloned());
        mistakes.push(mistake(
            part,
            text!("{object} lacks {item} in its {name}", item = item.text()),
            &fewer,
        ));
    }
    mistakes
}

/// Whether adding a verb or a resource of the core group to a rule grants something that the role does not have yet.
fn is_plausible_surplus(part: &Part<'_>, surplus: &str) -> bool {
    let role = &part.change.after;
    let rule = role.at_pointer(part.pointer.rsplit_once('/').map_or("", |(rule, _)| rule));
    let has = |rule: &Value, field: &str, item: &str| rule[field].items().iter().any(|listed| listed == item);
    let is_granted = role["rules"].items().iter().any(|rule| has(rule, part.key(), surplus));
    !is_granted && (part.key() == "verbs" || has(rule, "apiGroups", ""))
}
