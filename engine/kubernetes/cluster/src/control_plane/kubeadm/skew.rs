//! Which versions go together. Counterparts: `phases/upgrade/policy.go`, and the version skew policy of Kubernetes.

use labkit_gaps::Gap;
use labkit_node::Version;
use labkit_text::text;

use crate::cluster::Cluster;
use crate::target::Target;

/// The reasons against an upgrade.
#[derive(Debug, Default)]
struct Objections {
    fatal: Vec<String>,
    /// `--force` overrides these.
    skippable: Vec<String>,
}

/// An upgrade of the control plane by a version of kubeadm.
#[derive(Debug, Clone, Copy)]
pub(super) struct Upgrade {
    pub from: Version,
    pub to: Version,
    pub kubeadm: Version,
}

impl Upgrade {
    /// Pure. The error is kubeadm's.
    pub fn check(self, is_forced: bool) -> Result<(), String> {
        let Objections { fatal, skippable } = self.objections();
        let list =
            |reasons: &[String]| reasons.iter().map(|reason| format!("\n\t- {reason}")).collect::<String>();
        if !fatal.is_empty() {
            return Err(format!(
                "the version argument is invalid due to these fatal errors:\n{}",
                list(&fatal)
            ));
        }
        if !skippable.is_empty() && !is_forced {
            let advice = "Can be bypassed if you pass the --force flag";
            return Err(format!(
                "the version argument is invalid due to these errors:\n{}\n\n{advice}",
                list(&skippable)
            ));
        }
        Ok(())
    }

    fn objections(self) -> Objections {
        let Upgrade { from, to, kubeadm } = self;
        let mut found = Objections::default();
        let specified = format!("Specified version to upgrade to \"{to}\"");
        if to.minor.abs_diff(from.minor) > 1 {
            let side = if to > from { "high" } else { "low" };
            found.fatal.push(format!(
                "{specified} is too {side}; kubeadm can change only 1 minor version at a time"
            ));
        }
        if to.minor > kubeadm.minor {
            found.fatal.push(format!(
                "{specified} is at least one minor release higher than the kubeadm minor release ({} > {}). \
                 Upgrade kubeadm first",
                to.minor, kubeadm.minor
            ));
        } else if to > kubeadm {
            found.skippable.push(format!(
                "{specified} is higher than the kubeadm version \"{kubeadm}\". Upgrade kubeadm first"
            ));
        } else if to.minor < kubeadm.minor {
            let minor = kubeadm.minor;
            found.skippable.push(format!(
                "kubeadm {kubeadm} can only be used to upgrade to Kubernetes version 1.{minor}"
            ));
        }
        found
    }
}

/// Reports a kubelet of a later minor version than an API server. A real one starts too, and fails in unforeseen ways.
pub(crate) fn report_newer_kubelet(cluster: &Cluster, node: &str) {
    let inner = &cluster.inner;
    let kubelet = inner.machines[node].package_version("kubelet");
    let servers = inner.booted.iter().filter(|target| matches!(target, Target::ApiServer(_)));
    let oldest = servers.map(|target| inner.control_plane.version(&inner.spec, target)).min();
    if let Some(server) = oldest.filter(|server| server.minor < kubelet.minor) {
        Gap::Difference(text!(
            "the kubelet {kubelet} is newer than the API server {server}, which Kubernetes does not support. It works here, but may fail on a real node. Upgrade the control plane first"
        ))
        .report();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Takes the versions of the cluster, the target and kubeadm, and checks the errors without and with `--force`.
    #[track_caller]
    fn check(versions: [&str; 3], expected: Option<&str>, is_fatal: bool) {
        let [from, to, kubeadm] = versions.map(|text| Version::parse(text).unwrap());
        let upgrade = Upgrade { from, to, kubeadm };
        let error = upgrade.check(false).err();
        assert_eq!(error.is_some(), expected.is_some(), "{error:?}");
        assert!(error.iter().zip(expected).all(|(error, part)| error.contains(part)), "{error:?}");
        assert_eq!(upgrade.check(true).is_err(), is_fatal);
    }

    #[test]
    fn kubeadm_comes_first_and_no_minor_version_is_skipped() {
        check(["1.35.4", "1.36.3", "1.36.3"], None, false);
        check(["1.35.4", "1.35.5", "1.35.7"], None, false);
        check(["1.34.2", "1.36.3", "1.36.3"], Some("too high"), true);
        check(["1.36.3", "1.34.2", "1.34.2"], Some("too low"), true);
        check(["1.35.4", "1.36.3", "1.35.4"], Some("(36 > 35)"), true);
        check(["1.35.4", "1.36.3", "1.36.1"], Some("higher than the kubeadm version"), false);
        check(["1.35.4", "1.35.7", "1.36.3"], Some("only be used to upgrade to"), false);
    }
}
