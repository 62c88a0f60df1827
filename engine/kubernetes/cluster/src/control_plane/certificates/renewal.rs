//! Reads the expiry dates of a node's certificates, and renews them. Counterpart: `phases/certs/renewal`.

use jiff::Timestamp;
use labkit_node::Machine;
use labkit_pki::{Authority, Certificate, Kubeconfig, LeafSpec};
use labkit_sim::World;

use super::list::{AUTHORITIES, CERTIFICATES, CertificateEntry, PKI, authority};

/// Maximum number of organizations in a subject. The library that writes certificates has this limit.
const ORGANIZATIONS_MAX: usize = 2;

/// When a certificate expires.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::control_plane) struct Expiration {
    pub name: &'static str,
    /// `None` if the file is missing.
    pub expires: Option<Timestamp>,
    /// Name of the issuing CA. `None` if the certificate is itself a CA.
    pub authority: Option<&'static str>,
    /// Whether the CA is external: its key is not on the node.
    pub is_external: bool,
}

/// Returns the certificates that can be renewed, with their descriptions.
pub(in crate::control_plane) fn renewable() -> impl Iterator<Item = (&'static str, &'static str)> {
    CERTIFICATES.iter().map(|entry| (entry.name, entry.description))
}

/// Returns the expiry dates of all certificates and of all CAs.
pub(in crate::control_plane) fn expirations(machine: &Machine) -> Result<[Vec<Expiration>; 2], String> {
    let certificates = CERTIFICATES.iter().map(|entry| {
        let certificate = read(machine, entry).transpose()?;
        Ok(Expiration {
            name: entry.name,
            expires: certificate.map(|certificate| certificate.not_after),
            authority: Some(entry.authority),
            is_external: is_external(machine, entry.authority),
        })
    });
    let authorities = AUTHORITIES.iter().map(|entry| {
        let certificate = read_pem(machine, entry.name, &format!("{PKI}/{}.crt", entry.file)).transpose()?;
        Ok(Expiration {
            name: entry.name,
            expires: certificate.map(|certificate| certificate.not_after),
            authority: None,
            is_external: is_external(machine, entry.name),
        })
    });
    Ok([certificates.collect::<Result<_, String>>()?, authorities.collect::<Result<_, String>>()?])
}

/// The result of renewing a certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::control_plane) enum Renewal {
    Renewed,
    Missing,
    /// This CA is external: its key is not on the node.
    External(&'static str),
}

/// Replaces a certificate and its key. The contents stay, and the new one is valid for a year.
pub(in crate::control_plane) fn renew(
    world: &World,
    machine: &Machine,
    name: &str,
) -> Result<Renewal, String> {
    let entry = CERTIFICATES.iter().find(|entry| entry.name == name);
    let entry = entry.ok_or_else(|| format!("{name} is not a valid certificate for this cluster"))?;
    let Some(old) = read(machine, entry) else { return Ok(Renewal::Missing) };
    let old = old?;
    let file = authority(entry.authority).file;
    if is_external(machine, entry.authority) {
        return Ok(Renewal::External(file));
    }
    if old.organizations.len() > ORGANIZATIONS_MAX {
        return Err(format!(
            "labkit cannot renew a certificate with more than {ORGANIZATIONS_MAX} organizations"
        ));
    }
    let authority = load_authority(world, machine, file)?;
    let leaf = authority.repeatable(&old.common_name).issue(&LeafSpec::of(&old));
    let path = entry.path();
    if entry.file.is_some() {
        machine.write_file(&path.replace(".crt", ".key"), &leaf.key_pem)?;
        machine.write_file(&path, &leaf.cert_pem)?;
    } else {
        let config = Kubeconfig::parse(&machine.read_file(&path)?)?;
        machine.write_file(&path, &config.with_credentials(authority.cert_pem(), &leaf))?;
    }
    Ok(Renewal::Renewed)
}

pub(super) fn load_authority(world: &World, machine: &Machine, file: &str) -> Result<Authority, String> {
    let [certificate, key] =
        ["crt", "key"].map(|ending| machine.read_file(&format!("{PKI}/{file}.{ending}")));
    Authority::load(world, &certificate?, &key?)
        .map_err(|why| format!("failure loading {file} certificate authority: {why}"))
}

/// Returns a certificate, or `None` if its file is missing.
fn read(machine: &Machine, entry: &CertificateEntry) -> Option<Result<Certificate, String>> {
    let path = entry.path();
    if entry.file.is_some() {
        return read_pem(machine, entry.name, &path);
    }
    let text = machine.read_file(&path).ok()?;
    let certificate = Kubeconfig::parse(&text).and_then(|config| Certificate::parse(&config.cert_pem));
    Some(certificate.map_err(|why| format!("failed to load kubeConfig file {path}: {why}")))
}

fn read_pem(machine: &Machine, name: &str, path: &str) -> Option<Result<Certificate, String>> {
    let text = machine.read_file(path).ok()?;
    Some(
        Certificate::parse(&text).map_err(|why| format!("failed to load existing certificate {name}: {why}")),
    )
}

fn is_external(machine: &Machine, name: &str) -> bool {
    machine.read_file(&format!("{PKI}/{}.key", authority(name).file)).is_err()
}
