//! Converts custom resources with the webhook of their definition. Counterpart:
//! `apiextensions-apiserver/pkg/apiserver/conversion/webhook_converter.go`.
//!
//! A request handles objects in its own version. They are converted when they are read from the store and before they
//! are written. Kinds without a webhook pass unchanged.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::{Object, Status};
use labkit_kinds::kind::{Kind, WebhookConversion};
use labkit_kinds::validation::metadata;
use serde_json::{Value, json};

use super::Registry;
use crate::outbound::webhooks;
use crate::storage::Entry;
use crate::storage::change_window::Change;

/// Timeout of client-go's default configuration.
const TIMEOUT: Duration = Duration::from_secs(30);

fn conversion(kind: &Kind) -> Option<&'static WebhookConversion> {
    kind.custom.and_then(|custom| custom.conversion.as_ref())
}

impl Registry {
    /// Returns stored objects in the version of `kind`. All of them are converted with one call.
    pub async fn convert_entries(
        &self,
        kind: &Kind,
        mut entries: Vec<Arc<Entry>>,
    ) -> Result<Vec<Arc<Entry>>, Status> {
        let Some(conversion) = conversion(kind) else { return Ok(entries) };
        let version = kind.api_version();
        let is_other = |entry: &&mut Arc<Entry>| entry.object().api_version != version;
        let mut others: Vec<&mut Arc<Entry>> = entries.iter_mut().filter(is_other).collect();
        let objects = others.iter().map(|entry| entry.object()).collect();
        let converted = convert(self, conversion, &version, objects).await?;
        for (entry, object) in others.iter_mut().zip(converted) {
            **entry = Arc::new(Entry::unstored(object));
        }
        Ok(entries)
    }

    /// Returns a stored object in the version of `kind`.
    pub async fn convert_entry(&self, kind: &Kind, entry: Arc<Entry>) -> Result<Arc<Entry>, Status> {
        if conversion(kind).is_none() {
            return Ok(entry);
        }
        let mut converted = self.convert_entries(kind, vec![entry]).await?;
        converted.pop().ok_or_else(|| Status::internal("the conversion returned no object"))
    }

    /// Returns a change with its objects in the version of `kind`, or `None` if the conversion fails.
    pub async fn convert_change(&self, kind: &Kind, change: Arc<Change>) -> Option<Arc<Change>> {
        if conversion(kind).is_none() {
            return Some(change);
        }
        let both = [Some(change.entry.clone()), change.previous.clone()];
        let mut converted =
            self.convert_entries(kind, both.into_iter().flatten().collect()).await.ok()?.into_iter();
        let (entry, previous) = (converted.next()?, converted.next());
        let Change { key, is_deletion, cause, time, .. } = &*change;
        Some(Arc::new(Change::new(key.clone(), entry, *is_deletion, previous, *cause, *time)))
    }

    /// Converts an object to the version of `kind`, which may differ from the version of the request.
    pub async fn convert_object(&self, kind: &Kind, object: Object) -> Result<Object, Status> {
        match conversion(kind) {
            Some(conversion) => convert_one(self, conversion, &kind.api_version(), object).await,
            None => Ok(object),
        }
    }

    /// Returns an object as it is written to etcd.
    pub async fn convert_to_stored(&self, kind: &Kind, object: Object) -> Result<Object, Status> {
        match kind.custom.and_then(|custom| Some((custom.conversion.as_ref()?, &custom.storage_version))) {
            Some((conversion, version)) => convert_one(self, conversion, version, object).await,
            None => Ok(object),
        }
    }
}

async fn convert_one(
    registry: &Registry,
    conversion: &WebhookConversion,
    version: &str,
    object: Object,
) -> Result<Object, Status> {
    if object.api_version == version {
        return Ok(object);
    }
    let mut converted = convert(registry, conversion, version, vec![Arc::new(object)]).await?;
    converted.pop().ok_or_else(|| Status::internal("the conversion returned no object"))
}

