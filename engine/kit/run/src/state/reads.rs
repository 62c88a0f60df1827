//! Reads objects for checks and conditions. They are evaluated after every change in the cluster, and most changes, such
//! as the renewal of a lease, do not affect their objects. A response is therefore decoded only if it differs from the
//! previous one.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_notation::objects::{ObjectRef, Response};
use labkit_text::Text;
use parking_lot::Mutex;
use serde_json::Value;

use super::Run;

/// Maximum number of remembered reads. The conditions in a submission can refer to any number of objects.
const READS_MAX: usize = 64;

/// The last read of each reference.
#[derive(Debug, Default)]
pub(super) struct Reads(Mutex<BTreeMap<ObjectRef, Read>>);

#[derive(Debug)]
struct Read {
    response: Response,
    /// The number of removed Events that had been collected.
    removed_count: u64,
    value: Arc<Value>,
}

impl Run {
    /// Returns the named object or null, or an array of the selected objects. Events that the cluster has removed are
    /// included.
    pub async fn read(&self, wanted: &ObjectRef) -> Result<Arc<Value>, Text> {
        let response = wanted.request(&self.grader()?).await?;
        let removed_count = if wanted.is_event() { self.removed_events.count() } else { 0 };
        let mut reads = self.reads.0.lock();
        if let Some(last) = reads.get(wanted)
            && last.removed_count == removed_count
            && last.response.has_same_objects(&response)
        {
            return Ok(last.value.clone());
        }
        let present = response.decode().map_err(|error| error.to_string())?;
        let value = Arc::new(self.removed_events.added_to(present, wanted));
        if reads.len() == READS_MAX {
            reads.clear();
        }
        reads.insert(wanted.clone(), Read { response, removed_count, value: value.clone() });
        Ok(value)
    }
}

/// Returns the objects in a result of [`Run::read`].
pub fn objects_of(read: &Value) -> &[Value] {
    match read {
        Value::Null => &[],
        Value::Array(objects) => objects,
        object => std::slice::from_ref(object),
    }
}
