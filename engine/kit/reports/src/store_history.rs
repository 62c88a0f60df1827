//! The content of etcd at an earlier revision. etcd keeps every revision until compaction, so a running lab can query
//! it directly. When a lab ends, [`StoreHistory`] keeps the revisions that are still available.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_cluster::Cluster;
use labkit_cluster::etcd::{Client, EtcdError, EventKind, KeyValue, RangeRequest, WatchRequest};
use labkit_kinds::stored::StoredKind;
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::clients::GRADER;
use crate::key_history::read_writes;
use crate::query::ObjectOrKey;

/// Maximum number of keys in a listing.
const KEYS_MAX: i64 = 1000;

/// Maximum size of the keys and values in a history, in bytes. The oldest writes are dropped first.
const HISTORY_MAX: usize = 64 << 20;

/// How long to wait for the history, in the lab's time. etcd may have no leader when the lab ends.
pub const READ_TIMEOUT: Duration = Duration::from_secs(10);

/// The content of etcd at a revision.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoreAtRevision {
    pub revision: i64,
    /// Latest revision of the store.
    pub present: i64,
    pub keys: Vec<KeyAtRevision>,
    /// Total number of keys, including those that are not listed.
    pub count: i64,
    /// Revisions at which the requested object was written since it was last created.
    pub written_at: Vec<i64>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct KeyAtRevision {
    pub key: String,
    pub create_revision: i64,
    pub mod_revision: i64,
    /// Number of writes since the key was created.
    pub version: i64,
    /// Set only if a single object was requested.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<Value>,
}

/// Reads the content of a running cluster's etcd at a revision: all keys, or the wanted one with its value. Revision
/// 0 is the latest.
pub async fn read_revision(
    cluster: &Cluster,
    revision: i64,
    wanted: Option<&ObjectOrKey>,
) -> Result<StoreAtRevision, Text> {
    let client = cluster.etcd_client(GRADER);
    let present = current_revision(&client).await.map_err(|error| error.to_string())?;
    let at = if revision == 0 { present } else { revision };
    let request = match wanted {
        None => RangeRequest { keys_only: true, limit: KEYS_MAX, ..RangeRequest::prefix("") },
        Some(ObjectOrKey::Key(key)) => RangeRequest::key(key.clone()),
        Some(wanted) => RangeRequest::prefix(wanted.prefix()),
    };
    let found =
        client.range(RangeRequest { revision: at, ..request }).await.map_err(|error| match error {
            EtcdError::FutureRevision => future_revision(present, at),
            EtcdError::Compacted => compacted(at),
            error => error.to_string().into(),
        })?;
    let mut keys: Vec<KeyAtRevision> =
        found.kvs.iter().map(|kv| Write::of(kv).as_key(wanted.is_some())).collect();
    let mut count = found.count;
    let mut written_at = Vec::new();
    if let Some(wanted) = wanted {
        keys.retain(|key| wanted.is_key(&key.key));
        count = i64::try_from(keys.len()).unwrap_or(i64::MAX);
        let key = keys.first().map_or_else(|| default_key(wanted), |first| first.key.clone());
        // After a compaction, the content is still shown, only without its earlier writes.
        let writes = read_writes(cluster, &key).await.unwrap_or_default();
        written_at.extend(writes.iter().map(|write| write.revision));
    }
    Ok(StoreAtRevision { revision: at, present, keys, count, written_at })
}

/// All writes that etcd still had when the lab ended.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoreHistory {
    /// Oldest revision that can be read.
    pub oldest: i64,
    pub present: i64,
    /// Writes by revision. The keys that existed at the oldest revision come first.
    writes: Vec<Write>,
}

/// A write to a key. Version 0 means that the key was deleted.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Write {
    key: String,
    create_revision: i64,
    mod_revision: i64,
    version: i64,
    value: String,
}

impl Write {
    fn of(kv: &KeyValue) -> Write {
        // Nearly all values are valid UTF-8, for which the strict conversion is faster.
        let text = |bytes: &[u8]| {
            String::from_utf8(bytes.to_vec()).unwrap_or_else(|_| String::from_utf8_lossy(bytes).into_owned())
        };
        Write {
            key: text(&kv.key),
            create_revision: kv.create_revision,
            mod_revision: kv.mod_revision,
            version: kv.version,
            value: text(&kv.value),
        }
    }

    fn size(&self) -> usize {
        self.key.len() + self.value.len()
    }

    fn as_key(&self, with_value: bool) -> KeyAtRevision {
        let value = || serde_json::from_str(&self.value).unwrap_or_else(|_| Value::from(self.value.clone()));
        KeyAtRevision {
            key: self.key.clone(),
            create_revision: self.create_revision,
            mod_revision: self.mod_revision,
            version: self.version,
            value: with_value.then(value),
        }
    }
}

