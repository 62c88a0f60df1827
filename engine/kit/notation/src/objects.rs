//! References to cluster objects in lab files.

use std::borrow::Cow;
use std::collections::BTreeSet;

use bytes::Bytes;
use labkit_api::{GroupVersionKind, Object, ObjectList, Resource};
use labkit_client::discovery;
use labkit_client::{Client, Decode, Error, ListParams};
use labkit_kinds::groups::KINDS;
use labkit_kinds::kind::Kind;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::document::{list_of, parse_manifest, suggestion};
use crate::object_name::{ObjectName, or_name};

const DEFINITION: &str = "CustomResourceDefinition";
const EVENT: &str = "Event";

/// Objects as kubectl names them, such as `deployment/web -n shop` or `pods -l app=web`, or as a mapping.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", deny_unknown_fields, rename_all = "camelCase")]
#[schemars(rename = "ObjectRef", transform = or_name("objects"))]
pub struct ObjectRef {
    /// The kind, such as Pod. It may be a custom kind.
    #[schemars(length(min = 1))]
    pub kind: String,
    /// The API version, such as apps/v1. It is required only if the kind exists in more than one API group, or for a
    /// custom kind that the lab does not define itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub api_version: Option<String>,
    /// The object's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The object's namespace. For namespaced kinds, the default is `default`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// A label selector, such as app=web.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label_selector: Option<String>,
    /// A field selector, such as spec.nodeName=worker1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub field_selector: Option<String>,
    /// Searches all namespaces.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub all_namespaces: bool,
    /// Includes metadata.managedFields, which record the owner of each field: manager, operation, fieldsV1. By default,
    /// they are omitted.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub managed_fields: bool,
}

crate::string_or_mapping!(ObjectRef);

impl ObjectRef {
    pub fn parse(name: &str) -> Result<ObjectRef, Text> {
        Ok(ObjectName::of_objects(name)?.objects)
    }

    /// Whether the reference is empty, because the lab file has no `of`.
    pub fn is_missing(&self) -> bool {
        self.kind.is_empty()
    }

    /// Whether a manifest, which may lack its namespace, has this kind and name. Selectors are not compared.
    pub fn names(&self, manifest: &Value) -> bool {
        let metadata = &manifest["metadata"];
        let namespace = metadata["namespace"].as_str().unwrap_or("default");
        manifest["kind"] == *self.kind
            && self.name.as_ref().is_none_or(|name| metadata["name"] == **name)
            && (self.all_namespaces || self.namespace.as_deref().unwrap_or("default") == namespace)
    }

    fn reader<'a>(&self, client: &'a Client) -> Cow<'a, Client> {
        if self.managed_fields { Cow::Owned(client.with_managed_fields()) } else { Cow::Borrowed(client) }
    }

    pub fn all_events() -> ObjectRef {
        ObjectRef { kind: EVENT.to_owned(), all_namespaces: true, ..ObjectRef::default() }
    }

    pub fn is_event(&self) -> bool {
        self.kind == EVENT
    }

    /// Requests the object, or without a name the objects that match the selectors.
    pub async fn request(&self, client: &Client) -> Result<Response, Text> {
        let resource = discover(client, &self.kind, self.api_version.as_deref()).await?;
        let client = self.reader(client);
        let namespace = namespace(&resource, self.namespace.as_deref());
        let Some(name) = &self.name else {
            let params = ListParams {
                namespace: if self.all_namespaces { String::new() } else { namespace },
                label_selector: self.label_selector.clone().unwrap_or_default(),
                field_selector: self.field_selector.clone().unwrap_or_default(),
                ..ListParams::default()
            };
            let json = client.list_json(&resource, &params).await.map_err(reason)?;
            return Ok(Response::List(resource.gvk, json));
        };
        match client.get_json(&resource, &namespace, name).await {
            Ok(json) => Ok(Response::Object(json)),
            Err(error) if error.is_not_found() => Ok(Response::NotFound),
            Err(error) => Err(reason(error)),
        }
    }
}

/// Says why a read has failed.
fn reason(error: Error) -> Text {
    match error {
        Error::Unreachable(_) => text!("the API server is not running, or cannot be reached"),
        Error::Timeout { .. } => text!("the API server does not answer"),
        error => error.to_string().into(),
    }
}

