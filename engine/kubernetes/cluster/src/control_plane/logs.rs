//! The logs of the components that run in containers.

use std::collections::VecDeque;
use std::fmt;
use std::sync::Arc;

use jiff::Timestamp;
use labkit_shell::LogWriter;
use labkit_sim::{LogFormat, LogSink, World};
use parking_lot::Mutex;

use crate::target::Target;

/// Maximum number of lines that wait for a container.
const WAITING_MAX: usize = 1000;

/// The log of a component. Lines go to the component's container. While there is no container, the newest lines are
/// buffered.
#[derive(Clone, Default)]
pub(super) struct ComponentLog(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    container: Option<LogWriter>,
    waiting: VecDeque<(Timestamp, String)>,
}

/// The connection between a log and its container. It ends when this value is dropped.
pub(super) struct Attachment(ComponentLog, LogWriter);

impl fmt::Debug for ComponentLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ComponentLog").finish_non_exhaustive()
    }
}

impl ComponentLog {
    /// Receives the log of the component's next runs.
    pub fn connect(&self, world: &World, target: &Target, verbosity: u8) {
        let format = if matches!(target, Target::Etcd(_)) { LogFormat::Json } else { LogFormat::Klog };
        let log = self.clone();
        let write = Arc::new(move |at, line| log.push(at, line));
        world.set_log_sink(&target.component(), LogSink { verbosity, format, write });
    }

    /// Sends the waiting lines and all further ones to a container.
    pub fn attach(&self, container: LogWriter) -> Attachment {
        let mut state = self.0.lock();
        for (at, line) in state.waiting.drain(..) {
            container(at, line);
        }
        state.container = Some(container.clone());
        Attachment(self.clone(), container)
    }

    /// Writes a line.
    pub fn push(&self, at: Timestamp, line: String) {
        let mut state = self.0.lock();
        match &state.container {
            Some(container) => container(at, line),
            None => {
                if state.waiting.len() == WAITING_MAX {
                    state.waiting.pop_front();
                }
                state.waiting.push_back((at, line));
            }
        }
    }
}

impl Drop for Attachment {
    fn drop(&mut self) {
        // The next container may already be attached.
        self.0.0.lock().container.take_if(|container| Arc::ptr_eq(container, &self.1));
    }
}
