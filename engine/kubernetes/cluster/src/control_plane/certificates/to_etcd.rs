//! Connections to etcd members, of API servers and of other members. Both sides check the other's certificate when they
//! connect.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::{Arc, Weak};
use std::time::Duration;

use jiff::Timestamp;
use labkit_etcd::{Handshake, PeerHandshake};
use labkit_sim::{ComponentState, log_warning};
use parking_lot::Mutex;

use super::super::endpoints::{Endpoint, refused};
use super::address_of;
use super::credentials::{ClientIdentity, Credentials};
use crate::cluster::Inner;
use crate::layout::{SystemComponent, node_of, target_of};
use crate::target::Target;

/// Minimum time between two log lines about a failed connection, because the client keeps retrying. Members wait as long
/// between two attempts.
const LOG_PERIOD: Duration = Duration::from_secs(5);

/// The certificates of an API server's connections to etcd.
#[derive(Debug)]
pub(crate) struct EtcdHandshake {
    cluster: Weak<Inner>,
    api_server: Target,
    logged: Mutex<Option<Duration>>,
}

impl EtcdHandshake {
    pub fn new(inner: &Arc<Inner>, api_server: Target) -> EtcdHandshake {
        EtcdHandshake { cluster: Arc::downgrade(inner), api_server, logged: Mutex::default() }
    }

    /// Logs a failed connection, unless it has just logged one. Returns whether it did.
    fn log(&self, inner: &Inner, address: &str, why: &str) -> bool {
        let now = inner.world.clock().elapsed();
        let mut logged = self.logged.lock();
        if logged.is_some_and(|at| now < at + LOG_PERIOD) {
            return false;
        }
        *logged = Some(now);
        log_warning(|| {
            format!(
                "[core] grpc: addrConn.createTransport failed to connect to {{Addr: \"{address}\", ServerName: \
                 \"{address}\"}}. Err: connection error: desc = \"transport: {why}\""
            )
        });
        true
    }
}

impl Handshake for EtcdHandshake {
    fn check(&self, member: &str) -> Result<(), String> {
        let Some(inner) = self.cluster.upgrade() else { return Ok(()) };
        let certificates = &inner.control_plane.certificates;
        let target = Target::Etcd(member.to_owned());
        let (Some(client), Some(server)) = (certificates.of(&self.api_server), certificates.of(&target))
        else {
            return Ok(());
        };
        let is_local = || node_of(&inner.spec, &self.api_server) == node_of(&inner.spec, &target);
        let process = inner.world.find(member);
        let is_down = process.as_ref().is_some_and(|own| own.state() == ComponentState::Killed);
        if certificates.is_connected(&client, &server) && !is_down {
            return Ok(());
        }
        let url = find_etcd(&inner, &self.api_server).map_err(|(address, why)| {
            self.log(&inner, &address, &why);
            why
        })?;
        let Some(url) = url else { return Ok(()) };
        if is_down {
            if is_local() {
                let to = SocketAddrV4::new(url.address().unwrap_or(Ipv4Addr::LOCALHOST), url.port);
                self.log(&inner, &url.to_string(), &format!("Error while dialing: {}", refused(to)));
            }
            // The link refuses the connection.
            return Ok(());
        }
        let client = certificates.current(&inner, &self.api_server).unwrap_or(client);
        let server = certificates.current(&inner, &target).unwrap_or(server);
        let host = if is_local() { url.host } else { address_of(&inner, &target).unwrap_or_default() };
        let checked = match &client.for_etcd {
            _ if !url.is_tls => Ok(()),
            Some(identity) => check_both(&inner, (&client, identity), (member, &server), &host),
            None => Err("remote error: tls: certificate required".to_owned()),
        };
        let Err(why) = &checked else {
            certificates.connect(&client, &server);
            return Ok(());
        };
        if self.log(
            &inner,
            &format!("{host}:{}", url.port),
            &format!("authentication handshake failed: {why}"),
        ) && let Some(process) = process
        {
            let message = format!("rejected connection on client endpoint: {why}");
            drop(process.spawn(async move { log_warning(|| message) }));
        }
        checked
    }
}

/// Returns the first URL of `--etcd-servers` on which a member is configured to listen, or `None` for a component without
/// that flag. Through it, the API server reaches all members. The error has an address, and the reason for its failure.
pub(in crate::control_plane) fn find_etcd(
    inner: &Inner,
    api_server: &Target,
) -> Result<Option<Endpoint>, (String, String)> {
    let (launch, from) = (inner.control_plane.launch(inner, api_server), node_of(&inner.spec, api_server));
    let Some((urls, from)) = launch.as_ref().and_then(|launch| launch.flag("etcd-servers")).zip(from) else {
        return Ok(None);
    };
    let mut failure = Default::default();
    for url in urls.split(',') {
        match dial_etcd(inner, &from, url) {
            Ok((endpoint, _)) => return Ok(Some(endpoint)),
            Err(why) => {
                failure = (url.trim_start_matches("https://").trim_start_matches("http://").to_owned(), why)
            }
        }
    }
    Err(failure)
}

