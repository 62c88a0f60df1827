//! `kubeadm reset`: takes back what `kubeadm join` did on a worker. Counterpart: `cmd/phases/reset`.

use labkit_flags::Flag;
use labkit_gaps::Gap;
use labkit_node::Machine;

use super::command::{BOOTSTRAP_CONF, CA_FILE, KUBELET_CONF, Kubeadm, Outcome, parse};
use crate::process;
use crate::target::Target;

pub(super) async fn run(kubeadm: &Kubeadm<'_>, arguments: &[&str]) -> Outcome {
    let flags = parse("reset", arguments, &[Flag::switch("force").letter('f')], 0)?;
    if kubeadm.is_on_control_plane() {
        return Err(Gap::feature("`kubeadm reset` on a control plane node").message().into());
    }
    if !flags.is_on("force") {
        kubeadm
            .say("[reset] WARNING: This takes back the changes that 'kubeadm join' made to this host.")
            .await?;
        kubeadm.confirm("reset").await?;
    }
    kubeadm.say("[reset] Stopping the kubelet service").await?;
    process::end(kubeadm.cluster, &Target::Kubelet(kubeadm.node.to_owned())).await;
    match kubeadm.machine.runtime_error() {
        None => kubeadm.machine.remove_all_pods(),
        Some(why) => kubeadm.say(format!("[reset] Failed to remove containers: {why}")).await?,
    }
    let (_, kubelet_config) = Machine::usual_kubelet_config();
    let mut paths = vec![KUBELET_CONF.to_owned(), BOOTSTRAP_CONF.to_owned(), CA_FILE.to_owned()];
    paths.push(kubelet_config.to_owned());
    let manifests = super::super::files::MANIFESTS;
    for name in kubeadm.call.files().list(manifests).unwrap_or_default() {
        paths.push(format!("{manifests}/{name}"));
    }
    kubeadm.say(format!("[reset] Deleting files: [{}]", paths.join(" "))).await?;
    for path in paths {
        // A machine that has not joined lacks most of them.
        let _ = kubeadm.machine.remove_file(&path);
    }
    kubeadm
        .say("\nThe reset leaves the network rules of this host, and its Node object in the cluster.")
        .await
}
