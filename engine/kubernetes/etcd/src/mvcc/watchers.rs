//! Delivers changes to watches. Counterpart of `watchable_store.go`. A watch that starts in the past receives all past
//! events when it is created, so there is no group of unsynced watchers.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use tokio::sync::mpsc::UnboundedSender;

use super::range::Keys;
use super::store::{Change, Store};
use super::watch_index::WatchIndex;
use crate::api::{Event, EventKind, KeyValue, ResponseHeader, WatchFilter, WatchRequest, WatchResponse};

/// Id of a watch within its member. The client uses another id for the same watch.
pub(crate) type WatchId = u64;

/// Receives the events of all watches on one stream.
pub(crate) trait Listener: Debug + Send + Sync {
    /// Delivers the events of one watch, if there is room in the buffer.
    fn send_events(&self, header: ResponseHeader, watch_id: i64, batch: &EventBatch) -> Delivery;

    /// Delivers a response without events, even if the buffer is full.
    fn send_response(&self, response: WatchResponse);
}

/// Result of delivering events to a listener.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Delivery {
    Accepted,
    /// The client reads too slowly. The watch is canceled here; the listener creates it again later, from where it
    /// stopped.
    Full,
    Closed,
}

/// Events of one revision or of an installed snapshot. All watches that select the same events share them.
#[derive(Debug)]
pub(crate) struct EventBatch {
    pub events: Vec<Event>,
    /// The events in wire format, encoded when a listener first needs them.
    #[cfg_attr(not(feature = "grpc"), expect(dead_code, reason = "without it there is no wire"))]
    pub encoded: OnceLock<Bytes>,
    /// The whole message for one watch id. Many streams use the same id for their watch.
    #[cfg_attr(not(feature = "grpc"), expect(dead_code, reason = "without it there is no wire"))]
    pub message: OnceLock<(i64, Bytes)>,
}

impl From<Vec<Event>> for EventBatch {
    fn from(events: Vec<Event>) -> EventBatch {
        EventBatch { events, encoded: OnceLock::new(), message: OnceLock::new() }
    }
}

impl Listener for UnboundedSender<WatchResponse> {
    fn send_events(&self, header: ResponseHeader, watch_id: i64, batch: &EventBatch) -> Delivery {
        let events = batch.events.clone();
        match self.send(WatchResponse { header, watch_id, events, ..WatchResponse::default() }) {
            Ok(()) => Delivery::Accepted,
            Err(_) => Delivery::Closed,
        }
    }

    fn send_response(&self, response: WatchResponse) {
        // The next event detects a closed receiver.
        let _ = self.send(response);
    }
}

#[derive(Debug)]
struct Watch {
    keys: Keys,
    /// First revision that the watch reports.
    start_revision: i64,
    prev_kv: bool,
    progress_notify: bool,
    filters: Vec<WatchFilter>,
    /// Whether no event was sent since the last progress notification.
    quiet: bool,
    watch_id: i64,
    /// All watches of a stream share their listener, so that responses keep the store's order.
    listener: Arc<dyn Listener>,
}

#[derive(Debug, Default)]
pub(crate) struct Watchers {
    last_id: WatchId,
    watches: BTreeMap<WatchId, Watch>,
    index: WatchIndex,
}

impl Watchers {
    #[cfg(feature = "grpc")]
    pub fn count(&self) -> usize {
        self.watches.len()
    }

    /// Creates a watch and delivers the past events that it asks for. If `new`, a `created` response comes first.
    /// Returns `None` if the listener has no room for these events. Also returns `None` if they were compacted, in
    /// which case the listener gets a `canceled` response.
    pub fn create(
        &mut self,
        store: &Store,
        watch_id: i64,
        request: WatchRequest,
        header: ResponseHeader,
        listener: Arc<dyn Listener>,
        new: bool,
    ) -> Option<WatchId> {
        let response = WatchResponse { header, watch_id, ..WatchResponse::default() };
        let start_revision =
            if request.start_revision > 0 { request.start_revision } else { store.revision() + 1 };
        if new {
            listener.send_response(WatchResponse { created: true, ..response.clone() });
        }
        if start_revision < store.compact_revision() {
            let compact_revision = store.compact_revision();
            listener.send_response(WatchResponse { compact_revision, canceled: true, ..response });
            return None;
        }
        // As in upstream, an empty key means the smallest key.
        let key = if request.key.is_empty() { Bytes::from_static(b"\0") } else { request.key };
        let watch = Watch {
            keys: Keys::new(&key, &request.range_end),
            start_revision,
            prev_kv: request.prev_kv,
            progress_notify: request.progress_notify,
            filters: request.filters,
            quiet: true,
            watch_id,
            listener,
        };
        if watch.replay(store, header) != Delivery::Accepted {
            return None;
        }
        self.last_id += 1;
        let id = self.last_id;
        self.index.insert(id, &watch.keys);
        self.watches.insert(id, watch);
        Some(id)
    }

