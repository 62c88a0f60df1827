//! etcdctl as a process of the computer, with its standard streams, files, environment and signals.

use std::fs;
use std::io::{self, Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use futures::FutureExt;
use futures::future::{BoxFuture, LocalBoxFuture};
use labkit_sim::World;
use tokio::signal::unix::{SignalKind, signal};

use super::args::{Args, Command};
use super::connection::Connection;
use super::contend::Contender;
use super::output::{CtlOutput, Failure};
use super::remote::{Remote, add_variables, reason};
use super::watch::Watch;
use super::{COMMANDS, dispatch, lease, run_unconnected, snapshot, txn};
use crate::config::{EtcdConfig, lease_ttl_min};
use crate::restore::{backup, directory};

/// Deadline of `snapshot save` without `--command-timeout`. A large store takes longer than other requests.
const SNAPSHOT_DEADLINE: Duration = Duration::from_secs(600);
/// Exit code of a process that wrote to a closed pipe.
const BROKEN_PIPE: i32 = 141;

/// Runs a command line and returns its exit code. The world must run at wall-clock pace.
pub fn run_process<'a>(world: &'a World, args: &'a [&'a str]) -> LocalBoxFuture<'a, i32> {
    Box::pin(async move {
        world.trace().keep(0);
        let output: CtlOutput = match run_unconnected(args) {
            Some(output) => output,
            None => execute(world, args).await.map_or_else(CtlOutput::from, |()| CtlOutput::default()),
        };
        let printed = print(&output.stdout);
        // If standard error is closed, the exit code still reports the failure.
        let _ = io::stderr().write_all(output.stderr.as_bytes());
        printed.map_or_else(|failure| failure.code, |()| output.code)
    })
}

async fn execute(world: &World, words: &[&str]) -> Result<(), Failure> {
    if let Some(version) = std::env::var("ETCDCTL_API").ok().filter(|api| !api.is_empty() && api != "3") {
        return Err(Failure::unsupported(&format!("ETCDCTL_API={version}")));
    }
    let (command, mut args) = Args::parse(COMMANDS, words)?;
    match command.words {
        ["snapshot", "status"] => return print(snapshot::status(&args, read)?),
        ["snapshot", "restore"] => return restore(&args).await,
        _ => add_variables(&mut args)?,
    }
    let (remote, refusal) = Remote::connect(&world.component("etcdctl"), &args).await?;
    let result = match command.words {
        ["snapshot", "save"] => save(remote, &args, refusal.is_none()).await,
        _ => send(&Connection::Remote(remote), command, &args).await,
    };
    result.map_err(|mut failure| {
        if let Some(refusal) = refusal {
            failure.stderr.insert_str(0, &format!("Warning: {refusal}\n"));
        }
        failure
    })
}

async fn send(client: &Connection, command: &Command, args: &Args) -> Result<(), Failure> {
    let mut input = Vec::new();
    match command.words {
        ["lock" | "elect"] => return contend(client, command, args).await,
        ["lease", "keep-alive"] if !args.is_set("once") => return keep_alive(client, args).await,
        ["watch"] => {
            let mut watch = Watch::begin(client, args).await?;
            loop {
                print(watch.changes().await?)?;
            }
        }
        ["txn"] => {
            txn::check(args)?;
            return print(txn::execute(client, &read_txn(args.is_set("interactive"))?).await?);
        }
        ["put"] if args.positional.len() == 1 && !args.is_set("ignore-value") => {
            io::stdin().read_to_end(&mut input).map_err(|error| Failure::invalid_input(reason(&error)))?;
        }
        _ => {}
    }
    print(dispatch(client, command, args, &input).await?)
}

fn print(output: impl AsRef<[u8]>) -> Result<(), Failure> {
    let mut stdout = io::stdout().lock();
    stdout.write_all(output.as_ref()).and_then(|()| stdout.flush()).map_err(|error| match error.kind() {
        io::ErrorKind::BrokenPipe => Failure { code: BROKEN_PIPE, ..Failure::new("") },
        _ => Failure::new(format!("write /dev/stdout: {}", reason(&error))),
    })
}

fn read(file: &str) -> Result<Vec<u8>, Failure> {
    fs::read(file).map_err(|error| Failure::new(format!("open {file}: {}", reason(&error))))
}

/// Reads the three parts of a transaction, each after its prompt.
fn read_txn(is_interactive: bool) -> Result<String, Failure> {
    let mut input = String::new();
    for prompt in txn::PROMPTS.split_inclusive('\n') {
        if is_interactive {
            print(prompt)?;
        }
        for line in io::stdin().lines() {
            let line = line.map_err(|error| Failure::invalid_input(reason(&error)))?;
            input.push_str(&line);
            input.push('\n');
            if line.trim().is_empty() {
                break;
            }
        }
    }
    Ok(input)
}

