//! Encodes the ASN.1 that rcgen cannot: RSA keys, chosen extensions, and subjects with repeated attributes.

use der::asn1::{Any, AnyRef, BitStringRef, UintRef};
use der::pem::LineEnding;
use der::{Decode, Encode, Reader, Tag, TagNumber};
use rcgen::SigningKey;

use crate::key::Key;

/// Encoding fails only if a length overflows.
const LENGTH_FITS: &str = "a value is shorter than 4 GiB";

/// Position of the issuer in a certificate: after version, serial number and algorithm.
pub(crate) const CERTIFICATE_ISSUER: usize = 3;
/// Position of the subject in a certificate: after the issuer and the validity.
pub(crate) const CERTIFICATE_SUBJECT: usize = 5;
/// Position of the extensions in a certificate: after the key.
pub(crate) const CERTIFICATE_EXTENSIONS: usize = 7;
/// Position of the subject in a signing request: after the version.
pub(crate) const REQUEST_SUBJECT: usize = 1;
/// Position of the attributes in a signing request: after the key.
pub(crate) const REQUEST_ATTRIBUTES: usize = 3;

/// Encodes a subject. Each attribute has its encoded object identifier and its value.
pub(crate) fn name(attributes: &[(&[u8], String)]) -> Vec<u8> {
    let attributes = attributes.iter().flat_map(|(kind, value)| {
        let pair = [encode(Tag::ObjectIdentifier, kind), encode(Tag::Utf8String, value.as_bytes())];
        encode(Tag::Set, &encode(Tag::Sequence, &pair.concat()))
    });
    encode(Tag::Sequence, &attributes.collect::<Vec<u8>>())
}

/// Replaces fields of a certificate or a request that rcgen has encoded, by their positions, and signs it again.
pub(crate) fn with_fields(
    certificate: &[u8],
    replaced: &[(usize, &[u8])],
    key: &Key,
) -> Result<Vec<u8>, rcgen::Error> {
    let parts = elements(certificate).expect("rcgen encodes a sequence");
    let mut fields = elements(parts[0]).expect("the signed part is a sequence");
    let algorithm = parts[1];
    for (position, field) in replaced {
        fields.resize(fields.len().max(position + 1), &[]);
        fields[*position] = field;
    }
    let signed = encode(Tag::Sequence, &fields.concat());
    let signature = key.sign(&signed)?;
    let signature = BitStringRef::from_bytes(&signature).and_then(|bits| bits.to_der()).expect(LENGTH_FITS);
    Ok(encode(Tag::Sequence, &[signed.as_slice(), algorithm, signature.as_slice()].concat()))
}

/// Encodes a number from its big-endian bytes.
pub(crate) fn unsigned(bytes: &[u8]) -> Vec<u8> {
    encode(Tag::Integer, &content_of_unsigned(bytes))
}

/// Like [`unsigned`], without the tag and the length.
pub(crate) fn content_of_unsigned(bytes: &[u8]) -> Vec<u8> {
    let number = UintRef::new(bytes).and_then(|number| Any::encode_from(&number)).expect(LENGTH_FITS);
    number.value().to_vec()
}

pub(crate) fn pem(label: &str, encoded: &[u8]) -> String {
    der::pem::encode_string(label, LineEnding::LF, encoded).expect("the label is valid")
}

pub(crate) fn encode(tag: Tag, content: &[u8]) -> Vec<u8> {
    AnyRef::new(tag, content).and_then(|value| value.to_der()).expect(LENGTH_FITS)
}

/// Encodes the field `[number]`, whose content is a plain value.
pub(crate) fn primitive(number: u32, content: &[u8]) -> Vec<u8> {
    encode(Tag::ContextSpecific { constructed: false, number: TagNumber(number) }, content)
}

/// Encodes the field `[number]`, whose content consists of encoded elements.
pub(crate) fn constructed(number: u32, content: &[u8]) -> Vec<u8> {
    encode(Tag::ContextSpecific { constructed: true, number: TagNumber(number) }, content)
}

/// Splits a sequence into its encoded elements.
fn elements(sequence: &[u8]) -> der::Result<Vec<&[u8]>> {
    AnyRef::from_der(sequence)?.sequence(|reader| {
        let mut elements = Vec::new();
        while !reader.is_finished() {
            elements.push(reader.tlv_bytes()?);
        }
        Ok(elements)
    })
}
