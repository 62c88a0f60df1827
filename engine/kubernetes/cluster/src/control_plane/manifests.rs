//! The manifests of the control plane's static pods. Counterpart: kubeadm's `phases/controlplane`, `phases/etcd`.
//!
//! Work of the first edition edits these files by line number, so its replay gets the lines of that edition.

use std::net::Ipv4Addr;

use labkit_apiserver::AuthorizationMode;
use labkit_node::Version;
use labkit_sim::{Difference, World};
use serde_json::{Value, json};

use super::certificates::list::{KUBERNETES, PKI};
use super::flag_files::FLAG_FILES;
use super::{data_directories, kube_proxy};
use crate::layout::{
    self, SystemComponent, control_plane_nodes, has_authorization_mode, pod_range, target_of,
};
use crate::spec::{ClusterSpec, Flags};
use crate::target::Target;

/// The namespace of the control plane's pods.
pub(super) const NAMESPACE: &str = "kube-system";

const AUDIT_LOG_FLAG: &str = "audit-log-path";

/// Verbosity of the components at the start.
pub(super) const VERBOSITY: u8 = 2;

/// The flags of a component.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ComponentFlags {
    /// Addresses, certificates and kubeconfigs, with which the cluster connects the component to the others.
    pub connecting: Flags,
    /// Flags that the component parses itself.
    pub own: Flags,
}

/// Returns the flags that a component has at the start.
pub(super) fn flags(
    world: &World,
    spec: &ClusterSpec,
    node: &str,
    program: SystemComponent,
) -> ComponentFlags {
    let has_longer_files = world.edition().has(Difference::LongerNodeFiles);
    let index = control_plane_nodes(spec)
        .iter()
        .position(|name| name == node)
        .and_then(|index| u8::try_from(index).ok());
    let address = layout::address(index.unwrap_or_default());
    let file = |name: &str| format!("{PKI}/{name}");
    let kubeconfigs = |name: &str| {
        let mut flags = vec!["kubeconfig"];
        if has_longer_files {
            flags.extend(["authentication-kubeconfig", "authorization-kubeconfig"]);
        }
        flags.into_iter().map(|flag| (flag, format!("{KUBERNETES}/{name}.conf"))).collect::<Vec<_>>()
    };
    let set = |pairs: Vec<(&str, String)>| -> Flags {
        pairs.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
    };
    let with_defaults = |defaults: Vec<(&str, String)>, own: Option<&Flags>| -> Flags {
        let mut flags = set(defaults);
        flags.extend(own.into_iter().flatten().map(|(name, value)| (name.clone(), value.clone())));
        flags
    };
    match program {
        SystemComponent::Etcd => {
            let member = target_of(spec, node, program).map(|target| target.component()).unwrap_or_default();
            let connecting = vec![
                ("advertise-client-urls", format!("https://{address}:2379")),
                ("cert-file", file("etcd/server.crt")),
                ("client-cert-auth", "true".to_owned()),
                ("key-file", file("etcd/server.key")),
                ("listen-client-urls", format!("https://127.0.0.1:2379,https://{address}:2379")),
                ("listen-peer-urls", format!("https://{address}:2380")),
                ("name", member),
                ("peer-cert-file", file("etcd/peer.crt")),
                ("peer-client-cert-auth", "true".to_owned()),
                ("peer-key-file", file("etcd/peer.key")),
                ("peer-trusted-ca-file", file("etcd/ca.crt")),
                ("trusted-ca-file", file("etcd/ca.crt")),
            ];
            let own = set(vec![("data-dir", data_directories::DEFAULT.to_owned())]);
            ComponentFlags { connecting: set(connecting), own }
        }
        SystemComponent::ApiServer => {
            let mut connecting = vec![
                ("advertise-address", address.to_string()),
                ("client-ca-file", file("ca.crt")),
                ("kubelet-client-certificate", file("apiserver-kubelet-client.crt")),
                ("kubelet-client-key", file("apiserver-kubelet-client.key")),
                ("secure-port", "6443".to_owned()),
                ("service-account-key-file", file("sa.pub")),
                ("service-account-signing-key-file", file("sa.key")),
                ("storage-media-type", "application/json".to_owned()),
                ("tls-cert-file", file("apiserver.crt")),
                ("tls-private-key-file", file("apiserver.key")),
            ];
            let is_simulated = spec.etcd.as_ref().is_some_and(|etcd| etcd.external.is_none());
            let is_local = target_of(spec, node, SystemComponent::Etcd).is_some();
            if is_simulated && (is_local || has_longer_files) {
                let host = if is_local { Ipv4Addr::LOCALHOST } else { layout::address(0) };
                connecting.push(("etcd-servers", format!("https://{host}:2379")));
                connecting.push(("etcd-cafile", file("etcd/ca.crt")));
                connecting.push(("etcd-certfile", file("apiserver-etcd-client.crt")));
                connecting.push(("etcd-keyfile", file("apiserver-etcd-client.key")));
            }
            let mut defaults = vec![("service-cluster-ip-range", "10.96.0.0/12".to_owned())];
            let own = spec.api_server.as_ref().map(|spec| &spec.flags);
            if !own.is_some_and(|flags| flags.contains_key("authorization-config")) {
                defaults.push(("authorization-mode", "AlwaysAllow".to_owned()));
            }
            ComponentFlags { connecting: set(connecting), own: with_defaults(defaults, own) }
        }
        SystemComponent::ControllerManager => {
            let has_rbac = has_authorization_mode(spec, AuthorizationMode::Rbac);
            let defaults = vec![
                ("allocate-node-cidrs", "true".to_owned()),
                ("cluster-cidr", pod_range(spec).to_owned()),
                ("leader-elect", "true".to_owned()),
                ("use-service-account-credentials", has_rbac.to_string()),
            ];
            let own = spec.controller_manager.as_ref().map(|spec| &spec.flags);
            let mut connecting = vec![
                ("cluster-signing-cert-file", file("ca.crt")),
                ("cluster-signing-key-file", file("ca.key")),
                ("root-ca-file", file("ca.crt")),
                ("service-account-private-key-file", file("sa.key")),
            ];
            connecting.extend(kubeconfigs("controller-manager"));
            ComponentFlags { connecting: set(connecting), own: with_defaults(defaults, own) }
        }
        SystemComponent::Scheduler => {
            let own = spec.scheduler.as_ref().map(|spec| &spec.flags);
            let defaults = vec![("leader-elect", "true".to_owned())];
            let connecting = kubeconfigs("scheduler");
            ComponentFlags { connecting: set(connecting), own: with_defaults(defaults, own) }
        }
        SystemComponent::KubeProxy => {
            let connecting =
                vec![("config", kube_proxy::CONFIG.to_owned()), ("hostname-override", node.to_owned())];
            ComponentFlags { connecting: set(connecting), own: Flags::new() }
        }
    }
}

