//! Writes the status of an object that others change, too.

use labkit_client::{Client, Kind};

use crate::objects::key;
use crate::worker::ReconcileError;

/// Writes a status that is computed from other objects, such as pods. `set` stores the status in an object. If the
/// cached `object` is outdated, the same status is written to the latest version.
pub(crate) async fn write_status<K: Kind + PartialEq>(
    client: &Client,
    object: &K,
    set: impl Fn(&mut K),
) -> Result<(), ReconcileError> {
    let mut updated = object.clone();
    set(&mut updated);
    if updated == *object {
        return Ok(());
    }
    let api = client.api::<K>();
    match api.replace_status(&updated).await {
        Err(error) if error.is_conflict() => {}
        written => return Ok(written.map(drop)?),
    }
    let key = key(object);
    let mut latest = api.get(&key.namespace, &key.name).await?;
    set(&mut latest);
    api.replace_status(&latest).await?;
    Ok(())
}