    pub fn cancel(&mut self, id: WatchId) {
        if let Some(watch) = self.watches.remove(&id) {
            self.index.remove(id, &watch.keys);
        }
    }

    /// Delivers the changes since a revision to the watches, in the order in which these were created.
    pub fn notify(&mut self, store: &Store, revision: i64, header: ResponseHeader) {
        if self.watches.is_empty() {
            return;
        }
        let changes: Vec<&Change> = store.changes_since(revision).collect();
        let mut matches: Vec<(WatchId, usize)> = Vec::new();
        for (place, change) in changes.iter().enumerate() {
            self.index.find(&change.kv.key, |id| matches.push((id, place)));
        }
        matches.sort_unstable();
        // Most watches see the same events as the previous one, so the batch is shared. There is one batch with
        // previous values and one without.
        let mut shared: [Option<(Vec<usize>, EventBatch)>; 2] = [None, None];
        for of_one in matches.chunk_by(|(a, _), (b, _)| a == b) {
            let id = of_one[0].0;
            let Some(watch) = self.watches.get_mut(&id) else { continue };
            let places =
                of_one.iter().map(|(_, place)| *place).filter(|place| watch.selects(changes[*place]));
            let shared = &mut shared[usize::from(watch.prev_kv)];
            let batch = match shared {
                Some((same, batch)) if places.clone().eq(same.iter().copied()) => batch,
                _ => {
                    let events = places.clone().map(|place| watch.event(store, changes[place]));
                    &shared.insert((places.clone().collect(), EventBatch::from(events.collect::<Vec<_>>()))).1
                }
            };
            if batch.events.is_empty() {
                continue;
            }
            watch.quiet = false;
            if watch.listener.send_events(header, watch.watch_id, batch) != Delivery::Accepted {
                self.cancel(id);
            }
        }
    }

    /// Delivers the changes that an installed snapshot contains, from revision `from` on.
    pub fn notify_snapshot(&mut self, store: &Store, from: i64, header: ResponseHeader) {
        if from >= store.compact_revision() {
            return self.notify(store, from, header);
        }
        let compact_revision = store.compact_revision();
        self.index = WatchIndex::default();
        for watch in std::mem::take(&mut self.watches).into_values() {
            let response = watch.response(header);
            watch.listener.send_response(WatchResponse { compact_revision, canceled: true, ..response });
        }
    }

    /// Sends a progress notification to every watch that asked for it and had no events since the last round.
    pub fn notify_progress(&mut self, header: ResponseHeader) {
        for watch in self.watches.values_mut() {
            if std::mem::replace(&mut watch.quiet, true) && watch.progress_notify {
                watch.listener.send_response(watch.response(header));
            }
        }
    }
}

impl Watch {
    fn response(&self, header: ResponseHeader) -> WatchResponse {
        WatchResponse { header, watch_id: self.watch_id, ..WatchResponse::default() }
    }

    /// Delivers past events until the listener is full.
    fn replay(&self, store: &Store, header: ResponseHeader) -> Delivery {
        let changes = store.changes_since(self.start_revision);
        let changes = changes.filter(|change| self.keys.contains(&change.kv.key) && self.selects(change));
        let changes: Vec<&Change> = changes.collect();
        for of_one in changes.chunk_by(|a, b| a.revision.main == b.revision.main) {
            let events: Vec<Event> = of_one.iter().map(|change| self.event(store, change)).collect();
            match self.listener.send_events(header, self.watch_id, &EventBatch::from(events)) {
                Delivery::Accepted => {}
                delivery => return delivery,
            }
        }
        Delivery::Accepted
    }

    /// Whether the watch reports this change of one of its keys.
    fn selects(&self, change: &Change) -> bool {
        let filter = match change.kind {
            EventKind::Put => WatchFilter::NoPut,
            EventKind::Delete => WatchFilter::NoDelete,
        };
        change.revision.main >= self.start_revision && !self.filters.contains(&filter)
    }

    fn event(&self, store: &Store, change: &Change) -> Event {
        let prev_kv =
            self.prev_kv.then(|| store.key_at(&change.kv.key, change.revision.main - 1)).flatten().cloned();
        Event { kind: change.kind, kv: KeyValue::clone(&change.kv), prev_kv, cause: change.cause }
    }
}
