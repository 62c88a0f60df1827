//! `scale`: like `kubectl scale`.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::client::PatchKind;
use labkit_notation::objects::{discover, namespace};
use labkit_run::state::Run;
use labkit_run::{StepResult, Validator};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::manifest::kubectl_name;
use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// `scale: {kind: Deployment, name: web, replicas: 3}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Scale {
    /// The object's kind: Deployment, ReplicaSet or a custom kind with a scale subresource.
    pub kind: String,
    /// The API version. It is required only if the kind exists in more than one API group, or for a custom kind that
    /// the lab does not define itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub api_version: Option<String>,
    /// The object's name.
    pub name: String,
    /// The object's namespace. The default is `default`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The desired number of replicas.
    #[schemars(range(min = 0, max = 1000))]
    pub replicas: u32,
}

impl StepVerb for Scale {
    fn is_portable(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let client = step.client(run)?;
            let resource = discover(&client, &self.kind, self.api_version.as_deref()).await?;
            let namespace = namespace(&resource, self.namespace.as_deref());
            let patch = json!({"spec": {"replicas": self.replicas}});
            client.patch(&resource, &namespace, &self.name, Some("scale"), PatchKind::Merge, patch).await?;
            Ok(format!("{} scaled", kubectl_name(&resource, &self.name)))
        })
    }

    fn command(&self) -> String {
        format!("kubectl scale {} {} --replicas={}", self.kind.to_lowercase(), self.name, self.replicas)
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        validator.kind(&format!("{at}/kind"), &self.kind, self.api_version.as_deref());
    }
}
