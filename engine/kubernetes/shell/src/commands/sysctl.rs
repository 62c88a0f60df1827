//! `sysctl`: reads and writes the kernel parameters in `/proc/sys`. They have no effect. A node has its own `sysctl`.

use labkit_gaps::Gap;

use crate::call::{Call, CommandResult};
use crate::files::{FileError, absolute, parent};

const ROOT: &str = "/proc/sys";

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let mut names = call.operands().to_vec();
    if call.has("a") {
        if let Some(surplus) = names.first() {
            return call.print_error(format!("extra operand '{surplus}'")).await;
        }
        let all = call.files().tree(ROOT).unwrap_or_default();
        let files = all.into_iter().filter(|(_, node)| !node.is_directory());
        names = files.map(|(path, _)| path[ROOT.len() + 1..].replace('/', ".")).collect();
    }
    if call.files().node(ROOT).is_none() {
        return call
            .refuse(Gap::Difference(labkit_text::text!(
                "kernel parameters are simulated only in pods and on nodes"
            )))
            .await;
    }
    if names.is_empty() {
        return call.print_error("no variables specified").await;
    }
    let mut code = 0;
    for name in names {
        if let Some((name, value)) = name.split_once('=') {
            code = code.max(set(call, name, value).await?);
            continue;
        }
        let path = format!("{ROOT}/{}", name.replace('.', "/"));
        match call.files().read(&path) {
            Ok(value) => {
                let value = String::from_utf8_lossy(&value).into_owned();
                let name = name.replace('/', ".");
                call.print(if call.has("n") { value } else { format!("{name} = {value}") }).await?;
            }
            Err(_) if call.has("e") => {}
            Err(error) => {
                call.files().report_if_lacking(&path);
                code = call.print_error(format!("error: '{path}': {error}")).await?;
            }
        }
    }
    Ok(code)
}

async fn set(call: &Call<'_>, name: &str, value: &str) -> CommandResult {
    let (root, path) = (call.files().root(), absolute(ROOT, &name.replace('.', "/")));
    let written = if call.context.runtime.is_privileged() {
        let write = |()| root.write(&path, format!("{value}\n").as_bytes(), false, call.now());
        root.make_directories(parent(&path), call.now()).and_then(write)
    } else {
        Err(FileError::ReadOnly)
    };
    if let Err(error) = written {
        return call.print_error(format!("error setting key '{name}': {error}")).await;
    }
    if !call.has("q") {
        call.print(format!("{name} = {value}\n")).await?;
    }
    call.fail(0, Gap::no_effect(name).message() + "\n").await
}
