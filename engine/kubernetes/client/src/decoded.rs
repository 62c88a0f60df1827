//! Remembers the objects that informers decoded last. Controller manager, scheduler and kubelet receive the same watch
//! event: the first informer decodes it, and the others share the object.

use std::any::{Any, TypeId};
use std::cell::RefCell;
use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use labkit_sim::LookupMap;

use crate::client::Error;

/// An object of any type.
pub(crate) type AnyObject = dyn Any + Send + Sync;

/// Number of objects that are remembered. An informer that lags further behind the others decodes its own.
const OBJECTS_MAX: usize = 512;

thread_local! {
    static DECODED: RefCell<Decoded> = RefCell::default();
}

/// Revision and type of an object.
type Key = (u64, TypeId);

#[derive(Default)]
struct Decoded {
    /// The JSON is compared, too, because two worlds have the same revisions.
    objects: LookupMap<Key, (Bytes, Arc<AnyObject>)>,
    /// Oldest first.
    keys: VecDeque<Key>,
}

/// Decodes objects of one type.
#[derive(Clone, Copy)]
pub(crate) struct Decoder {
    pub type_id: TypeId,
    pub decode: fn(&[u8]) -> Result<Arc<AnyObject>, Error>,
    pub uid: fn(&AnyObject) -> Option<&str>,
}

impl Decoder {
    /// Returns the object of a watch event, which another informer may have decoded already.
    pub fn shared(&self, revision: u64, json: Bytes) -> Result<Arc<AnyObject>, Error> {
        DECODED.with_borrow_mut(|Decoded { objects, keys }| {
            let key = (revision, self.type_id);
            if let Some((_, object)) = objects.get(&key).filter(|(known, _)| *known == json) {
                return Ok(object.clone());
            }
            let object = (self.decode)(&json)?;
            objects.insert(key, (json, object.clone()));
            keys.push_back(key);
            if keys.len() > OBJECTS_MAX {
                objects.swap_remove(&keys.pop_front().expect("it is not empty"));
            }
            Ok(object)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_json_is_decoded_once() {
        let decoder = Decoder {
            type_id: TypeId::of::<Vec<u8>>(),
            decode: |json| Ok(Arc::new(json.to_vec())),
            uid: |_| None,
        };
        let object = |revision, json: &'static str| decoder.shared(revision, json.into()).unwrap();
        let first = object(7, "a");
        assert!(Arc::ptr_eq(&first, &object(7, "a")));
        assert_eq!(object(7, "b").downcast_ref(), Some(&b"b".to_vec()), "the same revision in another world");
        (8..2000).for_each(|revision| drop(object(revision, "c")));
        assert_eq!(DECODED.with_borrow(|decoded| decoded.objects.len()), OBJECTS_MAX);
    }
}
