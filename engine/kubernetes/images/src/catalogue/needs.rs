//! What an image's program needs to start: variables, and directories that it can write to. Pure.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `{variables: [DB_PASSWORD, DB_AUTH=none], error: no password}`
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Needs {
    /// One of these variables must be set. `NAME=VALUE` requires this value.
    pub variables: Vec<String>,
    /// What the program prints before it exits with code 1.
    pub error: String,
}

/// `{path: /var/cache/shop, error: cannot create the cache}`
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Writes {
    pub path: String,
    /// What the program prints before it exits with code 1.
    pub error: String,
}
