//! Bindings posted to the collection, as older clients do, and not to the subresource `pods/binding`.
//! Counterpart: `LegacyBindingREST` in `pkg/registry/core/pod/storage`.

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_api::{Object, Status};
use serde_json::json;

use crate::endpoints::resource_request::ResourceRequest;
use crate::endpoints::verbs::bind_pod;

pub(super) fn answer(request: &ResourceRequest, binding: Object) -> BoxFuture<'_, Result<Object, Status>> {
    async move {
        bind_pod(request, &binding.metadata.name, &binding).await?;
        let done =
            json!({"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success", "code": 201});
        Ok(Object::from_value(done).expect("written just above"))
    }
    .boxed()
}
