//! Checks the claims of a token and converts them to a user. Messages are those of go-oidc and of upstream's `oidc.go`.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use labkit_api::UserInfo;
use labkit_expr::{Binding, Expression};
use serde_json::{Value, json};

use super::Token;
use super::configuration::{ClaimMapping, JwtAuthenticator, ValidationRule};
use crate::auth::user_info;

/// How far the clocks of issuer and server may differ for `nbf`.
const LEEWAY: SignedDuration = SignedDuration::from_mins(5);

/// Checks audience, lifetime and algorithm.
pub(super) fn check(
    token: &Token<'_>,
    authenticator: &JwtAuthenticator,
    now: Timestamp,
) -> Result<(), String> {
    let (claims, wanted) = (&token.claims, &authenticator.issuer.audiences);
    let audiences = strings(&claims["aud"]).unwrap_or_default();
    if !audiences.iter().any(|audience| wanted.contains(audience)) {
        return Err(match wanted.as_slice() {
            [one] => format!("oidc: expected audience {one:?} got {}", go_list(&audiences)),
            all => format!("oidc: expected audience in {} got {}", go_list(all), go_list(&audiences)),
        });
    }
    let date = |claim: &str| {
        claims[claim]
            .as_f64()
            .and_then(|seconds| SignedDuration::try_from_secs_f64(seconds).ok())
            .and_then(|since| Timestamp::from_second(0).ok()?.checked_add(since).ok())
    };
    let format = |date: Timestamp| date.strftime("%Y-%m-%d %H:%M:%S +0000 UTC").to_string();
    let expires = date("exp").unwrap_or_default();
    if expires < now {
        return Err(format!("oidc: token is expired (Token Expiry: {})", format(expires)));
    }
    if let Some(begins) =
        date("nbf").filter(|begins| now.saturating_add(LEEWAY).is_ok_and(|now| now < *begins))
    {
        let (now, begins) = (format(now), format(begins));
        return Err(format!("oidc: current time {now} before the nbf (not before) time: {begins}"));
    }
    let (allowed, used) =
        (&authenticator.signing_algorithms, token.header["alg"].as_str().unwrap_or_default());
    if allowed.iter().any(|algorithm| algorithm == used) {
        Ok(())
    } else {
        let allowed = go_list(allowed);
        Err(format!("oidc: id token signed with unsupported algorithm, expected {allowed} got {used:?}"))
    }
}

/// Formats a list like Go's `%q`.
fn go_list(texts: &[String]) -> String {
    format!("[{}]", texts.iter().map(|text| format!("{text:?}")).collect::<Vec<_>>().join(" "))
}

/// Returns the strings in a claim: a list or a single string.
fn strings(claim: &Value) -> Option<Vec<String>> {
    match claim {
        Value::String(one) => Some(vec![one.clone()]),
        Value::Array(all) => all.iter().map(|one| one.as_str().map(str::to_owned)).collect(),
        _ => None,
    }
}

/// Returns the user that the claims describe.
pub(super) fn user(claims: &Value, authenticator: &JwtAuthenticator) -> Result<UserInfo, String> {
    let mappings = &authenticator.claim_mappings;
    let mut user = UserInfo { name: name(claims, &mappings.username)?, ..UserInfo::default() };
    user.groups = groups(claims, &mappings.groups)?;
    user.uid = match &mappings.uid {
        ClaimMapping { claim, .. } if !claim.is_empty() => claims[claim]
            .as_str()
            .ok_or_else(|| format!("oidc: parse uid claim {claim:?}: {}", absent(&claims[claim])))?
            .to_owned(),
        mapping => text_of(claims, "uid", mapping.expression.as_ref())?.unwrap_or_default(),
    };
    let mut extra = BTreeMap::new();
    for mapping in &mappings.extra {
        let values =
            evaluate(&mapping.value_expression, "claims", claims).and_then(|value| non_empty(&value));
        let values = values.map_err(|why| format!("oidc: error evaluating extra claim expression: {why}"))?;
        if !values.is_empty() {
            extra.insert(mapping.key.clone(), values);
        }
    }
    user.extra = extra;
    for rule in &authenticator.claim_validation_rules {
        let failed = |why: String| format!("oidc: error evaluating claim validation expression: {why}");
        match &rule.expression {
            Some(_) => check_rule(rule, "claims", claims).map_err(failed)?,
            None => check_required_claim(claims, &rule.claim, &rule.required_value)?,
        }
    }
    let value = user_info::to_json(&user);
    for rule in &authenticator.user_validation_rules {
        check_rule(rule, "user", &value)
            .map_err(|why| format!("oidc: error evaluating user info validation rule: {why}"))?;
    }
    Ok(user)
}

fn name(claims: &Value, mapping: &ClaimMapping) -> Result<String, String> {
    if let Some(name) = text_of(claims, "username", mapping.expression.as_ref())? {
        return Ok(name);
    }
    let claim = &mapping.claim;
    let name = claims[claim].as_str();
    let name =
        name.ok_or_else(|| format!("oidc: parse username claims {claim:?}: {}", absent(&claims[claim])))?;
    // The issuer may not have checked yet that the address belongs to the user.
    if claim == "email" && claims.get("email_verified").is_some_and(|verified| *verified != true) {
        return Err("oidc: email not verified".to_owned());
    }
    Ok(format!("{}{name}", mapping.prefix.as_deref().unwrap_or_default()))
}

