//! Answers an AdmissionReview with the function `admit`. Counterpart: controller-runtime's admission webhook.

use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine};
use labkit_text::{Text, text};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::diagnosis::printable;
use crate::process::Process;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Verdict {
    allowed: bool,
    message: Option<String>,
    warnings: Option<Vec<String>>,
    patch: Option<Vec<Value>>,
}

/// Returns the review with its response. The API server treats an error like any failure of a webhook.
pub(crate) async fn review(process: Arc<Process>, review: Value) -> Result<Value, Text> {
    let request = &review["request"];
    let words = [&request["operation"], &request["kind"]["kind"], &request["name"]];
    let subject = Vec::from_iter(words.iter().filter_map(|word| word.as_str())).join(" ");
    let returned = process.call("admit", &subject, json!([request])).await?;
    process.note("Return", &returned.to_string());
    let Verdict { allowed, message, warnings, patch } = serde_json::from_value(returned).map_err(|error| {
        let error = printable(&error.to_string());
        process.error(text!("admit must return {{ allowed, message, warnings, patch }}, of which only allowed is required: {error}"))
    })?;
    let mut response =
        json!({"uid": request["uid"], "allowed": allowed, "warnings": warnings.unwrap_or_default()});
    if !allowed {
        response["status"] = json!({"code": 403, "message": message.unwrap_or_default()});
    }
    if let Some(patch) = patch.filter(|patch| !patch.is_empty()) {
        response["patchType"] = json!("JSONPatch");
        response["patch"] = BASE64_STANDARD.encode(json!(patch).to_string()).into();
    }
    Ok(json!({"apiVersion": review["apiVersion"], "kind": "AdmissionReview", "response": response}))
}
