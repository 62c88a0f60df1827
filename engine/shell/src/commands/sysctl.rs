//! `sysctl`: reads kernel parameters from `/proc/sys`.

use crate::call::{Call, CommandResult};

const ROOT: &str = "/proc/sys";

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let mut names = call.operands().to_vec();
    if call.has("a") {
        let all = call.files().tree(ROOT).unwrap_or_default();
        let files = all.into_iter().filter(|(_, node)| !node.is_directory());
        names = files.map(|(path, _)| path[ROOT.len() + 1..].replace('/', ".")).collect();
    }
    if names.is_empty() {
        return call.print_error("no variables specified").await;
    }
    let mut code = 0;
    for name in names {
        if let Some((name, _)) = name.split_once('=') {
            code = call.print_error(format!("error setting key '{name}': Read-only file system")).await?;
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
            Err(error) => code = call.print_error(format!("error: '{path}': {error}")).await?,
        }
    }
    Ok(code)
}
