//! Opens the ports of a lab, and writes the files that point clients at them. The ports stay the same across resets,
//! and across restarts if they are still free, so that variables exported in terminals remain valid.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;

use labkit_cluster::{Cluster, ServeOptions, ServedEndpoints};
use labkit_lab::shell_quoted;
use labkit_live::Failure;
use serde::{Deserialize, Serialize};

use super::DaemonOptions;
use crate::journal::Journals;
use crate::state::LabState;
use crate::terminal::{LAB_LANGUAGE_VARIABLE, language_of_system};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Ports {
    api_server: Option<u16>,
    /// By member name.
    etcd: BTreeMap<String, u16>,
}

impl Ports {
    pub fn of(served: &ServedEndpoints) -> Ports {
        let port = |url: &str| url.rsplit(':').next().and_then(|port| port.parse::<u16>().ok());
        let etcd =
            served.etcd_endpoints.iter().filter_map(|(member, url)| Some((member.clone(), port(url)?)));
        Ports { api_server: served.api_server_url.as_deref().and_then(port), etcd: etcd.collect() }
    }

    /// Returns the ports that the lab used last, without those that are taken by now.
    pub fn last_used(journals: &Journals) -> Ports {
        let is_free = |port: &u16| TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok();
        let mut ports: Ports = journals.load_value("ports").unwrap_or_default();
        ports.api_server = ports.api_server.filter(is_free);
        ports.etcd.retain(|_, port| is_free(port));
        ports
    }
}

/// Opens the ports and writes the kubeconfig, the certificates and the env file.
pub(super) async fn serve(
    cluster: &Cluster,
    options: &DaemonOptions,
    ports: Ports,
) -> Result<(ServedEndpoints, Vec<(String, String)>), Failure> {
    let place = &options.place;
    let serve_options = ServeOptions {
        cluster_name: place.name.clone(),
        secure_port: ports.api_server,
        etcd_ports: ports.etcd,
        ..ServeOptions::default()
    };
    let served = cluster.serve(&serve_options).await;
    let served = served.map_err(|error| Failure::failed(format!("cannot open the lab's ports: {error}")))?;
    options.journals.store_value("ports", &Ports::of(&served));
    let shown = |path: &Path| path.display().to_string();
    let mut env = Vec::new();
    let mut set = |name: &str, value: String| env.push((name.to_owned(), value));
    set("LABKIT_LAB", place.name.clone());
    // If the terminal already has this variable, overwrite it. Otherwise its old value would override `--lang`.
    let is_set = std::env::var_os(LAB_LANGUAGE_VARIABLE).is_some();
    if is_set || options.live.language != language_of_system() {
        set(LAB_LANGUAGE_VARIABLE, options.live.language.code().to_owned());
    }
    if let Some(kubeconfig) = &served.kubeconfig {
        LabState::write_private(&place.kubeconfig(), kubeconfig)?;
        set("KUBECONFIG", shown(&place.kubeconfig()));
    }
    let etcd = place.etcd();
    let files = [
        ("ETCDCTL_CACERT", etcd.join("ca.crt"), &served.etcd_ca_pem),
        ("ETCDCTL_CERT", etcd.join("client.crt"), &served.etcd_cert_pem),
        ("ETCDCTL_KEY", etcd.join("client.key"), &served.etcd_key_pem),
    ];
    let endpoints: Vec<&str> = served.etcd_endpoints.iter().map(|(_, url)| url.as_str()).collect();
    set("ETCDCTL_API", "3".to_owned());
    set("ETCDCTL_ENDPOINTS", endpoints.join(","));
    for (name, path, pem) in files {
        LabState::write_private(&path, pem)?;
        set(name, shown(&path));
    }
    let exports = env.iter().map(|(name, value)| format!("export {name}={}\n", shell_quoted(value)));
    LabState::write_private(&place.env(), &exports.collect::<String>())?;
    Ok((served, env))
}
