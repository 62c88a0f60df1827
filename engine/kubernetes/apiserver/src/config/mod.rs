//! The settings of a server, from flags and configuration files. Each subsystem parses its own options.

pub(crate) mod access_options;
pub(crate) mod configuration_file;
pub(crate) mod flags;
