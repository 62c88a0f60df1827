//! The volumes of a Pod, and the source of a PersistentVolume.

use labkit_api::json::Json;
use serde_json::Value;

use super::page::{Page, shorten};
use super::storage;

/// The field of each source, and its layout after `Type:`. The other lines are indented when they are added.
const SOURCES: &[(&str, &str)] = &[
    (
        "awsElasticBlockStore",
        "AWSElasticBlockStore (a Persistent Disk resource in AWS)\n\
         VolumeID:\t{volumeID}\nFSType:\t{fsType}\nPartition:\t{partition|0}\nReadOnly:\t{readOnly|false}",
    ),
    (
        "configMap",
        "ConfigMap (a volume populated by a ConfigMap)\nName:\t{name}\nOptional:\t{optional|false}",
    ),
    (
        "csi",
        "CSI (a Container Storage Interface (CSI) volume source)\n\
         Driver:\t{driver}\nFSType:\t{fsType}\nVolumeHandle:\t{volumeHandle?}\nReadOnly:\t{readOnly|false}",
    ),
    ("downwardAPI", "DownwardAPI (a volume populated by information about the pod)\nItems:"),
    (
        "emptyDir",
        "EmptyDir (a temporary directory that shares a pod's lifetime)\n\
         Medium:\t{medium}\nSizeLimit:\t{sizeLimit|<unset>}",
    ),
    (
        "ephemeral",
        "EphemeralVolume (an inline specification for a volume that gets created and deleted with the pod)",
    ),
    (
        "gcePersistentDisk",
        "GCEPersistentDisk (a Persistent Disk resource in Google Compute Engine)\n\
         PDName:\t{pdName}\nFSType:\t{fsType}\nPartition:\t{partition|0}\nReadOnly:\t{readOnly|false}",
    ),
    ("hostPath", "HostPath (bare host directory volume)\nPath:\t{path}\nHostPathType:\t{type}"),
    (
        "image",
        "Image (a container image or OCI artifact)\nReference:\t{reference}\nPullPolicy:\t{pullPolicy}",
    ),
    ("local", "LocalVolume (a persistent volume backed by local storage on a node)\nPath:\t{path}"),
    (
        "nfs",
        "NFS (an NFS mount that lasts the lifetime of a pod)\n\
         Server:\t{server}\nPath:\t{path}\nReadOnly:\t{readOnly|false}",
    ),
    (
        "persistentVolumeClaim",
        "PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)\n\
         ClaimName:\t{claimName}\nReadOnly:\t{readOnly|false}",
    ),
    ("projected", "Projected (a volume that contains injected data from multiple sources)"),
    (
        "secret",
        "Secret (a volume populated by a Secret)\nSecretName:\t{secretName}\nOptional:\t{optional|false}",
    ),
];

/// The maps in the spec of a PersistentVolume that are not its source.
const NOT_SOURCES: [&str; 3] = ["capacity", "claimRef", "nodeAffinity"];

pub(super) fn list(page: &mut Page, volumes: &Value, indent: &str) {
    page.line(format!("{indent}Volumes:{}", if volumes.items().is_empty() { "\t<none>" } else { "" }));
    for volume in volumes.items() {
        page.put(volume, if indent.is_empty() { "  {name}:\n" } else { "   {name}:\n" });
        source(page, volume);
    }
}

/// Adds the source in a volume or in the spec of a PersistentVolume. One without a layout is shown field by field.
pub(super) fn source(page: &mut Page, volume: &Value) {
    let is_source = |(name, value): &(&str, &Value)| value.is_object() && !NOT_SOURCES.contains(name);
    let Some((kind, source)) = volume.entries().into_iter().find(is_source) else {
        return page.line("  <unknown>");
    };
    let Some((_, layout)) = SOURCES.iter().find(|(field, _)| *field == kind) else {
        page.line(format!("    Type:\t{kind}"));
        return super::generic::tree(page, source, "    ");
    };
    page.put_all(source, &["    Type:\t", &layout.replace('\n', "\n    "), "\n"]);
    match kind {
        "csi" => attributes(page, &source["volumeAttributes"]),
        "downwardAPI" => {
            let layout =
                "      {fieldRef.fieldPath?} -> {path}\n      {resourceFieldRef.resource?} -> {path}\n";
            page.table(&source["items"], "", layout);
        }
        "ephemeral" => storage::claim_template(page, &source["volumeClaimTemplate"]),
        "projected" => source["sources"].items().iter().for_each(|source| projection(page, source)),
        _ => {}
    }
}

fn projection(page: &mut Page, source: &Value) {
    page.put_some(&source["secret"], "    SecretName:\t{name}\n    Optional:\t{optional|false}\n");
    page.put_some(&source["downwardAPI"], "    DownwardAPI:\ttrue\n");
    page.put_some(&source["configMap"], "    ConfigMapName:\t{name}\n    Optional:\t{optional|false}\n");
    page.put_some(&source["serviceAccountToken"], "    TokenExpirationSeconds:\t{expirationSeconds}\n");
}

fn attributes(page: &mut Page, attributes: &Value) {
    let line =
        |(key, value): (&str, &Value)| format!("    {}", shorten(&format!("{key}={}", value.text()), 140));
    page.column("    VolumeAttributes", attributes.entries().into_iter().map(line));
}
