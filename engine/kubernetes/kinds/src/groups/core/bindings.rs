//! Bindings posted to the collection, as older clients do, and not to the subresource `pods/binding`.
//! Counterpart: `LegacyBindingREST` in `pkg/registry/core/pod/storage`.

use k8s_openapi::api::core::v1::Binding;

use crate::kind::{Kind, Source, Strategy};

pub static KIND: Kind = Kind { source: Source::Review, ..Kind::defaults_for::<Binding>(&Bindings) };

struct Bindings;

impl Strategy for Bindings {}
