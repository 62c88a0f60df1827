//! The connection of a program to an API server, with the address and the certificates that the program has chosen.
//! It follows the routes, network policies and faults of the cluster, and both sides check certificates without TLS.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::{ObjectKey, UserInfo};
use labkit_client::{ApiServers, CONNECTION_REFUSED, Error, ReadInServer, Request, Response, Transport};
use labkit_kubectl::{Connection, Endpoint};
use labkit_network::{ConnectError, Sender};
use labkit_pki::{Certificate, Leaf};
use labkit_shell::ProcessContext;
use labkit_sim::Component;
use parking_lot::Mutex;

use crate::cluster::{Cluster, Inner};
use crate::control_plane::{unauthorized, user_of, verify_api_server};
use crate::layout::{self, API_SERVER_PORT, OUTSIDE_ADDRESS, kubernetes_service_ip};
use crate::target::Target;

/// client-go's timeout for a new connection.
const DIAL_TIMEOUT: Duration = Duration::from_secs(30);
/// Longer than the API server's own timeout, so that its response arrives first.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(65);

/// Where a program runs.
#[derive(Debug, Clone)]
pub(crate) enum Origin {
    /// The student's computer. The trace shows the program's name, and a live lab records its requests.
    External {
        name: &'static str,
        /// Replaces the user of the client's certificate.
        user: Option<UserInfo>,
    },
    /// A node, or a pod on it. The trace shows the node. A replay repeats the program, so its requests are not recorded.
    Node { name: String, pod: Option<ObjectKey> },
}

pub(crate) struct ApiConnection {
    /// A weak reference, because the cluster owns the processes that own this value.
    cluster: Weak<Inner>,
    origin: Origin,
    /// The process, whose resolver finds the server.
    context: ProcessContext,
    endpoint: Endpoint,
    authorities: Vec<Certificate>,
    certificate: Option<Certificate>,
    open: Mutex<Option<Open>>,
}

/// A connection that has been established.
#[derive(Clone)]
struct Open {
    server: u8,
    address: Ipv4Addr,
    /// The client's address as the server sees it.
    source: Ipv4Addr,
    /// The user of the client's certificate, or the reason why the server rejects it.
    user: Option<Result<UserInfo, String>>,
}

/// The server at the other end of a connection.
#[derive(Debug)]
struct OneServer(Component, Transport);

impl ApiServers for OneServer {
    fn pick(&self) -> Result<(Component, Transport), String> {
        Ok((self.0.clone(), self.1.clone()))
    }
}

impl Origin {
    /// Returns the name of the client in the trace.
    pub fn component(&self) -> String {
        match self {
            Origin::External { name, .. } => (*name).to_owned(),
            Origin::Node { name, .. } => Target::Node(name.clone()).component(),
        }
    }
}

impl ApiConnection {
    /// Parses the certificates. The first request connects.
    pub fn new(
        cluster: Weak<Inner>,
        origin: Origin,
        context: ProcessContext,
        endpoint: Endpoint,
    ) -> Result<ApiConnection, String> {
        let [authorities, certificate, key] =
            [&endpoint.authority_pem, &endpoint.certificate_pem, &endpoint.key_pem]
                .map(|pem| String::from_utf8_lossy(pem).into_owned());
        let authorities = match authorities.as_str() {
            "" => Vec::new(),
            pem => Certificate::parse_all(pem)
                .map_err(|_| "unable to load root certificates: unable to parse bytes as PEM block")?,
        };
        let certificate = match certificate.as_str() {
            "" => None,
            pem => Some(Leaf::load(pem, &key).and_then(|_| Certificate::parse(pem))?),
        };
        Ok(ApiConnection {
            cluster,
            origin,
            context,
            endpoint,
            authorities,
            certificate,
            open: Mutex::default(),
        })
    }

    fn inner(&self) -> Result<Arc<Inner>, String> {
        self.cluster.upgrade().ok_or_else(|| CONNECTION_REFUSED.to_owned())
    }

    async fn connect(&self) -> Result<Open, SendError> {
        let Endpoint { host, port, server_name, .. } = &self.endpoint;
        let address = match host.as_str() {
            "localhost" => Some(Ipv4Addr::LOCALHOST),
            host => self.context.addresses_of(host).await.first().copied(),
        };
        let address = address.ok_or_else(|| format!("dial tcp: lookup {host}: no such host"))?;
        let inner = self.inner()?;
        let reached = tokio::time::timeout(DIAL_TIMEOUT, self.dial(&inner, address)).await;
        let (server, source) = reached
            .unwrap_or(Err(ConnectError::TimedOut))
            .map_err(|error| SendError::Dial { address, port: *port, error })?;
        if !self.endpoint.is_tls {
            return Err("Client sent an HTTP request to an HTTPS server.".to_owned().into());
        }
        if !self.endpoint.skips_verification {
            verify_api_server(&inner, server, server_name.as_ref().unwrap_or(host), &self.authorities)
                .map_err(SendError::ServerCertificate)?;
        }
        let user = match &self.origin {
            Origin::External { user: Some(user), .. } => Some(Ok(user.clone())),
            _ => self.certificate.as_ref().map(|certificate| user_of(&inner, server, certificate)),
        };
        Ok(Open { server, address, source, user })
    }