fn groups(claims: &Value, mapping: &ClaimMapping) -> Result<Vec<String>, String> {
    if let Some(claim) = claims.get(&mapping.claim).filter(|_| !mapping.claim.is_empty()) {
        let groups = strings(claim).ok_or_else(|| {
            format!(
                "oidc: parse groups claim {:?}: it is neither a string nor a list of strings",
                mapping.claim
            )
        })?;
        let prefix = mapping.prefix.as_deref().unwrap_or_default();
        return Ok(groups.into_iter().map(|group| format!("{prefix}{group}")).collect());
    }
    let Some(expression) = &mapping.expression else { return Ok(Vec::new()) };
    evaluate(expression, "claims", claims)
        .and_then(|value| non_empty(&value))
        .map_err(|why| format!("oidc: error evaluating group claim expression: {why}"))
}

fn check_required_claim(claims: &Value, claim: &str, wanted: &str) -> Result<(), String> {
    match claims.get(claim) {
        None => Err(format!("oidc: required claim {claim} not present in ID token")),
        Some(found) if found == wanted => Ok(()),
        Some(found) => {
            let found = found.as_str().map_or_else(|| found.to_string(), str::to_owned);
            Err(format!("oidc: required claim {claim} value does not match. Got = {found}, want = {wanted}"))
        }
    }
}

fn check_rule(rule: &ValidationRule, variable: &str, value: &Value) -> Result<(), String> {
    let Some(expression) = &rule.expression else { return Ok(()) };
    match evaluate(expression, variable, value)? {
        Value::Bool(true) => Ok(()),
        Value::Bool(false) => {
            Err(format!("validation expression '{}' failed: {}", expression.source(), rule.message))
        }
        _ => Err("validation expression must return a boolean".to_owned()),
    }
}

fn text_of(claims: &Value, what: &str, expression: Option<&Expression>) -> Result<Option<String>, String> {
    let Some(expression) = expression else { return Ok(None) };
    let failed = |why: String| format!("oidc: error evaluating {what} claim expression: {why}");
    match evaluate(expression, "claims", claims).map_err(failed)? {
        Value::String(text) => Ok(Some(text)),
        _ => Err(failed(format!("{what} claim expression must return a string"))),
    }
}

fn evaluate(expression: &Expression, variable: &str, value: &Value) -> Result<Value, String> {
    let value = if value.is_null() { &json!({}) } else { value };
    let variables = [(variable, Binding::Value(value))];
    expression
        .eval_rule(&variables)
        .map_err(|error| format!("expression '{}' resulted in error: {error}", expression.source()))
}

/// Returns the strings of an expression's value, without empty ones.
fn non_empty(value: &Value) -> Result<Vec<String>, String> {
    let texts = if value.is_null() { Some(Vec::new()) } else { strings(value) };
    let mut texts = texts.ok_or("expression must return a string or a list of strings")?;
    texts.retain(|text| !text.is_empty());
    Ok(texts)
}

fn absent(claim: &Value) -> &'static str {
    if claim.is_null() { "claim not present" } else { "the claim is not a string" }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check_user(mappings: &str, expected: Result<(&str, &[&str]), &str>) {
        let claims = json!({
            "sub": "7", "name": "ana", "roles": ["dev", "ops"], "email": "ana@example.com", "email_verified": false,
        });
        let text = format!("issuer: {{url: 'https://issuer', audiences: [a]}}\n{mappings}");
        let authenticator: JwtAuthenticator = serde_yaml::from_str(&text).unwrap();
        let found = user(&claims, &authenticator);
        let found =
            found.as_ref().map(|user| (user.name.as_str(), user.groups.clone())).map_err(String::as_str);
        assert_eq!(
            found,
            expected.map(|(name, groups)| (name, groups.iter().map(|&group| group.to_owned()).collect()))
        );
    }

    #[test]
    fn claims_describe_the_user() {
        check_user("claimMappings: {username: {claim: sub, prefix: 'corp:'}}", Ok(("corp:7", &[])));
        let groups =
            "claimMappings: {username: {claim: name, prefix: ''}, groups: {claim: roles, prefix: 'oidc:'}}";
        check_user(groups, Ok(("ana", &["oidc:dev", "oidc:ops"])));
        let expressions = "claimMappings: {username: {expression: 'claims.name + \"!\"'}, groups: {expression: claims.roles}}";
        check_user(expressions, Ok(("ana!", &["dev", "ops"])));
        check_user("claimMappings: {username: {claim: email, prefix: ''}}", Err("oidc: email not verified"));
        check_user(
            "claimMappings: {username: {claim: nick, prefix: ''}}",
            Err("oidc: parse username claims \"nick\": claim not present"),
        );
    }

    #[test]
    fn rules_reject_a_token() {
        let rule = |rule: &str| format!("claimMappings: {{username: {{claim: name, prefix: ''}}}}\n{rule}");
        check_user(&rule("claimValidationRules: [{claim: sub, requiredValue: '7'}]"), Ok(("ana", &[])));
        check_user(
            &rule("claimValidationRules: [{claim: sub, requiredValue: '8'}]"),
            Err("oidc: required claim sub value does not match. Got = 7, want = 8"),
        );
        check_user(
            &rule("userValidationRules: [{expression: \"!user.username.startsWith('a')\", message: no a}]"),
            Err(
                "oidc: error evaluating user info validation rule: validation expression '!user.username.startsWith('a')' failed: no a",
            ),
        );
    }
}
