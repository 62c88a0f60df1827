//! TLS between an API server and clients outside of the lab, with the certificates that its flags name.
//!
//! These clients use the host's clock, not the lab's. The certificate's validity period is therefore shifted by the
//! difference between the two clocks: after `labkit clock +366d`, kubectl sees an expired certificate.

use std::net::IpAddr;
use std::sync::{Arc, Weak};

use labkit_apiserver::edge::ServerTls;
use labkit_pki::{Authority, Certificate, Key, LeafSpec};
use labkit_sim::{Clock, SignedDuration};
use parking_lot::Mutex;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;

use super::super::launch::Launch;
use super::credentials::serving_pair;
use super::list::PKI;
use crate::cluster::Inner;
use crate::layout::node_of;
use crate::target::Target;

/// A certificate that is reissued whenever the difference between the clocks changes. The difference is counted in
/// whole minutes.
#[derive(Debug)]
struct DatedCertificate {
    clock: Clock,
    authority: Authority,
    spec: LeafSpec,
    validity: (jiff::Timestamp, jiff::Timestamp),
    key: Key,
    issued: Mutex<Option<(i64, Arc<CertifiedKey>)>>,
}

impl ResolvesServerCert for DatedCertificate {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let minutes_ahead = self.clock.ahead_of_host().as_mins();
        let mut issued = self.issued.lock();
        if let Some((_, certificate)) = issued.as_ref().filter(|(minutes, _)| *minutes == minutes_ahead) {
            return Some(certificate.clone());
        }
        let ahead = SignedDuration::from_mins(minutes_ahead);
        let validity = Some((self.validity.0 - ahead, self.validity.1 - ahead));
        let leaf = self.authority.certify(&LeafSpec { validity, ..self.spec.clone() }, &self.key);
        let certificate = leaf.certified_key();
        *issued = Some((minutes_ahead, certificate.clone()));
        Some(certificate)
    }
}

/// A certificate of another authority, whose dates cannot be changed.
#[derive(Debug)]
struct ForeignCertificate(Arc<CertifiedKey>);

impl ResolvesServerCert for ForeignCertificate {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.0.clone())
    }
}

/// The certificate in the files of an API server. It is loaded again when they change.
#[derive(Debug)]
struct CertificateFiles {
    cluster: Weak<Inner>,
    node: String,
    launch: Arc<Launch>,
    address: IpAddr,
    loaded: Mutex<(String, Arc<dyn ResolvesServerCert>)>,
}

impl ResolvesServerCert for CertificateFiles {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let inner = self.cluster.upgrade()?;
        let text = text_of(&self.launch, "tls-cert-file").unwrap_or_default();
        let mut loaded = self.loaded.lock();
        if text != loaded.0
            && let Ok(new) = load(&inner, (&self.node, &self.launch), self.address)
        {
            *loaded = new;
        }
        loaded.1.resolve(hello)
    }
}

/// Returns the TLS configuration of an API server that listens on `address` of this computer.
pub(crate) fn server_tls(
    inner: &Arc<Inner>,
    index: u8,
    address: IpAddr,
    more_client_authorities: &str,
) -> Result<ServerTls, String> {
    let target = Target::ApiServer(index);
    let found = node_of(&inner.spec, &target).zip(inner.control_plane.launch(inner, &target));
    let (node, launch) = found.ok_or("the server has no node")?;
    // TLS needs at least one CA. The server's own certificate has issued none, so it stands for an empty list.
    let authority = match text_of(&launch, "client-ca-file") {
        Some(authority) => authority,
        None => serving_pair(inner, &launch)?.cert_pem,
    };
    let loaded = Mutex::new(load(inner, (&node, &launch), address)?);
    let files = CertificateFiles { cluster: Arc::downgrade(inner), node, launch, address, loaded };
    ServerTls::with_resolver(Arc::new(files), &format!("{authority}\n{more_client_authorities}"))
}

fn text_of(launch: &Launch, flag: &str) -> Option<String> {
    launch.read(launch.flag(flag)?).ok()
}

/// Returns the text of the server's certificate, and its resolver.
fn load(
    inner: &Inner,
    (node, launch): (&str, &Launch),
    address: IpAddr,
) -> Result<(String, Arc<dyn ResolvesServerCert>), String> {
    let read = |name: &str| inner.machines[node].read_file(&format!("{PKI}/{name}"));
    let (authority, leaf) = (read("ca.crt").unwrap_or_default(), serving_pair(inner, launch)?);
    let certificate = Certificate::parse(&leaf.cert_pem)?;
    let signer = read("ca.key").and_then(|key| Authority::load(&inner.world, &authority, &key));
    let signer = signer.ok().filter(|_| {
        Certificate::parse(&authority).is_ok_and(|authority| certificate.is_signed_by(&authority))
    });
    let resolver: Arc<dyn ResolvesServerCert> = match signer {
        None => Arc::new(ForeignCertificate(leaf.certified_key())),
        Some(signer) => {
            let mut spec = LeafSpec::of(&certificate);
            // The address takes the place of 127.0.0.1.
            let loopback = IpAddr::from([127, 0, 0, 1]);
            if certificate.ip_addresses.contains(&loopback) && !certificate.ip_addresses.contains(&address) {
                spec.names.push(address.to_string());
            }
            Arc::new(DatedCertificate {
                clock: inner.world.clock().clone(),
                authority: signer,
                spec,
                validity: (certificate.not_before, certificate.not_after),
                key: Key::parse(&leaf.key_pem)?,
                issued: Mutex::default(),
            })
        }
    };
    Ok((text_of(launch, "tls-cert-file").unwrap_or_default(), resolver))
}
