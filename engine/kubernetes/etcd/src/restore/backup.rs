//! Reads a snapshot file: a bbolt file whose buckets contain the keys and leases of a store. `crate::backend` writes
//! such files.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use sha2::{Digest, Sha256};

use crate::api::{EventKind, KeyValue};
use crate::lease::Lessor;
use crate::mvcc::Store;
use crate::mvcc::history::Revision;
use crate::mvcc::store::{Change, Dump};

const PAGE_HEADER_BYTES: usize = 16;
const ELEMENT_BYTES: usize = 16;
/// Size of a meta page's fields and their checksum.
const META_BYTES: usize = 64;
const HASH_BYTES: usize = 32;
const LEAF: u16 = 0x02;
/// Maximum depth of a tree.
const DEPTH_MAX: usize = 16;

const UNREADABLE: &str = "snapshot file is corrupt";
const WITH_AUTHENTICATION: &str = "authentication is enabled in the snapshot, and its passwords cannot be converted: \
                                   save it again after `etcdctl auth disable`";

/// Reads the store from a snapshot file. `lease_ttl_min` is the minimum TTL of later leases, in seconds.
pub(crate) fn read(file: &[u8], lease_ttl_min: i64, skip_hash_check: bool) -> Result<Dump, String> {
    let (pages, hash) = file.split_last_chunk::<HASH_BYTES>().ok_or(UNREADABLE)?;
    let computed = Sha256::digest(pages);
    if !skip_hash_check && computed[..] != hash[..] {
        return Err(format!("expected sha256 {hash:?}, got {:?}", &computed[..]));
    }
    read_pages(pages, lease_ttl_min)
}

/// The figures that `etcdctl snapshot status` prints.
#[derive(Debug, Default)]
pub(crate) struct Summary {
    /// Checksum of the names, keys and values of all buckets.
    pub hash: u32,
    pub revision: i64,
    /// Number of keys in all buckets.
    pub keys: usize,
    pub bytes: i64,
}

pub(crate) fn summary(file: &[u8]) -> Result<Summary, &'static str> {
    let file = File::open(file).ok_or(UNREADABLE)?;
    let bytes = file.page_count.saturating_mul(file.page_bytes as u64).cast_signed();
    let mut summary = Summary { bytes, ..Summary::default() };
    for (name, bucket) in file.root().ok_or(UNREADABLE)? {
        summary.hash = crc32c::crc32c_append(summary.hash, name);
        for (key, value) in file.items(bucket).ok_or(UNREADABLE)? {
            summary.hash = crc32c::crc32c_append(crc32c::crc32c_append(summary.hash, key), value);
            summary.keys += 1;
            if name == b"key" {
                summary.revision = i64_at(key, 0).ok_or(UNREADABLE)?;
            }
        }
    }
    Ok(summary)
}

/// Reads the store from etcd's bbolt file.
pub(super) fn read_pages(pages: &[u8], lease_ttl_min: i64) -> Result<Dump, String> {
    let file = File::open(pages).ok_or(UNREADABLE)?;
    let buckets: BTreeMap<&[u8], &[u8]> = file.root().ok_or(UNREADABLE)?.into_iter().collect();
    let bucket =
        |name: &str| buckets.get(name.as_bytes()).map_or(Some(Vec::new()), |value| file.items(value));
    let auth = bucket("auth").ok_or(UNREADABLE)?;
    if auth.iter().any(|(key, value)| *key == b"authEnabled" && *value == [1]) {
        return Err(WITH_AUTHENTICATION.to_owned());
    }
    store(bucket, lease_ttl_min).ok_or_else(|| UNREADABLE.to_owned())
}

