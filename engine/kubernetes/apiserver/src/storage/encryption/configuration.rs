//! The file of `--encryption-provider-config`. Counterpart: `k8s.io/apiserver/pkg/server/options/encryptionconfig`.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use labkit_api::StatusCause;
use labkit_kinds::groups::KINDS;
use labkit_kinds::validation::field;
use serde::Deserialize;
use serde_json::Value;

use super::provider::{Cipher, Provider};
use crate::config::configuration_file::{ensure_valid, fields_of};

/// The providers for each resource. The first entry that names a resource applies, and its first provider writes.
#[derive(Debug, Clone, Default)]
pub struct EncryptionConfig(Vec<(Vec<String>, Vec<Provider>)>);

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default)]
    resources: Vec<Entry>,
}

#[derive(Deserialize, Default)]
#[serde(deny_unknown_fields, default)]
struct Entry {
    resources: Vec<String>,
    providers: Vec<Providers>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Providers {
    aescbc: Option<Keys>,
    aesgcm: Option<Keys>,
    secretbox: Option<Keys>,
    identity: Option<Value>,
    kms: Option<Value>,
}

#[derive(Deserialize, Default)]
#[serde(deny_unknown_fields, default)]
struct Keys {
    keys: Vec<Key>,
}

#[derive(Deserialize, Default)]
#[serde(deny_unknown_fields, default)]
struct Key {
    name: String,
    secret: String,
}

impl EncryptionConfig {
    pub(crate) fn parse(text: &str) -> Result<EncryptionConfig, String> {
        let document = serde_yaml::from_str(text).map_err(|error| error.to_string())?;
        let fields = fields_of(&document, "EncryptionConfiguration", &["apiserver.config.k8s.io/v1"])?;
        let file = File::deserialize(fields).map_err(|error| format!("strict decoding error: {error}"))?;
        let (mut entries, mut errors) = (Vec::new(), Vec::new());
        let mut require = |is_empty: bool, path: String| {
            errors.extend(
                is_empty.then(|| field::required(&path, &format!("at-least one {path} is required"))),
            );
        };
        require(file.resources.is_empty(), "resources".to_owned());
        for (index, entry) in file.resources.iter().enumerate() {
            require(entry.resources.is_empty(), format!("resources[{index}].resources"));
            require(entry.providers.is_empty(), format!("resources[{index}].providers"));
        }
        for (index, Entry { resources, providers }) in file.resources.into_iter().enumerate() {
            let path = |own: usize| format!("resources[{index}].providers[{own}]");
            let providers =
                providers.iter().enumerate().flat_map(|(own, given)| given.parse(&path(own), &mut errors));
            entries.push((resources, providers.collect()));
        }
        ensure_valid(&errors).map(|()| EncryptionConfig(entries))
    }

    /// Returns the providers for a key in etcd.
    pub(super) fn providers(&self, key: &[u8]) -> &[Provider] {
        let resource = key.strip_prefix(b"/registry/").filter(|_| !self.0.is_empty()).and_then(resource_of);
        let is_named = |name: &String| {
            let (plural, group) = name.split_once('.').unwrap_or((name, ""));
            resource.is_some_and(|own| (plural == "*" || plural == own.0) && (group == "*" || group == own.1))
        };
        let entry = self.0.iter().find(|(names, _)| names.iter().any(is_named));
        entry.map_or(&[Provider::Identity], |(_, providers)| providers)
    }
}

/// Returns the plural and the group for a key below `/registry/`.
fn resource_of(key: &[u8]) -> Option<(&str, &str)> {
    let key = str::from_utf8(key).ok()?;
    let built_in =
        KINDS.iter().find(|kind| key.strip_prefix(kind.prefix).is_some_and(|rest| rest.starts_with('/')));
    built_in.map(|kind| (kind.plural, kind.group)).or_else(|| {
        let mut parts = key.split('/');
        let group = parts.next().filter(|group| group.contains('.'))?;
        Some((parts.next()?, group))
    })
}

impl Providers {
    fn parse(&self, path: &str, errors: &mut Vec<StatusCause>) -> Vec<Provider> {
        let ciphers = [
            (Cipher::AesCbc, &self.aescbc),
            (Cipher::AesGcm, &self.aesgcm),
            (Cipher::Secretbox, &self.secretbox),
        ];
        let ciphers: Vec<_> =
            ciphers.iter().filter_map(|(cipher, keys)| Some((*cipher, keys.as_ref()?))).collect();
        let detail = match (&ciphers[..], self.identity.is_some()) {
            _ if self.kms.is_some() => "labkit has no KMS plugins; use aescbc, aesgcm or secretbox",
            ([], true) => return vec![Provider::Identity],
            ([(cipher, keys)], false) => {
                return keys.parse(*cipher, &format!("{path}.{}.keys", cipher.name()), errors);
            }
            ([], false) => {
                "provider does not contain any of the expected providers: KMS, AESGCM, AESCBC, Secretbox, Identity"
            }
            _ => {
                "more than one provider specified in a single element, should split into different list elements"
            }
        };
        errors.push(field::invalid_without_value(path, detail));
        Vec::new()
    }
}

impl Keys {
    fn parse(&self, cipher: Cipher, path: &str, errors: &mut Vec<StatusCause>) -> Vec<Provider> {
        if self.keys.is_empty() {
            errors.push(field::required(path, "at-least one keys is required"));
        }
        let lengths: &[usize] = if cipher == Cipher::Secretbox { &[32] } else { &[16, 24, 32] };
        let mut providers = Vec::new();
        for (index, Key { name, secret }) in self.keys.iter().enumerate() {
            let invalid =
                |detail: &str| field::invalid(format!("{path}[{index}].secret"), "REDACTED", detail);
            errors.push(match BASE64_STANDARD.decode(secret) {
                _ if name.is_empty() => {
                    field::required(format!("{path}[{index}].name"), "name is a mandatory field for a key")
                }
                Err(_) => invalid("secrets must be base64 encoded"),
                Ok(secret) if !lengths.contains(&secret.len()) => {
                    let lengths = format!("{lengths:?}").replace(',', "");
                    let got = secret.len();
                    invalid(&format!(
                        "secret is not of the expected length, got {got}, expected one of {lengths}"
                    ))
                }
                Ok(secret) if cipher == Cipher::AesGcm && secret.len() == 24 => {
                    invalid("labkit supports aesgcm only with secrets of 16 or 32 bytes")
                }
                Ok(secret) => {
                    providers.push(Provider::keyed(cipher, name, secret));
                    continue;
                }
            });
        }
        providers
    }
}
