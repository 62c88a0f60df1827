//! `--profile` and `--custom`: the privileges of a debug container. Counterpart: `pkg/cmd/debug/profiles.go`.

use labkit_api::json::Json;
use labkit_api::patch::strategic_merge_patch;
use serde_json::{Value, json};

use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::json::kind_of;
use crate::manifest::{decode_text, parse_yaml};

const NAMES: [&str; 6] = ["baseline", "general", "legacy", "netadmin", "restricted", "sysadmin"];
/// The fields of a container that `--custom` cannot set.
const FIXED_FIELDS: [&str; 5] = ["name", "command", "image", "lifecycle", "volumeDevices"];

/// The place of a debug container.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    Ephemeral,
    Copy,
    Node,
}

pub(super) struct Profile<'a> {
    kubectl: &'a Kubectl,
    name: &'a str,
    /// The fields of the file of `--custom`, or null.
    custom: Value,
}

impl Profile<'_> {
    pub fn from_flags(kubectl: &Kubectl) -> Result<Profile<'_>> {
        let (name, file) = (kubectl.flags.string("profile"), kubectl.flags.string("custom"));
        if !NAMES.contains(&name) {
            return Err(error!("unknown profile: {name}"));
        }
        let mut custom = Value::Null;
        if !file.is_empty() {
            let bytes = kubectl.read_file(file);
            let bytes = bytes.map_err(|error| {
                error!("must pass a container spec json file for custom profile: {error}")
            })?;
            let invalid = |why: &str| error!("{file} does not contain a valid container spec: {why}");
            custom = parse_yaml(&decode_text(&bytes)).map_err(|why| invalid(&why))?;
            if !custom.is_object() {
                return Err(invalid("it is not an object"));
            }
        }
        if FIXED_FIELDS.iter().any(|field| !custom[field].is_null()) {
            return Err(error!(
                "name, command, image, lifecycle and volume devices are not modifiable via custom profile"
            ));
        }
        Ok(Profile { kubectl, name, custom })
    }

    /// Changes a Pod and its debug container, which has this index in the field `list`.
    pub fn apply(&self, style: Style, pod: &mut Value, (list, index): (&str, usize)) -> Result {
        self.set_privileges(style, &mut pod["spec"][list][index]["securityContext"]);
        match (style, self.name) {
            (Style::Ephemeral, _) | (Style::Node, "baseline" | "restricted") => {}
            (Style::Copy, "legacy") => pod["metadata"]["labels"] = Value::Null,
            (Style::Copy, _) => self.isolate_copy(pod),
            (Style::Node, name) => {
                let spec = &mut pod["spec"];
                for namespace in ["hostNetwork", "hostPID", "hostIPC"] {
                    spec[namespace] = json!(true);
                }
                if name != "netadmin" {
                    spec["volumes"] = json!([{"name": "host-root", "hostPath": {"path": "/"}}]);
                    spec[list][index]["volumeMounts"] = json!([{"name": "host-root", "mountPath": "/host"}]);
                }
            }
        }
        if self.custom.is_null() {
            return Ok(());
        }
        let mut custom = self.custom.clone();
        custom["name"] = pod["spec"][list][index]["name"].clone();
        let patched = strategic_merge_patch(&kind_of(pod), pod, &json!({"spec": {list: [custom]}}));
        patched.map_err(|status| error!("error creating three way patch to add debug container: {status}"))
    }

    fn set_privileges(&self, style: Style, context: &mut Value) {
        let mut add = |names: &[&str]| {
            let added = &mut context["capabilities"]["add"];
            *added = added.items().iter().cloned().chain(names.iter().map(|name| json!(name))).collect();
        };
        match self.name {
            "general" if style != Style::Node => add(&["SYS_PTRACE"]),
            "netadmin" => add(&["NET_ADMIN", "NET_RAW"]),
            "sysadmin" => context["privileged"] = json!(true),
            "baseline" => *context = Value::Null,
            "restricted" => {
                *context = json!({
                    "runAsNonRoot": true, "allowPrivilegeEscalation": false,
                    "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"},
                });
            }
            _ => {}
        }
    }

    /// Removes the fields through which Services, controllers and probes would act on the copy.
    fn isolate_copy(&self, pod: &mut Value) {
        let remove = |flag: &str, parent: &mut Value, field: &str| {
            if !self.kubectl.flags.bool(flag) {
                parent.remove(field);
            }
        };
        remove("keep-labels", &mut pod["metadata"], "labels");
        remove("keep-annotations", &mut pod["metadata"], "annotations");
        let spec = &mut pod["spec"];
        remove("keep-init-containers", spec, "initContainers");
        for container in spec["containers"].as_array_mut().into_iter().flatten() {
            for probe in ["liveness", "readiness", "startup"] {
                remove(&format!("keep-{probe}"), container, &format!("{probe}Probe"));
            }
        }
        if spec["shareProcessNamespace"].is_null() {
            spec["shareProcessNamespace"] = json!(true);
        }
    }
}