/// The API server's response for an [`ObjectRef`], as JSON text.
#[derive(Debug)]
pub enum Response {
    NotFound,
    Object(Bytes),
    List(GroupVersionKind, Bytes),
}

impl Response {
    /// Returns null, the object, or an array of the objects.
    pub fn decode(&self) -> Result<Value, Error> {
        match self {
            Response::NotFound => Ok(Value::Null),
            Response::Object(json) => Ok(Object::decode(json)?.into_value()),
            Response::List(gvk, json) => {
                // The items of a list do not name their kind.
                let with_kind =
                    |object| Object { api_version: gvk.api_version(), kind: gvk.kind.clone(), ..object };
                let objects = ObjectList::decode(json)?.items;
                Ok(objects.into_iter().map(|object| with_kind(object).into_value()).collect())
            }
        }
    }

    /// Whether both responses contain the same objects. The resource version of a list, which comes before its items,
    /// changes with every write to the store.
    pub fn has_same_objects(&self, other: &Response) -> bool {
        fn items(list: &[u8]) -> &[u8] {
            const FIELD: &[u8] = br#""items""#;
            &list[list.windows(FIELD.len()).position(|bytes| bytes == FIELD).unwrap_or(0)..]
        }
        match (self, other) {
            (Response::NotFound, Response::NotFound) => true,
            (Response::Object(one), Response::Object(other)) => one == other,
            (Response::List(kind, one), Response::List(other_kind, other)) => {
                kind == other_kind && items(one) == items(other)
            }
            _ => false,
        }
    }
}

/// Target of a permission or a request, in RBAC notation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RbacTarget<'a> {
    /// `pods`, `deployments.apps` or `pods/eviction`.
    Resource { plural: &'a str, group: Option<&'a str>, subresource: Option<&'a str> },
    /// `/healthz`, or a prefix: `/api/*`.
    Path(&'a str),
}

impl RbacTarget<'_> {
    pub fn of(text: &str) -> RbacTarget<'_> {
        if text.starts_with('/') {
            return RbacTarget::Path(text);
        }
        let (name, subresource) = split_suffix(text, '/');
        let (plural, group) = split_suffix(name, '.');
        RbacTarget::Resource { plural, group, subresource }
    }
}

/// Splits a text at the first separator, if it has one.
fn split_suffix(text: &str, separator: char) -> (&str, Option<&str>) {
    match text.split_once(separator) {
        Some((name, suffix)) => (name, Some(suffix)),
        None => (text, None),
    }
}

/// Finds a built-in kind by a name such as `pod`, `po` or `deployments.apps`.
pub fn built_in_kind(resource: &str) -> Option<&'static Kind> {
    let (name, group) = resource.split_once('.').unwrap_or((resource, ""));
    KINDS.iter().copied().find(|kind| {
        let has_name =
            kind.plural == name || kind.kind.eq_ignore_ascii_case(name) || kind.short_names.contains(&name);
        has_name && (group.is_empty() || kind.group == group)
    })
}

/// Finds the resource of a built-in kind. The error suggests a similar kind, or the versions that have this one.
pub fn resource(kind: &str, api_version: Option<&str>) -> Result<Resource, Text> {
    built_in(kind, api_version).ok_or_else(|| unknown_kind(kind, api_version.unwrap_or_default()))
}

fn unknown_kind(kind: &str, version: &str) -> Text {
    let mut kinds = BTreeSet::new();
    let mut versions = Vec::new();
    for resource in labkit_kinds::stored::resources() {
        kinds.insert(resource.gvk.kind.as_str());
        if resource.gvk.kind == kind {
            versions.push(resource.gvk.api_version());
        }
    }
    if versions.is_empty() {
        let help = suggestion(kind, kinds);
        return text!("unknown kind `{kind}`; {help}");
    }
    let served = list_of(versions.iter().map(String::as_str));
    text!("the kind `{kind}` does not exist in `{version}`; it is served in {served}")
}

fn built_in(kind: &str, api_version: Option<&str>) -> Option<Resource> {
    let wanted = api_version.map(|version| GroupVersionKind::parse(version, kind));
    let is_wanted =
        |resource: &&Resource| wanted.as_ref().map_or(resource.gvk.kind == kind, |gvk| resource.gvk == *gvk);
    labkit_kinds::stored::resources().iter().find(is_wanted).cloned()
}

