//! Reads the kubeadm file of a lab or of `labkit up --config`: a `ClusterConfiguration` of `kubeadm.k8s.io/v1beta3` or
//! `v1beta4`.
//! Fields that labkit does not support, and fields that kubeadm does not know, are reported as warnings.

mod etcd;
pub mod in_lab;

use std::collections::BTreeMap;
use std::path::Path;

use labkit_api::FlagError;
use labkit_cluster::spec::EtcdSpec;
use labkit_cluster::{KUBERNETES_RELEASE, names_a_file, upstream_flags, with_referenced_files};
use labkit_text::{Text, text};
use serde::Deserialize;
use serde_yaml::{Mapping, Value};

/// The settings of a file.
#[derive(Debug, Default, PartialEq)]
pub struct Kubeadm {
    pub cluster_name: Option<String>,
    pub etcd: EtcdSpec,
    pub api_server: BTreeMap<String, String>,
    pub controller_manager: BTreeMap<String, String>,
    pub scheduler: BTreeMap<String, String>,
    /// Names in the certificate of the API server.
    pub certificate_names: Vec<String>,
    /// Fields that labkit does not support.
    pub warnings: Vec<Text>,
}

/// Reads a file on the host. `None` in a lab, which cannot access the host's files.
pub type ReadFile<'a> = Option<&'a dyn Fn(&Path) -> std::io::Result<String>>;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Version {
    V1Beta3,
    V1Beta4,
}

/// Whether labkit supports a field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Field {
    Supported,
    Unsupported,
    /// A field of one API version only, which labkit does not support.
    UnsupportedIn(Version),
}

use Field::{Supported, Unsupported, UnsupportedIn};
use Version::{V1Beta3, V1Beta4};

/// All fields of a ClusterConfiguration.
const FIELDS: &[(&str, Field)] = &[
    ("apiVersion", Supported),
    ("kind", Supported),
    ("clusterName", Supported),
    ("kubernetesVersion", Supported),
    ("networking.serviceSubnet", Supported),
    ("networking.podSubnet", Supported),
    ("networking.dnsDomain", Supported),
    ("etcd.external.endpoints", Supported),
    ("etcd.external.caFile", Supported),
    ("etcd.external.certFile", Supported),
    ("etcd.external.keyFile", Supported),
    ("etcd.local.extraArgs", Supported),
    ("etcd.local.dataDir", Unsupported),
    ("etcd.local.imageRepository", Unsupported),
    ("etcd.local.imageTag", Unsupported),
    ("etcd.local.serverCertSANs", Unsupported),
    ("etcd.local.peerCertSANs", Unsupported),
    ("etcd.local.extraEnvs", UnsupportedIn(V1Beta4)),
    ("apiServer.extraArgs", Supported),
    ("apiServer.extraVolumes", Unsupported),
    ("apiServer.certSANs", Supported),
    ("apiServer.timeoutForControlPlane", UnsupportedIn(V1Beta3)),
    ("apiServer.extraEnvs", UnsupportedIn(V1Beta4)),
    ("controllerManager.extraArgs", Supported),
    ("controllerManager.extraVolumes", Unsupported),
    ("controllerManager.extraEnvs", UnsupportedIn(V1Beta4)),
    ("scheduler.extraArgs", Supported),
    ("scheduler.extraVolumes", Unsupported),
    ("scheduler.extraEnvs", UnsupportedIn(V1Beta4)),
    ("controlPlaneEndpoint", Supported),
    ("certificatesDir", Unsupported),
    ("imageRepository", Unsupported),
    ("featureGates", Unsupported),
    ("dns.imageRepository", Unsupported),
    ("dns.imageTag", Unsupported),
    ("dns.disabled", UnsupportedIn(V1Beta4)),
    ("proxy.disabled", UnsupportedIn(V1Beta4)),
    ("encryptionAlgorithm", UnsupportedIn(V1Beta4)),
    ("caCertificateValidityPeriod", UnsupportedIn(V1Beta4)),
    ("certificateValidityPeriod", UnsupportedIn(V1Beta4)),
];

/// Other kinds that a kubeadm file may contain.
const OTHER_KINDS: &[&str] = &[
    "InitConfiguration",
    "JoinConfiguration",
    "ResetConfiguration",
    "UpgradeConfiguration",
    "KubeProxyConfiguration",
    "KubeletConfiguration",
];

/// The only values that labkit supports.
const POD_SUBNET: &str = "10.244.0.0/16";
const DNS_DOMAIN: &str = "cluster.local";

