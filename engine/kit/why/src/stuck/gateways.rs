//! The Gateway API: an HTTPRoute, its Gateway with the class and the proxy, and the route's backends.

use labkit_cluster::network::gateway::{CONTROLLER, NAME, parent_key, proxy_name};
use labkit_objects::Condition;
use labkit_objects::gateway_api::{
    BackendReference, Gateway, GatewayClass, HttpRoute, ListenerStatus, ParentReference,
};
use labkit_objects::kinds::{Deployment, Service};
use labkit_text::text;
use serde_json::json;

use super::calls::no_such_port;
use super::condition_link;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, either_at_fault, quote};

impl Inquiry<'_> {
    /// Examines the controller of a GatewayClass, and whether it has accepted the class.
    pub(super) async fn examine_gateway_class(&self, class: &GatewayClass) -> Option<Chain> {
        let id = &class.id;
        let name = &class.resource.spec.controller_name;
        if name == CONTROLLER {
            let link = id.link(text!("The controller of the {id} does not work."));
            let controller = self.objects.id("Deployment", NAME, NAME);
            let Some(deployment) = self.objects.get(&controller) else {
                return Some(vec![link, self.missing_object(&controller)]);
            };
            if let Some(rest) = self.examine_object(deployment).await {
                return Some(chain(link, rest));
            }
        }
        let text = text!("No controller with the name {name} has accepted the {id}.");
        (!class.is("Accepted")).then(|| vec![id.setting("controllerName", text).open()])
    }

    /// Examines the class, the listeners and the proxy of a Gateway.
    pub(super) async fn examine_gateway(&self, gateway: &Gateway) -> Option<Chain> {
        if let Some(chain) = self.examine_class_of(gateway).await {
            return Some(chain);
        }
        let mut listeners = gateway.resource.status.listeners.iter();
        match listeners.find_map(|listener| listener_problem(gateway, listener)) {
            Some(link) => Some(vec![link]),
            None => self.examine_proxy(gateway).await,
        }
    }

    async fn examine_class_of(&self, gateway: &Gateway) -> Option<Chain> {
        let id = &gateway.id;
        let class = self.objects.id("GatewayClass", "", &gateway.resource.spec.gateway_class_name);
        let link = id.setting("gatewayClassName", text!("The {id} belongs to the {class}.")).neutral();
        match self.objects.get(&class) {
            Some(class) => Some(chain(link, self.examine_object(class).await?)),
            None => Some(either_at_fault(link, self.missing_object(&class))),
        }
    }

    /// Explains a Gateway that is not programmed, by the Deployment of its proxy.
    async fn examine_proxy(&self, gateway: &Gateway) -> Option<Chain> {
        let id = &gateway.id;
        if gateway.is("Programmed") {
            return None;
        }
        let link = condition_link(id, gateway.condition("Programmed")?);
        match self.first_problem(&self.objects.owned::<Deployment>(gateway)).await {
            Some(rest) => Some(chain(link, rest)),
            None => Some(vec![link.open()]),
        }
    }

    /// Examines the Gateways and the backends of a route.
    pub(super) async fn examine_http_route(&self, route: &HttpRoute) -> Option<Chain> {
        let id = &route.id;
        let parents = &route.resource.spec.parent_refs;
        if parents.is_empty() {
            let text = text!("The {id} has no parentRefs, so no Gateway serves it.");
            return Some(vec![id.setting("parentRefs", text)]);
        }
        let mut proxy = None;
        for parent in parents {
            let Some(key) = parent_key(&json!(parent), &id.namespace) else { continue };
            let target = self.objects.id("Gateway", &key.namespace, &key.name);
            let link = id.setting("parentRefs", text!("The {id} asks the {target} to serve it.")).neutral();
            let Some(gateway) = self.objects.get_typed::<Gateway>(&target) else {
                return Some(either_at_fault(link, self.missing_object(&target)));
            };
            if let Some(rest) = self.examine_parent(route, parent, gateway).await {
                return Some(chain(link, rest));
            }
            let name = proxy_name(&key.name, &gateway.resource.spec.gateway_class_name);
            proxy = proxy.or(self.objects.find::<Service>(&key.namespace, &name));
        }
        for backend in route.resource.spec.rules.iter().flat_map(|rule| &rule.backend_refs) {
            if let Some(chain) = self.examine_route_backend(route, backend, proxy).await {
                return Some(chain);
            }
        }
        let mut entries = route.resource.status.parents.iter();
        let problem = entries.find_map(|entry| {
            false_condition(&entry.conditions, "ResolvedRefs")
                .or(true_condition(&entry.conditions, "PartiallyInvalid"))
        })?;
        Some(vec![condition_link(id, problem).open()])
    }

    /// Explains why a Gateway does not serve a route. Listeners that the route does not name do not matter.
    async fn examine_parent(
        &self,
        route: &HttpRoute,
        parent: &ParentReference,
        gateway: &Gateway,
    ) -> Option<Chain> {
        self.visit(gateway.id.key.clone());
        if let Some(chain) = self.examine_class_of(gateway).await {
            return Some(chain);
        }
        let entry = route.resource.status.parents.iter().find(|entry| entry.parent_ref == *parent);
        if let Some(refusal) = entry.and_then(|entry| false_condition(&entry.conditions, "Accepted")) {
            return Some(vec![condition_link(&route.id, refusal).open()]);
        }
        let mut listeners = gateway.resource.status.listeners.iter().filter(|listener| {
            listener.attached_routes != 0
                && parent.section_name.as_ref().is_none_or(|name| listener.name == *name)
        });
        match listeners.find_map(|listener| listener_problem(gateway, listener)) {
            Some(link) => Some(vec![link]),
            None => self.examine_proxy(gateway).await,
        }
    }

    /// Examines one Service to which a route sends requests.
    async fn examine_route_backend(
        &self,
        route: &HttpRoute,
        backend: &BackendReference,
        proxy: Option<&Service>,
    ) -> Option<Chain> {
        let id = &route.id;
        if backend.kind != "Service" || backend.weight == Some(0) {
            return None;
        }
        let namespace = backend.namespace.as_deref().unwrap_or(&id.namespace);
        let target = self.objects.id("Service", namespace, &backend.name);
        let link = id.setting("backendRefs", text!("The {id} sends requests to the {target}.")).neutral();
        let Some(service) = self.objects.get_typed::<Service>(&target) else {
            return Some(either_at_fault(link, self.missing_object(&target)));
        };
        let Some(port) = service.ports().iter().find(|port| Some(port.port) == backend.port) else {
            return Some(either_at_fault(link, no_such_port(service, &backend.port?.to_string())));
        };
        if let Some(rest) = self.policy_against(proxy, service, port).await {
            return Some(chain(link, rest));
        }
        Some(chain(link, self.examine_service(service, "/").await?))
    }
}

/// Returns a condition of a listener or of a route's parent, if it is false.
fn false_condition<'a>(conditions: &'a [Condition], name: &str) -> Option<&'a Condition> {
    conditions.iter().find(|condition| condition.name == name && condition.status == "False")
}

fn true_condition<'a>(conditions: &'a [Condition], name: &str) -> Option<&'a Condition> {
    conditions.iter().find(|condition| condition.name == name && condition.status == "True")
}

fn listener_problem(gateway: &Gateway, listener: &ListenerStatus) -> Option<Link> {
    let id = &gateway.id;
    let condition = false_condition(&listener.conditions, "Accepted")
        .or(false_condition(&listener.conditions, "ResolvedRefs"))?;
    let text = text!(
        "The listener {name} of the {id} reports a problem: \"{message}\"",
        name = quote(&listener.name),
        message = quote(&condition.message)
    );
    Some(id.setting("listeners", text).open())
}
