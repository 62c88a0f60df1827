//! `--audit-webhook-*`: sends the events to another program. Counterparts: `k8s.io/apiserver/plugin/pkg/audit/webhook`
//! and `buffered`.
//!
//! Events wait in a buffer, from which one task sends them. A blocking mode has batches of one event, and the request
//! waits for the result. If the buffer is full, new events are lost.

use std::sync::Arc;
use std::time::Duration;

use labkit_sim::log_error;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::sync::{Semaphore, mpsc, oneshot};

use crate::flow_control::token_bucket::TokenBucket;
use crate::metrics::counters::{Count, Counters};
use crate::outbound::webhooks::review_webhook::ReviewWebhook;
use crate::registry::Registry;

/// Upstream's backoff after any error: five attempts, with pauses that grow by a factor of 1.5.
const ATTEMPTS: u32 = 5;
/// Maximum number of batches on their way. Upstream has no limit, so an outage can fill its memory.
const SENDS_MAX: usize = 32;

/// `--audit-webhook-mode`
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    Batch,
    /// A request waits until its events are sent.
    Blocking,
    /// Like `Blocking`, and a request fails if its first event cannot be sent.
    BlockingStrict,
}

/// Settings from the flags.
#[derive(Debug, Clone)]
pub(super) struct WebhookOptions {
    pub webhook: Option<ReviewWebhook>,
    pub mode: Mode,
    pub initial_backoff: Duration,
    /// Number of events that may wait.
    pub buffer_size: u32,
    pub batch_size_max: u32,
    pub batch_wait_max: Duration,
    pub is_throttled: bool,
    /// Batches per second.
    pub throttle_qps: f64,
    pub throttle_burst: u32,
}

impl Default for WebhookOptions {
    fn default() -> WebhookOptions {
        WebhookOptions {
            webhook: None,
            mode: Mode::Batch,
            initial_backoff: Duration::from_secs(10),
            buffer_size: 10_000,
            batch_size_max: 400,
            batch_wait_max: Duration::from_secs(30),
            is_throttled: true,
            throttle_qps: 10.0,
            throttle_burst: 15,
        }
    }
}

/// The events that a request has to wait for. Each receiver fails if its event is lost. Clones share them.
#[derive(Debug, Clone, Default)]
pub(super) struct Receipts(Arc<Mutex<Vec<oneshot::Receiver<()>>>>);

impl Receipts {
    /// Waits for the events since the last call. Returns whether all have arrived.
    pub async fn wait(&self) -> bool {
        let receipts = std::mem::take(&mut *self.0.lock());
        let mut have_arrived = true;
        for receipt in receipts {
            have_arrived &= receipt.await.is_ok();
        }
        have_arrived
    }
}

type BufferedEvent = (Value, oneshot::Sender<()>);

/// The buffer of one server.
#[derive(Debug)]
pub(super) struct WebhookBackend {
    pub mode: Mode,
    buffer: mpsc::Sender<BufferedEvent>,
    counters: Arc<Counters>,
}

#[derive(Debug)]
struct BatchSender {
    webhook: ReviewWebhook,
    options: WebhookOptions,
    registry: Arc<Registry>,
    counters: Arc<Counters>,
}

impl WebhookBackend {
    /// Starts the task that sends events. Returns `None` if the flags name no webhook.
    pub fn start(
        options: &WebhookOptions,
        registry: &Arc<Registry>,
        counters: &Arc<Counters>,
    ) -> Option<WebhookBackend> {
        let (webhook, mut options) = (options.webhook.clone()?, options.clone());
        let mode = options.mode;
        if mode != Mode::Batch {
            options = WebhookOptions { batch_size_max: 1, is_throttled: false, ..options };
        }
        let (buffer, events) = mpsc::channel((options.buffer_size as usize).min(Semaphore::MAX_PERMITS));
        let sender = BatchSender { webhook, options, registry: registry.clone(), counters: counters.clone() };
        registry.component.spawn(Arc::new(sender).run(events));
        Some(WebhookBackend { mode, buffer, counters: counters.clone() })
    }

    /// Adds an event to the buffer. In a blocking mode, its request gets a receipt.
    pub fn add(&self, event: Value, receipts: &Receipts) {
        let (arrived, receipt) = oneshot::channel();
        if self.buffer.try_send((event, arrived)).is_err() {
            self.counters.add(Count::AuditBufferError);
            log_loss("buffered", 1, "audit buffer queue blocked");
        }
        if self.mode != Mode::Batch {
            receipts.0.lock().push(receipt);
        }
    }
}

impl BatchSender {
    /// Has no timer while the buffer is empty.
    async fn run(self: Arc<Self>, mut events: mpsc::Receiver<BufferedEvent>) {
        let (options, clock) = (&self.options, self.registry.world.clock());
        let mut throttle = TokenBucket::new(options.throttle_qps, options.throttle_burst);
        let sends = Arc::new(Semaphore::new(SENDS_MAX));
        while let Some(first) = events.recv().await {
            let mut batch = vec![first];
            let fill = async {
                while batch.len() < options.batch_size_max as usize {
                    let Some(event) = events.recv().await else { break };
                    batch.push(event);
                }
            };
            let _ = tokio::time::timeout(options.batch_wait_max, fill).await;
            while options.is_throttled
                && let Err(wait) = throttle.take(clock.elapsed())
            {
                tokio::time::sleep(wait).await;
            }
            let (permit, sender) = (sends.clone().acquire_owned().await, self.clone());
            labkit_sim::spawn(async move {
                sender.send(batch).await;
                drop(permit);
            });
        }
    }

    async fn send(&self, batch: Vec<BufferedEvent>) {
        let (items, waiting): (Vec<Value>, Vec<_>) = batch.into_iter().unzip();
        let mut list = json!({"kind": "EventList", "apiVersion": "audit.k8s.io/v1", "metadata": {}});
        list["items"] = Value::Array(items);
        let mut pause = self.options.initial_backoff;
        for attempt in 1..=ATTEMPTS {
            // The body of an error is not logged, because it may repeat the events.
            let error = match self.webhook.post(&self.registry, &list).await {
                Ok(response) if (200..=206).contains(&response.code) => {
                    for arrived in waiting {
                        let _ = arrived.send(());
                    }
                    return;
                }
                Ok(response) => format!("the server responded with the status code {}", response.code),
                Err(error) => error,
            };
            if attempt == ATTEMPTS {
                waiting.iter().for_each(|_| self.counters.add(Count::AuditWebhookError));
                log_loss("webhook", waiting.len(), &error);
            } else {
                tokio::time::sleep(pause).await;
                pause = pause.saturating_add(pause / 2);
            }
        }
    }
}

fn log_loss(plugin: &str, events: usize, error: &str) {
    log_error(|| format!("Error in audit plugin '{plugin}' affecting {events} audit events: {error}"));
}
