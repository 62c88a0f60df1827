//! Writes one of a lab's own submissions into a folder, from which a command can build an image. The lab may be built in.

use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;

use labkit_course::{Files, LabFolder, files_below};
use tempfile::TempDir;

/// `name` is `start`, `solution`, `right/NAME` or `wrong/NAME`. The last two get the files of `solution/` that they lack, so
/// they need only what differs. Returns `None` if there are no files.
pub fn own_program(files: &dyn Files, lab: &LabFolder, name: &str) -> io::Result<Option<TempDir>> {
    let read = |name: &str| files_below(files, &lab.dir.join(name).to_string_lossy()).0;
    let mut program = read(if name == "start" { name } else { "solution" });
    program.extend(read(name));
    if program.is_empty() {
        return Ok(None);
    }
    let folder = TempDir::with_prefix("labkit-build-")?;
    for (path, bytes) in program {
        let target = folder.path().join(path);
        fs::create_dir_all(target.parent().unwrap_or(folder.path()))?;
        // `Files` does not tell which are executable.
        File::options().write(true).create_new(true).mode(0o755).open(target)?.write_all(&bytes)?;
    }
    Ok(Some(folder))
}
