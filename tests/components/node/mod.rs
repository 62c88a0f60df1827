//! Tests of nodes with the real etcd, API server and scheduler, in virtual time.

mod admission;
mod agnhost;
mod attachment;
mod bad_input;
mod commands;
mod deletion;
mod determinism;
mod environment;
mod eviction;
mod hooks;
mod images;
mod kubelet;
mod log_files;
mod pods;
mod prerequisites;
mod probes;
mod resize;
mod restarts;
mod security_context;
mod sessions;
mod shutdown;
mod static_pods;
mod status;
mod test_cluster;
mod volumes;
mod web_servers;