fn store<'a>(bucket: impl Fn(&str) -> Option<Items<'a>>, lease_ttl_min: i64) -> Option<Dump> {
    let mut leases = Lessor::new(lease_ttl_min);
    for (id, value) in bucket("lease")? {
        let id = i64::from_be_bytes(id.try_into().ok()?);
        leases.grant(id, Message::of(value)?.number(2)).ok()?;
    }
    let mut changes = Vec::new();
    // Current lease of each key.
    let mut held = BTreeMap::new();
    for (key, value) in bucket("key")? {
        let change = change(key, value)?;
        held.insert(change.kv.key.clone(), change.kv.lease);
        changes.push(change);
    }
    held.iter().filter(|(_, lease)| **lease != 0).for_each(|(key, lease)| leases.attach(*lease, key));
    let meta = bucket("meta")?;
    let revision = |name: &[u8]| match meta.iter().find(|(key, _)| *key == name) {
        Some((_, at)) => i64_at(at, 0),
        None => Some(-1),
    };
    let (finished, scheduled) = (revision(b"finishedCompactRev")?, revision(b"scheduledCompactRev")?);
    let dump = Dump::from_backup(changes, finished, leases);
    if !dump.is_valid() || scheduled <= finished {
        return Some(dump).filter(Dump::is_valid);
    }
    // Like upstream at its start, complete a compaction that was started.
    let mut store = Store::restore(dump);
    store.compact(scheduled).ok()?;
    Some(store.dump())
}

/// Decodes a change. The bucket's key is `revision _ position [t]`, where `t` marks a deletion.
fn change(key: &[u8], value: &[u8]) -> Option<Change> {
    let message = Message::of(value)?;
    let kind = if key.last() == Some(&b't') && key.len() == 18 { EventKind::Delete } else { EventKind::Put };
    let (main, sub) = (i64_at(key, 0)?, i64_at(key, 9)?);
    let kv = KeyValue {
        key: message.bytes(1),
        create_revision: message.number(2),
        mod_revision: if kind == EventKind::Delete { main } else { message.number(3) },
        version: message.number(4),
        value: message.bytes(5),
        lease: message.number(6),
    };
    Some(Change { revision: Revision { main, sub }, kind, kv: Arc::new(kv), cause: None })
}

fn array_at<const N: usize>(bytes: &[u8], at: usize) -> Option<[u8; N]> {
    bytes.get(at..)?.first_chunk().copied()
}

fn u64_at(bytes: &[u8], at: usize) -> Option<u64> {
    array_at(bytes, at).map(u64::from_le_bytes)
}

fn i64_at(bytes: &[u8], at: usize) -> Option<i64> {
    array_at(bytes, at).map(i64::from_be_bytes)
}

fn length_at(bytes: &[u8], at: usize) -> Option<usize> {
    usize::try_from(u32::from_le_bytes(array_at(bytes, at)?)).ok()
}

type Items<'a> = Vec<(&'a [u8], &'a [u8])>;

/// A bbolt file.
struct File<'a> {
    pages: &'a [u8],
    page_bytes: usize,
    page_count: u64,
    /// Page number of the root bucket.
    root: u64,
    /// Number of pages that may still be read. In a valid file, no page is reached twice.
    unread: Cell<usize>,
}

impl<'a> File<'a> {
    /// Uses the newer of the two valid meta pages. One of them may be incomplete.
    fn open(pages: &'a [u8]) -> Option<File<'a>> {
        let page_bytes = length_at(pages, PAGE_HEADER_BYTES + 8).filter(|bytes| *bytes > 0)?;
        let meta = |at: usize| {
            let meta = pages.get(at + PAGE_HEADER_BYTES..)?.first_chunk::<META_BYTES>()?;
            let (fields, checksum) = meta.split_last_chunk::<8>()?;
            let is_whole = labkit_sim::seed::fnv1a(fields) == u64::from_le_bytes(*checksum);
            is_whole.then_some((u64_at(meta, 48)?, u64_at(meta, 16)?, u64_at(meta, 40)?))
        };
        let (_, root, page_count) = [0, page_bytes].into_iter().filter_map(meta).max()?;
        Some(File { pages, page_bytes, page_count, root, unread: Cell::new(pages.len() / page_bytes) })
    }

    /// Returns the buckets by name.
    fn root(&self) -> Option<Items<'a>> {
        self.tree(self.root, DEPTH_MAX)
    }

