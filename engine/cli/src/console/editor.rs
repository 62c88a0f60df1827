//! Opens the files of a node in the user's editor, on the client's side of a session.

use std::fs::Permissions;
use std::io::{IsTerminal, stdin};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use labkit_local::storage::environment::variable;
use labkit_text::{Text, text};
use tempfile::TempDir;

/// The editors that a node has. Without `$VISUAL` and `$EDITOR`, the one of the same name runs, or else another one.
const EDITORS: [&str; 3] = ["vi", "nano", "vim"];

/// A private copy of a file, which is deleted unless it is kept.
pub struct EditedFile {
    folder: TempDir,
    path: PathBuf,
}

impl EditedFile {
    pub fn create(file: &str, content: &[u8]) -> Result<EditedFile, Text> {
        let create = || {
            let folder = tempfile::Builder::new()
                .prefix("labkit-edit-")
                .permissions(Permissions::from_mode(0o700))
                .tempdir()?;
            // The editor selects the syntax by the file's name.
            let path = folder.path().join(Path::new(file).file_name().unwrap_or("file".as_ref()));
            std::fs::write(&path, content)?;
            Ok(EditedFile { folder, path })
        };
        create().map_err(|error: std::io::Error| text!("cannot create a temporary file: {error}"))
    }

    /// Runs the editor, and returns the new content. `program` is the editor that the user has started on the node.
    pub fn edit(&self, program: &str) -> Result<Vec<u8>, Text> {
        let editor = select(program)?;
        let status =
            Command::new("/bin/sh").arg("-c").arg(format!("{editor} \"$0\"")).arg(&self.path).status();
        let error = match status {
            Ok(status) if status.success() => match self.read() {
                Ok(content) => return Ok(content),
                Err(error) => error.to_string(),
            },
            Ok(status) => status.to_string(),
            Err(error) => error.to_string(),
        };
        Err(text!("the editor {editor} failed ({error}), so the file was not changed"))
    }

    pub fn read(&self) -> std::io::Result<Vec<u8>> {
        std::fs::read(&self.path)
    }

    /// Keeps the copy. Returns a note that says where it is.
    pub fn keep(self) -> Text {
        let _ = self.folder.keep();
        let path = self.path.display().to_string();
        text!("note: your version of the file is saved on your computer: {path}")
    }
}

/// Returns the shell command of the editor.
fn select(program: &str) -> Result<String, Text> {
    if let Some(editor) = variable("VISUAL").or_else(|| variable("EDITOR")) {
        return Ok(editor);
    }
    if !stdin().is_terminal() {
        return Err(text!("an editor needs a terminal; to use a program that needs none, set EDITOR"));
    }
    let folders: Vec<PathBuf> = std::env::split_paths(&variable("PATH").unwrap_or_default()).collect();
    let mut editors = EDITORS.into_iter().filter(|editor| *editor == program).chain(EDITORS);
    let installed = editors.find(|editor| folders.iter().any(|folder| folder.join(editor).is_file()));
    installed.map(str::to_owned).ok_or_else(|| {
        text!("your computer has neither vi nor nano; set EDITOR to the command of your editor")
    })
}
