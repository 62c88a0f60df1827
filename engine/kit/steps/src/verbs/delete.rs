//! `delete`: like `kubectl delete --wait=false`.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::Resource;
use labkit_cluster::client::{Client, DeleteOptions};
use labkit_notation::objects::{ObjectRef, discover, namespace};
use labkit_run::state::Run;
use labkit_run::{StepFailure, StepResult, Validator, exclusive_fields};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// `delete: {kind: Pod, name: web}`, or `delete: {kind: Pod, labelSelector: app=web}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Delete {
    /// The object's kind.
    pub kind: String,
    /// The API version. It is required only if the kind exists in more than one API group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub api_version: Option<String>,
    /// The object's name. If omitted, a selector or `all` selects the objects to delete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The object's namespace. For namespaced kinds, the default is `default`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// Deletes all objects that match this label selector, such as app=web.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label_selector: Option<String>,
    /// Deletes all objects that match this field selector, such as status.phase=Failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub field_selector: Option<String>,
    /// Deletes all objects of the kind in the namespace, like --all.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub all: bool,
    /// The grace period, like --grace-period.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grace_period_seconds: Option<i64>,
    /// What happens to the object's dependents, like --cascade. The default is Background.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub propagation: Option<Propagation>,
}

/// What happens to the dependents of a deleted object.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Propagation {
    /// The garbage collector deletes the dependents after the object.
    #[default]
    Background,
    /// The dependents are deleted before the object.
    Foreground,
    /// The dependents are kept without an owner.
    Orphan,
}

impl Propagation {
    fn name(self) -> &'static str {
        match self {
            Propagation::Background => "Background",
            Propagation::Foreground => "Foreground",
            Propagation::Orphan => "Orphan",
        }
    }
}

impl StepVerb for Delete {
    fn is_portable(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let client = step.client(run)?;
            let resource = discover(&client, &self.kind, self.api_version.as_deref()).await?;
            let namespace = namespace(&resource, self.namespace.as_deref());
            if let Some(name) = &self.name {
                return Ok(self.delete(&client, &resource, &namespace, name).await?);
            }
            let selected = self.selected().request(&client).await?.decode()?;
            let names = selected.as_array().into_iter().flatten();
            let names = names.filter_map(|object| object["metadata"]["name"].as_str());
            let mut deleted = Vec::new();
            let mut errors = Vec::new();
            for name in names {
                match self.delete(&client, &resource, &namespace, name).await {
                    Ok(line) => deleted.push(line),
                    // The object was deleted by another client.
                    Err(error) if error.is_not_found() => {}
                    Err(error) => errors.push(error.to_string()),
                }
            }
            if !errors.is_empty() {
                return Err(StepFailure { output: deleted.join("\n"), error: errors.join("\n").into() });
            }
            Ok(if deleted.is_empty() { "No resources found".to_owned() } else { deleted.join("\n") })
        })
    }

    fn command(&self) -> String {
        let mut command = format!("kubectl delete {}", self.kind.to_lowercase());
        if let Some(name) = &self.name {
            command.push_str(&format!(" {name}"));
        }
        let flags = [
            ("-l", &self.label_selector),
            ("--field-selector", &self.field_selector),
            ("-n", &self.namespace),
        ];
        for (flag, value) in flags {
            if let Some(value) = value {
                command.push_str(&format!(" {flag} {value}"));
            }
        }
        if self.all {
            command.push_str(" --all");
        }
        if let Some(propagation) = self.propagation {
            command.push_str(&format!(" --cascade={}", propagation.name().to_lowercase()));
        }
        command
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        validator.kind(&format!("{at}/kind"), &self.kind, self.api_version.as_deref());
        validator.selectors(at, self.label_selector.as_deref(), self.field_selector.as_deref());
        let selects = [
            ("labelSelector", self.label_selector.is_some()),
            ("fieldSelector", self.field_selector.is_some()),
            ("all", self.all),
        ];
        let selector = selects.iter().find(|(_, is_set)| *is_set).map(|(name, _)| *name);
        match (&self.name, selector) {
            (Some(_), Some(selector)) => validator.report(at, exclusive_fields("name", selector)),
            (None, None) => {
                let message = text!(
                    "no object is specified; add `name`, `labelSelector`, `fieldSelector` or `all: true`"
                );
                validator.report(at, message);
            }
            _ => {}
        }
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }
}

impl Delete {
    /// Deletes an object. Returns the output of kubectl.
    async fn delete(
        &self,
        client: &Client,
        resource: &Resource,
        namespace: &str,
        name: &str,
    ) -> Result<String, labkit_cluster::client::Error> {
        let options = DeleteOptions {
            grace_period_seconds: self.grace_period_seconds,
            propagation_policy: Some(self.propagation.unwrap_or_default().name().to_owned()),
            ..DeleteOptions::default()
        };
        client.delete(resource, namespace, name, &options).await?;
        let kind = resource.gvk.kind.to_lowercase();
        let group = match resource.gvk.group.as_str() {
            "" => String::new(),
            group => format!(".{group}"),
        };
        let forced = if self.grace_period_seconds == Some(0) { "force " } else { "" };
        Ok(format!("{kind}{group} \"{name}\" {forced}deleted"))
    }

    pub fn selected(&self) -> ObjectRef {
        ObjectRef {
            name: self.name.clone(),
            kind: self.kind.clone(),
            api_version: self.api_version.clone(),
            namespace: self.namespace.clone(),
            label_selector: self.label_selector.clone(),
            field_selector: self.field_selector.clone(),
            ..ObjectRef::default()
        }
    }
}
