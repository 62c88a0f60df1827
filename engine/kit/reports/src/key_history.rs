//! Reads all writes to a key since it was last created, one revision at a time.

use labkit_cluster::Cluster;
use labkit_cluster::etcd::{EtcdError, RangeRequest};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use crate::clients::GRADER;

/// Maximum number of writes to read.
const WRITES_MAX: usize = 1000;

/// Returns the writes, oldest first, with `revision`, `version` and `value`. A value that is not JSON is returned
/// as text.
pub async fn key_history(cluster: &Cluster, key: &str) -> Result<Value, Text> {
    let client = cluster.etcd_client(GRADER);
    let mut writes = Vec::new();
    let mut revision = 0;
    while writes.len() < WRITES_MAX {
        let request = RangeRequest { revision, ..RangeRequest::key(key.to_owned()) };
        let found = client.range(request).await.map_err(|error| match error {
            EtcdError::Compacted => {
                text!("the history of {key} has been compacted, so labkit cannot check it")
            }
            error => text!("history of {key}: {error}"),
        })?;
        let Some(kv) = found.kvs.first() else { break };
        let text = String::from_utf8_lossy(&kv.value);
        let value = serde_json::from_str(&text).unwrap_or_else(|_| Value::from(text.into_owned()));
        writes.push(json!({"revision": kv.mod_revision, "version": kv.version, "value": value}));
        if kv.version <= 1 {
            break;
        }
        revision = kv.mod_revision - 1;
    }
    writes.reverse();
    Ok(Value::Array(writes))
}
