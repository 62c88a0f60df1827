//! Impersonation by the headers `Impersonate-User`, `-Group`, `-Uid` and `-Extra-*`.
//! Counterpart: `k8s.io/apiserver/pkg/endpoints/filters/impersonation.go`.

use http::HeaderMap;
use labkit_api::{Status, UserInfo};

use super::service_account::{groups, split_user_name};
use super::{ANONYMOUS, AUTHENTICATED, decode_extra_key, header_values, remove_headers};
use crate::audit::Audit;
use crate::auth::access_control::AccessControl;
use crate::auth::authz::Attributes;

const PREFIX: &str = "impersonate-";
const EXTRA: &str = "impersonate-extra-";

/// Returns the impersonated user after checking that `user` may impersonate it. Without headers, returns `user`.
/// Removes the headers, so that an aggregated server does not apply them again.
pub(crate) async fn impersonate(
    access: &AccessControl,
    headers: &mut HeaderMap,
    user: UserInfo,
    audit: &Audit,
) -> Result<UserInfo, Status> {
    if !headers.keys().any(|header| header.as_str().starts_with(PREFIX)) {
        return Ok(user);
    }
    let first = |name: &str| header_values(headers, name).into_iter().next().unwrap_or_default();
    let (name, uid) = (first("impersonate-user"), first("impersonate-uid"));
    let (name, uid) = (name.as_str(), uid.as_str());
    let asked_groups = header_values(headers, "impersonate-group");
    let extras: Vec<(String, String)> = headers
        .iter()
        .filter_map(|(header, value)| Some((header.as_str().strip_prefix(EXTRA)?, value.as_bytes())))
        .map(|(key, value)| (decode_extra_key(key), String::from_utf8_lossy(value).into_owned()))
        .collect();
    remove_headers(headers, &|header| header.starts_with(PREFIX));
    if name.is_empty() {
        return if asked_groups.is_empty() && extras.is_empty() && uid.is_empty() {
            Ok(user)
        } else {
            Err(Status::internal(format!("requested {asked_groups:?} without impersonating a user")))
        };
    }
    let ask = |group: &str, resource: &str, namespace: &str, name: &str| {
        let (resource, subresource) = resource.split_once('/').unwrap_or((resource, ""));
        Attributes {
            user: user.clone(),
            verb: "impersonate".to_owned(),
            group: group.to_owned(),
            resource: resource.to_owned(),
            subresource: subresource.to_owned(),
            namespace: namespace.to_owned(),
            name: name.to_owned(),
            version: "v1".to_owned(),
            ..Attributes::default()
        }
    };
    const GROUP: &str = "authentication.k8s.io";
    let mut asked = vec![match split_user_name(name) {
        Some((namespace, account)) => ask("", "serviceaccounts", namespace, account),
        None => ask("", "users", "", name),
    }];
    asked.extend(asked_groups.iter().map(|group| ask("", "groups", "", group)));
    asked.extend(extras.iter().map(|(key, value)| ask(GROUP, &format!("userextras/{key}"), "", value)));
    if !uid.is_empty() {
        asked.push(ask(GROUP, "uids", "", uid));
    }
    for attributes in asked {
        access.authorize(|| attributes).await?;
    }
    let mut acting = UserInfo { uid: uid.to_owned(), groups: asked_groups, ..UserInfo::new(name, &[]) };
    if let Some((namespace, _)) = split_user_name(name).filter(|_| acting.groups.is_empty()) {
        acting.groups = groups(namespace).to_vec();
    }
    let everyone = if name == ANONYMOUS { "system:unauthenticated" } else { AUTHENTICATED };
    if !acting.groups.iter().any(|group| group == everyone) {
        acting.groups.push(everyone.to_owned());
    }
    for (key, value) in extras {
        acting.extra.entry(key).or_default().push(value);
    }
    audit.set_impersonated_user(&acting);
    Ok(acting)
}
