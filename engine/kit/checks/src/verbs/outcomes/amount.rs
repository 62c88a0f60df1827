//! A number of things: `3`, or a range.

use labkit_run::findings::Datum;
use labkit_run::findings::bounds::{wanted, within};
use schemars::{JsonSchema, Schema};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Value, json};

/// A number such as 3, or a range such as `{atLeast: 2}`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", deny_unknown_fields, rename_all = "camelCase")]
#[schemars(rename = "Amount", transform = or_number, extend("minProperties" = 1))]
pub struct Amount {
    /// The minimum number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    at_least: Option<u64>,
    /// The maximum number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    at_most: Option<u64>,
}

impl Amount {
    /// At least one.
    pub(super) const SOME: Amount = Amount { at_least: Some(1), at_most: None };

    pub(super) fn includes(self, count: usize) -> bool {
        within(count as u64, None, self.at_least, self.at_most)
    }

    /// Whether `count` is too few.
    pub(super) fn exceeds(self, count: usize) -> bool {
        self.at_least > Some(count as u64)
    }

    pub(super) fn is_zero(self) -> bool {
        self.at_most == Some(0)
    }

    pub(super) fn wanted(self) -> Datum {
        wanted(None, self.at_least, self.at_most)
    }
}

fn or_number(schema: &mut Schema) {
    schema.insert("type".to_owned(), json!(["integer", "object"]));
    schema.insert("minimum".to_owned(), json!(0));
}

impl Serialize for Amount {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Amount::serialize(self, serializer)
    }
}

impl<'de> Deserialize<'de> for Amount {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Amount, D::Error> {
        let value = Value::deserialize(deserializer)?;
        match value.as_u64() {
            Some(count) => Ok(Amount { at_least: Some(count), at_most: Some(count) }),
            None => match Amount::deserialize(value).map_err(D::Error::custom)? {
                Amount { at_least: Some(least), at_most: Some(most) } if least > most => {
                    Err(D::Error::custom("`atLeast` is greater than `atMost`"))
                }
                amount => Ok(amount),
            },
        }
    }
}
