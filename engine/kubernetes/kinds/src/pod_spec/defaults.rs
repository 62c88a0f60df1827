//! Defaults of pod specs.

use labkit_api::json::{Fields as _, items_mut, text};
use serde_json::{Map, Value, json};

use super::disabled_fields::drop_disabled_fields;
use crate::kind::set_missing;
use crate::validation::{resources, volume_drivers};

type Fields = Map<String, Value>;

/// Sets the defaults that pods and pod templates share.
pub(crate) fn set_defaults(spec: &mut Fields) {
    drop_disabled_fields(spec);
    default(spec, "restartPolicy", "Always");
    default(spec, "terminationGracePeriodSeconds", 30);
    default(spec, "dnsPolicy", "ClusterFirst");
    default(spec, "securityContext", Map::new());
    default(spec, "schedulerName", "default-scheduler");
    mirror_service_account(spec);
    for field in ["initContainers", "containers", "ephemeralContainers"] {
        objects(spec.field_mut(field)).for_each(set_container_defaults);
    }
    for volume in objects(spec.field_mut("volumes")) {
        set_volume_defaults(volume);
    }
}

/// Sets the defaults of pods, including those that templates do not get.
pub(crate) fn set_pod_defaults(spec: &mut Fields) {
    set_defaults(spec);
    default(spec, "enableServiceLinks", true);
    let host_network = spec.field("hostNetwork") == Some(&json!(true));
    for field in ["initContainers", "containers"] {
        for container in objects(spec.field_mut(field)) {
            default_requests_to_limits(container);
            if host_network {
                objects(container.field_mut("ports")).for_each(default_host_port);
            }
        }
    }
    default_pod_requests(spec);
}

/// A pod with limits of its own requests what its containers request, or else its limits.
fn default_pod_requests(spec: &mut Fields) {
    let Some(limits) = spec.field("resources").and_then(|resources| resources.field("limits")).cloned()
    else {
        return;
    };
    let containers =
        json!({"containers": spec.field("containers"), "initContainers": spec.field("initContainers")});
    let mut sums = labkit_api::pod_amounts::of_pod(&containers, "requests");
    sums.retain(|name, _| resources::is_for_pods(name) && resources::allows_overcommit(name));
    set_missing(&mut spec["resources"], json!({"requests": {}}));
    set_missing(&mut spec["resources"]["requests"], json!(sums));
    set_missing(&mut spec["resources"]["requests"], limits);
}

/// With `hostNetwork`, the host port of a container port defaults to the port itself.
fn default_host_port(port: &mut Fields) {
    if let Some(number) = port.field("containerPort").cloned() {
        port.entry("hostPort").or_insert(number);
    }
}

/// Keeps `serviceAccountName` and its deprecated alias `serviceAccount` equal.
pub fn mirror_service_account(spec: &mut Fields) {
    let account = spec.field("serviceAccountName").or_else(|| spec.field("serviceAccount")).cloned();
    if let Some(account) = account.filter(|account| account.as_str().is_some_and(|name| !name.is_empty())) {
        spec.insert("serviceAccountName".to_owned(), account.clone());
        spec.insert("serviceAccount".to_owned(), account);
    }
}

fn default(fields: &mut Fields, name: &str, value: impl Into<Value>) {
    if fields.field(name).is_none() {
        fields.insert(name.to_owned(), value.into());
    }
}

fn objects(list: Option<&mut Value>) -> impl Iterator<Item = &mut Fields> {
    items_mut(list).filter_map(Value::as_object_mut)
}

fn set_container_defaults(container: &mut Fields) {
    let image = container.field("image").and_then(Value::as_str).unwrap_or_default();
    let policy = if is_latest(image) { "Always" } else { "IfNotPresent" };
    default(container, "imagePullPolicy", policy);
    default(container, "terminationMessagePath", "/dev/termination-log");
    default(container, "terminationMessagePolicy", "File");
    default(container, "resources", Map::new());
    for port in objects(container.field_mut("ports")) {
        default(port, "protocol", "TCP");
    }
    for variable in objects(container.field_mut("env")) {
        if let Some(source) = variable.field_mut("valueFrom").and_then(Value::as_object_mut) {
            set_downward_defaults(source);
        }
    }
    for probe in ["livenessProbe", "readinessProbe", "startupProbe"] {
        if let Some(probe) = container.field_mut(probe).and_then(Value::as_object_mut) {
            set_probe_defaults(probe);
        }
    }
    if let Some(lifecycle) = container.field_mut("lifecycle").and_then(Value::as_object_mut) {
        for hook in ["postStart", "preStop"] {
            set_http_get_defaults(lifecycle.field_mut(hook).and_then(|hook| hook.field_mut("httpGet")));
        }
    }
}

/// Whether an image reference has the tag `latest` or no tag.
fn is_latest(image: &str) -> bool {
    let last = image.rsplit('/').next().unwrap_or_default();
    let (name, tag) = last.split_once(':').unwrap_or((last, "latest"));
    let is_valid = !name.is_empty() && !name.contains(char::is_uppercase) && !image.contains(' ');
    is_valid && !image.contains('@') && tag == "latest"
}

