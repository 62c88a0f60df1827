//! The health of the control plane, as ComponentStatuses. Counterpart: `pkg/registry/core/componentstatus`.

use futures::FutureExt;
use futures::future::{BoxFuture, join};
use labkit_api::{Object, Status};
use labkit_kinds::groups::core::component_statuses;
use serde_json::json;

use crate::endpoints::health;
use crate::endpoints::resource_request::ResourceRequest;

pub(super) fn list(request: &ResourceRequest) -> BoxFuture<'_, Result<Vec<Object>, Status>> {
    async move {
        let backends = &request.server.registry.backends;
        let (scheduler, controllers) =
            join(backends.healthz("scheduler"), backends.healthz("controller-manager")).await;
        let etcd = if health::etcd_answers(request.registry()).await {
            Ok(())
        } else {
            Err("context deadline exceeded".to_owned())
        };
        let all = [("scheduler", scheduler), ("controller-manager", controllers), ("etcd-0", etcd)];
        Ok(all.map(|(name, health)| status(name, health)).into())
    }
    .boxed()
}

fn status(name: &str, health: Result<(), String>) -> Object {
    let (is_healthy, message) = match health {
        Ok(()) => ("True", "ok".to_owned()),
        Err(why) => ("False", why),
    };
    let mut object = Object::new(&component_statuses::KIND.gvk(), "", name);
    let conditions = json!([{"type": "Healthy", "status": is_healthy, "message": message}]);
    object.rest.insert("conditions".to_owned(), conditions);
    object
}