/// Parses a file. `Err` contains all problems. `read` returns the files that it refers to.
pub fn parse(text: &str, read: ReadFile<'_>) -> Result<Kubeadm, Vec<Text>> {
    let mut warnings = Vec::new();
    let mut found = None;
    for document in serde_yaml::Deserializer::from_str(text) {
        let document = Value::deserialize(document).map_err(|error| vec![Text::plain(error.to_string())])?;
        if document.is_null() {
            continue;
        }
        let field = |name: &str| document.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        let kind = field("kind");
        let version = field("apiVersion");
        match (kind.as_str(), version.as_str()) {
            ("ClusterConfiguration", _) if found.is_some() => {
                return Err(vec![text!("the file contains more than one ClusterConfiguration")]);
            }
            ("ClusterConfiguration", "kubeadm.k8s.io/v1beta3") => found = Some((document, V1Beta3)),
            ("ClusterConfiguration", "kubeadm.k8s.io/v1beta4") => found = Some((document, V1Beta4)),
            ("ClusterConfiguration", version) => {
                return Err(vec![text!(
                    "apiVersion {version:?} is not supported; use kubeadm.k8s.io/v1beta3 or kubeadm.k8s.io/v1beta4"
                )]);
            }
            (other, _) if OTHER_KINDS.contains(&other) => {
                warnings.push(text!("{other} is not supported"));
            }
            (other, _) => warnings.push(text!("{other:?} is not a kubeadm kind, so the document is ignored")),
        }
    }
    let Some((document, version)) = found else {
        return Err(vec![text!("the file contains no ClusterConfiguration")]);
    };
    let mut reader = Reader { document, version, warnings, problems: Vec::new() };
    let kubeadm = reader.read(read);
    if reader.problems.is_empty() { Ok(kubeadm) } else { Err(reader.problems) }
}

struct Reader {
    document: Value,
    version: Version,
    warnings: Vec<Text>,
    problems: Vec<Text>,
}

impl Reader {
    fn read(&mut self, read: ReadFile<'_>) -> Kubeadm {
        if self.version == V1Beta3 {
            self.warnings.push(text!("your configuration file uses a deprecated API spec: \"kubeadm.k8s.io/v1beta3\"; migrate to v1beta4"));
        }
        let document = self.document.clone();
        self.warn_about_fields(document.as_mapping().unwrap_or(&Mapping::new()), "");
        let mut kubeadm = Kubeadm { cluster_name: self.text("clusterName"), ..Kubeadm::default() };
        self.etcd(&mut kubeadm.etcd, read);
        for (component, flags) in [
            ("apiServer", &mut kubeadm.api_server),
            ("controllerManager", &mut kubeadm.controller_manager),
            ("scheduler", &mut kubeadm.scheduler),
        ] {
            for (name, value) in self.arguments(&format!("{component}.extraArgs")) {
                if component != "apiServer" || !names_a_file(&name) {
                    self.flag(component, name, value, flags);
                } else if let Some(content) = self.flag_file(&name, &value, read) {
                    self.flag(component, name, content, flags);
                }
            }
        }
        if let Some(subnet) = self.text("networking.serviceSubnet") {
            // The argument takes precedence over the subnet.
            let name = "service-cluster-ip-range";
            if !kubeadm.api_server.contains_key(name) {
                self.flag("apiServer", name.to_owned(), subnet, &mut kubeadm.api_server);
            }
        }
        if kubeadm.api_server.contains_key("audit-log-path")
            && !kubeadm.api_server.contains_key("audit-policy-file")
        {
            self.warnings.push(text!("apiServer.extraArgs: audit-log-path: the log stays empty unless audit-policy-file is also set"));
        }
        kubeadm.certificate_names = self.certificate_names();
        let is_supported = |version: &str| {
            format!("{}.", version.trim_start_matches('v')).starts_with(&format!("{KUBERNETES_RELEASE}."))
        };
        self.warn_if_different("kubernetesVersion", KUBERNETES_RELEASE, is_supported);
        self.warn_if_different("networking.podSubnet", POD_SUBNET, |subnet| subnet == POD_SUBNET);
        self.warn_if_different("networking.dnsDomain", DNS_DOMAIN, |domain| domain == DNS_DOMAIN);
        kubeadm.warnings = std::mem::take(&mut self.warnings);
        kubeadm
    }

    /// Returns the text of the file that a flag of the API server names.
    fn flag_file(&mut self, name: &str, path: &str, read: ReadFile<'_>) -> Option<String> {
        let Some(read) = read else {
            self.warnings.push(text!("apiServer.extraArgs: {name}: a lab cannot read {path}; put the file's contents in cluster.apiServer.flags"));
            return None;
        };
        let read = |path: &Path| read(path).map_err(|error| error.to_string());
        let file = Path::new(path);
        match read(file).and_then(|text| with_referenced_files(name, file, text, &read)) {
            Ok(text) => Some(text),
            Err(error) => {
                self.problems.push(Text::plain(format!("apiServer.extraArgs: {name}: {path}: {error}")));
                None
            }
        }
    }

