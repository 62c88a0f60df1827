//! NamespaceLifecycle: refuses to create objects in a namespace that is missing or terminating, and to delete the
//! namespaces that a cluster needs. Counterpart: `k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle`.

use labkit_api::{Object, Status, StatusCause};
use labkit_kinds::groups::core::namespaces;

use super::plugin::{Attributes, Operation, Plugin};
use crate::storage::relative_key;

#[derive(Debug)]
pub(super) struct NamespaceLifecycle;

#[async_trait::async_trait]
impl Plugin for NamespaceLifecycle {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        match attributes.operation {
            Operation::Delete => attributes.is_of(&namespaces::KIND),
            Operation::Create | Operation::Update => attributes.kind.is_namespaced(),
            Operation::Connect => false,
        }
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        let object = object.as_deref();
        if attributes.operation == Operation::Delete {
            return if namespaces::UNDELETABLE.contains(&attributes.name(object)) {
                Err(attributes.forbidden(object, "this namespace may not be deleted"))
            } else {
                Ok(())
            };
        }
        let (registry, namespace) = (attributes.registry(), attributes.namespace());
        let mut found = registry.cache(&namespaces::KIND).get(namespace);
        if found.is_none() {
            let key = relative_key(&namespaces::KIND, "", namespace);
            found = registry.get_latest(&namespaces::KIND, &key).await?;
        }
        let Some(found) = found else {
            return Err(Status::not_found(&namespaces::KIND.resource(), namespace));
        };
        let is_terminating = found.object().str_at(&["status", "phase"]) == Some("Terminating");
        if !is_terminating || attributes.operation == Operation::Update {
            return Ok(());
        }
        let why =
            format!("unable to create new content in namespace {namespace} because it is being terminated");
        let mut status = attributes.forbidden(object, &why);
        if let Some(details) = &mut status.details {
            details.causes.push(StatusCause {
                reason: "NamespaceTerminating".to_owned(),
                message: format!("namespace {namespace} is being terminated"),
                field: "metadata.namespace".to_owned(),
            });
        }
        Err(status)
    }
}
