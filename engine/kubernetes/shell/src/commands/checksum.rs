//! `sha1sum`, `sha256sum`, `sha512sum` and `shasum`.

use labkit_gaps::Gap;
use sha1::Sha1;
use sha2::{Digest, Sha256, Sha512};

use super::text::content;
use crate::call::{Call, CommandResult};

type Hash = fn(&[u8]) -> String;

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let bits = call.options.value("a").unwrap_or(call.name().trim_matches(char::is_alphabetic));
    let hash: Hash = match bits {
        "" | "1" => |bytes| base16ct::lower::encode_string(&Sha1::digest(bytes)),
        "256" => |bytes| base16ct::lower::encode_string(&Sha256::digest(bytes)),
        "512" => |bytes| base16ct::lower::encode_string(&Sha512::digest(bytes)),
        _ => {
            return call.refuse(Gap::only("shasum", "-a 1, -a 256, -a 512")).await;
        }
    };
    if let Some(option) = ["quiet", "status"].into_iter().find(|option| call.has(option) && !call.has("c")) {
        return call.print_error(format!("--{option} requires --check")).await;
    }
    let mut code = 0;
    for name in call.inputs() {
        code |= match content(call, &name).await {
            Ok(list) if call.has("c") => verify(call, hash, &name, &String::from_utf8_lossy(&list)).await?,
            Ok(bytes) => call.print(format!("{}  {name}\n", hash(&bytes))).await.map(|()| 0)?,
            Err(message) => call.print_error(message).await?,
        };
    }
    Ok(code)
}

/// Checks the files of a list whose lines are `SUM  NAME`.
async fn verify(call: &Call<'_>, hash: Hash, list_name: &str, list: &str) -> CommandResult {
    let (length, mut checked, mut failed) = (hash(b"").len(), 0, 0);
    for line in list.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let Some((sum, name)) = line.trim_start().split_once(' ').filter(|(sum, _)| sum.len() == length)
        else {
            call.print_error(format!("{list_name}: improperly formatted line '{line}'")).await?;
            continue;
        };
        let name = name.strip_prefix([' ', '*']).unwrap_or(name);
        let verdict = match content(call, name).await {
            Ok(bytes) if hash(&bytes).eq_ignore_ascii_case(sum) => "OK",
            Ok(_) => "FAILED",
            Err(message) => call.print_error(message).await.map(|_| "FAILED open or read")?,
        };
        (checked, failed) = (checked + 1, failed + usize::from(verdict != "OK"));
        let is_hidden = call.has("status") || (call.has("quiet") && verdict == "OK");
        if !is_hidden {
            call.print(format!("{name}: {verdict}\n")).await?;
        }
    }
    match (checked, failed) {
        (0, _) => call.print_error(format!("{list_name}: no checksum lines found")).await,
        (_, 0) => Ok(0),
        _ if call.has("status") => Ok(1),
        _ => {
            call.print_error(format!("WARNING: {failed} of {checked} computed checksums did NOT match")).await
        }
    }
}
