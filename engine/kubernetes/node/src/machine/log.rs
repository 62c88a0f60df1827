//! Container logs, and the kubelet's responses to `kubectl logs`.

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Write as _;
use std::sync::Arc;

use bytes::Bytes;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::PodStatus;
use labkit_api::ObjectKey;
use labkit_client::{Body, Chunk};
use labkit_sim::watch;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::mpsc;

use super::{Machine, PodContainer, State};
use labkit_shell::FileView;

/// Maximum length of a line, as in containerd. A longer line becomes several lines.
const LINE_MAX: usize = 16 << 10;
/// Number of chunks buffered for an attached client. A client that falls further behind is disconnected.
const ATTACH_BUFFER_MAX: usize = 1024;
/// Maximum number of lines in a log. Further lines replace the oldest ones, like log rotation.
const LINES_MAX: usize = 10_000;
/// Maximum size of a log's lines. Counterpart: `containerLogMaxSize`.
const BYTES_MAX: usize = 10 << 20;

/// Selects a part of a log. Counterpart: `PodLogOptions`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LogOptions {
    pub follow: bool,
    /// Return the log of the previous run of the container.
    pub previous: bool,
    pub tail_lines: Option<i64>,
    pub since_seconds: Option<i64>,
    pub since_time: Option<Timestamp>,
    /// Maximum length of the response.
    pub limit_bytes: Option<i64>,
    pub timestamps: bool,
}

/// The reason why a log cannot be read. The messages are upstream's.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LogError {
    #[error("pod does not exist")]
    NoPod,
    #[error("container \"{container}\" in pod \"{pod}\" is not available")]
    NoContainer { container: String, pod: String },
    #[error("container \"{container}\" in pod \"{pod}\" is waiting to start: {reason}")]
    Waiting { container: String, pod: String, reason: String },
    #[error("previous terminated container \"{container}\" in pod \"{pod}\" not found")]
    NoPrevious { container: String, pod: String },
}

/// The log of one run of a container.
#[derive(Debug)]
pub(super) struct Log {
    /// The log's file on the machine shares them.
    lines: Arc<Mutex<Lines>>,
    /// Signals that the log takes more space on the machine's disk.
    usage_changed: Option<watch::Sender<()>>,
    /// Number of old lines that were dropped.
    dropped: usize,
    /// Signals each new line and the end of the container.
    changed: watch::Sender<()>,
    ended: bool,
    /// A line whose newline has not been written yet.
    partial_line: Vec<u8>,
    /// Channels of the attached clients.
    attached: Vec<mpsc::Sender<Bytes>>,
}

#[derive(Debug, Default)]
struct Lines {
    /// Each line with its newline, which the last one may lack.
    kept: VecDeque<(Timestamp, String)>,
    bytes: usize,
}

/// The logs of pods that have succeeded or failed, by pod and container. These pods do not run again in a copy.
#[derive(Debug, Clone, Default)]
pub(super) struct FinishedLogs(BTreeMap<(ObjectKey, String), Arc<Mutex<Lines>>>);

impl State {
    pub(super) fn finished_logs(&self) -> FinishedLogs {
        let mut logs = FinishedLogs::default();
        for (uid, (key, status)) in &self.reported {
            if !matches!(status.phase.as_deref(), Some("Succeeded" | "Failed")) {
                continue;
            }
            // A later run replaces an earlier one.
            for run in self.pods.get(uid).into_iter().flat_map(|pod| &pod.containers) {
                logs.0.insert((key.clone(), run.name.clone()), run.log.lines.clone());
            }
        }
        logs
    }
}

/// The CRI's format of log files. `P` marks a part of a line, `F` its end.
impl FileView for Lines {
    fn content(&self) -> Vec<u8> {
        let mut text = String::new();
        for (at, line) in &self.kept {
            let (tag, line) = line.strip_suffix('\n').map_or(('P', line.as_str()), |line| ('F', line));
            let _ = writeln!(text, "{at:.9} stdout {tag} {line}");
        }
        text.into_bytes()
    }
}

