//! Conditions on a certificate in a file.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use labkit_api::duration::format_duration;
use labkit_pki::Certificate;
use labkit_run::findings::{Datum, Fact, listed};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::content::Content;

/// Signers date a certificate back by up to five minutes, to allow for clocks that differ.
const BACKDATING: Duration = Duration::from_secs(5 * 60);
const DAY_SECONDS: u64 = 24 * 60 * 60;

/// `{commonName: jane, signedBy: /etc/kubernetes/pki/ca.crt}`. The certificate must also be valid now.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct CertificateMatch {
    /// The subject's common name (CN), which Kubernetes takes as the user's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub common_name: Option<String>,
    /// All organizations (O) of the subject, in any order. Kubernetes takes them as the user's groups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub organizations: Option<Vec<String>>,
    /// DNS names and IP addresses that must be among the subject alternative names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<String>,
    /// The absolute path of the certificate of the CA that must have signed it, on the same node or in the same container.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^/"))]
    pub signed_by: Option<String>,
    /// The seconds from the start to the end of its validity. It may be dated back by five more minutes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lifetime_seconds: Option<u32>,
    /// The number of days for which it must at least remain valid.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub days_left: Option<u32>,
}

impl CertificateMatch {
    /// Returns a fact for each condition that the certificate in `pem` does not meet. `authority` is the file in `signedBy`.
    pub(super) fn unmet(&self, pem: &str, authority: Option<&Content>, now: Timestamp) -> Vec<Fact> {
        // The first line tells a student more than the parser's error: it shows a key or a request in the wrong file.
        let Ok(certificate) = Certificate::parse(pem) else {
            let first_line = pem.trim().lines().next().unwrap_or_default();
            return vec![
                Fact::new(text!("first line"), first_line)
                    .wanting(text!("a complete certificate in the PEM format")),
            ];
        };
        let mut facts = self.unmet_names(&certificate);
        facts.extend(self.unmet_dates(&certificate, now));
        if let Some((path, authority)) = self.signed_by.as_ref().zip(authority) {
            facts.extend(unmet_signer(&certificate, path, authority));
        }
        facts
    }

    fn unmet_names(&self, certificate: &Certificate) -> Vec<Fact> {
        let mut facts = Vec::new();
        if let Some(wanted) = self.common_name.as_deref().filter(|name| *name != certificate.common_name) {
            facts.push(Fact::new(text!("subject's CN"), certificate.common_name.as_str()).wanting(wanted));
        }
        if let Some(wanted) = &self.organizations
            && !has_same_items(wanted, &certificate.organizations)
        {
            facts.push(
                Fact::new(text!("subject's O"), listed(&certificate.organizations)).wanting(listed(wanted)),
            );
        }
        let names = certificate.names();
        let is_missing = |wanted: &&String| !names.iter().any(|name| name.eq_ignore_ascii_case(wanted));
        // One missing name is enough, because the fact lists all that the certificate has.
        if let Some(name) = self.names.iter().find(is_missing) {
            let wanted = text!("an item {item}", item = name);
            facts.push(Fact::new(text!("alternative names"), listed(&names)).wanting(wanted));
        }
        facts
    }

    fn unmet_dates(&self, certificate: &Certificate, now: Timestamp) -> Vec<Fact> {
        let mut facts = Vec::new();
        let date = |date: Timestamp| Datum::plain(date.strftime("%F %T UTC"));
        let days_left = now.duration_until(certificate.not_after).unsigned_abs().as_secs() / DAY_SECONDS;
        if now < certificate.not_before {
            facts.push(
                Fact::new(text!("valid from"), date(certificate.not_before))
                    .wanting(text!("a time in the past")),
            );
        }
        if now > certificate.not_after {
            facts.push(
                Fact::new(text!("valid until"), date(certificate.not_after))
                    .wanting(text!("a time in the future")),
            );
        } else if let Some(least) = self.days_left.filter(|least| days_left < u64::from(*least)) {
            facts.push(
                Fact::new(text!("days left"), Datum::plain(days_left)).wanting(text!("at least {least}")),
            );
        }
        if let Some(seconds) = self.lifetime_seconds {
            let wanted = Duration::from_secs(seconds.into());
            let lifetime = certificate.not_before.duration_until(certificate.not_after).unsigned_abs();
            if !(wanted..=wanted + BACKDATING).contains(&lifetime) {
                facts.push(
                    Fact::new(text!("lifetime"), describe_lifetime(lifetime))
                        .wanting(describe_lifetime(wanted)),
                );
            }
        }
        facts
    }
}

/// Ignores order and duplicates.
fn has_same_items(one: &[String], other: &[String]) -> bool {
    one.iter().collect::<BTreeSet<_>>() == other.iter().collect()
}

/// Formats a duration in seconds and in larger units: `86400s (24h)`.
fn describe_lifetime(duration: Duration) -> Datum {
    Datum::plain(format!("{}s ({})", duration.as_secs(), format_duration(duration)))
}

/// Returns a fact unless a CA in the file at `path` has signed the certificate. A file that does not parse has no CA.
fn unmet_signer(certificate: &Certificate, path: &str, authority: &Content) -> Option<Fact> {
    let authorities = match authority {
        Content::Text(pem) => Certificate::parse_all(pem).ok(),
        _ => None,
    };
    let Some(authorities) = authorities else {
        return Some(
            Fact::new(path, authority.description())
                .wanting(text!("a complete certificate in the PEM format")),
        );
    };
    if authorities.iter().any(|authority| certificate.is_signed_by(authority)) {
        return None;
    }
    let signer =
        if certificate.is_signed_by(certificate) { text!("its own key") } else { text!("another CA") };
    Some(Fact::new(text!("signed by"), signer).wanting(text!("the CA in {path}")))
}
