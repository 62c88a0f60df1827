//! The programs of a cluster: their sources, their logs, and the processes that other components call.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::Resource;
use labkit_client::Client;
use labkit_sim::{Component, watch};
use labkit_text::{Text, text};
use parking_lot::Mutex;
use serde_json::{Value, json};

use crate::cache::Cache;
use crate::log::{Log, LogLine};
use crate::process::Process;
use crate::requests::Connection;
use crate::spec::{ProgramSpec, Role};
use crate::{diagnosis, queue, source, webhook};

/// The pause before a process starts again after `main` has thrown.
const RESTART_PAUSE: Duration = Duration::from_secs(5);

/// A source that has passed its check.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Program {
    pub spec: ProgramSpec,
    pub source: Arc<str>,
}

impl Program {
    /// Checks a source. Without `declared`, the source declares its own role and kinds.
    pub fn new(name: &str, declared: Option<&ProgramSpec>, source: Arc<str>) -> Result<Program, Text> {
        Ok(Program { spec: source::check(name, declared, &source)?, source })
    }

    /// Returns the likely mistakes that cause no error.
    pub fn warnings(&self) -> Vec<Text> {
        diagnosis::warnings(&self.source)
    }
}

/// The programs that a cluster has loaded. Clones share them.
#[derive(Clone, Default)]
pub struct Programs {
    entries: Arc<Mutex<BTreeMap<String, Entry>>>,
    starts: watch::Sender<()>,
}

struct Entry {
    program: Program,
    log: Log,
    /// A process is dropped when its component is killed.
    processes: Vec<Weak<Process>>,
}

impl fmt::Debug for Programs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.names()).finish()
    }
}

impl Programs {
    /// Sets the version that the program's components run from their next start. The log is kept.
    pub fn insert(&self, name: &str, program: Program) {
        let mut entries = self.entries.lock();
        let log = entries.remove(name).map(|entry| entry.log).unwrap_or_default();
        log.locked().last_error = None;
        log.locked().streaks.clear();
        log.locked().end = None;
        entries.insert(name.to_owned(), Entry { program, log, processes: Vec::new() });
    }

    pub fn all(&self) -> BTreeMap<String, Program> {
        self.entries.lock().iter().map(|(name, entry)| (name.clone(), entry.program.clone())).collect()
    }

    pub fn names(&self) -> Vec<String> {
        self.entries.lock().keys().cloned().collect()
    }

    pub fn source(&self, name: &str) -> Option<Arc<str>> {
        self.entries.lock().get(name).map(|entry| entry.program.source.clone())
    }

    /// Returns the last entries of a program's log.
    pub fn log(&self, name: &str) -> Vec<LogLine> {
        self.entries
            .lock()
            .get(name)
            .map_or_else(Vec::new, |entry| entry.log.locked().lines.iter().cloned().collect())
    }

    pub fn last_error(&self, name: &str) -> Option<Text> {
        self.entries.lock().get(name)?.log.locked().last_error.clone()
    }

    /// Describes an error that a call has thrown again and again, and from which it has not recovered.
    pub fn lasting_error(&self, name: &str) -> Option<Text> {
        self.entries.lock().get(name)?.log.locked().lasting_error()
    }

    /// Returns why labkit has last stopped a replica of the program.
    pub fn end(&self, name: &str) -> Option<Text> {
        self.entries.lock().get(name)?.log.locked().end.clone()
    }

    /// Adds a line to the log of a program that runs outside of labkit.
    pub fn print(&self, name: &str, replica: &Component, line: &str) {
        let log = self.entries.lock()[name].log.clone();
        log.print(replica, diagnosis::printable(line));
    }

    /// Notes why a program that runs outside of labkit is not started again.
    pub fn note_end(&self, name: &str, replica: &Component, reason: Text) {
        let log = self.entries.lock()[name].log.clone();
        log.error(replica, reason.clone());
        log.locked().end = Some(reason);
    }

    /// Runs a replica of a loaded program in the component `replica`. Returns if the program cannot go on. `built_in`
    /// lists the kinds that need no discovery.
    pub fn run(
        &self,
        name: &str,
        replica: &Component,
        client: Client,
        built_in: &'static [Resource],
    ) -> BoxFuture<'static, ()> {
        let (programs, name, replica) = (self.clone(), name.to_owned(), replica.clone());
        let (Program { spec, source }, log) = {
            let entry = &self.entries.lock()[&name];
            (entry.program.clone(), entry.log.clone())
        };
        Box::pin(async move {
            let reason = loop {
                let connection = Connection::new(client.clone(), built_in);
                let cache = Cache::start(&connection, &spec.cached_kinds(), &replica, &log).await;
                let process = Process::start(replica.clone(), source.clone(), connection, cache, log.clone());
                programs.add_process(&name, &process);
                let has_returned = tokio::select! {
                    biased;
                    () = process.wait_for_end() => false,
                    returned = serve(&process, &name, &spec) => returned.is_ok(),
                };
                if let Some(reason) = process.end() {
                    break reason;
                } else if has_returned {
                    return log.print(&replica, "main has returned".to_owned());
                }
                drop(process);
                tokio::time::sleep(RESTART_PAUSE).await;
            };
            log.error(&replica, reason.clone());
            log.error(&replica, text!("labkit has stopped the program. Correct it, and load it again."));
            log.locked().end = Some(reason);
        })
    }

    /// Passes an AdmissionReview to a webhook. Returns its component and the response, or `None` if it is not running.
    pub fn review(
        &self,
        name: &str,
        review: Value,
    ) -> Option<(Component, BoxFuture<'static, Result<Value, Text>>)> {
        let process = self.running(|own, spec| own == name && spec.role == Role::Webhook)?;
        Some((process.replica.clone(), Box::pin(webhook::review(process, review))))
    }

    pub(crate) fn running(&self, is_wanted: impl Fn(&str, &ProgramSpec) -> bool) -> Option<Arc<Process>> {
        let entries = self.entries.lock();
        let wanted = entries.iter().filter(|(name, entry)| is_wanted(name, &entry.program.spec));
        wanted.flat_map(|(_, entry)| &entry.processes).find_map(Weak::upgrade)
    }

    pub(crate) fn starts(&self) -> watch::Receiver<()> {
        self.starts.subscribe()
    }

    fn add_process(&self, name: &str, process: &Arc<Process>) {
        if let Some(Entry { processes, .. }) = self.entries.lock().get_mut(name) {
            processes.retain(|process| process.strong_count() > 0);
            processes.push(Arc::downgrade(process));
        }
        self.starts.send_replace(());
    }
}

/// Does what the role requires. Only a process returns.
async fn serve(process: &Arc<Process>, name: &str, spec: &ProgramSpec) -> Result<Value, Text> {
    match spec.role {
        Role::Process => return process.call("main", "", json!([])).await,
        Role::Controller | Role::Scheduler => queue::run(process, name, spec).await,
        Role::SchedulerPlugin | Role::Webhook => {}
    }
    std::future::pending().await
}
