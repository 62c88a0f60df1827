//! Label selectors in the fields of typed objects. Counterpart: `metav1.LabelSelectorAsSelector`.

use k8s_openapi::apimachinery::pkg::apis::meta::v1;
use labkit_api::LabelSelector;

/// Converts a label selector. An invalid one matches nothing, because the API server rejects those.
pub fn selector(selector: &v1::LabelSelector) -> LabelSelector {
    let value = serde_json::to_value(selector).expect("k8s-openapi's types are JSON");
    LabelSelector::from_value(&value).unwrap_or_else(|_| LabelSelector::nothing())
}