/// Reads the history of etcd. Returns `None` if etcd does not answer in time.
pub async fn history(cluster: &Cluster) -> Option<StoreHistory> {
    history_since(cluster, 0, |_| true, READ_TIMEOUT).await
}

/// Reads the writes to some keys after a revision. Returns `None` if etcd fails or does not answer in time.
pub async fn history_since(
    cluster: &Cluster,
    revision: i64,
    is_wanted: fn(&[u8]) -> bool,
    timeout: Duration,
) -> Option<StoreHistory> {
    let client = cluster.etcd_client(GRADER);
    tokio::time::timeout(timeout, read_history(&client, revision, is_wanted)).await.ok()?.ok()
}

/// Collects writes with a watch. If `after` has been compacted, it begins with the content at the compaction.
async fn read_history(
    client: &Client,
    after: i64,
    is_wanted: fn(&[u8]) -> bool,
) -> Result<StoreHistory, EtcdError> {
    let present = current_revision(client).await?;
    let mut history = StoreHistory { oldest: 1, present, writes: Vec::new() };
    if present <= after.max(1) {
        return Ok(history);
    }
    let mut watch =
        client.watch(WatchRequest { start_revision: after + 1, ..WatchRequest::prefix("") }).await?;
    while let Some(response) = watch.next().await.transpose()? {
        if response.compact_revision > 0 {
            history.oldest = response.compact_revision;
            let request = RangeRequest { revision: history.oldest, ..RangeRequest::prefix("") };
            let kvs = client.range(request).await?.kvs;
            history.writes = kvs.iter().filter(|kv| is_wanted(&kv.key)).map(Write::of).collect();
            history.writes.sort_by_key(|write| write.mod_revision);
            let next = WatchRequest { start_revision: history.oldest + 1, ..WatchRequest::prefix("") };
            watch = client.watch(next).await?;
        }
        for event in &response.events {
            if event.kv.mod_revision <= present && is_wanted(&event.kv.key) {
                history.writes.push(match event.kind {
                    EventKind::Put => Write::of(&event.kv),
                    EventKind::Delete => Write { version: 0, ..Write::of(&event.kv) },
                });
            }
        }
        if response.events.last().map_or(history.oldest, |event| event.kv.mod_revision) >= present {
            break;
        }
    }
    history.drop_oldest();
    Ok(history)
}

impl StoreHistory {
    /// Encodes the history for a file. In JSON, every quote of the stored objects would need an escape.
    pub fn encode(&self) -> Vec<u8> {
        const NUMBERS_BYTES: usize = 16;
        let bytes: Vec<u8> =
            Vec::with_capacity(self.writes.iter().map(|write| write.size() + NUMBERS_BYTES).sum());
        postcard::serialize_with_flavor(self, bytes).expect("a history is plain data")
    }

    /// Decodes a history from a file, including the JSON of earlier releases.
    pub fn decode(bytes: &[u8]) -> std::io::Result<StoreHistory> {
        serde_json::from_slice(bytes).or_else(|_| postcard::from_bytes(bytes).map_err(std::io::Error::other))
    }

    /// Returns the revision, the key and the value of each write, in order. A deletion has no value.
    pub fn writes(&self) -> impl Iterator<Item = (i64, &str, Option<&str>)> {
        self.writes.iter().map(|write| {
            (write.mod_revision, write.key.as_str(), (write.version > 0).then_some(write.value.as_str()))
        })
    }

    /// Drops the oldest writes of a history that is too long. The state at the new oldest revision is kept.
    fn drop_oldest(&mut self) {
        let mut size: usize = self.writes.iter().map(Write::size).sum();
        let mut dropped_count = 0;
        while size > HISTORY_MAX {
            size -= self.writes[dropped_count].size();
            dropped_count += 1;
        }
        if dropped_count == 0 {
            return;
        }
        let oldest = self.writes[dropped_count - 1].mod_revision;
        let split = self.writes.partition_point(|write| write.mod_revision <= oldest);
        let kept = self.writes.split_off(split);
        let latest = std::mem::take(&mut self.writes).into_iter().map(|write| (write.key.clone(), write));
        let latest: BTreeMap<String, Write> = latest.collect();
        self.writes = latest.into_values().filter(|write| write.version > 0).chain(kept).collect();
        self.oldest = oldest;
    }

