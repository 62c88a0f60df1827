//! Writes of an object's status by the server itself.

use labkit_api::managed_fields::{self, Writer};
use labkit_api::{Object, Status, Time};
use labkit_kinds::kind::{Kind, Subresource};

use super::Registry;
use super::update::UpdateOptions;

/// Updates the status of a cluster-scoped object. The field manager is `kube-apiserver`.
pub(crate) async fn write(
    registry: &Registry,
    kind: &'static Kind,
    name: &str,
    change: impl FnMut(&Object) -> Object + Send,
) -> Result<(), Status> {
    write_in(registry, kind, "", name, change).await
}

/// The same as [`write()`] for an object in a namespace.
pub(crate) async fn write_in(
    registry: &Registry,
    kind: &'static Kind,
    namespace: &str,
    name: &str,
    mut change: impl FnMut(&Object) -> Object + Send,
) -> Result<(), Status> {
    let options = UpdateOptions { subresource: Some(Subresource::Status), dry_run: false };
    let now = Time(registry.world.clock().now());
    let change = |live: &Object| {
        let mut next = change(live);
        let writer =
            Writer { manager: "kube-apiserver", subresource: "status", has_status: true, schema: None, now };
        next.metadata.managed_fields = managed_fields::update(Some(live), &next, writer);
        Ok(next)
    };
    registry.update(kind, namespace, name, options, change).await.map(drop)
}