impl Default for Log {
    fn default() -> Log {
        Log {
            lines: Arc::default(),
            usage_changed: None,
            dropped: 0,
            changed: watch::Sender::new(()),
            ended: false,
            partial_line: Vec::new(),
            attached: Vec::new(),
        }
    }
}

impl Log {
    /// Creates the log of a container. It signals each line on `usage_changed`.
    pub fn on_disk(usage_changed: &watch::Sender<()>) -> Log {
        Log { usage_changed: Some(usage_changed.clone()), ..Log::default() }
    }

    /// Returns the log as a file, without copying it.
    pub fn file(&self) -> Arc<dyn FileView> {
        self.lines.clone()
    }

    /// Returns the size of the lines.
    pub fn bytes(&self) -> usize {
        self.lines().bytes
    }

    fn lines(&self) -> MutexGuard<'_, Lines> {
        self.lines.lock()
    }

    /// Appends a whole line.
    pub fn push(&mut self, at: Timestamp, mut line: String) {
        line.push('\n');
        if !self.attached.is_empty() {
            self.broadcast(line.clone().into());
        }
        self.append(at, line);
    }

    /// Appends the output of a process, which may contain partial lines.
    pub fn write(&mut self, at: Timestamp, bytes: &[u8]) {
        self.broadcast(Bytes::copy_from_slice(bytes));
        for byte in bytes {
            self.partial_line.push(*byte);
            if *byte == b'\n' || self.partial_line.len() >= LINE_MAX {
                let line = std::mem::take(&mut self.partial_line);
                self.append(at, String::from_utf8_lossy(&line).into_owned());
            }
        }
    }

    /// Returns a channel with the output from this point on. It closes when the container ends.
    pub fn attach(&mut self) -> mpsc::Receiver<Bytes> {
        let (sender, receiver) = mpsc::channel(ATTACH_BUFFER_MAX);
        if !self.ended {
            self.attached.push(sender);
        }
        receiver
    }

    fn broadcast(&mut self, bytes: Bytes) {
        self.attached.retain(|sender| sender.try_send(bytes.clone()).is_ok());
    }

    fn append(&mut self, at: Timestamp, line: String) {
        let mut lines = self.lines.lock();
        lines.bytes += line.len();
        while (lines.kept.len() == LINES_MAX || lines.bytes > BYTES_MAX)
            && let Some((_, oldest)) = lines.kept.pop_front()
        {
            lines.bytes -= oldest.len();
            self.dropped += 1;
        }
        lines.kept.push_back((at, line));
        drop(lines);
        if let Some(usage_changed) = &self.usage_changed {
            usage_changed.send_replace(());
        }
        self.changed.send_replace(());
    }

    pub fn end(&mut self, at: Timestamp) {
        self.ended = true;
        if !self.partial_line.is_empty() {
            let line = std::mem::take(&mut self.partial_line);
            self.append(at, String::from_utf8_lossy(&line).into_owned());
        }
        self.attached.clear();
        self.changed.send_replace(());
    }

    /// Returns the last lines, at most `lines_max` and `bytes_max`.
    pub fn end_text(&self, lines_max: usize, bytes_max: usize) -> String {
        let skipped = self.lines().kept.len().saturating_sub(lines_max);
        let text: String = self.lines().kept.iter().skip(skipped).map(|(_, line)| line.as_str()).collect();
        let start = text.ceil_char_boundary(text.len().saturating_sub(bytes_max));
        text[start..].to_owned()
    }

    /// Returns the last lines, or all, and the number of the next line.
    pub fn tail(&self, lines: Option<usize>) -> (String, usize) {
        let skipped = lines.map_or(0, |lines| self.lines().kept.len().saturating_sub(lines));
        self.read(self.dropped + skipped, None, false)
    }

    /// Signals each further line.
    pub fn changes(&self) -> watch::Receiver<()> {
        self.changed.subscribe()
    }

    /// Returns the lines from number `from` on that are not older than `oldest`, and the number of the next line.
    pub fn read(&self, from: usize, oldest: Option<Timestamp>, timestamps: bool) -> (String, usize) {
        let mut text = String::new();
        for (at, line) in self.lines().kept.iter().skip(from.saturating_sub(self.dropped)) {
            if oldest.is_some_and(|oldest| *at < oldest) {
                continue;
            }
            if timestamps {
                let _ = write!(text, "{at:.9} ");
            }
            text.push_str(line);
        }
        (text, self.dropped + self.lines().kept.len())
    }
}