/// Opens a connection from a node, up to the certificates. Returns the member that listens at the URL.
pub(super) fn dial_etcd(inner: &Inner, from: &str, url: &str) -> Result<(Endpoint, Target), String> {
    let dialing = |why: String| format!("Error while dialing: {why}");
    let endpoint = Endpoint::parse(url, None).map_err(|why| dialing(format!("dial tcp: {why}")))?;
    let (node, to) = endpoint.resolve(inner, from).map_err(dialing)?;
    let member = target_of(&inner.spec, &node, SystemComponent::Etcd).ok_or_else(|| dialing(refused(to)))?;
    // In a copy of a cluster, a member that is down has never read its flags.
    let Some(server) = inner.control_plane.certificates.of(&member) else { return Ok((endpoint, member)) };
    match server.listeners.iter().find(|listener| listener.accepts(to)) {
        None => Err(dialing(refused(to))),
        Some(listener) if listener.is_tls == endpoint.is_tls => Ok((endpoint, member)),
        Some(_) if endpoint.is_tls => {
            Err("authentication handshake failed: tls: first record does not look like a TLS handshake"
                .to_owned())
        }
        Some(_) => Err("error reading server preface: read: connection reset by peer".to_owned()),
    }
}

/// Checks the certificate of the member, and then that of the client. Each side has its own clock.
fn check_both(
    inner: &Inner,
    (client, identity): (&Credentials, &ClientIdentity),
    (member, server): (&str, &Credentials),
    host: &str,
) -> Result<(), String> {
    let (certificates, clock) = (&inner.control_plane.certificates, inner.world.clock());
    certificates.check_server(client, identity, server, host, clock.now())?;
    let checked = certificates.check_client(client, &identity.certificate, server, date_of(inner, member));
    checked.map_err(|error| error.alert().to_owned())
}

/// Returns the date on a member's own clock.
pub(super) fn date_of(inner: &Inner, member: &str) -> Timestamp {
    let clock = inner.world.clock();
    let date = clock.date_at(clock.elapsed());
    date.saturating_add(clock.skew(member)).unwrap_or(date)
}

/// The certificates of the connections between etcd members.
#[derive(Debug)]
pub(crate) struct EtcdPeers {
    cluster: Weak<Inner>,
    /// The time of the last failed attempt between two members.
    failed: Mutex<BTreeMap<(u64, u64), Duration>>,
}

impl EtcdPeers {
    pub fn new(inner: &Arc<Inner>) -> EtcdPeers {
        EtcdPeers { cluster: Arc::downgrade(inner), failed: Mutex::default() }
    }

    /// Connects two members, in both directions. A member that was added later has no node, and so no certificates.
    /// Returns `None` if there was nothing to do.
    fn connect(&self, inner: &Inner, names: [&str; 2]) -> Option<bool> {
        let certificates = &inner.control_plane.certificates;
        let [one, other] = names.map(|name| certificates.of(&Target::Etcd(name.to_owned())));
        let (one, other) = (one?, other?);
        if certificates.is_connected(&one, &other) {
            return None;
        }
        let [one, other] = names.map(|name| certificates.current(inner, &Target::Etcd(name.to_owned())));
        let (one, other) = (one?, other?);
        let (now, runs) = (inner.world.clock().elapsed(), (one.run.min(other.run), one.run.max(other.run)));
        let mut failed = self.failed.lock();
        failed.retain(|_, at| now < *at + LOG_PERIOD);
        if failed.contains_key(&runs) {
            return Some(false);
        }
        let sides = [(names[0], one.for_peers.as_ref()?), (names[1], other.for_peers.as_ref()?)];
        let accepted = [accepts(inner, sides[0], sides[1]), accepts(inner, sides[1], sides[0])];
        if accepted.contains(&false) {
            failed.insert(runs, now);
            return Some(false);
        }
        certificates.connect(&one, &other);
        certificates.connect(&other, &one);
        Some(true)
    }
}

impl PeerHandshake for EtcdPeers {
    fn succeeds(&self, from: &str, to: &str) -> bool {
        let Some(inner) = self.cluster.upgrade() else { return true };
        let connected = self.connect(&inner, [from, to]);
        if connected == Some(true) {
            // etcd also keeps connections between followers open, although they send no messages.
            let members = inner.booted.iter().filter(|target| matches!(target, Target::Etcd(_)));
            for member in members.map(Target::component).filter(|member| member != to) {
                self.connect(&inner, [to, &member]);
            }
        }
        connected != Some(false)
    }
}

/// Whether a member accepts the certificate of another one. It logs the reason for a rejection.
fn accepts(
    inner: &Inner,
    (name, own): (&str, &ClientIdentity),
    (peer, other): (&str, &ClientIdentity),
) -> bool {
    let host = address_of(inner, &Target::Etcd(peer.to_owned())).unwrap_or_default();
    let (authorities, now) = (&own.server_authorities, date_of(inner, name));
    let as_server = other.certificate.verify_server(&host, authorities, now);
    let Err(error) = as_server.and_then(|()| other.certificate.verify_client(authorities, now)) else {
        return true;
    };
    if let Some(member) = inner.world.find(name) {
        let message = format!(
            "rejected connection on peer endpoint from {host}: tls: failed to verify certificate: {error}"
        );
        drop(member.spawn(async move { log_warning(|| message) }));
    }
    false
}
