//! Requests for the objects that a description shows in addition to the object itself.

use labkit_api::json::Json;
use serde_json::Value;

use crate::context::Kubectl;
use crate::error::Result;
use crate::json::is_controlled_by;
use crate::server::resource;

#[derive(Clone, Copy)]
pub(super) struct Related<'a> {
    pub kubectl: &'a Kubectl,
    pub shows_events: bool,
}

impl Related<'_> {
    /// Lists a collection in pages. `selector` is the name and the value of a query parameter.
    pub async fn list(self, path: String, selector: (&'static str, &str)) -> Result<Vec<Value>> {
        self.kubectl.get(path).param(selector.0, selector.1).list(self.kubectl.flags.int("chunk-size")).await
    }

    /// Lists the objects of a resource in the core group.
    pub async fn all(self, plural: &str, namespace: &str) -> Result<Vec<Value>> {
        self.list(format!("/api/v1/namespaces/{namespace}/{plural}"), ("labelSelector", "")).await
    }

    /// Lists the objects that match a label selector and have `owner` as their controller.
    pub async fn controlled(self, path: String, selector: &str, owner: &Value) -> Result<Vec<Value>> {
        let mut objects = self.list(path, ("labelSelector", selector)).await?;
        objects.retain(|object| is_controlled_by(object, owner));
        Ok(objects)
    }

    pub async fn endpoint_slices(self, namespace: &str, service: &str) -> Result<Vec<Value>> {
        let request =
            self.kubectl.get(format!("/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices"));
        request.param("labelSelector", format!("kubernetes.io/service-name={service}")).list(0).await
    }

    /// Returns an object's events, or `None` if events are not shown. As in kubectl, an error counts as no events.
    pub async fn events(self, object: &Value) -> Option<Vec<Value>> {
        let events = self.events_as(object, object["kind"].text(), object["metadata"]["uid"].text()).await;
        events.map(Result::unwrap_or_default)
    }

    /// Returns the events that refer to an object with this kind and UID. If either is empty, it is not compared.
    pub async fn events_as(self, object: &Value, kind: &str, uid: &str) -> Option<Result<Vec<Value>>> {
        if !self.shows_events {
            return None;
        }
        let (name, namespace) = (escape(object.name()), object.namespace());
        let mut selector = format!("involvedObject.name={name},involvedObject.namespace={namespace}");
        for (field, value) in
            [("kind", kind), ("uid", uid)].into_iter().filter(|(_, value)| !value.is_empty())
        {
            selector += &format!(",involvedObject.{field}={}", escape(value));
        }
        let path = resource::named("v1", "Event", "events").path(namespace, None);
        Some(self.list(path, ("fieldSelector", &selector)).await)
    }
}

/// Escapes a value in a field selector.
fn escape(value: &str) -> String {
    value.replace('\\', "\\\\").replace(',', "\\,").replace('=', "\\=")
}
