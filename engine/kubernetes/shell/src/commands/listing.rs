//! `ls` and `stat`. On a machine, `ls` has the layout and the exit codes of GNU's.

use jiff::Timestamp;
use labkit_gaps::Gap;

use super::lookup::program_names;
use crate::accounts::Accounts;
use crate::call::{Call, CommandResult};
use crate::columns::in_columns;
use crate::credentials::{SETGID, SETUID, STICKY};
use crate::files::{Content, Node, absolute};
use crate::streams::Sink;

type Entry = (String, Node);

/// GNU's `ls` shows the time of a file up to this age in seconds, which is half a year, and otherwise its year.
const RECENT_MAX: i64 = 15_778_476;

pub(super) async fn list(call: &Call<'_>) -> CommandResult {
    let here = [".".to_owned()];
    let names = if call.operands().is_empty() { &here } else { call.operands() };
    let (mut code, mut files, mut directories) = (0, Vec::new(), Vec::new());
    for name in names {
        match call.files().status(&call.path(name), !is_long(call) || call.has("L")) {
            Err(error) => code = call.print_error(format!("{name}: {error}")).await?,
            Ok(node) if node.is_directory() && !call.has("d") => directories.push((name.clone(), node)),
            Ok(node) => files.push((name.clone(), node)),
        }
    }
    sort(call, &mut files);
    sort(call, &mut directories);
    call.print(lines(call, &call.path("."), &files)).await?;
    let has_titles = names.len() > 1 || call.has("R");
    let mut is_first = files.is_empty();
    // Used as a stack, so that each directory is followed by its subdirectories.
    directories.reverse();
    while let Some((name, node)) = directories.pop() {
        if has_titles {
            call.print(format!("{}{name}:\n", if is_first { "" } else { "\n" })).await?;
        }
        is_first = false;
        if let Err(error) = call.files().require_content(&node) {
            code = call.print_error(format!("can't open '{name}': {error}")).await?;
            continue;
        }
        let entries = entries(call, &call.path(&name));
        if is_long(call) {
            // The target of a link is stored without a block.
            let stored = entries.iter().filter(|(_, node)| !matches!(node.content, Content::Link(_)));
            let bytes: usize = stored.map(|(_, node)| node.size().next_multiple_of(4096)).sum();
            let total =
                if is_gnu(call) && call.has("h") { rounded_size(bytes) } else { (bytes / 1024).to_string() };
            call.print(format!("total {total}\n")).await?;
        }
        call.print(lines(call, &call.path(&name), &entries)).await?;
        if call.has("R") {
            let inner = entries
                .into_iter()
                .rev()
                .filter(|(own, node)| node.is_directory() && !matches!(own.as_str(), "." | ".."));
            directories
                .extend(inner.map(|(own, node)| (format!("{}/{own}", name.trim_end_matches('/')), node)));
        }
    }
    Ok(if code != 0 && is_gnu(call) { 2 } else { code })
}

fn is_gnu(call: &Call<'_>) -> bool {
    call.context.runtime.machine_name().is_some()
}

fn is_long(call: &Call<'_>) -> bool {
    call.has("l") || call.has("n")
}

/// Returns the sorted entries of a directory. `/bin` also contains the simulated programs.
fn entries(call: &Call<'_>, path: &str) -> Vec<Entry> {
    let program = || Node::new(Content::File(Vec::new()), 0o755, Timestamp::UNIX_EPOCH);
    let is_shown = |name: &String| call.has("a") || call.has("A") || !name.starts_with('.');
    let names = call.files().list(path).unwrap_or_default();
    // `-R` follows no links, because they can form a loop.
    let entry = |name: String| {
        let path = absolute(path, &name);
        let target = (call.has("L") && !call.has("R")).then(|| call.files().node(&path)).flatten();
        Some((name, target.or_else(|| call.files().node_itself(&path))?))
    };
    let mut entries: Vec<Entry> = names.into_iter().filter(is_shown).filter_map(entry).collect();
    if path == "/bin" {
        entries.extend(program_names(call.context).into_iter().map(|name| (name.to_owned(), program())));
    }
    if call.has("a") {
        entries.extend([".", ".."].into_iter().filter_map(|name| entry(name.to_owned())));
    }
    sort(call, &mut entries);
    entries
}

