//! `etcdutl`, and the same commands of `etcdctl`: they work on the files of a node or a container.

use std::sync::Arc;

use labkit_etcd::ctl::{self, Offline};
use labkit_gaps::Gap;
use labkit_shell::{Call, CommandResult, Program, absolute, parent, program_fn};

use crate::control_plane::data_directories::{DATABASE, refuse_note};

const USAGE: &str = "Usage:
  etcdutl snapshot restore <filename> --data-dir <directory>
  etcdutl snapshot status <filename>
  etcdutl version
";

pub(crate) fn program() -> Arc<dyn Program> {
    program_fn((), |(), call| {
        Box::pin(async move {
            match (run_offline(call), call.arguments()) {
                (Some(command), _) => finish(command, call).await,
                (None, [word]) if word == "version" => {
                    call.print(format!("etcdutl version: {}\n", labkit_etcd::VERSION)).await.map(|()| 0)
                }
                (None, words) if words.iter().any(|word| word == "-h" || word.ends_with("help")) => {
                    call.print(USAGE).await.map(|()| 0)
                }
                (None, _) => call.refuse(Gap::only("etcdutl", "`snapshot restore`, `snapshot status`")).await,
            }
        })
    })
}

/// Returns `None` if the command needs a connection.
pub(super) fn run_offline(call: &Call<'_>) -> Option<Offline> {
    let words: Vec<&str> = call.arguments().iter().map(String::as_str).collect();
    ctl::run_offline(&words, &|file| {
        let read = call.files().read(&call.path(file));
        let content = read.map_err(|error| format!("open {file}: {}", error.to_string().to_lowercase()))?;
        refuse_note(&content).map(|()| content)
    })
}

/// Prints the output of a command, or creates its data directory.
pub(super) async fn finish(command: Offline, call: &Call<'_>) -> CommandResult {
    let (directory, database) = match command {
        Offline::Output(output) => return super::etcdctl::print(output, call).await,
        Offline::Restore { directory, database } => (directory, database),
    };
    let (files, root) = (call.files(), call.path(&directory));
    if files.list(&root).is_ok_and(|names| !names.is_empty()) {
        return call.fail(1, format!("Error: data-dir {directory:?} not empty or could not be read\n")).await;
    }
    let path = absolute(&root, DATABASE);
    let made = files.make_directories(parent(&path), call.now());
    if let Err(error) = made.and_then(|()| files.write(&path, &database, false, call.now())) {
        return call.fail(1, format!("Error: open {path}: {}\n", error.to_string().to_lowercase())).await;
    }
    let line = format!("{:.0}\tinfo\trestored snapshot\t{{\"data-dir\": {directory:?}}}\n", call.now());
    call.io.stderr.write(line).await.map(|()| 0)
}
