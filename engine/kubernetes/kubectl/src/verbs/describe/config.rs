//! ConfigMaps and Secrets.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use labkit_api::json::Json;
use serde_json::Value;

use super::events;
use super::page::Page;
use super::related::Related;
use crate::error::Result;

pub(super) async fn config_map(page: &mut Page, map: &Value, related: Related<'_>) -> Result {
    page.head(map);
    page.line("\nData\n====");
    for (key, value) in map["data"].entries() {
        page.line(format!("{key}:\n----\n{}\n", value.text()));
    }
    page.line("\nBinaryData\n====");
    for (key, value) in map["binaryData"].entries() {
        page.line(format!("{key}: {} bytes", decoded(value).len()));
    }
    page.line("");
    events::table(
        page,
        related.events_as(map, "ConfigMap", map["metadata"]["uid"].text()).await.transpose()?,
    );
    Ok(())
}

/// Shows only the sizes of the values, except for the token of a service account.
pub(super) fn secret(page: &mut Page, secret: &Value) {
    page.head(secret);
    page.put(secret, "\nType:\t{type}\n\nData\n====\n");
    for (key, value) in secret["data"].entries() {
        page.line(if key == "token" && secret["type"] == "kubernetes.io/service-account-token" {
            format!("{key}:\t{}", String::from_utf8_lossy(&decoded(value)))
        } else {
            format!("{key}:\t{} bytes", decoded(value).len())
        });
    }
}

pub(super) fn decoded(value: &Value) -> Vec<u8> {
    STANDARD.decode(value.text()).unwrap_or_default()
}
