//! The API server.
//!
//! - [`server`]: [`Server`], which handles a request from authentication to the response.
//! - `request_info`, `query`, `negotiate`, `decode`, `strict_json`, `go_json`: parsing of requests.
//! - `access_control`, `authn`, `authz`, `flags`, `configuration_file`: access control and its settings.
//! - `flow_control`: priority and fairness. `bootstrap`, `deferred_defaults`: the default objects.
//! - `kind`: the interface of a kind: names, columns and [`Strategy`](kind::Strategy).
//! - `kinds`: the list of built-in kinds, with a file for each. `reviews`: answers of kinds that are not stored.
//! - `custom`: kinds of CustomResourceDefinitions. `aggregation`, `backends`: groups that other servers serve.
//! - `webhooks`: calls to programs that take part in admission and conversion.
//! - `pod_spec`, `metadata`, `field`, `ip_validation`: defaults and validation that kinds share.
//! - `admission`: the admission plugins, in upstream's order.
//! - `audit`: the audit log, and reports about single requests. `token_bucket`: rate limits.
//! - `resource_request`, `verbs`: a request for a resource, and the handlers of the API verbs.
//! - `registry`: create, read, update and delete for objects of any kind.
//! - `endpoint_lease`: the endpoints of `default/kubernetes` in a cluster with several API servers.
//! - `storage`: keys and values in etcd, and a watch cache for each kind.
//! - `service_allocator`, `address_range`, `cluster_ips`: allocation of ClusterIPs and node ports.
//! - `compaction`: periodic compaction of etcd.
//! - `streams`: upgraded connections for exec, attach and port-forward.
//! - `table`, `respond`, `response_options`, `discovery`, `openapi`, `openapi_operations`, `openapi_v2`, `health`,
//!   `metrics`, `counters`, `non_resource_paths`: responses.
//! - `delegation`: access control of other servers, by reviews.
//! - `edge`: the HTTPS server (feature `edge`).
//!
//! Invariants: only this crate accesses etcd. An object's resourceVersion is the mod revision of its key and is never
//! stored. Every write is a compare-and-swap.

mod access_control;
mod access_options;
mod address_range;
mod admission;
mod aggregation;
mod audit;
mod authn;
mod authz;
mod backends;
mod bootstrap;
mod cluster_ips;
mod compaction;
mod configuration_file;
mod counters;
mod custom;
mod decode;
mod deferred_defaults;
mod delegation;
mod discovery;
#[cfg(feature = "edge")]
pub mod edge;
mod endpoint_lease;
mod extensions;
mod flags;
mod flow_control;
mod go_json;
mod health;
mod kubelets;
mod metrics;
mod negotiate;
mod non_resource_paths;
mod openapi;
mod openapi_operations;
mod openapi_v2;
mod policy_status;
mod query;
mod registry;
mod request_info;
mod request_log;
mod resource_request;
mod respond;
mod response_options;
mod reviews;
pub mod server;
mod service_allocator;
mod storage;
mod streams;
mod strict_errors;
mod strict_json;
pub mod testing;
mod token_bucket;
mod user_info;
mod verbs;
mod webhooks;
mod yaml_duplicates;

pub use access_options::{AccessOptions, AuthorizationMode};
pub use audit::{
    AuditConfig, AuditOptions, AuditPolicy, Authorization, Classification, CommittedWrite, LogFiles,
    LogOptions, PluginResult, RequestReport, RequestReports,
};
pub use authn::StaticTokens;
pub use backends::Backends;
pub use delegation::authorize_by_reviews;
pub use flags::Flags;
pub use flow_control::options::FlowControlOptions;
pub use kubelets::{KubeletError, Kubelets, LogRequest, SessionRequest};
pub use server::{Server, ServerConfig, StartError, resources};
pub use storage::EtcdClient;