/// Converts objects to the version `to`, such as `example.com/v1`.
fn convert<'a>(
    registry: &'a Registry,
    conversion: &'a WebhookConversion,
    to: &'a str,
    objects: Vec<Arc<Object>>,
) -> BoxFuture<'a, Result<Vec<Object>, Status>> {
    Box::pin(async move {
        let Some(first) = objects.first() else { return Ok(Vec::new()) };
        let kind = format!("{}, Kind={}", first.api_version, first.kind);
        let failed = |why: &str| Status::failure(500, "", format!("conversion webhook for {kind} {why}"));
        let is_known = |version: &&String| matches!(version.as_str(), "v1" | "v1beta1");
        let review_version = conversion.review_versions.iter().find(is_known);
        let review_version = review_version
            .ok_or_else(|| Status::failure(500, "", "no supported conversion review versions"))?;
        let uid = registry.uid();
        let review = json!({
            "kind": "ConversionReview",
            "apiVersion": format!("apiextensions.k8s.io/{review_version}"),
            "request": {"uid": uid, "desiredAPIVersion": to, "objects": objects},
        });
        let response = webhooks::call(registry, &conversion.client_config, TIMEOUT, &review).await;
        let converted = response.and_then(|response| converted_objects(response, &review, &uid));
        let converted = converted.map_err(|why| failed(&format!("failed: {why}")))?;
        if converted.len() != objects.len() {
            return Err(failed(&format!("returned {} objects, expected {}", converted.len(), objects.len())));
        }
        let pairs = objects.iter().zip(converted).enumerate();
        let checked = pairs.map(|(index, (original, converted))| {
            check(original, converted, to)
                .map_err(|why| failed(&format!("returned invalid converted object at index {index}: {why}")))
        });
        checked.collect()
    })
}

/// Returns the objects in a response, or why the conversion failed. In `v1`, the response must have the uid of the
/// request.
fn converted_objects(mut review: Value, asked: &Value, uid: &str) -> Result<Vec<Value>, String> {
    let names = |review: &Value| {
        let text = |name: &str| review[name].as_str().unwrap_or_default().to_owned();
        format!("{}, Kind={}", text("apiVersion"), text("kind"))
    };
    let is_v1 = asked["apiVersion"] == "apiextensions.k8s.io/v1";
    if is_v1 && names(&review) != names(asked) {
        return Err(format!("expected webhook response of {}, got {}", names(asked), names(&review)));
    }
    let response = &mut review["response"];
    if response.is_null() {
        return Err("no response provided".to_owned());
    }
    let found = response["uid"].as_str().unwrap_or_default();
    if is_v1 && found != uid {
        return Err(format!("expected response.uid={uid:?}, got {found:?}"));
    }
    let result = &response["result"];
    let text = |name: &str| result[name].as_str().unwrap_or_default();
    match (text("status"), text("message")) {
        ("Success", _) => {}
        (status, "") => return Err(format!("response.result.status was '{status}', not 'Success'")),
        (_, message) => return Err(message.to_owned()),
    }
    match response["convertedObjects"].take() {
        Value::Array(objects) => Ok(objects),
        _ => Ok(Vec::new()),
    }
}

/// Checks a converted object. Of the metadata, a webhook may change only labels and annotations.
fn check(original: &Object, converted: Value, to: &str) -> Result<Object, String> {
    let mut object = Object::from_value(converted).map_err(|error| error.to_string())?;
    if object.api_version != to {
        return Err(format!("invalid groupVersion (expected {to}, received {})", object.api_version));
    }
    if object.kind != original.kind {
        return Err(format!("invalid kind (expected {}, received {})", original.kind, object.kind));
    }
    let (before, after) = (&original.metadata, &object.metadata);
    for (name, before, after) in [
        ("name", &before.name, &after.name),
        ("namespace", &before.namespace, &after.namespace),
        ("UID", &before.uid, &after.uid),
    ] {
        if before != after {
            return Err(format!("must have the same {name}: {before} != {after}"));
        }
    }
    let mut errors = Vec::new();
    if before.labels != after.labels {
        errors.extend(metadata::validate_labels(&after.labels, "metadata.labels"));
    }
    if before.annotations != after.annotations {
        errors.extend(metadata::validate_annotations(&after.annotations, "metadata.annotation"));
    }
    if let Some(error) = errors.first() {
        return Err(format!("{}: {}", error.field, error.message));
    }
    let (labels, annotations) = (after.labels.clone(), after.annotations.clone());
    object.metadata = original.metadata.clone();
    (object.metadata.labels, object.metadata.annotations) = (labels, annotations);
    Ok(object)
}
