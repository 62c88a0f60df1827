//! Defaults and validation of pod specs, in pods and in pod templates.
//! Counterpart: `pkg/apis/core/v1/defaults.go`, `pkg/apis/core/validation`.

pub(crate) mod annotations;
mod claims;
mod containers;
pub mod defaults;
mod disabled_fields;
pub mod effects;
mod environment;
pub(crate) mod ephemeral;
pub(crate) mod label_keys;
pub(crate) mod placement;
pub(crate) mod probes;
pub(crate) mod resize;
mod security;
pub(crate) mod status_cells;
pub(crate) mod update;
pub(crate) mod validate;
pub(crate) mod volumes;
pub(crate) mod warnings;
