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

impl Version {
    fn parse(api_version: &str) -> Result<Version, Text> {
        match api_version {
            "kubeadm.k8s.io/v1beta3" => Ok(V1Beta3),
            "kubeadm.k8s.io/v1beta4" => Ok(V1Beta4),
            version => Err(text!(
                "apiVersion {version:?} is not supported; use kubeadm.k8s.io/v1beta3 or kubeadm.k8s.io/v1beta4"
            )),
        }
    }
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
    let mut reader = Reader::of_cluster_configuration(text).map_err(|problem| vec![problem])?;
    let kubeadm = reader.settings(read);
    if reader.problems.is_empty() { Ok(kubeadm) } else { Err(reader.problems) }
}

/// A component of the control plane that takes `extraArgs`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Component {
    ApiServer,
    ControllerManager,
    Scheduler,
}

impl Component {
    /// The name of its section in the file.
    fn section(self) -> &'static str {
        match self {
            Component::ApiServer => "apiServer",
            Component::ControllerManager => "controllerManager",
            Component::Scheduler => "scheduler",
        }
    }

    fn program(self) -> &'static str {
        match self {
            Component::ApiServer => "kube-apiserver",
            Component::ControllerManager => "kube-controller-manager",
            Component::Scheduler => "kube-scheduler",
        }
    }
}

/// Reads the fields of a ClusterConfiguration, and collects their warnings and problems.
struct Reader {
    document: Value,
    version: Version,
    warnings: Vec<Text>,
    problems: Vec<Text>,
}

impl Reader {
    /// Finds the one ClusterConfiguration among the documents of a file. Each other document gets a warning.
    fn of_cluster_configuration(text: &str) -> Result<Reader, Text> {
        let mut warnings = Vec::new();
        let mut found = None;
        for document in serde_yaml::Deserializer::from_str(text) {
            let document = Value::deserialize(document).map_err(|error| Text::plain(error.to_string()))?;
            if document.is_null() {
                continue;
            }
            let field = |name: &str| document.get(name).and_then(Value::as_str).unwrap_or_default();
            match field("kind") {
                "ClusterConfiguration" if found.is_some() => {
                    return Err(text!("the file contains more than one ClusterConfiguration"));
                }
                "ClusterConfiguration" => {
                    let version = Version::parse(field("apiVersion"))?;
                    found = Some((document, version));
                }
                other if OTHER_KINDS.contains(&other) => warnings.push(text!("{other} is not supported")),
                other => warnings.push(text!("{other:?} is not a kubeadm kind, so the document is ignored")),
            }
        }
        let (document, version) = found.ok_or_else(|| text!("the file contains no ClusterConfiguration"))?;
        Ok(Reader { document, version, warnings, problems: Vec::new() })
    }

    fn settings(&mut self, read: ReadFile<'_>) -> Kubeadm {
        if self.version == V1Beta3 {
            self.warnings.push(text!("your configuration file uses a deprecated API spec: \"kubeadm.k8s.io/v1beta3\"; migrate to v1beta4"));
        }
        let fields = self.document.as_mapping().cloned().unwrap_or_default();
        self.warn_about_fields(&fields, "");
        let mut kubeadm = Kubeadm { cluster_name: self.text("clusterName"), ..Kubeadm::default() };
        self.etcd(&mut kubeadm.etcd, read);
        kubeadm.api_server = self.flags(Component::ApiServer, read);
        kubeadm.controller_manager = self.flags(Component::ControllerManager, read);
        kubeadm.scheduler = self.flags(Component::Scheduler, read);
        self.complete_api_server_flags(&mut kubeadm.api_server);
        kubeadm.certificate_names = self.certificate_names();
        self.warn_about_fixed_settings();
        kubeadm.warnings = std::mem::take(&mut self.warnings);
        kubeadm
    }

