//! ServiceAccounts, roles, their bindings, and CertificateSigningRequests.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_api::duration::human_duration;
use labkit_pki::{NameType, SigningRequest};
use serde_json::Value;

use super::config::decoded;
use super::page::{ANNOTATIONS, CREATED, LABELS, NAME, Page};
use crate::error::{Result, distinct, error};
use crate::json::Json;

const BINDING: &str = "\
Role:
  Kind:\t{roleRef.kind}
  Name:\t{roleRef.name}
Subjects:
  Kind\tName\tNamespace
  ----\t----\t---------
";
/// The attributes of a subject that can have several values, with the last number of their object identifiers.
const ATTRIBUTES: [(&str, u8); 7] = [
    ("Organization", 10),
    ("Organizational Unit", 11),
    ("Country", 6),
    ("Locality", 7),
    ("Province", 8),
    ("StreetAddress", 9),
    ("PostalCode", 17),
];
const SERIAL_NUMBER: u8 = 5;
const NAME_TYPES: [(&str, NameType); 4] = [
    ("DNS Names", NameType::Dns),
    ("Email Addresses", NameType::Email),
    ("URIs", NameType::Uri),
    ("IP Addresses", NameType::Ip),
];

pub(super) fn service_account(page: &mut Page, account: &Value) {
    page.head(account);
    let secrets = account["imagePullSecrets"].items().iter();
    page.column("Image pull secrets", secrets.map(|secret| secret["name"].text().to_owned()));
}

/// Shows one row for each resource and name with all its verbs, and one row for each URL and verb.
pub(super) fn role(page: &mut Page, role: &Value) {
    let texts = |list| Json::items(list).iter().map(Json::text);
    let mut verbs_of: BTreeMap<(&str, &str, &str), Vec<&str>> = BTreeMap::new();
    // Verbs, group, resource, name and URL.
    let mut rows: Vec<(String, &str, &str, &str, &str)> = Vec::new();
    for rule in role["rules"].items() {
        let names: Vec<&str> = texts(&rule["resourceNames"]).collect();
        for group in texts(&rule["apiGroups"]) {
            for resource in texts(&rule["resources"]) {
                for name in if names.is_empty() { [""].as_slice() } else { names.as_slice() } {
                    verbs_of.entry((group, resource, name)).or_default().extend(texts(&rule["verbs"]));
                }
            }
        }
        for url in texts(&rule["nonResourceURLs"]) {
            rows.extend(texts(&rule["verbs"]).map(|verb| (verb.to_owned(), "", "", "", url)));
        }
    }
    for ((group, resource, name), verbs) in verbs_of {
        rows.push((distinct(verbs).join(" "), group, resource, name, ""));
    }
    // kubectl sorts the rules by their text in Go, in which a bracket ends each field.
    rows.sort_by_cached_key(|(verbs, group, resource, name, url)| {
        format!("{verbs}]{group}]{resource}]{name}]{url}]")
    });
    page.put_all(role, &[NAME, LABELS, ANNOTATIONS, "PolicyRule:\n"]);
    page.line("  Resources\tNon-Resource URLs\tResource Names\tVerbs\n  ---------\t-----------------\t--------------\t-----");
    for (verbs, group, resource, name, url) in rows {
        let (resource, subresource) = resource.split_at(resource.find('/').unwrap_or(resource.len()));
        let dot = if group.is_empty() { "" } else { "." };
        page.line(format!("  {resource}{dot}{group}{subresource}\t[{url}]\t[{name}]\t[{verbs}]"));
    }
}

pub(super) fn binding(page: &mut Page, binding: &Value) {
    page.put_all(binding, &[NAME, LABELS, ANNOTATIONS, BINDING]);
    page.table(&binding["subjects"], "", "  {kind}\t{name}\t{namespace}\n");
}

pub(super) fn signing_request(page: &mut Page, object: &Value) -> Result {
    let request = SigningRequest::parse(&String::from_utf8_lossy(&decoded(&object["spec"]["request"])));
    let request = request.map_err(|cause| error!("Error parsing CSR: {cause}"))?;
    let metadata =
        "Labels:\t{metadata.labels:pairs|<none>}\nAnnotations:\t{metadata.annotations:pairs|<none>}\n";
    page.put_all(
        object,
        &[NAME, metadata, CREATED, "Requesting User:\t{spec.username}\nSigner:\t{spec.signerName?}\n"],
    );
    if let Some(seconds) = object["spec"]["expirationSeconds"].as_u64() {
        page.line(format!("Requested Duration:\t{}", human_duration(Duration::from_secs(seconds))));
    }
    let has =
        |kind: &str| object["status"]["conditions"].items().iter().any(|condition| condition["type"] == kind);
    let decision = ["Denied", "Approved"].into_iter().find(|kind| has(kind)).unwrap_or("Pending");
    let failed = if has("Failed") { ",Failed" } else { "" };
    let issued = if object["status"]["certificate"].text().is_empty() { "" } else { ",Issued" };
    page.line(format!(
        "Status:\t{decision}{failed}{issued}\nSubject:\n\tCommon Name:\t{}",
        request.common_name
    ));
    page.line(format!("\tSerial Number:\t{}", request.attribute(SERIAL_NUMBER).concat()));
    ATTRIBUTES.into_iter().for_each(|(title, number)| values(page, title, &request.attribute(number)));
    if NAME_TYPES.iter().any(|(_, kind)| request.has_name(*kind)) {
        page.line("Subject Alternative Names:");
    }
    NAME_TYPES.into_iter().for_each(|(title, kind)| values(page, title, &request.names_of(kind)));
    Ok(())
}

fn values(page: &mut Page, title: &str, values: &[String]) {
    if !values.is_empty() {
        page.line(format!("\t{title}:\t{}", values.join("\n\t\t")));
    }
}
