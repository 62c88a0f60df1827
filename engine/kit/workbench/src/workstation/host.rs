//! The workstation as the host of the commands. Its only lab is its own, and its files are on its simulated disk.

use std::path::{Path, PathBuf};

use async_trait::async_trait;
use labkit_cluster::node::HOME;
use labkit_cluster::shell::{Call, FileError};
use labkit_commands::arguments::LabSelector;
use labkit_commands::{CommandHost, Existing, Store, confirmation, submit};
use labkit_live::protocol::{Client, Reply, Request};
use labkit_live::{Restart, Termination, home};
use labkit_screen::{Failure, Screen};
use labkit_text::{Text, text};
use serde_json::Value;

use super::{Labkit, OfferedFile};

/// One run of the workstation's `labkit`.
#[derive(Clone, Copy)]
pub(super) struct Invocation<'a> {
    pub program: &'a Labkit,
    pub screen: &'a Screen,
    pub call: &'a Call<'a>,
}

impl Invocation<'_> {
    /// Fails if the command names another lab.
    pub fn select(&self, selector: &LabSelector) -> Result<Self, Failure> {
        let own = self.lab_name();
        if selector.name.as_ref().is_some_and(|name| !self.program.is_own_lab(name)) {
            let message = text!("this workstation belongs to the lab {own}");
            return Err(Failure::usage(message).next(text!("run the command without naming a lab")));
        }
        Ok(*self)
    }

    fn path(&self, path: &Path) -> String {
        self.call.path(&path.to_string_lossy())
    }
}

#[async_trait]
impl CommandHost for Invocation<'_> {
    fn lab(&self, selector: &LabSelector) -> Box<dyn Client + '_> {
        Box::new(OwnLab(self.select(selector)))
    }

    fn store(&self, selector: &LabSelector) -> Result<Box<dyn Store + '_>, Failure> {
        Ok(Box::new(self.select(selector)?))
    }

    fn read_file(&self, file: &Path, _: usize) -> Result<Option<Vec<u8>>, Failure> {
        match self.call.files().read(&self.path(file)) {
            Err(FileError::NotFound) => Ok(None),
            read => read.map(Some).map_err(|error| home::cannot_read(&file.to_string_lossy(), error)),
        }
    }

    fn write_file(&self, file: &Path, text: &str) -> Result<(), Failure> {
        self.write_private(file, text)
    }

    fn is_typed(&self) -> bool {
        self.call.io.stdin.is_terminal() && self.screen.is_terminal && !self.screen.json
    }

    async fn confirm(&self, question: &Text) -> Result<bool, Failure> {
        if !self.is_typed() {
            return Err(confirmation::unanswered(question));
        }
        confirmation::ask(self.screen, question);
        let reply = self.call.io.stdin.read_line().await;
        Ok(reply.is_some_and(|reply| confirmation::is_yes(self.screen, &reply)))
    }
}

impl Store for Invocation<'_> {
    fn lab_name(&self) -> &str {
        self.program.lab.options().lab.name()
    }

    fn snapshot_folder(&self) -> PathBuf {
        format!("{HOME}/.labkit/snapshots").into()
    }

    fn locate(&self, file: &Path) -> Option<PathBuf> {
        let path = self.path(file);
        self.call.files().size(&path).map(|_| path.into())
    }

    fn read_folder(&self, folder: &Path) -> Vec<(String, Vec<u8>)> {
        let files = self.call.files();
        let read = |name| files.read(&self.path(&folder.join(&name))).ok().map(|bytes| (name, bytes));
        files.list(&self.path(folder)).into_iter().flatten().filter_map(read).collect()
    }

    fn write_private(&self, file: &Path, text: &str) -> Result<(), Failure> {
        home::write(self.call.files(), &self.path(file), text.as_bytes(), self.call.now())
    }

    /// In a page, the files are also downloaded to the student's computer.
    fn write_submission(
        &self,
        _: &Screen,
        folder: &Path,
        files: &[(String, String)],
        existing: Existing,
    ) -> Result<(), Failure> {
        for (name, text) in files {
            let file = folder.join(name);
            let differs = self.call.files().read(&self.path(&file)).is_ok_and(|old| old != text.as_bytes());
            if differs && existing == Existing::Refuse {
                return Err(submit::already_exists(&file.to_string_lossy()));
            }
        }
        for (name, text) in files {
            let file = folder.join(name);
            self.write_private(&file, text)?;
            if let (Some(download), Some(name)) = (&self.program.download, file.file_name()) {
                download(OfferedFile { name: name.to_string_lossy().into_owned(), text: text.clone() });
            }
        }
        Ok(())
    }
}

/// The client for the workstation's lab. If the command has named another lab, each request fails with that error.
struct OwnLab<'a>(Result<Invocation<'a>, Failure>);

#[async_trait]
impl Client for OwnLab<'_> {
    async fn send(&self, request: Request) -> Result<Value, Failure> {
        let Invocation { program, screen, call } = self.0.clone()?;
        let lab = program.lab.clone();
        let screen = screen.clone();
        lab.note_request();
        let read = |file: &str| call.files().read(file).map_err(|error| home::cannot_read(file, error));
        if let Some(termination) = lab.plan_termination(&request, &read).await? {
            if let Termination::Restart(restart) = &termination {
                announce_restart(program, &screen, restart);
            }
            lab.end(termination);
            return Ok(Value::Null);
        }
        // The request continues after Ctrl-C, because the lab records it only at its end.
        let executing = labkit_sim::spawn(async move {
            let warn = |event| {
                if let Reply::Warning(warning) = event {
                    screen.warn(warning);
                }
            };
            lab.execute(request, &warn).await
        });
        executing.await.map_err(|error| Failure::bug(error.to_string()))?
    }
}

/// Tells the user why the terminal is about to close.
fn announce_restart(program: &Labkit, screen: &Screen, restart: &Restart) {
    // A page shows the notes itself, after the restart.
    let is_in_page = program.download.is_some();
    if !is_in_page && let Some(moved) = &restart.moved {
        for note in &moved.notes() {
            screen.print_error(note);
        }
    }
    screen.print_error(text!("Restarting the lab and the workstation. Your files are kept."));
}
