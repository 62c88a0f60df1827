//! Replaces certificates with wrong ones, for faults.

use jiff::SignedDuration;
use labkit_pki::{Authority, Certificate, Kubeconfig, LeafSpec};

use super::list::{AUTHORITIES, CERTIFICATES, PKI, authority};
use crate::cluster::Inner;
use crate::layout::control_plane_nodes;
use crate::target::Target;

/// Names of a machine that does not exist.
const WRONG_NAMES: [&str; 2] = ["wrong.example", "192.0.2.1"];

/// A file before it was replaced.
#[derive(Debug, Clone)]
pub(crate) struct SavedFile {
    node: String,
    path: String,
    text: String,
}

/// The certificates that a fault can replace, and the components that use them.
pub(crate) const AUTHORITIES_IN_USE: [&str; 2] = ["ca", "etcd-ca"];
pub(crate) const SERVERS: [&str; 3] = ["apiserver", "etcd-server", "etcd-peer"];
pub(crate) const CLIENTS: [&str; 4] =
    ["apiserver-etcd-client", "apiserver-kubelet-client", "controller-manager.conf", "scheduler.conf"];

/// How long ago an expired certificate began and ended.
const EXPIRED_AGO: [SignedDuration; 2] =
    [SignedDuration::from_hours(366 * 24), SignedDuration::from_hours(24)];

/// Replaces a CA with another one of the same name. Returns the previous files. If `name` is unknown, the error lists
/// the valid names.
pub(crate) fn swap_authority(inner: &Inner, name: &str) -> Result<Vec<SavedFile>, Vec<&'static str>> {
    let entry = AUTHORITIES.iter().find(|entry| entry.name == name && AUTHORITIES_IN_USE.contains(&name));
    let entry = entry.ok_or_else(|| AUTHORITIES_IN_USE.to_vec())?;
    let other = Authority::replacement(&inner.world, entry.common_name);
    let mut saved = Vec::new();
    for node in control_plane_nodes(&inner.spec) {
        saved.extend(replace(inner, &node, format!("{PKI}/{}.crt", entry.file), other.cert_pem()));
        saved.extend(replace(inner, &node, format!("{PKI}/{}.key", entry.file), &other.key_pem()));
    }
    Ok(saved)
}

/// Replaces a server's certificate with one for other host names. Returns the previous files. If `name` is unknown, the
/// error lists the valid names.
pub(crate) fn set_wrong_names(inner: &Inner, name: &str) -> Result<Vec<SavedFile>, Vec<&'static str>> {
    let names = WRONG_NAMES.map(str::to_owned).to_vec();
    reissue(inner, name, &SERVERS, &|present, _| LeafSpec { names: names.clone(), ..present })
}

/// Replaces a certificate with one that expired a day ago. Returns the same as [`set_wrong_names`].
pub(crate) fn expire(inner: &Inner, name: &str) -> Result<Vec<SavedFile>, Vec<&'static str>> {
    let known = [&SERVERS[..], &CLIENTS].concat();
    reissue(inner, name, &known, &|present, now| {
        let [began, ended] = EXPIRED_AGO.map(|ago| now - ago);
        LeafSpec { validity: Some((began, ended)), ..present }
    })
}

/// Issues one of the `known` certificates again on each node, with changed contents.
fn reissue(
    inner: &Inner,
    name: &str,
    known: &[&'static str],
    change: &dyn Fn(LeafSpec, jiff::Timestamp) -> LeafSpec,
) -> Result<Vec<SavedFile>, Vec<&'static str>> {
    let entry = CERTIFICATES.iter().find(|entry| entry.name == name && known.contains(&name));
    let entry = entry.ok_or_else(|| known.to_vec())?;
    let (ca, path) = (authority(entry.authority).file, entry.path());
    let mut saved = Vec::new();
    for node in control_plane_nodes(&inner.spec) {
        let read = |path: &str| inner.machines[&node].read_file(path);
        let [certificate, key] = ["crt", "key"].map(|ending| read(&format!("{PKI}/{ca}.{ending}")));
        let signer = certificate.and_then(|certificate| Authority::load(&inner.world, &certificate, &key?));
        let text = read(&path).unwrap_or_default();
        let config = entry.file.is_none().then(|| Kubeconfig::parse(&text).ok()).flatten();
        let present = Certificate::parse(config.as_ref().map_or(&text, |config| &config.cert_pem));
        // A node without these files cannot get a wrong certificate.
        let (Ok(signer), Ok(present)) = (signer, present) else { continue };
        let signer = signer.repeatable(&present.common_name);
        let leaf = signer.issue(&change(LeafSpec::of(&present), signer.issue_date()));
        match config {
            Some(config) => {
                let text = config.with_credentials(&config.authority_pem, &leaf);
                saved.extend(replace(inner, &node, path.clone(), &text));
            }
            None => {
                saved.extend(replace(inner, &node, path.replace(".crt", ".key"), &leaf.key_pem));
                saved.extend(replace(inner, &node, path.clone(), &leaf.cert_pem));
            }
        }
    }
    Ok(saved)
}

/// Writes the files back.
pub(crate) fn restore(inner: &Inner, files: &[SavedFile]) {
    for SavedFile { node, path, text } in files {
        // A full disk keeps the wrong file.
        let _ = inner.machines[node].write_file(path, text);
    }
}

/// Returns the components that read a certificate when they start.
pub(crate) fn readers(inner: &Inner, name: &str) -> Vec<Target> {
    let reads = |target: &&Target| match target {
        Target::Etcd(_) => name.starts_with("etcd"),
        Target::ApiServer(_) => name == "ca" || name.starts_with("apiserver"),
        Target::ControllerManager(_) => name == "controller-manager.conf",
        Target::Scheduler(_) => name == "scheduler.conf",
        _ => false,
    };
    inner.booted.iter().filter(reads).cloned().collect()
}

/// Replaces a file. Returns the previous one, if there was one.
fn replace(inner: &Inner, node: &str, path: String, text: &str) -> Option<SavedFile> {
    let machine = &inner.machines[node];
    let before = machine.read_file(&path).ok()?;
    machine.write_file(&path, text).ok()?;
    Some(SavedFile { node: node.to_owned(), path, text: before })
}
