//! Connections of API servers to etcd members. Both sides check the other's certificate when the API server connects.

use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use labkit_etcd::Handshake;
use labkit_sim::log_warning;

use super::address_of;
use super::credentials::{ClientIdentity, Credentials};
use crate::cluster::Inner;
use crate::layout::node_of;
use crate::target::Target;

/// Minimum time between two log lines about a failed connection, because the client keeps retrying.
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

    fn log(&self, inner: &Inner, member: &str, host: &str, why: &str) {
        let now = inner.world.clock().elapsed();
        let mut logged = self.logged.lock().expect("no panic happens under this lock");
        if logged.is_some_and(|at| now < at + LOG_PERIOD) {
            return;
        }
        *logged = Some(now);
        log_warning(|| {
            format!(
                "[core] grpc: addrConn.createTransport failed to connect to {{Addr: \"{host}:2379\", ServerName: \
                 \"{host}:2379\"}}. Err: connection error: desc = \"transport: authentication handshake failed: {why}\""
            )
        });
        if let Some(member) = inner.world.find(member) {
            let message = format!("rejected connection on client endpoint: {why}");
            drop(member.spawn(async move { log_warning(|| message) }));
        }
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
        if certificates.is_connected(&client, &server) {
            return Ok(());
        }
        let Some(identity) = &client.for_etcd else { return Ok(()) };
        let is_local = node_of(&inner.spec, &self.api_server) == node_of(&inner.spec, &target);
        let host = if is_local { Some("127.0.0.1".to_owned()) } else { address_of(&inner, &target) };
        let host = host.unwrap_or_default();
        let checked = check_both(&inner, (&client, identity), (member, &server), &host);
        match &checked {
            Ok(()) => certificates.connect(&client, &server),
            Err(why) => self.log(&inner, member, &host, why),
        }
        checked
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
    let date = clock.date_at(clock.elapsed());
    let date = date.saturating_add(clock.skew(member)).unwrap_or(date);
    let checked = certificates.check_client(client, &identity.certificate, server, date);
    checked.map_err(|error| error.alert().to_owned())
}
