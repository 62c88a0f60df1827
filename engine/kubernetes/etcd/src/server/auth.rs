//! Authentication of clients with passwords, tokens and certificates. The log contains only hashes and tokens, never
//! passwords. Counterpart of the password and token handling in `auth/store.go`.

use std::num::NonZeroU32;
use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use rand::{Rng, RngCore};
use ring::pbkdf2;

use super::consensus::Server;
use crate::admin::AuthRequest;
use crate::api::Answer;
use crate::auth::AuthInfo;
use crate::error::EtcdError;
use crate::member::Member;
use crate::proposal::Command;

const ROUNDS: NonZeroU32 = NonZeroU32::new(4096).expect("it is not 0");
const SALT_BYTES: usize = 16;
const HASH_BYTES: usize = 32;
/// Number of letters in a token before the dot (`defaultSimpleTokenLength`).
const TOKEN_LETTERS: usize = 16;

/// Credentials that a client sends with a request.
#[derive(Debug, Clone, Default)]
pub(crate) struct Credentials {
    /// Token that the client got for its password. It takes precedence over the certificate.
    pub token: Option<String>,
    /// Common name in the client's certificate, if the member asks for certificates.
    pub common_name: Option<Arc<str>>,
}

/// Returns the authenticated user, or `None` if the client sent no credentials or authentication is disabled.
pub(crate) fn auth_info(member: &Member, credentials: &Credentials) -> Result<Option<AuthInfo>, EtcdError> {
    let now = member.now();
    let mut state = member.locked();
    let auth = &state.store.admin.auth;
    let (enabled, auth_revision) = (auth.is_enabled(), auth.revision());
    if !enabled {
        return Ok(None);
    }
    let user = match &credentials.token {
        Some(token) => Some(state.tokens.user_of(token, now).ok_or(EtcdError::InvalidAuthToken)?),
        None => credentials.common_name.as_deref().map(str::to_owned),
    };
    Ok(user.map(|user| AuthInfo { user, auth_revision }))
}

impl Server {
    pub(super) async fn auth(&self, request: AuthRequest) -> Answer {
        let request = match request {
            AuthRequest::UserAdd { name, secret } => {
                AuthRequest::UserAdd { name, secret: secret.map(|password| self.hash(&password)) }
            }
            AuthRequest::UserChangePassword { name, secret } => {
                AuthRequest::UserChangePassword { name, secret: self.hash(&secret) }
            }
            AuthRequest::Authenticate { name, secret } => {
                // This makes a new password valid at every member immediately.
                self.linearize().await?;
                let hash = self.member.locked().store.admin.auth.hash_of(&name).map(str::to_owned)?;
                if !matches(&hash, &secret) {
                    return Err(EtcdError::AuthFailed);
                }
                AuthRequest::Authenticate { name, secret: self.token() }
            }
            request => request,
        };
        self.propose(Command::Auth(request)).await
    }

    fn hash(&self, password: &str) -> String {
        let mut salt = [0; SALT_BYTES];
        self.member.component.random(|rng| rng.fill_bytes(&mut salt));
        let mut hash = [0; HASH_BYTES];
        pbkdf2::derive(pbkdf2::PBKDF2_HMAC_SHA256, ROUNDS, &salt, password.as_bytes(), &mut hash);
        STANDARD.encode([&salt[..], &hash].concat())
    }

    fn token(&self) -> String {
        let letters: String = self.member.component.random(|rng| {
            (0..TOKEN_LETTERS).map(|_| char::from(rng.sample(rand::distributions::Alphanumeric))).collect()
        });
        format!("{letters}.{}", self.member.applied_index())
    }
}

fn matches(hash: &str, password: &str) -> bool {
    let Ok(hash) = STANDARD.decode(hash) else { return false };
    let Some((salt, hash)) = hash.split_at_checked(SALT_BYTES) else { return false };
    pbkdf2::verify(pbkdf2::PBKDF2_HMAC_SHA256, ROUNDS, salt, password.as_bytes(), hash).is_ok()
}
