//! `as`: runs a step as another user, like `kubectl --as`.

use std::borrow::Cow;

use labkit_api::UserInfo;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

const SERVICE_ACCOUNTS: &str = "system:serviceaccount";
const ANONYMOUS: &str = "system:anonymous";

/// `as: bob`, or `as: {user: bob, groups: [dev]}`
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    pub user: String,
    pub groups: Vec<String>,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct WithGroups {
    /// The user, such as bob or system:serviceaccount:shop:robot.
    #[schemars(length(min = 1))]
    user: String,
    /// The user's groups, like --as-group. For a service account, the default is its standard groups.
    #[serde(default)]
    groups: Vec<String>,
}

impl Identity {
    /// The impersonated user as seen by the API server, including implicit groups such as system:authenticated.
    pub(crate) fn user_info(&self) -> UserInfo {
        let mut groups = self.groups.clone();
        let account = self.user.strip_prefix(SERVICE_ACCOUNTS).and_then(|rest| rest.strip_prefix(':'));
        if let Some((namespace, _)) = account.and_then(|account| account.split_once(':'))
            && groups.is_empty()
        {
            groups = vec![format!("{SERVICE_ACCOUNTS}s"), format!("{SERVICE_ACCOUNTS}s:{namespace}")];
        }
        let everyone = if self.user == ANONYMOUS { "system:unauthenticated" } else { "system:authenticated" };
        if !groups.iter().any(|group| group == everyone) {
            groups.push(everyone.to_owned());
        }
        UserInfo { groups, ..UserInfo::new(&self.user, &[]) }
    }
}

impl Serialize for Identity {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Identity { user, groups } = self.clone();
        if groups.is_empty() {
            user.serialize(serializer)
        } else {
            WithGroups { user, groups }.serialize(serializer)
        }
    }
}

impl<'de> Deserialize<'de> for Identity {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Identity, D::Error> {
        let value = serde_json::Value::deserialize(deserializer)?;
        if let Some(user) = value.as_str() {
            return Ok(Identity { user: user.to_owned(), groups: Vec::new() });
        }
        let WithGroups { user, groups } = serde_json::from_value(value).map_err(serde::de::Error::custom)?;
        Ok(Identity { user, groups })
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
    }

    #[test]
    fn an_identity_includes_implicit_groups() {
        check("bob", &["system:authenticated"]);
        check("{user: bob, groups: [dev]}", &["dev", "system:authenticated"]);
        check("system:anonymous", &["system:unauthenticated"]);
        let account = ["system:serviceaccounts", "system:serviceaccounts:shop", "system:authenticated"];
        check("system:serviceaccount:shop:robot", &account);
    }
}
