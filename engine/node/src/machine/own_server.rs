//! The servers of labkit that containers can run.

use std::convert::Infallible;
use std::net::Ipv4Addr;
use std::sync::Arc;

use labkit_api::UserInfo;
use labkit_network::DnsServer;

use super::Machine;
use crate::catalogue::OwnProgram;
use crate::metrics_server::{self, MetricsServer};
use crate::program::Program;

const DNS_PORT: u16 = 53;

/// A running server.
#[derive(Debug, Clone)]
pub(super) enum OwnServer {
    Metrics(Arc<MetricsServer>),
    Dns(Arc<DnsServer>),
}

impl OwnServer {
    pub async fn run(&self) -> Infallible {
        match self {
            OwnServer::Metrics(server) => server.run().await,
            OwnServer::Dns(_) => std::future::pending().await,
        }
    }

    pub fn port(&self) -> u16 {
        match self {
            OwnServer::Metrics(server) => server.options.port,
            OwnServer::Dns(_) => DNS_PORT,
        }
    }
}

impl Machine {
    /// Starts the server that a container's image runs. From then on it answers on its port.
    pub(super) fn start_own_server(&self, uid: &str, id: &str, program: &Program) -> Option<OwnServer> {
        let runs = program.image.runs?;
        let cluster_access = self.inner.cluster_access.get()?.clone();
        let mut state = self.locked();
        let (namespace, from) =
            (state.pods.get(uid)?.id.key.namespace.clone(), state.component.name().to_owned());
        let container = state.container(uid, id)?;
        let account = &container.settings.service_account;
        let groups = format!("system:serviceaccounts:{namespace}");
        let user = format!("system:serviceaccount:{namespace}:{account}");
        let user = UserInfo::new(&user, &["system:serviceaccounts", &groups]);
        let client = cluster_access.client(&from, user)?;
        let server = match runs {
            OwnProgram::MetricsServer => {
                let (client, options) = (
                    client.with_user_agent("metrics-server"),
                    metrics_server::Options::parse(&program.command),
                );
                let server = MetricsServer::new(self.world(), client, cluster_access, options);
                OwnServer::Metrics(Arc::new(server))
            }
            OwnProgram::CoreDns => {
                OwnServer::Dns(Arc::new(DnsServer::start(&client.with_user_agent("coredns"))))
            }
            OwnProgram::System(_) => return None,
        };
        container.own_server = Some(server.clone());
        Some(server)
    }

    /// Returns the server that listens on a port of a pod.
    pub(super) fn own_server_at(&self, address: Ipv4Addr, port: u16) -> Option<OwnServer> {
        let state = self.locked();
        let pods = state.pods.values().filter(|pod| pod.address() == Some(address));
        let mut servers =
            pods.flat_map(|pod| pod.running()).filter_map(|(container, _)| container.own_server.as_ref());
        servers.find(|server| server.port() == port).cloned()
    }
}
