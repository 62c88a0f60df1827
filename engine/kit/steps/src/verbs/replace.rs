//! `replace`: like `kubectl replace -f`.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_run::StepResult;
use labkit_run::state::Run;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::manifest::{Manifest, kubectl_name};
use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// `replace: {file: web.yaml}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Replace(pub Manifest);

impl StepVerb for Replace {
    fn is_portable(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let client = step.client(run)?;
            let mut lines = Vec::new();
            for item in self.0.items()? {
                let (resource, object) = item.resolve(&client).await?;
                client.replace(&resource, &object).await?;
                lines.push(format!("{} replaced", kubectl_name(&resource, &object.metadata.name)));
            }
            Ok(lines.join("\n"))
        })
    }

    fn command(&self) -> String {
        self.0.command("replace")
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }
}
