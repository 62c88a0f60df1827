//! Decides what the proxy of one Gateway serves, and what the Gateway and its routes report. It writes nothing.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_api::{Object, ObjectKey, Time};
use serde_json::{Value, json};

use super::conditions::{Condition, Problem, written};
use super::listeners::{Listener, listeners};
use super::{HTTP_ROUTE, routes, rules};
use crate::router::{Route, Server, Table};
use crate::watched::{Watched, part};

pub(super) struct Plan<'a> {
    gateway: &'a Object,
    listeners: Vec<Listener<'a>>,
    /// For each listener.
    attached: Vec<Attached>,
    /// The entries for `status.parents` of each HTTPRoute that names the Gateway.
    pub parents: Vec<(ObjectKey, Value)>,
}

#[derive(Clone, Default)]
struct Attached {
    http_routes: BTreeSet<ObjectKey>,
    routes: Vec<Route>,
}

impl<'a> Plan<'a> {
    pub fn new(gateway: &'a Object, watched: &Watched, now: Time) -> Plan<'a> {
        let listeners = listeners(gateway, watched);
        let mut attached = vec![Attached::default(); listeners.len()];
        let mut parents = Vec::new();
        for route in watched.list(HTTP_ROUTE) {
            for parent in part(&route, "spec")["parentRefs"].items() {
                if routes::parent_key(parent, &route.metadata.namespace) != Some(gateway.key()) {
                    continue;
                }
                let result = routes::attach(&route, parent, &listeners, watched);
                parents
                    .push((route.key(), routes::status(&route, parent, result.as_ref().err(), watched, now)));
                for (index, hosts) in result.into_iter().flatten() {
                    if attached[index].http_routes.insert(route.key()) {
                        let added = hosts.iter().flat_map(|host| rules::routes(&route, host, watched));
                        attached[index].routes.extend(added);
                    }
                }
            }
        }
        attached.iter_mut().for_each(|attached| rules::sort(&mut attached.routes));
        Plan { gateway, listeners, attached, parents }
    }

    /// Returns the ports of the Service. A listener keeps its node port while its certificate is missing.
    pub fn ports(&self) -> BTreeSet<u16> {
        self.listeners
            .iter()
            .filter(|listener| listener.refusal.is_none())
            .map(|listener| listener.port)
            .collect()
    }

    pub fn table(&self) -> Table {
        let valid =
            self.listeners.iter().zip(&self.attached).filter(|(listener, _)| listener.problem().is_none());
        let servers = valid.map(|(listener, attached)| Server {
            port: listener.port,
            host: listener.host.clone(),
            routes: attached.routes.clone(),
            tls: listener.certificates.clone().ok().flatten(),
        });
        Table { servers: servers.collect() }
    }

    /// Returns the status of the Gateway. `of_proxy` is why its proxy does not run.
    pub fn status(&self, address: Option<String>, of_proxy: Option<&Problem>, now: Time) -> Value {
        let invalid = self.listeners.iter().find_map(|listener| {
            let message =
                format!("The listener {} is not valid. {}", listener.name(), listener.problem()?.message);
            Some(Problem::new("ListenersNotValid", message))
        });
        let has_valid = self.listeners.iter().any(|listener| listener.problem().is_none());
        let unusable = (!has_valid).then(|| Problem::new("Invalid", "The Gateway has no valid listener"));
        let conditions = [
            Condition {
                holds: has_valid,
                ..Condition::unless(invalid.as_ref(), "Accepted", "The Gateway is accepted")
            },
            Condition::unless(unusable.as_ref().or(of_proxy), "Programmed", "The proxy serves the Gateway"),
        ];
        let listeners = self.listeners.iter().zip(&self.attached);
        let listeners =
            listeners.map(|(listener, attached)| listener.status(attached.http_routes.len(), of_proxy, now));
        json!({
            "addresses": address.map(|address| json!([{"type": "IPAddress", "value": address}])),
            "conditions": written(&conditions, self.gateway, &part(self.gateway, "status")["conditions"], now),
            "listeners": Vec::from_iter(listeners),
        })
    }
}
