//! The loop of the controller: after each change, it plans all Gateways of its classes, and writes what differs.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::StreamExt;
use futures::future::BoxFuture;
use labkit_api::json::Json;
use labkit_api::{Object, ObjectKey, Time};
use labkit_client::{Client, DeleteOptions, Error, EventRecorder, EventType, ListParams, PatchKind};
use labkit_sim::caused_by;
use serde_json::{Value, json};

use super::conditions::{Condition, Problem, written};
use super::plan::Plan;
use super::proxy::{self, CONFIG_MAP, DEPLOYMENT, MANAGED_BY};
use super::{CONTROLLER, GATEWAY, GATEWAY_CLASS, GRANT, HTTP_ROUTE, NAME, NAMESPACE, gaps};
use crate::router::CheckKeyPair;
use crate::watched::{Kind, SECRET, SERVICE, SLICE, Watched, event_text, part};

const RETRY: Duration = Duration::from_secs(5);
const CUSTOM_KINDS: [Kind; 4] = [GATEWAY_CLASS, GATEWAY, HTTP_ROUTE, GRANT];

struct Controller<'a> {
    client: &'a Client,
    events: EventRecorder,
    watched: Watched,
    service_type: &'a str,
    /// The generation of each object whose gaps are in events, by its uid.
    announced: BTreeMap<String, i64>,
    /// Whether a write of this round has failed, and may succeed later.
    must_retry: bool,
}

/// Runs the controller, whose Services get this type. Returns only if it cannot read the kinds of the Gateway API.
pub fn run_gateway_controller<'a>(
    client: &'a Client,
    service_type: &'a str,
    check_key_pair: CheckKeyPair,
) -> BoxFuture<'a, String> {
    Box::pin(async move {
        for kind in CUSTOM_KINDS {
            match client.list(&kind.resource(), &ListParams::default()).await {
                Err(error) if error.status().is_some_and(|status| status.code == 404) => {
                    return format!(
                        "the cluster has no kind {}. Install the CRDs of the Gateway API first",
                        kind.name
                    );
                }
                _ => {}
            }
        }
        let kinds = [&CUSTOM_KINDS[..], &proxy::KINDS, &[NAMESPACE, SECRET, SLICE]].concat();
        let mut controller = Controller {
            client,
            events: EventRecorder::new(client, NAME, None),
            watched: Watched::start(client, &kinds, check_key_pair),
            service_type,
            announced: BTreeMap::new(),
            must_retry: false,
        };
        let mut changes = controller.watched.changes(&kinds);
        let mut cause = None;
        controller.watched.synced(&kinds).await;
        loop {
            controller.must_retry = false;
            caused_by(cause, controller.reconcile()).await;
            cause = tokio::select! {
                biased;
                Some(cause) = changes.next() => cause,
                () = tokio::time::sleep(RETRY), if controller.must_retry => None,
            };
        }
    })
}

