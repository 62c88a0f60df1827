//! Certificate authorities and the certificates that they issue. Names, key usages and validity periods are those of
//! kubeadm: 10 years for a CA and 1 year for a leaf, both starting 5 minutes in the past.

use std::net::IpAddr;
use std::sync::Arc;

use jiff::Timestamp;
use labkit_sim::{Difference, Rng, World};
use parking_lot::Mutex;
use rand::RngCore;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer,
    KeyUsagePurpose, SanType, SerialNumber,
};
use time::{Duration, OffsetDateTime};

use crate::asn1;
use crate::certificate::{Certificate, Usage};
use crate::key::Key;
use crate::request::SigningRequest;
use crate::usages::add_usage;

const AUTHORITY_DAYS: i64 = 3650;
const LEAF_DAYS: i64 = 365;
const BACKDATED_MINUTES: i64 = 5;
/// Maximum number of organizations in a [`LeafSpec`], which is what the certificate library supports.
const ORGANIZATIONS_MAX: usize = 2;

/// A certificate authority. Clones share its random stream.
#[derive(Debug, Clone)]
pub struct Authority {
    world: World,
    params: CertificateParams,
    key: Key,
    cert_pem: String,
    cert_der: Vec<u8>,
    rng: Arc<Mutex<Rng>>,
    /// The date of issue of its certificates. `None` means the current date.
    issue_date: Option<Timestamp>,
}

/// The contents of a leaf certificate.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LeafSpec {
    /// User name, for clients.
    pub common_name: String,
    /// Groups of the user, for clients.
    pub organizations: Vec<String>,
    /// DNS names and IP addresses, for servers.
    pub names: Vec<String>,
    pub usage: Usage,
    /// Start and end of the validity period. `None` means one year from now.
    pub validity: Option<(Timestamp, Timestamp)>,
}

impl LeafSpec {
    pub fn new(common_name: &str) -> LeafSpec {
        LeafSpec { common_name: common_name.to_owned(), ..LeafSpec::default() }
    }

    /// Returns the contents of an existing certificate, for its renewal.
    pub fn of(certificate: &Certificate) -> LeafSpec {
        LeafSpec {
            common_name: certificate.common_name.clone(),
            organizations: certificate.organizations.clone(),
            names: certificate.names(),
            usage: certificate.usage,
            validity: None,
        }
    }
}

/// A certificate and its private key.
#[derive(Debug, Clone)]
pub struct Leaf {
    pub cert_pem: String,
    pub key_pem: String,
    pub(crate) cert_der: Vec<u8>,
    pub(crate) key_der: Vec<u8>,
}

impl Authority {
    /// Creates a self-signed CA. The same secret seed and `common_name` give the same key.
    pub fn new(world: &World, common_name: &str) -> Authority {
        Authority::create(world, common_name, world.secret().stream(&format!("pki/{common_name}")), None)
    }

    /// Like [`Authority::new`], for a cluster that boots. The CA and its certificates are dated at the start of the
    /// world, which is the same in a replay.
    pub fn at_boot(world: &World, common_name: &str) -> Authority {
        let issue_date = world.edition().has(Difference::RepeatableKeys).then(|| world.clock().start_date());
        Authority::create(
            world,
            common_name,
            world.secret().stream(&format!("pki/{common_name}")),
            issue_date,
        )
    }

    /// Creates a CA with the name of an existing one and another key.
    pub fn replacement(world: &World, common_name: &str) -> Authority {
        let series = format!("pki/{common_name}/replacement");
        if let Some((rng, issue_date)) = draw_repeatably(world, &series) {
            return Authority::create(world, common_name, rng, Some(issue_date));
        }
        let now = world.clock().now().as_nanosecond();
        Authority::create(world, common_name, world.secret().stream(&format!("{series}/{now}")), None)
    }

