//! Creates a data directory from a backup, or converts one that the real `etcdctl snapshot restore` (or `etcdutl`)
//! created. The log of such a directory contains the members, its bbolt file the store. The original files are kept, so
//! that etcd can still be started with them.
//!
//! The new files are written to `taking-over/member`. Then `member` is renamed to `member.etcd`, and
//! `taking-over/member` to `member`. A member that is killed in between continues with this at its next start.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::Deserialize;

use super::backup::{self, Message};
use crate::entry::Node;
use crate::ids;
use crate::mvcc::store::Dump;
use crate::wal::directory::Directory;
use crate::wal::{Disk, Identity, WalError};

const MEMBER: &str = "member";
const KEPT: &str = "member.etcd";
const NEW: &str = "taking-over";
const STORE: &str = "member/snap/db";
const LOG: &str = "member/wal";

/// Reason why a restored directory cannot be converted.
#[derive(Debug, thiserror::Error)]
pub enum RestoredError {
    #[error("{}: {what}", file.display())]
    Unreadable { file: PathBuf, what: String },
    /// etcd has run on the directory, so the log contains more than the members.
    #[error("{} was written by etcd itself, and labkit cannot read its log format", .0.display())]
    WrittenByEtcd(PathBuf),
    #[error(transparent)]
    Wal(#[from] WalError),
}

fn unreadable(file: &Path, what: impl ToString) -> RestoredError {
    RestoredError::Unreadable { file: file.to_owned(), what: what.to_string() }
}

/// A member of a new cluster, with the values of etcd's flags.
pub(crate) struct Founder<'a> {
    pub name: &'a str,
    /// URLs, separated by commas.
    pub peer_urls: &'a str,
    /// Pairs `NAME=URL` of all members, separated by commas.
    pub cluster: &'a str,
    pub token: &'a str,
}

/// Creates the data directory of a member that starts with the store in `dump`.
pub(crate) async fn create(root: &Path, founder: &Founder<'_>, dump: &Dump) -> Result<(), String> {
    let Founder { name, peer_urls, cluster, token } = *founder;
    let mut urls: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for pair in cluster.split(',') {
        let member = pair.split_once('=').filter(|(_, url)| url.contains("://"));
        let (member, url) = member.ok_or_else(|| format!("--initial-cluster has {pair:?}, want NAME=URL"))?;
        urls.entry(member).or_default().push(url.to_owned());
    }
    let own = urls.get(name);
    let own =
        own.ok_or_else(|| format!("couldn't find local name {name:?} in the initial cluster configuration"))?;
    let advertised: Vec<String> = peer_urls.split(',').map(str::to_owned).collect();
    let resolved = |urls: &[String]| ids::urls_text(urls).replace("localhost", "127.0.0.1");
    if resolved(own) != resolved(&advertised) {
        let own = own.join(",");
        return Err(format!(
            "--initial-cluster has {name}={own} but missing from --initial-advertise-peer-urls={peer_urls}"
        ));
    }
    let member_id = ids::member_id(own, token, None);
    let members: BTreeMap<u64, Node> = urls
        .into_iter()
        .map(|(name, peer_urls)| {
            (ids::member_id(&peer_urls, token, None), Node { name: name.to_owned(), peer_urls })
        })
        .collect();
    let identity = Identity { member_id, cluster_id: ids::cluster_id(members.keys().copied()) };
    let disk = Disk::Directory(Directory::open(root).map_err(|error| error.to_string())?);
    super::create_member(disk, identity, &members, dump).await.map_err(|error| error.to_string())
}

/// Converts the directory if `etcdctl snapshot restore` created it, and returns the path of the original files.
/// `lease_ttl_min` is the minimum TTL of later leases, in seconds.
pub(crate) async fn convert(root: &Path, lease_ttl_min: i64) -> Result<Option<PathBuf>, RestoredError> {
    let (member, kept, new) = (root.join(MEMBER), root.join(KEPT), root.join(NEW));
    let store = root.join(STORE);
    if !member.exists() && kept.exists() && new.join(MEMBER).exists() {
        replace(root).map_err(|error| unreadable(&member, error))?;
        return Ok(Some(kept));
    }
    if !store.exists() {
        return Ok(None);
    }
    // A running etcd holds a lock on this file.
    let locked = File::open(&store).and_then(|file| Ok(file.try_lock().map(|()| file)?));
    let _locked = locked.map_err(|error| io_error("lock", &store, error))?;
    let origin = RestoredMembership::read(&root.join(LOG))?;
    let pages = fs::read(&store).map_err(|error| io_error("read", &store, error))?;
    let dump = backup::read_pages(&pages, lease_ttl_min).map_err(|what| unreadable(&store, what))?;
    if new.exists() {
        fs::remove_dir_all(&new).map_err(|error| io_error("remove", &new, error))?;
    }
    let disk = Disk::Directory(Directory::open(&new)?);
    super::create_member(disk, origin.identity, &origin.members, &dump).await?;
    fs::rename(&member, &kept)
        .and_then(|()| replace(root))
        .map_err(|error| io_error("rename", &member, error))?;
    Ok(Some(kept))
}

