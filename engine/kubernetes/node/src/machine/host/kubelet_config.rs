//! The kubelet's configuration file. Pure. Counterparts: `pkg/kubelet/kubeletconfig`, `pkg/kubelet/apis/config`.

use std::ops::RangeInclusive;
use std::time::Duration;

use labkit_api::duration::parse_duration;
use labkit_gaps::Gap;
use labkit_shell::absolute;
use labkit_text::text;
use serde_json::{Map, Value};

use crate::config::NodeConfig;

pub(super) const PATH: &str = "/var/lib/kubelet/config.yaml";
/// The file of a new node. Its values are those with which labkit's kubelet runs.
pub(super) const DEFAULT: &str = "\
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous:
    enabled: false
  webhook:
    enabled: true
  x509:
    clientCAFile: /etc/kubernetes/pki/ca.crt
authorization:
  mode: Webhook
cgroupDriver: systemd
clusterDNS:
- 10.96.0.10
clusterDomain: cluster.local
staticPodPath: /etc/kubernetes/manifests
";
const VERSION: &str = "kubelet.config.k8s.io/v1beta1";
const KIND: &str = "KubeletConfiguration";
/// All fields of `KubeletConfiguration`. Each line starts with their type.
const FIELDS: &str = include_str!("kubelet_fields.txt");
/// The periods of status updates that the simulation accepts.
const PERIODS: RangeInclusive<Duration> = Duration::from_secs(1)..=Duration::from_secs(24 * 3600);
const RUNTIME_SOCKETS: [&str; 2] = ["/run/containerd/containerd.sock", "/var/run/containerd/containerd.sock"];

/// What a kubelet has taken from its configuration.
#[derive(Debug, PartialEq)]
pub(super) struct Loaded {
    pub config: NodeConfig,
    pub client_ca_file: Option<String>,
    pub allows_swap: bool,
    /// Lines for the log.
    pub warnings: Vec<String>,
    pub gaps: Vec<Gap>,
}

