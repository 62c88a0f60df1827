//! Custom resources: kinds that are added and removed while the server runs. Counterpart:
//! `k8s.io/apiextensions-apiserver`.
//!
//! - `definition`, `structural`, `open_api_validation`: validation of definitions.
//! - `schema`, `prune`, `validate`, `format`, `rules`, `rule_costs`, `rule_values`: a parsed schema, and how it is
//!   applied to objects.
//! - `conversion`: conversion between versions with webhooks.
//! - `kind`: a version of a definition as a [`Kind`](crate::kind::Kind), with `strategy`, `columns` and `fields`.
//! - `served_kinds`: the kinds that are served at a given time; `status`, `controller`: conditions and lifecycle of
//!   definitions.
//!
//! Invariants: a server that serves only built-in kinds does not read definitions. A kind is never freed, so that it is
//! `'static` like the built-in ones; equal definitions share one kind.

pub(crate) mod columns;
pub(crate) mod controller;
mod conversion;
mod conversion_settings;
pub(crate) mod definition;
mod fields;
mod format;
pub(crate) mod kind;
pub(crate) mod open_api_document;
mod open_api_validation;
mod prune;
pub(crate) mod rule_costs;
mod rule_values;
pub(crate) mod rules;
pub(crate) mod schema;
pub(crate) mod served_kinds;
mod strategy;
mod structural;
mod validate;

pub(crate) use served_kinds::ServedKinds;
