//! `kubectl set`: changes one property of objects with a strategic merge patch.

mod containers;
mod env;
mod references;

use labkit_api::json::Json;
use serde_json::{Value, json};

use crate::changes;
use crate::command::shared::{ALL, DRY_RUN, LOCAL, field_manager};
use crate::command::{Command, Flag, Operands};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::generate::typed;
use crate::json::{go_type, pod_spec_pointer};
use crate::output::{Printer, qualified_name};
use crate::patches::strategic_diff;
use crate::selection::{Item, Selection};
use crate::server::PatchType;

/// The name of kubectl's list of built-in kinds in its error messages.
const SCHEME: &str = "pkg/scheme/scheme.go:28";
const FLAGS: &[Flag] = &[ALL, DRY_RUN, LOCAL, field_manager("kubectl-set")];
const CONTAINERS: Flag =
    Flag::string("containers", "The containers to change. * matches any text.").letter('c').default("*");

/// The defaults of a subcommand that changes a Pod or a Pod template.
const FOR_WORKLOADS: Command = Command {
    operands: Operands::ObjectsOf(&[
        "cronjobs",
        "daemonsets",
        "deployments",
        "pods",
        "replicasets",
        "replicationcontrollers",
        "statefulsets",
    ]),
    ..Command::DEFAULT
};

pub(super) static COMMAND: Command = Command {
    name: "set",
    summary: "Change images, environment variables and other properties of objects",
    subcommands: &[
        &env::COMMAND,
        &containers::IMAGE,
        &containers::RESOURCES,
        &references::SELECTOR,
        &references::SERVICE_ACCOUNT,
        &references::SUBJECT,
    ],
    ..Command::DEFAULT
};

/// The differences between the subcommands in what they print and send.
struct Setter {
    /// The words before `updated`.
    property: &'static str,
    /// The text between `failed to patch` and the server's error. If it is empty, only that error is printed.
    failure: &'static str,
    /// Whether an object is patched and printed even if nothing changes.
    sends_empty_patch: bool,
}

impl Setter {
    /// Edits, patches and prints each object. `edit` can also add errors that do not prevent the patch.
    async fn run(
        &self,
        kubectl: &Kubectl,
        items: Vec<Item>,
        mut edit: impl FnMut(&mut Value, &mut Vec<Error>) -> Result,
    ) -> Result {
        let (printer, mut errors) = (Printer::new(kubectl)?.typed(), Vec::new());
        for item in items {
            let mut changed = item.object.clone();
            let result = match edit(&mut changed, &mut errors) {
                Ok(()) => self.save(kubectl, &printer, &item, &changed).await,
                Err(cause) if self.failure.is_empty() => Err(cause),
                Err(cause) => Err(error!("error: {} {cause}\n", object_name(&item))),
            };
            errors.extend(result.err());
        }
        Error::all(errors)
    }

    async fn save(&self, kubectl: &Kubectl, printer: &Printer<'_>, item: &Item, changed: &Value) -> Result {
        let mut changed = typed(changed)?;
        kubectl.record(&mut changed);
        let patch = strategic_diff(&item.object, &changed);
        if patch == json!({}) && !self.sends_empty_patch {
            return Ok(());
        }
        if !changes::is_offline(kubectl) {
            let patched =
                kubectl.patch(item.path(), PatchType::Strategic, &patch).write_options().json().await;
            changed = typed(&patched.map_err(|cause| match self.failure {
                "" => cause,
                failure => error!("failed to patch {failure} {cause}"),
            })?)?;
        }
        printer.print(&changed, &format!("{} updated", self.property)).await
    }
}

fn object_name(item: &Item) -> String {
    match item.resource.plural.as_str() {
        "" => qualified_name(&item.object),
        plural => format!("{plural}/{}", item.name),
    }
}

/// Returns the selected objects in their current state, as [`typed`] objects.
async fn select(kubectl: &Kubectl, operands: &[String]) -> Result<Vec<Item>> {
    changes::check_flags(kubectl)?;
    let selection =
        Selection { latest: !kubectl.flags.bool("local"), ..Selection::from_flags(kubectl, operands) };
    let items = selection.resolve(kubectl).await?.all().await?;
    let decode = |item: Item| {
        let gvk = &item.resource.gvk;
        if !labkit_api::protobuf::is_known(gvk) {
            let (kind, version) = (&gvk.kind, gvk.api_version());
            return Err(error!(
                "no kind {kind:?} is registered for version {version:?} in scheme {SCHEME:?}"
            ));
        }
        Ok(Item { object: typed(&item.object)?, ..item })
    };
    items.into_iter().map(decode).collect()
}

fn pod_spec(object: &mut Value) -> Result<&mut Value> {
    let unsuitable = error!("the object is not a pod or does not have a pod template: {}", go_type(object));
    pod_spec_pointer(object).and_then(|path| object.pointer_mut(path)).ok_or(unsuitable)
}

/// Returns the containers whose name matches a pattern, followed by the init containers that match.
fn containers<'a>(object: &'a mut Value, pattern: &str) -> Result<Vec<&'a mut Value>> {
    let fields = pod_spec(object)?.as_object_mut().into_iter().flatten();
    let mut lists: Vec<_> =
        fields.filter(|(name, _)| ["containers", "initContainers"].contains(&name.as_str())).collect();
    lists.sort_by_key(|(name, _)| *name);
    let containers = lists.into_iter().filter_map(|(_, list)| list.as_array_mut()).flatten();
    Ok(containers.filter(|container| matches(pattern, container["name"].text())).collect())
}

/// Whether a name matches a pattern in which `*` stands for any text.
fn matches(pattern: &str, name: &str) -> bool {
    let Some((start, rest)) = pattern.split_once('*') else { return pattern == name };
    let (middle, end) = rest.rsplit_once('*').unwrap_or(("", rest));
    let between = name.strip_prefix(start).and_then(|name| name.strip_suffix(end));
    between
        .and_then(|name| middle.split('*').try_fold(name, |name, part| Some(name.split_once(part)?.1)))
        .is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_star_in_a_container_pattern_matches_any_text() {
        for pattern in ["*", "web-proxy", "web*", "*proxy", "w*-*o*y", "web-**proxy"] {
            assert!(matches(pattern, "web-proxy"), "{pattern}");
        }
        for pattern in ["", "web", "proxy*", "*web", "web-p*-proxy", "*x*o*"] {
            assert!(!matches(pattern, "web-proxy"), "{pattern}");
        }
    }
}
