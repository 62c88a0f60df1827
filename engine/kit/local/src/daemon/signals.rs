//! Waits for a signal that asks this process to end.

use std::task::Poll;

use labkit_screen::Failure;
use labkit_text::text;
use tokio::signal::unix::{SignalKind, signal};

/// Signals that end a lab or an etcd member.
pub struct ShutdownSignals {
    signals: Vec<(SignalKind, tokio::signal::unix::Signal)>,
}

impl ShutdownSignals {
    /// Listens in a process that belongs to a terminal, so that a hangup ends it too.
    pub fn listen_in_foreground() -> Result<ShutdownSignals, Failure> {
        ShutdownSignals::listen(true)
    }

    pub(crate) fn listen(foreground: bool) -> Result<ShutdownSignals, Failure> {
        let mut kinds = vec![SignalKind::terminate(), SignalKind::interrupt()];
        if foreground {
            kinds.push(SignalKind::hangup());
        }
        let listen = |kind| Ok((kind, signal(kind)?));
        let signals = kinds.into_iter().map(listen).collect::<std::io::Result<_>>();
        let signals =
            signals.map_err(|error| Failure::failed(text!("cannot listen for signals: {error}")))?;
        Ok(ShutdownSignals { signals })
    }

    /// Waits for any of the signals.
    pub async fn wait(&mut self) {
        self.first().await;
    }

    /// Waits for any of the signals and returns it.
    pub async fn first(&mut self) -> SignalKind {
        std::future::poll_fn(|context| {
            for (kind, signal) in &mut self.signals {
                if signal.poll_recv(context).is_ready() {
                    return Poll::Ready(*kind);
                }
            }
            Poll::Pending
        })
        .await
    }
}