impl Machine {
    /// Returns a container's log, as the kubelet's API serves it.
    pub fn logs(
        &self,
        namespace: &str,
        pod: &str,
        container: &str,
        options: &LogOptions,
    ) -> Result<Body, LogError> {
        let now = self.world().clock().now();
        let oldest = options
            .since_seconds
            .and_then(|seconds| now.checked_sub(SignedDuration::from_secs(seconds)).ok())
            .or(options.since_time);
        let selected = |log: &Log| {
            let tail = options.tail_lines.and_then(|lines| usize::try_from(lines).ok());
            let skipped = tail.map_or(0, |tail| log.lines().kept.len().saturating_sub(tail));
            log.read(log.dropped + skipped, oldest, options.timestamps)
        };
        let left = options.limit_bytes.and_then(|bytes| usize::try_from(bytes).ok()).unwrap_or(usize::MAX);
        let (uid, id) = match self.find_log(namespace, pod, container, options.previous) {
            Err(error @ (LogError::NoPod | LogError::NoContainer { .. })) if !options.previous => {
                let log = self.copied_log(namespace, pod, container).ok_or(error)?;
                return Ok(truncated(selected(&log).0, left));
            }
            found => found?,
        };
        let missing = || LogError::NoContainer { container: container.to_owned(), pod: pod.to_owned() };
        let (text, next) = self.with_log(&uid, &id, selected).ok_or_else(missing)?;
        if !options.follow || text.len() >= left {
            return Ok(truncated(text, left));
        }
        Ok(Body::Stream(Box::pin(self.follow(uid, id, (text, next, left), options.timestamps))))
    }

    /// Returns the whole log of a container's current or previous run.
    pub fn log_text(&self, container: &PodContainer, previous: bool) -> Result<String, LogError> {
        let PodContainer { pod, name, .. } = container;
        let (uid, id) = self.find_log(&pod.namespace, &pod.name, name, previous)?;
        self.with_log(&uid, &id, |log| log.tail(None).0).ok_or(LogError::NoPod)
    }

    fn follow(
        &self,
        uid: String,
        id: String,
        first: (String, usize, usize),
        timestamps: bool,
    ) -> impl futures::Stream<Item = Chunk> + Send + use<> {
        let machine = self.clone();
        futures::stream::unfold(first, move |(text, next, left)| {
            let (machine, uid, id) = (machine.clone(), uid.clone(), id.clone());
            async move {
                let (mut text, mut next) = (text, next);
                if left == 0 {
                    return None;
                }
                while text.is_empty() {
                    let (fresh, after, ended, mut changed) = machine.with_log(&uid, &id, |log| {
                        let (fresh, after) = log.read(next, None, timestamps);
                        (fresh, after, log.ended, log.changed.subscribe())
                    })?;
                    if fresh.is_empty() {
                        if ended {
                            return None;
                        }
                        changed.changed().await.ok()?;
                    }
                    (text, next) = (fresh, after);
                }
                let mut bytes = text.into_bytes();
                bytes.truncate(left);
                let left = left - bytes.len();
                Some((Chunk::from(Bytes::from(bytes)), (String::new(), next, left)))
            }
        })
    }

    fn copied_log(&self, namespace: &str, pod: &str, container: &str) -> Option<Log> {
        let state = self.inner.state.lock();
        let mut logs = state.copied_logs.0.iter();
        let (_, lines) =
            logs.find(|((key, name), _)| key.namespace == namespace && key.name == pod && name == container)?;
        Some(Log { lines: lines.clone(), ended: true, ..Log::default() })
    }

    fn with_log<T>(&self, uid: &str, id: &str, read: impl FnOnce(&Log) -> T) -> Option<T> {
        let state = self.inner.state.lock();
        let container = state.pods.get(uid)?.containers.iter().find(|container| container.id == id)?;
        Some(read(&container.log))
    }

