//! `tar`: creates, extracts and lists archives of files and directories, also with gzip.

use std::io::{Cursor, Read};

use jiff::Timestamp;
use labkit_gaps::Gap;
use tar::{Archive, Builder, EntryType, Header};

use super::gzip;
use crate::call::{Call, CommandResult};
use crate::credentials::Owner;
use crate::files::{Content, Files, absolute, base};
use crate::streams::StreamError;

/// Maximum size of an archive, equal to that of a container's files.
const ARCHIVE_MAX: usize = 64 << 20;
/// Size of a write to stdout.
const PIECE: usize = 32 << 10;

#[derive(Default)]
struct TarOptions<'a> {
    create: bool,
    extract: bool,
    list: bool,
    verbose: bool,
    gzip: bool,
    /// Set the modification time to the time of extraction (`-m`).
    touch: bool,
    /// Extract the files as the process's own (`-o`).
    ignores_owner: bool,
    file: Option<&'a str>,
    directory: Option<&'a str>,
    names: Vec<&'a str>,
}

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let options = match parse(call.arguments()) {
        Ok(options) => options,
        Err(message) => return call.print_error(message).await,
    };
    let directory = match options.directory {
        None => call.context.working_directory.clone(),
        Some(name) => {
            let path = call.path(name);
            match call.files().is_directory(&path) {
                Some(true) => path,
                Some(false) => {
                    return call
                        .print_error(format!("can't change directory to '{name}': Not a directory"))
                        .await;
                }
                None => {
                    let message = format!("can't change directory to '{name}': No such file or directory");
                    return call.print_error(message).await;
                }
            }
        }
    };
    match (options.create, options.extract || options.list) {
        (true, false) => create(call, &options, &directory).await,
        (false, true) => read(call, &options, &directory).await,
        _ => call.print_error("one of c, x and t must be given").await,
    }
}

/// Parses options such as `cf - a`, `-xmf - -C /tmp` and `-c -f - a`.
fn parse(words: &[String]) -> Result<TarOptions<'_>, String> {
    let mut options = TarOptions::default();
    let mut words = words.iter().map(String::as_str).enumerate();
    while let Some((index, word)) = words.next() {
        let mut attached = None;
        let letters = match word.strip_prefix('-') {
            Some("-no-same-permissions") => continue,
            Some(long) if long.starts_with('-') => {
                let (name, value) =
                    long[1..].split_once('=').map_or((&long[1..], None), |(name, value)| (name, Some(value)));
                attached = value;
                match (name, value) {
                    ("create", None) => "c",
                    ("directory", _) => "C",
                    ("extract", None) => "x",
                    ("file", _) => "f",
                    ("gzip", None) => "z",
                    ("list", None) => "t",
                    ("no-same-owner", None) => "o",
                    ("verbose", None) => "v",
                    _ => return Err(format!("unrecognized option '{word}'")),
                }
            }
            Some(letters) if !letters.is_empty() => letters,
            None if index == 0 => word,
            _ => {
                options.names.push(word);
                continue;
            }
        };
        for letter in letters.chars() {
            let mut argument = || {
                let missing = format!("option requires an argument -- '{letter}'");
                attached.or_else(|| words.next().map(|(_, word)| word)).ok_or(missing)
            };
            match letter {
                'c' => options.create = true,
                'x' => options.extract = true,
                't' => options.list = true,
                'v' => options.verbose = true,
                'z' => options.gzip = true,
                'm' => options.touch = true,
                'f' => options.file = Some(argument()?),
                'C' => options.directory = Some(argument()?),
                'o' => options.ignores_owner = true,
                'p' => {}
                other => return Err(format!("invalid option -- '{other}'")),
            }
        }
    }
    Ok(options)
}

async fn create(call: &Call<'_>, options: &TarOptions<'_>, directory: &str) -> CommandResult {
    if options.names.is_empty() {
        return call.print_error("cowardly refusing to create an empty archive").await;
    }
    let mut code = 0;
    let mut archive = Builder::new(Vec::new());
    let mut is_stripped = false;
    for name in &options.names {
        let path = absolute(directory, name);
        let path = call.files().resolve(&path, false).unwrap_or(path);
        let found = match call.files().tree(&path) {
            Ok(found) => found,
            Err(error) => {
                call.print_error(format!("{name}: {error}")).await?;
                code = 1;
                continue;
            }
        };
        if name.starts_with('/') && !is_stripped {
            is_stripped = true;
            call.print_error("removing leading '/' from member names").await?;
        }
        let own = name.trim_matches('/');
        for (inside, node) in found {
            let tail = inside[path.len()..].trim_start_matches('/');
            let member = match (own, tail) {
                ("", "") => continue,
                ("", tail) => tail.to_owned(),
                (own, "") => own.to_owned(),
                (own, tail) => format!("{own}/{tail}"),
            };
            if let Err(error) = call.files().require_content(&node) {
                code = call.print_error(format!("can't open '{member}': {error}")).await?;
                continue;
            }
            let mut header = Header::new_ustar();
            let is_directory = node.is_directory();
            let (kind, content) = match node.content {
                Content::Directory => (EntryType::Directory, Vec::new()),
                Content::File(content) => (EntryType::Regular, content),
                Content::Link(target) => {
                    if header.set_link_name(&target).is_err() {
                        code = call.print_error(format!("{member}: cannot be stored")).await?;
                        continue;
                    }
                    (EntryType::Symlink, Vec::new())
                }
            };
            header.set_entry_type(kind);
            header.set_mode(node.mode & 0o7777);
            header.set_uid(node.owner.user.unsigned_abs());
            header.set_gid(node.owner.group.unsigned_abs());
            header.set_mtime(node.modified.as_second().unsigned_abs());
            header.set_size(content.len() as u64);
            let member = if is_directory { member + "/" } else { member };
            if options.verbose {
                let names =
                    if matches!(options.file, None | Some("-")) { &call.io.stderr } else { &call.io.stdout };
                names.write(format!("{member}\n")).await?;
            }
            if archive.append_data(&mut header, &member, content.as_slice()).is_err() {
                call.print_error(format!("{member}: cannot be stored")).await?;
                code = 1;
            }
        }
    }
    let mut bytes = archive.into_inner().expect("a vector takes every byte");
    if options.gzip {
        bytes = gzip::compress(bytes);
    }
    match options.file {
        None | Some("-") => {
            for piece in bytes.chunks(PIECE) {
                call.print(piece).await?;
            }
        }
        Some(name) => {
            if let Err(error) = call.files().write(&call.path(name), &bytes, false, call.now()) {
                return call.print_error(format!("can't open '{name}': {error}")).await;
            }
        }
    }
    if code == 0 {
        return Ok(0);
    }
    call.print_error("error exit delayed from previous errors").await
}

