//! `gzip`, `gunzip` and `zcat`. The compressed bytes are valid, but differ from those of GNU gzip.

use std::io::{BufRead, Cursor, Read};

use flate2::Compression;
use flate2::bufread::{GzDecoder, GzEncoder};

use super::text::{TEXT_MAX, content};
use crate::call::{Call, CommandResult};

pub(super) const MAGIC: [u8; 2] = [0x1f, 0x8b];
const SUFFIX: &str = ".gz";

pub(super) fn compress(plain: Vec<u8>) -> Vec<u8> {
    let mut packed = Vec::new();
    let mut encoder = GzEncoder::new(Cursor::new(plain), Compression::fast());
    encoder.read_to_end(&mut packed).expect("a vector can be read");
    packed
}

pub(super) fn decompress(packed: Vec<u8>) -> Result<Vec<u8>, &'static str> {
    let mut packed = Cursor::new(packed);
    let mut plain = Vec::new();
    loop {
        let room = TEXT_MAX - plain.len();
        match GzDecoder::new(&mut packed).take(room as u64).read_to_end(&mut plain) {
            Ok(length) if length == room => return Err("archive is too long"),
            Ok(_) => {}
            Err(_) => return Err("invalid gzip data"),
        }
        // Concatenated files are one file. Anything else at the end, such as the padding of `tar`, is ignored.
        if !packed.fill_buf().is_ok_and(|rest| rest.starts_with(&MAGIC)) {
            return Ok(plain);
        }
    }
}

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let mut code = 0;
    for name in call.inputs() {
        let result = match convert(call, &name).await {
            Ok(bytes) if name == "-" || call.has("c") || call.name() == "zcat" => {
                Ok(call.print(bytes).await?)
            }
            Ok(bytes) => replace(call, &name, &bytes),
            Err(message) => Err(message),
        };
        if let Err(message) = result {
            code = call.print_error(message).await?;
        }
    }
    Ok(code)
}

fn decompresses(call: &Call<'_>) -> bool {
    call.name() != "gzip" || call.has("d")
}

async fn convert(call: &Call<'_>, name: &str) -> Result<Vec<u8>, String> {
    let bytes = content(call, name).await?;
    if decompresses(call) { Ok(decompress(bytes)?) } else { Ok(compress(bytes)) }
}

/// Replaces `NAME` with `NAME.gz`, or the reverse.
fn replace(call: &Call<'_>, name: &str, bytes: &[u8]) -> Result<(), String> {
    let new_name = if decompresses(call) {
        let plain = name.strip_suffix(SUFFIX).map(str::to_owned);
        let archive = || name.strip_suffix(".tgz").map(|stem| format!("{stem}.tar"));
        plain.or_else(archive).ok_or_else(|| format!("{name}: unknown suffix - ignored"))?
    } else {
        format!("{name}{SUFFIX}")
    };
    let files = call.files();
    let old = call.path(name);
    let new = call.path(&new_name);
    if files.node(&new).is_some() && !call.has("f") {
        return Err(format!("can't open '{new_name}': File exists"));
    }
    let cannot_write = |error| format!("can't open '{new_name}': {error}");
    files.write(&new, bytes, false, call.now()).map_err(cannot_write)?;
    if let Some(original) = files.node(&old) {
        files.set_mode(&new, original.mode).map_err(cannot_write)?;
    }
    if call.has("k") {
        return Ok(());
    }
    files.remove(&old, false).map_err(|error| format!("can't remove file '{name}': {error}"))
}
