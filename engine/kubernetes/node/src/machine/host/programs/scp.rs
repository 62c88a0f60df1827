//! `scp`. As in the original protocol, it starts itself on the other machine through `ssh`: `scp -f` prints files, and
//! `scp -t` reads them. So a lab records a copy to a node like any other command there.
//!
//! Submissions contain the stream, so its format must not change. `C0644 2 a\nhi` is the file `a` with two bytes, and
//! the entries of a directory are between `D0755 0 name\n` and `E\n`.

use labkit_shell::{Call, FileError, Io, OptionSpec, Options, Stdin, absolute};

use super::outcome::{ProgramError, ProgramResult, failure};

const OPTIONS: &[OptionSpec] = &[("f", "", false), ("q", "", false), ("r", "", false), ("t", "", false)];
const USAGE: &str = "usage: scp [-qr] [NODE:]SOURCE... [NODE:]TARGET";
/// Maximum size of a copy, equal to that of a machine's files.
const STREAM_MAX: usize = 64 << 20;

pub(super) async fn run(call: &Call<'_>) -> ProgramResult {
    let options = Options::parse("scp", OPTIONS, call.arguments())
        .or_else(|error| failure(1, format!("scp: {}\n{USAGE}", error.getopt_message())))?;
    let is_recursive = options.has("r");
    match options.operands.as_slice() {
        names if options.has("f") => {
            let (stream, code) = pack_all(call, names, is_recursive).await?;
            call.print(stream).await?;
            Ok(code)
        }
        [target] if options.has("t") => unpack(call, target, &call.io.stdin.read_to_end(STREAM_MAX).await?),
        [sources @ .., target] if !sources.is_empty() => copy(call, sources, target, is_recursive).await,
        _ => failure(1, USAGE),
    }
}

async fn copy(call: &Call<'_>, sources: &[String], target: &str, is_recursive: bool) -> ProgramResult {
    let (mut stream, mut code) = (Vec::new(), 0);
    for source in sources {
        let (part, own) = match remote(source) {
            None => pack_all(call, std::slice::from_ref(source), is_recursive).await?,
            Some((host, path)) => {
                let flags = if is_recursive { "-rf" } else { "-f" };
                over_ssh(call, host, format!("scp {flags} -- {}", escaped(path)), b"").await?
            }
        };
        stream.extend(part);
        code = code.max(own);
    }
    Ok(code.max(match remote(target) {
        _ if stream.is_empty() => 0,
        None => unpack(call, target, &stream)?,
        Some((host, path)) => over_ssh(call, host, format!("scp -t -- {}", escaped(path)), &stream).await?.1,
    }))
}

/// Splits `HOST:PATH`. A colon after a slash belongs to a local name.
fn remote(operand: &str) -> Option<(&str, &str)> {
    let (host, path) = operand.split_once(':').filter(|(host, _)| !host.is_empty() && !host.contains('/'))?;
    Some((host, if path.is_empty() { "." } else { path }))
}

/// Escapes a path for the remote shell, which still expands `~` and patterns.
fn escaped(path: &str) -> String {
    let is_plain = |character: char| character.is_alphanumeric() || "/._-~*?[]".contains(character);
    path.chars().flat_map(|own| (!is_plain(own)).then_some('\\').into_iter().chain([own])).collect()
}

/// Runs a command on another machine. Returns its output and its exit code.
async fn over_ssh(
    call: &Call<'_>,
    host: &str,
    command: String,
    input: &[u8],
) -> Result<(Vec<u8>, i32), ProgramError> {
    let (stdout, printed) = Stdin::pipe();
    let io = Io { stdin: Stdin::from_bytes(input), stdout, stderr: call.io.stderr.clone() };
    let running =
        labkit_shell::spawn(vec!["ssh".to_owned(), host.to_owned(), command], call.context.clone(), io);
    let (code, output) = futures::join!(running, async move { printed.read_to_end(STREAM_MAX).await });
    Ok((output?, code.or_else(|_| failure(1, "scp: cannot run ssh"))?))
}

/// Returns the stream of these files and the exit code. It reports the files that it leaves out.
async fn pack_all(
    call: &Call<'_>,
    names: &[String],
    is_recursive: bool,
) -> Result<(Vec<u8>, i32), ProgramError> {
    let (mut stream, mut errors) = (Vec::new(), Vec::new());
    for name in names {
        if !is_recursive && call.files().is_directory(&call.path(name)) == Some(true) {
            errors.push(format!("{name}: not a regular file"));
        } else {
            pack(call, name, &[], &mut stream, &mut errors);
        }
    }
    if stream.len() > STREAM_MAX {
        return failure(1, format!("scp: labkit copies at most {} MiB", STREAM_MAX >> 20));
    }
    for error in &errors {
        call.print_error(error).await?;
    }
    Ok((stream, i32::from(!errors.is_empty())))
}

