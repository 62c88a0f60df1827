//! Range reads. Counterpart of `applierV3backend.Range` and of the store's `rangeKeys`.

use std::cmp::Ordering;
use std::ops::Bound;

use bytes::Bytes;

use crate::api::{KeyValue, RangeRequest, SortOrder, SortTarget};

/// Lower and upper bound for an ordered map.
pub(crate) type Bounds<'a> = (Bound<&'a [u8]>, Bound<&'a [u8]>);

/// Keys that a `key` and a `range_end` select.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Keys {
    One(Bytes),
    Between(Bytes, Bytes),
    From(Bytes),
}

impl Keys {
    pub fn new(key: &Bytes, range_end: &Bytes) -> Keys {
        match range_end.as_ref() {
            b"" => Keys::One(key.clone()),
            b"\0" => Keys::From(key.clone()),
            _ => Keys::Between(key.clone(), range_end.clone()),
        }
    }

    pub fn contains(&self, key: &[u8]) -> bool {
        match self {
            Keys::One(one) => one == key,
            Keys::Between(from, to) => key >= &from[..] && key < &to[..],
            Keys::From(from) => key >= &from[..],
        }
    }

    /// Returns the bounds for an ordered map, or `None` if the range is empty.
    pub fn bounds(&self) -> Option<Bounds<'_>> {
        match self {
            Keys::One(one) => Some((Bound::Included(one), Bound::Included(one))),
            Keys::Between(from, to) => (from < to).then_some((Bound::Included(from), Bound::Excluded(to))),
            Keys::From(from) => Some((Bound::Included(from), Bound::Unbounded)),
        }
    }
}

/// Result of a range read: at most `limit` of the `count` keys in the range.
#[derive(Debug, Default)]
pub(crate) struct RangeResult {
    pub kvs: Vec<KeyValue>,
    pub count: i64,
    pub more: bool,
}

/// Applies the filters, order and limit of the request to `live`, the keys of the range in order.
pub(crate) fn select<'a>(request: &RangeRequest, live: impl Iterator<Item = &'a KeyValue>) -> RangeResult {
    let limit = usize::try_from(request.limit).unwrap_or(0);
    let whole = limit == 0 || request.sort_order != SortOrder::None || has_filters(request);
    let mut found = RangeResult::default();
    for kv in live {
        found.count += 1;
        if !request.count_only && (whole || found.kvs.len() <= limit) {
            found.kvs.push(kv.clone());
        }
    }
    if has_filters(request) {
        found.kvs.retain(|kv| matches_filters(request, kv));
    }
    sort(request, &mut found.kvs);
    if limit > 0 && found.kvs.len() > limit {
        found.kvs.truncate(limit);
        found.more = true;
    }
    if request.keys_only {
        for kv in &mut found.kvs {
            kv.value = Bytes::new();
        }
    }
    found
}

fn has_filters(request: &RangeRequest) -> bool {
    [
        request.min_mod_revision,
        request.max_mod_revision,
        request.min_create_revision,
        request.max_create_revision,
    ]
    .iter()
    .any(|bound| *bound != 0)
}

fn matches_filters(request: &RangeRequest, kv: &KeyValue) -> bool {
    let within =
        |revision: i64, min: i64, max: i64| (min == 0 || revision >= min) && (max == 0 || revision <= max);
    within(kv.mod_revision, request.min_mod_revision, request.max_mod_revision)
        && within(kv.create_revision, request.min_create_revision, request.max_create_revision)
}

fn sort(request: &RangeRequest, kvs: &mut [KeyValue]) {
    // The keys are already in ascending order. Without a sort order, any other target sorts in ascending order.
    let order: fn(&KeyValue, &KeyValue) -> Ordering = match request.sort_target {
        SortTarget::Key if request.sort_order != SortOrder::Descend => return,
        SortTarget::Key => |a, b| a.key.cmp(&b.key),
        SortTarget::Version => |a, b| a.version.cmp(&b.version),
        SortTarget::Create => |a, b| a.create_revision.cmp(&b.create_revision),
        SortTarget::Mod => |a, b| a.mod_revision.cmp(&b.mod_revision),
        SortTarget::Value => |a, b| a.value.cmp(&b.value),
    };
    match request.sort_order {
        SortOrder::Descend => kvs.sort_by(|a, b| order(b, a)),
        SortOrder::None | SortOrder::Ascend => kvs.sort_by(order),
    }
}
