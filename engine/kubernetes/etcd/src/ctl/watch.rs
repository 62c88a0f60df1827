//! `watch`: prints the changes of keys. It runs until it is stopped, so [`super::run`] does not support it.

use std::collections::BTreeMap;

use futures::StreamExt;
use futures::future::BoxFuture;
use labkit_flags::{Flag, Kind};
use serde_json::{Value, json};
use tokio::sync::mpsc;

use super::args::{Args, Format, without_flags};
use super::connection::{Connection, Responses};
use super::output::{CtlOutput, Failure};
use super::{COMMANDS, kv, print};
use crate::api::{Event, EventKind, WatchRequest, WatchResponse};
use crate::client::Client;

pub(super) const FLAGS: &[Flag] =
    &[Flag::switch("prefix"), Flag::switch("prev-kv"), Flag::new("rev", Kind::Int)];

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
    stdout: mpsc::Sender<Vec<u8>>,
) -> BoxFuture<'a, CtlOutput> {
    Box::pin(async move {
        follow(client, hosts, args, stdout).await.map_or_else(Into::into, |()| CtlOutput::default())
    })
}

async fn follow(
    client: &Client,
    hosts: &BTreeMap<String, String>,
    args: &[&str],
    stdout: mpsc::Sender<Vec<u8>>,
) -> Result<(), Failure> {
    let (_, args) = Args::parse(COMMANDS, args)?;
    let client = Connection::Simulated(args.client(client, hosts)?);
    let mut watch = Watch::begin(&client, &args).await?;
    loop {
        if stdout.send(watch.changes().await?).await.is_err() {
            return Ok(());
        }
    }
}

/// A running `watch` command.
pub(super) struct Watch {
    responses: Responses,
    format: Format,
}

impl Watch {
    pub async fn begin(client: &Connection, args: &Args) -> Result<Watch, Failure> {
        let format = args.format(&[Format::Simple, Format::Fields, Format::Json])?;
        let (key, range_end) = kv::keys(args, "bad number of arguments")?;
        let (start_revision, prev_kv) = (args.number("rev"), args.is_set("prev-kv"));
        let request = WatchRequest { key, range_end, start_revision, prev_kv, ..WatchRequest::default() };
        Ok(Watch { responses: client.watch(request).await?, format })
    }

    /// Waits for the next changes, and returns their output.
    pub async fn changes(&mut self) -> Result<Vec<u8>, Failure> {
        let canceled =
            |stderr: String| Failure { code: 5, stderr, ..Failure::new("watch is canceled by the server") };
        while let Some(response) = self.responses.next().await {
            let response = response.map_err(|error| canceled(format!("watch was canceled ({error})\n")))?;
            if response.compact_revision > 0 {
                return Err(canceled(format!("watch was canceled ({COMPACTED})\n")));
            }
            if !response.events.is_empty() {
                return Ok(output(&response, self.format));
            }
        }
        Err(canceled(String::new()))
    }
}

fn output(response: &WatchResponse, format: Format) -> Vec<u8> {
    let kind = |event: &Event| if event.kind == EventKind::Put { "PUT" } else { "DELETE" };
    let mut out = Vec::new();
    match format {
        Format::Json => {
            let events: Vec<Value> = response.events.iter().map(event_json).collect();
            let header = print::header(&response.header);
            let object = json!({"Header": header, "Events": events, "CompactRevision": 0, "Canceled": false, "Created": false});
            print::line(&mut out, object.to_string());
        }
        Format::Fields => {
            print::header_fields(&mut out, &response.header);
            for event in &response.events {
                print::field(&mut out, "Type", kind(event));
                event.prev_kv.iter().for_each(|kv| print::key_value_fields(&mut out, "Prev", kv));
                print::key_value_fields(&mut out, "", &event.kv);
            }
        }
        Format::Simple | Format::Table => {
            for event in &response.events {
                print::line(&mut out, kind(event));
                event.prev_kv.iter().chain([&event.kv]).for_each(|kv| print::simple(&mut out, kv, false));
            }
        }
    }
    out
}

fn event_json(event: &Event) -> Value {
    print::object([
        ("type", u8::from(event.kind == EventKind::Delete).into()),
        ("kv", print::key_value(&event.kv)),
        ("prev_kv", event.prev_kv.as_ref().map(print::key_value).into()),
    ])
}
