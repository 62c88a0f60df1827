//! Opens the ports of a lab, and writes the files that point clients at them. The ports stay the same across resets,
//! and across restarts if they are still free, so that variables exported in terminals remain valid.

use std::collections::BTreeMap;
use std::path::Path;

use labkit_cluster::{Cluster, ServeOptions, ServedEndpoints, renew_kubeconfig};
use labkit_commands::status::UP_FOLDER;
use labkit_live::LiveOptions;
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::Failure;
use labkit_text::text;
use serde::{Deserialize, Serialize};

use super::{DaemonOptions, own_user};
use crate::storage::environment::{LAB_LANGUAGE_VARIABLE, language_of_system};
use crate::storage::{LAB_VARIABLE, LabState, SavedWork};

/// The names of the values that are saved with the work.
const PORTS: &str = "ports";
const KUBECONFIG: &str = "kubeconfig";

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

    pub fn last_used(saved: &SavedWork) -> Ports {
        saved.load_value(PORTS).unwrap_or_default()
    }
}

/// Opens the ports and writes the kubeconfig, the certificates and the env file. Returns the endpoints, and the
/// variables that the env file exports.
pub(super) async fn serve(
    cluster: &Cluster,
    options: &DaemonOptions,
    ports: Ports,
) -> Result<(ServedEndpoints, Vec<(String, String)>), Failure> {
    own_user::restrict_ports(cluster.world())?;
    let place = &options.place;
    let serve_options = ServeOptions {
        cluster_name: place.name.clone(),
        secure_port: ports.api_server,
        etcd_ports: ports.etcd,
        may_use_other_ports: true,
        ..ServeOptions::default()
    };
    let served = cluster.serve(&serve_options).await;
    let mut served =
        served.map_err(|error| Failure::failed(text!("cannot open the lab's ports: {error}")))?;
    options.saved.store_value(PORTS, &Ports::of(&served));
    if options.snapshot.is_some()
        && let Some(earlier) = read_kubeconfig(place).or_else(|| options.saved.load_value(KUBECONFIG))
    {
        served.kubeconfig = served.kubeconfig.map(|issued| renew_kubeconfig(&earlier, &issued));
    }
    let env = write_files(place, &options.live, &served)?;
    Ok((served, env))
}

/// Saves the kubeconfig of a lab that ends, because the student may have added users and contexts.
pub(super) fn save_kubeconfig(options: &DaemonOptions) {
    if let Some(text) = read_kubeconfig(&options.place) {
        options.saved.store_value(KUBECONFIG, &text);
    }
}

fn read_kubeconfig(place: &LabState) -> Option<String> {
    std::fs::read_to_string(place.kubeconfig()).ok()
}

/// Writes the kubeconfig, the certificates and the env file. Returns the variables that the env file exports.
pub(super) fn write_files(
    place: &LabState,
    live: &LiveOptions,
    served: &ServedEndpoints,
) -> Result<Vec<(String, String)>, Failure> {
    let mut env = labkit_variables(place, live);
    if let Some(kubeconfig) = &served.kubeconfig {
        write_file_for_variable(&mut env, "KUBECONFIG", &place.kubeconfig(), kubeconfig)?;
    }

    let etcd = EtcdAccess::of(live, served);
    env.push(("ETCDCTL_API".to_owned(), "3".to_owned()));
    env.push(("ETCDCTL_ENDPOINTS".to_owned(), etcd.endpoints.join(",")));
    if let Some(pem) = etcd.ca {
        write_file_for_variable(&mut env, "ETCDCTL_CACERT", &place.etcd().join("ca.crt"), pem)?;
    }
    if let Some(pem) = etcd.certificate {
        write_file_for_variable(&mut env, "ETCDCTL_CERT", &place.etcd().join("client.crt"), pem)?;
    }
    if let Some(pem) = etcd.key {
        write_file_for_variable(&mut env, "ETCDCTL_KEY", &place.etcd().join("client.key"), pem)?;
    }
    write_env_file(place, live, env)
}

/// The addresses of the lab's etcd, and the credentials for it in PEM. An external etcd may need none.
struct EtcdAccess<'a> {
    endpoints: Vec<String>,
    ca: Option<&'a str>,
    certificate: Option<&'a str>,
    key: Option<&'a str>,
}

impl<'a> EtcdAccess<'a> {
    fn of(live: &'a LiveOptions, served: &'a ServedEndpoints) -> EtcdAccess<'a> {
        match live.lab.lab.cluster.etcd.as_ref().and_then(|etcd| etcd.external.as_ref()) {
            Some(external) => EtcdAccess {
                endpoints: external.endpoints.clone(),
                ca: external.ca.as_deref(),
                certificate: external.cert.as_deref(),
                key: external.key.as_deref(),
            },
            None => EtcdAccess {
                endpoints: served.etcd_endpoints.iter().map(|(_, url)| url.clone()).collect(),
                ca: Some(&served.etcd_ca_pem),
                certificate: Some(&served.etcd_cert_pem),
                key: Some(&served.etcd_key_pem),
            },
        }
    }
}

/// Writes a file that only the user can read, and adds a variable with its path to `env`.
fn write_file_for_variable(
    env: &mut Vec<(String, String)>,
    variable: &str,
    path: &Path,
    content: &str,
) -> Result<(), Failure> {
    LabState::write_private(path, content)?;
    env.push((variable.to_owned(), path.display().to_string()));
    Ok(())
}

/// Like [`write_files`], for a cluster that has only a kubeconfig.
pub(super) fn write_files_for_real_cluster(
    place: &LabState,
    live: &LiveOptions,
    kubeconfig: &str,
) -> Result<Vec<(String, String)>, Failure> {
    let mut env = labkit_variables(place, live);
    write_file_for_variable(&mut env, "KUBECONFIG", &place.kubeconfig(), kubeconfig)?;
    write_env_file(place, live, env)
}

/// Returns the variables that labkit's commands read.
fn labkit_variables(place: &LabState, live: &LiveOptions) -> Vec<(String, String)> {
    let mut env = vec![(LAB_VARIABLE.to_owned(), place.name.clone())];
    // If the terminal already has this variable, overwrite it. Otherwise its old value would override `--lang`.
    let is_set = std::env::var_os(LAB_LANGUAGE_VARIABLE).is_some();
    if is_set || live.language != language_of_system() {
        env.push((LAB_LANGUAGE_VARIABLE.to_owned(), live.language.code().to_owned()));
    }
    env
}

/// Writes the script that exports the variables. Returns them.
fn write_env_file(
    place: &LabState,
    live: &LiveOptions,
    mut env: Vec<(String, String)>,
) -> Result<Vec<(String, String)>, Failure> {
    let mut script = String::new();
    if live.lab.lab.mode().has_tasks() {
        // The terminal may have been connected to `labkit up` before.
        script += &format!("export {UP_FOLDER}=\n");
    } else {
        env.push((UP_FOLDER.to_owned(), place.dir.display().to_string()));
    }
    script.extend(env.iter().map(|(name, value)| format!("export {name}={}\n", shell_quoted(value))));
    LabState::write_private(&place.env(), &script)?;
    Ok(env)
}
