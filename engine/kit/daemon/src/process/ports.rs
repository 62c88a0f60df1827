//! Opens the ports of a lab, and writes the files that point clients at them. The ports stay the same across resets,
//! and across restarts if they are still free, so that variables exported in terminals remain valid.

use std::collections::BTreeMap;
use std::path::Path;

use labkit_cluster::{Cluster, ServeOptions, ServedEndpoints, renew_kubeconfig};
use labkit_commands::status::UP_FOLDER;
use labkit_live::LiveOptions;
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::Failure;
use labkit_storage::environment::{LAB_LANGUAGE_VARIABLE, language_of_system};
use labkit_storage::{LAB_VARIABLE, LabState, SavedWork};
use labkit_text::text;
use serde::{Deserialize, Serialize};

use super::{DaemonOptions, own_user};

/// The name of the value with the saved kubeconfig.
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
        saved.load_value("ports").unwrap_or_default()
    }
}

/// Opens the ports and writes the kubeconfig, the certificates and the env file.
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
    options.saved.store_value("ports", &Ports::of(&served));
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
    let shown = |path: &Path| path.display().to_string();
    let mut env = labkit_variables(place, live);
    let mut set = |name: &str, value: String| env.push((name.to_owned(), value));
    if let Some(kubeconfig) = &served.kubeconfig {
        LabState::write_private(&place.kubeconfig(), kubeconfig)?;
        set("KUBECONFIG", shown(&place.kubeconfig()));
    }
    let (endpoints, pems) = match live.lab.lab.cluster.etcd.as_ref().and_then(|etcd| etcd.external.as_ref()) {
        Some(external) => {
            (external.endpoints.clone(), [&external.ca, &external.cert, &external.key].map(Option::as_ref))
        }
        None => (
            served.etcd_endpoints.iter().map(|(_, url)| url.clone()).collect(),
            [&served.etcd_ca_pem, &served.etcd_cert_pem, &served.etcd_key_pem].map(Some),
        ),
    };
    set("ETCDCTL_API", "3".to_owned());
    set("ETCDCTL_ENDPOINTS", endpoints.join(","));
    let files = [("ETCDCTL_CACERT", "ca.crt"), ("ETCDCTL_CERT", "client.crt"), ("ETCDCTL_KEY", "client.key")];
    for ((name, file), pem) in files.into_iter().zip(pems) {
        let Some(pem) = pem else { continue };
        let path = place.etcd().join(file);
        LabState::write_private(&path, pem)?;
        set(name, shown(&path));
    }
    write_env_file(place, live, env)
}

/// Like [`write_files`], for a cluster that has only a kubeconfig.
pub(super) fn write_files_for_real_cluster(
    place: &LabState,
    live: &LiveOptions,
    kubeconfig: &str,
) -> Result<Vec<(String, String)>, Failure> {
    LabState::write_private(&place.kubeconfig(), kubeconfig)?;
    let mut env = labkit_variables(place, live);
    env.push(("KUBECONFIG".to_owned(), place.kubeconfig().display().to_string()));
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
