//! Calls that reach a kubelet through its machine.

use labkit_client::{Request, Response};
use tokio::sync::oneshot;

/// Port of the kubelet's API.
pub const KUBELET_PORT: u16 = 10250;

/// A call to a running kubelet.
#[derive(Debug)]
pub(crate) enum KubeletCall {
    /// A request to its API. A request that is not trusted needs a token and a permission.
    Http { request: Request, is_trusted: bool, answer: oneshot::Sender<Response> },
    /// The machine is about to shut down. It waits for the answer. Counterpart: systemd's inhibitor lock.
    ShutDown { answer: oneshot::Sender<()> },
}
