//! MutatingWebhookConfigurations. Counterpart: `pkg/registry/admissionregistration/mutatingwebhookconfiguration`.

use k8s_openapi::api::admissionregistration::v1::MutatingWebhookConfiguration;

use crate::kind::Kind;
use crate::validation::webhooks::{self, WebhookConfigurations};

pub static KIND: Kind = Kind {
    categories: &["api-extensions"],
    columns: webhooks::COLUMNS,
    allows_unconditional_update: false,
    ..Kind::defaults_for::<MutatingWebhookConfiguration>(&STRATEGY)
};

const STRATEGY: WebhookConfigurations =
    WebhookConfigurations { own_defaults: &[("reinvocationPolicy", "Never")] };
