//! PersistentVolumes, their claims and their classes.

use labkit_api::json::Json;
use serde_json::Value;

use super::page::{ANNOTATIONS, CREATED, LABELS, NAME, NAMESPACE, Page};
use super::related::Related;
use super::volumes;
use crate::error::Result;

const FINALIZERS: &str = "Finalizers:\t{metadata.finalizers:list}\n";
const ANNOTATION_PAIRS: &str = "Annotations:\t{metadata.annotations:pairs|<none>}\n";
const CLASS: &str = "\
Provisioner:\t{provisioner}
Parameters:\t{parameters:pairs|<none>}
AllowVolumeExpansion:\t{allowVolumeExpansion:Bool|<unset>}
";
const ACCESS_MODES: [(&str, &str); 4] = [
    ("ReadWriteOnce", "RWO"),
    ("ReadOnlyMany", "ROX"),
    ("ReadWriteMany", "RWX"),
    ("ReadWriteOncePod", "RWOP"),
];

pub(super) fn volume(page: &mut Page, volume: &Value) {
    let spec = &volume["spec"];
    page.put_all(volume, &[NAME, LABELS, ANNOTATIONS, FINALIZERS]);
    page.line(format!("StorageClass:\t{}", class_of(volume)));
    page.put_all(volume, &[status(volume), "Claim:\t"]);
    page.put_some(&spec["claimRef"], "{namespace}/{name}");
    page.put(spec, "\nReclaim Policy:\t{persistentVolumeReclaimPolicy}\n");
    page.line(format!("Access Modes:\t{}", access_modes(spec)));
    page.put(spec, "VolumeMode:\t{volumeMode?}\nCapacity:\t{capacity.storage|0}\n");
    match &spec["nodeAffinity"]["required"] {
        Value::Null => page.line("Node Affinity:\t<none>"),
        required => {
            page.line("Node Affinity:\t\n  Required Terms:\t");
            terms(page, "    ", &required["nodeSelectorTerms"], "matchExpressions");
        }
    }
    page.put(volume, "Message:\t{status.message}\nSource:\n");
    volumes::source(page, spec);
}

/// Adds the terms of a node selector or a topology selector. The requirements of the latter have no operator.
fn terms(page: &mut Page, indent: &str, terms: &Value, field: &str) {
    for (index, term) in terms.items().iter().enumerate() {
        let requirement = |requirement: &Value| {
            let operator = requirement["operator"].as_str().unwrap_or("in").to_lowercase();
            format!(
                "{} {operator}{}",
                requirement["key"].text(),
                page.render(requirement, " [{values:comma_space?}]")
            )
        };
        let requirements: Vec<String> = term[field].items().iter().map(requirement).collect();
        page.column(&format!("{indent}Term {index}"), requirements);
    }
}

pub(super) async fn claim(page: &mut Page, claim: &Value, related: Related<'_>) -> Result {
    let pods = related.all("pods", claim.namespace()).await?;
    page.put_all(claim, &[NAME, NAMESPACE]);
    page.line(format!("StorageClass:\t{}", class_of(claim)));
    page.put_all(claim, &[status(claim), "Volume:\t{spec.volumeName}\n", LABELS, ANNOTATIONS, FINALIZERS]);
    claim_details(page, claim, "");
    let uses_claim = |pod: &&Value| {
        let mounts = |volume: &Value| volume["persistentVolumeClaim"]["claimName"] == claim.name();
        let is_owner = |owner: &Value| owner["uid"] == pod["metadata"]["uid"];
        pod["spec"]["volumes"].items().iter().any(mounts)
            || claim["metadata"]["ownerReferences"].items().iter().any(is_owner)
    };
    page.column("Used By", pods.iter().filter(uses_claim).map(|pod| pod.name().to_owned()));
    page.table(
        &claim["status"]["conditions"],
        "Conditions:\n  Type\tStatus\tLastProbeTime\tLastTransitionTime\tReason\tMessage\n  \
         ----\t------\t-----------------\t------------------\t------\t-------\n",
        "  {type} \t{status} \t{lastProbeTime:time} \t{lastTransitionTime:time} \t{reason} \t{message}\n",
    );
    Ok(())
}

