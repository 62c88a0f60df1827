//! The certificates and the addresses that a component finds through its flags.

use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::Arc;

use labkit_pki::{Authority, Certificate, Kubeconfig, Leaf, LeafSpec};

use super::super::endpoints::{Endpoint, refused};
use super::super::launch::Launch;
use crate::cluster::Inner;
use crate::layout::{API_SERVER_PORT, SystemComponent, node_of, target_of};
use crate::target::Target;

/// The default of etcd's `--listen-client-urls`.
pub(in crate::control_plane) const ETCD_LISTENER: &str = "http://localhost:2379";

/// The certificates and the addresses of a running component.
#[derive(Debug, Default, Clone)]
pub(crate) struct Credentials {
    /// Identifies this run of the component. It is 0 for a client that keeps no connections open.
    pub run: u64,
    /// The server certificate.
    pub serving: Option<Certificate>,
    /// The CAs that the component trusts for client certificates.
    pub client_authorities: Vec<Certificate>,
    pub for_api_servers: Option<Arc<ClientIdentity>>,
    pub for_etcd: Option<ClientIdentity>,
    pub for_kubelets: Option<ClientIdentity>,
    /// The certificate of an etcd member for the other members, as their client and as their server.
    pub for_peers: Option<ClientIdentity>,
    /// The address in the kubeconfig, or the reason why it does not lead to an API server.
    pub api_server: Option<Result<SocketAddrV4, String>>,
    /// Where an etcd member listens for clients.
    pub listeners: Vec<Endpoint>,
    /// What these were read from, and the texts of its files at that time.
    pub source: Option<(Arc<Launch>, Vec<Option<String>>)>,
}

/// A client certificate, and the CAs that the client trusts for server certificates.
#[derive(Debug, Clone)]
pub(crate) struct ClientIdentity {
    pub certificate: Certificate,
    pub server_authorities: Vec<Certificate>,
}

impl Credentials {
    /// Reads the files that a component's flags name. The error is the message that the component would print.
    pub fn read(inner: &Inner, target: &Target, launch: &Arc<Launch>) -> Result<Credentials, String> {
        let none = Credentials { source: Some((launch.clone(), launch.texts())), ..Credentials::default() };
        let node = node_of(&inner.spec, target).unwrap_or_default();
        let identity = |certificate: &str, key: &str, authority: &str| {
            let server_authorities = launch.authorities(authority)?;
            let leaf = launch.pair(certificate, key)?;
            leaf.map(|leaf| ClientIdentity::new(&leaf, server_authorities)).transpose()
        };
        let with_kubeconfig = |config: Kubeconfig, rest: Credentials| {
            let for_api_servers = Some(Arc::new(ClientIdentity::from_kubeconfig(&config)?));
            let api_server = Some(find_api_server(inner, &node, &config.server));
            Ok::<_, String>(Credentials { for_api_servers, api_server, ..rest })
        };
        Ok(match target {
            Target::Etcd(_) => {
                let without_pair = "cannot listen on TLS: KeyFile and CertFile are not presented";
                let listeners = listeners(launch, inner.machines[&node].config().internal_ip)?;
                let serving = identity("cert-file", "key-file", "trusted-ca-file")?;
                if serving.is_none() && listeners.iter().any(|listener| listener.is_tls) {
                    return Err(without_pair.to_owned());
                }
                let for_peers = identity("peer-cert-file", "peer-key-file", "peer-trusted-ca-file")?;
                Credentials {
                    serving: serving.map(|own| own.certificate),
                    client_authorities: launch.authorities("trusted-ca-file")?,
                    for_peers: Some(for_peers.ok_or(without_pair)?),
                    listeners,
                    ..none
                }
            }
            Target::ApiServer(_) => Credentials {
                serving: Some(Certificate::parse(&serving_pair(inner, launch)?.cert_pem)?),
                client_authorities: launch.authorities("client-ca-file")?,
                for_etcd: identity("etcd-certfile", "etcd-keyfile", "etcd-cafile")?,
                // The last flag is never set, so the API server does not check kubelets.
                for_kubelets: identity(
                    "kubelet-client-certificate",
                    "kubelet-client-key",
                    "kubelet-certificate-authority",
                )?,
                ..none
            },
            Target::ControllerManager(_) | Target::Scheduler(_) => {
                with_kubeconfig(launch.kubeconfig()?, none)?
            }
            Target::Kubelet(_) => {
                let client_authorities = launch.authorities("client-ca-file").map_err(|why| {
                    let path = launch.flag("client-ca-file").unwrap_or_default();
                    format!("failed to construct kubelet dependencies: unable to load client CA file {path}: {why}")
                })?;
                let own = Credentials { client_authorities, ..none };
                if launch.flag("kubeconfig").is_none() {
                    let standalone =
                        "the kubelet has no --kubeconfig, and runs in standalone mode".to_owned();
                    return Ok(Credentials { api_server: Some(Err(standalone)), ..own });
                }
                let connected = launch.kubeconfig().and_then(|config| with_kubeconfig(config, own));
                connected.map_err(|why| format!("failed to run Kubelet: invalid kubeconfig: {why}"))?
            }
            _ => none,
        })
    }

