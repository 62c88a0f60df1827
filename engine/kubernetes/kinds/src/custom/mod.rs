//! Custom resources: the kinds that CustomResourceDefinitions define. Counterpart: `k8s.io/apiextensions-apiserver`.
//!
//! - `definition`, `conversion_settings`, `structural`, `open_api_validation`, `rule_costs`: validation of definitions.
//! - `schema`, `prune`, `validate`, `format`, `rules`, `rule_values`: a parsed schema, and how it applies to objects.
//! - `kind`: a version of a definition as a [`Kind`](crate::kind::Kind), with `strategy`, `columns` and `fields`.
//!
//! Invariant: a kind is never freed, so that it is `'static` like the built-in ones. Equal definitions share one kind.

mod columns;
mod conversion_settings;
pub(crate) mod definition;
mod fields;
mod format;
pub mod kind;
mod open_api_validation;
mod prune;
pub(crate) mod rule_costs;
mod rule_values;
mod rules;
mod schema;
mod strategy;
mod structural;
mod validate;