/// Adds the claim template of an ephemeral volume.
pub(super) fn claim_template(page: &mut Page, template: &Value) {
    page.line(format!("    StorageClass:\t{}", class_of(template)));
    // kubectl indents these values, too.
    let metadata = "    Volume:\t{spec.volumeName}\n    Labels:\t    {metadata.labels:labels|<none>}\n    \
        Annotations:\t    {metadata.annotations:annotations|<none>}\n";
    let text = page.render(template, metadata).replace("\n\t", "\n\t    ");
    page.line(text.trim_end_matches('\n'));
    claim_details(page, template, "    ");
}

fn claim_details(page: &mut Page, claim: &Value, indent: &str) {
    let is_bound = !claim["spec"]["volumeName"].text().is_empty();
    let status = if is_bound { &claim["status"] } else { &Value::Null };
    page.put_all(
        status,
        &[indent, if is_bound { "Capacity:\t{capacity.storage|0}\n" } else { "Capacity:\t\n" }],
    );
    page.line(format!("{indent}Access Modes:\t{}", access_modes(status)));
    page.put_all(&claim["spec"], &[indent, "VolumeMode:\t{volumeMode?}\n"]);
    let source = [
        indent,
        "DataSource:\n",
        indent,
        "  APIGroup:\t{apiGroup?}\n",
        indent,
        "  Kind:\t{kind}\n",
        indent,
        "  Name:\t{name}\n",
    ];
    page.put_some(&claim["spec"]["dataSource"], &source.concat());
}

/// Returns the name of the storage class of a volume or claim. The old annotation takes precedence.
pub(super) fn class_of(object: &Value) -> &str {
    let annotated = object["metadata"]["annotations"]["volume.beta.kubernetes.io/storage-class"].as_str();
    annotated.unwrap_or(object["spec"]["storageClassName"].text())
}

fn status(object: &Value) -> &'static str {
    if object["metadata"]["deletionTimestamp"].is_null() {
        "Status:\t{status.phase}\n"
    } else {
        "Status:\tTerminating (lasts {metadata.deletionTimestamp:age})\n"
    }
}

fn access_modes(holder: &Value) -> String {
    let modes =
        ACCESS_MODES.iter().filter(|(mode, _)| holder["accessModes"].items().iter().any(|own| own == mode));
    modes.map(|(_, short)| *short).collect::<Vec<_>>().join(",")
}

pub(super) fn class(page: &mut Page, class: &Value) {
    let marks =
        ["storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"];
    let is_default = marks.iter().any(|mark| class["metadata"]["annotations"][mark] == "true");
    page.put_all(
        class,
        &[NAME, "IsDefaultClass:\t", if is_default { "Yes\n" } else { "No\n" }, ANNOTATION_PAIRS, CLASS],
    );
    if class["mountOptions"].items().is_empty() {
        page.line("MountOptions:\t<none>");
    }
    page.table(&class["mountOptions"], "MountOptions:\n", "  {}\n");
    page.put(class, "ReclaimPolicy:\t{reclaimPolicy?}\nVolumeBindingMode:\t{volumeBindingMode?}\n");
    page.put_some(&class["allowedTopologies"], "AllowedTopologies:\t\n");
    terms(page, "  ", &class["allowedTopologies"], "matchLabelExpressions");
}

pub(super) fn attributes_class(page: &mut Page, class: &Value) {
    page.put_all(
        class,
        &[NAME, ANNOTATION_PAIRS, "DriverName:\t{driverName}\nParameters:\t{parameters:pairs|<none>}\n"],
    );
}

pub(super) fn csi_node(page: &mut Page, node: &Value) {
    page.put_all(node, &[NAME, LABELS, ANNOTATIONS, CREATED, "Spec:\n"]);
    let driver = "    {name}:\n      Node ID:\t{nodeID}\n";
    for (index, own) in node["spec"]["drivers"].items().iter().enumerate() {
        page.put_all(own, &[if index == 0 { "  Drivers:\n" } else { "" }, driver]);
        page.put_some(&own["allocatable"]["count"], "      Allocatables:\n        Count:\t{}\n");
        page.put(own, "      Topology Keys:\t{topologyKeys:list?}\n");
    }
}