impl Controller<'_> {
    async fn reconcile(&mut self) {
        let now = Time::new(self.client.world().clock().now());
        let mut classes = self.watched.list(GATEWAY_CLASS);
        classes.retain(|class| class.str_at(&["spec", "controllerName"]) == Some(CONTROLLER));
        for class in &classes {
            let accepted = [Condition::unless(None, "Accepted", "The class is accepted")];
            let conditions = written(&accepted, class, &part(class, "status")["conditions"], now);
            self.report(GATEWAY_CLASS, class, json!({"conditions": conditions})).await;
        }
        let mut parents: BTreeMap<ObjectKey, Vec<Value>> = BTreeMap::new();
        let mut proxies = BTreeSet::new();
        for gateway in self.watched.list(GATEWAY) {
            let class = part(&gateway, "spec")["gatewayClassName"].text();
            if gateway.metadata.is_being_deleted() || classes.iter().all(|own| own.metadata.name != class) {
                continue;
            }
            let plan = Plan::new(&gateway, &self.watched, now);
            let mut of_proxy = None;
            if !plan.ports().is_empty() {
                proxies.insert(proxy::key(&gateway));
                of_proxy = self.run_proxy(&gateway, &plan).await.err();
            }
            let address = proxy::address(&gateway, &self.watched);
            self.report(GATEWAY, &gateway, plan.status(address, of_proxy.as_ref(), now)).await;
            for (route, entry) in plan.parents {
                parents.entry(route).or_default().push(entry);
            }
        }
        self.report_routes(parents).await;
        self.delete_proxies_except(&proxies).await;
    }

    /// Writes the objects of a proxy. The error is why it does not run yet.
    async fn run_proxy(&mut self, gateway: &Object, plan: &Plan<'_>) -> Result<(), Problem> {
        let key = proxy::key(gateway);
        let ports = proxy::service_ports(gateway, &plan.ports(), &self.watched);
        for (kind, object) in proxy::objects(gateway, &plan.table(), &ports, self.service_type) {
            let result = match self.watched.get(kind, &key) {
                None => self.client.create(&kind.resource(), &object).await.map(drop),
                Some(old) if !proxy::is_owned_by(&old, gateway) => {
                    let message =
                        format!("A {} {key} exists that does not belong to this Gateway", kind.name);
                    return Err(Problem::new("Pending", message));
                }
                Some(old) if kind == CONFIG_MAP && part(&old, "data") != part(&object, "data") => {
                    self.patch(kind, &old, None, json!({"data": part(&object, "data")})).await
                }
                Some(old) if kind == SERVICE && part(&old, "spec")["ports"].items() != ports => {
                    self.patch(kind, &old, None, json!({"spec": {"ports": ports}})).await
                }
                Some(_) => Ok(()),
            };
            if let Some(error) = self.failure(result) {
                return Err(Problem::new(
                    "Pending",
                    format!("Cannot write the {} {key}: {error}", kind.name),
                ));
            }
        }
        let deployment = self.watched.get(DEPLOYMENT, &key);
        if deployment.is_none_or(|deployment| part(&deployment, "status")["readyReplicas"].integer() == 0) {
            return Err(Problem::new("Pending", format!("The Deployment {key} has no ready pod")));
        }
        Ok(())
    }

    /// Writes the entries of this controller in `status.parents`, and keeps those of others.
    async fn report_routes(&mut self, mut parents: BTreeMap<ObjectKey, Vec<Value>>) {
        for route in self.watched.list(HTTP_ROUTE) {
            let own = parents.remove(&route.key()).unwrap_or_default();
            let before = part(&route, "status")["parents"].items();
            let mut entries =
                Vec::from_iter(before.iter().filter(|entry| entry["controllerName"] != CONTROLLER));
            if !own.is_empty() || entries.len() < before.len() {
                entries.extend(&own);
                self.report(HTTP_ROUTE, &route, json!({"parents": entries})).await;
            }
        }
    }

    /// Deletes the proxies of Gateways that have changed their class, or have no listener left.
    async fn delete_proxies_except(&mut self, wanted: &BTreeSet<ObjectKey>) {
        for kind in proxy::KINDS {
            for object in self.watched.list(kind) {
                let metadata = &object.metadata;
                let is_own = metadata.labels.get(MANAGED_BY).is_some_and(|manager| manager == NAME)
                    && metadata.controller().is_some_and(|owner| owner.kind == GATEWAY.name);
                if is_own && !wanted.contains(&object.key()) && !metadata.is_being_deleted() {
                    let options =
                        DeleteOptions { uid: Some(metadata.uid.clone()), ..DeleteOptions::default() };
                    let resource = kind.resource();
                    let result =
                        self.client.delete(&resource, &metadata.namespace, &metadata.name, &options).await;
                    self.failure(result.map(drop));
                }
            }
        }
    }

    /// Writes these fields of an object's status, and its gaps as events.
    async fn report(&mut self, kind: Kind, object: &Object, status: Value) {
        let generation = object.metadata.generation;
        if self.announced.insert(object.metadata.uid.clone(), generation) != Some(generation) {
            for gap in gaps(kind.name, object) {
                self.events
                    .event(&kind.reference(object), EventType::Warning, "Ignored", &event_text(&gap))
                    .await;
            }
        }
        let before = part(object, "status");
        if status.entries().iter().any(|(name, value)| before[*name] != **value) {
            let result = self.patch(kind, object, Some("status"), json!({"status": status})).await;
            self.failure(result);
        }
    }

    async fn patch(
        &self,
        kind: Kind,
        old: &Object,
        subresource: Option<&str>,
        mut patch: Value,
    ) -> Result<(), Error> {
        let ObjectKey { namespace, name } = old.key();
        patch["metadata"] = json!({"resourceVersion": old.metadata.resource_version});
        self.client
            .patch(&kind.resource(), &namespace, &name, subresource, PatchKind::Merge, patch)
            .await
            .map(drop)
    }

    /// Returns the error of a write, unless it only shows that the cache is behind. Then a change is on its way.
    fn failure(&mut self, result: Result<(), Error>) -> Option<Error> {
        let error = result.err()?;
        if error.is_conflict() || error.is_already_exists() || error.is_not_found() {
            return None;
        }
        // An invalid object stays invalid.
        self.must_retry |= error.status().is_none_or(|status| status.code != 422);
        Some(error)
    }
}