/// Applies the file of `--config`, and then the fields that flags set, to a node's configuration. The error is the
/// kubelet's last message.
pub(super) fn load(
    file: Option<(&str, Result<String, String>)>,
    of_flags: Map<String, Value>,
    node: &NodeConfig,
) -> Result<Loaded, String> {
    let (path, mut fields, mut usual) = match file {
        Some((path, text)) => (path, read(path, text)?, decode(DEFAULT).expect("the default is valid")),
        None => Default::default(),
    };
    fields.extend(of_flags);
    let [client_ca_file, _] = [&mut fields, &mut usual].map(|fields| {
        let x509 = fields.get_mut("authentication")?.as_object_mut()?.remove("x509")?;
        x509["clientCAFile"].as_str().map(str::to_owned)
    });
    let mut config = NodeConfig { static_pod_path: String::new(), ..node.clone() };
    let mut allows_swap = false;
    let mut warnings = Vec::new();
    let mut gaps = Vec::new();
    let invalid = |why: &str| {
        Err(format!("failed to validate kubelet configuration, error: invalid configuration: {why}"))
    };
    for (name, value) in &fields {
        // Zero stands for the default.
        let (number, text) = (value.as_i64().unwrap_or_default(), value.as_str().unwrap_or_default());
        let period =
            |usual: Duration| parse_duration(text).ok().filter(|own| !own.is_zero()).unwrap_or(usual);
        match name.as_str() {
            "maxPods" if number < 0 => {
                return invalid(&format!("maxPods (--max-pods) {number} must not be a negative number"));
            }
            "nodeLeaseDurationSeconds" if number < 0 => {
                return invalid("nodeLeaseDurationSeconds must be greater than 0");
            }
            "maxPods" | "nodeLeaseDurationSeconds" if number == 0 => {}
            "maxPods" => config.pods = number,
            "nodeLeaseDurationSeconds" => {
                config.node_lease_duration = Duration::from_secs(number.unsigned_abs())
            }
            "nodeStatusUpdateFrequency" | "nodeStatusReportFrequency"
                if !PERIODS.contains(&period(*PERIODS.start())) =>
            {
                gaps.push(Gap::Difference(text!("{name} has no effect unless it is from 1s to 24h")));
            }
            "nodeStatusUpdateFrequency" => {
                config.node_status_update_frequency = period(node.node_status_update_frequency)
            }
            "nodeStatusReportFrequency" => {
                config.node_status_report_frequency = period(node.node_status_report_frequency)
            }
            "failSwapOn" => allows_swap = *value == false,
            "staticPodPath" if text.is_empty() => {}
            "staticPodPath" => config.static_pod_path = absolute("/", text),
            "clusterDNS" if value[0].is_string() => {
                let servers = value.as_array().into_iter().flatten();
                config.cluster_dns = servers.filter_map(Value::as_str).map(str::to_owned).collect();
            }
            "authentication" => {
                let enabled = &value["anonymous"]["enabled"];
                if !enabled.is_null() && !enabled.is_boolean() {
                    return invalid("authentication.anonymous.enabled must be true or false");
                }
                config.allows_anonymous = *enabled == true;
                if value["webhook"]["enabled"] == false {
                    gaps.push(Gap::ignored_field("authentication.webhook", path));
                }
            }
            "authorization" => match value["mode"].as_str().unwrap_or_default() {
                "" | "Webhook" => {}
                "AlwaysAllow" => config.always_allows = true,
                mode => return Err(format!("failed to run Kubelet: unknown authorization mode {mode}")),
            },
            "containerRuntimeEndpoint" => {
                check_runtime_endpoint(text).map_err(|why| format!("failed to run Kubelet: {why}"))?;
            }
            _ if kind_of_field(name).is_none() => warnings.push(format!(
                "\"Using lenient decoding as strict decoding failed\" err={:?}",
                format!("strict decoding error: unknown field {name:?}")
            )),
            _ if usual.get(name) == Some(value) => {}
            _ => gaps.push(Gap::ignored_field(name, path)),
        }
    }
    let removed = usual.keys().filter(|name| !fields.contains_key(*name) && *name != "staticPodPath");
    gaps.extend(
        removed.map(|name| Gap::NoEffect { setting: text!("removing the field {name} from {path}") }),
    );
    Ok(Loaded { config, client_ca_file, allows_swap, warnings, gaps })
}

/// Checks that containerd listens at an endpoint. An empty one stands for the default.
pub(super) fn check_runtime_endpoint(endpoint: &str) -> Result<(), String> {
    let socket = endpoint.trim_start_matches("unix://");
    if endpoint.is_empty() || RUNTIME_SOCKETS.contains(&socket) {
        return Ok(());
    }
    Err(format!(
        "validate service connection: validate CRI v1 runtime API for endpoint {endpoint:?}: \
         dial unix {socket}: connect: no such file or directory"
    ))
}

fn read(path: &str, text: Result<String, String>) -> Result<Map<String, Value>, String> {
    let fields = match text {
        Err(why) => Err(format!("failed to read kubelet config file {path:?}, error: {why}")),
        Ok(text) if text.is_empty() => Err(format!("kubelet config file {path:?} was empty")),
        Ok(text) => decode(&text).map_err(|why| format!("failed to decode: {why}")),
    };
    fields.map_err(|why| {
        format!(
            "failed to load kubelet config file, path: {path}, error: failed to load Kubelet config file {path}, error {why}"
        )
    })
}

