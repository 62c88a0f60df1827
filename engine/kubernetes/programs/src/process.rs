//! One run of a replica: calls the program's functions, and carries out its requests and sleeps in tasks of their own.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labkit_sim::{Component, RecordId, caused_by};
use labkit_text::{Text, text};
use parking_lot::Mutex;
use rand::RngCore;
use serde_json::{Value, json};
use tokio::sync::{SetOnce, oneshot};
use tokio::time::Instant;

use crate::cache::Cache;
use crate::diagnosis;
use crate::engine::{Engine, Message, Output};
use crate::limits::{PERIOD, Usage};
use crate::log::{Log, Note};
use crate::requests::Connection;

/// The value that a function has returned, or the error that it has thrown.
pub(crate) type Returned = Result<Value, Text>;

pub(crate) struct Process {
    pub replica: Component,
    pub cache: Arc<Cache>,
    log: Log,
    source: Arc<str>,
    connection: Connection,
    state: Mutex<State>,
    /// Why the program cannot go on.
    end: SetOnce<Text>,
}

struct State {
    engine: Engine,
    functions: Vec<String>,
    period_began: Instant,
    last_call: u64,
    calls: BTreeMap<u64, oneshot::Sender<Returned>>,
    /// The number of requests and sleeps that are under way.
    waits: usize,
}

impl Process {
    pub fn start(
        replica: Component,
        source: Arc<str>,
        connection: Connection,
        cache: Cache,
        log: Log,
    ) -> Arc<Process> {
        let (cache, seed) = (Arc::new(cache), replica.random(|rng| rng.next_u32()));
        let (engine, output) =
            Engine::load(source.clone(), cache.clone(), seed, replica.world().clock().now());
        let (functions, calls) = Default::default();
        let state = Mutex::new(State {
            engine,
            functions,
            period_began: Instant::now(),
            last_call: 0,
            calls,
            waits: 0,
        });
        let process =
            Arc::new(Process { replica, cache, log, source, connection, state, end: SetOnce::new() });
        process.carry_out(output);
        process
    }

    pub fn defines(&self, function: &str) -> bool {
        self.state.lock().functions.iter().any(|name| name == function)
    }

    /// Calls a function, and notes that in the trace. `subject` says what the call is about. An error is logged.
    pub async fn call(self: &Arc<Self>, function: &str, subject: &str, values: Value) -> Returned {
        let call = format!("{function} {subject}");
        let record = self.note("Call", call.trim_end());
        let returned = caused_by(Some(record), async { self.begin(function, values).await }).await;
        let returned = returned.unwrap_or_else(|_| Err(text!("the program has stopped")));
        self.log.note_outcome(subject, returned.is_ok());
        self.log.note_streak(call.trim_end(), returned.as_ref().err());
        returned
    }

    /// Notes that a call needs no retry, whatever it has thrown.
    pub fn forget(&self, call: &str) {
        self.log.note_streak(call, None);
    }

    /// Records an event of the program in the trace.
    pub fn note(&self, kind: &'static str, text: &str) -> RecordId {
        let name = self.replica.name();
        self.replica.world().trace().record(
            name,
            name,
            Note { kind, text: diagnosis::printable(text).into() },
        )
    }

    /// Calls a function that must not wait for anything.
    pub fn call_at_once(self: &Arc<Self>, function: &str, values: Value) -> Returned {
        let returned = self.begin(function, values).try_recv();
        returned.unwrap_or_else(|_| Err(self.error(text!("{function} must return at once, without await"))))
    }

    /// Counts a call that the program has caused itself.
    pub fn count_wakeup(&self) {
        let counted = self.state.lock().engine.count(Usage::Wakeups);
        counted.unwrap_or_else(|limit| self.stop(limit));
    }

    /// Logs an error, and returns it.
    pub fn error(&self, error: Text) -> Text {
        self.log.error(&self.replica, error.clone());
        error
    }

    /// Returns why the program cannot go on.
    pub fn end(&self) -> Option<Text> {
        self.end.get().cloned()
    }

    pub async fn wait_for_end(&self) {
        self.end.wait().await;
    }

    fn begin(self: &Arc<Self>, function: &str, values: Value) -> oneshot::Receiver<Returned> {
        let (sender, returned) = oneshot::channel();
        let id = {
            let mut state = self.state.lock();
            let id = state.last_call + 1;
            state.last_call = id;
            state.calls.insert(id, sender);
            id
        };
        let identity = self.replica.name().trim_start_matches("program/");
        self.send(&json!({"id": id, "name": function, "values": values, "identity": identity}));
        returned
    }

    fn send(self: &Arc<Self>, message: &Value) {
        let mut state = self.state.lock();
        if state.period_began.elapsed() >= PERIOD {
            state.period_began = Instant::now();
            state.engine.reset_meter();
        }
        let output = state.engine.send(message, self.replica.world().clock().now());
        drop(state);
        self.carry_out(output);
    }

    fn carry_out(self: &Arc<Self>, Output { messages, end }: Output) {
        for message in messages {
            match message {
                Message::Defined { functions, .. } => self.state.lock().functions = functions,
                Message::Log { text } => self.log.print(&self.replica, diagnosis::printable(&text)),
                Message::Request { id, request } if end.is_none() => {
                    if let Some(node) = request.node() {
                        self.note("Choice", node);
                    }
                    let process = self.clone();
                    self.reply_later(id, async move { process.connection.send(request).await });
                }
                Message::Sleep { id, seconds } => self.reply_later(id, async move {
                    let span = Duration::try_from_secs_f64(seconds.min(1e7)).unwrap_or_default();
                    tokio::time::sleep(span).await;
                    json!({})
                }),
                Message::Returned { id, value } => self.finish(Some(id), Ok(value.unwrap_or_default())),
                Message::Threw { id, error } => {
                    self.finish(id, Err(self.error(diagnosis::explain(&error, &self.source))))
                }
                _ => {}
            }
        }
        let is_stuck = {
            let state = self.state.lock();
            state.waits == 0 && !state.calls.is_empty()
        };
        let stuck = || text!("The program waits for a promise that nothing will resolve.");
        end.or_else(|| is_stuck.then(stuck)).into_iter().for_each(|end| self.stop(end));
    }

    fn reply_later(self: &Arc<Self>, id: u64, reply: impl Future<Output = Value> + Send + 'static) {
        self.state.lock().waits += 1;
        // The task does not keep a program alive that has ended.
        let process = Arc::downgrade(self);
        self.replica.spawn(async move {
            let mut reply = reply.await;
            reply["id"] = id.into();
            if let Some(process) = process.upgrade() {
                process.state.lock().waits -= 1;
                process.send(&reply);
            }
        });
    }

    fn finish(&self, call: Option<u64>, returned: Returned) {
        if let Some(caller) = call.and_then(|id| self.state.lock().calls.remove(&id)) {
            // The caller of a webhook may have given up.
            let _ = caller.send(returned);
        }
    }

    fn stop(&self, reason: Text) {
        // The first reason stays.
        let _ = self.end.set(reason);
        self.state.lock().calls.clear();
    }
}
