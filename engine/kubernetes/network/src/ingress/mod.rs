//! An ingress controller that behaves like ingress-nginx: it accepts the Ingresses of its class, and writes their address.
//! `table`: translates them for the router.
//!
//! Not implemented: its ConfigMap, and most annotations. An event on the Ingress names those.

mod table;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::future::BoxFuture;
use labkit_api::{Object, ObjectKey};
use labkit_client::{Client, EventRecorder, EventType, PatchKind};
use labkit_sim::caused_by;
use serde_json::{Value, json};

pub use self::table::{empty_table, gaps, rewrites, uses_regex};
use crate::router::{CheckKeyPair, Table};
use crate::watched::{Kind, SECRET, SERVICE, SLICE, Watched, event_text, part};

/// The `controller` of the IngressClasses that it serves.
pub const CONTROLLER: &str = "k8s.io/ingress-nginx";
pub const CLASS: &str = "nginx";
/// The namespace and the name of its Deployment and its Service.
pub const NAMESPACE: &str = "ingress-nginx";
pub const NAME: &str = "ingress-nginx-controller";
/// On an IngressClass: the controller also serves the Ingresses of all other classes. ingress-nginx cannot do that.
pub const ANY_CLASS_ANNOTATION: &str = "labkit.dev/any-class";
const CLASS_ANNOTATION: &str = "kubernetes.io/ingress.class";
const RETRY: Duration = Duration::from_secs(5);

const INGRESS: Kind = Kind::namespaced("networking.k8s.io", "Ingress", "ingresses");
const INGRESS_CLASS: Kind = Kind::of_cluster("networking.k8s.io", "IngressClass", "ingressclasses");
const KINDS: [Kind; 5] = [INGRESS, INGRESS_CLASS, SERVICE, SLICE, SECRET];

struct Controller {
    client: Client,
    events: EventRecorder,
    watched: Watched,
}

/// Follows the Ingresses, and passes each new table to `load`. Their address is that of the controller's load balancer,
/// or else `node_address`. Never returns.
pub fn run_ingress_controller<'a>(
    client: &'a Client,
    node_address: &'a str,
    check_key_pair: CheckKeyPair,
    load: &'a (dyn Fn(Table) + Sync),
) -> BoxFuture<'a, ()> {
    Box::pin(async move {
        let controller = Controller {
            client: client.clone(),
            events: EventRecorder::new(client, "nginx-ingress-controller", None),
            watched: Watched::start(client, &KINDS, check_key_pair),
        };
        // A write that hangs must not delay the table.
        let loading = async {
            let mut changes = controller.watched.changes(&KINDS);
            while changes.next().await.is_some() {
                load(table::table(&controller.own_and_others().0, &controller.watched));
            }
        };
        futures::join!(loading, controller.write_statuses(node_address));
    })
}

impl Controller {
    async fn write_statuses(&self, node_address: &str) {
        let kinds = [INGRESS, INGRESS_CLASS, SERVICE];
        let mut changes = self.watched.changes(&kinds);
        let mut announced = BTreeMap::new();
        let mut cause = None;
        self.watched.synced(&kinds).await;
        loop {
            let is_done = caused_by(cause, self.reconcile(node_address, &mut announced)).await;
            cause = tokio::select! {
                biased;
                Some(cause) = changes.next() => cause,
                () = tokio::time::sleep(RETRY), if !is_done => None,
            };
        }
    }

    /// Returns whether all writes succeeded. `announced` has what the events said about each Ingress, by its uid.
    async fn reconcile(&self, node_address: &str, announced: &mut BTreeMap<String, Value>) -> bool {
        let (own, others) = self.own_and_others();
        let service = self.watched.get(SERVICE, &ObjectKey::new(NAMESPACE, NAME));
        let balancer = service.as_ref().and_then(|service| addresses(service)[0]["ip"].as_str());
        let address = json!([{"ip": balancer.unwrap_or(node_address)}]);
        let before = std::mem::take(announced);
        let mut is_done = true;
        for ingress in &own {
            let ignored: Vec<String> = gaps(ingress).iter().map(|gap| gap.text().en).collect();
            let seen = json!([ingress.metadata.generation, ignored]);
            if before.get(&ingress.metadata.uid) != Some(&seen) {
                self.announce(ingress).await;
            }
            announced.insert(ingress.metadata.uid.clone(), seen);
            is_done &= self.write_address(ingress, &address).await;
        }
        for ingress in others.iter().filter(|ingress| before.contains_key(&ingress.metadata.uid)) {
            self.write_address(ingress, &Value::Null).await;
        }
        is_done
    }

    async fn write_address(&self, ingress: &Object, address: &Value) -> bool {
        if addresses(ingress) == address {
            return true;
        }
        let ObjectKey { namespace, name } = ingress.key();
        let patch = json!({"status": {"loadBalancer": {"ingress": address}}});
        let resource = INGRESS.resource();
        self.client.patch(&resource, &namespace, &name, Some("status"), PatchKind::Merge, patch).await.is_ok()
    }

    async fn announce(&self, ingress: &Object) {
        let reference = INGRESS.reference(ingress);
        self.events.event(&reference, EventType::Normal, "Sync", "Scheduled for sync").await;
        for gap in gaps(ingress) {
            self.events.event(&reference, EventType::Warning, "Ignored", &event_text(&gap)).await;
        }
    }

    /// Returns the Ingresses of its class and the others, oldest first.
    fn own_and_others(&self) -> (Vec<Arc<Object>>, Vec<Arc<Object>>) {
        let classes = self.watched.list(INGRESS_CLASS);
        let serves_all =
            classes.iter().any(|class| class.metadata.annotations.contains_key(ANY_CLASS_ANNOTATION));
        self.watched.list(INGRESS).into_iter().partition(|ingress| serves_all || self.is_own(ingress))
    }

    fn is_own(&self, ingress: &Object) -> bool {
        let Some(class) = ingress.str_at(&["spec", "ingressClassName"]) else {
            return ingress.metadata.annotations.get(CLASS_ANNOTATION).is_some_and(|class| class == CLASS);
        };
        let class = self.watched.get(INGRESS_CLASS, &ObjectKey::new("", class));
        class.is_some_and(|class| class.str_at(&["spec", "controller"]) == Some(CONTROLLER))
    }
}

/// Returns the addresses in the status of an Ingress or a Service.
fn addresses(object: &Object) -> &Value {
    &part(object, "status")["loadBalancer"]["ingress"]
}
