//! `vi`, `vim` and `nano`: open a file in the editor of the session's client.

use labkit_shell::{Call, Editor, FileError, parent};

use super::outcome::{ProgramResult, failure};

/// Maximum size of a file, in bytes.
const FILE_MAX: usize = 256 * 1024;

/// Runs `vi FILE...`. A file that the editor has not changed is neither written nor created.
pub(super) async fn run(call: &Call<'_>) -> ProgramResult {
    let (program, names) = (call.name(), call.arguments());
    if names.is_empty() || names.iter().any(|name| name.starts_with(['-', '+'])) {
        return failure(1, format!("{program}: expected file names without options: {program} FILE..."));
    }
    let Some(editor) = call.context.runtime.editor() else {
        let why = "this session cannot open your editor; connect with `labkit node`, or use `sed -i`";
        return failure(1, format!("{program}: {why}"));
    };
    for name in names {
        if let Err(why) = edit(&*editor, &call.path(name), call).await {
            return failure(1, format!("{program}: {name}: {why}"));
        }
    }
    Ok(0)
}

async fn edit(editor: &dyn Editor, path: &str, call: &Call<'_>) -> Result<(), String> {
    let files = call.files();
    let read = || match files.read(path) {
        Err(FileError::NotFound) if files.is_directory(parent(path)) == Some(true) => Ok(Vec::new()),
        other => other.map_err(|error| error.to_string()),
    };
    let old = read()?;
    let too_large = || format!("labkit edits files of at most {} KiB", FILE_MAX / 1024);
    if old.len() > FILE_MAX {
        return Err(too_large());
    }
    let new = editor.edit(call.name(), path, &old).await?;
    if new == old {
        return Ok(());
    }
    let saved = match read() {
        Err(why) => Err(why),
        Ok(current) if current != old => Err("the file has changed since the editor read it".to_owned()),
        Ok(_) if new.len() > FILE_MAX => Err(too_large()),
        Ok(_) => files.write(path, &new, false, call.now()).map_err(|error| error.to_string()),
    };
    saved.inspect_err(|_| editor.keep_copy())
}
