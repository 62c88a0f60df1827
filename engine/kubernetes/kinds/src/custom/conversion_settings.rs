//! Validates how a definition converts its custom resources.

use labkit_api::StatusCause;
use labkit_api::json::{list, text};
use serde_json::Value;

use crate::validation::cursor::validate_value;
use crate::validation::{client_config, field};

/// Validates `spec.conversion` of a definition.
pub(super) fn validate(conversion: &Value, errors: &mut Vec<StatusCause>) {
    const CLIENT_CONFIG: &str = "spec.conversion.webhookClientConfig";
    const REVIEW_VERSIONS: &str = "spec.conversion.conversionReviewVersions";
    let webhook = &conversion["webhook"];
    let versions = list(webhook, "conversionReviewVersions");
    match text(conversion, "strategy") {
        "" => errors.push(field::required("spec.conversion.strategy", "")),
        "None" => {
            let detail = "should not be set when strategy is not set to Webhook";
            if !webhook["clientConfig"].is_null() {
                errors.push(field::forbidden(CLIENT_CONFIG, detail));
            }
            if !versions.is_empty() {
                errors.push(field::forbidden(REVIEW_VERSIONS, detail));
            }
        }
        "Webhook" => {
            match &webhook["clientConfig"] {
                Value::Null => {
                    let detail = "required when strategy is set to Webhook";
                    errors.push(field::required(CLIENT_CONFIG, detail));
                }
                config => errors.extend(validate_value(config, CLIENT_CONFIG, |config| {
                    client_config::validate(config);
                    client_config::validate_bundle(config);
                })),
            }
            let is_known = |version: &Value| version == "v1" || version == "v1beta1";
            if versions.is_empty() {
                errors.push(field::required(REVIEW_VERSIONS, ""));
            } else if !versions.iter().any(is_known) {
                let shown = Value::Array(versions.to_vec());
                let detail = "must include at least one of v1, v1beta1";
                errors.push(field::invalid(REVIEW_VERSIONS, &shown, detail));
            }
        }
        other => {
            errors.push(field::not_supported("spec.conversion.strategy", other, &["None", "Webhook"]));
        }
    }
}
