//! `strings`: the readable parts of a binary file.

use super::text::content;
use crate::call::{Call, CommandResult};

const LENGTH_MIN: usize = 4;

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let mut code = 0;
    for name in call.inputs() {
        match content(call, &name).await {
            Ok(bytes) => drop(call.print(readable(&bytes)).await?),
            Err(message) => code = call.print_error(message).await?,
        }
    }
    Ok(code)
}

fn readable(bytes: &[u8]) -> Vec<u8> {
    let parts =
        bytes.split(|byte| !matches!(byte, b'\t' | b' '..=b'~')).filter(|part| part.len() >= LENGTH_MIN);
    parts.flat_map(|part| [part, b"\n"].concat()).collect()
}
