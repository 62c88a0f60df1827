//! `patch`: like `kubectl patch`.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::client::PatchKind;
use labkit_notation::objects::{discover, is_built_in, namespace};
use labkit_run::state::Run;
use labkit_run::{StepResult, Validator};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::manifest::kubectl_name;
use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// `patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: true}}}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Patch {
    /// The object's kind.
    pub kind: String,
    /// The API version. It is required only if the kind exists in more than one API group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub api_version: Option<String>,
    /// The object's name.
    pub name: String,
    /// The object's namespace. For namespaced kinds, the default is `default`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The subresource to patch, such as status.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subresource: Option<String>,
    /// The type of the patch.
    #[serde(default, rename = "type")]
    pub patch_type: PatchType,
    /// The patch.
    #[schemars(with = "std::collections::BTreeMap<String, Value>")]
    pub patch: Value,
}

/// The type of a patch.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum PatchType {
    /// Strategic merge patch: lists are merged by key.
    #[default]
    Strategic,
    /// JSON merge patch (RFC 7396): lists are replaced.
    Merge,
}

impl StepVerb for Patch {
    fn is_portable(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let client = step.client(run)?;
            let resource = discover(&client, &self.kind, self.api_version.as_deref()).await?;
            let namespace = namespace(&resource, self.namespace.as_deref());
            // Custom resources have no merge keys.
            let kind = match self.patch_type {
                PatchType::Strategic if is_built_in(&resource.gvk.api_version()) => PatchKind::Strategic,
                PatchType::Strategic | PatchType::Merge => PatchKind::Merge,
            };
            let subresource = self.subresource.as_deref();
            client.patch(&resource, &namespace, &self.name, subresource, kind, self.patch.clone()).await?;
            Ok(format!("{} patched", kubectl_name(&resource, &self.name)))
        })
    }

    fn command(&self) -> String {
        let mut command = format!("kubectl patch {} {}", self.kind.to_lowercase(), self.name);
        if let Some(namespace) = &self.namespace {
            command.push_str(&format!(" -n {namespace}"));
        }
        if let Some(subresource) = &self.subresource {
            command.push_str(&format!(" --subresource={subresource}"));
        }
        let is_custom = self.api_version.as_deref().is_some_and(|version| !is_built_in(version));
        if is_custom || self.patch_type == PatchType::Merge {
            command.push_str(" --type=merge");
        }
        format!("{command} -p {}", labkit_notation::shell_words::shell_quoted(&self.patch.to_string()))
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        validator.kind(&format!("{at}/kind"), &self.kind, self.api_version.as_deref());
    }
}
