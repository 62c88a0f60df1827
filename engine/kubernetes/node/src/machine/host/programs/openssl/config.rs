//! The files of `-config` and `-extfile`, and the notation of extensions. Pure.

use labkit_gaps::Gap;
use labkit_pki::{Extension, Extensions, Inclusion, NameType};

/// The name and the title of each key usage, in the order of their bits.
pub(super) const KEY_USAGES: [(&str, &str); 9] = [
    ("digitalSignature", "Digital Signature"),
    ("nonRepudiation", "Non Repudiation"),
    ("keyEncipherment", "Key Encipherment"),
    ("dataEncipherment", "Data Encipherment"),
    ("keyAgreement", "Key Agreement"),
    ("keyCertSign", "Certificate Sign"),
    ("cRLSign", "CRL Sign"),
    ("encipherOnly", "Encipher Only"),
    ("decipherOnly", "Decipher Only"),
];

/// The last byte of the object identifier, the name and the title of each extended key usage.
pub(super) const EXTENDED_KEY_USAGES: [(u8, &str, &str); 6] = [
    (1, "serverAuth", "TLS Web Server Authentication"),
    (2, "clientAuth", "TLS Web Client Authentication"),
    (3, "codeSigning", "Code Signing"),
    (4, "emailProtection", "E-mail Protection"),
    (8, "timeStamping", "Time Stamping"),
    (9, "OCSPSigning", "OCSP Signing"),
];

/// The lines of a file, each with its section, its name and its value. The first section is `default`.
#[derive(Debug, Default)]
pub(super) struct Config<'a> {
    lines: Vec<(&'a str, &'a str, &'a str)>,
    sections: Vec<&'a str>,
}

impl<'a> Config<'a> {
    pub fn parse(text: &'a str) -> Result<Config<'a>, String> {
        let (mut config, mut section) = (Config { lines: Vec::new(), sections: vec!["default"] }, "default");
        for (number, line) in (1..).zip(text.lines()) {
            let line = line.split('#').next().unwrap_or_default().trim();
            if let Some(name) = line.strip_prefix('[').and_then(|line| line.strip_suffix(']')) {
                section = name.trim();
                config.sections.push(section);
            } else if !line.is_empty() {
                let (name, value) = setting(line).ok_or(format!("missing equal sign in line {number}"))?;
                config.lines.push((section, name, value));
            }
        }
        Ok(config)
    }

    pub fn value(&self, section: &str, name: &str) -> Option<&'a str> {
        self.lines.iter().rev().find(|line| (line.0, line.1) == (section, name)).map(|line| line.2)
    }

    pub fn section(&self, name: &str) -> Result<Vec<(&'a str, &'a str)>, String> {
        let lines = self.lines.iter().filter(|line| line.0 == name).map(|line| (line.1, line.2));
        self.sections.contains(&name).then(|| lines.collect()).ok_or(format!("section {name} not found"))
    }

    /// Converts settings such as `("subjectAltName", "DNS:web")`, which may refer to the sections of this file.
    pub fn extensions(&self, settings: &[(&str, &str)]) -> Result<Extensions, String> {
        let mut extensions = Extensions::default();
        for (name, value) in settings {
            let (critical, items): (Vec<&str>, Vec<&str>) =
                value.split(',').map(str::trim).partition(|item| *item == "critical");
            let extension = match *name {
                "authorityKeyIdentifier" => authority_key_identifier(&items),
                "basicConstraints" => constraints(&items),
                "extendedKeyUsage" => {
                    let number = |item: &&str| Some(EXTENDED_KEY_USAGES.iter().find(|own| own.1 == *item)?.0);
                    items.iter().map(number).collect::<Option<_>>().map(Extension::ExtendedKeyUsage)
                }
                "keyUsage" => {
                    let bit = |item: &str| KEY_USAGES.iter().position(|own| own.0 == item);
                    items
                        .iter()
                        .try_fold(0, |flags, item| Some(flags | 1 << bit(item)?))
                        .map(Extension::KeyUsage)
                }
                "subjectAltName" => {
                    let names: Option<Vec<_>> = items.iter().map(|item| self.names(item)).collect();
                    names.map(|names| Extension::AlternativeNames(names.concat()))
                }
                "subjectKeyIdentifier" if matches!(*value, "hash" | "none") => {
                    Some(Extension::SubjectKeyIdentifier { is_included: *value == "hash" })
                }
                _ => return Err(Gap::feature(format!("the extension {name} = {value}")).message()),
            };
            let extension =
                extension.ok_or_else(|| format!("error in extension: name={name}, value={value}"))?;
            extensions.set(extension, !critical.is_empty());
        }
        Ok(extensions)
    }

    /// Returns the name `DNS:web`, or all names of `@SECTION`, whose lines look like `DNS.1 = web`.
    fn names(&self, item: &str) -> Option<Vec<(NameType, String)>> {
        let names = match item.strip_prefix('@') {
            Some(section) => self.section(section).ok()?,
            None => vec![item.split_once(':')?],
        };
        let typed = |(kind, name): (&str, &str)| {
            let name_type = match kind.split('.').next()? {
                "DNS" => NameType::Dns,
                "IP" => NameType::Ip,
                "URI" => NameType::Uri,
                "email" => NameType::Email,
                _ => return None,
            };
            Some((name_type, name.trim().to_owned()))
        };
        names.into_iter().map(typed).collect()
    }
}

/// Splits `name = value`.
pub(super) fn setting(line: &str) -> Option<(&str, &str)> {
    line.split_once('=').map(|(name, value)| (name.trim(), value.trim().trim_matches('"')))
}

fn authority_key_identifier(items: &[&str]) -> Option<Extension> {
    let (mut key, mut issuer) = (Inclusion::Never, Inclusion::Never);
    for item in items {
        match *item {
            "issuer" => issuer = Inclusion::IfNeeded,
            "issuer:always" => issuer = Inclusion::Always,
            "keyid" => key = Inclusion::IfNeeded,
            "keyid:always" => key = Inclusion::Always,
            "none" => {}
            _ => return None,
        }
    }
    Some(Extension::AuthorityKeyIdentifier { key, issuer })
}

fn constraints(items: &[&str]) -> Option<Extension> {
    let (mut is_authority, mut path_length) = (false, None);
    for item in items {
        match item.to_lowercase().split_once(':')? {
            ("ca", value) => is_authority = value.trim().parse().ok()?,
            ("pathlen", value) => path_length = Some(value.trim().parse().ok()?),
            _ => return None,
        }
    }
    Some(Extension::BasicConstraints { is_authority, path_length })
}