    fn create(world: &World, common_name: &str, mut rng: Rng, issue_date: Option<Timestamp>) -> Authority {
        let key = Key::generate(&mut rng);
        let mut params = params(issue_date.unwrap_or_else(|| world.clock().now()), &mut rng, AUTHORITY_DAYS);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages =
            vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::DigitalSignature, KeyUsagePurpose::CrlSign];
        params.distinguished_name = subject(common_name, &[]);
        let certificate = params.self_signed(&key).expect("the parameters are complete");
        let (cert_pem, cert_der) = (certificate.pem(), certificate.der().to_vec());
        Authority {
            world: world.clone(),
            params,
            key,
            cert_pem,
            cert_der,
            rng: Arc::new(Mutex::new(rng)),
            issue_date,
        }
    }

    /// Returns the CA of these files, such as `ca.crt` and `ca.key`.
    pub fn load(world: &World, cert_pem: &str, key_pem: &str) -> Result<Authority, String> {
        let certificate = Certificate::parse(cert_pem)?;
        let key = Key::parse(key_pem)?;
        let now = world.clock().now().as_nanosecond();
        let mut rng = world.secret().stream(&format!("pki/{}/{now}", certificate.common_name));
        let mut params = params(world.clock().now(), &mut rng, AUTHORITY_DAYS);
        params.distinguished_name = subject(&certificate.common_name, &certificate.organizations);
        if !certificate.has_key(&key) {
            return Err("x509: provided PrivateKey doesn't match parent's PublicKey".to_owned());
        }
        let cert_der = certificate.der().to_vec();
        let (cert_pem, rng) = (cert_pem.to_owned(), Arc::new(Mutex::new(rng)));
        Ok(Authority { world: world.clone(), params, key, cert_pem, cert_der, rng, issue_date: None })
    }

    /// Returns this CA for the next certificate of a subject. A replay gets the same key, serial number and date, so
    /// use it for every certificate that a recorded step causes, and for no other.
    pub fn repeatable(&self, subject: &str) -> Authority {
        let Some((rng, issue_date)) = draw_repeatably(&self.world, &format!("pki/leaf/{subject}")) else {
            return self.clone();
        };
        Authority { rng: Arc::new(Mutex::new(rng)), issue_date: Some(issue_date), ..self.clone() }
    }

    /// Returns the date from which the validity of a new certificate is counted.
    pub fn issue_date(&self) -> Timestamp {
        self.issue_date.unwrap_or_else(|| self.world.clock().now())
    }

    pub fn cert_pem(&self) -> &str {
        &self.cert_pem
    }

    pub fn key_pem(&self) -> String {
        self.key.pem()
    }

    pub(crate) fn cert_der(&self) -> &[u8] {
        &self.cert_der
    }

    /// Issues a certificate for an external key, as PEM, with the subject and the alternative names of the request.
    /// `usages` are those of a CertificateSigningRequest, such as `client auth`.
    pub fn sign(
        &self,
        request: &SigningRequest,
        usages: &[String],
        not_after: Timestamp,
    ) -> Result<String, String> {
        let mut rng = self.rng.lock();
        let mut params = params(self.issue_date(), &mut rng, LEAF_DAYS);
        params.not_after = date(not_after);
        params.is_ca = IsCa::ExplicitNoCa;
        params.subject_alt_names = request.names.clone();
        for usage in usages {
            add_usage(&mut params, usage)?;
        }
        let issuer = Issuer::from_params(&self.params, &self.key);
        let certificate = params
            .signed_by(&request.key, &issuer)
            .and_then(|certificate| {
                let subject = asn1::name(&request.subject);
                asn1::with_fields(certificate.der(), &[(asn1::CERTIFICATE_SUBJECT, &subject)], &self.key)
            })
            .map_err(|error| error.to_string())?;
        Ok(asn1::pem("CERTIFICATE", &certificate))
    }

    /// Issues a certificate with a new key.
    ///
    /// Panics if a name is neither an IP address nor ASCII, or if there are more than two organizations.
    pub fn issue(&self, spec: &LeafSpec) -> Leaf {
        let key = Key::generate(&mut self.rng.lock());
        self.certify(spec, &key)
    }

    /// Issues a certificate for an existing key. Panics like [`Authority::issue`].
    pub fn certify(&self, spec: &LeafSpec, key: &Key) -> Leaf {
        let mut rng = self.rng.lock();
        let mut params = params(self.issue_date(), &mut rng, LEAF_DAYS);
        assert!(
            spec.organizations.len() <= ORGANIZATIONS_MAX,
            "a certificate here carries at most two organizations"
        );
        if let Some((first, last)) = spec.validity {
            (params.not_before, params.not_after) = (date(first), date(last));
        }
        params.distinguished_name = subject(&spec.common_name, &spec.organizations);
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature, KeyUsagePurpose::KeyEncipherment];
        params.extended_key_usages = match spec.usage {
            Usage::Server => vec![ExtendedKeyUsagePurpose::ServerAuth],
            Usage::Client => vec![ExtendedKeyUsagePurpose::ClientAuth],
            Usage::Both => vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth],
        };
        params.subject_alt_names = spec.names.iter().map(|name| subject_name(name)).collect();
        let issuer = Issuer::from_params(&self.params, &self.key);
        let certificate = params.signed_by(key, &issuer).expect("the parameters are complete");
        Leaf {
            cert_pem: certificate.pem(),
            key_pem: key.pem(),
            cert_der: certificate.der().to_vec(),
            key_der: key.pkcs8_der(),
        }
    }
}

