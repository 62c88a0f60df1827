//! Authentication: by client certificate or bearer token. Clients in this process pass their user directly. Counterpart:
//! `pkg/kubeapiserver/authenticator`.
//!
//! Tokens are tried in upstream's order: `static_tokens`, `service_account` with `secret_token`, `bootstrap_token`,
//! `jwt` for OpenID Connect, `token_webhook`.

mod bootstrap_token;
pub(crate) mod impersonation;
pub(crate) mod jwt;
pub(crate) mod options;
mod secret_token;
pub(crate) mod service_account;
mod static_tokens;
pub(crate) mod token_webhook;

use futures::FutureExt;
use futures::future::BoxFuture;
use http::HeaderMap;
use labkit_api::{Status, UserInfo};
use labkit_client::{Caller, Request};

use crate::access_control::AccessControl;

pub use static_tokens::StaticTokens;

/// Key in a user's extra fields that identifies the credential.
pub(crate) const CREDENTIAL_ID: &str = "authentication.kubernetes.io/credential-id";
pub(crate) const ANONYMOUS: &str = "system:anonymous";
const AUTHENTICATED: &str = "system:authenticated";

/// The user of a token and the audiences that the token is valid for, or `None` if the authenticator does not know the
/// token.
type TokenResult = Result<Option<(UserInfo, Vec<String>)>, String>;

/// Returns the user of a request.
pub(crate) async fn authenticate(access: &AccessControl, request: &Request) -> Result<UserInfo, Status> {
    let user = match (request.extensions().get::<UserInfo>(), bearer_token(request.headers())) {
        (Some(user), _) => user.clone(),
        (None, Some(token)) => authenticate_token(access, token, &[]).await.map_err(|_| unauthorized())?.0,
        (None, None) if access.options.allows_anonymous(request.uri().path()) => {
            UserInfo::new(ANONYMOUS, &["system:unauthenticated"])
        }
        (None, None) => return Err(unauthorized()),
    };
    if let Some(caller) = request.extensions().get::<Caller>() {
        caller.set_user(&user.name);
    }
    Ok(add_authenticated_group(user))
}

/// Returns the user of a token and the audiences that the token is valid for. Errors have upstream's text.
pub(crate) fn authenticate_token<'a>(
    access: &'a AccessControl,
    token: &'a str,
    audiences: &'a [String],
) -> BoxFuture<'a, Result<(UserInfo, Vec<String>), String>> {
    Box::pin(async move {
        let for_any_audience = |user: Option<UserInfo>| {
            let own = access.audiences_or_default(&[]);
            let wanted = access.audiences_or_default(audiences);
            let common: Vec<String> = wanted.into_iter().filter(|one| own.contains(one)).collect();
            user.filter(|_| !common.is_empty()).map(|user| (user, common))
        };
        if let Some(found) = for_any_audience(access.options.static_tokens.find(token).cloned()) {
            return Ok((add_authenticated_group(found.0), found.1));
        }
        let authenticators: [BoxFuture<'_, TokenResult>; 4] = [
            service_account::authenticate(access, token, audiences).boxed(),
            async { Ok(for_any_audience(bootstrap_token::authenticate(access, token).await)) }.boxed(),
            async { jwt::authenticate(access, token).await.map(for_any_audience) }.boxed(),
            token_webhook::authenticate(access, token, audiences).boxed(),
        ];
        let mut errors = Vec::new();
        for authenticator in authenticators {
            match authenticator.await {
                Ok(Some((user, audiences))) => return Ok((add_authenticated_group(user), audiences)),
                Ok(None) => {}
                Err(error) => errors.push(error),
            }
        }
        Err(match errors.as_slice() {
            [] => "invalid bearer token".to_owned(),
            [one] => one.clone(),
            all => format!("[{}]", all.join(", ")),
        })
    })
}

/// Adds the group `system:authenticated` unless the user is anonymous.
fn add_authenticated_group(mut user: UserInfo) -> UserInfo {
    if user.name != ANONYMOUS && !user.groups.iter().any(|group| group == AUTHENTICATED) {
        user.groups.push(AUTHENTICATED.to_owned());
    }
    user
}

fn bearer_token(headers: &HeaderMap) -> Option<&str> {
    let header = headers.get(http::header::AUTHORIZATION)?.to_str().ok()?;
    let (scheme, token) = header.trim().split_once(' ')?;
    (scheme.eq_ignore_ascii_case("bearer") && !token.trim().is_empty()).then(|| token.trim())
}

fn unauthorized() -> Status {
    Status::failure(401, "Unauthorized", "Unauthorized")
}
