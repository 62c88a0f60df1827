//! The result of a selection, which requests its objects as a command asks for them.

use std::collections::VecDeque;

use labkit_api::json::Json;
use labkit_api::{Resource, Scope};
use serde_json::Value;

use super::Selection;
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::json::group_kind;
use crate::server::Request;

/// A selected object. Counterpart: `resource.Info`.
#[derive(Debug, Clone)]
pub(crate) struct Item {
    /// With `--local`, the plural is empty.
    pub resource: Resource,
    /// Empty for a cluster-scoped object.
    pub namespace: String,
    pub name: String,
    /// The file that the object is from, or `STDIN`. Empty for an object that was selected by operands.
    pub source: String,
    /// The value of `Selection::subresource`.
    pub subresource: String,
    pub object: Value,
}

impl Item {
    /// Returns an item whose object has not been requested.
    pub fn new(resource: &Resource, namespace: &str, name: &str) -> Item {
        let namespace = if resource.scope == Scope::Namespaced { namespace } else { "" };
        Item {
            resource: resource.clone(),
            namespace: namespace.to_owned(),
            name: name.to_owned(),
            source: String::new(),
            subresource: String::new(),
            object: Value::Null,
        }
    }

    /// Returns the path of the object, or of its selected subresource.
    pub fn path(&self) -> String {
        let path = self.resource.path(&self.namespace, Some(&self.name));
        if self.subresource.is_empty() { path } else { format!("{path}/{}", self.subresource) }
    }

    /// Like [`Item::path`], but fails for a name that would select something else, such as the whole collection.
    pub fn checked_path(&self) -> Result<String> {
        let name = self.name.as_str();
        match (name, name.chars().find(|c| "/%".contains(*c))) {
            ("", _) => Err(error!("resource name may not be empty")),
            ("." | "..", _) => Err(error!("invalid resource name {name:?}: [may not be '{name}']")),
            (_, Some(illegal)) => {
                Err(error!("invalid resource name {name:?}: [may not contain '{illegal}']"))
            }
            _ => Ok(self.path()),
        }
    }

    /// Returns the path at which objects of this type are listed and created.
    pub fn collection_path(&self) -> String {
        self.resource.path(&self.namespace, None)
    }

    /// Returns the kind, such as `Deployment`.
    pub fn kind(&self) -> &str {
        &self.resource.gvk.kind
    }

    /// Returns `Pod` or `Deployment.apps`.
    pub fn group_kind(&self) -> String {
        group_kind(&self.resource.gvk)
    }

    /// Returns the resource as Go prints it: `apps/v1, Resource=deployments`.
    pub fn resource_text(&self) -> String {
        let Resource { gvk, plural, .. } = &self.resource;
        format!("{}/{}, Resource={plural}", gvk.group, gvk.version)
    }

    /// Requests the current state. If the namespace does not exist either, the error says so.
    pub async fn fetch(&self, kubectl: &Kubectl) -> Result<Value> {
        self.fetch_with(kubectl, kubectl.get(self.path())).await
    }

    async fn fetch_with(&self, kubectl: &Kubectl, request: Request<'_>) -> Result<Value> {
        self.checked_path()?;
        let result = request.json().await;
        if result.as_ref().is_err_and(Error::is_not_found)
            && !["", "default"].contains(&self.namespace.as_str())
            && let Err(error) = kubectl.get(format!("/api/v1/namespaces/{}", self.namespace)).json().await
            && error.is_not_found()
        {
            return Err(error);
        }
        result
    }
}

/// The remaining work of a selection.
pub(super) enum Step {
    Ready(Result<Item>),
    Fetch(Item),
    /// Lists the collection of an item without a name.
    List(Item),
}

/// The selected objects, in the order of the command line. An error for one object does not affect the others.
pub(crate) struct Objects<'a> {
    /// Whether the command line names exactly one object or one file. `get -o yaml` prints a `List` otherwise.
    pub is_single: bool,
    /// Whether the objects are named by operands or files, instead of listed.
    pub is_by_name: bool,
    pub(super) kubectl: &'a Kubectl,
    pub(super) selection: Selection,
    pub(super) steps: VecDeque<Step>,
}