/// Returns the fields that are set, after a check of their types.
fn decode(text: &str) -> Result<Map<String, Value>, String> {
    let value: Value = serde_yaml::from_str(text).map_err(|error| format!("yaml: {error}"))?;
    let mut fields = value.as_object().cloned().unwrap_or_default();
    let [kind, version] = ["kind", "apiVersion"].map(|name| {
        let found = fields.remove(name).and_then(|value| value.as_str().map(str::to_owned));
        found.ok_or_else(|| format!("Object '{}' is missing in '{text}'", name.replace("kind", "Kind")))
    });
    let (kind, version) = (kind?, version?);
    if kind != KIND || version != VERSION {
        return Err(format!("no kind {kind:?} is registered for version {version:?} in scheme"));
    }
    fields.retain(|_, value| !value.is_null());
    for (name, value) in &fields {
        let Some(wanted) = kind_of_field(name) else { continue };
        let (found, fits) = match value {
            Value::Bool(_) => ("bool", wanted == "bool"),
            Value::Number(number) => (
                "number",
                match wanted {
                    "int32" => number.as_i64().is_some_and(|number| i32::try_from(number).is_ok()),
                    "int64" => number.is_i64(),
                    other => other == "float64",
                },
            ),
            Value::String(text) if wanted == "duration" => ("string", parse_duration(text).map(|_| true)?),
            Value::String(_) => ("string", wanted == "string"),
            Value::Array(_) => ("array", wanted == "list"),
            _ => ("object", wanted == "object"),
        };
        if !fits {
            return Err(format!(
                "json: cannot unmarshal {found} into Go struct field {KIND}.{name} of type {wanted}"
            ));
        }
    }
    Ok(fields)
}

/// Returns the first word of the line that lists a field.
fn kind_of_field(field: &str) -> Option<&'static str> {
    let mut lines = FIELDS.lines().filter_map(|line| line.split_once(' '));
    lines.find(|(_, names)| names.split(' ').any(|name| name == field)).map(|(kind, _)| kind)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks the end of the error or of the warnings.
    #[track_caller]
    fn check(text: &str, expected: Result<&str, &str>) {
        let loaded =
            load(Some(("/c", Ok(text.to_owned()))), Map::new(), &NodeConfig::default()).map(|loaded| {
                loaded
                    .warnings
                    .into_iter()
                    .chain(loaded.gaps.into_iter().map(Gap::message))
                    .collect::<String>()
            });
        match (&loaded, expected) {
            (Ok(said), Ok(end)) | (Err(said), Err(end)) if said.ends_with(end) => {}
            _ => panic!("{loaded:?}"),
        }
    }

    #[test]
    fn the_default_file_changes_nothing() {
        let node = NodeConfig::default();
        let loaded = load(Some((PATH, Ok(DEFAULT.to_owned()))), Map::new(), &node);
        let client_ca_file = Some(crate::CLIENT_CA_FILE.to_owned());
        assert_eq!(
            loaded,
            Ok(Loaded {
                config: node,
                client_ca_file,
                allows_swap: false,
                warnings: Vec::new(),
                gaps: Vec::new()
            })
        );
    }

    #[test]
    fn mistakes_stop_the_kubelet_and_ignored_fields_are_named() {
        let with = |line: &str| format!("{DEFAULT}{line}\n");
        check("", Err("kubelet config file \"/c\" was empty"));
        check("a: 1", Err("Object 'Kind' is missing in 'a: 1'"));
        check(&DEFAULT.replace("v1beta1", "v1"), Err("for version \"kubelet.config.k8s.io/v1\" in scheme"));
        check(
            &with("maxPods: many"),
            Err("string into Go struct field KubeletConfiguration.maxPods of type int32"),
        );
        check(&with("maxPods: -1"), Err("maxPods (--max-pods) -1 must not be a negative number"));
        check(&with("syncFrequency: soon"), Err("invalid duration \"soon\""));
        check(
            &with("containerRuntimeEndpoint: unix:///a"),
            Err("dial unix /a: connect: no such file or directory"),
        );
        check(&with("maxPod: 3"), Ok("unknown field \\\"maxPod\\\"\""));
        check(
            &with("failCgroupV1: false"),
            Ok("labkit: the field failCgroupV1 of /c has no effect in this simulation"),
        );
        check(&with("nodeStatusUpdateFrequency: 1ns"), Ok("has no effect unless it is from 1s to 24h"));
        check(
            &DEFAULT.replace("true", "false"),
            Ok("the field authentication.webhook of /c has no effect in this simulation"),
        );
        check(&DEFAULT.replace("false", "'true'"), Err("anonymous.enabled must be true or false"));
        check(&DEFAULT.replace("Webhook", "RBAC"), Err("unknown authorization mode RBAC"));
    }
}
