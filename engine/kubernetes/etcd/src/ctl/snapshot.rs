//! `snapshot save`, `status` and `restore` with the files of a simulated machine. Upstream restores the directory of
//! one member, on that member's machine. Here, one command restores all members, because a partly restored cluster
//! would have two different histories.

use labkit_flags::Flag;
use labkit_sim::Disk;
use serde_json::json;

use super::args::{Args, Format};
use super::connection::Connection;
use super::output::Failure;
use super::print;
use crate::client::Client;
use crate::config::lease_ttl_min;
use crate::restore::backup;

/// All flags but the first describe a data directory, which only etcdctl as a process creates.
pub(super) const RESTORE_FLAGS: &[Flag] = &[
    Flag::switch("skip-hash-check"),
    Flag::value("data-dir"),
    Flag::value("name"),
    Flag::value("initial-cluster"),
    Flag::value("initial-cluster-token"),
    Flag::value("initial-advertise-peer-urls"),
];

fn one_file<'a>(args: &'a Args, usage: &str) -> Result<&'a str, Failure> {
    match args.positional.as_slice() {
        [file] => Ok(file.as_str()),
        _ => Err(Failure::bad_args(usage)),
    }
}

pub(super) fn file_to_save(args: &Args) -> Result<&str, Failure> {
    args.format(&[Format::Simple])?;
    one_file(args, "snapshot save expects one argument")
}

pub(super) fn file_to_restore(args: &Args) -> Result<&str, Failure> {
    args.format(&[Format::Simple])?;
    one_file(args, "snapshot restore requires exactly one argument")
}

/// Exit code `ExitInterrupted`.
pub(super) fn interrupted(error: impl ToString) -> Failure {
    Failure { code: 5, ..Failure::new(error.to_string()) }
}

pub(super) fn read(files: &Disk, file: &str) -> Result<Vec<u8>, Failure> {
    if files.files(file).first().map(String::as_str) != Some(file) {
        return Err(Failure::new(format!("open {file}: no such file or directory")));
    }
    Ok(files.read(file))
}

pub(super) async fn save(client: &Connection, args: &Args, files: &Disk) -> Result<String, Failure> {
    let file = file_to_save(args)?;
    let snapshot = client.snapshot().await.map_err(interrupted)?;
    files.replace(file, snapshot.file.to_vec()).map_err(interrupted)?;
    Ok(format!("Snapshot saved at {file}\n"))
}

pub(super) fn status(
    args: &Args,
    read: impl FnOnce(&str) -> Result<Vec<u8>, Failure>,
) -> Result<String, Failure> {
    let format = args.format(&[Format::Simple, Format::Json, Format::Table])?;
    let content = read(one_file(args, "snapshot status requires exactly one argument")?)?;
    let backup::Summary { hash, revision, keys, bytes } = backup::summary(&content).map_err(Failure::new)?;
    let row = vec![format!("{hash:x}"), revision.to_string(), keys.to_string(), print::human_bytes(bytes)];
    Ok(match format {
        Format::Table => print::table(&["HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE"], &[row]),
        Format::Json => {
            format!("{}\n", json!({"hash": hash, "revision": revision, "totalKey": keys, "totalSize": bytes}))
        }
        Format::Simple | Format::Fields => format!("{}\n", row.join(", ")),
    })
}

pub(super) async fn restore(client: &Client, args: &Args, files: &Disk) -> Result<String, Failure> {
    if let Some(flag) = RESTORE_FLAGS[1..].iter().find(|flag| args.text(flag.name).is_some()) {
        return Err(Failure::unsupported(&format!("--{} on a simulated machine", flag.name)));
    }
    let content = read(files, file_to_restore(args)?)?;
    let cluster = client.cluster();
    let peers = cluster.peers();
    if let Some(peer) = peers.iter().find(|peer| cluster.running(peer.id).is_some()) {
        let message = format!("data-dir \"{}.etcd\" is in use: stop all members first", peer.name);
        return Err(Failure::new(message));
    }
    let (ttl_min, skip) = (lease_ttl_min(&cluster.config), args.is_set("skip-hash-check"));
    let dump = backup::read(&content, ttl_min, skip).map_err(Failure::new)?;
    for peer in &peers {
        cluster.replace_disk(peer, &dump).await.map_err(Failure::new)?;
    }
    Ok(String::new())
}