    /// Returns the uid of the pod and the id of the requested run of the container.
    fn find_log(
        &self,
        namespace: &str,
        pod: &str,
        container: &str,
        previous: bool,
    ) -> Result<(String, String), LogError> {
        let state = self.inner.state.lock();
        let named = |key: &ObjectKey| key.namespace == namespace && key.name == pod;
        let reported = state.reported.iter().find(|(_, (key, _))| named(key));
        let running = state.pods.iter().find(|(_, known)| named(&known.id.key));
        let uid = reported.map(|(uid, _)| uid).or(running.map(|(uid, _)| uid)).ok_or(LogError::NoPod)?;
        let known = state.pods.get(uid).into_iter().flat_map(|pod| &pod.containers);
        let mut runs = known.filter(|run| run.name == container && run.has_run()).rev();
        let run = if previous { runs.nth(1) } else { runs.next() };
        let (container, pod) = (container.to_owned(), pod.to_owned());
        match run {
            Some(run) => Ok((uid.clone(), run.id.clone())),
            None if previous => Err(LogError::NoPrevious { container, pod }),
            None => match reported.and_then(|(_, (_, status))| waiting_reason(status, &container)) {
                Some(reason) => Err(LogError::Waiting { container, pod, reason }),
                None => Err(LogError::NoContainer { container, pod }),
            },
        }
    }
}

/// Upstream also truncates at any byte.
fn truncated(text: String, bytes_max: usize) -> Body {
    let mut bytes = text.into_bytes();
    bytes.truncate(bytes_max);
    Body::Full(Bytes::from(bytes))
}

fn waiting_reason(status: &PodStatus, container: &str) -> Option<String> {
    let all = status.init_container_statuses.iter().chain(&status.container_statuses).flatten();
    let own = all.into_iter().find(|status| status.name == container)?;
    own.state.as_ref()?.waiting.as_ref()?.reason.clone()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log() -> Log {
        let mut log = Log::default();
        for second in 0..3 {
            let at = Timestamp::from_second(second).unwrap();
            log.push(at, format!("line {second}"));
        }
        log
    }

    #[test]
    fn lines_are_selected_by_number_and_age() {
        assert_eq!(log().read(1, None, false), ("line 1\nline 2\n".to_owned(), 3));
        let oldest = Timestamp::from_second(2).unwrap();
        assert_eq!(log().read(0, Some(oldest), true).0, "1970-01-01T00:00:02.000000000Z line 2\n");
    }

    #[test]
    fn old_lines_are_dropped_without_renumbering_the_rest() {
        let mut log = log();
        for _ in 0..LINES_MAX {
            log.push(Timestamp::UNIX_EPOCH, "new".to_owned());
        }
        assert_eq!(log.read(LINES_MAX + 2, None, false), ("new\n".to_owned(), LINES_MAX + 3));
    }

    #[test]
    fn long_lines_are_dropped_at_the_maximum_size() {
        let mut log = Log::default();
        for _ in 0..1000 {
            log.push(Timestamp::UNIX_EPOCH, "x".repeat(LINE_MAX - 1));
        }
        assert_eq!((log.bytes(), log.read(0, None, false).0.len()), (BYTES_MAX, BYTES_MAX));
    }

    #[test]
    fn partial_writes_become_lines_and_reach_attached_clients_at_once() {
        let mut log = Log::default();
        let mut receiver = log.attach();
        log.write(Timestamp::UNIX_EPOCH, b"/ # l");
        log.write(Timestamp::UNIX_EPOCH, b"s\nbin");
        log.end(Timestamp::UNIX_EPOCH);
        assert_eq!(log.read(0, None, false).0, "/ # ls\nbin");
        assert_eq!(receiver.try_recv().unwrap(), &b"/ # l"[..]);
        assert_eq!(receiver.try_recv().unwrap(), &b"s\nbin"[..]);
        assert!(receiver.try_recv().is_err() && log.attach().try_recv().is_err());
    }

    #[test]
    fn errors_have_upstreams_messages() {
        let waiting =
            LogError::Waiting { container: "c".into(), pod: "p".into(), reason: "ContainerCreating".into() };
        assert_eq!(
            waiting.to_string(),
            "container \"c\" in pod \"p\" is waiting to start: ContainerCreating"
        );
    }
}