    /// Whether both have the same flags, and the same texts in their files.
    pub fn has_same_source(&self, other: &Credentials) -> bool {
        let mut both = self.source.iter().zip(&other.source);
        both.any(|((launch, texts), (other, other_texts))| {
            launch.flags == other.flags && texts == other_texts
        })
    }

    /// Returns the new certificates of a server if their files have changed. The CA of etcd is read only at the start.
    pub fn reload(&self, inner: &Inner, target: &Target) -> Option<Credentials> {
        let (launch, _) = self.source.as_ref().filter(|(launch, texts)| launch.texts() != *texts)?;
        let mut new = Credentials { run: self.run, ..Credentials::read(inner, target, launch).ok()? };
        for (new, old) in [(&mut new.for_etcd, &self.for_etcd), (&mut new.for_peers, &self.for_peers)] {
            if let (Some(new), Some(old)) = (new, old) {
                new.server_authorities.clone_from(&old.server_authorities);
            }
        }
        if matches!(target, Target::Etcd(_)) {
            new.client_authorities.clone_from(&self.client_authorities);
        }
        Some(new)
    }
}

impl ClientIdentity {
    fn new(leaf: &Leaf, server_authorities: Vec<Certificate>) -> Result<ClientIdentity, String> {
        Ok(ClientIdentity { certificate: Certificate::parse(&leaf.cert_pem)?, server_authorities })
    }

    pub fn from_kubeconfig(config: &Kubeconfig) -> Result<ClientIdentity, String> {
        let leaf = Leaf::load(&config.cert_pem, &config.key_pem)?;
        ClientIdentity::new(&leaf, Certificate::parse_all(&config.authority_pem)?)
    }
}

/// Returns the certificate of an API server. Without the flags, the server makes one that no client trusts.
pub(super) fn serving_pair(inner: &Inner, launch: &Launch) -> Result<Leaf, String> {
    Ok(launch.pair("tls-cert-file", "tls-private-key-file")?.unwrap_or_else(|| {
        let names = ["localhost", "127.0.0.1"].map(str::to_owned).to_vec();
        Authority::new(&inner.world, "localhost-ca").issue(&LeafSpec { names, ..LeafSpec::new("localhost") })
    }))
}

/// Parses etcd's `--listen-client-urls`. `own` is the address of its node.
fn listeners(launch: &Launch, own: Ipv4Addr) -> Result<Vec<Endpoint>, String> {
    let listener = |url: &str| {
        let endpoint = Endpoint::parse(url, None)?;
        match endpoint.address() {
            None => Err(format!("expected IP in URL for binding ({url})")),
            Some(address) if address == own || address.is_loopback() || address.is_unspecified() => {
                Ok(endpoint)
            }
            Some(_) => Err(format!("listen tcp {endpoint}: bind: cannot assign requested address")),
        }
    };
    launch.flag("listen-client-urls").unwrap_or(ETCD_LISTENER).split(',').map(listener).collect()
}

fn find_api_server(inner: &Inner, from: &str, url: &str) -> Result<SocketAddrV4, String> {
    let endpoint = Endpoint::parse(url, Some(443)).map_err(|why| format!("dial tcp: {why}"))?;
    let (node, to) = endpoint.resolve(inner, from)?;
    if to.port() != API_SERVER_PORT || target_of(&inner.spec, &node, SystemComponent::ApiServer).is_none() {
        return Err(refused(to));
    }
    if endpoint.is_tls { Ok(to) } else { Err("Client sent an HTTP request to an HTTPS server.".to_owned()) }
}
