//! Passes calls to the machine's kubelet: requests to its port, and the notice of a shutdown.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_client::{Request, Response};
use labkit_network::{ConnectError, Message, Packet, Protocol, Reply};
use tokio::sync::{mpsc, oneshot};

use super::Machine;
use super::listeners::complete_reply;
use crate::kubelet_call::{KUBELET_PORT, KubeletCall};

/// How long a shutdown waits for the kubelet: its grace period of 30 s, and time to report the pods.
const SHUTDOWN_DELAY_MAX: Duration = Duration::from_secs(35);

impl Machine {
    /// Returns a channel with all calls to the kubelet, until the caller drops it.
    pub(crate) fn kubelet_calls(&self) -> mpsc::UnboundedReceiver<Box<KubeletCall>> {
        let (sender, receiver) = mpsc::unbounded_channel();
        self.inner.state.lock().kubelet = Some(sender);
        receiver
    }

    fn call_kubelet(&self, call: KubeletCall) {
        if let Some(kubelet) = &self.inner.state.lock().kubelet {
            let _ = kubelet.send(Box::new(call));
        }
    }

    /// Returns the kubelet's response, or `None` if no kubelet runs. A request is trusted if the caller has checked the
    /// client's certificate.
    pub fn kubelet_request(
        &self,
        request: Request,
        is_trusted: bool,
    ) -> BoxFuture<'static, Option<Response>> {
        let (answer, answered) = oneshot::channel();
        self.call_kubelet(KubeletCall::Http { request, is_trusted, answer });
        Box::pin(async move { answered.await.ok() })
    }

    /// Announces a shutdown, and waits until the kubelet has ended the pods. The machine stays on.
    pub fn prepare_shutdown(&self) -> BoxFuture<'static, ()> {
        let (answer, answered) = oneshot::channel();
        self.call_kubelet(KubeletCall::ShutDown { answer });
        Box::pin(async move { drop(tokio::time::timeout(SHUTDOWN_DELAY_MAX, answered).await) })
    }

    /// Whether a packet arrives at the port of a running kubelet.
    pub(super) fn is_for_kubelet(&self, packet: &Packet) -> bool {
        (packet.protocol, packet.port) == (Protocol::Tcp, KUBELET_PORT)
            && (packet.destination == self.config().internal_ip || packet.destination.is_loopback())
            && self.inner.state.lock().kubelet.as_ref().is_some_and(|kubelet| !kubelet.is_closed())
    }

    pub(super) async fn receive_at_kubelet(&self, message: Message) -> Result<Reply, ConnectError> {
        match message {
            Message::Connect => Ok(Reply::Connected),
            Message::Http { has_tls: false, .. } => {
                let body = "Client sent an HTTP request to an HTTPS server.\n";
                let response = http::Response::builder().status(400).body(body.into());
                Ok(Reply::Http(response.expect("the status is valid")))
            }
            Message::Http { request, .. } => complete_reply(self.kubelet_request(request, false).await),
            _ => Err(ConnectError::Reset),
        }
    }
}
