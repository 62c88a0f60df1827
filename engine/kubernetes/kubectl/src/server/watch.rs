//! The events of a watch, and the states of one object over time.

use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt;
use futures::stream::BoxStream;
use labkit_api::json::Json;
use labkit_api::{Resource, Status};
use serde_json::Value;

use super::request::Request;
use super::response;
use crate::context::Kubectl;
use crate::error::{Error, Result, error};

/// How long an [`Observer`] waits before it connects again.
const RECONNECT_DELAY: Duration = Duration::from_secs(1);

pub(crate) struct WatchEvent {
    /// `ADDED`, `MODIFIED`, `DELETED` or `BOOKMARK`.
    pub kind: String,
    pub object: Value,
}

/// The response to one watch request.
pub(crate) struct Watch {
    chunks: BoxStream<'static, Bytes>,
    buffer: Vec<u8>,
}

impl Watch {
    pub(super) fn new(chunks: BoxStream<'static, Bytes>) -> Watch {
        Watch { chunks, buffer: Vec::new() }
    }

    /// Returns the next event, or `None` when the server ends the watch. An `ERROR` event is an `Err`. No event is lost
    /// if the future is dropped.
    pub async fn next(&mut self) -> Result<Option<WatchEvent>> {
        let mut searched = 0;
        let end = loop {
            if let Some(end) = self.buffer[searched..].iter().position(|byte| *byte == b'\n') {
                break searched + end;
            }
            searched = self.buffer.len();
            let Some(chunk) = self.chunks.next().await else { return Ok(None) };
            self.buffer.extend_from_slice(&chunk);
        };
        let mut event = response::parse(self.buffer.drain(..=end).as_slice())?;
        let (kind, object) = (event["type"].text().to_owned(), event.remove("object").unwrap_or_default());
        if kind == "ERROR" {
            let status = serde_json::from_value::<Status>(object);
            return Err(status.map_or_else(|cause| error!("{cause}"), Error::from));
        }
        Ok(Some(WatchEvent { kind, object }))
    }
}

/// Follows one object with a list and a watch. Like an informer, it continues after a restart of the server.
pub(crate) struct Observer<'a> {
    kubectl: &'a Kubectl,
    request: Request<'a>,
    /// The resource version of the last state. It is empty until the object has been listed.
    version: String,
    watch: Option<Watch>,
}

impl Kubectl {
    pub fn observe(&self, resource: &Resource, namespace: &str, name: &str) -> Observer<'_> {
        let request = self.get(resource.path(namespace, None));
        let request = request.param("fieldSelector", format!("metadata.name={name}"));
        Observer { kubectl: self, request, version: String::new(), watch: None }
    }
}

impl Observer<'_> {
    /// Returns the current state on the first call, and then waits for each change. `None` means that the object does
    /// not exist.
    pub async fn next(&mut self) -> Result<Option<Value>> {
        loop {
            let state = if self.version.is_empty() { self.list().await } else { self.change().await };
            match state {
                Err(Error::Connection { .. }) => self.kubectl.host.sleep(RECONNECT_DELAY).await,
                Err(error) if error.status().is_some_and(Status::is_expired) => self.version.clear(),
                state => return state,
            }
            self.watch = None;
        }
    }

    async fn list(&mut self) -> Result<Option<Value>> {
        let page = self.request.clone().param("resourceVersion", 0).pages(500).await?.swap_remove(0);
        self.version = page["metadata"]["resourceVersion"].text().to_owned();
        Ok(response::into_items(page).pop())
    }

    async fn change(&mut self) -> Result<Option<Value>> {
        loop {
            let watch = match &mut self.watch {
                Some(watch) => watch,
                none => {
                    let request = self.request.clone().param("allowWatchBookmarks", true);
                    none.insert(request.param("resourceVersion", &self.version).watch().await?)
                }
            };
            if let Some(WatchEvent { kind, object }) = watch.next().await? {
                self.version = object["metadata"]["resourceVersion"].text().to_owned();
                if kind == "BOOKMARK" {
                    continue;
                }
                return Ok((kind != "DELETED").then_some(object));
            }
            self.watch = None;
            self.kubectl.host.sleep(RECONNECT_DELAY).await;
        }
    }
}
