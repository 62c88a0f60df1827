//! A container as its kubelet runs it, so that a pattern matches each way to write the same.

use labkit_api::json::Json;
use serde_json::Value;

/// The security settings that a container takes from its pod, unless it has its own.
const INHERITED: [&str; 6] =
    ["appArmorProfile", "runAsGroup", "runAsNonRoot", "runAsUser", "seLinuxOptions", "seccompProfile"];

const PROBES: [&str; 3] = ["livenessProbe", "readinessProbe", "startupProbe"];

/// Returns the forms in which a container may match a pattern. Both have what it inherits.
pub(super) fn forms(container: &Value, pod_spec: &Value) -> [Value; 2] {
    let mut whole = container.clone();
    for name in INHERITED {
        if let Some(setting) = pod_spec["securityContext"].get(name)
            && container["securityContext"][name].is_null()
        {
            whole["securityContext"][name] = setting.clone();
        }
    }
    [resolved(&whole), whole]
}

/// Gives the probes the numbers of named ports, and ends no mount path with a slash.
fn resolved(container: &Value) -> Value {
    let mut resolved = container.clone();
    for probe in PROBES {
        for handler in ["httpGet", "tcpSocket"] {
            let name = container[probe][handler].get("port");
            if let Some(port) = container["ports"].items().iter().find(|port| name == Some(&port["name"])) {
                resolved[probe][handler]["port"] = port["containerPort"].clone();
            }
        }
    }
    for (index, mount) in container["volumeMounts"].items().iter().enumerate() {
        if let Some(path) = mount["mountPath"].text().strip_suffix('/').filter(|path| !path.is_empty()) {
            resolved["volumeMounts"][index]["mountPath"] = path.into();
        }
    }
    resolved
}

/// Whether a container has a volume at a path that another container of its pod also mounts.
pub(super) fn shares(container: &Value, path: &str, pod_spec: &Value) -> bool {
    let is_at_path =
        |mount: &&Value| mount["mountPath"].text().trim_end_matches('/') == path.trim_end_matches('/');
    let Some(own) = container["volumeMounts"].items().iter().find(is_at_path) else { return false };
    let all = pod_spec["containers"].items().iter().chain(pod_spec["initContainers"].items());
    let others = all.filter(|other| other["name"] != container["name"]);
    others.flat_map(|other| other["volumeMounts"].items()).any(|mount| mount["name"] == own["name"])
}

/// Returns the entry of `env` or `envFrom` that gives a variable its value. `keys_of` returns the keys of a source.
pub(super) fn source_of<'a>(
    container: &'a Value,
    name: &str,
    keys_of: impl Fn(&Value) -> Vec<String>,
) -> Option<&'a Value> {
    let has_it = |source: &&Value| {
        let key = name.strip_prefix(source["prefix"].text());
        key.is_some_and(|key| keys_of(source).iter().any(|own| own == key))
    };
    let variable = container["env"].items().iter().rfind(|variable| variable["name"] == name);
    variable.or_else(|| container["envFrom"].items().iter().rfind(has_it))
}
