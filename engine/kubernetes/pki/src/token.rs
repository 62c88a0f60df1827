//! JSON Web Tokens of service accounts, signed with ES256. Counterpart: kubeadm's key pair `sa.key` and `sa.pub`, which
//! the API server and the controller manager share. Also the signatures that bootstrap tokens make.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use labkit_sim::World;
use ring::hmac;
use ring::signature::{ECDSA_P256_SHA256_FIXED, UnparsedPublicKey};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::key::Key;

/// Returns the signing key of service account tokens. It is the same in all components of a cluster.
pub fn service_account_key(world: &World) -> Key {
    Key::generate(&mut world.secret().stream("pki/service-account"))
}

/// Returns the id of a key, which tokens and the key set contain.
pub fn key_id(key: &Key) -> String {
    URL_SAFE_NO_PAD.encode(Sha256::digest(key.public()))
}

/// Encodes and signs a token.
pub fn sign(key: &Key, claims: &Value) -> String {
    sign_json(key, claims.to_string().as_bytes())
}

/// Like [`sign`], for claims that are encoded already.
pub fn sign_json(key: &Key, claims: &[u8]) -> String {
    let header = json!({"alg": "ES256", "kid": key_id(key)});
    let signed = format!("{}.{}", URL_SAFE_NO_PAD.encode(header.to_string()), URL_SAFE_NO_PAD.encode(claims));
    let signature = URL_SAFE_NO_PAD.encode(key.sign_es256(signed.as_bytes()));
    format!("{signed}.{signature}")
}

/// Returns the claims of a token as JSON, or `None` if it was not signed with this key.
pub fn verify(key: &Key, token: &str) -> Option<Vec<u8>> {
    let (signed, signature) = token.rsplit_once('.')?;
    let signature = URL_SAFE_NO_PAD.decode(signature).ok()?;
    if !key.verifies_es256(signed.as_bytes(), &signature) {
        return None;
    }
    let (_, claims) = signed.split_once('.')?;
    URL_SAFE_NO_PAD.decode(claims).ok()
}

/// Returns the claims of a token without checking its signature.
pub fn unverified_claims(token: &str) -> Option<Value> {
    serde_json::from_slice(&URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?).ok()
}

/// Whether a token was signed with one of the P-256 keys of a JSON Web Key Set.
pub fn is_signed_with(key_set: &Value, token: &str) -> bool {
    let Some((signed, signature)) = token.rsplit_once('.') else { return false };
    let decoded = |text: Option<&str>| URL_SAFE_NO_PAD.decode(text.unwrap_or_default()).unwrap_or_default();
    let signature = decoded(Some(signature));
    key_set["keys"].as_array().into_iter().flatten().any(|key| {
        let point = [vec![4], decoded(key["x"].as_str()), decoded(key["y"].as_str())].concat();
        UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, point).verify(signed.as_bytes(), &signature).is_ok()
    })
}

/// Signs `content` with the secret of a bootstrap token (HS256). The result is a JSON Web Signature without its content.
/// Counterpart: `ComputeDetachedSignature`.
pub fn detached_signature(content: &str, token_id: &str, token_secret: &str) -> String {
    let header = URL_SAFE_NO_PAD.encode(json!({"alg": "HS256", "kid": token_id}).to_string());
    let signed = format!("{header}.{}", URL_SAFE_NO_PAD.encode(content));
    let key = hmac::Key::new(hmac::HMAC_SHA256, token_secret.as_bytes());
    format!("{header}..{}", URL_SAFE_NO_PAD.encode(hmac::sign(&key, signed.as_bytes())))
}

#[cfg(test)]
mod tests {
    use labkit_sim::{Pace, run};

    use super::*;

    #[test]
    fn a_token_is_verified_with_its_key() {
        run(Pace::Virtual, 1, |world| async move {
            let key = service_account_key(&world);
            let token = sign(&key, &json!({"sub": "ana"}));
            assert_eq!(verify(&service_account_key(&world), &token), Some(br#"{"sub":"ana"}"#.to_vec()));
            assert_eq!(verify(&key, &token.replace('.', ".x")), None);
        });
    }

    #[test]
    fn a_token_is_verified_with_a_key_set() {
        let [key, other] = ["a", "b"].map(|name| Key::generate(&mut labkit_sim::Seed(1).stream(name)));
        let [x, y] = [&key.public()[1..33], &key.public()[33..]].map(|part| URL_SAFE_NO_PAD.encode(part));
        let (key_set, claims) = (json!({"keys": [{"kty": "RSA"}, {"x": x, "y": y}]}), json!({"sub": "ana"}));
        assert!(is_signed_with(&key_set, &sign(&key, &claims)));
        assert!(!is_signed_with(&key_set, &sign(&other, &claims)));
        assert_eq!(unverified_claims(&sign(&other, &claims)), Some(claims));
    }
}