impl Leaf {
    /// Returns the certificate and key of these files.
    pub fn load(cert_pem: &str, key_pem: &str) -> Result<Leaf, String> {
        let (certificate, key) = (Certificate::parse(cert_pem)?, Key::parse(key_pem)?);
        if !certificate.has_key(&key) {
            return Err("tls: private key does not match public key".to_owned());
        }
        Ok(Leaf {
            cert_pem: cert_pem.to_owned(),
            key_pem: key_pem.to_owned(),
            cert_der: certificate.der().to_vec(),
            key_der: key.pkcs8_der(),
        })
    }
}

/// Returns the random stream and the date of the next certificate of a series, or `None` in an earlier edition.
fn draw_repeatably(world: &World, series: &str) -> Option<(Rng, Timestamp)> {
    if !world.edition().has(Difference::RepeatableKeys) {
        return None;
    }
    let number = world.draw(series).rng.next_u64();
    Some((world.secret().stream(&format!("{series}/{number}")), world.repeatable_date(number)))
}

fn subject(common_name: &str, organizations: &[String]) -> DistinguishedName {
    let mut subject = DistinguishedName::new();
    for (index, organization) in organizations.iter().enumerate() {
        // rcgen stores one value per type, so the second organization uses the same OID as a custom type.
        let kind =
            if index == 0 { DnType::OrganizationName } else { DnType::CustomDnType(vec![2, 5, 4, 10]) };
        subject.push(kind, organization.as_str());
    }
    subject.push(DnType::CommonName, common_name);
    subject
}

fn subject_name(name: &str) -> SanType {
    match name.parse::<IpAddr>() {
        Ok(address) => SanType::IpAddress(address),
        Err(_) => SanType::DnsName(name.try_into().expect("names of components are ASCII")),
    }
}

pub(crate) fn date(at: Timestamp) -> OffsetDateTime {
    OffsetDateTime::from_unix_timestamp(at.as_second())
        .expect("a lab's dates are within the range of certificates")
}

fn params(now: Timestamp, rng: &mut Rng, days: i64) -> CertificateParams {
    let mut params = CertificateParams::default();
    let now = date(now);
    params.not_before = now - Duration::minutes(BACKDATED_MINUTES);
    params.not_after = now + Duration::days(days);
    params.serial_number = Some(SerialNumber::from(rng.next_u64() >> 1));
    params
}

#[cfg(test)]
mod tests {
    use labkit_sim::{Pace, run};

    use super::*;

    fn issue(seed: u64) -> (String, String) {
        run(Pace::Virtual, seed, |world| async move {
            let authority = Authority::new(&world, "kubernetes");
            let spec = LeafSpec {
                common_name: "jane".to_owned(),
                organizations: vec!["dev".to_owned(), "ops".to_owned()],
                names: vec!["127.0.0.1".to_owned(), "localhost".to_owned()],
                ..LeafSpec::default()
            };
            let leaf = authority.issue(&spec);
            (authority.cert_pem().to_owned(), leaf.cert_pem)
        })
    }

    #[test]
    fn the_same_seed_gives_the_same_certificate() {
        assert_eq!(issue(1), issue(1));
        assert_ne!(issue(1), issue(2));
    }

    #[test]
    fn a_leaf_contains_its_user_and_groups() {
        let (_, pem) = issue(1);
        let (_, pem) = x509_parser::pem::parse_x509_pem(pem.as_bytes()).unwrap();
        let certificate = pem.parse_x509().unwrap();
        assert_eq!(certificate.subject().to_string(), "O=dev, O=ops, CN=jane");
        assert_eq!(certificate.issuer().to_string(), "CN=kubernetes");
        assert_eq!(certificate.validity().not_before.timestamp(), 1_767_225_600 - 300);
    }

    #[test]
    fn an_authority_from_files_issues_certificates() {
        run(Pace::Virtual, 1, |world| async move {
            let authority = Authority::new(&world, "kubernetes");
            let loaded = Authority::load(&world, authority.cert_pem(), &authority.key_pem()).unwrap();
            let leaf = loaded.issue(&LeafSpec::new("jane"));
            let roots = [Certificate::parse(authority.cert_pem()).unwrap()];
            let certificate = Certificate::parse(&leaf.cert_pem).unwrap();
            assert_eq!(certificate.verify_client(&roots, world.clock().now()), Ok(()));
            let other = Authority::load(&world, authority.cert_pem(), &leaf.key_pem);
            assert!(other.unwrap_err().contains("doesn't match"));
        });
    }
}
