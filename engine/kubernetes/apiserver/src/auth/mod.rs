//! Authentication and authorization.
//!
//! - `access_control`: runs the authenticators of `authn` and the authorizers of `authz` for a request.
//! - `delegation`: the same for other servers, through reviews. `user_info`: users as JSON.

pub(crate) mod access_control;
pub(crate) mod authn;
pub(crate) mod authorizer;
pub(crate) mod authz;
pub(crate) mod delegation;
pub(crate) mod user_info;
