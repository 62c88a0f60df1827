//! Connections to API servers. The client checks the server's certificate when it connects, and the server checks the
//! client's at each request. Counterpart: `authentication/request/x509`.

use std::sync::{Arc, Weak};

use http::header::CONTENT_TYPE;
use labkit_api::{Status, UserInfo};
use labkit_client::{ApiServers, Body, CONNECTION_REFUSED, Request, Response, Transport};
use labkit_pki::Kubeconfig;
use labkit_sim::{Component, log_error};
use tower::ServiceExt;

use super::super::endpoints::refused;
use super::credentials::{ClientIdentity, Credentials};
use super::{address_of, refusal, rotation};
use crate::cluster::Inner;
use crate::target::Target;

/// Users with this prefix have a token and not a certificate.
const SERVICE_ACCOUNT: &str = "system:serviceaccount:";

/// Connects a client to the API servers, with certificate checks on both sides.
#[derive(Debug)]
pub(crate) struct SecuredServers {
    /// A weak reference, because the cluster owns the components that own this value.
    pub cluster: Weak<Inner>,
    pub caller: Caller,
}

/// The client that presents a certificate.
#[derive(Debug, Clone)]
pub(crate) enum Caller {
    /// A component, which keeps its connections.
    Component(Target),
    /// A program that connects for each request.
    Program(Arc<Credentials>),
}

impl Caller {
    /// Returns a program that uses this kubeconfig.
    pub fn from_kubeconfig(text: &str) -> Result<Caller, String> {
        let identity = Arc::new(ClientIdentity::from_kubeconfig(&Kubeconfig::parse(text)?)?);
        let credentials = Credentials { for_api_servers: Some(identity), ..Credentials::default() };
        Ok(Caller::Program(Arc::new(credentials)))
    }
}

impl ApiServers for SecuredServers {
    fn faults(&self) -> Option<std::sync::Arc<dyn labkit_client::RequestFaults>> {
        self.cluster.upgrade()?.balancer.faults()
    }

    fn pick(&self) -> Result<(Component, Transport), String> {
        let inner = self.cluster.upgrade().ok_or(CONNECTION_REFUSED)?;
        let certificates = &inner.control_plane.certificates;
        let address = match &self.caller {
            Caller::Component(own) => {
                certificates.of(own).and_then(|own| own.api_server.clone()).transpose()?
            }
            Caller::Program(_) => None,
        };
        // The address of any API server stands for the load balancer.
        let (component, transport) = inner.balancer.pick().map_err(|why| address.map_or(why, refused))?;
        let target = Target::ApiServer(index_of(&component));
        let Some(server) = certificates.of(&target) else { return Ok((component, transport)) };
        let client = match &self.caller {
            Caller::Program(credentials) => credentials.clone(),
            Caller::Component(own) => {
                rotation::renew_if_due(&inner, own);
                certificates.of(own).ok_or(CONNECTION_REFUSED)?
            }
        };
        let is_connected = certificates.is_connected(&client, &server);
        let server =
            if is_connected { server } else { certificates.current(&inner, &target).unwrap_or(server) };
        let identity = client.for_api_servers.clone().ok_or("the kubeconfig could not be read")?;
        let host = match &self.caller {
            // kubectl reaches the server from outside.
            Caller::Program(_) => Some("127.0.0.1".to_owned()),
            Caller::Component(_) => address_of(&inner, &target),
        };
        let now = inner.world.clock().now();
        certificates.check_server(&client, &identity, &server, &host.unwrap_or_default(), now)?;
        certificates.connect(&client, &server);
        let connection = Connection { cluster: self.cluster.clone(), client, identity, server, transport };
        Ok((component, connection.into_transport()))
    }
}

/// Returns the index of an API server's component: `apiServer/0`.
fn index_of(component: &Component) -> u8 {
    let index = component.name().rsplit('/').next().and_then(|index| index.parse().ok());
    index.unwrap_or_default()
}

/// A connection to an API server.
#[derive(Clone)]
struct Connection {
    cluster: Weak<Inner>,
    client: Arc<Credentials>,
    identity: Arc<ClientIdentity>,
    server: Arc<Credentials>,
    transport: Transport,
}

impl Connection {
    fn into_transport(self) -> Transport {
        Transport::new(tower::service_fn(move |request: Request| {
            let connection = self.clone();
            async move {
                match connection.authenticate(&request) {
                    Ok(()) => connection.transport.oneshot(request).await,
                    Err(why) => Ok(unauthorized(&why)),
                }
            }
        }))
    }

    /// Checks the client's certificate, as the server does.
    fn authenticate(&self, request: &Request) -> Result<(), String> {
        let user = request.extensions().get::<UserInfo>();
        if user.is_some_and(|user| user.name.starts_with(SERVICE_ACCOUNT)) {
            return Ok(());
        }
        let inner = self.cluster.upgrade().ok_or(CONNECTION_REFUSED)?;
        let (certificates, now) = (&inner.control_plane.certificates, inner.world.clock().now());
        let certificate = &self.identity.certificate;
        let checked = certificates.check_client(&self.client, certificate, &self.server, now);
        checked.map_err(|error| refusal(certificate, &error))
    }
}

/// Rejects a request. It must run in the server's component, so that the reason goes to the server's log.
pub(crate) fn unauthorized(why: &str) -> Response {
    log_error(|| format!("\"Unable to authenticate the request\" err={why:?}"));
    let status = Status::failure(401, "Unauthorized", "Unauthorized");
    let body = serde_json::to_vec(&status).expect("a status is plain data");
    let response = http::Response::builder().status(401).header(CONTENT_TYPE, "application/json");
    response.body(Body::Full(body.into())).expect("the header is valid")
}
