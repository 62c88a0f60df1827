//! The workstation: a simulated computer outside the cluster, with the shell of the nodes and the student's clients.

use std::collections::BTreeMap;
use std::sync::Arc;

use jiff::Timestamp;
use labkit_client::Session;
use labkit_shell::{
    Editor, Files, History, ProcessContext, Processes, Program, Runtime, Sockets, Volume, lazy_files,
};
use labkit_sim::{Component, watch};

use super::super::session::{Place, SessionOptions};
use super::files::with_bash;
use super::layouts::WORKSTATION_LAYOUT;
use super::programs::{Programs, of_every_machine};
pub use super::session::HOME;
use super::session::login_context;

/// The name of the workstation, wherever that of a node is expected.
pub const WORKSTATION: &str = "workstation";

/// A student's loops must run while the lab's clock is paused.
const INSTANT_STEPS: u32 = 1000;

/// The files and the history of a workstation. They belong to no world, so they can outlive a reset. Clones share them.
#[derive(Debug, Clone)]
pub struct WorkstationDisk {
    root: Volume,
    history: History,
}

impl Default for WorkstationDisk {
    fn default() -> WorkstationDisk {
        WorkstationDisk {
            root: Volume::new(Timestamp::UNIX_EPOCH).with_layout(&WORKSTATION_LAYOUT),
            history: History::default(),
        }
    }
}

impl WorkstationDisk {
    pub fn files(&self, now: Timestamp) -> Files {
        with_bash(self.root.clone(), now)
    }
}

/// A computer from which a student works on a cluster.
#[derive(Clone)]
pub struct Workstation {
    pub component: Component,
    pub disk: WorkstationDisk,
    /// Variables in addition to those of a node.
    pub environment: BTreeMap<String, String>,
    /// Programs in addition to the shell's tools and those of every machine.
    pub programs: Vec<(&'static str, Arc<dyn Program>)>,
    /// The program that runs for an unknown command.
    pub fallback: Option<Arc<dyn Program>>,
    pub sockets: Arc<dyn Sockets>,
    pub processes: Processes,
}

struct WorkstationRuntime {
    programs: Programs,
    fallback: Option<Arc<dyn Program>>,
    editor: Option<Arc<dyn Editor>>,
}

impl Runtime for WorkstationRuntime {
    fn installed(&self) -> Programs {
        self.programs.iter().cloned().chain(of_every_machine()).collect()
    }

    fn fallback(&self, _name: &str) -> Option<Arc<dyn Program>> {
        self.fallback.clone()
    }

    fn machine_name(&self) -> Option<&str> {
        Some(WORKSTATION)
    }

    fn is_replayed(&self) -> bool {
        false
    }

    fn instant_steps(&self) -> u32 {
        INSTANT_STEPS
    }

    fn editor(&self) -> Option<Arc<dyn Editor>> {
        self.editor.clone()
    }
}

impl Workstation {
    /// Opens a session. Without a command, it runs a shell.
    pub fn open_session(&self, options: SessionOptions) -> Session {
        let files = self.disk.files(self.component.world().clock().now());
        let (programs, fallback) = (self.programs.clone(), self.fallback.clone());
        let runtime = WorkstationRuntime { programs, fallback, editor: options.editor.clone() };
        let mut context = ProcessContext {
            files: lazy_files(move || files),
            processes: self.processes.clone(),
            sockets: self.sockets.clone(),
            runtime: Arc::new(runtime),
            ..login_context(&self.component, WORKSTATION, options.tty)
        };
        context.environment_mut().extend(self.environment.clone());
        let place = Place {
            component: self.component.clone(),
            ended: watch::channel(false).1,
            history: self.disk.history.clone(),
            context: Box::new(move |interrupts| Some(ProcessContext { interrupts, ..context })),
        };
        place.open(options)
    }
}
