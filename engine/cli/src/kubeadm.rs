//! Reads the kubeadm file of `labkit up --config`: a `ClusterConfiguration` of `kubeadm.k8s.io/v1beta3` or `v1beta4`.
//! Fields that labkit does not support, and fields that kubeadm does not know, are reported as warnings.

mod etcd;

use std::collections::BTreeMap;
use std::path::Path;

use labkit_cluster::spec::{ApiServerSpec, ControlPlaneSpec, ControllerManagerSpec, EtcdSpec, SchedulerSpec};
use labkit_cluster::{ClusterSpec, KUBERNETES_VERSION, names_a_file, with_referenced_files};
use labkit_lab::Language;
use serde::Deserialize;
use serde_yaml::{Mapping, Value};

use crate::screen::localized;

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
    pub warnings: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Version {
    V1Beta3,
    V1Beta4,
}

/// Whether labkit supports a field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Field {
    Served,
    NotServed,
    /// A field of one API version only, which labkit does not support.
    NotServedIn(Version),
}

use Field::{NotServed, NotServedIn, Served};
use Version::{V1Beta3, V1Beta4};

/// All fields of a ClusterConfiguration.
const FIELDS: &[(&str, Field)] = &[
    ("apiVersion", Served),
    ("kind", Served),
    ("clusterName", Served),
    ("kubernetesVersion", Served),
    ("networking.serviceSubnet", Served),
    ("networking.podSubnet", Served),
    ("networking.dnsDomain", Served),
    ("etcd.external.endpoints", Served),
    ("etcd.external.caFile", Served),
    ("etcd.external.certFile", Served),
    ("etcd.external.keyFile", Served),
    ("etcd.local.extraArgs", Served),
    ("etcd.local.dataDir", NotServed),
    ("etcd.local.imageRepository", NotServed),
    ("etcd.local.imageTag", NotServed),
    ("etcd.local.serverCertSANs", NotServed),
    ("etcd.local.peerCertSANs", NotServed),
    ("etcd.local.extraEnvs", NotServedIn(V1Beta4)),
    ("apiServer.extraArgs", Served),
    ("apiServer.extraVolumes", NotServed),
    ("apiServer.certSANs", Served),
    ("apiServer.timeoutForControlPlane", NotServedIn(V1Beta3)),
    ("apiServer.extraEnvs", NotServedIn(V1Beta4)),
    ("controllerManager.extraArgs", Served),
    ("controllerManager.extraVolumes", NotServed),
    ("controllerManager.extraEnvs", NotServedIn(V1Beta4)),
    ("scheduler.extraArgs", Served),
    ("scheduler.extraVolumes", NotServed),
    ("scheduler.extraEnvs", NotServedIn(V1Beta4)),
    ("controlPlaneEndpoint", NotServed),
    ("certificatesDir", NotServed),
    ("imageRepository", NotServed),
    ("featureGates", NotServed),
    ("dns.imageRepository", NotServed),
    ("dns.imageTag", NotServed),
    ("dns.disabled", NotServedIn(V1Beta4)),
    ("proxy.disabled", NotServedIn(V1Beta4)),
    ("encryptionAlgorithm", NotServedIn(V1Beta4)),
    ("caCertificateValidityPeriod", NotServedIn(V1Beta4)),
    ("certificateValidityPeriod", NotServedIn(V1Beta4)),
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

/// Returns the Kubernetes version without the patch, such as `1.36`.
fn served_version() -> &'static str {
    let version = KUBERNETES_VERSION.trim_start_matches('v');
    version.rsplit_once('.').map_or(version, |(minor, _)| minor)
}

