//! Log lines of components. A component writes its log only if the world has a [`LogSink`] for it. Without one, messages
//! are not even formatted.

use std::fmt;
use std::panic::Location;
use std::sync::Arc;

use jiff::Timestamp;

use crate::tasks::{Component, current_component};

/// Receives the log lines of a component.
#[derive(Clone)]
pub struct LogSink {
    /// Messages of a higher level are left out (`--v`).
    pub verbosity: u8,
    pub format: LogFormat,
    pub write: Arc<dyn Fn(Timestamp, String) + Send + Sync>,
}

/// The format of log lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LogFormat {
    /// klog's format, which Kubernetes uses.
    Klog,
    /// JSON objects, as etcd writes them.
    Json,
}

impl fmt::Debug for LogSink {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LogSink").field("verbosity", &self.verbosity).finish_non_exhaustive()
    }
}

/// Logs a message of the current component, if its log has this verbosity. Structured messages have klog's form:
/// `"Started controller" controller="deployment-controller"`.
#[track_caller]
pub fn log_info(verbosity: u8, message: impl FnOnce() -> String) {
    log_info_at(Location::caller(), verbosity, message);
}

/// Like [`log_info`], for the code at another place.
pub fn log_info_at(place: &Location<'_>, verbosity: u8, message: impl FnOnce() -> String) {
    if let Some(component) = current_component().filter(|component| component.logs(verbosity)) {
        component.write_log('I', place, &message());
    }
}

/// Logs a warning of the current component.
#[track_caller]
pub fn log_warning(message: impl FnOnce() -> String) {
    if let Some(component) = current_component().filter(|component| component.logs(0)) {
        component.write_log('W', Location::caller(), &message());
    }
}

/// Logs an error of the current component.
#[track_caller]
pub fn log_error(message: impl FnOnce() -> String) {
    if let Some(component) = current_component().filter(|component| component.logs(0)) {
        component.write_log('E', Location::caller(), &message());
    }
}

impl Component {
    /// Whether the component logs messages of this level.
    pub fn logs(&self, verbosity: u8) -> bool {
        self.log_sink().is_some_and(|sink| verbosity <= sink.verbosity)
    }

    fn write_log(&self, severity: char, place: &Location<'_>, message: &str) {
        let Some(sink) = self.log_sink() else { return };
        let now = self.world().clock().now();
        let line = match sink.format {
            LogFormat::Klog => klog_line(severity, now, place, message),
            LogFormat::Json => json_line(severity, now, place, message),
        };
        (sink.write)(now, line);
    }
}

/// Returns `deployment.rs:47` for line 47 of `deployment.rs` or `deployment/mod.rs`.
fn short_place(place: &Location<'_>) -> String {
    let path = place.file().trim_end_matches("/mod.rs").trim_end_matches(".rs");
    format!("{}.rs:{}", path.rsplit('/').next().unwrap_or_default(), place.line())
}

fn klog_line(severity: char, now: Timestamp, place: &Location<'_>, message: &str) -> String {
    let time = now.strftime("%m%d %H:%M:%S.%6f");
    format!("{severity}{time}       1 {}] {message}", short_place(place))
}

fn json_line(severity: char, now: Timestamp, place: &Location<'_>, message: &str) -> String {
    let level = match severity {
        'E' => "error",
        'W' => "warn",
        _ => "info",
    };
    let (time, message) = (now.strftime("%FT%T.%6fZ"), serde_json::Value::from(message));
    format!(
        "{{\"level\":\"{level}\",\"ts\":\"{time}\",\"caller\":\"{}\",\"msg\":{message}}}",
        short_place(place)
    )
}

#[cfg(test)]
mod tests {

    use parking_lot::Mutex;

    use super::*;
    use crate::{Pace, run};

    #[test]
    fn a_component_logs_up_to_its_verbosity() {
        let lines = Arc::new(Mutex::new(Vec::new()));
        let written = lines.clone();
        run(Pace::Virtual, 1, |world| async move {
            let write = Arc::new(move |_, line: String| written.lock().push(line));
            world.set_log_sink("scheduler", LogSink { verbosity: 2, format: LogFormat::Klog, write });
            let log = || async {
                log_info(2, || "\"Bound\" pod=\"a\"".to_owned());
                log_info(3, || panic!("a message above the verbosity is not formatted"));
            };
            world.component("scheduler").run(log()).await;
            world.component("other").run(log()).await;
        });
        let lines = lines.lock();
        let [line] = lines.as_slice() else { panic!("{lines:?}") };
        assert!(line.starts_with("I0101 00:00:00.000000       1 log.rs:"), "{line}");
        assert!(line.ends_with("] \"Bound\" pod=\"a\""), "{line}");
    }
}
