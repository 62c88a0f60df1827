//! The certificates that a component reads from the files of its node.

use labkit_node::Machine;
use labkit_pki::{Certificate, Kubeconfig, Leaf};

use super::list::{KUBELET_CONF, KUBERNETES, PKI};
use crate::target::Target;

/// The certificates of a running component.
#[derive(Debug, Default, Clone)]
pub(crate) struct Credentials {
    /// Identifies this run of the component. It is 0 for a client that keeps no connections open.
    pub run: u64,
    /// The server certificate.
    pub serving: Option<Certificate>,
    /// The CAs that the component trusts for client certificates.
    pub client_authorities: Vec<Certificate>,
    pub for_api_servers: Option<ClientIdentity>,
    pub for_etcd: Option<ClientIdentity>,
    pub for_kubelets: Option<ClientIdentity>,
    /// The certificate of an etcd member for the other members, as their client and as their server.
    pub for_peers: Option<ClientIdentity>,
    /// The texts of the files that the component reads again.
    pub reloaded: Vec<String>,
}

/// A client certificate, and the CAs that the client trusts for server certificates.
#[derive(Debug, Clone)]
pub(crate) struct ClientIdentity {
    pub certificate: Certificate,
    pub server_authorities: Vec<Certificate>,
}

impl Credentials {
    /// Reads a component's certificate files. The error is the message that the component would print.
    pub fn read(machine: &Machine, target: &Target) -> Result<Credentials, String> {
        let none = Credentials { reloaded: reloaded_files(machine, target), ..Credentials::default() };
        Ok(match target {
            Target::Etcd(_) => Credentials {
                serving: Some(pair(machine, "etcd/server")?),
                client_authorities: authorities(machine, "etcd/ca")?,
                for_peers: Some(ClientIdentity {
                    certificate: pair(machine, "etcd/peer")?,
                    server_authorities: authorities(machine, "etcd/ca")?,
                }),
                ..none
            },
            Target::ApiServer(_) => Credentials {
                serving: Some(pair(machine, "apiserver")?),
                client_authorities: authorities(machine, "ca")?,
                for_etcd: Some(ClientIdentity {
                    certificate: pair(machine, "apiserver-etcd-client")?,
                    server_authorities: authorities(machine, "etcd/ca")?,
                }),
                for_kubelets: Some(ClientIdentity {
                    certificate: pair(machine, "apiserver-kubelet-client")?,
                    // Without `--kubelet-certificate-authority`, the API server does not check kubelets.
                    server_authorities: Vec::new(),
                }),
                ..none
            },
            Target::ControllerManager(_) => Credentials {
                for_api_servers: Some(of_file(machine, &format!("{KUBERNETES}/controller-manager.conf"))?),
                ..none
            },
            Target::Scheduler(_) => Credentials {
                for_api_servers: Some(of_file(machine, &format!("{KUBERNETES}/scheduler.conf"))?),
                ..none
            },
            Target::Kubelet(_) => Credentials {
                client_authorities: authorities(machine, "ca")?,
                for_api_servers: Some(of_file(machine, KUBELET_CONF)?),
                ..none
            },
            Target::CloudControllerManager
            | Target::Cloud
            | Target::KubeProxy(_)
            | Target::Plugin(..)
            | Target::Node(_)
            | Target::Program { .. } => none,
        })
    }

    /// Returns the new certificates if their files have changed. The CA of etcd is read only at the start, and so is a
    /// kubeconfig with its embedded certificate.
    pub fn reload(&self, machine: &Machine, target: &Target) -> Option<Credentials> {
        if reloaded_files(machine, target) == self.reloaded {
            return None;
        }
        let mut new = Credentials { run: self.run, ..Credentials::read(machine, target).ok()? };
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
    pub fn from_kubeconfig(text: &str) -> Result<ClientIdentity, String> {
        let config = Kubeconfig::parse(text)?;
        Leaf::load(&config.cert_pem, &config.key_pem)?;
        Ok(ClientIdentity {
            certificate: Certificate::parse(&config.cert_pem)?,
            server_authorities: Certificate::parse_all(&config.authority_pem)?,
        })
    }
}

fn reloaded_files(machine: &Machine, target: &Target) -> Vec<String> {
    let names: &[&str] = match target {
        Target::Etcd(_) => &["etcd/server", "etcd/peer"],
        Target::ApiServer(_) => &["apiserver", "ca", "apiserver-etcd-client", "apiserver-kubelet-client"],
        _ => &[],
    };
    names.iter().map(|name| machine.read_file(&format!("{PKI}/{name}.crt")).unwrap_or_default()).collect()
}

fn of_file(machine: &Machine, path: &str) -> Result<ClientIdentity, String> {
    let text = machine.read_file(path)?;
    ClientIdentity::from_kubeconfig(&text)
        .map_err(|why| format!("error loading config file \"{path}\": {why}"))
}

fn pair(machine: &Machine, name: &str) -> Result<Certificate, String> {
    let [certificate, key] =
        ["crt", "key"].map(|ending| machine.read_file(&format!("{PKI}/{name}.{ending}")));
    let certificate = certificate?;
    Leaf::load(&certificate, &key?).map_err(|why| format!("{PKI}/{name}.crt: {why}"))?;
    Certificate::parse(&certificate)
}

fn authorities(machine: &Machine, name: &str) -> Result<Vec<Certificate>, String> {
    let path = format!("{PKI}/{name}.crt");
    Certificate::parse_all(&machine.read_file(&path)?).map_err(|why| format!("{path}: {why}"))
}