    /// Returns `certSANs` and the host of `controlPlaneEndpoint`.
    fn certificate_names(&mut self) -> Vec<String> {
        let path = "apiServer.certSANs";
        let mut names = match self.at(path).map(serde_yaml::from_value::<Vec<String>>) {
            Some(Ok(names)) => names,
            Some(Err(_)) => {
                self.invalid(path, text!("a list of strings"));
                Vec::new()
            }
            None => Vec::new(),
        };
        let endpoint = self.text("controlPlaneEndpoint").unwrap_or_default();
        let host = endpoint.rsplit_once(':').map_or(endpoint.as_str(), |(host, _)| host);
        if !host.is_empty() {
            self.warnings.push(text!("controlPlaneEndpoint: {host} is added to the API server's certificate, but no DNS record is created for it"));
            if !names.iter().any(|name| name == host) {
                names.push(host.to_owned());
            }
        }
        if !names.iter().all(|name| name.is_ascii()) {
            self.invalid(path, text!("a list of DNS names and IP addresses"));
        }
        names
    }

    /// Warns about unknown and unsupported fields.
    fn warn_about_fields(&mut self, fields: &Mapping, above: &str) {
        for (name, value) in fields {
            let path = format!("{above}{}", name.as_str().unwrap_or("?"));
            let known = FIELDS.iter().find(|(known, _)| *known == path).map(|(_, field)| *field);
            let within = format!("{path}.");
            let has_fields = FIELDS.iter().any(|(known, _)| known.starts_with(&within));
            match (known, value) {
                (Some(Supported), _) => {}
                (Some(UnsupportedIn(version)), _) if version != self.version => self.unknown(&path),
                (Some(_), _) => self.unsupported(&path),
                (None, Value::Mapping(fields)) if has_fields => self.warn_about_fields(fields, &within),
                (None, Value::Null) if has_fields => {}
                (None, _) if has_fields => self.invalid(&path, text!("a map")),
                (None, _) => self.unknown(&path),
            }
        }
    }

    fn unknown(&mut self, path: &str) {
        let warning = text!("strict decoding error: unknown field {path:?}; it is ignored");
        self.warnings.push(warning);
    }

    fn unsupported(&mut self, path: &str) {
        self.warnings.push(text!("{path} is not supported"));
    }

    fn invalid(&mut self, path: &str, wanted: Text) {
        self.problems.push(text!("{path} must be {wanted}"));
    }

    fn warn_if_different(&mut self, path: &str, served: &str, is_supported: impl Fn(&str) -> bool) {
        let Some(asked) = self.text(path).filter(|asked| !is_supported(asked)) else { return };
        self.warnings.push(text!("{path}: {asked} is not supported; using {served}"));
    }

    fn at(&self, path: &str) -> Option<Value> {
        let found = path.split('.').try_fold(&self.document, |value, name| value.get(name))?;
        Some(found.clone()).filter(|value| !value.is_null())
    }

    fn text(&mut self, path: &str) -> Option<String> {
        match self.at(path)? {
            Value::String(text) => Some(text).filter(|text| !text.is_empty()),
            _ => {
                self.invalid(path, text!("a string"));
                None
            }
        }
    }

    /// `extraArgs`: a map in v1beta3, a list of names and values in v1beta4.
    fn arguments(&mut self, path: &str) -> Vec<(String, String)> {
        let read: Option<Vec<(String, String)>> = match (self.version, self.at(path)) {
            (_, None) => Some(Vec::new()),
            (V1Beta3, Some(value)) => serde_yaml::from_value::<BTreeMap<String, String>>(value)
                .ok()
                .map(|map| map.into_iter().collect()),
            (V1Beta4, Some(value)) => serde_yaml::from_value::<Vec<Argument>>(value)
                .ok()
                .map(|list| list.into_iter().map(|argument| (argument.name, argument.value)).collect()),
        };
        read.unwrap_or_else(|| {
            let wanted = match self.version {
                V1Beta3 => text!("a map of strings in v1beta3"),
                V1Beta4 => text!("a list of {{name, value}} in v1beta4"),
            };
            self.invalid(path, wanted);
            Vec::new()
        })
    }

    /// Adds a flag of a component, if labkit supports it.
    fn flag(&mut self, component: &str, name: String, value: String, flags: &mut BTreeMap<String, String>) {
        let alone = BTreeMap::from([(name.clone(), value.clone())]);
        let program = match component {
            "apiServer" => "kube-apiserver",
            "scheduler" => "kube-scheduler",
            _ => "kube-controller-manager",
        };
        match upstream_flags::parse(program, &alone) {
            Err(FlagError::Unknown(_) | FlagError::Removed { .. }) => {
                self.unsupported(&format!("{component}.extraArgs: {name}"));
            }
            Err(FlagError::Invalid(message)) => {
                self.problems.push(Text::plain(format!("{component}: {message}")))
            }
            // A flag may need another one. The spec of the whole cluster checks that.
            Err(FlagError::Inconsistent(_)) | Ok(()) => {
                flags.insert(name, value);
            }
        }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Argument {
    name: String,
    value: String,
}

#[cfg(test)]
mod tests;
