//! `create`: like `kubectl create -f`.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_run::StepResult;
use labkit_run::state::Run;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::manifest::{Manifest, kubectl_name};
use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// `create: {file: web.yaml}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Create(pub Manifest);

impl StepVerb for Create {
    fn is_portable(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let client = step.client(run)?;
            let mut lines = Vec::new();
            for item in self.0.items()? {
                let (resource, object) = item.resolve(&client).await?;
                let created = client.create(&resource, &object).await?;
                lines.push(format!("{} created", kubectl_name(&resource, &created.metadata.name)));
            }
            Ok(lines.join("\n"))
        })
    }

    fn command(&self) -> String {
        self.0.command("create")
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }
}
