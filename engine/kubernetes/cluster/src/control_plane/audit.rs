//! The files of the audit log on a node.

use std::sync::Arc;

use labkit_apiserver::LogFiles;
use labkit_node::SystemFiles;
use labkit_sim::{World, effects};

use super::logs::ComponentLog;
use crate::cluster::Inner;
use crate::target::Target;

/// Returns the file system for an API server's audit log. This is the container's file system if a container started
/// the server, otherwise the node's; the paths are the same. Returns `None` without control-plane nodes.
pub(crate) fn log_files(inner: &Inner, index: u8) -> Option<Arc<dyn LogFiles>> {
    let target = Target::ApiServer(index);
    let files = inner.control_plane.launch(inner, &target)?.files.clone();
    let log = inner.control_plane.logs.get(&target)?.clone();
    Some(Arc::new(ServerFiles { world: inner.world.clone(), files, log }))
}

#[derive(Debug)]
struct ServerFiles {
    world: World,
    files: SystemFiles,
    log: ComponentLog,
}

impl LogFiles for ServerFiles {
    fn size(&self, path: &str) -> usize {
        self.files.size(path)
    }

    fn append(&self, path: &str, text: &str) -> Result<(), String> {
        effects::ignore(|| self.files.append(path, text))
    }

    fn rename(&self, path: &str, to: &str) -> Result<(), String> {
        effects::ignore(|| self.files.rename(path, to))
    }

    fn remove(&self, path: &str) -> Result<(), String> {
        effects::ignore(|| self.files.remove(path))
    }

    fn list(&self, directory: &str) -> Vec<String> {
        self.files.list(directory)
    }

    fn print(&self, line: &str) {
        self.log.push(self.world.clock().now(), line.to_owned());
    }
}
