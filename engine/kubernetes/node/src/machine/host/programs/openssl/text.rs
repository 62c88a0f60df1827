//! The output of `-text` for certificates and requests. Pure.

use jiff::Timestamp;
use labkit_pki::EXTENDED_KEY_USAGE_PREFIX;
use x509_parser::asn1_rs::Oid;
use x509_parser::objects::{oid_registry, oid2abbrev};
use x509_parser::prelude::{
    ASN1Time, AlgorithmIdentifier, AuthorityKeyIdentifier, FromDer, GeneralName, ParsedCriAttribute,
    ParsedExtension, SubjectPublicKeyInfo, X509Certificate, X509CertificationRequest, X509Extension,
    X509Name,
};
use x509_parser::public_key::PublicKey;

use super::config::{EXTENDED_KEY_USAGES, KEY_USAGES};

/// The `NUMBER` of the object identifier `2.5.29.NUMBER`, the name and the title of each extension.
pub(super) const EXTENSIONS: [(u8, &str, &str); 6] = [
    (14, "subjectKeyIdentifier", "Subject Key Identifier"),
    (15, "keyUsage", "Key Usage"),
    (17, "subjectAltName", "Subject Alternative Name"),
    (19, "basicConstraints", "Basic Constraints"),
    (35, "authorityKeyIdentifier", "Authority Key Identifier"),
    (37, "extendedKeyUsage", "Extended Key Usage"),
];
const NOT_SHOWN: &str = "<labkit does not show this value>";

pub(super) fn certificate(certificate: &X509Certificate<'_>) -> String {
    let (version, validity) = (certificate.version().0, certificate.validity());
    let serial = match i64::try_from(&certificate.serial) {
        Ok(serial) => format!("Serial Number: {serial} ({serial:#x})\n"),
        Err(_) => section("Serial Number:", &hex(&certificate.serial.to_bytes_be(), ":")),
    };
    let dates =
        format!("Not Before: {}\nNot After : {}", date(validity.not_before), date(validity.not_after));
    let mut data = format!(
        "Version: {} ({version:#x})\n{serial}Signature Algorithm: {}\nIssuer: {}\n{}{}",
        u64::from(version) + 1,
        label(&certificate.signature.algorithm),
        name(certificate.issuer(), ", "),
        section("Validity", &dates),
        subject(certificate.subject(), certificate.public_key()),
    );
    if !certificate.extensions().is_empty() {
        data += &section("X509v3 extensions:", &extensions(certificate.extensions()));
    }
    signed("Certificate:", &data, &certificate.signature_algorithm, &certificate.signature_value.data)
}

pub(super) fn request(request: &X509CertificationRequest<'_>) -> String {
    let info = &request.certification_request_info;
    let mut attributes = String::from(if info.attributes().is_empty() { "(none)\n" } else { "" });
    let mut requested = String::new();
    for attribute in info.attributes() {
        match attribute.parsed_attribute() {
            ParsedCriAttribute::ExtensionRequest(own) => requested += &extensions(&own.extensions),
            _ => attributes += &format!("{:<25}:{NOT_SHOWN}\n", label(&attribute.oid)),
        }
    }
    let attributes = section("Attributes:", &(attributes + &section("Requested Extensions:", &requested)));
    let data = format!("Version: 1 (0x0)\n{}{attributes}", subject(&info.subject, &info.subject_pki));
    signed("Certificate Request:", &data, &request.signature_algorithm, &request.signature_value.data)
}

/// Returns a title, and below it the indented lines of `body`.
fn section(title: &str, body: &str) -> String {
    body.lines().fold(format!("{title}\n"), |text, line| text + "    " + line + "\n")
}

fn signed(title: &str, data: &str, algorithm: &AlgorithmIdentifier<'_>, signature: &[u8]) -> String {
    let (data, value) = (section("Data:", data), section("Signature Value:", &hex_lines(signature, 18)));
    section(title, &format!("{data}Signature Algorithm: {}\n{value}", label(&algorithm.algorithm)))
}

fn subject(subject: &X509Name<'_>, key: &SubjectPublicKeyInfo<'_>) -> String {
    let curve = key.algorithm.parameters.as_ref().and_then(|parameters| parameters.as_oid().ok());
    let value = match (key.parsed(), curve) {
        (Ok(PublicKey::RSA(key)), _) => {
            let (bits, modulus) = (key.key_size(), section("Modulus:", &hex_lines(key.modulus, 15)));
            let exponent = key.try_exponent().unwrap_or_default();
            format!("Public-Key: ({bits} bit)\n{modulus}Exponent: {exponent} ({exponent:#x})")
        }
        (Ok(PublicKey::EC(key)), Some(curve)) if matches!(key.key_size(), 256 | 384) => {
            let (bits, point) = (key.key_size(), section("pub:", &hex_lines(key.data(), 15)));
            format!("Public-Key: ({bits} bit)\n{point}ASN1 OID: {}\nNIST CURVE: P-{bits}", label(&curve))
        }
        _ => NOT_SHOWN.to_owned(),
    };
    let key = section(&format!("Public Key Algorithm: {}", label(&key.algorithm.algorithm)), &value);
    format!("Subject: {}\n{}", name(subject, ", "), section("Subject Public Key Info:", &key))
}

