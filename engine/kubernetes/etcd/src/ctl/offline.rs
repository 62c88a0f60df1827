//! Work on the files of a simulated node, without a connection: `snapshot status`, `snapshot restore`, and the data that
//! a member starts from. Counterpart: `etcdutl`.

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_flags::Flag;
use labkit_sim::World;

use super::args::{Args, Command};
use super::output::{CtlOutput, Failure};
use super::snapshot;
use crate::backend;
use crate::cluster::Etcd;
use crate::config::{EtcdConfig, lease_ttl_min};
use crate::mvcc::store::{Dump, Store};
use crate::restore::backup;

const COMMANDS: &[Command] = &[
    Command { words: &["snapshot", "status"], flags: &[] },
    Command {
        words: &["snapshot", "restore"],
        flags: &[
            Flag::switch("skip-hash-check"),
            Flag::switch("mark-compacted"),
            Flag::value("bump-revision"),
            Flag::value("data-dir"),
            Flag::value("name"),
            Flag::value("initial-cluster"),
            Flag::value("initial-cluster-token"),
            Flag::value("initial-advertise-peer-urls"),
        ],
    },
];

/// The amount by which the documentation of etcd raises the revision of a restored store.
const REVISION_BUMP: i64 = 1_000_000_000;

/// The result of a command that needs no connection.
#[derive(Debug)]
pub enum Offline {
    Output(CtlOutput),
    /// The caller creates this data directory. `database` is its file `member/snap/db`.
    Restore {
        directory: String,
        database: Vec<u8>,
    },
}

/// Runs `snapshot status` or `snapshot restore`. Returns `None` for other commands.
pub fn run_offline(args: &[&str], read: &dyn Fn(&str) -> Result<Vec<u8>, String>) -> Option<Offline> {
    let verb = args.windows(2).find(|pair| pair[0] == "snapshot")?[1];
    // Flags of the command may precede its words, so they go first.
    let at =
        args.iter().position(|word| *word == "snapshot").filter(|_| ["status", "restore"].contains(&verb))?;
    if args.iter().any(|word| ["-h", "--help"].contains(word)) || args[..at].iter().any(is_command) {
        return None;
    }
    let read = |file: &str| read(file).map_err(Failure::new);
    let run = || {
        let (_, args) = Args::parse(COMMANDS, &[&args[at..], &args[..at]].concat())?;
        if verb == "status" {
            return Ok(Offline::Output(CtlOutput::printed(snapshot::status(&args, read)?)));
        }
        let database = read(snapshot::file_to_restore(&args)?)?;
        let ttl_min = lease_ttl_min(&EtcdConfig::default());
        backup::read(&database, ttl_min, args.is_set("skip-hash-check")).map_err(Failure::new)?;
        let name = args.text("name").unwrap_or("default");
        let directory = args.text("data-dir").map_or_else(|| format!("{name}.etcd"), str::to_owned);
        Ok(Offline::Restore { directory, database })
    };
    Some(run().unwrap_or_else(|failure: Failure| Offline::Output(failure.into())))
}

fn is_command(word: &&str) -> bool {
    super::COMMANDS.iter().any(|command| command.words[0] == *word)
}

/// Returns the store of a running member as a snapshot file. It sends no request.
pub fn database_of(etcd: &Etcd, member: &str) -> Option<Bytes> {
    let member = etcd.cluster.running(etcd.cluster.peer(member).ok()?.id)?;
    let index = member.applied_index();
    Some(backend::snapshot(&member.locked().store, index))
}

/// Starts a new cluster from a snapshot file, or with an empty store.
pub async fn boot_from_database(
    world: &World,
    config: EtcdConfig,
    database: Option<&[u8]>,
) -> Result<Etcd, String> {
    let dump = database.map(|file| backup::read(file, lease_ttl_min(&config), true)).transpose()?;
    Ok(Etcd::boot_with(world, config, dump).await)
}

/// Replaces the disk of a stopped member with a snapshot file, or with an empty store. The revision rises far above
/// `after` and is compacted, so that all watchers list again. Returns that revision.
pub fn load_database<'a>(
    etcd: &'a Etcd,
    member: &'a str,
    database: Option<&'a [u8]>,
    after: i64,
) -> BoxFuture<'a, Result<i64, String>> {
    Box::pin(async move {
        let ttl_min = lease_ttl_min(&etcd.cluster.config);
        let old = match database {
            Some(file) => Store::restore(backup::read(file, ttl_min, true)?),
            None => Store::new(ttl_min),
        };
        let revision = old.revision().max(after).checked_add(REVISION_BUMP).filter(|sum| *sum < i64::MAX / 2);
        let revision = revision.ok_or("the revision of the snapshot is too large")?;
        let (leases, admin) = (old.leases.clone(), old.admin.clone());
        let bumped = Dump::from_copy(revision, old.compact_revision(), old.versions(), leases, admin);
        let mut store = Store::restore(bumped);
        store.compact(revision).map_err(|error| error.to_string())?;
        let peer = etcd.cluster.peer(member).map_err(|error| error.to_string())?;
        etcd.cluster.replace_disk(&peer, &store.dump()).await.map(|()| revision)
    })
}