/// Appends a file or a directory, and follows links. `above` has the real paths of the directories around it.
fn pack(call: &Call<'_>, name: &str, above: &[String], stream: &mut Vec<u8>, errors: &mut Vec<String>) {
    let (files, path) = (call.files(), call.path(name));
    // `DIRECTORY/.` stands for the entries of the directory.
    let base =
        if name == "." || name.ends_with("/.") { "." } else { path.rsplit('/').next().unwrap_or_default() };
    let mut append = || {
        let real = files.resolve(&path, true)?;
        let node = files.node(&real).ok_or(FileError::NotFound)?;
        if !node.is_directory() {
            let content = files.read(&real)?;
            stream.extend(
                format!("C{:04o} {} {base}\n", node.mode & 0o777, content.len()).bytes().chain(content),
            );
            return Ok(());
        }
        if above.contains(&real) {
            return Err(FileError::LinkLoop);
        }
        let (entries, above) = (files.list(&real)?, [above, &[real]].concat());
        stream.extend(format!("D{:04o} 0 {base}\n", node.mode & 0o777).bytes());
        for entry in entries {
            if stream.len() <= STREAM_MAX {
                pack(call, &format!("{}/{entry}", name.trim_end_matches('/')), &above, stream, errors);
            }
        }
        stream.extend(b"E\n");
        Ok(())
    };
    if base.contains('\n') {
        errors.push(format!("{name:?}: skipping, filename contains a newline"));
    } else if let Err(error) = append() {
        errors.push(format!("{name}: {error}"));
    }
}

/// An entry of a stream.
enum Entry<'a> {
    /// A directory has no content.
    Named {
        name: &'a str,
        mode: u32,
        content: Option<&'a [u8]>,
    },
    EndOfDirectory,
}

fn parse(mut stream: &[u8]) -> Option<Vec<Entry<'_>>> {
    let mut entries = Vec::new();
    while !stream.is_empty() {
        let end = stream.iter().position(|byte| *byte == b'\n')?;
        let (kind, line) = std::str::from_utf8(&stream[..end]).ok()?.split_at_checked(1)?;
        stream = &stream[end + 1..];
        if kind == "E" {
            entries.push(Entry::EndOfDirectory);
            continue;
        }
        let mut fields = line.splitn(3, ' ');
        let (mode, length) = (u32::from_str_radix(fields.next()?, 8).ok()?, fields.next()?.parse().ok()?);
        let name = fields.next().filter(|name| !name.contains('/') && *name != "..")?;
        let (content, rest) = stream.split_at_checked(length)?;
        stream = rest;
        entries.push(Entry::Named { name, mode: mode & 0o777, content: (kind == "C").then_some(content) });
    }
    Some(entries)
}

/// Writes the entries into the directory `target`, or writes the only one as `target`.
fn unpack(call: &Call<'_>, target: &str, stream: &[u8]) -> ProgramResult {
    let Some(entries) = parse(stream) else { return failure(1, "scp: protocol error") };
    let (files, root) = (call.files(), call.path(target));
    let is_directory = files.is_directory(&root) == Some(true);
    let mut open: Vec<String> = Vec::new();
    for (index, entry) in entries.into_iter().enumerate() {
        let Entry::Named { name, mode, content } = entry else {
            open.pop();
            continue;
        };
        let path = match open.last() {
            Some(directory) => absolute(directory, name),
            None if is_directory => absolute(&root, name),
            None if index == 0 && !(content.is_some() && target.ends_with('/')) => root.clone(),
            None => return failure(1, format!("scp: {target}: {}", FileError::NotADirectory)),
        };
        let is_new = files.node(&path).is_none();
        let written = match content {
            Some(content) => files.write(&path, content, false, call.now()),
            None if files.node(labkit_shell::parent(&path)).is_none() => Err(FileError::NotFound),
            None => files.make_directories(&path, call.now()),
        };
        let written = written.and_then(|()| if is_new { files.set_mode(&path, mode) } else { Ok(()) });
        written.or_else(|error| failure(1, format!("scp: {path}: {error}")))?;
        open.extend(content.is_none().then_some(path));
    }
    Ok(0)
}