/// Result of processing one archive member: its name or an error message.
enum Member {
    Named(String),
    Failed(String),
}

async fn read(call: &Call<'_>, options: &TarOptions<'_>, directory: &str) -> CommandResult {
    let mut bytes = match options.file {
        None | Some("-") => match call.io.stdin.read_to_end(ARCHIVE_MAX).await {
            Ok(bytes) => bytes,
            Err(StreamError::Full) => return call.print_error("archive is too long").await,
            Err(broken) => return Err(broken),
        },
        Some(name) => match call.files().read(&call.path(name)) {
            Ok(bytes) => bytes,
            Err(error) => return call.print_error(format!("can't open '{name}': {error}")).await,
        },
    };
    if options.gzip || bytes.starts_with(&gzip::MAGIC) {
        bytes = match gzip::decompress(bytes) {
            Ok(plain) => plain,
            Err(message) => return call.print_error(message).await,
        };
    }
    let mut code = 0;
    for member in unpack(call.files(), options, directory, bytes, call.now()) {
        match member {
            Member::Named(name) if options.list || options.verbose => call.print(name + "\n").await?,
            Member::Named(_) => {}
            Member::Failed(message) => code = call.print_error(message).await?,
        }
    }
    Ok(code)
}

/// Lists or extracts the members up to the first invalid one. Synchronous, because the `tar` crate is.
fn unpack(
    files: &Files,
    options: &TarOptions<'_>,
    directory: &str,
    bytes: Vec<u8>,
    now: Timestamp,
) -> Vec<Member> {
    let (mut members, mut missing) = (Vec::new(), options.names.clone());
    let mut archive = Archive::new(Cursor::new(bytes));
    let Ok(entries) = archive.entries() else {
        return vec![Member::Failed("invalid tar magic".to_owned())];
    };
    for entry in entries {
        let Ok(mut entry) = entry else {
            members.push(Member::Failed("invalid tar magic".to_owned()));
            break;
        };
        let name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        let is_wanted = |selected: &&str| {
            let selected = selected.trim_end_matches('/');
            name == selected || name.starts_with(&format!("{selected}/"))
        };
        if !options.names.is_empty() && !options.names.iter().any(is_wanted) {
            continue;
        }
        missing.retain(|selected| !is_wanted(selected));
        if !options.list
            && let Err(message) = extract(files, &mut entry, &name, directory, options, now)
        {
            members.push(Member::Failed(message));
            continue;
        }
        members.push(Member::Named(name));
    }
    members.extend(missing.iter().map(|name| Member::Failed(format!("{name}: not found in archive"))));
    members
}

fn extract(
    files: &Files,
    entry: &mut tar::Entry<'_, Cursor<Vec<u8>>>,
    name: &str,
    directory: &str,
    options: &TarOptions<'_>,
    now: Timestamp,
) -> Result<(), String> {
    if name.split('/').any(|part| part == "..") {
        return Err(format!("name with '..' skipped: '{name}'"));
    }
    let path = absolute(directory, name.trim_start_matches('/'));
    let failed = |error: super::super::files::FileError| format!("can't open '{}': {error}", base(name));
    let kind = entry.header().entry_type();
    let own = entry.header().mtime().ok().and_then(|seconds| i64::try_from(seconds).ok());
    let own = own.and_then(|seconds| Timestamp::from_second(seconds).ok());
    let modified = own.filter(|_| !options.touch).unwrap_or(now);
    if kind.is_dir() {
        files.make_directories(&path, now).map_err(failed)?;
    } else if kind.is_file() {
        let mut content = Vec::new();
        entry.read_to_end(&mut content).map_err(|_| "short read".to_owned())?;
        files.make_directories(super::super::files::parent(&path), now).map_err(failed)?;
        files.write(&path, &content, false, now).map_err(failed)?;
    } else if kind.is_symlink() {
        let target = entry.link_name_bytes().unwrap_or_default();
        files.make_directories(super::super::files::parent(&path), now).map_err(failed)?;
        files.make_link(&path, &String::from_utf8_lossy(&target), now).map_err(failed)?;
        return Ok(());
    } else {
        return Err(format!("'{name}': {}", Gap::feature("a hard link or a device").message()));
    }
    if let Ok(mode) = entry.header().mode() {
        // A directory may have existed with another owner.
        let _ = files.set_mode(&path, mode & 0o7777);
    }
    if !options.ignores_owner {
        let id =
            |id: std::io::Result<u64>| id.ok().and_then(|id| u32::try_from(id).ok()).map_or(0, i64::from);
        // Only root can give files away.
        let _ =
            files.set_owner(&path, Owner { user: id(entry.header().uid()), group: id(entry.header().gid()) });
    }
    files.set_modified(&path, modified);
    Ok(())
}
