//! `watch`: prints the changes of keys. It runs until it is stopped, so [`super::run`] does not support it.

use std::collections::BTreeMap;

use futures::future::BoxFuture;
use tokio::sync::mpsc;

use super::args::{Args, Command, Flag, Format, without_flags};
use super::output::{CtlOutput, Failure};
use super::{kv, print};
use crate::api::{Event, EventKind, WatchRequest};
use crate::client::Client;

pub(super) const WATCH: &[Command] = &[Command {
    words: &["watch"],
    flags: &[Flag::switch("prefix"), Flag::switch("prev-kv"), Flag::value("rev")],
}];

const COMPACTED: &str = "etcdserver: mvcc: required revision has been compacted";

/// Whether a command line is `watch`.
pub fn is_watch(args: &[&str]) -> bool {
    without_flags(args).first() == Some(&"watch")
}

/// Sends the events to `stdout` until it is closed or the watch fails. `hosts` are further names of members.
pub fn watch<'a>(
    client: &'a Client,
    hosts: &'a BTreeMap<String, String>,
    args: &'a [&'a str],
    stdout: mpsc::Sender<String>,
) -> BoxFuture<'a, CtlOutput> {
    Box::pin(async move {
        follow(client, hosts, args, stdout).await.map_or_else(Into::into, |()| CtlOutput::default())
    })
}

async fn follow(
    client: &Client,
    hosts: &BTreeMap<String, String>,
    args: &[&str],
    stdout: mpsc::Sender<String>,
) -> Result<(), Failure> {
    let (_, args) = Args::parse(WATCH, args)?;
    args.format(&[Format::Simple])?;
    let (key, range_end) = kv::keys(&args, "bad number of arguments")?;
    let (start_revision, prev_kv) = (args.number("rev")?, args.is_set("prev-kv"));
    let request = WatchRequest { key, range_end, start_revision, prev_kv, ..WatchRequest::default() };
    let mut watcher = args.client(client, hosts)?.watch(request).await?;
    let canceled =
        |stderr: String| Failure { code: 5, stderr, ..Failure::new("watch is canceled by the server") };
    while let Some(response) = watcher.next().await {
        let response = response.map_err(|error| canceled(format!("watch was canceled ({error})\n")))?;
        if response.compact_revision > 0 {
            return Err(canceled(format!("watch was canceled ({COMPACTED})\n")));
        }
        if stdout.send(response.events.iter().map(text).collect()).await.is_err() {
            return Ok(());
        }
    }
    Err(canceled(String::new()))
}

fn text(event: &Event) -> String {
    let mut out = if event.kind == EventKind::Put { "PUT\n" } else { "DELETE\n" }.to_owned();
    event.prev_kv.iter().chain([&event.kv]).for_each(|kv| print::simple(&mut out, kv, false));
    out
}