/// Moves the new files to the path of the old ones.
fn replace(root: &Path) -> io::Result<()> {
    fs::rename(root.join(NEW).join(MEMBER), root.join(MEMBER))?;
    File::open(root)?.sync_all()?;
    fs::remove_dir(root.join(NEW))
}

fn io_error(attempt: &'static str, file: &Path, error: io::Error) -> RestoredError {
    WalError::Io { attempt, file: file.display().to_string(), error: Arc::new(error) }.into()
}

/// Identity and members from the log of a restored directory.
#[derive(Debug, PartialEq, Eq)]
struct RestoredMembership {
    identity: Identity,
    members: BTreeMap<u64, Node>,
}

/// A member in etcd's log.
#[derive(Deserialize)]
struct Member {
    id: u64,
    #[serde(default)]
    name: String,
    #[serde(rename = "peerURLs")]
    peer_urls: Vec<String>,
}

/// Types of records in etcd's log.
const METADATA: i64 = 1;
const ENTRY: i64 = 2;
const CHECKSUM: i64 = 4;
/// Type of an entry that changes the membership.
const CONF_CHANGE: i64 = 1;
/// Type of a membership change that adds a member.
const ADD_NODE: i64 = 0;

impl RestoredMembership {
    fn read(folder: &Path) -> Result<RestoredMembership, RestoredError> {
        let files = fs::read_dir(folder).and_then(|entries| {
            entries.map(|entry| entry.map(|entry| entry.path())).collect::<io::Result<Vec<_>>>()
        });
        let mut files = files.map_err(|error| io_error("read", folder, error))?;
        files.retain(|file| file.extension().is_some_and(|extension| extension == "wal"));
        let [file] = files.as_slice() else {
            return Err(if files.is_empty() {
                unreadable(folder, "there is no log")
            } else {
                RestoredError::WrittenByEtcd(folder.to_owned())
            });
        };
        let bytes = fs::read(file).map_err(|error| io_error("read", file, error))?;
        match RestoredMembership::of(&bytes) {
            Ok(Some(origin)) => Ok(origin),
            Ok(None) => Err(RestoredError::WrittenByEtcd(folder.to_owned())),
            Err(what) => Err(unreadable(file, what)),
        }
    }

    /// Returns `None` for a log that contains more than the members.
    fn of(log: &[u8]) -> Result<Option<RestoredMembership>, &'static str> {
        let (mut identity, mut members) = (None, BTreeMap::new());
        for record in records(log)? {
            let data = record.bytes(3);
            match record.number(1) {
                METADATA => {
                    let metadata = Message::of(&data).ok_or(UNREADABLE)?;
                    let id = |field| metadata.number(field).cast_unsigned();
                    identity = Some(Identity { member_id: id(1), cluster_id: id(2) });
                }
                ENTRY => {
                    let entry = Message::of(&data).ok_or(UNREADABLE)?;
                    if entry.number(1) != CONF_CHANGE {
                        return Ok(None);
                    }
                    let change = entry.bytes(4);
                    let change = Message::of(&change).ok_or(UNREADABLE)?;
                    if change.number(2) != ADD_NODE {
                        return Ok(None);
                    }
                    let member: Member = serde_json::from_slice(&change.bytes(4)).map_err(|_| UNREADABLE)?;
                    members.insert(member.id, Node { name: member.name, peer_urls: member.peer_urls });
                }
                _ => {}
            }
        }
        let identity = identity.ok_or("the log does not contain its member's id")?;
        if members.contains_key(&identity.member_id) {
            Ok(Some(RestoredMembership { identity, members }))
        } else {
            Err("the log does not contain its own member")
        }
    }
}

const UNREADABLE: &str = "a record of the log cannot be read";

/// Reads the records of etcd's log. Each one is `length u64 | message | padding`, and zeros follow the last one. The
/// upper byte of the length contains the number of padding bytes. Each checksum continues from that of the previous
/// record.
fn records(log: &[u8]) -> Result<Vec<Message<'_>>, &'static str> {
    let (mut records, mut rest, mut checksum) = (Vec::new(), log, 0);
    while let Some((head, after)) = rest.split_first_chunk::<8>() {
        let head = u64::from_le_bytes(*head);
        if head == 0 {
            break;
        }
        let length = usize::try_from(head & !(0xff << 56)).map_err(|_| UNREADABLE)?;
        let padding = if head >> 63 == 1 { (head >> 56 & 7) as usize } else { 0 };
        let (message, after) = after.split_at_checked(length).ok_or(UNREADABLE)?;
        let record = Message::of(message).ok_or(UNREADABLE)?;
        if record.number(1) == CHECKSUM {
            checksum = u32::try_from(record.number(2)).map_err(|_| UNREADABLE)?;
        } else {
            checksum = crc32c::crc32c_append(checksum, &record.bytes(3));
            if i64::from(checksum) != record.number(2) {
                return Err("the log's checksums do not match");
            }
        }
        records.push(record);
        rest = after.get(padding..).ok_or(UNREADABLE)?;
    }
    Ok(records)
}
