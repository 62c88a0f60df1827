//! The second phase of admission. The registry runs it between its own validation and the write.

use labkit_api::{Object, Status};
use labkit_kinds::kind::Subresource;
use tokio::sync::OwnedMutexGuard;

use super::plugin::Operation;
use crate::endpoints::resource_request::ResourceRequest;
use crate::registry::scale;
use crate::registry::write::{Change, Committed, Validator};

/// Validates the writes of one request. It keeps the plugins' locks until it is dropped.
pub(crate) struct Validation<'a> {
    request: &'a ResourceRequest,
    operation: Operation,
    locks: Vec<OwnedMutexGuard<()>>,
}

impl<'a> Validation<'a> {
    pub fn new(request: &'a ResourceRequest, operation: Operation) -> Validation<'a> {
        Validation { request, operation, locks: Vec::new() }
    }
}

#[async_trait::async_trait]
impl Validator for Validation<'_> {
    async fn validate(&mut self, object: Option<&Object>, old: Option<&Object>) -> Result<(), Status> {
        // Another attempt validates again, so the locks of the previous one are released.
        self.locks.clear();
        let attributes = self.request.attributes(self.operation, old);
        let result = self.request.server.admission.validate(&attributes, object).await;
        self.locks = attributes.locks.into_inner();
        result
    }

    fn committed(&mut self, write: Committed<'_>) {
        self.request.audit.add_write(write);
    }
}

/// A change of an existing object that passes both phases.
pub(crate) struct AdmittedChange<'a, F> {
    change: F,
    validation: Validation<'a>,
}

impl<'a, F> AdmittedChange<'a, F>
where
    F: FnMut(&Object) -> Result<Object, Status> + Send,
{
    /// `change` returns the object that the client wants to store, given the current one.
    pub fn new(request: &'a ResourceRequest, change: F) -> AdmittedChange<'a, F> {
        AdmittedChange { change, validation: Validation::new(request, Operation::Update) }
    }
}

#[async_trait::async_trait]
impl<F> Change for AdmittedChange<'_, F>
where
    F: FnMut(&Object) -> Result<Object, Status> + Send,
{
    async fn apply(&mut self, present: &Object) -> Result<Object, Status> {
        let mut object = (self.change)(present)?;
        self.validation.request.admit(Operation::Update, Some(&mut object), Some(present)).await?;
        Ok(object)
    }

    async fn validate(&mut self, object: &Object, present: &Object) -> Result<(), Status> {
        let request = self.validation.request;
        let strategy = request.info.kind.storage_kind().strategy;
        let warnings = match request.info.subresource {
            None if request.reads_warnings() => strategy.update_warnings(object, present),
            Some(Subresource::Status) if request.reads_warnings() => {
                strategy.status_warnings(object, present)
            }
            Some(Subresource::EphemeralContainers) if request.reads_warnings() => {
                labkit_kinds::pod_spec::effects::ephemeral_container_warnings(object, present)
            }
            _ => Vec::new(),
        };
        warnings.iter().for_each(|warning| request.warnings.add(warning));
        self.validation.validate(Some(object), Some(present)).await
    }

    fn committed(&mut self, write: Committed<'_>) {
        self.validation.committed(write);
    }
}

/// A change of a workload through its Scale. Plugins see the Scale, not the workload.
pub(crate) struct AdmittedScaleChange<'a, F> {
    change: F,
    validation: Validation<'a>,
}

impl<'a, F> AdmittedScaleChange<'a, F>
where
    F: FnMut(&Object) -> Result<Object, Status> + Send,
{
    /// `change` returns the scaled workload.
    pub fn new(request: &'a ResourceRequest, change: F) -> AdmittedScaleChange<'a, F> {
        AdmittedScaleChange { change, validation: Validation::new(request, Operation::Update) }
    }
}

#[async_trait::async_trait]
impl<F> Change for AdmittedScaleChange<'_, F>
where
    F: FnMut(&Object) -> Result<Object, Status> + Send,
{
    async fn apply(&mut self, present: &Object) -> Result<Object, Status> {
        let scaled = (self.change)(present)?;
        let (request, kind) = (self.validation.request, self.validation.request.info.kind);
        let (mut scale, old) = (scale::to_scale(kind, &scaled), scale::to_scale(kind, present));
        request.admit(Operation::Update, Some(&mut scale), Some(&old)).await?;
        scale::apply_scale(kind, &scaled, &scale)
    }

    async fn validate(&mut self, object: &Object, present: &Object) -> Result<(), Status> {
        let kind = self.validation.request.info.kind;
        self.validation
            .validate(Some(&scale::to_scale(kind, object)), Some(&scale::to_scale(kind, present)))
            .await
    }

    fn committed(&mut self, write: Committed<'_>) {
        self.validation.committed(write);
    }
}

/// A change that the server makes for a request whose own object was admitted already, such as a Binding.
pub(crate) struct RecordedChange<'a, F> {
    request: &'a ResourceRequest,
    change: F,
}

impl<'a, F> RecordedChange<'a, F>
where
    F: FnMut(&Object) -> Result<Object, Status> + Send,
{
    pub fn new(request: &'a ResourceRequest, change: F) -> RecordedChange<'a, F> {
        RecordedChange { request, change }
    }
}

#[async_trait::async_trait]
impl<F> Change for RecordedChange<'_, F>
where
    F: FnMut(&Object) -> Result<Object, Status> + Send,
{
    async fn apply(&mut self, present: &Object) -> Result<Object, Status> {
        (self.change)(present)
    }

    fn committed(&mut self, write: Committed<'_>) {
        self.request.audit.add_write(write);
    }
}

/// Like [`RecordedChange`], for a deletion.
pub(crate) struct RecordedDeletion<'a>(pub &'a ResourceRequest);

#[async_trait::async_trait]
impl Validator for RecordedDeletion<'_> {
    async fn validate(&mut self, _object: Option<&Object>, _old: Option<&Object>) -> Result<(), Status> {
        Ok(())
    }

    fn committed(&mut self, write: Committed<'_>) {
        self.0.audit.add_write(write);
    }
}