/// Returns the command of a component, sorted by flag as in kubeadm's manifests.
pub(super) fn command(
    world: &World,
    spec: &ClusterSpec,
    node: &str,
    program: SystemComponent,
) -> Vec<String> {
    let ComponentFlags { connecting: mut all, own } = flags(world, spec, node, program);
    all.extend(own);
    for file in &FLAG_FILES {
        if let Some(value) = all.get_mut(file.flag) {
            file.path.clone_into(value);
        }
    }
    if program != SystemComponent::Etcd {
        all.insert("v".to_owned(), VERBOSITY.to_string());
    }
    let flags = all.into_iter().map(|(name, value)| format!("--{name}={value}"));
    [program.name().to_owned()].into_iter().chain(flags).collect()
}

/// Returns the manifest of a static pod.
pub(super) fn manifest(
    world: &World,
    spec: &ClusterSpec,
    node: &str,
    program: SystemComponent,
    version: Version,
) -> Value {
    let name = program.name();
    let directory = |name: &'static str, path: &'static str| (name, path, "DirectoryOrCreate");
    let certificates = directory("k8s-certs", PKI);
    let mut host_paths = match program {
        SystemComponent::Etcd => {
            vec![
                directory("etcd-certs", "/etc/kubernetes/pki/etcd"),
                directory("etcd-data", data_directories::DEFAULT),
            ]
        }
        SystemComponent::ControllerManager => {
            vec![certificates, ("kubeconfig", "/etc/kubernetes/controller-manager.conf", "FileOrCreate")]
        }
        SystemComponent::Scheduler => vec![("kubeconfig", "/etc/kubernetes/scheduler.conf", "FileOrCreate")],
        SystemComponent::ApiServer | SystemComponent::KubeProxy => vec![certificates],
    };
    let own = flags(world, spec, node, program).own;
    host_paths.extend(audit_log_directory(&own).map(|path| ("audit-logs", path, "DirectoryOrCreate")));
    let files = FLAG_FILES.iter().filter(|file| own.contains_key(file.flag));
    host_paths.extend(files.map(|file| (file.volume, file.path, "File")));
    let mount = |(name, path, kind): &(&str, &str, &str)| match *kind {
        "File" => json!({"mountPath": path, "name": name, "readOnly": true}),
        _ => json!({"mountPath": path, "name": name}),
    };
    let mounts: Vec<Value> = host_paths.iter().map(mount).collect();
    let volume = |(name, path, kind): &(&str, &str, &str)| json!({"hostPath": {"path": path, "type": kind}, "name": name});
    let volumes: Vec<Value> = host_paths.iter().map(volume).collect();
    let cpu = match program {
        SystemComponent::ApiServer => "250m",
        SystemComponent::ControllerManager => "200m",
        _ => "100m",
    };
    let mut manifest = json!({
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"labels": {"component": name, "tier": "control-plane"}, "name": name, "namespace": NAMESPACE},
        "spec": {
            "containers": [{
                "command": command(world, spec, node, program),
                "image": image(program, version),
                "imagePullPolicy": "IfNotPresent",
                "name": name,
                "resources": {"requests": {"cpu": cpu}},
                "volumeMounts": mounts,
            }],
            "hostNetwork": true,
            "priority": 2_000_001_000,
            "priorityClassName": "system-node-critical",
            "securityContext": {"seccompProfile": {"type": "RuntimeDefault"}},
            "volumes": volumes,
        },
    });
    if !world.edition().has(Difference::LongerNodeFiles) {
        manifest["spec"].as_object_mut().expect("it was just made").shift_remove("securityContext");
    }
    manifest
}

/// Returns the image of a component.
pub(super) fn image(program: SystemComponent, version: Version) -> String {
    let tag = match program {
        SystemComponent::Etcd => format!("{}-0", labkit_etcd::VERSION),
        _ => version.to_string(),
    };
    format!("registry.k8s.io/{}:{tag}", program.name())
}

/// Whether the cluster has this component on the node.
pub(super) fn exists(spec: &ClusterSpec, node: &str, program: SystemComponent) -> bool {
    target_of(spec, node, program).is_some_and(|target| !matches!(target, Target::KubeProxy(_)))
}

/// Returns the directory of the audit log, if it is a file.
fn audit_log_directory(flags: &Flags) -> Option<&str> {
    let (directory, _) = flags.get(AUDIT_LOG_FLAG)?.rsplit_once('/')?;
    Some(directory).filter(|directory| !directory.is_empty())
}
