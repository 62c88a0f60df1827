//! Makes and compares tokens.

use labkit_grader::class_folder::KEY_LENGTH;
use ring::rand::SystemRandom;

/// Length of a secret, in hexadecimal digits.
const SECRET_LENGTH: usize = 32;
/// Length of a whole digest, in hexadecimal digits.
const SHA256_LENGTH: usize = 64;

pub(crate) fn random_bytes() -> [u8; 32] {
    ring::rand::generate(&SystemRandom::new()).expect("the system has random numbers").expose()
}

pub(crate) fn secret() -> String {
    digest(&random_bytes(), SECRET_LENGTH)
}

/// Returns the token of a new member, which begins with the member's key.
pub(crate) fn new_token() -> String {
    digest(&random_bytes(), KEY_LENGTH) + &secret()
}

pub(crate) fn key_of(token: &str) -> &str {
    token.get(..KEY_LENGTH).unwrap_or_default()
}

/// Derives the value of the cookie that opens an exam's pages. Browsers send a cookie to every port of a host, so it must
/// open nothing else.
pub(crate) fn pass(token: &str) -> String {
    format!("{}{}", key_of(token), digest(token.as_bytes(), SECRET_LENGTH))
}

/// Returns the first hexadecimal digits of a SHA-256 digest.
pub(crate) fn digest(bytes: &[u8], length: usize) -> String {
    let digest = ring::digest::digest(&ring::digest::SHA256, bytes);
    digest.as_ref().iter().take(length / 2).map(|byte| format!("{byte:02x}")).collect()
}

/// Compares the digests, so that the time of the comparison says nothing about the token.
pub(crate) fn is_same_token(expected: &str, given: &str) -> bool {
    let full_digest = |token: &str| digest(token.as_bytes(), SHA256_LENGTH);
    !expected.is_empty() && full_digest(expected) == full_digest(given)
}