async fn keep_alive(client: &Connection, args: &Args) -> Result<(), Failure> {
    let id = lease::id_to_renew(args)?;
    let mut lease = client.lease_keep_alive(id).await?;
    while lease.ttl > 0 {
        print(lease::renewed(&lease))?;
        let ttl = Duration::from_secs(lease.ttl.unsigned_abs());
        let expires_at = client.now() + ttl;
        tokio::time::sleep(ttl / 3).await;
        lease = loop {
            match client.lease_keep_alive(id).await {
                Ok(renewed) => break renewed,
                Err(error) if client.now() > expires_at => return Err(error.into()),
                Err(_) => tokio::time::sleep(ttl / 10).await,
            }
        };
    }
    print(format!("lease {id:016x} expired or revoked.\n"))
}

/// Runs `lock` or `elect` until the lock's command ends or a signal arrives, and then deletes the key.
async fn contend(client: &Connection, command: &Command, args: &Args) -> Result<(), Failure> {
    let contender = Contender::begin(client.clone(), command, args).await?;
    let result = hold(&contender, if command.words == ["lock"] { &args.positional[1..] } else { &[] }).await;
    let released = contender.release().await;
    result.and(released.map_err(Failure::from))
}

async fn hold(contender: &Contender, command: &[String]) -> Result<(), Failure> {
    let mut interrupted = interruption().map_err(|error| Failure::new(reason(&error)))?;
    let mut expiry = contender.clone().keep_alive();
    let expired = || Failure::new("session expired");
    let (own, revision) = tokio::select! {
        won = contender.acquire() => won?,
        () = &mut interrupted => return Err(Failure::new("context canceled")),
        () = &mut expiry => return Err(expired()),
    };
    let Some((program, arguments)) = command.split_first() else {
        let mut out = Vec::new();
        super::print::simple(&mut out, &own, false);
        print(out)?;
        return tokio::select! {
            () = interrupted => Ok(()),
            () = expiry => Err(expired()),
        };
    };
    let mut child = tokio::process::Command::new(program);
    child.args(arguments).stdin(Stdio::null());
    child.env("ETCD_LOCK_KEY", super::print::text(&own.key)).env("ETCD_LOCK_REV", revision.to_string());
    // As with etcdctl, the command continues after the lease has expired.
    let status = tokio::select! {
        status = child.status() => status,
        never = expiry.then(|()| std::future::pending::<io::Result<std::process::ExitStatus>>()) => never,
    };
    let status = status.map_err(|error| Failure::new(format!("exec: {program:?}: {}", reason(&error))))?;
    match (status.code(), status.signal()) {
        (Some(0), _) => Ok(()),
        (Some(code), _) => Err(Failure { code, ..Failure::new(format!("exit status {code}")) }),
        (None, Some(2)) => Err(Failure::new("signal: interrupt")),
        (None, _) => Err(Failure::new(status.to_string())),
    }
}

/// Returns a future that waits for SIGINT or SIGTERM. After this call, these signals no longer end the process.
fn interruption() -> io::Result<BoxFuture<'static, ()>> {
    let (mut interrupt, mut terminate) = (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
    Ok(Box::pin(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    }))
}

/// Saves a snapshot. An earlier file with that name is replaced only by a complete one.
async fn save(mut remote: Remote, args: &Args, is_connected: bool) -> Result<(), Failure> {
    let file = snapshot::file_to_save(args)?;
    if remote.names.len() > 1 {
        let names = remote.names.join(" ");
        let message = format!("snapshot must be requested to one selected node, not multiple [{names}]");
        return Err(snapshot::interrupted(message));
    }
    if is_connected && args.text("command-timeout").is_none() {
        remote.client = remote.client.with_deadline(SNAPSHOT_DEADLINE);
    }
    let content = Connection::Remote(remote).snapshot().await.map_err(snapshot::interrupted)?.file;
    let part = format!("{file}.part");
    let write = || -> io::Result<()> {
        let mut new =
            fs::OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&part)?;
        new.write_all(&content)?;
        new.sync_all()?;
        fs::rename(&part, file)
    };
    write().map_err(|error| snapshot::interrupted(format!("could not open {part} ({})", reason(&error))))?;
    print(format!("Snapshot saved at {file}\n"))
}

/// Creates the data directory of one member for `labkit etcd`.
async fn restore(args: &Args) -> Result<(), Failure> {
    const PEER_URL: &str = "http://localhost:2380";
    let file = snapshot::file_to_restore(args)?;
    let name = args.text("name").unwrap_or("default");
    let root = args.text("data-dir").map_or_else(|| format!("{name}.etcd"), str::to_owned);
    if Path::new(&root).exists() {
        return Err(Failure::new(format!("data-dir {root:?} exists")));
    }
    let founder = directory::Founder {
        name,
        peer_urls: args.text("initial-advertise-peer-urls").unwrap_or(PEER_URL),
        cluster: &args.text("initial-cluster").map_or_else(|| format!("default={PEER_URL}"), str::to_owned),
        token: args.text("initial-cluster-token").unwrap_or("etcd-cluster"),
    };
    let ttl_min = lease_ttl_min(&EtcdConfig::default());
    let dump = backup::read(&read(file)?, ttl_min, args.is_set("skip-hash-check")).map_err(Failure::new)?;
    directory::create(Path::new(&root), &founder, &dump).await.map_err(Failure::new)
}
