//! Data of a custom kind that the generic code needs.

use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use serde_json::Value;

use crate::validation::client_config::ClientConfig;

#[derive(Debug)]
pub struct CustomDefinition {
    pub list_kind: String,
    pub singular: String,
    /// Version that objects are stored in, such as `stable.example.com/v1`.
    pub storage_version: String,
    /// `openAPIV3Schema` as JSON, while a server uses this version of the definition.
    pub(crate) schema_json: Mutex<Weak<String>>,
    /// The entries of a Table's `columnDefinitions` after Name.
    pub columns: Vec<Value>,
    /// The webhook that converts objects between versions. Without it, only their `apiVersion` differs.
    pub conversion: Option<WebhookConversion>,
    /// Whether stored objects must be converted for responses: to another version, or with new defaults.
    pub is_converted: bool,
}

impl CustomDefinition {
    /// Returns `openAPIV3Schema`, unchanged. Once no server or request uses this version, the schema accepts all fields.
    pub fn schema(&self) -> Value {
        let json = self.schema_json.lock().upgrade();
        let json = json.as_deref().map_or(r#"{"x-kubernetes-preserve-unknown-fields":true}"#, String::as_str);
        serde_json::from_str(json).expect("it is part of a definition that was parsed")
    }

    /// Makes the schema available until the result is dropped.
    pub(crate) fn keep_schema(&self, schema: &Value) -> Arc<String> {
        let mut kept = self.schema_json.lock();
        let json = kept.upgrade().unwrap_or_else(|| Arc::new(schema.to_string()));
        *kept = Arc::downgrade(&json);
        json
    }
}

/// `spec.conversion.webhook` of a definition.
#[derive(Debug)]
pub struct WebhookConversion {
    pub client_config: ClientConfig,
    /// Accepted versions of ConversionReview, the preferred one first.
    pub review_versions: Vec<String>,
}

/// JSON paths of the scale subresource.
#[derive(Debug)]
pub struct ScalePaths {
    pub spec_replicas: Vec<String>,
    pub status_replicas: Vec<String>,
    pub selector: Option<Vec<String>>,
}