fn sort(call: &Call<'_>, entries: &mut [Entry]) {
    entries.sort_by(|left, right| {
        let by_size =
            if call.has("S") { right.1.size().cmp(&left.1.size()) } else { std::cmp::Ordering::Equal };
        let by_time = if call.has("t") { right.1.modified.cmp(&left.1.modified) } else { by_size };
        by_time.then_with(|| left.0.cmp(&right.0))
    });
    if call.has("r") {
        entries.reverse();
    }
}

fn lines(call: &Call<'_>, directory: &str, entries: &[Entry]) -> String {
    if is_long(call) {
        return long_lines(call, directory, entries);
    }
    let names: Vec<String> =
        entries.iter().map(|(name, node)| format!("{name}{}", sign(call, node))).collect();
    let has_columns = matches!(call.io.stdout, Sink::Session { is_terminal: true, .. }) && !call.has("1");
    in_columns(&names, call.io.stdin.size().filter(|_| has_columns).map_or(0, |(width, _)| width.into()))
}

fn sign(call: &Call<'_>, node: &Node) -> &'static str {
    match &node.content {
        _ if !call.has("F") => "",
        Content::Directory => "/",
        Content::Link(_) => "@",
        Content::File(_) if node.mode & 0o111 != 0 => "*",
        Content::File(_) => "",
    }
}

fn long_lines(call: &Call<'_>, directory: &str, entries: &[Entry]) -> String {
    let accounts = Accounts::of(call.files());
    let cells = |(name, node): &Entry| {
        let (user, group) = match node.owner {
            owner if call.has("n") => (owner.user.to_string(), owner.group.to_string()),
            owner => accounts.names(owner),
        };
        let size = match node.size() {
            bytes if !call.has("h") => bytes.to_string(),
            bytes if is_gnu(call) => rounded_size(bytes),
            bytes => short_size(bytes),
        };
        let links =
            if is_gnu(call) && node.is_directory() { links(call, &absolute(directory, name)) } else { 1 };
        [links.to_string(), user, group, size]
    };
    let rows: Vec<[String; 4]> = entries.iter().map(cells).collect();
    let widest = |column: usize| rows.iter().map(|row| row[column].len()).max().unwrap_or(0);
    let [links_width, user_width, group_width, size_width] =
        if is_gnu(call) { [0, 1, 2, 3].map(widest) } else { [4, 8, 8, 9] };
    let line = |((name, node), [links, user, group, size]): (&Entry, &[String; 4])| {
        let age = call.now().as_second() - node.modified.as_second();
        let has_year = is_gnu(call) && !(0..RECENT_MAX).contains(&age);
        let date = node.modified.strftime(if has_year { "%b %e  %Y" } else { "%b %e %H:%M" });
        let target = match &node.content {
            Content::Link(target) => format!(" -> {target}"),
            Content::Directory | Content::File(_) => sign(call, node).to_owned(),
        };
        let owner = format!("{user:<user_width$} {group:<group_width$}");
        format!("{} {links:>links_width$} {owner} {size:>size_width$} {date} {name}{target}\n", mode(node))
    };
    entries.iter().zip(&rows).map(line).collect()
}

/// Counts the names of a directory: its own, `.`, and `..` in each subdirectory.
fn links(call: &Call<'_>, directory: &str) -> usize {
    let names = call.files().list(directory).unwrap_or_default();
    let nodes = names.iter().filter_map(|name| call.files().node_itself(&absolute(directory, name)));
    2 + nodes.filter(Node::is_directory).count()
}

/// Formats a size as GNU's tools do: rounded up, with a decimal only below 10.
fn rounded_size(bytes: usize) -> String {
    let (unit, letter) = if bytes > 1023 << 10 { (1 << 20, 'M') } else { (1 << 10, 'K') };
    match (bytes * 10).div_ceil(unit) {
        _ if bytes < 1024 => bytes.to_string(),
        tenths @ ..100 => format!("{}.{}{letter}", tenths / 10, tenths % 10),
        _ => format!("{}{letter}", bytes.div_ceil(unit)),
    }
}

/// Formats a size with one decimal: `1.5K`.
pub(super) fn short_size(bytes: usize) -> String {
    match bytes {
        0..1024 => bytes.to_string(),
        1024..0x10_0000 => format!("{:.1}K", bytes as f64 / 1024.0),
        _ => format!("{:.1}M", bytes as f64 / f64::from(1 << 20)),
    }
}

/// Formats a file mode: `drwxr-xr-x`.
fn mode(node: &Node) -> String {
    let mut text = String::from(match node.content {
        Content::Directory => "d",
        Content::File(_) => "-",
        Content::Link(_) => "l",
    });
    for (index, letter) in "rwxrwxrwx".chars().enumerate() {
        text.push(if node.mode >> (8 - index) & 1 == 1 { letter } else { '-' });
    }
    for (bit, at, with_x, without) in [(SETUID, 3, "s", "S"), (SETGID, 6, "s", "S"), (STICKY, 9, "t", "T")] {
        if node.mode & bit != 0 {
            text.replace_range(at..=at, if &text[at..=at] == "x" { with_x } else { without });
        }
    }
    text
}

/// Runs `stat [-L] [-f] [-c FORMAT] FILE...`.
pub(super) async fn print_status(call: &Call<'_>) -> CommandResult {
    if call.operands().is_empty() {
        return call.print_error("missing operand").await;
    }
    let default =
        "  File: %n\n  Size: %s\t%F\nAccess: (%04a/%A)  Uid: (%5u/%8U)   Gid: (%5g/%8G)\nModify: %y";
    let format = call.options.value("c").unwrap_or(default);
    let mut code = 0;
    for name in call.operands() {
        let path = call.path(name);
        let node = match call.files().status(&path, call.has("L")) {
            Ok(node) => node,
            Err(error) => {
                code = call.print_error(format!("can't stat '{name}': {error}")).await?;
                continue;
            }
        };
        let status = if call.has("f") {
            file_system_status(format, call.files().is_in_memory(&path))
        } else {
            status(format, name, &node, &Accounts::of(call.files()))
        };
        match status {
            Ok(text) => call.print(text + "\n").await?,
            Err(message) => return call.print_error(message).await,
        }
    }
    Ok(code)
}

/// Formats the status of a file system, of which only the type is simulated.
fn file_system_status(format: &str, is_in_memory: bool) -> Result<String, String> {
    match format {
        "%T" => Ok(if is_in_memory { "tmpfs" } else { "ext2/ext3" }.to_owned()),
        _ => Err(Gap::only("stat -f", "-c %T").message()),
    }
}

fn status(format: &str, name: &str, node: &Node, accounts: &Accounts) -> Result<String, String> {
    let mut text = String::new();
    let mut rest = format;
    while let Some((before, after)) = rest.split_once('%') {
        text.push_str(before);
        let width = after.len() - after.trim_start_matches(|letter: char| letter.is_ascii_digit()).len();
        let letter = after[width..].chars().next().unwrap_or('%');
        let value = match letter {
            'n' => name.to_owned(),
            's' => node.size().to_string(),
            'a' => format!("{:o}", node.mode),
            'A' => mode(node),
            'u' => node.owner.user.to_string(),
            'g' => node.owner.group.to_string(),
            'U' => accounts.user_name(node.owner.user).unwrap_or("UNKNOWN").to_owned(),
            'G' => accounts.group_name(node.owner.group).unwrap_or("UNKNOWN").to_owned(),
            'Y' => node.modified.as_second().to_string(),
            'y' => {
                jiff::fmt::strtime::format("%Y-%m-%d %H:%M:%S.%f +0000", node.modified).unwrap_or_default()
            }
            'F' => match &node.content {
                Content::Directory => "directory",
                Content::File(bytes) if bytes.is_empty() => "regular empty file",
                Content::File(_) => "regular file",
                Content::Link(_) => "symbolic link",
            }
            .to_owned(),
            '%' => "%".to_owned(),
            other => return Err(Gap::feature(format!("stat -c %{other}")).message()),
        };
        let padding = usize::from(after[..width].parse::<u8>().unwrap_or(0)).saturating_sub(value.len());
        text.push_str(&if after.starts_with('0') { "0" } else { " " }.repeat(padding));
        text.push_str(&value);
        rest = after.get(width + letter.len_utf8()..).unwrap_or_default();
    }
    Ok(text + rest)
}
