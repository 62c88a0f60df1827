//! Defaults and validation of pod specs, in pods and in pod templates.
//! Counterpart: `pkg/apis/core/v1/defaults.go`, `pkg/apis/core/validation`.

mod claims;
mod containers;
pub mod defaults;
mod disabled_fields;
pub(crate) mod ephemeral;
pub(crate) mod label_keys;
pub(crate) mod resize;
mod resources;
pub(crate) mod status_cells;
mod sysctls;
pub(crate) mod update;
pub(crate) mod validate;
mod volumes;
pub(crate) mod warnings;
