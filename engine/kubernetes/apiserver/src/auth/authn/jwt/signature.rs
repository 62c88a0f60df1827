//! Verifies signatures with the keys of a JSON Web Key Set. Algorithms without a signature (`none`) or with a shared
//! secret (`HS256`) are not in the list.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, ECDSA_P384_SHA384_FIXED, RSA_PKCS1_2048_8192_SHA256, RSA_PKCS1_2048_8192_SHA384,
    RSA_PKCS1_2048_8192_SHA512, RSA_PSS_2048_8192_SHA256, RSA_PSS_2048_8192_SHA384, RSA_PSS_2048_8192_SHA512,
    RsaParameters, RsaPublicKeyComponents, UnparsedPublicKey, VerificationAlgorithm,
};
use serde_json::Value;

use super::Token;

/// The supported signing algorithms. Upstream also has ES512.
pub(super) const ALGORITHMS: [&str; 8] =
    ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384"];

/// Whether the token was signed with this public key.
pub(super) fn is_valid(token: &Token<'_>, key: &Value) -> bool {
    let number = |field: &str| URL_SAFE_NO_PAD.decode(key[field].as_str()?.trim_end_matches('=')).ok();
    let message = token.signed.as_bytes();
    let rsa = |parameters: &'static RsaParameters| {
        let (Some(n), Some(e)) = (number("n"), number("e")) else { return false };
        RsaPublicKeyComponents { n, e }.verify(parameters, message, &token.signature).is_ok()
    };
    let elliptic = |algorithm: &'static dyn VerificationAlgorithm, curve: &str| {
        let (Some(x), Some(y)) = (number("x"), number("y")) else { return false };
        let point = [&[4], x.as_slice(), &y].concat();
        key["crv"] == curve
            && UnparsedPublicKey::new(algorithm, point).verify(message, &token.signature).is_ok()
    };
    match token.header["alg"].as_str().unwrap_or_default() {
        "RS256" => rsa(&RSA_PKCS1_2048_8192_SHA256),
        "RS384" => rsa(&RSA_PKCS1_2048_8192_SHA384),
        "RS512" => rsa(&RSA_PKCS1_2048_8192_SHA512),
        "PS256" => rsa(&RSA_PSS_2048_8192_SHA256),
        "PS384" => rsa(&RSA_PSS_2048_8192_SHA384),
        "PS512" => rsa(&RSA_PSS_2048_8192_SHA512),
        "ES256" => elliptic(&ECDSA_P256_SHA256_FIXED, "P-256"),
        "ES384" => elliptic(&ECDSA_P384_SHA384_FIXED, "P-384"),
        _ => false,
    }
}
