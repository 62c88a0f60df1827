//! Connections of API servers to kubelets. The kubelet checks the API server's certificate at each request. The API
//! server does not check the kubelet's, unless it has the flag `--kubelet-certificate-authority`, which kubeadm does not
//! set.

use labkit_sim::{Component, log_error};

use super::refusal;
use crate::cluster::Inner;
use crate::target::Target;

/// Whether a kubelet accepts the certificate of an API server. The kubelet logs the reason for a rejection.
pub(crate) fn authenticate(inner: &Inner, server: &Component, kubelet: &Component, node: &str) -> bool {
    let certificates = &inner.control_plane.certificates;
    let index = server.name().strip_prefix("apiServer/").and_then(|index| index.parse().ok());
    // Other clients, such as the metrics server, have a token.
    let Some(client) = index.and_then(|index| certificates.current(inner, &Target::ApiServer(index))) else {
        return true;
    };
    let Some(own) = certificates.of(&Target::Kubelet(node.to_owned())) else { return true };
    let Some(identity) = &client.for_kubelets else { return false };
    let clock = inner.world.clock();
    let date = clock.date_at(clock.elapsed());
    let date = date.saturating_add(clock.skew(kubelet.name())).unwrap_or(date);
    let Err(error) = certificates.check_client(&client, &identity.certificate, &own, date) else {
        return true;
    };
    let why = refusal(&identity.certificate, &error);
    let message = format!("\"Unable to authenticate the request due to an error\" err={why:?}");
    drop(kubelet.spawn(async move { log_error(|| message) }));
    false
}
