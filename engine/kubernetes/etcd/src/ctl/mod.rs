//! etcdctl's commands with etcdctl's output, for an in-process [`Client`] or over gRPC. Counterpart of `etcdctl/ctlv3`.
//!
//! - [`args`]: flags and positional arguments.
//! - [`kv`], [`txn`], [`lease`], [`members`], [`admin`], [`snapshot`]: the commands.
//! - [`contend`]: `lock` and `elect`, which run until they are stopped. So does [`watch`](mod@watch).
//! - `connection`: the two kinds of clients. `remote`: endpoints and certificates for gRPC.
//! - `process`: etcdctl as a process of the computer (feature `grpc`).
//! - `offline`: snapshots and data directories in the files of a simulated node.
//! - [`output`]: a command's output, or the reason of its failure.
//! - [`print`]: output formats that several commands use.
//! - [`usage`]: the version, the usage, and errors in flags, which need no connection.

mod admin;
mod args;
mod connection;
mod contend;
mod kv;
mod lease;
mod members;
mod offline;
mod output;
mod print;
#[cfg(feature = "grpc")]
mod process;
#[cfg(feature = "grpc")]
mod remote;
mod snapshot;
mod txn;
mod usage;
mod watch;

use std::collections::BTreeMap;

use args::{Args, Command};
use futures::future::BoxFuture;
use labkit_flags::{Flag, Kind};
use labkit_sim::Disk;

use crate::client::Client;
use connection::Connection;
use output::Failure;

pub use contend::{Contender, is_lock_or_elect};
pub use offline::{Offline, boot_from_database, database_of, load_database, run_offline};
pub use output::CtlOutput;
#[cfg(feature = "grpc")]
pub use process::run_process;
pub use usage::run_unconnected;
pub use watch::{is_watch, watch};

/// Environment of a command.
#[derive(Debug, Clone, Default)]
pub struct Terminal {
    /// Content of the command's standard input.
    pub input: Vec<u8>,
    /// Disk with the files that the command's arguments name.
    pub files: Disk,
    /// Maps host aliases that `--endpoints` may contain, such as `127.0.0.1`, to member names.
    pub hosts: BTreeMap<String, String>,
    /// The URLs that `member list` shows instead of those for clients outside the simulation, by member name.
    pub client_urls: BTreeMap<String, String>,
}

const COMMANDS: &[Command] = &[
    Command { words: &["put"], flags: kv::PUT_FLAGS },
    Command { words: &["get"], flags: kv::GET_FLAGS },
    Command { words: &["del"], flags: kv::DEL_FLAGS },
    Command { words: &["compaction"], flags: &[Flag::switch("physical")] },
    Command { words: &["member", "add"], flags: admin::ADD_FLAGS },
    Command { words: &["member", "remove"], flags: &[] },
    Command { words: &["member", "promote"], flags: &[] },
    Command { words: &["member", "update"], flags: admin::UPDATE_FLAGS },
    Command { words: &["move-leader"], flags: &[] },
    Command { words: &["alarm", "list"], flags: &[] },
    Command { words: &["alarm", "disarm"], flags: &[] },
    Command { words: &["defrag"], flags: &[Flag::switch("cluster")] },
    Command { words: &["endpoint", "hashkv"], flags: admin::HASHKV_FLAGS },
    Command { words: &["txn"], flags: txn::FLAGS },
    Command { words: &["snapshot", "save"], flags: &[] },
    Command { words: &["snapshot", "restore"], flags: snapshot::RESTORE_FLAGS },
    Command { words: &["snapshot", "status"], flags: &[] },
    Command { words: &["watch"], flags: watch::FLAGS },
    Command { words: &["lock"], flags: &[Flag::new("ttl", Kind::Int)] },
    Command { words: &["elect"], flags: &[Flag::switch("listen").letter('l')] },
    Command { words: &["lease", "grant"], flags: lease::GRANT_FLAGS },
    Command { words: &["lease", "revoke"], flags: &[] },
    Command { words: &["lease", "timetolive"], flags: &[Flag::switch("keys")] },
    Command { words: &["lease", "keep-alive"], flags: &[Flag::switch("once")] },
    Command { words: &["lease", "list"], flags: &[] },
    Command { words: &["endpoint", "status"], flags: &[Flag::switch("cluster")] },
    Command { words: &["endpoint", "health"], flags: &[Flag::switch("cluster")] },
    Command { words: &["member", "list"], flags: &[] },
];