/// Finds the resource of a kind. Custom kinds are looked up in the API server's discovery documents.
pub async fn discover(client: &Client, kind: &str, api_version: Option<&str>) -> Result<Resource, Text> {
    if let Some(resource) = built_in(kind, api_version) {
        return Ok(resource);
    }
    let versions = match api_version {
        Some(version) => vec![version.to_owned()],
        None => custom_versions(client).await.map_err(|error| error.to_string())?,
    };
    let served = discovery::find(client, &versions, &|entry| entry["kind"] == kind).await;
    match (served.map_err(|error| error.to_string())?, api_version) {
        (Some(found), _) => Ok(found),
        (None, Some(version)) => Err(format!("no matches for kind {kind:?} in version {version:?}").into()),
        (None, None) => resource(kind, None),
    }
}

/// Finds the resource with a plural name, such as `deployments` or `gadgets.example.com`. Returns `None` if it is not
/// served.
pub async fn discover_plural(
    client: &Client,
    plural: &str,
    group: Option<&str>,
) -> Result<Option<Resource>, Error> {
    let is_wanted = |resource: &&Resource| {
        resource.plural == plural && group.is_none_or(|group| resource.gvk.group == group)
    };
    if let Some(found) = labkit_kinds::stored::resources().iter().find(is_wanted) {
        return Ok(Some(found.clone()));
    }
    let mut versions = custom_versions(client).await?;
    if let Some(group) = group {
        versions.retain(|version| version.split('/').next() == Some(group));
    }
    discovery::find(client, &versions, &|entry| entry["name"] == plural).await
}

async fn custom_versions(client: &Client) -> Result<Vec<String>, Error> {
    discovery::custom_versions(client, labkit_kinds::stored::resources()).await
}

/// Whether the group of an API version contains built-in kinds.
pub fn is_built_in(api_version: &str) -> bool {
    let group = api_version.rsplit_once('/').map_or("", |(group, _)| group);
    labkit_kinds::stored::resources().iter().any(|resource| resource.gvk.group == group)
}

/// Names that CustomResourceDefinitions define.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CustomKinds {
    pub kinds: BTreeSet<String>,
    /// Plural names, as used in paths and permissions.
    pub plurals: BTreeSet<String>,
}

/// Collects the names defined by all CustomResourceDefinitions inside a value.
pub fn collect_custom_kinds(value: &Value, custom: &mut CustomKinds) {
    match value {
        Value::Object(fields) => {
            if fields.get("kind").is_some_and(|kind| kind == DEFINITION) {
                let names = &value["spec"]["names"];
                custom.kinds.extend(names["kind"].as_str().map(str::to_owned));
                custom.plurals.extend(names["plural"].as_str().map(str::to_owned));
            }
            fields.values().for_each(|value| collect_custom_kinds(value, custom));
        }
        Value::Array(items) => items.iter().for_each(|value| collect_custom_kinds(value, custom)),
        Value::String(text) if text.contains(DEFINITION) => {
            // The text may be prose, and the step that has an invalid manifest reports it.
            let documents = parse_manifest(text).unwrap_or_default();
            for document in documents.iter().filter(|document| document.is_object()) {
                collect_custom_kinds(document, custom);
            }
        }
        _ => {}
    }
}

/// Collects the references to Events inside a value. Any other mention of the kind stands for all Events.
pub fn collect_events(value: &Value, events: &mut Vec<ObjectRef>) {
    if value["kind"] == EVENT {
        events.push(ObjectRef::deserialize(value).unwrap_or_else(|_| ObjectRef::all_events()));
    }
    match value {
        Value::Object(fields) => fields.values().for_each(|field| collect_events(field, events)),
        Value::Array(items) => items.iter().for_each(|item| collect_events(item, events)),
        _ => {}
    }
}

/// The namespace of a request: empty for cluster-scoped resources, `default` if none is given.
pub fn namespace(resource: &Resource, named: Option<&str>) -> String {
    match resource.scope {
        labkit_api::Scope::Cluster => String::new(),
        labkit_api::Scope::Namespaced => {
            named.filter(|name| !name.is_empty()).unwrap_or("default").to_owned()
        }
    }
}