    /// Returns the items of a bucket. The bucket's value starts with the root page of its tree, or with 0 if its only
    /// page follows inline.
    fn items(&self, bucket: &'a [u8]) -> Option<Items<'a>> {
        match u64_at(bucket, 0)? {
            0 => leaf(bucket.get(16..)?),
            root => self.tree(root, DEPTH_MAX),
        }
    }

    fn tree(&self, page: u64, depth: usize) -> Option<Items<'a>> {
        self.unread.set(self.unread.get().checked_sub(1)?);
        let bytes = self.pages.get(usize::try_from(page).ok()?.checked_mul(self.page_bytes)?..)?;
        let flags = u16::from_le_bytes(array_at(bytes, 8)?);
        if flags == LEAF {
            return leaf(bytes);
        }
        let mut items = Vec::new();
        for at in 0..usize::from(u16::from_le_bytes(array_at(bytes, 10)?)) {
            let child = u64_at(bytes, PAGE_HEADER_BYTES + at * ELEMENT_BYTES + 8)?;
            items.extend(self.tree(child, depth.checked_sub(1)?)?);
        }
        Some(items)
    }
}

fn leaf(page: &[u8]) -> Option<Items<'_>> {
    let count = usize::from(u16::from_le_bytes(array_at(page, 10)?));
    let item = |index: usize| {
        let element = page.get(PAGE_HEADER_BYTES + index * ELEMENT_BYTES..)?;
        let (from, key, value) = (length_at(element, 4)?, length_at(element, 8)?, length_at(element, 12)?);
        element.get(from..)?.get(..key + value)?.split_at_checked(key)
    };
    (0..count).map(item).collect()
}

/// Fields of a protobuf message that contains only numbers and bytes.
pub(super) struct Message<'a>(BTreeMap<u64, Field<'a>>);

#[derive(Clone, Copy)]
enum Field<'a> {
    Number(u64),
    Bytes(&'a [u8]),
}

impl<'a> Message<'a> {
    pub fn of(mut rest: &'a [u8]) -> Option<Message<'a>> {
        let mut fields = BTreeMap::new();
        while !rest.is_empty() {
            let tag = varint(&mut rest)?;
            let number = varint(&mut rest)?;
            let field = match tag & 7 {
                0 => Field::Number(number),
                2 => {
                    let (bytes, after) = rest.split_at_checked(usize::try_from(number).ok()?)?;
                    rest = after;
                    Field::Bytes(bytes)
                }
                _ => return None,
            };
            fields.insert(tag >> 3, field);
        }
        Some(Message(fields))
    }

    pub fn number(&self, field: u64) -> i64 {
        match self.0.get(&field) {
            Some(Field::Number(number)) => number.cast_signed(),
            _ => 0,
        }
    }

    pub fn bytes(&self, field: u64) -> Bytes {
        match self.0.get(&field) {
            Some(Field::Bytes(bytes)) => Bytes::copy_from_slice(bytes),
            _ => Bytes::new(),
        }
    }
}

fn varint(rest: &mut &[u8]) -> Option<u64> {
    let mut value = 0;
    for shift in (0..64).step_by(7) {
        let (byte, after) = rest.split_first()?;
        *rest = after;
        value |= u64::from(byte & 0x7f) << shift;
        if byte & 0x80 == 0 {
            return Some(value);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{DeleteRangeRequest, PutRequest};

    #[test]
    fn a_store_can_be_restored_from_its_snapshot() {
        let mut store = Store::new(2);
        store.leases.grant(7, 60).unwrap();
        for n in 0..500 {
            let mut write = store.write(None);
            let lease = if n == 3 { 7 } else { 0 };
            let put = PutRequest { lease, ..PutRequest::new(format!("key{n:03}"), vec![b'v'; n * 7]) };
            write.put_request(put).unwrap();
            write.end();
        }
        let mut write = store.write(None);
        write.delete_request(DeleteRangeRequest::key("key001"));
        write.end();
        store.compact(5).unwrap();
        let file = crate::backend::snapshot(&store, 9);
        let read = Store::restore(read(&file, 2, false).unwrap());
        assert_eq!((read.revision(), read.compact_revision()), (store.revision(), store.compact_revision()));
        assert_eq!(read.versions(), store.versions());
        assert_eq!(read.leases.get(7).unwrap().keys, store.leases.get(7).unwrap().keys);
        let mut spoilt = file.to_vec();
        spoilt[5000] ^= 1;
        assert!(super::read(&spoilt, 2, false).err().unwrap().starts_with("expected sha256"));
        assert!(super::read(b"short", 2, true).is_err());
    }
}
