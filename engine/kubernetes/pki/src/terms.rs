//! Certificates whose serial number, dates and extensions the signer chooses, as with `openssl x509 -req`.

use jiff::Timestamp;
use num_bigint::BigUint;
use rcgen::{CertificateParams, Issuer, PublicKeyData, SerialNumber};
use x509_parser::prelude::{FromDer, ParsedExtension, X509Certificate};

use crate::asn1;
use crate::authority::date;
use crate::certificate::Certificate;
use crate::extensions::{Extensions, Signer, key_identifier};
use crate::key::Key;
use crate::request::SigningRequest;

/// The parts of a certificate that do not come from the request.
#[derive(Debug, Clone)]
pub struct Terms {
    /// Big-endian.
    pub serial: Vec<u8>,
    pub not_before: Timestamp,
    pub not_after: Timestamp,
    pub extensions: Extensions,
}

impl SigningRequest {
    /// Returns a certificate for the request's subject and key, as PEM. `key` signs it. Without an `issuer`, the
    /// certificate is self-signed.
    pub fn certify(&self, issuer: Option<&Certificate>, key: &Key, terms: Terms) -> Result<String, String> {
        let mut params = CertificateParams::default();
        params.serial_number = Some(SerialNumber::from_slice(&terms.serial));
        (params.not_before, params.not_after) = (date(terms.not_before), date(terms.not_after));
        let (unnamed, subject) = (Issuer::new(CertificateParams::default(), key), &self.encoded_subject[..]);
        let (certificate, public, issuer, signer) = match issuer {
            Some(issuer) => (
                params.signed_by(&self.key, &unnamed),
                self.key.der_bytes(),
                issuer.subject(),
                signer(issuer)?,
            ),
            None => {
                let serial = asn1::content_of_unsigned(&BigUint::from_bytes_be(&terms.serial).to_bytes_be());
                let key_identifier = Some(key_identifier(key.public()));
                let signer = Signer { key_identifier, issuer: subject, serial, is_subject: true };
                (params.signed_by(key, &unnamed), key.public(), subject, signer)
            }
        };
        let extensions = terms.extensions.with_key_identifiers().encode(public, Some(&signer))?;
        let extensions = extensions.map(|all| asn1::constructed(3, &all)).unwrap_or_default();
        let fields = [
            (asn1::CERTIFICATE_ISSUER, issuer),
            (asn1::CERTIFICATE_SUBJECT, subject),
            (asn1::CERTIFICATE_EXTENSIONS, &extensions),
        ];
        let certificate =
            certificate.and_then(|certificate| asn1::with_fields(certificate.der(), &fields, key));
        Ok(asn1::pem("CERTIFICATE", &certificate.map_err(|error| error.to_string())?))
    }
}

fn signer(authority: &Certificate) -> Result<Signer<'_>, String> {
    let (_, parsed) = X509Certificate::from_der(authority.der()).map_err(|error| error.to_string())?;
    let key_identifier =
        parsed.extensions().iter().find_map(|extension| match extension.parsed_extension() {
            ParsedExtension::SubjectKeyIdentifier(identifier) => Some(identifier.0.to_vec()),
            _ => None,
        });
    let serial = parsed.raw_serial().to_vec();
    Ok(Signer { key_identifier, issuer: authority.issuer(), serial, is_subject: false })
}
