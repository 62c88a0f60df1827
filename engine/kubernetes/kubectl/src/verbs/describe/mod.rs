//! `kubectl describe`. Counterpart: `pkg/cmd/describe` and `pkg/describe`.
//!
//! - `page`: [`Page`], which fills the layouts of the other files with the fields of an object.
//! - `related`: requests for related objects. `events`: the table at the end.
//! - `generic`: kinds without a layout. The other files each describe a group of kinds.

mod access;
mod autoscalers;
mod config;
mod containers;
mod events;
mod generic;
mod network;
mod nodes;
mod page;
mod pods;
mod policy;
mod related;
mod storage;
mod volumes;
mod workloads;

use serde_json::Value;

use self::page::Page;
use self::related::Related;
use super::get::SUGGESTION;
use crate::command::shared::{ALL_NAMESPACES, CHUNK_SIZE, FILES, SELECTOR};
use crate::command::{Command, Flag, Operands, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::selection::{Item, Selection};

pub(super) static COMMAND: Command = Command {
    name: "describe",
    summary: "Show the details of objects, with related objects and events",
    usage: "(-f FILENAME | TYPE [NAME_PREFIX | -l SELECTOR] | TYPE/NAME)",
    examples: "kubectl describe pod web\nkubectl describe pods -l app=web --show-events\nkubectl describe -f pod.yaml",
    flags: &[
        &[Flag::bool("show-events", "Show events. This is the default if exactly one object is named.")],
        &[ALL_NAMESPACES, CHUNK_SIZE, SELECTOR],
        FILES,
    ],
    operands: Operands::Objects,
    run: run!(describe),
    ..Command::DEFAULT
};

async fn describe(kubectl: &Kubectl) -> Result {
    let selection = Selection { all: true, ..Selection::from_flags(kubectl, &kubectl.operands) };
    if selection.operands.is_empty() && !selection.has_manifests() {
        return Err(error!("You must specify the type of resource to describe. {SUGGESTION}"));
    }
    let (items, mut errors) = selection.resolve(kubectl).await?.partial().await;
    let is_single = items.len() == 1 && errors.is_empty();
    let flags = &kubectl.flags;
    let shows_events = if flags.is_set("show-events") { flags.bool("show-events") } else { is_single };
    let related = Related { kubectl, shows_events };
    if let ([error], [resource, prefix]) = (errors.as_slice(), kubectl.operands.as_slice())
        && error.is_not_found()
    {
        return describe_matching(related, resource, prefix, error.clone()).await;
    }
    if items.is_empty() && errors.is_empty() {
        kubectl.report_no_resources(true).await?;
    }
    let mut separator = "";
    for item in items {
        match text(related, item).await {
            Ok(text) => kubectl.print(format!("{}{text}", std::mem::replace(&mut separator, "\n\n"))).await,
            Err(error) if errors.contains(&error) => {}
            Err(error) => errors.push(error),
        }
    }
    Error::all(errors)
}

/// Describes the objects whose names start with `prefix`.
async fn describe_matching(related: Related<'_>, resource: &str, prefix: &str, not_found: Error) -> Result {
    let kubectl = related.kubectl;
    let selection = Selection {
        operands: vec![resource.to_owned()],
        all: true,
        single_type: true,
        chunk_size: kubectl.flags.int("chunk-size"),
        ..Selection::default()
    };
    let mut result = Err(not_found);
    for item in selection.resolve(kubectl).await?.all().await? {
        if item.name.starts_with(prefix) {
            kubectl.println(text(related, item).await?).await;
            result = Ok(());
        }
    }
    result
}

async fn text(related: Related<'_>, mut item: Item) -> Result<String> {
    if item.resource.qualified() == "horizontalpodautoscalers.autoscaling" {
        item.resource.gvk.version = "v2".to_owned();
    }
    let object = related.kubectl.get(item.path()).json().await?;
    let mut page = Page::for_host(&*related.kubectl.host);
    fill(&mut page, &item.resource.qualified(), &object, related).await?;
    Ok(page.finish())
}

async fn fill(page: &mut Page, resource: &str, object: &Value, related: Related<'_>) -> Result {
    match resource {
        // These kinds have no events.
        "limitranges" => policy::limit_range(page, object),
        "namespaces" => policy::namespace(page, object, related).await?,
        "networkpolicies.networking.k8s.io" => network::policy(page, object),
        "resourcequotas" => policy::quota(page, object),
        "secrets" => config::secret(page, object),
        "roles.rbac.authorization.k8s.io" | "clusterroles.rbac.authorization.k8s.io" => {
            access::role(page, object)
        }
        "rolebindings.rbac.authorization.k8s.io" | "clusterrolebindings.rbac.authorization.k8s.io" => {
            access::binding(page, object);
        }
        // These request their events themselves.
        "configmaps" => config::config_map(page, object, related).await?,
        "deployments.apps" => workloads::deployment(page, object, related).await,
        "ingresses.networking.k8s.io" => network::ingress(page, object, related).await,
        "nodes" => nodes::node(page, object, related).await?,
        "pods" => pods::pod(page, object, related).await,
        _ => {
            fill_without_events(page, resource, object, related).await?;
            events::table(page, related.events(object).await);
        }
    }
    Ok(())
}

async fn fill_without_events(
    page: &mut Page,
    resource: &str,
    object: &Value,
    related: Related<'_>,
) -> Result {
    match resource {
        "certificatesigningrequests.certificates.k8s.io" => access::signing_request(page, object)?,
        "cronjobs.batch" => workloads::cron_job(page, object),
        "csinodes.storage.k8s.io" => storage::csi_node(page, object),
        "daemonsets.apps" => workloads::daemon_set(page, object, related).await?,
        "endpoints" => network::endpoints(page, object),
        "endpointslices.discovery.k8s.io" => network::endpoint_slice(page, object),
        "horizontalpodautoscalers.autoscaling" => autoscalers::autoscaler(page, object),
        "ingressclasses.networking.k8s.io" => network::ingress_class(page, object),
        "ipaddresses.networking.k8s.io" => network::ip_address(page, object),
        "jobs.batch" => workloads::job(page, object),
        "persistentvolumeclaims" => storage::claim(page, object, related).await?,
        "persistentvolumes" => storage::volume(page, object),
        "poddisruptionbudgets.policy" => policy::disruption_budget(page, object),
        "priorityclasses.scheduling.k8s.io" => policy::priority_class(page, object),
        "replicasets.apps" | "replicationcontrollers" => {
            workloads::replica_set(page, object, related).await?
        }
        "serviceaccounts" => access::service_account(page, object),
        "servicecidrs.networking.k8s.io" => network::service_cidr(page, object),
        "services" => network::service(page, object, related).await,
        "statefulsets.apps" => workloads::stateful_set(page, object, related).await?,
        "storageclasses.storage.k8s.io" => storage::class(page, object),
        "volumeattributesclasses.storage.k8s.io" => storage::attributes_class(page, object),
        _ => generic::object(page, object),
    }
    Ok(())
}

/// Describes a Pod template, as `rollout history --revision` prints it: with tabs instead of aligned columns.
pub(crate) fn pod_template(template: &Value) -> String {
    let mut page = Page::default();
    pods::template(&mut page, template);
    page.unaligned()
}
