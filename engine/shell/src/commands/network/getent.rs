//! `getent hosts`: resolves names as programs do, with `/etc/hosts` first.

use crate::call::{Call, CommandResult};

/// Exit code if a name was not found.
const NOT_FOUND: i32 = 2;

pub(crate) async fn run(call: &Call<'_>) -> CommandResult {
    let names = match call.arguments() {
        [database, names @ ..] if database == "hosts" && !names.is_empty() => names,
        [database, ..] if database != "hosts" => {
            call.io.stderr.write(format!("Unknown database: {database}\n")).await?;
            return Ok(1);
        }
        _ => {
            call.io.stderr.write("Usage: getent hosts NAME...\n").await?;
            return Ok(1);
        }
    };
    let mut code = 0;
    for name in names {
        let resolved = call.context.resolve(name).await;
        if resolved.is_empty() {
            code = NOT_FOUND;
        }
        for (address, names) in resolved {
            call.print(format!("{:<15} {names}\n", address.to_string())).await?;
        }
    }
    Ok(code)
}
