//! Sockets for real clients: one TLS port per API server and per etcd member, on the loopback address by default. While
//! a component is down, its port accepts no requests.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_apiserver::edge::ServerTls;
use labkit_client::ApiServers;
use labkit_gaps::Gaps;
use labkit_pki::{Authority, Certificate, ClientAuth, LeafSpec, kubeconfig, server_config};
use labkit_sim::SignedDuration;
use rustls::ServerConfig as TlsConfig;
use tokio::net::{TcpListener, TcpSocket};

use crate::cluster::{BootError, Cluster, admin_certificate};
use crate::control_plane::server_tls;
use crate::layout::kubernetes_service_ip;
use crate::target::Target;

/// The validity of the certificates at these ports, as with kubeadm.
const BACKDATED: SignedDuration = SignedDuration::from_mins(5);
const VALIDITY: SignedDuration = SignedDuration::from_hours(365 * 24);

/// The addresses and ports to listen on.
#[derive(Debug, Clone)]
pub struct ServeOptions {
    pub address: IpAddr,
    /// Port of the API server or, if there are several, of the load balancer. A free port by default.
    pub secure_port: Option<u16>,
    /// Ports of the etcd members, by member name. Others get a free port.
    pub etcd_ports: BTreeMap<String, u16>,
    /// Whether a free port replaces one of these if that is taken.
    pub may_use_other_ports: bool,
    /// Name of the cluster in the kubeconfig.
    pub cluster_name: String,
    /// CA certificates as PEM (`--client-ca-file`). The API servers accept client certificates of these CAs and of the
    /// cluster's own CA.
    pub client_ca_pem: String,
}

impl Default for ServeOptions {
    fn default() -> ServeOptions {
        ServeOptions {
            address: IpAddr::V4(Ipv4Addr::LOCALHOST),
            secure_port: None,
            etcd_ports: BTreeMap::new(),
            may_use_other_ports: false,
            cluster_name: "labkit".to_owned(),
            client_ca_pem: String::new(),
        }
    }
}

impl ServeOptions {
    async fn open<T, F: Future<Output = Result<T, BootError>>>(
        &self,
        port: u16,
        open: impl Fn(u16) -> F,
    ) -> Result<T, BootError> {
        match open(port).await {
            Err(BootError::Listen { .. }) if self.may_use_other_ports => {}
            opened => return opened,
        }
        open(0).await
    }
}

/// Addresses and credentials for real clients.
#[derive(Debug, Clone)]
pub struct ServedEndpoints {
    /// Kubeconfig for `kubectl`, or `None` without an API server.
    pub kubeconfig: Option<String>,
    pub api_server_url: Option<String>,
    /// Member names and URLs, for `etcdctl --endpoints`.
    pub etcd_endpoints: Vec<(String, String)>,
    pub etcd_ca_pem: String,
    pub etcd_cert_pem: String,
    pub etcd_key_pem: String,
}

/// The reason why no port was opened.
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    #[error("the authorities of clients: {0}")]
    ClientCa(String),
    #[error(transparent)]
    Listen(#[from] BootError),
}

/// The opened ports and their TLS configuration, for reopening them.
#[derive(Debug)]
pub(crate) struct Serving {
    address: IpAddr,
    etcd_tls: Arc<TlsConfig>,
    etcd_ports: BTreeMap<String, u16>,
    api_tls: ServerTls,
    api_ports: BTreeMap<u8, u16>,
    /// Sockets that keep the ports of stopped API servers.
    reservations: Vec<TcpSocket>,
    /// Additional CAs of clients, as PEM.
    client_ca_pem: String,
}

