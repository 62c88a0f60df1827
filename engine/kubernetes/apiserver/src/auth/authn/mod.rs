//! Authentication: by `front_proxy`, `client_certificate` or bearer token, in this order. Clients in this process pass
//! their user directly. Counterpart: `pkg/kubeapiserver/authenticator`.
//!
//! Tokens are tried in upstream's order: `static_tokens`, `service_account` with `secret_token`, `bootstrap_token`,
//! `jwt` for OpenID Connect, `token_webhook`.

mod bootstrap_token;
pub(crate) mod client_certificate;
mod front_proxy;
pub(crate) mod impersonation;
pub(crate) mod jwt;
pub(crate) mod options;
mod secret_token;
pub(crate) mod service_account;
mod static_tokens;
pub(crate) mod token_webhook;

use futures::FutureExt;
use futures::future::BoxFuture;
use http::header::AUTHORIZATION;
use http::{HeaderMap, HeaderName};
use labkit_api::{Status, UserInfo};
use labkit_client::{Caller, Request};
use labkit_sim::log_error;

use super::access_control::AccessControl;
use crate::config::configuration_file::aggregate;
use client_certificate::ClientCertificate;

pub use static_tokens::StaticTokens;

/// Key in a user's extra fields that identifies the credential.
pub(crate) const CREDENTIAL_ID: &str = "authentication.kubernetes.io/credential-id";
pub(crate) const ANONYMOUS: &str = "system:anonymous";
const AUTHENTICATED: &str = "system:authenticated";

/// Why passwords are refused. Upstream ignores them, and the client does not learn why it is anonymous.
pub(crate) const NO_PASSWORDS: &str =
    "Kubernetes 1.19 removed basic authentication; use a client certificate or a token";

/// The user of a token and the audiences that the token is valid for, or `None` if the authenticator does not know the
/// token.
type TokenResult = Result<Option<(UserInfo, Vec<String>)>, String>;

/// Returns the user of a request, and removes the headers with credentials and with claims about the user. Other
/// servers must not get them.
pub(crate) async fn authenticate(access: &AccessControl, request: &mut Request) -> Result<UserInfo, Status> {
    let user = find_user(access, request).await?;
    if let Some(caller) = request.extensions().get::<Caller>() {
        caller.set_user(&user.name);
    }
    let front_proxy = &access.options.authentication.front_proxy;
    remove_headers(request.headers_mut(), &|name| name == "authorization" || front_proxy.has_header(name));
    Ok(add_authenticated_group(user))
}

/// The first valid credential counts. A request with only invalid ones is not anonymous.
async fn find_user(access: &AccessControl, request: &Request) -> Result<UserInfo, Status> {
    let mut errors = Vec::new();
    if let Some(certificate) = request.extensions().get::<ClientCertificate>() {
        let now = access.registry.world.clock().now();
        match access.options.authentication.front_proxy.authenticate(certificate, request.headers(), now) {
            Ok(Some(user)) => return Ok(user),
            Ok(None) => {}
            Err(error) => errors.push(error),
        }
        errors.extend(certificate.user(now).err());
        errors.dedup();
    }
    if let Some(user) = request.extensions().get::<UserInfo>() {
        return Ok(user.clone());
    }
    if let Some(token) = credential(request.headers(), "bearer") {
        match authenticate_token(access, &token, &[]).await {
            Ok((user, _)) => return Ok(user),
            // The error of a webhook may repeat the token.
            Err(error) if error.contains(&token) => errors.push("invalid bearer token".to_owned()),
            Err(error) => errors.push(error),
        }
    }
    if credential(request.headers(), "basic").is_some() {
        return Err(Status::failure(401, "Unauthorized", format!("Unauthorized: {NO_PASSWORDS}")));
    }
    if !errors.is_empty() {
        log_error(|| format!("\"Unable to authenticate the request\" err={:?}", aggregate(&errors)));
    } else if access.options.allows_anonymous(request.uri().path()) {
        return Ok(UserInfo::new(ANONYMOUS, &["system:unauthenticated"]));
    }
    Err(Status::failure(401, "Unauthorized", "Unauthorized"))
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
            all => aggregate(all),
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

/// Returns what follows the scheme in the header `Authorization`.
fn credential(headers: &HeaderMap, scheme: &str) -> Option<String> {
    let header = String::from_utf8_lossy(headers.get(AUTHORIZATION)?.as_bytes());
    let (given, rest) = header.trim().split_once(' ')?;
    given.eq_ignore_ascii_case(scheme).then(|| rest.trim().to_owned())
}

/// Returns the values of a header. Names of users and groups need not be ASCII.
fn header_values(headers: &HeaderMap, name: &str) -> Vec<String> {
    headers.get_all(name).iter().map(|value| String::from_utf8_lossy(value.as_bytes()).into_owned()).collect()
}

fn remove_headers(headers: &mut HeaderMap, is_removed: &dyn Fn(&str) -> bool) {
    let names: Vec<HeaderName> = headers.keys().filter(|name| is_removed(name.as_str())).cloned().collect();
    for name in names {
        headers.remove(name);
    }
}

/// Decodes the key of an extra field, which is the end of a header's name.
fn decode_extra_key(key: &str) -> String {
    percent_encoding::percent_decode_str(key).decode_utf8_lossy().into_owned()
}
