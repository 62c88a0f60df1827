//! Requests from the API server to other programs: kubelets, servers in the cluster, and webhooks.

pub(crate) mod backends;
pub(crate) mod kubelets;
pub(crate) mod webhooks;