impl<'a> Objects<'a> {
    pub async fn next(&mut self) -> Option<Result<Item>> {
        loop {
            match self.steps.pop_front()? {
                Step::Ready(result) => return Some(result),
                Step::Fetch(item) => {
                    let object = item.fetch_with(self.kubectl, self.request(item.path())).await;
                    return Some(object.map(|object| Item { object, ..item }));
                }
                Step::List(collection) => match self.list(&collection).await {
                    Ok(items) => {
                        items.into_iter().rev().for_each(|item| self.steps.push_front(Step::Ready(Ok(item))))
                    }
                    Err(error) => return Some(Err(error)),
                },
            }
        }
    }

    /// Runs an action for each object, continues after errors, and returns all errors together. Returns whether there
    /// were any objects.
    pub async fn visit<F: Future<Output = Result>>(
        mut self,
        mut action: impl FnMut(Item) -> F,
    ) -> Result<bool> {
        let (mut errors, mut has_any) = (Vec::new(), false);
        while let Some(item) = self.next().await {
            has_any = true;
            match item {
                Ok(item) => errors.extend(action(item).await.err()),
                Err(error) => errors.push(error),
            }
        }
        Error::all(errors).map(|()| has_any)
    }

    pub async fn for_each<F: Future<Output = Result>>(self, action: impl FnMut(Item) -> F) -> Result {
        self.visit(action).await.map(drop)
    }

    pub async fn for_at_least_one<F: Future<Output = Result>>(
        self,
        verb: &str,
        action: impl FnMut(Item) -> F,
    ) -> Result {
        if self.visit(action).await? { Ok(()) } else { Err(error!("no objects passed to {verb}")) }
    }

    /// Returns the objects that were found, and the errors for the others.
    pub async fn partial(&mut self) -> (Vec<Item>, Vec<Error>) {
        let (mut items, mut errors) = (Vec::new(), Vec::new());
        while let Some(item) = self.next().await {
            match item {
                Ok(item) => items.push(item),
                Err(error) => errors.push(error),
            }
        }
        (items, errors)
    }

    /// Returns all objects, or all errors together.
    pub async fn all(mut self) -> Result<Vec<Item>> {
        let (items, errors) = self.partial().await;
        Error::all(errors).map(|()| items)
    }

    fn request(&self, path: String) -> Request<'a> {
        let Selection { accept, params, .. } = &self.selection;
        let request =
            self.kubectl.get(path).accept(if accept.is_empty() { "application/json" } else { accept });
        params.iter().fold(request, |request, (name, value)| request.param(name, value))
    }

    async fn list(&mut self, collection: &Item) -> Result<Vec<Item>> {
        let Selection { selector, field_selector, chunk_size, keeps_lists, .. } = &self.selection;
        let request = self.request(collection.collection_path());
        let request = request.param("labelSelector", selector).param("fieldSelector", field_selector);
        let objects =
            if *keeps_lists { request.pages(*chunk_size).await } else { request.list(*chunk_size).await };
        let objects = objects.map_err(|error| {
            let resource = collection.resource_text();
            if !error.is_not_found() && !error.is("BadRequest") {
                error
            } else if selector.is_empty() && field_selector.is_empty() {
                error.prefixed(&format!("Unable to list {resource:?}: "))
            } else {
                let selectors = format!("label selector {selector:?}, field selector {field_selector:?}");
                error.prefixed(&format!("Unable to find {resource:?} that match {selectors}: "))
            }
        })?;
        let item = |object: Value| {
            let namespace = if *keeps_lists { &collection.namespace } else { object.namespace() };
            let item = Item::new(&collection.resource, namespace, object.name());
            Item { object, ..item }
        };
        Ok(objects.into_iter().map(item).collect())
    }
}
