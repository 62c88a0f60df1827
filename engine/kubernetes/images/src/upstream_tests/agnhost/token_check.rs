//! `agnhost test-service-account-issuer-discovery`: verifies a token as a program outside of Kubernetes would, with the
//! keys that its issuer publishes. Counterpart: `test/images/agnhost/openidmetadata`.
//!
//! Not implemented: the second attempt without credentials, for issuers outside of the cluster.

use std::time::Duration;

use labkit_pki::token::{is_signed_with, unverified_claims};
use labkit_shell::{ProcessContext, absolute, program_fn};
use serde_json::Value;

use super::{Started, Subcommand};
use crate::web_server::text;

/// The token with which the pod calls the API server.
const OWN_TOKEN: &str = "/var/run/secrets/kubernetes.io/serviceaccount/token";
const RESPONSE_MAX: Duration = Duration::from_secs(30);

pub(super) fn start(subcommand: &Subcommand<'_>) -> Started {
    let flags = subcommand.flags(&["token-path", "audience"])?;
    let values = ["token-path", "audience"].map(|name| flags.value(name).unwrap_or_default().to_owned());
    Ok(program_fn(values, |[path, audience], call| {
        Box::pin(async move {
            let checked = check(call.context, path, audience).await;
            let (Ok(last) | Err(last)) = &checked;
            log(call.context, last);
            Ok(i32::from(checked.is_err()))
        })
    }))
}

fn log(context: &ProcessContext, line: &str) {
    context.log(format!("{} {line}", context.now().strftime("%Y/%m/%d %H:%M:%S")));
}

/// Verifies the token of a file. Returns the last line of the log.
async fn check(context: &ProcessContext, path: &str, audience: &str) -> Result<String, String> {
    let read = |path: &str| match context.files.read(&absolute("/", path)) {
        Ok(content) => Ok(text(&content)),
        Err(why) => Err(format!("open {path}: {}", why.to_string().to_lowercase())),
    };
    let token = read(path)?;
    log(context, "OK: Got token");
    let own_token = read(OWN_TOKEN)?;
    let claims = unverified_claims(&token).ok_or("the token is no JSON Web Token")?;
    let issuer = claims["iss"].as_str().unwrap_or_default();
    log(context, &format!("OK: got issuer {issuer}"));
    let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
    let provider = fetch_json(context, &url, &own_token).await?;
    if provider["issuer"] != issuer {
        let other = &provider["issuer"];
        return Err(format!(
            "oidc: issuer did not match the issuer returned by provider, expected {issuer:?} got {other}"
        ));
    }
    log(context, &format!("OK: Constructed OIDC provider for issuer {issuer}"));
    check_claims(&claims, audience, context.now().as_second())?;
    let url = provider["jwks_uri"].as_str().unwrap_or_default();
    if !is_signed_with(&fetch_json(context, url, &own_token).await?, &token) {
        return Err("failed to verify signature: failed to verify id token signature".to_owned());
    }
    log(context, "OK: Validated signature on JWT");
    log(context, "OK: Got valid claims from token!");
    Ok(format!("Full, validated claims: {claims}"))
}

/// Sends a GET request, with the container's name servers.
async fn fetch_json(context: &ProcessContext, url: &str, token: &str) -> Result<Value, String> {
    if !url.starts_with("https://") {
        return Err(format!("Get {url:?}: unsupported protocol scheme"));
    }
    let command = ["curl", "-sSfk", "-H", &format!("Authorization: Bearer {token}"), url].map(str::to_owned);
    match context.runtime.exec(&command, RESPONSE_MAX).await? {
        (0, body) => serde_json::from_str(&body).map_err(|error| format!("Get {url:?}: {error}")),
        (_, printed) => Err(format!("Get {url:?}: {}", printed.trim().trim_start_matches("curl: "))),
    }
}

/// Checks audience and expiry. `now` is in seconds since 1970.
fn check_claims(claims: &Value, audience: &str, now: i64) -> Result<(), String> {
    let audiences = &claims["aud"];
    if audiences != audience && !audiences.as_array().is_some_and(|all| all.iter().any(|one| one == audience))
    {
        return Err(format!("oidc: expected audience {audience:?} got {audiences}"));
    }
    if claims["exp"].as_i64().is_some_and(|expires| now <= expires) {
        Ok(())
    } else {
        Err("oidc: token is expired".to_owned())
    }
}
