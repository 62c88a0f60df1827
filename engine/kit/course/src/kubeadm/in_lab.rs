//! The short forms of a lab's cluster: a kubeadm file and a preset.

use labkit_cluster::ClusterSpec;
use labkit_cluster::spec::Preset;
use labkit_text::Text;
use schemars::{Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};

use super::{Kubeadm, parse};

/// Reads a lab's cluster, and completes it from its kubeadm file and its preset. The loader reports the
/// [`problems`] of that file.
pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<ClusterSpec, D::Error> {
    let fields = match Value::deserialize(deserializer)? {
        Value::String(preset) => json!({"preset": preset}),
        fields => fields,
    };
    let mut spec = ClusterSpec::deserialize(fields).map_err(serde::de::Error::custom)?;
    if let Some(read) = read(&spec) {
        complete(&mut spec, read.unwrap_or_default());
    }
    spec.apply_preset();
    Ok(spec)
}

pub(crate) fn schema(generator: &mut SchemaGenerator) -> Schema {
    json_schema!({"anyOf": [generator.subschema_for::<Preset>(), generator.subschema_for::<ClusterSpec>()]})
}

pub(crate) fn problems(spec: &ClusterSpec) -> Vec<Text> {
    read(spec).and_then(Result::err).unwrap_or_default()
}

/// Returns warnings about settings that labkit ignores or treats differently from kubeadm.
pub fn warnings(spec: &ClusterSpec) -> Vec<Text> {
    read(spec).and_then(Result::ok).unwrap_or_default().warnings
}

fn read(spec: &ClusterSpec) -> Option<Result<Kubeadm, Vec<Text>>> {
    spec.kubeadm.as_deref().map(|text| parse(text, None))
}

/// Adds the components that `kubeadm init` creates. Fields that the spec already sets are kept.
fn complete(spec: &mut ClusterSpec, kubeadm: Kubeadm) {
    spec.etcd.get_or_insert(kubeadm.etcd);
    spec.control_plane.get_or_insert_default();
    let api_server = spec.api_server.get_or_insert_default();
    api_server.certificate_names = kubeadm.certificate_names;
    for (flags, of_file) in [
        (&mut api_server.flags, kubeadm.api_server),
        (&mut spec.controller_manager.get_or_insert_default().flags, kubeadm.controller_manager),
        (&mut spec.scheduler.get_or_insert_default().flags, kubeadm.scheduler),
    ] {
        for (name, value) in of_file {
            flags.entry(name).or_insert(value);
        }
    }
}
