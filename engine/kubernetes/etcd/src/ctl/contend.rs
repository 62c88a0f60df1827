//! `lock` and `elect`. Each contender creates a key with its own lease. The oldest key wins, and every other contender
//! waits until all older keys are deleted. These commands run until they are stopped, so [`super::run`] does not
//! support them. Counterpart of `client/v3/concurrency`.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::StreamExt;
use futures::future::BoxFuture;
use labkit_sim::Disk;

use super::args::{Args, Command, Format, without_flags};
use super::connection::Connection;
use super::output::{CtlOutput, Failure};
use super::{COMMANDS, print};
use crate::api::{
    Compare, DeleteRangeRequest, EventKind, KeyValue, PutRequest, RangeRequest, RequestOp, ResponseOp,
    SortOrder, SortTarget, TxnRequest, WatchRequest,
};
use crate::client::Client;
use crate::error::EtcdError;

/// TTL of a lock's lease in seconds, unless `--ttl` sets it.
const LOCK_TTL: i64 = 10;
/// TTL of a candidate's lease in seconds.
const ELECT_TTL: i64 = 60;

/// Whether a command line is `lock` or `elect`, which run until they are stopped.
pub fn is_lock_or_elect(args: &[&str]) -> bool {
    let args = args.strip_prefix(&["etcdctl"]).unwrap_or(args);
    matches!(without_flags(args).first().copied(), Some("lock" | "elect"))
}

/// A client that waits for a lock or an election, or has won it.
#[derive(Debug, Clone)]
pub struct Contender {
    client: Connection,
    prefix: String,
    key: String,
    lease: i64,
    ttl: i64,
    /// Revision at which the key was created.
    revision: i64,
    /// Whether no older key existed.
    pub is_first: bool,
}