fn known(extension: &X509Extension<'_>) -> Option<(u8, &'static str, &'static str)> {
    EXTENSIONS.into_iter().find(|known| extension.oid.as_bytes() == [85, 29, known.0])
}

pub(super) fn is_one_of(extension: &X509Extension<'_>, names: &[&str]) -> bool {
    known(extension).is_some_and(|known| names.contains(&known.1))
}

pub(super) fn extensions<'a>(extensions: impl IntoIterator<Item = &'a X509Extension<'a>>) -> String {
    let text = |extension: &X509Extension<'_>| {
        let title = known(extension).map_or_else(|| label(&extension.oid), |own| format!("X509v3 {}", own.2));
        section(&format!("{title}: {}", if extension.critical { "critical" } else { "" }), &value(extension))
    };
    extensions.into_iter().map(text).collect()
}

fn value(extension: &X509Extension<'_>) -> String {
    let items: Vec<String> = match extension.parsed_extension() {
        ParsedExtension::AuthorityKeyIdentifier(identifier) => vec![authority(identifier)],
        ParsedExtension::BasicConstraints(own) => {
            let limit = own.path_len_constraint.map(|length| format!("pathlen:{length}"));
            [format!("CA:{}", own.ca).to_uppercase()].into_iter().chain(limit).collect()
        }
        // The parsed extension has lost the order.
        ParsedExtension::ExtendedKeyUsage(_) => {
            let parsed = <Vec<Oid<'_>> as FromDer<'_>>::from_der(extension.value);
            parsed.iter().flat_map(|(_, usages)| usages).map(extended_key_usage).collect()
        }
        ParsedExtension::KeyUsage(usage) => {
            let usages = KEY_USAGES.iter().enumerate().filter(|(bit, _)| usage.flags >> bit & 1 == 1);
            usages.map(|(_, usage)| usage.1.to_owned()).collect()
        }
        ParsedExtension::SubjectAlternativeName(own) => own.general_names.iter().map(general_name).collect(),
        ParsedExtension::SubjectKeyIdentifier(identifier) => vec![hex(identifier.0, ":").to_uppercase()],
        _ => vec![NOT_SHOWN.to_owned()],
    };
    items.join(", ")
}

fn authority(identifier: &AuthorityKeyIdentifier<'_>) -> String {
    let key = identifier.key_identifier.as_ref().map(|key| hex(key.0, ":").to_uppercase());
    let Some(serial) = identifier.authority_cert_serial else { return key.unwrap_or_default() };
    let serial = hex(serial.strip_prefix(&[0]).unwrap_or(serial), ":").to_uppercase();
    let issuers = identifier.authority_cert_issuer.iter().flatten().map(general_name);
    let lines = key.map(|key| format!("keyid:{key}")).into_iter().chain(issuers);
    lines.map(|line| line + "\n").collect::<String>() + "serial:" + &serial
}

fn extended_key_usage(usage: &Oid<'_>) -> String {
    let last = usage.as_bytes().strip_prefix(EXTENDED_KEY_USAGE_PREFIX);
    let known = EXTENDED_KEY_USAGES.iter().find(|known| last == Some(&[known.0]));
    known.map_or_else(|| label(usage), |known| known.2.to_owned())
}

fn general_name(general: &GeneralName<'_>) -> String {
    match general {
        GeneralName::DNSName(host) => format!("DNS:{host}"),
        GeneralName::DirectoryName(own) => format!("DirName:/{}", name(own, "/")),
        GeneralName::IPAddress([a, b, c, d]) => format!("IP Address:{a}.{b}.{c}.{d}"),
        GeneralName::IPAddress(bytes) => {
            let groups = bytes.as_chunks().0.iter().map(|pair| format!("{:X}", u16::from_be_bytes(*pair)));
            format!("IP Address:{}", groups.collect::<Vec<String>>().join(":"))
        }
        GeneralName::RFC822Name(address) => format!("email:{address}"),
        GeneralName::URI(uri) => format!("URI:{uri}"),
        _ => NOT_SHOWN.to_owned(),
    }
}

pub(super) fn name(name: &X509Name<'_>, separator: &str) -> String {
    let attributes = name.iter_attributes();
    let attributes =
        attributes.map(|own| format!("{}={}", label(own.attr_type()), own.as_str().unwrap_or(NOT_SHOWN)));
    attributes.collect::<Vec<String>>().join(separator)
}

/// Returns OpenSSL's name for an object identifier.
fn label(identifier: &Oid<'_>) -> String {
    match oid2abbrev(identifier, oid_registry()) {
        Ok("Email") => "emailAddress".to_owned(),
        Ok("streetAddress") => "street".to_owned(),
        Ok(name) => name.to_owned(),
        Err(_) => identifier.to_id_string(),
    }
}

pub(super) fn date(time: ASN1Time) -> String {
    Timestamp::from_second(time.timestamp()).unwrap_or(Timestamp::MAX).strftime("%b %e %T %Y GMT").to_string()
}

pub(super) fn hex(bytes: &[u8], separator: &str) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect::<Vec<String>>().join(separator)
}

fn hex_lines(bytes: &[u8], per_line: usize) -> String {
    bytes.chunks(per_line).map(|line| hex(line, ":")).collect::<Vec<String>>().join(":\n")
}