    /// Returns the supported `extraArgs` of a component. A flag of the API server that names a file gets its content.
    fn flags(&mut self, component: Component, read: ReadFile<'_>) -> BTreeMap<String, String> {
        let mut flags = BTreeMap::new();
        for Argument { name, value } in self.arguments(&format!("{}.extraArgs", component.section())) {
            if component != Component::ApiServer || !names_a_file(&name) {
                self.add_flag(component, name, value, &mut flags);
            } else if let Some(content) = self.flag_file(&name, &value, read) {
                self.add_flag(component, name, content, &mut flags);
            }
        }
        flags
    }

    /// Adds the Service subnet unless a flag sets it, and warns about an audit log without a policy.
    fn complete_api_server_flags(&mut self, flags: &mut BTreeMap<String, String>) {
        const SUBNET_FLAG: &str = "service-cluster-ip-range";
        if let Some(subnet) = self.text("networking.serviceSubnet")
            && !flags.contains_key(SUBNET_FLAG)
        {
            self.add_flag(Component::ApiServer, SUBNET_FLAG.to_owned(), subnet, flags);
        }
        if flags.contains_key("audit-log-path") && !flags.contains_key("audit-policy-file") {
            self.warnings.push(text!("apiServer.extraArgs: audit-log-path: the log stays empty unless audit-policy-file is also set"));
        }
    }

    /// Warns about other values for the settings that labkit cannot change.
    fn warn_about_fixed_settings(&mut self) {
        let is_supported = |version: &str| {
            format!("{}.", version.trim_start_matches('v')).starts_with(&format!("{KUBERNETES_RELEASE}."))
        };
        self.warn_if_different("kubernetesVersion", KUBERNETES_RELEASE, is_supported);
        self.warn_if_different("networking.podSubnet", POD_SUBNET, |subnet| subnet == POD_SUBNET);
        self.warn_if_different("networking.dnsDomain", DNS_DOMAIN, |domain| domain == DNS_DOMAIN);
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

    /// Returns the value at a path such as `etcd.local`, unless it is null.
    fn at(&self, path: &str) -> Option<Value> {
        let found = path.split('.').try_fold(&self.document, |value, name| value.get(name))?;
        Some(found.clone()).filter(|value| !value.is_null())
    }

    /// Returns the string at a path, unless it is empty. A value of another type is reported.
    fn text(&mut self, path: &str) -> Option<String> {
        match self.at(path)? {
            Value::String(text) => Some(text).filter(|text| !text.is_empty()),
            _ => {
                self.invalid(path, text!("a string"));
                None
            }
        }
    }

    /// Reads `extraArgs`: a map in v1beta3, a list of names and values in v1beta4.
    fn arguments(&mut self, path: &str) -> Vec<Argument> {
        let Some(value) = self.at(path) else { return Vec::new() };
        let wanted = match self.version {
            V1Beta3 => match serde_yaml::from_value::<BTreeMap<String, String>>(value) {
                Ok(map) => return map.into_iter().map(|(name, value)| Argument { name, value }).collect(),
                Err(_) => text!("a map of strings in v1beta3"),
            },
            V1Beta4 => match serde_yaml::from_value(value) {
                Ok(list) => return list,
                Err(_) => text!("a list of {{name, value}} in v1beta4"),
            },
        };
        self.invalid(path, wanted);
        Vec::new()
    }

    /// Adds a flag of a component, if labkit supports it.
    fn add_flag(
        &mut self,
        component: Component,
        name: String,
        value: String,
        flags: &mut BTreeMap<String, String>,
    ) {
        let alone = BTreeMap::from([(name.clone(), value.clone())]);
        let section = component.section();
        match upstream_flags::parse(component.program(), &alone) {
            Err(FlagError::Unknown(_) | FlagError::Removed { .. }) => {
                self.unsupported(&format!("{section}.extraArgs: {name}"));
            }
            Err(FlagError::Invalid(message)) => {
                self.problems.push(Text::plain(format!("{section}: {message}")))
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