impl Contender {
    /// Starts `lock NAME` or `elect NAME PROPOSAL` by creating the contender's key.
    pub fn start<'a>(client: &'a Client, args: &'a [&'a str]) -> BoxFuture<'a, Result<Contender, CtlOutput>> {
        let start = async move {
            let (command, args) = Args::parse(COMMANDS, args.strip_prefix(&["etcdctl"]).unwrap_or(args))?;
            if command.words == ["lock"] && args.positional.len() > 1 {
                return Err(Failure::bad_args("lock cannot run a command, because there is no shell"));
            }
            let client = Connection::Simulated(args.client(client, &BTreeMap::new())?);
            Contender::begin(client, command, &args).await
        };
        Box::pin(async move { start.await.map_err(CtlOutput::from) })
    }

    /// Like [`Contender::start`], for a caller that can run the command of `lock NAME COMMAND...`. Also returns the words
    /// of that command, if any.
    pub fn start_with_command<'a>(
        client: &'a Client,
        args: &'a [&'a str],
    ) -> BoxFuture<'a, Result<(Contender, Vec<String>), CtlOutput>> {
        Box::pin(async move {
            let (command, mut args) = Args::parse(COMMANDS, args)?;
            let client = Connection::Simulated(args.client(client, &BTreeMap::new())?);
            let contender = Contender::begin(client, command, &args).await?;
            let words = if command.words == ["lock"] { args.positional.split_off(1) } else { Vec::new() };
            Ok((contender, words))
        })
    }

    pub(super) async fn begin(
        client: Connection,
        command: &Command,
        args: &Args,
    ) -> Result<Contender, Failure> {
        args.format(&[Format::Simple])?;
        let (name, proposal, ttl) = match (command.words, args.positional.as_slice()) {
            (["lock"], [name, ..]) => (name, "", args.flags.int("ttl").unwrap_or(LOCK_TTL)),
            (["lock"], []) => {
                return Err(Failure::bad_args(
                    "lock takes a lock name argument and an optional command to execute",
                ));
            }
            (_, [name, proposal]) if !args.is_set("listen") => (name, proposal.as_str(), ELECT_TTL),
            (_, [_]) if !args.is_set("listen") => {
                return Err(Failure::bad_args("no proposal argument but -l not set"));
            }
            (_, [_, _]) => return Err(Failure::bad_args("proposal given but -l is set")),
            (_, [_]) => {
                return Err(Failure::bad_args(
                    "elect --listen is not supported: watch the keys under the name instead",
                ));
            }
            _ => {
                return Err(Failure::bad_args(
                    "elect takes one election name argument and an optional proposal argument",
                ));
            }
        };
        let lease = client.lease_grant(0, ttl).await?;
        let prefix = format!("{name}/");
        let key = format!("{prefix}{:x}", lease.id);
        let oldest = RangeRequest {
            limit: 1,
            sort_order: SortOrder::Ascend,
            sort_target: SortTarget::Create,
            ..RangeRequest::prefix(prefix.clone())
        };
        let put = PutRequest { lease: lease.id, ..PutRequest::new(key.clone(), proposal.to_owned()) };
        let entry = TxnRequest {
            compare: vec![Compare::create_revision(key.clone(), 0)],
            success: vec![RequestOp::Put(put), RequestOp::Range(oldest)],
            failure: Vec::new(),
        };
        let entry = client.txn(entry).await?;
        let is_first = match entry.responses.get(1) {
            Some(ResponseOp::Range(oldest)) => oldest.kvs.first().is_some_and(|kv| kv.key == key),
            _ => false,
        };
        let revision = entry.header.revision;
        Ok(Contender { client, prefix, key, lease: lease.id, ttl: lease.ttl, revision, is_first })
    }

    /// Waits until all older keys are deleted. Returns the output that etcdctl then prints: the key and its value.
    pub fn win(&self) -> BoxFuture<'_, CtlOutput> {
        Box::pin(async move {
            self.acquire().await.map_or_else(CtlOutput::from, |(own, _)| {
                let mut stdout = Vec::new();
                print::simple(&mut stdout, &own, false);
                CtlOutput::printed(stdout)
            })
        })
    }

    /// Waits until all older keys are deleted. Returns the contender's key and the current revision.
    pub(super) async fn acquire(&self) -> Result<(KeyValue, i64), Failure> {
        self.wait().await?;
        let found = self.client.range(RangeRequest::key(self.key.clone())).await?;
        let own = found.kvs.into_iter().next().ok_or_else(|| Failure::new("lock lost on init"))?;
        Ok((own, found.header.revision))
    }

    /// Deletes the contender's key. The lease expires later.
    #[cfg(feature = "grpc")]
    pub(super) async fn release(&self) -> Result<(), EtcdError> {
        self.client.delete_range(DeleteRangeRequest::key(self.key.clone())).await.map(drop)
    }

    async fn wait(&self) -> Result<(), EtcdError> {
        let before = RangeRequest {
            limit: 1,
            sort_order: SortOrder::Descend,
            sort_target: SortTarget::Create,
            max_create_revision: self.revision - 1,
            ..RangeRequest::prefix(self.prefix.clone())
        };
        loop {
            let found = self.client.range(before.clone()).await?;
            let Some(kv) = found.kvs.into_iter().next() else { return Ok(()) };
            let watch = WatchRequest { start_revision: found.header.revision, ..WatchRequest::key(kv.key) };
            let mut watcher = self.client.watch(watch).await?;
            while let Some(response) = watcher.next().await {
                if response?.events.iter().any(|event| event.kind == EventKind::Delete) {
                    break;
                }
            }
        }
    }

    /// Keeps the lease alive. Returns only if the lease has expired.
    pub fn keep_alive(self) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            let ttl = Duration::from_secs(u64::try_from(self.ttl).unwrap_or_default());
            let mut renewed_at = self.client.now();
            loop {
                tokio::time::sleep(ttl / 3).await;
                match self.client.lease_keep_alive(self.lease).await {
                    Ok(lease) if lease.ttl > 0 => renewed_at = self.client.now(),
                    Ok(_) => return,
                    Err(_) if self.client.now() > renewed_at + ttl => return,
                    Err(_) => {}
                }
            }
        })
    }

    /// Stores the contender's key in a file. The caller needs it for [`Contender::give_up`] after it has stopped the
    /// process.
    pub fn save_key(&self, files: &Disk, file: &str) {
        // If the disk is full, the key is not stored. The contender then loses its lock when the lease expires.
        let _ = files.replace(file, self.key.clone().into_bytes());
    }

    /// Gives up the lock or candidacy of a stopped process, as etcdctl does after an interrupt. The key is deleted
    /// immediately; the lease expires later.
    pub fn give_up<'a>(
        client: &'a Client,
        files: &'a Disk,
        file: &'a str,
    ) -> BoxFuture<'a, Result<(), EtcdError>> {
        Box::pin(async move {
            let key = files.read(file);
            files.remove(file);
            if !key.is_empty() {
                client.delete_range(DeleteRangeRequest::key(key)).await?;
            }
            Ok(())
        })
    }
}
