//! The extensions that a student chooses for a certificate or a request (RFC 5280, section 4.2). rcgen would decide
//! their order, and which of them are critical.

use std::mem::discriminant;
use std::net::IpAddr;

use der::Tag;
use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};

use crate::asn1;
use crate::request::NameType;

/// The encoded object identifiers of the extended key usages, without their last byte.
pub const EXTENDED_KEY_USAGE_PREFIX: &[u8] = &[43, 6, 1, 5, 5, 7, 3];
const TRUE: &[u8] = &[1, 1, 0xff];

#[derive(Debug, Clone)]
pub enum Extension {
    AlternativeNames(Vec<(NameType, String)>),
    AuthorityKeyIdentifier {
        key: Inclusion,
        issuer: Inclusion,
    },
    /// `path_length` limits the number of authorities below this one.
    BasicConstraints {
        is_authority: bool,
        path_length: Option<u8>,
    },
    /// The last byte of each object identifier.
    ExtendedKeyUsage(Vec<u8>),
    /// The lowest bit is `digitalSignature`.
    KeyUsage(u16),
    SubjectKeyIdentifier {
        is_included: bool,
    },
}

/// When an authority key identifier has one of its parts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Inclusion {
    Never,
    /// Unless the certificate is self-signed, or an earlier part identifies the authority.
    IfNeeded,
    Always,
}

/// Extensions in their order, each with whether it is critical.
#[derive(Debug, Clone, Default)]
pub struct Extensions(Vec<(Extension, bool)>);

/// The parts of the signer's certificate that an authority key identifier refers to.
pub(crate) struct Signer<'a> {
    pub key_identifier: Option<Vec<u8>>,
    pub issuer: &'a [u8],
    pub serial: Vec<u8>,
    pub is_subject: bool,
}

impl Extensions {
    /// Appends an extension, and removes an earlier one of its type.
    pub fn set(&mut self, extension: Extension, is_critical: bool) {
        self.0.retain(|(own, _)| discriminant(own) != discriminant(&extension));
        self.0.push((extension, is_critical));
    }

    /// Appends the key identifiers that OpenSSL gives a certificate unless the configuration mentions them.
    pub(crate) fn with_key_identifiers(mut self) -> Extensions {
        let (key, issuer) = (Inclusion::IfNeeded, Inclusion::IfNeeded);
        let subject = Extension::SubjectKeyIdentifier { is_included: true };
        for default in [subject, Extension::AuthorityKeyIdentifier { key, issuer }] {
            if self.0.iter().all(|(own, _)| discriminant(own) != discriminant(&default)) {
                self.0.push((default, false));
            }
        }
        self
    }

    /// Returns the sequence of extensions, or `None` if it would be empty. A request has no `signer`.
    pub(crate) fn encode(&self, key: &[u8], signer: Option<&Signer<'_>>) -> Result<Option<Vec<u8>>, String> {
        let mut all = Vec::new();
        for (extension, is_critical) in &self.0 {
            let Some((number, value)) = extension.encode(key, signer)? else { continue };
            let kind = asn1::encode(Tag::ObjectIdentifier, &[85, 29, number]);
            let critical = if *is_critical { TRUE.to_vec() } else { Vec::new() };
            all.extend(asn1::encode(
                Tag::Sequence,
                &[kind, critical, asn1::encode(Tag::OctetString, &value)].concat(),
            ));
        }
        Ok((!all.is_empty()).then(|| asn1::encode(Tag::Sequence, &all)))
    }
}

impl Extension {
    /// Returns the `NUMBER` of the object identifier `2.5.29.NUMBER` and the value, unless the extension is omitted.
    fn encode(&self, key: &[u8], signer: Option<&Signer<'_>>) -> Result<Option<(u8, Vec<u8>)>, String> {
        let sequence = |number, content: Vec<u8>| Some((number, asn1::encode(Tag::Sequence, &content)));
        Ok(match self {
            Extension::AlternativeNames(names) => {
                sequence(17, names.iter().map(alternative_name).collect::<Result<Vec<_>, _>>()?.concat())
            }
            Extension::AuthorityKeyIdentifier { key, issuer } => {
                let parts = signer.map(|signer| signer.identifier(*key, *issuer));
                parts.filter(|parts| !parts.is_empty()).and_then(|parts| sequence(35, parts))
            }
            Extension::BasicConstraints { is_authority, path_length } => {
                let limit = path_length.map(|length| asn1::unsigned(&[length])).unwrap_or_default();
                sequence(19, [if *is_authority { TRUE } else { &[] }, &limit].concat())
            }
            Extension::ExtendedKeyUsage(usages) => {
                let usage = |last: &u8| {
                    asn1::encode(Tag::ObjectIdentifier, &[EXTENDED_KEY_USAGE_PREFIX, &[*last]].concat())
                };
                sequence(37, usages.iter().flat_map(usage).collect())
            }
            Extension::KeyUsage(flags) => {
                let (used, [first, second]) =
                    (16 - flags.leading_zeros(), flags.reverse_bits().to_be_bytes());
                let bits = [(used.next_multiple_of(8) - used) as u8, first, second];
                Some((15, asn1::encode(Tag::BitString, &bits[..=used.div_ceil(8) as usize])))
            }
            Extension::SubjectKeyIdentifier { is_included } => {
                is_included.then(|| (14, asn1::encode(Tag::OctetString, &key_identifier(key))))
            }
        })
    }
}

impl Signer<'_> {
    fn identifier(&self, key: Inclusion, issuer: Inclusion) -> Vec<u8> {
        let includes = |part, is_needed: bool| {
            part == Inclusion::Always || (part == Inclusion::IfNeeded && is_needed && !self.is_subject)
        };
        let identifier = self.key_identifier.as_ref().filter(|_| includes(key, true));
        let mut parts = identifier.map(|identifier| asn1::primitive(0, identifier)).unwrap_or_default();
        if includes(issuer, parts.is_empty()) {
            parts.extend(asn1::constructed(1, &asn1::constructed(4, self.issuer)));
            parts.extend(asn1::primitive(2, &self.serial));
        }
        parts
    }
}

pub(crate) fn key_identifier(key: &[u8]) -> Vec<u8> {
    digest(&SHA1_FOR_LEGACY_USE_ONLY, key).as_ref().to_vec()
}

fn alternative_name((name_type, name): &(NameType, String)) -> Result<Vec<u8>, String> {
    Ok(match (name_type, name.parse()) {
        (NameType::Email, _) if name.is_ascii() => asn1::primitive(1, name.as_bytes()),
        (NameType::Dns, _) if name.is_ascii() => asn1::primitive(2, name.as_bytes()),
        (NameType::Uri, _) if name.is_ascii() => asn1::primitive(6, name.as_bytes()),
        (NameType::Ip, Ok(IpAddr::V4(address))) => asn1::primitive(7, &address.octets()),
        (NameType::Ip, Ok(IpAddr::V6(address))) => asn1::primitive(7, &address.octets()),
        _ => return Err(format!("error in extension: name=subjectAltName, value={name}")),
    })
}