    /// Returns the index of the server that the connection reaches, and the client's address as that server sees it.
    async fn dial(&self, inner: &Inner, address: Ipv4Addr) -> Result<(u8, Ipv4Addr), ConnectError> {
        let port = self.endpoint.port;
        let balanced = || inner.balancer.pick_index().ok_or(ConnectError::Refused);
        let (server, source) = match &self.origin {
            Origin::External { .. } if port != API_SERVER_PORT => return Err(ConnectError::Refused),
            Origin::External { .. } if address.is_loopback() => (balanced()?, address),
            Origin::External { .. } => {
                (inner.api_server_at(address).ok_or(ConnectError::NoRoute)?, OUTSIDE_ADDRESS)
            }
            Origin::Node { name, pod } => {
                let machine = &inner.machines[name];
                let sender = match pod {
                    Some(pod) => machine.sender_of(&pod.namespace, &pod.name).ok_or(ConnectError::NoRoute)?,
                    None => Sender {
                        node: name.clone(),
                        address: machine.config().internal_ip,
                        has_host_network: true,
                        pod: None,
                    },
                };
                // Without kube-proxy, no rules lead from the service `kubernetes` to the servers.
                let is_service = port == 443 && address.to_string() == kubernetes_service_ip(&inner.spec);
                if is_service && inner.spec.network.is_none() {
                    inner
                        .connect_to_api_server(&sender, layout::address(balanced()?), API_SERVER_PORT)
                        .await?
                } else {
                    inner.connect_to_api_server(&sender, address, port).await?
                }
            }
        };
        inner.balancer.transport(server).map(|_| (server, source)).ok_or(ConnectError::Refused)
    }

    async fn exchange(&self, open: &Open, mut request: Request) -> Result<Response, SendError> {
        let refused =
            SendError::Dial { address: open.address, port: self.endpoint.port, error: ConnectError::Refused };
        let cluster = Cluster { inner: self.inner()? };
        let server = cluster.world().find(&Target::ApiServer(open.server).component());
        let running = server.zip(cluster.inner.balancer.transport(open.server));
        let (server, mut transport) = running.ok_or(refused)?;
        match open.user.clone() {
            Some(Ok(user)) => drop(request.extensions_mut().insert(user)),
            // The server tries the token next.
            Some(Err(why)) if !request.headers().contains_key(http::header::AUTHORIZATION) => {
                transport = Transport::new(tower::service_fn(move |_| {
                    let why = why.clone();
                    async move { Ok(unauthorized(&why)) }
                }));
            }
            _ => {}
        }
        if matches!(self.origin, Origin::External { .. }) {
            request.extensions_mut().insert(ReadInServer);
        }
        let client = cluster.client_as(&self.origin.component(), UserInfo::new("system:anonymous", &[]));
        let client =
            client.with_servers(Arc::new(OneServer(server, transport))).with_timeout(RESPONSE_TIMEOUT);
        drop(cluster);
        client.with_address(IpAddr::V4(open.source)).forward(request).await.map_err(|error| match error {
            Error::Timeout { .. } => SendError::Other("http2: client connection lost".to_owned()),
            error => SendError::Other(error.to_string()),
        })
    }
}

impl ApiConnection {
    pub async fn request(&self, request: Request) -> Result<Response, SendError> {
        let kept = self.open.lock().clone();
        let open = match kept {
            Some(open) => open,
            None => self.connect().await?,
        };
        let response = self.exchange(&open, request).await;
        *self.open.lock() = response.is_ok().then_some(open);
        response
    }
}

impl Connection for ApiConnection {
    fn send(&self, request: Request) -> BoxFuture<'_, Result<Response, String>> {
        Box::pin(async move { self.request(request).await.map_err(|error| error.to_string()) })
    }
}

/// Why a request has no response. It displays Go's message.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SendError {
    #[error("dial tcp {address}:{port}: {}", dial_message(*.error))]
    Dial { address: Ipv4Addr, port: u16, error: ConnectError },
    #[error("{0}")]
    ServerCertificate(String),
    #[error("{0}")]
    Other(String),
}

impl From<String> for SendError {
    fn from(why: String) -> SendError {
        SendError::Other(why)
    }
}

fn dial_message(error: ConnectError) -> String {
    match error {
        ConnectError::TimedOut => "i/o timeout".to_owned(),
        error => format!("connect: {}", error.to_string().to_lowercase()),
    }
}
