//! The Gateway API: the way from an HTTPRoute to its Gateway, the Gateway's class and proxy, and the route's backends.

use labkit_api::json::Json;
use labkit_cluster::network::gateway::{CONTROLLER, GROUP, NAME, parent_key, proxy_name};
use labkit_text::text;
use serde_json::Value;

use super::calls::no_such_port;
use super::says;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, misfit, quote};
use crate::objects::Object;

impl Inquiry<'_> {
    pub(super) async fn gateway_class(&self, class: &Object) -> Option<Chain> {
        let id = &class.id;
        let name = class["spec"]["controllerName"].text();
        if name == CONTROLLER {
            let link = id.link(text!("The controller of the {id} does not work."));
            let controller = self.objects.id("Deployment", NAME, NAME);
            let Some(deployment) = self.objects.get(&controller) else {
                return Some(vec![link, self.missing(&controller)]);
            };
            if let Some(rest) = self.object(deployment).await {
                return Some(chain(link, rest));
            }
        }
        let text = text!("No controller with the name {name} has accepted the {id}.");
        (!class.is("Accepted")).then(|| vec![id.setting("controllerName", text).open()])
    }

    pub(super) async fn gateway(&self, gateway: &Object) -> Option<Chain> {
        if let Some(chain) = self.class_of(gateway).await {
            return Some(chain);
        }
        let mut listeners = gateway["status"]["listeners"].items().iter();
        match listeners.find_map(|listener| listener_problem(gateway, listener)) {
            Some(link) => Some(vec![link]),
            None => self.proxy(gateway).await,
        }
    }

    async fn class_of(&self, gateway: &Object) -> Option<Chain> {
        let id = &gateway.id;
        let class = self.objects.id("GatewayClass", "", gateway["spec"]["gatewayClassName"].text());
        let link = id.setting("gatewayClassName", text!("The {id} belongs to the {class}.")).neutral();
        match self.objects.get(&class) {
            Some(class) => Some(chain(link, self.object(class).await?)),
            None => Some(misfit(link, self.missing(&class))),
        }
    }

    async fn proxy(&self, gateway: &Object) -> Option<Chain> {
        let id = &gateway.id;
        if gateway.is("Programmed") {
            return None;
        }
        let link = says(id, gateway.condition("Programmed"));
        match self.first_of(&self.objects.owned("Deployment", gateway)).await {
            Some(rest) => Some(chain(link, rest)),
            None => Some(vec![link.open()]),
        }
    }

    pub(super) async fn http_route(&self, route: &Object) -> Option<Chain> {
        let id = &route.id;
        let parents = route["spec"]["parentRefs"].items();
        if parents.is_empty() {
            let text = text!("The {id} has no parentRefs, so no Gateway serves it.");
            return Some(vec![id.setting("parentRefs", text)]);
        }
        let mut proxy = None;
        for parent in parents {
            let Some(key) = parent_key(parent, &id.namespace) else { continue };
            let target = self.objects.id("Gateway", &key.namespace, &key.name);
            let link = id.setting("parentRefs", text!("The {id} asks the {target} to serve it.")).neutral();
            let Some(gateway) = self.objects.get(&target) else {
                return Some(misfit(link, self.missing(&target)));
            };
            if let Some(rest) = self.parent(route, parent, gateway).await {
                return Some(chain(link, rest));
            }
            let name = proxy_name(&key.name, gateway["spec"]["gatewayClassName"].text());
            proxy = proxy.or(self.objects.find("Service", &key.namespace, &name));
        }
        for backend in route["spec"]["rules"].items().iter().flat_map(|rule| rule["backendRefs"].items()) {
            if let Some(chain) = self.route_backend(route, backend, proxy).await {
                return Some(chain);
            }
        }
        let mut entries = route["status"]["parents"].items().iter();
        Some(vec![says(id, entries.find_map(|entry| failed(entry, "ResolvedRefs"))?).open()])
    }

    /// Explains why a Gateway does not serve a route. Listeners that the route does not name do not matter.
    async fn parent(&self, route: &Object, parent: &Value, gateway: &Object) -> Option<Chain> {
        self.visit(gateway.id.key.clone());
        if let Some(chain) = self.class_of(gateway).await {
            return Some(chain);
        }
        let entry = route["status"]["parents"].items().iter().find(|entry| entry["parentRef"] == *parent);
        if let Some(refusal) = entry.and_then(|entry| failed(entry, "Accepted")) {
            return Some(vec![says(&route.id, refusal).open()]);
        }
        let mut listeners = gateway["status"]["listeners"].items().iter().filter(|listener| {
            listener["attachedRoutes"] != 0
                && parent.get("sectionName").is_none_or(|name| listener["name"] == *name)
        });
        match listeners.find_map(|listener| listener_problem(gateway, listener)) {
            Some(link) => Some(vec![link]),
            None => self.proxy(gateway).await,
        }
    }

    async fn route_backend(&self, route: &Object, backend: &Value, proxy: Option<&Object>) -> Option<Chain> {
        let id = &route.id;
        if backend["kind"] != "Service" || backend["weight"] == 0 {
            return None;
        }
        let namespace = backend["namespace"].as_str().unwrap_or(&id.namespace);
        let target = self.objects.id("Service", namespace, backend["name"].text());
        let link = id.setting("backendRefs", text!("The {id} sends requests to the {target}.")).neutral();
        let Some(service) = self.objects.get(&target) else {
            return Some(misfit(link, self.missing(&target)));
        };
        let Some(port) = service["spec"]["ports"].items().iter().find(|port| port["port"] == backend["port"])
        else {
            return Some(misfit(link, no_such_port(service, &backend["port"].to_string())));
        };
        if let Some(rest) = self.policy_against(proxy, service, port).await {
            return Some(chain(link, rest));
        }
        Some(chain(link, self.service(service, "/").await?))
    }
}

/// Other groups also have a kind Gateway.
pub(super) fn is_of_gateway_api(object: &Object) -> bool {
    object["apiVersion"].text().split('/').next() == Some(GROUP)
}

/// Returns a condition of a listener or of a route's parent, if it is false.
fn failed<'a>(status: &'a Value, name: &str) -> Option<&'a Value> {
    status["conditions"]
        .items()
        .iter()
        .find(|condition| condition["type"] == name && condition["status"] == "False")
}

fn listener_problem(gateway: &Object, listener: &Value) -> Option<Link> {
    let id = &gateway.id;
    let condition = failed(listener, "Accepted").or(failed(listener, "ResolvedRefs"))?;
    let text = text!(
        "The listener {name} of the {id} reports a problem: \"{message}\"",
        name = quote(listener["name"].text()),
        message = quote(condition["message"].text())
    );
    Some(id.setting("listeners", text).open())
}
