//! The API server. The kinds that it serves are in [`labkit_kinds`].
//!
//! In the order of a request:
//!
//! - `edge`: the HTTPS server (feature `edge`). [`server`]: [`Server`] and its start, with the settings of `config`.
//! - `endpoints`: request paths, and the handlers of the API verbs.
//! - `auth`: authentication and authorization. `audit`: the audit log. `flow_control`: priority and fairness.
//! - `extensions`: custom resources and aggregated APIs. `discovery`: the documents that describe the API.
//! - `codec`: the bodies of requests and responses.
//! - `admission`: the admission plugins, in upstream's order.
//! - `registry`: create, read, update and delete for objects of any kind.
//! - `storage`: keys and values in etcd, and a watch cache for each kind.
//!
//! Beside them:
//!
//! - `outbound`: requests to kubelets, webhooks and other servers.
//! - `controllers`: default objects and background tasks. `metrics`: the series at `/metrics`.
//! - `refusals`: [`Refusals`], the reasons for the latest requests that were refused.
//! - `fuzz`: the entry point of a fuzz target (feature `fuzzing`).
//!
//! Invariants: only this crate accesses etcd. An object's resourceVersion is the mod revision of its key and is never
//! stored. Every write is a compare-and-swap.

mod admission;
mod audit;
mod auth;
mod codec;
mod config;
mod controllers;
mod discovery;
#[cfg(feature = "edge")]
pub mod edge;
mod endpoints;
mod extensions;
mod flow_control;
#[cfg(any(test, feature = "fuzzing"))]
pub mod fuzz;
mod metrics;
mod outbound;
mod refusals;
mod registry;
pub mod server;
mod storage;

pub use admission::refusal::Refusal;
pub use audit::{
    AuditConfig, AuditOptions, AuditPolicy, Authorization, Classification, CommittedWrite, LogFiles,
    LogOptions, PluginResult, RequestReport, RequestReports,
};
pub use auth::authn::StaticTokens;
pub use auth::authn::client_certificate::{ClientAuthorities, ClientCertificate};
pub use auth::authorizer::Authorizer;
pub use auth::authz::Attributes as AccessRequest;
pub use auth::delegation::authorize_by_reviews;
pub use config::access_options::{AccessOptions, AuthorizationMode};
pub use config::flags::Flags;
pub use flow_control::options::FlowControlOptions;
pub use labkit_kinds::stored::resources;
pub use outbound::backends::Backends;
pub use outbound::kubelets::{KubeletError, Kubelets, LogRequest, SessionRequest};
pub use refusals::{Refusals, RefusedCreation, Timed};
pub use server::{Server, ServerConfig, StartError};
pub use storage::EtcdClient;
