//! `etcdctl` in etcd's containers, on the nodes of the control plane, and on the workstation.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::duration::parse_duration;
use labkit_etcd::Etcd;
use labkit_etcd::ctl::{self, CtlOutput, Terminal};
use labkit_flags::flag_value;
use labkit_node::WORKSTATION;
use labkit_shell::{Call, CommandResult, Program, StreamError, program_fn};
use labkit_sim::{Clock, Disk};
use tokio::sync::mpsc;

use super::etcdctl_connection::{Origin, Refusal};
use super::{etcd_lock, etcdutl};
use crate::cluster::Inner;
use crate::layout::{SystemComponent, address, control_plane_nodes, target_of};
use crate::target::Target;
use crate::workstation::servers::OwnMembers;

/// etcdctl's timeout for a command without `--command-timeout`.
const TIMEOUT: Duration = Duration::from_secs(5);
const DEFAULT_ENDPOINT: &str = "127.0.0.1:2379";
const NO_OWN_MEMBER: &str = "labkit: no etcd runs at this address of the workstation. Start one with `labkit etcd`. \
                             The cluster's members are etcd1:2379 and so on, and need no certificates here.\n";
const TIMED_OUT: &str = "Error: context deadline exceeded\n";
/// The name in the trace by which a live lab finds the requests to record.
const EXTERNAL_CLIENT: &str = "etcdctl";
/// Maximum size of the standard input.
const INPUT_MAX: usize = 1 << 20;

#[derive(Default)]
struct Etcdctl {
    etcd: Option<Etcd>,
    /// The members by the host names and addresses that reach them.
    hosts: BTreeMap<String, String>,
    /// The name of the client in the trace.
    client: String,
    /// The URLs at which the programs on nodes reach the members, by member.
    client_urls: BTreeMap<String, String>,
    /// `None` on the workstation, where it needs no certificates and can hold locks.
    origin: Option<Origin>,
}

/// Waits in real time, even if the lab's clock is paused.
pub type RealSleep = Arc<dyn Fn(Duration) -> BoxFuture<'static, ()> + Send + Sync>;

/// Returns the student's etcdctl. A live lab records its requests like those of the real one.
pub(crate) fn external(
    etcd: Option<Etcd>,
    own: OwnMembers,
    clock: Clock,
    sleep: RealSleep,
) -> Arc<dyn Program> {
    let etcdctl = Etcdctl { etcd, client: EXTERNAL_CLIENT.to_owned(), ..Etcdctl::default() };
    program_fn((etcdctl, own, clock, sleep), |(etcdctl, own, clock, sleep), call| {
        Box::pin(async move {
            let of_own = for_own_member(own, call);
            let etcdctl = of_own.as_ref().unwrap_or(etcdctl);
            tokio::select! {
                biased;
                code = run(etcdctl, call) => code,
                () = timeout_while_paused(clock, sleep, call) => print(failure(TIMED_OUT), call).await,
            }
        })
    })
}

/// Returns the etcdctl for an endpoint on the workstation itself, or `None` for other endpoints.
fn for_own_member(own: &OwnMembers, call: &Call<'_>) -> Option<Etcdctl> {
    let endpoint = flag_value(call.arguments(), "endpoints").or(call.context.variable("ETCDCTL_ENDPOINTS"));
    let endpoint = endpoint.filter(|endpoint| !endpoint.is_empty()).unwrap_or(DEFAULT_ENDPOINT);
    let (host, port) = endpoint.rsplit('/').next()?.split_once(':')?;
    let port = port.parse().ok().filter(|_| ["127.0.0.1", "localhost"].contains(&host))?;
    let (etcd, name) = own.at(port).map(|member| (member.etcd, member.name)).unzip();
    let hosts = name.map(|name| (host.to_owned(), name)).into_iter().collect();
    Some(Etcdctl { etcd, hosts, client: format!("etcdctl/{WORKSTATION}"), ..Etcdctl::default() })
}

/// Ends when a command has timed out in real time. Like the real etcdctl, the student's does not stop with the lab's clock.
async fn timeout_while_paused(clock: &Clock, sleep: &RealSleep, call: &Call<'_>) {
    let words: Vec<&str> = call.arguments().iter().map(String::as_str).collect();
    // `txn` may wait for the student to type.
    let waits = |word: &&str| matches!(*word, "keep-alive" | "txn");
    if ctl::is_watch(&words) || ctl::is_lock_or_elect(&words) || words.iter().any(waits) {
        return std::future::pending().await;
    }
    let timeout = flag_value(call.arguments(), "command-timeout").and_then(|text| parse_duration(text).ok());
    loop {
        clock.frozen().await;
        sleep(timeout.unwrap_or(TIMEOUT)).await;
        if clock.is_frozen() {
            return;
        }
    }
}

pub(super) fn program(inner: &Arc<Inner>, own_node: &str) -> Arc<dyn Program> {
    let mut etcdctl = Etcdctl {
        etcd: inner.etcd.clone(),
        // A replay repeats the command itself, so the recorder must be able to tell its requests from the student's.
        client: format!("etcdctl/{own_node}"),
        origin: Some(Origin { cluster: Arc::downgrade(inner), node: own_node.to_owned() }),
        ..Etcdctl::default()
    };
    for (index, node) in (0..).zip(control_plane_nodes(&inner.spec)) {
        let Some(Target::Etcd(member)) = target_of(&inner.spec, &node, SystemComponent::Etcd) else {
            continue;
        };
        if node == own_node {
            etcdctl.hosts.extend(["127.0.0.1", "localhost"].map(|name| (name.to_owned(), member.clone())));
        }
        etcdctl.hosts.extend([address(index).to_string(), node].map(|name| (name, member.clone())));
        etcdctl.client_urls.insert(member, format!("https://{}:2379", address(index)));
    }
    program_fn(etcdctl, |etcdctl, call| Box::pin(run(etcdctl, call)))
}

