//! Kubelets renew their client certificate before it expires. Counterpart: `client-go/util/certificate`.
//!
//! Upstream's kubelet sends a CertificateSigningRequest, which the controller manager approves and signs. Here the
//! cluster's authority signs at once, if a controller manager runs.

use labkit_pki::Authority;
use labkit_shell::absolute;

use super::list::{PKI, kubelet_contents};
use crate::cluster::{Cluster, Inner};
use crate::layout::control_plane_nodes;
use crate::target::Target;

/// Renews the certificate of a kubelet when four fifths of its validity have passed.
pub(super) fn renew_if_due(inner: &std::sync::Arc<Inner>, target: &Target) {
    let Target::Kubelet(node) = target else { return };
    let certificates = &inner.control_plane.certificates;
    let Some(identity) = certificates.of(target).and_then(|own| own.for_api_servers.clone()) else { return };
    let (now, own) = (inner.world.clock().now(), &identity.certificate);
    let renew_at = own.not_before + own.not_after.duration_since(own.not_before) * 4 / 5;
    if now < renew_at || now > own.not_after || !has_signer(inner) {
        return;
    }
    let renewed = renew(inner, node).and_then(|()| certificates.read(inner, target));
    if let Err(why) = renewed {
        labkit_sim::log_error(|| format!("\"Failed while requesting a signed certificate\" err={why:?}"));
    }
}

fn has_signer(inner: &std::sync::Arc<Inner>) -> bool {
    let cluster = Cluster { inner: inner.clone() };
    let mut targets = inner.booted.iter().filter(|target| matches!(target, Target::ControllerManager(_)));
    targets.any(|target| cluster.is_up(target))
}

fn renew(inner: &Inner, node: &str) -> Result<(), String> {
    let (machine, signer) = (&inner.machines[node], control_plane_nodes(&inner.spec).into_iter().next());
    let signer = &inner.machines[&signer.ok_or("there is no control plane")?];
    let [certificate, key] = ["crt", "key"].map(|ending| signer.read_file(&format!("{PKI}/ca.{ending}")));
    let authority = Authority::load(&inner.world, &certificate?, &key?)?;
    let launch =
        inner.control_plane.launch(inner, &Target::Kubelet(node.to_owned())).ok_or("no kubelet runs")?;
    let (path, config) = (launch.flag("kubeconfig").unwrap_or_default(), launch.kubeconfig()?);
    let leaf = authority.repeatable(node).issue(&kubelet_contents(node));
    machine.write_file(&absolute("/", path), &config.with_credentials(&config.authority_pem, &leaf))
}
