//! Reads all writes to a key since it was last created, one revision at a time.

use labkit_cluster::Cluster;
use labkit_cluster::etcd::{EtcdError, RangeRequest};
use labkit_text::{Text, text};
use serde::Serialize;
use serde_json::Value;

use crate::clients::GRADER;

/// Maximum number of writes to read.
const WRITES_MAX: usize = 1000;

/// One write to a key.
#[derive(Serialize)]
pub(crate) struct KeyWrite {
    pub revision: i64,
    version: i64,
    /// A value that is not JSON is a string.
    value: Value,
}

/// Returns the writes as the JSON that checks query: a list of `revision`, `version` and `value`, oldest first.
pub async fn key_history(cluster: &Cluster, key: &str) -> Result<Value, Text> {
    let writes = read_writes(cluster, key).await?;
    Ok(serde_json::to_value(writes).expect("writes are plain data"))
}

/// Returns the writes, oldest first.
pub(crate) async fn read_writes(cluster: &Cluster, key: &str) -> Result<Vec<KeyWrite>, Text> {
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
        writes.push(KeyWrite { revision: kv.mod_revision, version: kv.version, value });
        if kv.version <= 1 {
            break;
        }
        revision = kv.mod_revision - 1;
    }
    writes.reverse();
    Ok(writes)
}