/// Parses a file. `Err` contains all problems. `read` returns the files that it refers to.
pub fn parse(
    text: &str,
    language: Language,
    read: impl Fn(&Path) -> std::io::Result<String>,
) -> Result<Kubeadm, Vec<String>> {
    let mut warnings = Vec::new();
    let mut found = None;
    for document in serde_yaml::Deserializer::from_str(text) {
        let document = Value::deserialize(document).map_err(|error| vec![error.to_string()])?;
        if document.is_null() {
            continue;
        }
        let field = |name: &str| document.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        let (kind, version) = (field("kind"), field("apiVersion"));
        match (kind.as_str(), version.as_str()) {
            ("ClusterConfiguration", _) if found.is_some() => {
                return Err(vec![localized!(
                    language,
                    "there are several documents of the kind ClusterConfiguration",
                    "ClusterConfiguration 문서가 여러 개입니다"
                )]);
            }
            ("ClusterConfiguration", "kubeadm.k8s.io/v1beta3") => found = Some((document, V1Beta3)),
            ("ClusterConfiguration", "kubeadm.k8s.io/v1beta4") => found = Some((document, V1Beta4)),
            ("ClusterConfiguration", version) => {
                return Err(vec![localized!(
                    language,
                    "apiVersion {version:?} is not served; kubeadm.k8s.io/v1beta3 and kubeadm.k8s.io/v1beta4 are",
                    "apiVersion {version:?}은(는) 지원하지 않습니다. kubeadm.k8s.io/v1beta3, kubeadm.k8s.io/v1beta4를 지원합니다"
                )]);
            }
            (other, _) if OTHER_KINDS.contains(&other) => {
                warnings.push(localized!(
                    language,
                    "{other} is not served",
                    "{other}은(는) 지원하지 않습니다"
                ));
            }
            (other, _) => warnings.push(localized!(
                language,
                "{other:?} is not a kubeadm kind: the document is ignored",
                "{other:?}은(는) kubeadm의 종류가 아니므로 문서를 무시합니다"
            )),
        }
    }
    let Some((document, version)) = found else {
        return Err(vec![localized!(
            language,
            "there is no document of the kind ClusterConfiguration",
            "ClusterConfiguration 문서가 없습니다"
        )]);
    };
    let mut reader = Reader { document, version, language, warnings, problems: Vec::new() };
    let kubeadm = reader.read(read);
    if reader.problems.is_empty() { Ok(kubeadm) } else { Err(reader.problems) }
}

struct Reader {
    document: Value,
    version: Version,
    language: Language,
    warnings: Vec<String>,
    problems: Vec<String>,
}

impl Reader {
    fn read(&mut self, read: impl Fn(&Path) -> std::io::Result<String>) -> Kubeadm {
        let document = self.document.clone();
        self.warn_about_fields(document.as_mapping().unwrap_or(&Mapping::new()), "");
        let mut kubeadm = Kubeadm { cluster_name: self.text("clusterName"), ..Kubeadm::default() };
        self.etcd(&mut kubeadm.etcd, &read);
        for (component, flags) in [
            ("apiServer", &mut kubeadm.api_server),
            ("controllerManager", &mut kubeadm.controller_manager),
            ("scheduler", &mut kubeadm.scheduler),
        ] {
            for (name, value) in self.arguments(&format!("{component}.extraArgs")) {
                let value = match name.as_str() {
                    file if component == "apiServer" && names_a_file(file) => {
                        let read = |path: &Path| read(path).map_err(|error| error.to_string());
                        let path = Path::new(&value);
                        match read(path).and_then(|text| with_referenced_files(file, path, text, &read)) {
                            Ok(text) => text,
                            Err(error) => {
                                self.problems
                                    .push(format!("{component}.extraArgs: {name}: {value}: {error}"));
                                continue;
                            }
                        }
                    }
                    _ => value,
                };
                self.flag(component, name, value, flags);
            }
        }
        if let Some(subnet) = self.text("networking.serviceSubnet") {
            // The argument takes precedence over the subnet.
            let name = "service-cluster-ip-range";
            if !kubeadm.api_server.contains_key(name) {
                self.flag("apiServer", name.to_owned(), subnet, &mut kubeadm.api_server);
            }
        }
        kubeadm.certificate_names = self.certificate_names();
        let version = self.text("kubernetesVersion");
        let served = served_version();
        let other = version.filter(|version| {
            let version = version.trim_start_matches('v');
            version != served && !version.starts_with(&format!("{served}."))
        });
        self.warn_if_different("kubernetesVersion", other, served);
        let pods = self.text("networking.podSubnet");
        self.warn_if_different(
            "networking.podSubnet",
            pods.filter(|subnet| subnet != POD_SUBNET),
            POD_SUBNET,
        );
        let domain = self.text("networking.dnsDomain");
        self.warn_if_different(
            "networking.dnsDomain",
            domain.filter(|domain| domain != DNS_DOMAIN),
            DNS_DOMAIN,
        );
        kubeadm.warnings = std::mem::take(&mut self.warnings);
        kubeadm
    }

