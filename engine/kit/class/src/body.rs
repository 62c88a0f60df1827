//! The limits of bodies. Large ones share a budget, so that they can neither fill the memory nor delay usual ones.

use std::pin::pin;
use std::time::Duration;

use bytes::{Buf, BufMut, Bytes};
use futures::{Stream, StreamExt};
use labkit_text::text;
use serde::de::DeserializeOwned;
use tokio::sync::{Semaphore, SemaphorePermit};
use warp::http::StatusCode;

use crate::refusal::Refusal;

/// Maximum size of a request, in bytes. One with records can be as large as the work.
pub(crate) const REQUEST_BYTES_MAX: usize = 4 << 20;
/// A body up to this size needs no share of a budget.
const BYTES_USUAL: usize = 64 << 10;
const BUDGET_BYTES: usize = 32 << 20;
/// The time in which each [`REQUEST_BYTES_MAX`] of a body must arrive.
const TIMEOUT: Duration = Duration::from_secs(30);

static REQUESTS: Semaphore = Semaphore::const_new(BUDGET_BYTES);
static REPLIES: Semaphore = Semaphore::const_new(BUDGET_BYTES);

/// The bytes of a request or a reply. A large one holds a share of the budget until it is dropped.
#[derive(Default)]
pub(crate) struct Body {
    bytes: Vec<u8>,
    share: Option<SemaphorePermit<'static>>,
}

impl Body {
    /// Reads a request. `length` is the size that its header announces.
    pub async fn read(
        chunks: impl Stream<Item = Result<impl Buf, warp::Error>>,
        length: Option<usize>,
        bytes_max: usize,
    ) -> Result<Body, Refusal> {
        let length = length.unwrap_or(bytes_max);
        if length > bytes_max {
            return Err(too_large(bytes_max));
        }
        let timeout = TIMEOUT * length.div_ceil(REQUEST_BYTES_MAX).max(1) as u32;
        tokio::time::timeout(timeout, Body::collect(chunks, length)).await.map_err(|_| {
            Refusal::new(StatusCode::REQUEST_TIMEOUT, text!("The request took too long to arrive."))
        })?
    }

    async fn collect(
        chunks: impl Stream<Item = Result<impl Buf, warp::Error>>,
        bytes_max: usize,
    ) -> Result<Body, Refusal> {
        let mut chunks = pin!(chunks);
        let mut body = Body::default();
        while let Some(chunk) = chunks.next().await {
            body.bytes.put(chunk.map_err(|_| Refusal::invalid(text!("The request is incomplete.")))?);
            if body.bytes.len() > bytes_max {
                return Err(too_large(bytes_max));
            }
            if body.bytes.len() > BYTES_USUAL && body.share.is_none() {
                body.share = share_of(&REQUESTS, bytes_max);
                if body.share.is_none() {
                    drop(body);
                    // A client reads the refusal only once it has sent everything.
                    while let Some(Ok(_)) = chunks.next().await {}
                    return Err(Refusal::busy());
                }
                body.bytes.reserve_exact(bytes_max - body.bytes.len());
            }
        }
        Ok(body)
    }

    /// Counts a reply against the budget until it has been sent.
    pub fn reply(text: String) -> Result<Bytes, Refusal> {
        let mut body = Body { bytes: text.into_bytes(), share: None };
        if body.bytes.len() > BYTES_USUAL {
            body.share = Some(share_of(&REPLIES, body.bytes.len()).ok_or_else(Refusal::busy)?);
        }
        Ok(Bytes::from_owner(body))
    }
}

impl AsRef<[u8]> for Body {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

/// Parses a JSON request. An empty body stands for an object without fields.
pub(crate) fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, Refusal> {
    Ok(serde_json::from_slice(if body.is_empty() { b"{}" } else { body })?)
}

fn share_of(budget: &'static Semaphore, bytes: usize) -> Option<SemaphorePermit<'static>> {
    budget.try_acquire_many(bytes.min(BUDGET_BYTES) as u32).ok()
}

fn too_large(bytes_max: usize) -> Refusal {
    let message = text!(
        "The work exceeds the class server's limit of {mib} MiB. Export it, and give the file to your instructor.",
        mib = bytes_max >> 20
    );
    Refusal::new(StatusCode::PAYLOAD_TOO_LARGE, message)
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn request(bytes: usize) -> Result<Body, StatusCode> {
        let chunks = futures::stream::iter([Ok(Bytes::from(vec![0; bytes]))]);
        Body::read(chunks, None, labkit_work::BYTES_MAX).await.map_err(|refusal| refusal.status)
    }

    #[tokio::test]
    async fn a_large_request_is_refused_while_the_budget_is_taken_and_a_usual_one_is_not() {
        let first = request(BYTES_USUAL + 1).await.unwrap();
        assert_eq!(request(BYTES_USUAL + 1).await.err(), Some(StatusCode::TOO_MANY_REQUESTS));
        assert!(request(BYTES_USUAL).await.is_ok());
        drop(first);
        assert!(request(BYTES_USUAL + 1).await.is_ok());
        assert_eq!(request(labkit_work::BYTES_MAX + 1).await.err(), Some(StatusCode::PAYLOAD_TOO_LARGE));
    }

    #[test]
    fn a_large_reply_holds_its_share_until_it_is_sent() {
        let first = Body::reply(" ".repeat(BUDGET_BYTES)).unwrap();
        assert!(Body::reply(" ".repeat(BYTES_USUAL + 1)).is_err());
        assert!(Body::reply(" ".repeat(BYTES_USUAL)).is_ok());
        drop(first);
        assert!(Body::reply(" ".repeat(BYTES_USUAL + 1)).is_ok());
    }
}