async fn run(etcdctl: &Etcdctl, call: &Call<'_>) -> CommandResult {
    let mut words: Vec<&str> = call.arguments().iter().map(String::as_str).collect();
    let operands: Vec<&str> = words.iter().copied().filter(|word| !word.starts_with('-')).collect();
    if call.context.variable("ETCDCTL_API").is_some_and(|version| !matches!(version, "" | "3")) {
        return print(failure("unsupported API version: labkit's etcdctl has only version 3\n"), call).await;
    }
    // On the workstation, `snapshot restore` without a directory replaces the data of all members instead.
    let names_directory =
        ["data-dir", "name"].iter().any(|flag| flag_value(call.arguments(), flag).is_some());
    if (etcdctl.client != EXTERNAL_CLIENT || names_directory)
        && let Some(command) = etcdutl::run_offline(call)
    {
        return etcdutl::finish(command, call).await;
    }
    if let Some(output) = ctl::run_unconnected(&words) {
        return print(output, call).await;
    }
    let variable = call.context.variable("ETCDCTL_ENDPOINTS").filter(|endpoints| !endpoints.is_empty());
    let endpoints = flag_value(call.arguments(), "endpoints").or(variable).unwrap_or(DEFAULT_ENDPOINT);
    match etcdctl.origin.as_ref().map_or(Ok(()), |origin| origin.connect(call, endpoints)) {
        Ok(()) => {}
        Err(Refusal::Files(error)) => return print(failure(format!("Error: {error}\n")), call).await,
        // A watch has no timeout, and connects again and again.
        Err(Refusal::Connection(_)) if operands.first() == Some(&"watch") => {
            return std::future::pending().await;
        }
        Err(Refusal::Connection(warning)) => {
            tokio::time::sleep(TIMEOUT).await;
            return print(failure(warning + TIMED_OUT), call).await;
        }
    }
    let endpoints = format!("--endpoints={endpoints}");
    if !words.iter().any(|word| word.starts_with("--endpoints") || *word == "--cluster") {
        words.insert(words.iter().position(|word| *word == "--").unwrap_or(words.len()), &endpoints);
    }
    if let Some(etcd) =
        etcdctl.etcd.as_ref().filter(|_| etcdctl.origin.is_none() && ctl::is_lock_or_elect(&words))
    {
        return print(etcd_lock::contend(&etcd.client(&etcdctl.client), &words, call).await?, call).await;
    }
    let reads_value = matches!(operands[..], [.., "put", _]) && !words.contains(&"--ignore-value");
    let input = if words.contains(&"txn") || reads_value {
        call.io.stdin.read_to_end(INPUT_MAX).await?
    } else {
        Vec::new()
    };
    let files = Disk::default();
    for name in operands {
        if let Ok(content) = call.files().read(&call.path(name)) {
            // An empty disk has space.
            let _ = files.replace(name, content);
        }
    }
    let (events, mut printed) = mpsc::channel(1);
    let output = etcdctl.execute(words, input, files.clone(), events);
    let printing = async {
        while let Some(text) = printed.recv().await {
            call.print(text).await?;
        }
        Ok::<(), StreamError>(())
    };
    let (output, ()) = futures::try_join!(async { Ok(output.await) }, printing)?;
    for file in files.files("") {
        let (path, content) = (call.path(&file), files.read(&file));
        if !call.files().read(&path).is_ok_and(|old| old == content)
            && let Err(error) = call.files().write(&path, &content, false, call.now())
        {
            let why = error.to_string().to_lowercase();
            return print(failure(format!("Error: could not open {file} ({why})\n")), call).await;
        }
    }
    print(output, call).await
}

impl Etcdctl {
    /// Executes a command with its stdin and its files. `events` receives what `watch` prints while it runs.
    async fn execute(
        &self,
        words: Vec<&str>,
        input: Vec<u8>,
        files: Disk,
        events: mpsc::Sender<Vec<u8>>,
    ) -> CtlOutput {
        let Some(etcd) = &self.etcd else {
            let is_for_own = self.origin.is_none() && self.client != EXTERNAL_CLIENT;
            return failure([TIMED_OUT, if is_for_own { NO_OWN_MEMBER } else { "" }].concat());
        };
        let client = etcd.client(&self.client);
        if ctl::is_watch(&words) {
            return ctl::watch(&client, &self.hosts, &words, events).await;
        }
        let terminal =
            Terminal { input, files, hosts: self.hosts.clone(), client_urls: self.client_urls.clone() };
        ctl::run_in_terminal(&terminal, &client, &words).await
    }
}

fn failure(stderr: impl Into<String>) -> CtlOutput {
    CtlOutput { stdout: Vec::new(), stderr: stderr.into(), code: 1 }
}

pub(super) async fn print(output: CtlOutput, call: &Call<'_>) -> CommandResult {
    call.print(output.stdout).await?;
    call.io.stderr.write(output.stderr).await?;
    Ok(output.code)
}
