//! `as`: runs a step as another user, like `kubectl --as`.

use std::borrow::Cow;
use std::collections::BTreeMap;

use labkit_api::UserInfo;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

const SERVICE_ACCOUNTS: &str = "system:serviceaccount";
const ANONYMOUS: &str = "system:anonymous";

/// `as: bob`, or `as: {user: bob, groups: [dev]}`
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Identity(pub WithGroups);

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct WithGroups {
    /// The user, such as bob or system:serviceaccount:shop:robot.
    #[schemars(length(min = 1))]
    pub user: String,
    /// The user's groups, like --as-group. For a service account, the default is its standard groups.
    #[serde(default)]
    pub groups: Vec<String>,
    /// The user's UID, like --as-uid.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    uid: String,
    /// Further attributes of the user, which admission policies and webhooks can read: {scopes: [view]}.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    extra: BTreeMap<String, Vec<String>>,
    /// The user who signed in and impersonated this one. A `requests` check counts the request for that user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub impersonated_by: Option<String>,
}

impl Identity {
    pub fn new(user: &str, groups: Vec<String>) -> Identity {
        Identity(WithGroups { user: user.to_owned(), groups, ..WithGroups::default() })
    }

    /// Returns the shortest identity that stands for a user: without the groups that the API server adds by itself.
    pub fn of(user: &UserInfo) -> Identity {
        let with_first_groups = |count: usize| {
            let UserInfo { name, uid, mut groups, extra } = user.clone();
            groups.truncate(count);
            Identity(WithGroups { user: name, groups, uid, extra, impersonated_by: None })
        };
        // Either all groups are implicit, as for a service account, or only the last one, system:authenticated.
        let group_count = user.groups.len();
        for count in [0, group_count.saturating_sub(1)] {
            let identity = with_first_groups(count);
            if identity.user_info() == *user {
                return identity;
            }
        }
        with_first_groups(group_count)
    }

    pub fn anonymous() -> Identity {
        Identity::new(ANONYMOUS, Vec::new())
    }

    /// The impersonated user as seen by the API server, including implicit groups such as system:authenticated.
    pub fn user_info(&self) -> UserInfo {
        let WithGroups { user, mut groups, uid, extra, .. } = self.0.clone();
        let account = user.strip_prefix(SERVICE_ACCOUNTS).and_then(|rest| rest.strip_prefix(':'));
        if let Some((namespace, _)) = account.and_then(|account| account.split_once(':'))
            && groups.is_empty()
        {
            groups = vec![format!("{SERVICE_ACCOUNTS}s"), format!("{SERVICE_ACCOUNTS}s:{namespace}")];
        }
        let everyone = if user == ANONYMOUS { "system:unauthenticated" } else { "system:authenticated" };
        if !groups.iter().any(|group| group == everyone) {
            groups.push(everyone.to_owned());
        }
        UserInfo { name: user, uid, groups, extra }
    }
}

impl Serialize for Identity {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if *self == Identity::new(&self.0.user, Vec::new()) {
            self.0.user.serialize(serializer)
        } else {
            self.0.serialize(serializer)
        }
    }
}

impl<'de> Deserialize<'de> for Identity {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Identity, D::Error> {
        let value = serde_json::Value::deserialize(deserializer)?;
        if let Some(user) = value.as_str() {
            return Ok(Identity::new(user, Vec::new()));
        }
        serde_json::from_value(value).map(Identity).map_err(serde::de::Error::custom)
    }
}

impl JsonSchema for Identity {
    fn schema_name() -> Cow<'static, str> {
        "Identity".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let with_groups = generator.subschema_for::<WithGroups>();
        json_schema!({"anyOf": [{"type": "string", "minLength": 1}, with_groups]})
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(yaml: &str, groups: &[&str]) {
        let identity: Identity = serde_yaml::from_str(yaml).unwrap();
        assert_eq!(identity.user_info().groups, groups);
        assert_eq!(Identity::of(&identity.user_info()), identity);
    }

    #[test]
    fn an_identity_includes_implicit_groups() {
        check("bob", &["system:authenticated"]);
        check("{user: bob, groups: [dev]}", &["dev", "system:authenticated"]);
        check("{user: bob, uid: '7', extra: {scopes: [view]}}", &["system:authenticated"]);
        check("system:anonymous", &["system:unauthenticated"]);
        let account = ["system:serviceaccounts", "system:serviceaccounts:shop", "system:authenticated"];
        check("system:serviceaccount:shop:robot", &account);
    }
}
