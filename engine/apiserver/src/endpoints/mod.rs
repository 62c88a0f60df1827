//! Request handling, from the URL to the handler of the verb. Counterpart: `k8s.io/apiserver/pkg/endpoints`.
//!
//! - `resource_path`, `query`: parse the URL. `request_info`: finds the kind and the verb.
//! - `request_log`: a log line for each request.
//! - `resource_request`, `verbs`: a request for a resource, and the handlers of the API verbs.
//! - `reviews`: kinds that are answered and not stored. `streams`: exec, attach and port-forward.
//! - `non_resource_paths`, `health`: all other paths.

mod health;
pub(crate) mod non_resource_paths;
pub(crate) mod query;
pub(crate) mod request_info;
pub(crate) mod request_log;
pub(crate) mod resource_path;
pub(crate) mod resource_request;
mod reviews;
mod streams;
pub(crate) mod verbs;
