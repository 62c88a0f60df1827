//! Users as JSON. Counterpart: `UserInfo` of `k8s.io/api/authentication/v1`.

use labkit_api::UserInfo;
use serde_json::{Value, json};

/// Converts a user to the `UserInfo` of reviews and audit events.
pub(crate) fn to_json(user: &UserInfo) -> Value {
    let mut shown = json!({"username": user.name});
    let rest = [
        ("uid", json!(user.uid), user.uid.is_empty()),
        ("groups", json!(user.groups), user.groups.is_empty()),
        ("extra", json!(user.extra), user.extra.is_empty()),
    ];
    for (name, value, is_empty) in rest {
        if !is_empty {
            shown[name] = value;
        }
    }
    shown
}
