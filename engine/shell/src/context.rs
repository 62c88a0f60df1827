//! The environment of a process.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_sim::World;
use labkit_sim::watch;

use super::files::{Files, absolute};
use super::processes::Processes;
use super::sockets::Sockets;
use super::streams::{Io, Sink, StreamError};

/// The environment of a process.
#[derive(Clone)]
pub struct ProcessContext {
    pub world: World,
    pub files: Files,
    pub environment: BTreeMap<String, String>,
    pub working_directory: String,
    /// User id and group id.
    pub ids: (i64, i64),
    /// Whether the process runs on a terminal.
    pub is_terminal: bool,
    /// Signals each Ctrl-C.
    pub interrupts: watch::Receiver<()>,
    /// The container's processes.
    pub processes: Processes,
    /// The output of the container's first process: `/proc/1/fd/1`.
    pub main_output: Sink,
    pub sockets: Arc<dyn Sockets>,
    /// Programs of the image that the shell of a container's first process can start.
    pub other_programs: Option<OtherPrograms>,
    /// Programs that only this container or machine has.
    pub more_programs: Option<Arc<dyn MorePrograms>>,
}

/// Programs that only some containers and machines have, such as `etcdctl`.
pub trait MorePrograms: Send + Sync {
    fn has(&self, name: &str) -> bool;

    /// Runs the program `name`, the last part of the first word. Returns its exit code.
    fn run<'a>(
        &'a self,
        name: &'a str,
        words: &'a [String],
        context: &'a ProcessContext,
        io: Io,
    ) -> BoxFuture<'a, Result<i32, StreamError>>;
}

impl ProcessContext {
    /// Returns the absolute path of a file.
    pub fn path(&self, name: &str) -> String {
        absolute(&self.working_directory, name)
    }

    /// Finds one of [`ProcessContext::more_programs`], by its name or its path in a directory for programs.
    pub fn find_more<'a>(&self, word: &'a str) -> Option<(&'a str, Arc<dyn MorePrograms>)> {
        let name = match word.rsplit_once('/') {
            Some(("/bin" | "/usr/bin" | "/sbin" | "/usr/sbin" | "/usr/local/bin", name)) => name,
            Some(_) => return None,
            None => word,
        };
        let programs = self.more_programs.as_ref().filter(|programs| programs.has(name))?;
        Some((name, programs.clone()))
    }
}

/// Starts a program of the image that the shell does not have. Returns `None` if the image does not contain it.
pub type OtherPrograms = Arc<dyn Fn(&str) -> Option<OtherProgram> + Send + Sync>;

/// A program of the image that the shell does not have.
pub struct OtherProgram {
    pub running: BoxFuture<'static, i32>,
    pub exits_on_sigterm: bool,
}

/// The default `PATH`.
pub const PATH_DEFAULT: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// Returns the directories that are searched for programs.
pub(crate) fn path_of(environment: &BTreeMap<String, String>) -> &str {
    environment.get("PATH").map_or(PATH_DEFAULT, String::as_str)
}
