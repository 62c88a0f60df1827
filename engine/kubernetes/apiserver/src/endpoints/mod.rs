//! Request handling, from the URL to the handler of the verb. Counterpart: `k8s.io/apiserver/pkg/endpoints`.
//!
//! - `handler_chain`: the steps of every request. `shared`: the parts of the server that handlers use.
//! - `query`: parses the query string. `request_info`: finds the kind and the verb.
//! - `request_log`: a log line for each request. `sleep`: requests that would notice skipped renewals of Leases.
//! - `resource_request`, `verbs`: a request for a resource, and the handlers of the API verbs.
//! - `reviews`: kinds that are answered and not stored. `streams`: exec, attach and port-forward.
//! - `non_resource_paths`, `health`: all other paths.

pub(crate) mod handler_chain;
mod health;
mod non_resource_paths;
pub(crate) mod query;
pub(crate) mod request_info;
mod request_log;
pub(crate) mod resource_request;
mod reviews;
pub(crate) mod shared;
mod sleep;
mod streams;
pub(crate) mod verbs;
