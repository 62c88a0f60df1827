//! The certificates of the control plane: kubeadm's files, and certificate checks without real TLS handshakes.
//!
//! - `list`: the certificates with kubeadm's names. `install`: writes them to new nodes. `phase`: writes missing ones.
//! - `renewal`: their expiry dates, and new ones. `credentials`: reads them for a component.
//! - `to_api_servers`, `to_etcd`, `to_kubelets`: the connections that they protect. `of_programs`: those of kubectl and etcdctl.
//! - `replacement`: wrong certificates, for faults.
//! - `edge`: TLS for clients outside of the lab. `rotation`: kubelets renew their own certificate.
//!
//! Components are connected by simulated links, which need no encryption. A client and a server verify each other's
//! certificates when the client connects. Errors have the same text as in Go's `crypto/tls`.

mod credentials;
#[cfg(feature = "edge")]
mod edge;
mod install;
pub(super) mod list;
mod of_programs;
mod phase;
mod renewal;
mod replacement;
mod rotation;
mod to_api_servers;
mod to_etcd;
mod to_kubelets;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use labkit_api::UserInfo;
use labkit_pki::{Certificate, VerifyError};
use parking_lot::Mutex;

use self::credentials::ClientIdentity;
pub(super) use self::credentials::{Credentials, ETCD_LISTENER};
#[cfg(feature = "edge")]
pub(crate) use self::edge::server_tls;
pub(super) use self::install::install;
pub(crate) use self::of_programs::{connect_to_etcd, user_of, verify_api_server};
pub(super) use self::phase::create_missing;
pub(super) use self::renewal::{Expiration, Renewal, expirations, renew, renewable};
pub(crate) use self::replacement::{
    AUTHORITIES_IN_USE, CLIENTS, SERVERS, SavedFile, expire, readers, restore, set_wrong_names,
    swap_authority,
};
pub(crate) use self::to_api_servers::{Caller, SecuredServers, unauthorized};
pub(super) use self::to_etcd::find_etcd;
pub(crate) use self::to_etcd::{EtcdHandshake, EtcdPeers};
pub(crate) use self::to_kubelets::authenticate as authenticate_at_kubelet;
use crate::cluster::Inner;
use crate::layout::node_of;
use crate::target::Target;

/// The certificates that the running components have read, and their connections.
#[derive(Debug, Default)]
pub(crate) struct Certificates(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    runs: u64,
    read: BTreeMap<Target, Arc<Credentials>>,
    /// Open connections, as pairs of the client's and the server's [`Credentials::run`].
    connected: BTreeSet<(u64, u64)>,
    /// Pairs of runs for which the server has already verified the issuer of the client's certificate.
    known: BTreeSet<(u64, u64)>,
}

impl Certificates {
    /// Reads the certificates of a component that starts. Its previous connections are closed.
    pub fn read(&self, inner: &Inner, target: &Target) -> Result<(), String> {
        let Some(launch) = inner.control_plane.launch(inner, target) else { return Ok(()) };
        let read = Credentials::read(inner, target, &launch);
        let mut state = self.0.lock();
        state.runs += 1;
        let run = state.runs;
        let (credentials, result) = match read {
            Ok(credentials) => (credentials, Ok(())),
            Err(why) => (Credentials::default(), Err(why)),
        };
        let before = state.read.insert(target.clone(), Arc::new(Credentials { run, ..credentials }));
        if let Some(Credentials { run: before, .. }) = before.as_deref() {
            let is_open = |(client, server): &(u64, u64)| client != before && server != before;
            state.connected.retain(is_open);
            state.known.retain(is_open);
        }
        result
    }

    /// Whether a component runs with the flags and files of these credentials.
    pub(super) fn has_read(&self, target: &Target, credentials: &Credentials) -> bool {
        self.of(target).is_some_and(|own| own.has_same_source(credentials))
    }

    /// Returns the user in a component's kubeconfig.
    pub fn user(&self, target: &Target) -> Option<UserInfo> {
        Some(user_in(&self.of(target)?.for_api_servers.as_ref()?.certificate))
    }

    fn of(&self, target: &Target) -> Option<Arc<Credentials>> {
        self.0.lock().read.get(target).cloned()
    }

    /// Returns the certificates of a component for a new connection. API servers and etcd read their files again when
    /// these change, and keep the previous certificates if the new files are invalid.
    fn current(&self, inner: &Inner, target: &Target) -> Option<Arc<Credentials>> {
        let known = self.of(target)?;
        let Some(reloaded) = known.reload(inner, target).map(Arc::new) else { return Some(known) };
        // The new certificates may not accept the holders of Leases.
        inner.world.sleep().wake();
        let mut state = self.0.lock();
        state.known.retain(|(client, server)| ![client, server].contains(&&known.run));
        state.read.insert(target.clone(), reloaded.clone());
        Some(reloaded)
    }

    /// Checks the server's certificate, unless the client is already connected.
    fn check_server(
        &self,
        client: &Credentials,
        identity: &ClientIdentity,
        server: &Credentials,
        host: &str,
        now: Timestamp,
    ) -> Result<(), String> {
        let connection = (client.run, server.run);
        if self.0.lock().connected.contains(&connection) {
            return Ok(());
        }
        let serving = server.serving.as_ref().ok_or("remote error: tls: internal error")?;
        let verified = serving.verify_server(host, &identity.server_authorities, now);
        verified.map_err(|error| format!("tls: failed to verify certificate: {error}"))
    }

    /// Marks a client as connected, so that the certificates are not checked again.
    fn connect(&self, client: &Credentials, server: &Credentials) {
        if client.run > 0 {
            self.0.lock().connected.insert((client.run, server.run));
        }
    }

    fn is_connected(&self, client: &Credentials, server: &Credentials) -> bool {
        self.0.lock().connected.contains(&(client.run, server.run))
    }

    /// Checks the client's certificate, as a server does for each request. The authority is checked once.
    fn check_client(
        &self,
        client: &Credentials,
        certificate: &Certificate,
        server: &Credentials,
        now: Timestamp,
    ) -> Result<(), VerifyError> {
        let connection = (client.run, server.run);
        if self.0.lock().known.contains(&connection) {
            return certificate.check_date(now);
        }
        certificate.verify_client(&server.client_authorities, now)?;
        if client.run > 0 {
            self.0.lock().known.insert(connection);
        }
        Ok(())
    }
}

fn user_in(certificate: &Certificate) -> UserInfo {
    let groups: Vec<&str> = certificate.organizations.iter().map(String::as_str).collect();
    UserInfo::new(&certificate.common_name, &groups)
}

/// Returns the text with which servers report a refused client certificate.
fn refusal(certificate: &Certificate, error: &VerifyError) -> String {
    format!("verifying certificate SN={}, SKID=, AKID= failed: {error}", certificate.serial)
}

/// Returns the address of a component's node.
fn address_of(inner: &Inner, target: &Target) -> Option<String> {
    let machine = inner.machines.get(&node_of(&inner.spec, target)?)?;
    Some(machine.config().internal_ip.to_string())
}