    /// Returns `certSANs` and the host of `controlPlaneEndpoint`.
    fn certificate_names(&mut self) -> Vec<String> {
        let path = "apiServer.certSANs";
        let names = self.at(path).map(serde_yaml::from_value::<Vec<String>>).transpose();
        let mut names = names.unwrap_or_else(|_| {
            self.invalid(path, localized!(self.language, "a list of strings", "문자열 목록"));
            None
        });
        let endpoint = self.text("controlPlaneEndpoint").unwrap_or_default();
        let host = endpoint.rsplit_once(':').map_or(endpoint.as_str(), |(host, _)| host);
        let names = names.get_or_insert_default();
        if !host.is_empty() && !names.iter().any(|name| name == host) {
            names.push(host.to_owned());
        }
        std::mem::take(names)
    }

    /// Warns about unknown and unsupported fields.
    fn warn_about_fields(&mut self, fields: &Mapping, above: &str) {
        for (name, value) in fields {
            let path = format!("{above}{}", name.as_str().unwrap_or("?"));
            let known = FIELDS.iter().find(|(known, _)| *known == path).map(|(_, field)| *field);
            let within = format!("{path}.");
            let has_fields = FIELDS.iter().any(|(known, _)| known.starts_with(&within));
            match (known, value) {
                (Some(Served), _) => {}
                (Some(NotServedIn(version)), _) if version != self.version => self.unknown(&path),
                (Some(_), _) => self.not_served(&path),
                (None, Value::Mapping(fields)) if has_fields => self.warn_about_fields(fields, &within),
                (None, Value::Null) if has_fields => {}
                (None, _) if has_fields => self.invalid(&path, localized!(self.language, "a map", "맵")),
                (None, _) => self.unknown(&path),
            }
        }
    }

    fn unknown(&mut self, path: &str) {
        let warning = localized!(
            self.language,
            "unknown field {path} is ignored",
            "모르는 필드 {path}을(를) 무시합니다"
        );
        self.warnings.push(warning);
    }

    fn not_served(&mut self, path: &str) {
        self.warnings.push(localized!(
            self.language,
            "{path} is not served",
            "{path}은(는) 지원하지 않습니다"
        ));
    }

    fn invalid(&mut self, path: &str, wanted: String) {
        self.problems.push(localized!(
            self.language,
            "{path} must be {wanted}",
            "{path}에는 {wanted}이(가) 와야 합니다"
        ));
    }

    fn warn_if_different(&mut self, path: &str, asked: Option<String>, served: &str) {
        let Some(asked) = asked else { return };
        self.warnings.push(localized!(
            self.language,
            "{path}: {asked} is not served; it is {served}",
            "{path}: {asked}은(는) 지원하지 않습니다. {served}을(를) 사용합니다"
        ));
    }

    fn at(&self, path: &str) -> Option<Value> {
        let found = path.split('.').try_fold(&self.document, |value, name| value.get(name))?;
        Some(found.clone()).filter(|value| !value.is_null())
    }

