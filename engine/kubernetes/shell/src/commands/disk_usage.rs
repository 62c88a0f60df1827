//! `df` and `du`. The size of a file system is the limit at which writes to it really fail.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use super::listing::short_size;
use crate::call::{Call, CommandResult};
use crate::files::parent;

/// Files occupy whole blocks.
const BLOCK_BYTES: usize = 4096;

/// Runs `df [FILE]...`.
pub(super) async fn df(call: &Call<'_>) -> CommandResult {
    let (mut shown, mut code) = (Vec::new(), 0);
    for name in call.operands() {
        match call.files().file_system_of(&call.path(name)) {
            Some(found) => shown.push(found),
            None => code = call.print_error(format!("{name}: can't find mount point")).await?,
        }
    }
    if call.operands().is_empty() {
        shown = call.files().file_systems();
    }
    let unit = if call.has("h") {
        "Size"
    } else if call.has("m") {
        "1M-blocks"
    } else {
        "1K-blocks"
    };
    let kind = |kind: &str| if call.has("T") { format!("{kind:<10} ") } else { String::new() };
    let mut text =
        format!("Filesystem           {}{unit:>9}      Used Available Use% Mounted on\n", kind("Type"));
    for own in shown {
        let [all, used, free] =
            [own.capacity, own.used, own.capacity.saturating_sub(own.used)].map(|bytes| size(call, bytes));
        let percent = (100 * own.used + own.capacity / 2) / own.capacity.max(1);
        let (device, kind, path) = (own.device, kind(own.kind), own.path);
        let _ = writeln!(text, "{device:<20} {kind}{all:>9} {used:>9} {free:>9} {percent:>3}% {path}");
    }
    call.print(text).await?;
    Ok(code)
}

/// Runs `du [FILE]...`.
pub(super) async fn du(call: &Call<'_>) -> CommandResult {
    let depth_max = match call.options.value("d").map(|text| (text, text.parse::<usize>())) {
        _ if call.has("s") => 0,
        None => usize::MAX,
        Some((_, Ok(depth))) => depth,
        Some((text, Err(_))) => return call.print_error(format!("invalid number '{text}'")).await,
    };
    let here = [".".to_owned()];
    let (mut total, mut code) = (0, 0);
    for name in if call.operands().is_empty() { &here } else { call.operands() } {
        let start = call.files().resolve(&call.path(name), false);
        let (start, nodes) = match start.and_then(|path| call.files().tree(&path).map(|nodes| (path, nodes)))
        {
            Ok(found) => found,
            Err(error) => {
                code = call.print_error(format!("{name}: {error}")).await?;
                continue;
            }
        };
        let mut contents = BTreeMap::<&str, usize>::new();
        let mut text = String::new();
        // In reverse order, a directory comes after all that it contains.
        for (path, node) in nodes.iter().rev() {
            let bytes =
                node.size().next_multiple_of(BLOCK_BYTES) + contents.remove(path.as_str()).unwrap_or(0);
            let below = path[start.len()..].trim_start_matches('/');
            if node.is_directory()
                && let Err(error) = call.files().require_content(node)
            {
                code = call.print_error(format!("can't open '{path}': {error}")).await?;
            }
            if below.is_empty() {
                total += bytes;
                let _ = writeln!(text, "{}\t{name}", size(call, bytes));
                continue;
            }
            *contents.entry(parent(path)).or_default() += bytes;
            if below.split('/').count() <= depth_max && (node.is_directory() || call.has("a")) {
                let _ = writeln!(text, "{}\t{}/{below}", size(call, bytes), name.trim_end_matches('/'));
            }
        }
        call.print(text).await?;
    }
    if call.has("c") {
        call.print(format!("{}\ttotal\n", size(call, total))).await?;
    }
    Ok(code)
}

fn size(call: &Call<'_>, bytes: usize) -> String {
    if call.has("h") {
        return short_size(bytes);
    }
    bytes.div_ceil(if call.has("m") { 1 << 20 } else { 1 << 10 }).to_string()
}
