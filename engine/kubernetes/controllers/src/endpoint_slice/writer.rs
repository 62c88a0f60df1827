//! Writes slices, and reads them back only when the cache contains the last writes. Counterpart:
//! `k8s.io/endpointslice/util/endpointslice_tracker.go`.

use std::sync::Arc;

use k8s_openapi::api::discovery::v1::EndpointSlice;
use labkit_api::ObjectKey;
use labkit_client::{Change, DeleteOptions, Store};

use super::reconcile::Changes;
use super::{MANAGED_BY, SERVICE_NAME};
use crate::context::Context;
use crate::objects::{is_being_deleted, key, resource_version};
use crate::worker::{ReconcileError, is_namespace_terminating};
use crate::written::Written;

/// The slices of one controller.
pub(crate) struct SliceWriter {
    context: Context,
    /// Value of the label [`MANAGED_BY`].
    manager: &'static str,
    slices: Store<EndpointSlice>,
    /// Written slices that the cache may not contain yet. The value is the written resource version, or `None` for a
    /// deletion.
    written: Written<Option<u64>>,
}

impl SliceWriter {
    pub fn new(context: &Context, manager: &'static str) -> SliceWriter {
        let slices = context.informers.endpoint_slices().store();
        SliceWriter { context: context.clone(), manager, slices, written: Written::default() }
    }

    /// Returns the service of a changed slice, if this controller manages the slice.
    pub fn service_of(&self, change: &Change<EndpointSlice>) -> Option<ObjectKey> {
        if change.new.is_none() {
            self.written.forget(&change.key);
        }
        let slice = change.new.as_ref().or(change.old.as_ref()).filter(|slice| self.manages(slice))?;
        let service = slice.metadata.labels.as_ref()?.get(SERVICE_NAME)?;
        Some(ObjectKey::new(&change.key.namespace, service))
    }

    fn manages(&self, slice: &EndpointSlice) -> bool {
        let manager = slice.metadata.labels.as_ref().and_then(|labels| labels.get(MANAGED_BY));
        manager.is_some_and(|manager| manager == self.manager)
    }

    /// Returns the service's slices. Fails while the cache does not contain the controller's last writes.
    pub fn slices_of(&self, service: &ObjectKey) -> Result<Vec<EndpointSlice>, ReconcileError> {
        let namespace = &service.namespace;
        let is_missing = |slice: &ObjectKey, version: &Option<u64>| {
            let cached = self.slices.get(slice).map(|slice| resource_version(&*slice));
            if version.is_some() { cached < *version } else { cached.is_some() }
        };
        if let Some(slice) = self.written.missing(|slice| slice.namespace == *namespace, is_missing) {
            return Err(ReconcileError::Message(format!(
                "EndpointSlice informer cache is out of date at {slice}"
            )));
        }
        let own = |slice: &Arc<EndpointSlice>| {
            let named = slice.metadata.labels.as_ref().and_then(|labels| labels.get(SERVICE_NAME));
            self.manages(slice) && named == Some(&service.name) && !is_being_deleted(&**slice)
        };
        let slices = self.slices.list_in(namespace);
        Ok(slices.iter().filter(|slice| own(slice)).map(|slice| EndpointSlice::clone(slice)).collect())
    }

    pub async fn write(&self, changes: Changes) -> Result<(), ReconcileError> {
        let api = self.context.client.api::<EndpointSlice>();
        for slice in changes.create {
            match api.create(&slice).await {
                Ok(created) => self.record_write(&created),
                Err(error) if is_namespace_terminating(&error) => return Ok(()),
                Err(error) => return Err(error.into()),
            }
        }
        for slice in changes.update {
            let updated = api.replace(&slice).await?;
            self.record_write(&updated);
        }
        for slice in changes.delete {
            let key = key(&slice);
            match api.delete(&key.namespace, &key.name, &DeleteOptions::default()).await {
                Ok(()) if self.slices.get(&key).is_some() => self.written.record(key, None),
                Ok(()) => {}
                Err(error) if error.is_not_found() => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(())
    }

    fn record_write(&self, slice: &EndpointSlice) {
        self.written.record(key(slice), Some(resource_version(slice)));
    }
}
