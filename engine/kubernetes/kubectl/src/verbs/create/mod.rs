//! `kubectl create`: creates the objects of files, or generates one object from flags.

mod access;
mod data;
mod network;
mod policy;
mod token;
mod workloads;

use http::Method;
use labkit_api::json::Json;
use labkit_api::patch::{LAST_APPLIED, with_last_applied};
use serde_json::{Value, json};

use crate::command::shared::{DRY_RUN, FILES, OUTPUT, RECORD, SELECTOR, VALIDATE, field_manager};
use crate::command::{Command, Flag, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Result, error};
use crate::generate::{SAVE_CONFIG, typed, with_saved_config};
use crate::output::Printer;
use crate::selection::{Item, Selection};
use crate::server::{Request, resource};

const WRITE: &[Flag] = &[DRY_RUN, SAVE_CONFIG, VALIDATE, field_manager("kubectl-create")];

pub(super) static COMMAND: Command = Command {
    name: "create",
    summary: "Create objects from files or from flags",
    usage: "-f FILENAME",
    examples: "kubectl create -f pod.yaml\n\
        kubectl create deployment web --image=nginx --dry-run=client -o yaml",
    flags: &[
        &[Flag::string("raw", "Send the file to this path as it is."), RECORD, SELECTOR],
        FILES,
        WRITE,
        OUTPUT,
    ],
    refused: &["edit", "windows-line-endings"],
    subcommands: &[
        &access::CLUSTER_ROLE,
        &access::CLUSTER_ROLE_BINDING,
        &data::CONFIG_MAP,
        &workloads::CRON_JOB,
        &workloads::DEPLOYMENT,
        &network::INGRESS,
        &workloads::JOB,
        &policy::NAMESPACE,
        &policy::DISRUPTION_BUDGET,
        &policy::PRIORITY_CLASS,
        &policy::QUOTA,
        &access::ROLE,
        &access::ROLE_BINDING,
        &data::SECRET,
        &network::SERVICE,
        &access::SERVICE_ACCOUNT,
        &token::COMMAND,
    ],
    run: run!(create),
    ..Command::DEFAULT
};

/// The defaults of a subcommand that generates an object.
const GENERATOR: Command = Command { usage: "NAME", flags: &[WRITE, OUTPUT], ..Command::DEFAULT };

async fn create(kubectl: &Kubectl) -> Result {
    kubectl.expect_no_operands("Unexpected args")?;
    let printer = Printer::new(kubectl)?;
    let selection = Selection::from_flags(kubectl, &[]);
    if !selection.has_manifests() {
        return Err(error!("must specify one of -f and -k"));
    }
    if !kubectl.flags.string("raw").is_empty() {
        return super::raw::send(kubectl, Method::POST).await;
    }
    selection
        .resolve(kubectl)
        .await?
        .for_at_least_one("create", |item| create_item(kubectl, &printer, item))
        .await
}

async fn create_item(kubectl: &Kubectl, printer: &Printer<'_>, item: Item) -> Result {
    let mut object = with_current_config(kubectl, &item.object);
    if kubectl.dry_run() != DryRun::Client {
        let created = creation(kubectl, &item, &object).json().await;
        object = created.map_err(|error| error.when("creating", &item.source))?;
    }
    printer.print(&object, "created").await
}

/// Records a manifest as its last applied configuration, if it has an older one or if `--save-config` is set.
pub(super) fn with_current_config(kubectl: &Kubectl, manifest: &Value) -> Value {
    let has_saved_config = !manifest["metadata"]["annotations"][LAST_APPLIED].text().is_empty();
    let saves_config = has_saved_config || kubectl.flags.bool("save-config");
    let mut object = if saves_config { with_last_applied(manifest) } else { manifest.clone() };
    kubectl.record(&mut object);
    object
}

/// Returns the request that creates an object.
pub(super) fn creation<'a>(kubectl: &'a Kubectl, item: &Item, object: &Value) -> Request<'a> {
    // The output of `get` has a resource version, which the server rejects in a new object.
    let mut object = object.clone();
    object.get_mut("metadata").and_then(|metadata| metadata.remove("resourceVersion"));
    kubectl.post(item.collection_path(), &object).write_options()
}

/// Returns the only operand before `--`.
fn name(kubectl: &Kubectl) -> Result<&str> {
    match kubectl.dash.unwrap_or(kubectl.operands.len()) {
        1 if kubectl.operands[0].is_empty() => Err(error!("name must be specified")),
        1 => Ok(&kubectl.operands[0]),
        count => Err(kubectl.usage_error(format!("exactly one NAME is required, got {count}"))),
    }
}

/// Creates and prints a generated object. `fields` are its fields except for `apiVersion` and `kind`. Its name is the
/// operand, unless `fields` has one. If there is a `failure`, it precedes the server's error.
async fn submit(
    kubectl: &Kubectl,
    (api_version, kind): (&str, &str),
    fields: Value,
    failure: &str,
) -> Result {
    let mut object = fields;
    object["apiVersion"] = json!(api_version);
    object["kind"] = json!(kind);
    if object.name().is_empty() {
        object["metadata"]["name"] = json!(name(kubectl)?);
    }
    let is_namespaced = !["ClusterRole", "ClusterRoleBinding", "Namespace", "PriorityClass"].contains(&kind);
    if is_namespaced {
        object["metadata"]["namespace"] = json!(kubectl.flags.string("namespace"));
    }
    let printer = Printer::new(kubectl)?.typed();
    let mut object = with_saved_config(kubectl, typed(&object)?)?;
    if kubectl.dry_run() != DryRun::Client {
        let plural = kind.to_lowercase() + if kind.ends_with('s') { "es" } else { "s" };
        let namespace = if is_namespaced { kubectl.namespace()? } else { "" };
        let path = resource::named(api_version, kind, &plural).path(namespace, None);
        let created = kubectl.post(path, &object).write_options().json().await;
        let failed =
            |cause| if failure.is_empty() { cause } else { error!("failed to create {failure} {cause}") };
        object = typed(&created.map_err(failed)?)?;
    }
    printer.print(&object, "created").await
}