    /// Returns the content at a revision, in the same form as for a running lab. Revision 0 is the latest.
    pub fn at_revision(&self, revision: i64, wanted: Option<&ObjectOrKey>) -> Result<StoreAtRevision, Text> {
        let at = if revision == 0 { self.present } else { revision };
        if at > self.present {
            return Err(future_revision(self.present, at));
        }
        if at < self.oldest {
            return Err(compacted(at));
        }
        let mut keys_then: BTreeMap<&str, &Write> = BTreeMap::new();
        for write in self.writes.iter().filter(|write| write.mod_revision <= at) {
            match write.version {
                0 => keys_then.remove(write.key.as_str()),
                _ => keys_then.insert(&write.key, write),
            };
        }
        if let Some(wanted) = wanted {
            keys_then.retain(|key, _| wanted.is_key(key));
        }
        let mut keys: Vec<KeyAtRevision> =
            keys_then.values().map(|write| write.as_key(wanted.is_some())).collect();
        let count = i64::try_from(keys.len()).unwrap_or(i64::MAX);
        keys.truncate(usize::try_from(KEYS_MAX).unwrap_or(usize::MAX));
        let written_at = match (wanted, keys.first()) {
            (None, _) => Vec::new(),
            (Some(_), Some(first)) => self.written_at(&first.key),
            (Some(wanted), None) => self.written_at(&default_key(wanted)),
        };
        Ok(StoreAtRevision { revision: at, present: self.present, keys, count, written_at })
    }

    /// Returns the custom kinds that were ever defined, the latest first.
    pub fn custom_kinds(&self) -> Vec<StoredKind> {
        let folder = StoredKind::definitions_folder();
        let definitions = self.writes.iter().rev().filter(|write| write.key.starts_with(folder));
        definitions.filter_map(|write| StoredKind::of_definition(write.value.as_bytes())).collect()
    }

    /// Revisions at which a key was written since it was last created.
    fn written_at(&self, key: &str) -> Vec<i64> {
        let mut revisions = Vec::new();
        for write in self.writes.iter().filter(|write| write.key == key) {
            if write.version <= 1 {
                revisions.clear();
            }
            if write.version > 0 {
                revisions.push(write.mod_revision);
            }
        }
        revisions
    }
}

fn future_revision(present: i64, at: i64) -> Text {
    text!("revision {at} does not exist yet; the latest is {present}")
}

fn compacted(at: i64) -> Text {
    text!("revision {at} has been compacted and is no longer available")
}

/// The key of an object that does not exist. Namespaced objects are assumed to be in `default`.
fn default_key(wanted: &ObjectOrKey) -> String {
    match wanted {
        ObjectOrKey::Key(key) => key.clone(),
        ObjectOrKey::Object { resource, name } => {
            let namespace = labkit_notation::objects::namespace(resource, None);
            let between = if namespace.is_empty() { String::new() } else { format!("{namespace}/") };
            format!("{}{between}{name}", wanted.prefix())
        }
    }
}

/// Returns the latest revision of the store. The header of any response has it.
async fn current_revision(client: &Client) -> Result<i64, EtcdError> {
    Ok(client.range(RangeRequest::key("\0")).await?.header.revision)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(key: &str, revision: i64, version: i64) -> Write {
        let create_revision = revision - version.max(1) + 1;
        Write {
            key: key.to_owned(),
            create_revision,
            mod_revision: revision,
            version,
            value: format!("{revision}"),
        }
    }

    #[test]
    fn both_file_formats_are_read() {
        let history = StoreHistory { oldest: 1, present: 2, writes: vec![write("a", 2, 1)] };
        let released = r#"{"oldest":1,"present":2,"writes":[{"key":"a","createRevision":2,"modRevision":2,"version":1,"value":"2"}]}"#;
        assert_eq!(StoreHistory::decode(released.as_bytes()).unwrap(), history);
        assert_eq!(StoreHistory::decode(&history.encode()).unwrap(), history);
    }

    #[test]
    fn the_history_returns_the_keys_at_each_revision() {
        let writes =
            vec![write("a", 2, 1), write("a", 3, 2), write("b", 4, 1), write("a", 5, 0), write("a", 6, 1)];
        let history = StoreHistory { oldest: 1, present: 6, writes };
        let keys = |revision| {
            let past = history.at_revision(revision, None).unwrap();
            past.keys.into_iter().map(|key| key.key).collect::<String>()
        };
        assert_eq!([1, 2, 3, 4, 5, 6, 0].map(keys), ["", "a", "a", "ab", "b", "ab", "ab"]);
        let a = ObjectOrKey::Key("a".to_owned());
        let then = history.at_revision(3, Some(&a)).unwrap();
        assert_eq!((then.keys[0].version, &then.keys[0].value), (2, &Some(Value::from(3))));
        assert_eq!(then.written_at, [6], "the key was deleted and created again");
        assert!(history.at_revision(7, None).unwrap_err().en.contains("the latest is 6"));
        assert!(
            StoreHistory { oldest: 3, ..history }.at_revision(2, None).unwrap_err().en.contains("compacted")
        );
    }
}