impl Cluster {
    /// Opens the ports of all API servers and etcd members. The runtime needs an I/O driver, which `labkit_sim::run`
    /// provides only in wall pace.
    pub fn serve<'a>(
        &'a self,
        options: &'a ServeOptions,
    ) -> BoxFuture<'a, Result<ServedEndpoints, ServeError>> {
        Box::pin(async move {
            let world = self.world();
            let names = |more: &[&str]| -> Vec<String> {
                let address = options.address.to_string();
                let host = ["127.0.0.1", "localhost"].into_iter().filter(|name| *name != address);
                let others = host.chain(more.iter().copied()).map(str::to_owned);
                [address.clone()].into_iter().chain(others).collect()
            };
            // Real clients use this computer's date, which is later than that of a resumed lab.
            let now = world.clock().now();
            let validity = Some((now - BACKDATED, now + world.clock().behind_host() + VALIDITY));
            let etcd_ca = Authority::new(world, "etcd-ca");
            let etcd_leaf = etcd_ca.issue(&LeafSpec {
                common_name: "etcd".to_owned(),
                names: names(&[]),
                validity,
                ..LeafSpec::default()
            });
            let etcd_client =
                etcd_ca.issue(&LeafSpec { common_name: "root".to_owned(), validity, ..LeafSpec::default() });
            let ca = &self.inner.authority;
            let kubernetes = [
                "kubernetes",
                "kubernetes.default",
                "kubernetes.default.svc",
                "kubernetes.default.svc.cluster.local",
                &kubernetes_service_ip(self.spec()),
            ];
            let more = self.spec().api_server.iter().flat_map(|spec| &spec.certificate_names);
            let leaf = ca.issue(&LeafSpec {
                common_name: "kube-apiserver".to_owned(),
                names: names(&kubernetes).into_iter().chain(more.cloned()).collect(),
                validity,
                ..LeafSpec::default()
            });
            let admin = admin_certificate(ca, world);
            if !options.client_ca_pem.is_empty() && Certificate::parse(&options.client_ca_pem).is_err() {
                return Err(ServeError::ClientCa("there is no certificate in PEM".to_owned()));
            }
            if let Some(Ok(flags)) =
                self.spec().api_server.as_ref().map(|spec| labkit_apiserver::Flags::parse(&spec.flags))
            {
                flags
                    .access
                    .check_client_authorities(&options.client_ca_pem)
                    .map_err(ServeError::ClientCa)?;
            }
            let serving = Serving {
                address: options.address,
                etcd_tls: server_config(&etcd_ca, &etcd_leaf, ClientAuth::Required, &["h2"]),
                etcd_ports: BTreeMap::new(),
                api_tls: ServerTls::new(&leaf, &format!("{}\n{}", ca.cert_pem(), options.client_ca_pem))
                    .map_err(ServeError::ClientCa)?,
                api_ports: BTreeMap::new(),
                reservations: Vec::new(),
                client_ca_pem: options.client_ca_pem.clone(),
            };
            *self.inner.serving.lock() = Some(serving);
            let replicas = self.spec().api_server.as_ref().map_or(0, |spec| spec.replicas);
            let front = match replicas {
                0 | 1 => None,
                _ => Some(
                    options.open(options.secure_port.unwrap_or(0), |port| self.open_balancer(port)).await?,
                ),
            };
            for target in &self.targets() {
                match target {
                    Target::Etcd(member) => {
                        let wanted = options.etcd_ports.get(member).copied().unwrap_or(0);
                        options.open(wanted, |port| self.open_etcd(member, port)).await?;
                    }
                    Target::ApiServer(index) => {
                        let wanted = options.secure_port.filter(|_| replicas == 1).unwrap_or(0);
                        options.open(wanted, |port| self.open_api_server(*index, self.reserve(port))).await?;
                    }
                    Target::ControllerManager(_)
                    | Target::Scheduler(_)
                    | Target::CloudControllerManager
                    | Target::Cloud
                    | Target::Kubelet(_)
                    | Target::KubeProxy(_)
                    | Target::Plugin(..)
                    | Target::Node(_)
                    | Target::Program { .. }
                    | Target::Client(_) => {}
                }
            }
            let serving = self.inner.serving.lock();
            let serving = serving.as_ref().expect("set just above");
            let url = |port: &u16| format!("https://{}", SocketAddr::new(options.address, *port));
            let api_server_url = front.as_ref().or(serving.api_ports.get(&0)).map(url);
            Ok(ServedEndpoints {
                kubeconfig: api_server_url.as_ref().map(|server| {
                    kubeconfig(&options.cluster_name, server, ca.cert_pem(), "kubernetes-admin", &admin)
                }),
                api_server_url,
                etcd_endpoints: serving
                    .etcd_ports
                    .iter()
                    .map(|(member, port)| (member.clone(), url(port)))
                    .collect(),
                etcd_ca_pem: etcd_ca.cert_pem().to_owned(),
                etcd_cert_pem: etcd_client.cert_pem,
                etcd_key_pem: etcd_client.key_pem,
            })
        })
    }

    /// Opens the port of the load balancer in front of several API servers. It is not a component of the lab, so that
    /// faults cannot affect it.
    async fn open_balancer(&self, port: u16) -> Result<u16, BootError> {
        let address = self.inner.serving.lock().as_ref().expect("ports are opened while serving").address;
        let (listener, port) = listen(address, port).await?;
        let (world, inner) = (self.world().clone(), Arc::downgrade(&self.inner));
        let pick = move || {
            let cluster = Cluster { inner: inner.upgrade()? };
            let (server, transport) = cluster.inner.balancer.pick().ok()?;
            let index = server.name().rsplit('/').next()?.parse().ok()?;
            let tls = cluster.api_server_tls(index).ok()?;
            Some((server, transport, tls))
        };
        let balance = labkit_apiserver::edge::load_balance(
            world.clone(),
            Box::new(pick),
            listener,
            Arc::new(self.inner.balancer.clone()),
        );
        world.component("loadBalancer").spawn(balance);
        Ok(port)
    }

    /// Reopens the port of a restarted API server, if it had one.
    pub(crate) async fn reopen_api_server(&self, index: u8) -> Result<(), BootError> {
        let port =
            self.inner.serving.lock().as_ref().and_then(|serving| serving.api_ports.get(&index).copied());
        match port {
            Some(port) => self.open_api_server(index, port).await,
            None => Ok(()),
        }
    }

    /// Opens a port for an etcd member that was added later, if etcd members have ports.
    pub(crate) async fn open_added_member(&self, member: &str) -> Result<(), BootError> {
        let known = self
            .inner
            .serving
            .lock()
            .as_ref()
            .map(|serving| (serving.address, serving.etcd_ports.get(member).copied()));
        match known {
            Some((_, None)) => self.open_etcd(member, 0).await?,
            // It takes over the port of a removed member with the same name.
            Some((address, Some(port))) => self.advertise_etcd(member, SocketAddr::new(address, port)),
            None => {}
        }
        Ok(())
    }

    fn advertise_etcd(&self, member: &str, address: SocketAddr) {
        self.etcd().set_client_urls(member, vec![format!("https://{address}")]).expect("targets are members");
    }

    /// Opens the port of an etcd member. It stays open: while the member is down, connections are closed at once.
    async fn open_etcd(&self, member: &str, port: u16) -> Result<(), BootError> {
        let (address, tls) = {
            let serving = self.inner.serving.lock();
            let serving = serving.as_ref().expect("ports are opened while serving");
            (serving.address, serving.etcd_tls.clone())
        };
        let (listener, port) = listen(address, port).await?;
        if let Some(serving) = self.inner.serving.lock().as_mut() {
            serving.etcd_ports.insert(member.to_owned(), port);
        }
        self.advertise_etcd(member, SocketAddr::new(address, port));
        labkit_etcd::grpc::serve(self.etcd(), member, listener, Some(tls)).expect("targets are members");
        Ok(())
    }

    /// Returns the TLS configuration of an API server.
    fn api_server_tls(&self, index: u8) -> Result<ServerTls, BootError> {
        let serving = self.inner.serving.lock();
        let serving = serving.as_ref().expect("ports are opened while serving");
        let tls = match self.spec().control_plane {
            None => Ok(serving.api_tls.clone()),
            Some(_) => server_tls(&self.inner, index, serving.address, &serving.client_ca_pem),
        };
        let of_manifest = self.inner.control_plane.flags(&Target::ApiServer(index));
        let flags = of_manifest.as_ref().or(self.spec().api_server.as_ref().map(|spec| &spec.flags));
        match flags.and_then(|flags| flags.get("requestheader-client-ca-file")).filter(|pem| !pem.is_empty())
        {
            Some(pem) => tls.and_then(|tls| tls.with_front_proxy(pem)),
            None => tls,
        }
        .map_err(BootError::Certificates)
    }

    /// Reserves a port for an API server and returns it. The server's listener closes when the server stops. Without a
    /// reservation, the system could then give the port to another process, and the server could not start again.
    fn reserve(&self, port: u16) -> u16 {
        let mut serving = self.inner.serving.lock();
        let serving = serving.as_mut().expect("ports are opened while serving");
        // If the port is taken, the listener reports it.
        let Some((socket, port)) = bind_without_listening(serving.address, port) else { return port };
        serving.reservations.push(socket);
        port
    }

    async fn open_api_server(&self, index: u8, port: u16) -> Result<(), BootError> {
        let tls = self.api_server_tls(index)?;
        let address = self.inner.serving.lock().as_ref().expect("ports are opened while serving").address;
        let (listener, port) = listen(address, port).await?;
        if let Some(serving) = self.inner.serving.lock().as_mut() {
            serving.api_ports.insert(index, port);
        }
        let component =
            self.world().find(&Target::ApiServer(index).component()).expect("the server was started");
        let transport = self.inner.balancer.transport(index).expect("the server was started");
        // After a restart, this is the work of the server's container, which must not receive the gaps of clients.
        component.spawn(Gaps::detach(labkit_apiserver::edge::serve(
            self.world().clone(),
            transport,
            listener,
            tls,
            Some(Arc::new(self.inner.balancer.clone())),
        )));
        Ok(())
    }
}

/// Returns a socket that refuses connections, and its port. Only Linux lets a listener share this port.
fn bind_without_listening(address: IpAddr, port: u16) -> Option<(TcpSocket, u16)> {
    if !cfg!(target_os = "linux") {
        return None;
    }
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }.ok()?;
    socket.set_reuseaddr(true).ok()?;
    socket.bind(SocketAddr::new(address, port)).ok()?;
    let port = socket.local_addr().ok()?.port();
    Some((socket, port))
}

async fn listen(address: IpAddr, port: u16) -> Result<(TcpListener, u16), BootError> {
    let failed = |error| BootError::Listen { port, error };
    let listener = TcpListener::bind(SocketAddr::new(address, port)).await.map_err(failed)?;
    let port = listener.local_addr().map_err(failed)?.port();
    Ok((listener, port))
}