fn set_probe_defaults(probe: &mut Fields) {
    for (field, seconds) in
        [("timeoutSeconds", 1), ("periodSeconds", 10), ("successThreshold", 1), ("failureThreshold", 3)]
    {
        if probe.field(field).and_then(Value::as_i64).unwrap_or_default() == 0 {
            probe.insert(field.to_owned(), json!(seconds));
        }
    }
    set_http_get_defaults(probe.field_mut("httpGet"));
    if let Some(grpc) = probe.field_mut("grpc").and_then(Value::as_object_mut) {
        default(grpc, "service", "");
    }
}

fn set_http_get_defaults(action: Option<&mut Value>) {
    if let Some(action) = action.and_then(Value::as_object_mut) {
        default(action, "path", "/");
        default(action, "scheme", "HTTP");
    }
}

/// `source` is the source of a variable, or a file of the downward API.
fn set_downward_defaults(source: &mut Fields) {
    for (name, reference) in source {
        match name.as_str() {
            "fieldRef" => set_missing(reference, json!({"apiVersion": "v1"})),
            "resourceFieldRef" => set_missing(reference, json!({"divisor": "0"})),
            "fileKeyRef" => set_missing(reference, json!({"optional": false})),
            _ => {}
        }
    }
}

fn set_volume_defaults(volume: &mut Fields) {
    if volume.keys().all(|name| name == "name") {
        volume.insert("emptyDir".to_owned(), json!({}));
    }
    for source in ["secret", "configMap", "downwardAPI", "projected"] {
        if let Some(source) = volume.field_mut(source).and_then(Value::as_object_mut) {
            default(source, "defaultMode", 420);
        }
    }
    volume_drivers::set_defaults(volume);
    if let Some(image) = volume.field_mut("image") {
        let policy = if is_latest(text(image, "reference")) { "Always" } else { "IfNotPresent" };
        set_missing(image, json!({"pullPolicy": policy}));
    }
    if let Some(claim) =
        volume.field_mut("ephemeral").and_then(|source| source.pointer_mut("/volumeClaimTemplate/spec"))
    {
        set_missing(claim, json!({"volumeMode": "Filesystem"}));
    }
    for item in objects(volume.field_mut("downwardAPI").and_then(|source| source.field_mut("items"))) {
        set_downward_defaults(item);
    }
    for source in objects(volume.field_mut("projected").and_then(|source| source.field_mut("sources"))) {
        if let Some(token) = source.field_mut("serviceAccountToken").and_then(Value::as_object_mut) {
            default(token, "expirationSeconds", 3600);
        }
        for item in objects(source.field_mut("downwardAPI").and_then(|source| source.field_mut("items"))) {
            set_downward_defaults(item);
        }
    }
}

/// Requests default to the limits.
fn default_requests_to_limits(container: &mut Fields) {
    let Some(resources) = container.field_mut("resources").and_then(Value::as_object_mut) else { return };
    let Some(limits) = resources.field("limits").and_then(Value::as_object).cloned() else { return };
    let requests = resources.entry("requests").or_insert_with(|| json!({}));
    if let Some(requests) = requests.as_object_mut() {
        for (name, quantity) in limits {
            requests.entry(name).or_insert(quantity);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn defaulted(spec: Value) -> Value {
        let Value::Object(mut fields) = spec else { panic!("a spec is an object") };
        set_pod_defaults(&mut fields);
        Value::Object(fields)
    }

    #[test]
    fn the_default_pull_policy_depends_on_the_tag() {
        for (image, latest) in [
            ("nginx", true),
            ("nginx:latest", true),
            ("Nginx", false),
            ("nginx:1.27", false),
            ("host:5000/nginx", true),
            ("host:5000/nginx:1", false),
            ("nginx@sha256:abc", false),
        ] {
            assert_eq!(is_latest(image), latest, "{image}");
        }
    }

    #[test]
    fn host_ports_are_defaulted_for_pods_but_not_for_templates() {
        let spec =
            json!({"hostNetwork": true, "containers": [{"name": "c", "ports": [{"containerPort": 80}]}]});
        assert_eq!(defaulted(spec.clone())["containers"][0]["ports"][0]["hostPort"], 80);
        let Value::Object(mut template) = spec else { panic!("a spec is an object") };
        set_defaults(&mut template);
        assert_eq!(template["containers"][0]["ports"][0], json!({"containerPort": 80, "protocol": "TCP"}));
    }

    #[test]
    fn a_minimal_pod_gets_upstreams_defaults() {
        let spec = defaulted(
            json!({"containers": [{"name": "c", "image": "nginx:1.27", "ports": [{"containerPort": 80}],
            "readinessProbe": {"httpGet": {"port": 80}}, "resources": {"limits": {"cpu": "1"}}}]}),
        );
        assert_eq!(spec["restartPolicy"], "Always");
        assert_eq!(spec["terminationGracePeriodSeconds"], 30);
        assert_eq!(spec["dnsPolicy"], "ClusterFirst");
        assert_eq!(spec["schedulerName"], "default-scheduler");
        assert_eq!(spec["enableServiceLinks"], true);
        let container = &spec["containers"][0];
        assert_eq!(container["imagePullPolicy"], "IfNotPresent");
        assert_eq!(container["ports"][0]["protocol"], "TCP");
        assert_eq!(container["readinessProbe"]["periodSeconds"], 10);
        assert_eq!(
            container["readinessProbe"]["httpGet"],
            json!({"port": 80, "path": "/", "scheme": "HTTP"})
        );
        assert_eq!(container["resources"]["requests"]["cpu"], "1");
    }
}
