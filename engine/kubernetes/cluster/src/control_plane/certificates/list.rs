//! The certificates of a control-plane node, with kubeadm's names, files and contents. Counterpart:
//! `phases/certs/certlist.go`, `phases/kubeconfig`.

use labkit_pki::{LeafSpec, Usage};

/// Directory with the certificates of the control plane.
pub(in crate::control_plane) const PKI: &str = "/etc/kubernetes/pki";
pub(in crate::control_plane) const KUBERNETES: &str = "/etc/kubernetes";
pub(super) const KUBELET_CONF: &str = "/etc/kubernetes/kubelet.conf";

/// A certificate authority.
#[derive(Debug, Clone, Copy)]
pub(super) struct AuthorityEntry {
    pub name: &'static str,
    /// Path in [`PKI`], without its ending.
    pub file: &'static str,
    pub common_name: &'static str,
}

/// A certificate that an authority has issued.
#[derive(Debug, Clone, Copy)]
pub(super) struct CertificateEntry {
    /// Name for `kubeadm certs renew`.
    pub name: &'static str,
    pub description: &'static str,
    /// Name of the authority.
    pub authority: &'static str,
    /// Path in [`PKI`], without its ending. `None` for a kubeconfig in [`KUBERNETES`].
    pub file: Option<&'static str>,
}

pub(super) const AUTHORITIES: [AuthorityEntry; 3] = [
    AuthorityEntry { name: "ca", file: "ca", common_name: "kubernetes" },
    AuthorityEntry { name: "etcd-ca", file: "etcd/ca", common_name: "etcd-ca" },
    AuthorityEntry { name: "front-proxy-ca", file: "front-proxy-ca", common_name: "front-proxy-ca" },
];

/// All certificates that kubeadm renews, by name.
pub(super) const CERTIFICATES: [CertificateEntry; 11] = [
    kubeconfig(
        "admin.conf",
        "certificate embedded in the kubeconfig file for the admin to use and for kubeadm itself",
    ),
    pair("apiserver", "ca", "apiserver", "certificate for serving the Kubernetes API"),
    pair(
        "apiserver-etcd-client",
        "etcd-ca",
        "apiserver-etcd-client",
        "certificate the apiserver uses to access etcd",
    ),
    pair(
        "apiserver-kubelet-client",
        "ca",
        "apiserver-kubelet-client",
        "certificate for the API server to connect to kubelet",
    ),
    kubeconfig(
        "controller-manager.conf",
        "certificate embedded in the kubeconfig file for the controller manager to use",
    ),
    pair(
        "etcd-healthcheck-client",
        "etcd-ca",
        "etcd/healthcheck-client",
        "certificate for liveness probes to healthcheck etcd",
    ),
    pair("etcd-peer", "etcd-ca", "etcd/peer", "certificate for etcd nodes to communicate with each other"),
    pair("etcd-server", "etcd-ca", "etcd/server", "certificate for serving etcd"),
    pair(
        "front-proxy-client",
        "front-proxy-ca",
        "front-proxy-client",
        "certificate for the front proxy client",
    ),
    kubeconfig(
        "scheduler.conf",
        "certificate embedded in the kubeconfig file for the scheduler manager to use",
    ),
    kubeconfig("super-admin.conf", "certificate embedded in the kubeconfig file for the super-admin"),
];

const fn pair(
    name: &'static str,
    authority: &'static str,
    file: &'static str,
    description: &'static str,
) -> CertificateEntry {
    CertificateEntry { name, description, authority, file: Some(file) }
}

const fn kubeconfig(name: &'static str, description: &'static str) -> CertificateEntry {
    CertificateEntry { name, description, authority: "ca", file: None }
}

impl CertificateEntry {
    /// Returns the file with the certificate.
    pub fn path(&self) -> String {
        match self.file {
            Some(file) => format!("{PKI}/{file}.crt"),
            None => format!("{KUBERNETES}/{}", self.name),
        }
    }
}

pub(super) fn authority(name: &str) -> &'static AuthorityEntry {
    AUTHORITIES.iter().find(|entry| entry.name == name).expect("certificates name authorities of the list")
}

/// The names of a control-plane node, for its certificates.
#[derive(Debug, Clone)]
pub(super) struct NodeNames {
    pub node: String,
    pub address: String,
    /// Address of the service `kubernetes`.
    pub service: String,
    /// `certSANs` of kubeadm.
    pub more: Vec<String>,
}

/// Returns the contents of a new certificate.
pub(super) fn contents(certificate: &str, names: &NodeNames) -> LeafSpec {
    let client = |common_name: &str, organization: &[&str]| LeafSpec {
        organizations: organization.iter().map(|name| (*name).to_owned()).collect(),
        usage: Usage::Client,
        ..LeafSpec::new(common_name)
    };
    let NodeNames { node, address, service, more } = names;
    let server = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
    match certificate {
        "admin.conf" => client("kubernetes-admin", &["kubeadm:cluster-admins"]),
        "super-admin.conf" => client("kubernetes-super-admin", &["system:masters"]),
        "controller-manager.conf" => client("system:kube-controller-manager", &[]),
        "scheduler.conf" => client("system:kube-scheduler", &[]),
        "apiserver-kubelet-client" => client("kube-apiserver-kubelet-client", &["kubeadm:cluster-admins"]),
        "apiserver-etcd-client" => client("kube-apiserver-etcd-client", &[]),
        "etcd-healthcheck-client" => client("kube-etcd-healthcheck-client", &[]),
        "front-proxy-client" => client("front-proxy-client", &[]),
        "apiserver" => LeafSpec {
            // `localhost` and 127.0.0.1 are what kubeadm calls `certSANs`: kubectl on this computer connects to them.
            names: server(&[
                node,
                "kubernetes",
                "kubernetes.default",
                "kubernetes.default.svc",
                "kubernetes.default.svc.cluster.local",
                "localhost",
                service,
                address,
                "127.0.0.1",
            ])
            .into_iter()
            .chain(more.iter().cloned())
            .collect(),
            usage: Usage::Server,
            ..LeafSpec::new("kube-apiserver")
        },
        // etcd's own certificates.
        _ => LeafSpec {
            names: server(&[node, "localhost", address, "127.0.0.1", "::1"]),
            ..LeafSpec::new(node)
        },
    }
}

/// Returns the contents of a kubelet's client certificate.
pub(super) fn kubelet_contents(node: &str) -> LeafSpec {
    let organizations = vec!["system:nodes".to_owned()];
    LeafSpec { organizations, usage: Usage::Client, ..LeafSpec::new(&format!("system:node:{node}")) }
}
