//! ServiceAccounts, roles, their bindings, and CertificateSigningRequests.

use std::time::Duration;

use labkit_api::duration::human_duration;
use labkit_api::json::Json;
use labkit_pki::{NameType, SigningRequest};
use serde_json::Value;

use super::config::decoded;
use super::page::{ANNOTATIONS, CREATED, LABELS, NAME, Page};
use crate::error::{Result, error};
use crate::verbs::auth::{RULES_HEADER, rule_rows};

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

pub(super) fn role(page: &mut Page, role: &Value) {
    page.put_all(role, &[NAME, LABELS, ANNOTATIONS, "PolicyRule:\n  ", RULES_HEADER]);
    page.line("  ---------\t-----------------\t--------------\t-----");
    rule_rows(role["rules"].items()).iter().for_each(|row| page.line(format!("  {}", row.trim_end())));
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
