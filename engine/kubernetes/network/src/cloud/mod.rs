//! A small simulated cloud, and the controllers that connect a cluster to it. Counterpart: `k8s.io/cloud-provider`.
//!
//! - `provider`: [`Cloud`], with its instances, routes and load balancers, and [`CloudClient`], the calls to its API.
//! - `nodes`, `routes`, `services`: the controllers of the cloud controller manager.
//!
//! Invariant: the cloud knows nothing of the Kubernetes API, and its state outlives all processes.

mod nodes;
mod provider;
mod routes;
mod services;

pub use nodes::{UNINITIALIZED, run_node_controller};
pub use provider::{CLOUD, Cloud, CloudClient, CloudState, Instance, LoadBalancer};
pub use routes::run_route_controller;
pub use services::run_service_controller;
