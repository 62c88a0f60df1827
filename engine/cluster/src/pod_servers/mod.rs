//! Servers in ordinary pods that consist of labkit's own components.
//!
//! - `etcd`: an etcd with one member, for the other containers of its pod.
//! - `sample_api_server`: an extension API server that keeps its objects there.
//! - `flags`: their command lines.

mod etcd;
mod flags;
mod sample_api_server;

use std::sync::Arc;

use labkit_apiserver::{Backends, Kubelets};
use labkit_node::pod_server::{PodProcess, PodProgram, PodServer};

pub(crate) use self::etcd::PodStores;

/// Creates the server of a container. `unconnected` is what an API server without nodes gets.
pub(crate) fn create(
    stores: &PodStores,
    process: PodProcess,
    unconnected: (Arc<dyn Kubelets>, Arc<dyn Backends>),
) -> Result<Arc<dyn PodServer>, String> {
    Ok(match process.program {
        PodProgram::Etcd => Arc::new(etcd::PodEtcd::new(stores, process)?),
        PodProgram::SampleApiServer => {
            Arc::new(sample_api_server::SampleApiServer::new(stores, process, unconnected)?)
        }
    })
}