/// Runs a command such as `["put", "foo", "bar"]` or `["get", "/registry", "--prefix", "--keys-only"]`. A leading
/// `etcdctl` is ignored.
pub fn run<'a>(client: &'a Client, args: &'a [&'a str]) -> BoxFuture<'a, CtlOutput> {
    Box::pin(async move { run_in_terminal(&Terminal::default(), client, args).await })
}

/// Runs a command that may read its standard input or use files.
pub fn run_in_terminal<'a>(
    terminal: &'a Terminal,
    client: &'a Client,
    args: &'a [&'a str],
) -> BoxFuture<'a, CtlOutput> {
    Box::pin(async move {
        run_simulated(terminal, client, args).await.map_or_else(Into::into, CtlOutput::printed)
    })
}

async fn run_simulated(terminal: &Terminal, client: &Client, args: &[&str]) -> Result<Vec<u8>, Failure> {
    let args = args.strip_prefix(&["etcdctl"]).unwrap_or(args);
    let (command, args) = Args::parse(COMMANDS, args)?;
    let client = args.client(client, &terminal.hosts)?;
    let files = &terminal.files;
    let text = match command.words {
        ["snapshot", "save"] => snapshot::save(&Connection::Simulated(client), &args, files).await,
        ["snapshot", "status"] => snapshot::status(&args, |file| snapshot::read(files, file)),
        ["snapshot", "restore"] => snapshot::restore(&client, &args, files).await,
        ["member", "list"] => {
            members::list(&Connection::Simulated(client), &args, &terminal.client_urls).await
        }
        _ => return dispatch(&Connection::Simulated(client), command, &args, &terminal.input).await,
    };
    text.map(String::into_bytes)
}

/// Runs a command that uses no files and ends by itself. `input` is the content of its standard input.
async fn dispatch(
    client: &Connection,
    command: &Command,
    args: &Args,
    input: &[u8],
) -> Result<Vec<u8>, Failure> {
    let text = match command.words {
        ["put"] => return kv::put(client, args, input).await,
        ["get"] => return kv::get(client, args).await,
        ["del"] => return kv::del(client, args).await,
        ["txn"] => return txn::txn(client, args, &String::from_utf8_lossy(input)).await,
        ["compaction"] => kv::compaction(client, args).await,
        ["lease", "grant"] => lease::grant(client, args).await,
        ["lease", "revoke"] => lease::revoke(client, args).await,
        ["lease", "timetolive"] => lease::time_to_live(client, args).await,
        ["lease", "keep-alive"] => lease::keep_alive(client, args).await,
        ["lease", "list"] => lease::list(client, args).await,
        ["endpoint", "status"] => members::status(client, args).await,
        ["endpoint", "health"] => members::health(client, args).await,
        ["member", "list"] => members::list(client, args, &BTreeMap::new()).await,
        ["member", "add"] => admin::member_add(client, args).await,
        ["member", "remove"] => admin::member_remove(client, args).await,
        ["member", "promote"] => admin::member_promote(client, args).await,
        ["member", "update"] => admin::member_update(client, args).await,
        ["move-leader"] => admin::move_leader(client, args).await,
        ["alarm", "list"] => admin::alarm_list(client, args).await,
        ["alarm", "disarm"] => admin::alarm_disarm(client, args).await,
        ["defrag"] => admin::defrag(client, args).await,
        ["endpoint", "hashkv"] => admin::hash_kv(client, args).await,
        words => {
            Err(Failure::unsupported(&format!("{} here, because it runs until it is stopped", words[0])))
        }
    };
    text.map(String::into_bytes)
}
