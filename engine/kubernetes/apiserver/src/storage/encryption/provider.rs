//! The providers that encrypt values, with upstream's formats. A value starts with the names of its provider
//! and its key, as in `k8s:enc:aescbc:v1:key1:`. The nonce and the ciphertext follow.

use aes::cipher::block_padding::Pkcs7;
use aes::cipher::{BlockModeDecrypt, BlockModeEncrypt, KeyIvInit};
use aes::{Aes128, Aes192, Aes256};
use bytes::Bytes;
use crypto_secretbox::XSalsa20Poly1305;
use crypto_secretbox::aead::{Aead, KeyInit};
use ring::{aead, hmac};

const PREFIX: &str = "k8s:enc:";

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Cipher {
    AesCbc,
    AesGcm,
    Secretbox,
}

/// A provider with one of its keys.
#[derive(Debug, Clone)]
pub(super) enum Provider {
    Identity,
    Keyed { cipher: Cipher, prefix: String, secret: Vec<u8> },
}

/// Runs `$body` with `$aes` as the cipher for the length of the secret.
macro_rules! with_aes {
    ($secret:expr, $aes:ident, $body:expr) => {
        match $secret.len() {
            16 => with_aes!(@Aes128, $aes, $body),
            24 => with_aes!(@Aes192, $aes, $body),
            _ => with_aes!(@Aes256, $aes, $body),
        }
    };
    (@$cipher:ty, $aes:ident, $body:expr) => {{
        type $aes = $cipher;
        $body
    }};
}

impl Cipher {
    pub fn name(self) -> &'static str {
        match self {
            Cipher::AesCbc => "aescbc",
            Cipher::AesGcm => "aesgcm",
            Cipher::Secretbox => "secretbox",
        }
    }

    fn nonce_len(self) -> usize {
        match self {
            Cipher::AesCbc => 16,
            Cipher::AesGcm => 12,
            Cipher::Secretbox => 24,
        }
    }

    /// AES-GCM also authenticates the value's `key` in etcd.
    fn seal(self, secret: &[u8], nonce: &[u8], key: &[u8], plain: &[u8]) -> Option<Vec<u8>> {
        match self {
            Cipher::AesCbc => with_aes!(secret, Aes, {
                Some(
                    cbc::Encryptor::<Aes>::new_from_slices(secret, nonce)
                        .ok()?
                        .encrypt_padded_vec::<Pkcs7>(plain),
                )
            }),
            Cipher::AesGcm => {
                let ((cipher, nonce), mut bytes) = (gcm(secret, nonce)?, plain.to_vec());
                cipher.seal_in_place_append_tag(nonce, aead::Aad::from(key), &mut bytes).ok().map(|()| bytes)
            }
            Cipher::Secretbox => {
                XSalsa20Poly1305::new_from_slice(secret).ok()?.encrypt(nonce.into(), plain).ok()
            }
        }
    }

    fn open(self, secret: &[u8], key: &[u8], value: &[u8]) -> Option<Vec<u8>> {
        let (nonce, sealed) = value.split_at_checked(self.nonce_len())?;
        match self {
            Cipher::AesCbc => with_aes!(secret, Aes, {
                cbc::Decryptor::<Aes>::new_from_slices(secret, nonce)
                    .ok()?
                    .decrypt_padded_vec::<Pkcs7>(sealed)
                    .ok()
            }),
            Cipher::AesGcm => {
                let ((cipher, nonce), mut bytes) = (gcm(secret, nonce)?, sealed.to_vec());
                cipher.open_in_place(nonce, aead::Aad::from(key), &mut bytes).ok().map(|plain| plain.to_vec())
            }
            Cipher::Secretbox => {
                XSalsa20Poly1305::new_from_slice(secret).ok()?.decrypt(nonce.into(), sealed).ok()
            }
        }
    }
}

fn gcm(secret: &[u8], nonce: &[u8]) -> Option<(aead::LessSafeKey, aead::Nonce)> {
    let algorithm = if secret.len() == 16 { &aead::AES_128_GCM } else { &aead::AES_256_GCM };
    let key = aead::UnboundKey::new(algorithm, secret).ok()?;
    Some((aead::LessSafeKey::new(key), aead::Nonce::try_assume_unique_for_key(nonce).ok()?))
}

impl Provider {
    pub fn keyed(cipher: Cipher, name: &str, secret: Vec<u8>) -> Provider {
        Provider::Keyed { cipher, prefix: format!("{PREFIX}{}:v1:{name}:", cipher.name()), secret }
    }

    /// The nonce is derived from the value instead of being drawn, so that a replay writes the same bytes.
    pub fn encrypt(&self, key: &[u8], value: &Bytes) -> Bytes {
        let Provider::Keyed { cipher, prefix, secret } = self else { return value.clone() };
        let digest = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), &[key, value].concat());
        let nonce = &digest.as_ref()[..cipher.nonce_len()];
        let sealed = cipher.seal(secret, nonce, key, value).expect("the length of the secret was checked");
        [prefix.as_bytes(), nonce, &sealed].concat().into()
    }
}

/// Returns the plain value, and the index of the provider that has read it.
pub(super) fn decrypt(
    providers: &[Provider],
    key: &[u8],
    value: &Bytes,
) -> Result<(Bytes, usize), &'static str> {
    let mut error = "no matching prefix found";
    for (index, provider) in providers.iter().enumerate() {
        match provider {
            Provider::Identity if value.starts_with(PREFIX.as_bytes()) => {
                if providers.len() == 1 {
                    error = "identity transformer tried to read encrypted data";
                }
            }
            Provider::Identity => return Ok((value.clone(), index)),
            Provider::Keyed { cipher, prefix, secret } => {
                let Some(sealed) = value.strip_prefix(prefix.as_bytes()) else { continue };
                match cipher.open(secret, key, sealed) {
                    Some(plain) => return Ok((plain.into(), index)),
                    None if *cipher == Cipher::AesCbc => error = "invalid padding on input",
                    None => error = "cipher: message authentication failed",
                }
            }
        }
    }
    Err(error)
}
