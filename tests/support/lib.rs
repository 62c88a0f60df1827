//! Code that the tests and benchmarks of several packages share.
//!
//! - [`api_server`]: the settings of an API server without nodes.
//! - [`https`]: an HTTPS client.
//! - [`linearizability`]: a checker for the history of a key.

pub mod api_server;
pub mod https;
pub mod linearizability;
