//! The key usages of a CertificateSigningRequest. Counterpart: `keyUsagesFromStrings`.

use rcgen::{CertificateParams, ExtendedKeyUsagePurpose as Extended, KeyUsagePurpose as Basic};

/// Adds a usage, such as `digital signature` or `client auth`, to a certificate.
pub(crate) fn add_usage(params: &mut CertificateParams, usage: &str) -> Result<(), String> {
    match (basic(usage), extended(usage)) {
        (Some(usage), _) => params.key_usages.push(usage),
        (_, Some(usage)) => params.insert_extended_key_usage(usage),
        (None, None) => return Err(format!("unrecognized usage values: [{usage:?}]")),
    }
    Ok(())
}

fn basic(usage: &str) -> Option<Basic> {
    Some(match usage {
        "signing" | "digital signature" => Basic::DigitalSignature,
        "content commitment" => Basic::ContentCommitment,
        "key encipherment" => Basic::KeyEncipherment,
        "key agreement" => Basic::KeyAgreement,
        "data encipherment" => Basic::DataEncipherment,
        "cert sign" => Basic::KeyCertSign,
        "crl sign" => Basic::CrlSign,
        "encipher only" => Basic::EncipherOnly,
        "decipher only" => Basic::DecipherOnly,
        _ => return None,
    })
}

fn extended(usage: &str) -> Option<Extended> {
    Some(match usage {
        "any" => Extended::Any,
        "server auth" => Extended::ServerAuth,
        "client auth" => Extended::ClientAuth,
        "code signing" => Extended::CodeSigning,
        "email protection" | "s/mime" => Extended::EmailProtection,
        "timestamping" => Extended::TimeStamping,
        "ocsp signing" => Extended::OcspSigning,
        "ipsec end system" => Extended::Other(vec![1, 3, 6, 1, 5, 5, 7, 3, 5]),
        "ipsec tunnel" => Extended::Other(vec![1, 3, 6, 1, 5, 5, 7, 3, 6]),
        "ipsec user" => Extended::Other(vec![1, 3, 6, 1, 5, 5, 7, 3, 7]),
        "microsoft sgc" => Extended::Other(vec![1, 3, 6, 1, 4, 1, 311, 10, 3, 3]),
        "netscape sgc" => Extended::Other(vec![2, 16, 840, 1, 113_730, 4, 1]),
        _ => return None,
    })
}
