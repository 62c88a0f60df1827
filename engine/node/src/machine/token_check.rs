//! `agnhost test-service-account-issuer-discovery`: verifies a token as a program outside of Kubernetes would, with the
//! keys that its issuer publishes. Counterpart: `test/images/agnhost/openidmetadata`.
//!
//! Not implemented: the second attempt without credentials, for issuers outside of the cluster.

use std::time::Duration;

use labkit_pki::token::{is_signed_with, unverified_claims};
use serde_json::Value;

use super::Machine;
use crate::system_files::SystemFiles;
use labkit_images::catalogue::TokenCheck;

/// The token with which the pod calls the API server.
const OWN_TOKEN: &str = "/var/run/secrets/kubernetes.io/serviceaccount/token";
const RESPONSE_MAX: Duration = Duration::from_secs(30);

impl Machine {
    /// Runs the subcommand. Returns its exit code.
    pub(super) async fn check_token(&self, uid: &str, id: &str, check: &TokenCheck) -> i32 {
        let log = |line: &str| {
            let now = self.world().clock().now().strftime("%Y/%m/%d %H:%M:%S");
            self.print(uid, id, &format!("{now} {line}"));
        };
        let checked = async {
            let files = SystemFiles::new(self.world(), self.files(uid, id).ok_or("the container has ended")?);
            let read =
                |path: &str| files.read(path).map_err(|why| format!("open {path}: {}", why.to_lowercase()));
            let token = read(&check.path)?;
            log("OK: Got token");
            let own_token = read(OWN_TOKEN)?;
            let claims = unverified_claims(&token).ok_or("the token is no JSON Web Token")?;
            let issuer = claims["iss"].as_str().unwrap_or_default();
            log(&format!("OK: got issuer {issuer}"));
            let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
            let provider = self.fetch_json((uid, id), &url, &own_token).await?;
            if provider["issuer"] != issuer {
                let other = &provider["issuer"];
                return Err(format!(
                    "oidc: issuer did not match the issuer returned by provider, expected {issuer:?} got {other}"
                ));
            }
            log(&format!("OK: Constructed OIDC provider for issuer {issuer}"));
            check_claims(&claims, &check.audience, self.world().clock().now().as_second())?;
            let url = provider["jwks_uri"].as_str().unwrap_or_default();
            if !is_signed_with(&self.fetch_json((uid, id), url, &own_token).await?, &token) {
                return Err("failed to verify signature: failed to verify id token signature".to_owned());
            }
            log("OK: Validated signature on JWT");
            log("OK: Got valid claims from token!");
            Ok(format!("Full, validated claims: {claims}"))
        };
        let checked: Result<String, String> = checked.await;
        let (Ok(last) | Err(last)) = &checked;
        log(last);
        i32::from(checked.is_err())
    }

    /// Sends a GET request from a container, with the container's name servers.
    async fn fetch_json(&self, container: (&str, &str), url: &str, token: &str) -> Result<Value, String> {
        if !url.starts_with("https://") {
            return Err(format!("Get {url:?}: unsupported protocol scheme"));
        }
        let command =
            ["curl", "-sSfk", "-H", &format!("Authorization: Bearer {token}"), url].map(str::to_owned);
        match self.exec_sync(container, &command, RESPONSE_MAX).await? {
            (0, body) => serde_json::from_str(&body).map_err(|error| format!("Get {url:?}: {error}")),
            (_, printed) => Err(format!("Get {url:?}: {}", printed.trim().trim_start_matches("curl: "))),
        }
    }
}

/// Checks audience and expiry. `now` is in seconds since 1970.
fn check_claims(claims: &Value, audience: &str, now: i64) -> Result<(), String> {
    let audiences = &claims["aud"];
    if audiences != audience && !audiences.as_array().is_some_and(|all| all.iter().any(|one| one == audience))
    {
        return Err(format!("oidc: expected audience {audience:?} got {audiences}"));
    }
    match claims["exp"].as_i64().is_some_and(|expires| now <= expires) {
        true => Ok(()),
        false => Err("oidc: token is expired".to_owned()),
    }
}
