//! The API client that every component and every test uses. Counterpart: client-go.
//!
//! - [`service`]: [`Transport`], an HTTP service without a socket, and the [`Body`] of its responses.
//! - [`client`]: [`Client`], requests with dynamic [`labkit_api::Object`]s, and [`Error`].
//! - [`typed`]: [`Api`], the same requests with k8s-openapi's types.
//! - [`discovery`]: finds custom resources.
//! - [`watch`]: [`WatchStream`], the events of a watch request.
//! - [`session`]: [`Pipe`] and [`Session`], the messages of an upgraded connection.
//! - [`link`]: sends requests over a simulated link to one of the running API servers.
//! - `lazy_token`: [`LazyToken`], a token that is signed when it is first read.
//! - [`informer`]: [`Informer`], a local cache of a resource.
//! - [`leader_election`]: [`Elector`], which uses a Lease as the lock.
//! - `renewal`: [`RenewalSchedule`], on which a holder renews its Lease.
//! - [`events`]: [`EventRecorder`], which records events about objects.
//! - [`queue`]: [`WorkQueue`], a queue of unique keys with exponential back-off.
//! - [`metrics`]: [`Metrics`], the counters of a process. `queue_metrics`: those of work queues.
//! - [`taints`]: whether a pod tolerates a taint. [`node_affinity`]: whether a pod selects a node. [`selectors`]: label
//!   selectors of typed objects. [`host_ports`]: the ports of a node that pods open. [`volume_matching`]: the volume for
//!   a claim. [`pods`]: whether a pod has ended.
//!
//! Invariant: no map has a random order and all selects are `biased`, so that the same seed gives the same order of
//! reconciles.

pub mod client;
mod decoded;
pub mod discovery;
pub mod events;
pub mod host_ports;
pub mod informer;
mod lazy_token;
pub mod leader_election;
pub mod link;
pub mod metrics;
pub mod node_affinity;
pub mod pods;
pub mod queue;
mod queue_metrics;
mod renewal;
pub mod selectors;
pub mod service;
pub mod session;
pub mod taints;
pub mod typed;
pub mod volume_matching;
pub mod watch;

pub use client::{Client, DeleteOptions, Error, ListParams, OMIT_MANAGED_FIELDS, PatchKind};
pub use events::{EventRecorder, EventType, reference};
pub use host_ports::HostPort;
pub use informer::{Change, Changes, IndexBy, Informer, Store};
pub use lazy_token::{AcceptsLazyToken, LazyToken};
pub use leader_election::{Elector, LeaderElection};
pub use link::{
    ApiServers, CONNECTION_REFUSED, Caller, CommandHeaders, Disturbance, FullRequest, HttpRequest,
    HttpResponse, RequestFaults,
};
pub use metrics::{Metric, MetricKind, Metrics, Observations};
pub use queue::WorkQueue;
pub use renewal::RenewalSchedule;
pub use service::{Body, Chunk, ReadInServer, RemoteAddress, Request, Response, Transport, WatchEventInfo};
pub use session::{Input, Output, Pipe, PortRequest, ServerSession, Session};
pub use typed::{Api, Decode, Encode, Kind};
pub use watch::{WatchEvent, WatchEventKind, WatchStream};
