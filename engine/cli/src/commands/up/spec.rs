//! Builds the cluster of `labkit up` from its flags and the files that they name.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use labkit_cluster::node::Catalogue;
use labkit_cluster::spec::{
    ApiServerSpec, CloudSpec, ControlPlaneSpec, ControllerManagerSpec, EtcdSpec, GatewayControllerSpec,
    IngressControllerSpec, MetricsServerSpec, NetworkSpec, NodesSpec, SchedulerSpec,
};
use labkit_cluster::{ClusterSpec, StaticTokens, names_a_file, with_referenced_files};
use labkit_course::MemoryFiles;
use labkit_course::kubeadm::{self, Kubeadm};
use labkit_screen::{Failure, Screen, cannot_read};
use labkit_text::{Text, text};

use super::UpArguments;

/// Reads a kubeadm file, and warns about unsupported fields.
pub fn read_kubeadm(screen: &Screen, file: &Path) -> Result<Kubeadm, Failure> {
    let name = file.display();
    let read_file = |path: &Path| fs::read_to_string(path);
    let kubeadm = kubeadm::parse(&read_text(file)?, Some(&read_file)).map_err(|problems| {
        let problems: Vec<&str> =
            problems.iter().map(|problem| problem.for_language(screen.language)).collect();
        let problems = problems.join("; ");
        Failure::usage(format!("{name}: {problems}"))
    })?;
    for warning in &kubeadm.warnings {
        screen.warn(format!("{name}: {}", warning.for_language(screen.language)));
    }
    Ok(kubeadm)
}

/// Combines the arguments and the kubeadm file into a cluster. Invalid values are usage errors.
pub fn cluster_spec(
    screen: &Screen,
    arguments: &UpArguments,
    kubeadm: Kubeadm,
) -> Result<ClusterSpec, Failure> {
    let static_tokens = match &arguments.token_auth_file {
        None => StaticTokens::default(),
        Some(file) => StaticTokens::parse(&read_text(file)?)
            .map_err(|error| Failure::usage(format!("--token-auth-file {}: {error}", file.display())))?,
    };
    let flags = api_server_flags(screen, arguments, kubeadm.api_server)?;
    let mut controllers = kubeadm.controller_manager;
    if let Some(names) = &arguments.controllers {
        controllers.insert("controllers".to_owned(), names.clone());
    }
    if arguments.storage {
        controllers.insert("enable-hostpath-provisioner".to_owned(), "true".to_owned());
    }
    if kubeadm.etcd.external.is_some() && arguments.etcd.is_some_and(|members| members != 1) {
        return Err(Failure::usage(text!(
            "--etcd cannot be used with a file that configures an external etcd"
        )));
    }
    let nodes = (arguments.nodes > 0).then(|| NodesSpec {
        count: arguments.nodes,
        plugins: arguments.node_plugins.clone(),
        ..NodesSpec::default()
    });
    let members = arguments.etcd.unwrap_or(kubeadm.etcd.members);
    // Each member has a node of the control plane, which also runs the other components.
    let replicas =
        if arguments.control_plane && kubeadm.etcd.external.is_none() { members.clamp(1, 5) } else { 1 };
    let spec = ClusterSpec {
        preset: None,
        edition: None,
        unknown_images: None,
        sleep: Default::default(),
        kubeadm: None,
        programs: Default::default(),
        etcd: Some(EtcdSpec { members, ..kubeadm.etcd }),
        api_server: Some(ApiServerSpec {
            flags,
            static_tokens,
            certificate_names: kubeadm.certificate_names,
            replicas,
        }),
        controller_manager: Some(ControllerManagerSpec { flags: controllers, replicas }),
        scheduler: Some(SchedulerSpec { flags: kubeadm.scheduler, replicas }),
        nodes,
        control_plane: arguments.control_plane.then(ControlPlaneSpec::default),
        network: network(arguments),
        cloud: arguments.cloud.then(CloudSpec::default),
        ingress_controller: arguments.ingress.then(IngressControllerSpec::default),
        gateway_controller: arguments.gateway.then(GatewayControllerSpec::default),
        shelf: Default::default(),
        metrics_server: arguments.metrics_server.then(MetricsServerSpec::default),
        images: arguments.images.as_deref().map(images).transpose()?.unwrap_or_default().0,
    };
    match spec.problems().as_slice() {
        [] => Ok(spec),
        problems => {
            let messages = problems.iter().map(|problem| &problem.message);
            Err(Failure::usage(Text::joined(messages, "; ")).next("labkit up --help"))
        }
    }
}

/// Adds the flags of the command line to those of the kubeadm file. A flag that names a file gets its content.
fn api_server_flags(
    screen: &Screen,
    arguments: &UpArguments,
    mut flags: BTreeMap<String, String>,
) -> Result<BTreeMap<String, String>, Failure> {
    let audit_policy = arguments.audit_policy_file.as_deref().map(read_text).transpose()?;
    let named = [
        ("audit-policy-file", &audit_policy),
        ("audit-log-path", &arguments.audit_log_path),
        ("service-cluster-ip-range", &arguments.service_cluster_ip_range),
        ("authorization-mode", &arguments.authorization_mode),
        ("anonymous-auth", &arguments.anonymous_auth),
        ("etcd-compaction-interval", &arguments.etcd_compaction_interval),
        ("enable-admission-plugins", &arguments.enable_admission_plugins),
        ("disable-admission-plugins", &arguments.disable_admission_plugins),
    ];

    if !arguments.control_plane && flags.remove("audit-log-path").is_some() {
        screen.warn(text!(
            "audit-log-path has no effect without --control-plane: the log is a file on the master node"
        ));
    }
    for (name, value) in named {
        if let Some(value) = value {
            flags.insert(name.to_owned(), value.clone());
        }
    }
    for flag in &arguments.api_server_flags {
        let (name, value) = flag
            .trim_start_matches('-')
            .split_once('=')
            .ok_or_else(|| Failure::usage(text!("--api-server-flag {flag}: expected NAME=VALUE")))?;
        let value =
            if names_a_file(name) { read_flag_file(name, Path::new(value))? } else { value.to_owned() };
        flags.insert(name.to_owned(), value);
    }
    Ok(flags)
}

fn network(arguments: &UpArguments) -> Option<NetworkSpec> {
    let is_wanted = arguments.network || arguments.cloud || arguments.ingress || arguments.gateway;
    is_wanted.then(|| NetworkSpec {
        proxy_mode: arguments.proxy_mode.clone(),
        load_balancers: arguments.load_balancers,
        ..NetworkSpec::default()
    })
}

fn images(file: &Path) -> Result<Catalogue, Failure> {
    let name = file.to_string_lossy();
    let files = MemoryFiles([(name.to_string(), read_text(file)?.into_bytes())].into());
    labkit_course::load_images(&files, &name).map_err(Failure::diagnostics)
}

/// Reads the file that a flag of the API server names, with the files that it refers to.
fn read_flag_file(flag: &str, file: &Path) -> Result<String, Failure> {
    let read_other = |other: &Path| fs::read_to_string(other).map_err(|error| error.to_string());
    with_referenced_files(flag, file, read_text(file)?, &read_other).map_err(Failure::usage)
}

pub fn read_text(file: &Path) -> Result<String, Failure> {
    let bytes = fs::read(file).map_err(|error| cannot_read(file, &error))?;
    labkit_notation::document::decode(&file.to_string_lossy(), &bytes)
        .map_err(|problem| Failure::diagnostics(vec![problem]))
}