    fn text(&mut self, path: &str) -> Option<String> {
        match self.at(path)? {
            Value::String(text) => Some(text).filter(|text| !text.is_empty()),
            _ => {
                self.invalid(path, localized!(self.language, "a string", "문자열"));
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
                V1Beta3 => {
                    localized!(self.language, "a map of strings in v1beta3", "(v1beta3에서는) 문자열의 맵")
                }
                V1Beta4 => {
                    localized!(
                        self.language,
                        "a list of {{name, value}} in v1beta4",
                        "(v1beta4에서는) {{name, value}}의 목록"
                    )
                }
            };
            self.invalid(path, wanted);
            Vec::new()
        })
    }

    /// Adds a flag of a component, if labkit supports it.
    fn flag(&mut self, component: &str, name: String, value: String, flags: &mut BTreeMap<String, String>) {
        let alone = BTreeMap::from([(name.clone(), value.clone())]);
        let mut spec = ClusterSpec { etcd: Some(EtcdSpec::default()), ..ClusterSpec::default() };
        spec.api_server = Some(ApiServerSpec::default());
        // The audit log needs a control-plane node. Assume one here; `labkit up` checks later that it exists.
        spec.control_plane = (name == "audit-log-path").then(ControlPlaneSpec::default);
        match component {
            "apiServer" => spec.api_server = Some(ApiServerSpec { flags: alone, ..Default::default() }),
            "scheduler" => spec.scheduler = Some(SchedulerSpec { flags: alone, ..Default::default() }),
            _ => spec.controller_manager = Some(ControllerManagerSpec { flags: alone, ..Default::default() }),
        }
        match spec.problems().into_iter().next().map(|problem| problem.message) {
            None => drop(flags.insert(name, value)),
            Some(message) if message.contains("unknown flag") => {
                self.not_served(&format!("{component}.extraArgs: {name}"));
            }
            // Some flags need others, as ABAC needs its file. `labkit up` checks them together later.
            Some(message) if component == "apiServer" && !message.starts_with("invalid argument") => {
                flags.insert(name, value);
            }
            Some(message) => self.problems.push(format!("{component}: {message}")),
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
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Kubeadm, Vec<String>> {
        parse(text, Language::En, |path| match path.file_name().and_then(|name| name.to_str()) {
            Some("missing") => Err(std::io::ErrorKind::NotFound.into()),
            name => Ok(format!("PEM of {}", name.unwrap_or_default())),
        })
    }

    const HEAD: &str = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n";

    #[test]
    fn both_forms_of_extra_args_are_equivalent() {
        let three = "apiVersion: kubeadm.k8s.io/v1beta3\nkind: ClusterConfiguration\nclusterName: mine\n\
            apiServer: {extraArgs: {authorization-mode: RBAC, profiling: 'false'}}\n\
            controllerManager: {extraArgs: {node-monitor-grace-period: 20s}}\n\
            networking: {serviceSubnet: 10.7.0.0/24, podSubnet: 10.244.0.0/16}\n\
            etcd: {local: {extraArgs: {heartbeat-interval: '200', quota-backend-bytes: '1'}}}\n";
        let four = "---\napiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\n---\n".to_owned()
            + HEAD
            + "clusterName: mine\n\
            apiServer: {extraArgs: [{name: authorization-mode, value: RBAC}, {name: profiling, value: 'false'}]}\n\
            controllerManager: {extraArgs: [{name: node-monitor-grace-period, value: 20s}]}\n\
            networking: {serviceSubnet: 10.7.0.0/24, podSubnet: 10.244.0.0/16}\n\
            etcd: {local: {extraArgs: [{name: heartbeat-interval, value: '200'}, {name: quota-backend-bytes, value: '1'}]}}\n";
        let (three, mut four) = (read(three).unwrap(), read(&four).unwrap());
        let not_served = [
            "etcd.local.extraArgs: quota-backend-bytes is not served",
            "apiServer.extraArgs: profiling is not served",
        ];
        assert_eq!(three.warnings, not_served);
        assert_eq!(four.warnings.remove(0), "InitConfiguration is not served");
        assert_eq!(three, four);
        assert_eq!(three.cluster_name.as_deref(), Some("mine"));
        assert_eq!(three.api_server["authorization-mode"], "RBAC");
        assert_eq!(three.api_server["service-cluster-ip-range"], "10.7.0.0/24");
        assert_eq!(three.controller_manager["node-monitor-grace-period"], "20s");
        assert_eq!(three.etcd.heartbeat_interval, "200ms");
    }

    #[test]
    fn an_external_etcd_has_its_certificates() {
        let text = HEAD.to_owned()
            + "etcd: {external: {endpoints: ['https://10.0.0.1:2379'], caFile: /pki/ca, certFile: /pki/crt, keyFile: /pki/key}}";
        let external = read(&text).unwrap().etcd.external.unwrap();
        assert_eq!(external.endpoints, ["https://10.0.0.1:2379"]);
        assert_eq!(external.ca.as_deref(), Some("PEM of ca"));
        assert_eq!(
            (external.cert.as_deref(), external.key.as_deref()),
            (Some("PEM of crt"), Some("PEM of key"))
        );
    }

    #[test]
    fn an_etcd_without_certificates_here_is_simulated() {
        let text = HEAD.to_owned()
            + "controlPlaneEndpoint: k8s-api.example.com:6443\napiServer: {certSANs: [10.0.0.100]}\n\
               etcd: {external: {endpoints: ['https://a:2379', 'https://b:2379', 'https://c:2379'], \
               caFile: /a/missing, certFile: /b/missing, keyFile: /c/missing}}";
        let kubeadm = read(&text).unwrap();
        assert_eq!((kubeadm.etcd.members, kubeadm.etcd.external), (3, None));
        assert!(
            kubeadm.warnings.last().unwrap().contains("3 members of labkit's own"),
            "{:?}",
            kubeadm.warnings
        );
        assert_eq!(kubeadm.certificate_names, ["10.0.0.100", "k8s-api.example.com"]);
    }

    #[test]
    fn empty_file_names_are_ignored_and_arguments_override_the_subnet() {
        let text = HEAD.to_owned()
            + "networking: {serviceSubnet: 10.7.0.0/24}\n\
               apiServer: {extraArgs: [{name: service-cluster-ip-range, value: 10.8.0.0/24}]}\n\
               etcd: {external: {endpoints: ['http://10.0.0.1:2379'], caFile: '', certFile: '', keyFile: ''}}";
        let kubeadm = read(&text).unwrap();
        assert_eq!(kubeadm.api_server["service-cluster-ip-range"], "10.8.0.0/24");
        let external = kubeadm.etcd.external.unwrap();
        assert_eq!((external.ca, external.cert, external.key), (None, None, None));
    }

    #[track_caller]
    fn check_problems(text: &str, expected: &[&str]) {
        assert_eq!(read(text).unwrap_err(), expected);
    }

    #[test]
    fn all_problems_are_reported() {
        check_problems("kind: Pod", &["there is no document of the kind ClusterConfiguration"]);
        check_problems("", &["there is no document of the kind ClusterConfiguration"]);
        check_problems(
            &format!("{HEAD}---\n{HEAD}"),
            &["there are several documents of the kind ClusterConfiguration"],
        );
        check_problems(
            "apiVersion: kubeadm.k8s.io/v1beta1\nkind: ClusterConfiguration",
            &[
                "apiVersion \"kubeadm.k8s.io/v1beta1\" is not served; kubeadm.k8s.io/v1beta3 and kubeadm.k8s.io/v1beta4 are",
            ],
        );
        check_problems(
            &(HEAD.to_owned()
                + "apiserver: {}\nnetworking: {serviceSubnet: 5, podsubnet: x}\n\
                   apiServer: {timeoutForControlPlane: 4m, extraArgs: {authorization-mode: RBAC}}\n\
                   etcd: {local: {}, external: {endpoints: ['http://a:1'], caFile: ca, certFile: /missing}}"),
            &[
                "etcd.local and etcd.external exclude each other",
                "etcd.external.caFile must be an absolute path",
                "etcd.external.certFile: /missing: entity not found",
                "etcd.external: certFile and keyFile go together",
                "apiServer.extraArgs must be a list of {name, value} in v1beta4",
                "networking.serviceSubnet must be a string",
            ],
        );
        check_problems(
            &(HEAD.to_owned() + "etcd: {external: {endpoints: ['http://a:1'], caFile: /ca}}\nscheduler: 5"),
            &[
                "scheduler must be a map",
                "etcd.external.endpoints: \"http://a:1\" must be https where certificates are named",
            ],
        );
        check_problems(
            &(HEAD.to_owned() + "apiServer: {extraArgs: [{name: authorization-mode, value: Wrong}]}"),
            &[
                "apiServer: invalid argument \"Wrong\" for \"--authorization-mode\" flag: \"Wrong\" is not a valid mode; \
               Node, RBAC, ABAC, Webhook, AlwaysAllow and AlwaysDeny are",
            ],
        );
        let warned = read(
            &(HEAD.to_owned()
                + "apiserver: {}\nnetworking: {podsubnet: x}\napiServer: {timeoutForControlPlane: 4m}\n---\nkind: Pod"),
        );
        assert_eq!(
            warned.unwrap().warnings,
            [
                "\"Pod\" is not a kubeadm kind: the document is ignored",
                "unknown field apiserver is ignored",
                "unknown field networking.podsubnet is ignored",
                "unknown field apiServer.timeoutForControlPlane is ignored",
            ]
        );
        let warned = read(
            &(HEAD.to_owned() + "kubernetesVersion: v1.31.0\ncertificatesDir: /etc\nproxy: {disabled: true}"),
        );
        assert_eq!(
            warned.unwrap().warnings,
            [
                "certificatesDir is not served",
                "proxy.disabled is not served",
                "kubernetesVersion: v1.31.0 is not served; it is 1.36"
            ]
        );
    }
}
