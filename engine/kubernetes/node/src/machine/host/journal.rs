//! The journal: the kubelet's log lines, and the calls that the container runtime received. Counterpart: `systemd-journald`.

use std::fmt;
use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use labkit_shell::FileView;
use labkit_sim::{LogFormat, LogSink, watch};
use parking_lot::Mutex;

use super::super::Machine;
use super::super::log::Log;
use super::super::payload::RuntimeRequest;

/// Verbosity of the kubelet's log.
const VERBOSITY: u8 = 2;
/// Process id of the machine's first kubelet.
const FIRST_KUBELET: u32 = 812;
/// Process id of the container runtime.
pub(super) const CONTAINERD: u32 = 640;

/// The journal of a machine. It is empty unless [`Machine::keep_journal`] was called. Clones share it.
#[derive(Clone, Default)]
pub(in crate::machine) struct Journal(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    log: Log,
    is_kept: bool,
    /// Number of kubelets that were started.
    kubelets: u32,
    /// When the last one was started.
    since: Timestamp,
}

impl fmt::Debug for Journal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Journal").finish_non_exhaustive()
    }
}

/// rsyslog writes the same lines to a file.
impl FileView for Journal {
    fn content(&self) -> Vec<u8> {
        self.read(0, None, None).0.into_bytes()
    }
}

impl Journal {
    /// Returns the lines from number `from` on, and the number of the next line. With `unit`, only its lines count. With
    /// `tail`, only so many last ones.
    pub fn read(&self, from: usize, unit: Option<&str>, tail: Option<usize>) -> (String, usize) {
        let (text, next) = self.0.lock().log.read(from, None, false);
        let has_unit = |line: &&str| unit.is_none_or(|unit| is_of_unit(line, unit));
        let lines: Vec<&str> = text.split_inclusive('\n').filter(has_unit).collect();
        (lines[tail.map_or(0, |tail| lines.len().saturating_sub(tail))..].concat(), next)
    }

    /// Returns the lines from number `from` on that were written in a period, and the number of the next line.
    pub fn between(
        &self,
        from: usize,
        since: Option<Timestamp>,
        until: Option<Timestamp>,
    ) -> (String, usize) {
        let state = self.0.lock();
        let (mut text, next) = state.log.read(from, since, false);
        if let Some(after) = until.and_then(|until| until.checked_add(SignedDuration::from_nanos(1)).ok()) {
            let later = state.log.read(from, since.max(Some(after)), false).0;
            text.truncate(text.strip_suffix(&later).map_or(text.len(), str::len));
        }
        (text, next)
    }

    /// Signals each further line.
    pub fn changes(&self) -> watch::Receiver<()> {
        self.0.lock().log.changes()
    }

    /// Returns the process id of the last kubelet.
    pub fn kubelet_id(&self) -> u32 {
        FIRST_KUBELET + self.0.lock().kubelets.saturating_sub(1)
    }

    /// Returns when the last kubelet was started.
    pub fn kubelet_since(&self) -> Timestamp {
        self.0.lock().since
    }
}

/// Whether the program of a unit has written a line, or systemd has written it about the unit.
pub(super) fn is_of_unit(line: &str, unit: &str) -> bool {
    // The program follows the month, the day, the time and the node.
    let mut words = line.split([' ', '[']).skip(4);
    let program = words.next();
    let about = words.nth(1).and_then(|word| word.strip_suffix(".service:"));
    program == Some(unit) || (program == Some("systemd") && about == Some(unit))
}

impl Machine {
    /// Returns the last lines of `journalctl -u kubelet`.
    pub fn kubelet_journal(&self) -> String {
        self.inner.journal.read(0, Some("kubelet"), Some(20)).0
    }

    /// Keeps the log of the runtime, and of all kubelets that start from now on.
    pub fn keep_journal(&self) {
        self.inner.journal.0.lock().is_kept = true;
        let (journal, node) = (self.inner.journal.clone(), self.config().name.clone());
        let write = Arc::new(move |at: Timestamp, line: String| {
            let id = journal.kubelet_id();
            let line = format!("{} {node} kubelet[{id}]: {line}", at.strftime("%b %d %H:%M:%S"));
            journal.0.lock().log.push(at, line);
        });
        let sink = LogSink { verbosity: VERBOSITY, format: LogFormat::Klog, write };
        self.world().set_log_sink(&self.config().kubelet_component(), sink);
    }

    /// Writes a call of the CRI into the runtime's log.
    pub(in crate::machine) fn log_runtime_call(&self, request: &RuntimeRequest) {
        if !self.inner.journal.0.lock().is_kept {
            return;
        }
        let (at, node) = (self.world().clock().now(), &self.config().name);
        let RuntimeRequest { verb, pod, container, image } = request;
        let time = at.strftime("%b %d %H:%M:%S");
        let mut line =
            format!("{time} {node} containerd[{CONTAINERD}]: time=\"{at:.9}\" level=info msg={verb:?}");
        for (name, value) in [("pod", pod), ("container", container), ("image", image)] {
            if !value.is_empty() {
                line.push_str(&format!(" {name}={value:?}"));
            }
        }
        self.inner.journal.0.lock().log.push(at, line);
    }

    /// Writes a line of systemd about the kubelet's unit.
    pub(super) fn log_kubelet_unit(&self, message: &str) {
        let (at, node) = (self.world().clock().now(), &self.config().name);
        let line = format!("{} {node} systemd[1]: kubelet.service: {message}", at.strftime("%b %d %H:%M:%S"));
        let mut state = self.inner.journal.0.lock();
        if state.is_kept {
            state.log.push(at, line);
        }
    }

    /// Counts the starts of the kubelet, because each process has another id.
    pub(crate) fn kubelet_started(&self) {
        let now = self.world().clock().now();
        let mut state = self.inner.journal.0.lock();
        (state.kubelets, state.since) = (state.kubelets + 1, now);
    }
}
