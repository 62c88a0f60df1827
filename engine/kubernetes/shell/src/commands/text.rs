//! Commands that read and write text.

use base64::Engine;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use base64::prelude::BASE64_STANDARD;

use super::printf::unescape;
use crate::call::{Call, CommandResult};
use crate::files::base;
use crate::streams::{Sink, Stdin, StreamError};

/// Maximum input of a command that reads all of it before it writes.
pub(super) const TEXT_MAX: usize = 64 << 20;

pub(super) async fn succeed(_: &Call<'_>) -> CommandResult {
    Ok(0)
}

pub(super) async fn fail(_: &Call<'_>) -> CommandResult {
    Ok(1)
}

pub(super) async fn basename(call: &Call<'_>) -> CommandResult {
    part_of_path("basename", call).await
}

pub(super) async fn dirname(call: &Call<'_>) -> CommandResult {
    part_of_path("dirname", call).await
}

pub(super) async fn echo(call: &Call<'_>) -> CommandResult {
    let mut words = call.arguments();
    let (mut ends, mut escapes) = (true, false);
    let is_option =
        |letters: &&str| !letters.is_empty() && letters.chars().all(|letter| "Een".contains(letter));
    while let Some(option) = words.first().and_then(|word| word.strip_prefix('-')).filter(is_option) {
        ends &= !option.contains('n');
        escapes = option.contains('e') || (escapes && !option.contains('E'));
        words = &words[1..];
    }
    let mut text = words.join(" ");
    if escapes {
        text = unescape(&text);
    }
    if ends {
        text.push('\n');
    }
    call.print(text).await?;
    Ok(0)
}

/// Copies chunks as they arrive, so that interactive input appears at once.
pub(super) async fn cat(call: &Call<'_>) -> CommandResult {
    let (mut code, mut number) = (0, 0);
    for name in &call.inputs() {
        let input = match content_stream(call, name) {
            Ok(input) => input,
            Err(message) => {
                code = call.print_error(message).await?;
                continue;
            }
        };
        if call.has("n") {
            while let Some(line) = input.read_line_with_end().await {
                number += 1;
                call.print([format!("{number:>6}\t").into_bytes(), visible(call, line.as_bytes())].concat())
                    .await?;
            }
        }
        while let Some(piece) = input.chunk().await {
            call.print(visible(call, &piece)).await?;
        }
    }
    Ok(code)
}

/// Marks line ends (`-E`), tabs (`-T`) and other characters that do not print (`-v`).
fn visible(call: &Call<'_>, bytes: &[u8]) -> Vec<u8> {
    let [ends, tabs, others] = ["E", "T", "v"].map(|letter| call.has(letter) || call.has("A"));
    if !(ends || tabs || others) {
        return bytes.to_vec();
    }
    let mut shown = Vec::new();
    for &byte in bytes {
        match byte {
            b'\n' if ends => shown.extend(b"$\n"),
            b'\t' if tabs => shown.extend(b"^I"),
            _ if !others || matches!(byte, b'\n' | b'\t') => shown.push(byte),
            _ => {
                shown.extend(if byte.is_ascii() { "" } else { "M-" }.bytes());
                match byte & 0x7f {
                    low if low.is_ascii_control() => shown.extend([b'^', low ^ 0x40]),
                    low => shown.push(low),
                }
            }
        }
    }
    shown
}

/// Opens a file, or stdin for `-`. The error is busybox's message.
pub(super) fn content_stream(call: &Call<'_>, name: &str) -> Result<Stdin, String> {
    match call.path(name).as_str() {
        _ if name == "-" => Ok(call.io.stdin.clone()),
        "/dev/stdin" => Ok(call.io.stdin.clone()),
        path if let Some(device) = Stdin::device(path, call.context) => Ok(device),
        path => match call.files().read(path) {
            Ok(bytes) => Ok(Stdin::from_bytes(&bytes)),
            Err(error) => Err(format!("can't open '{name}': {error}")),
        },
    }
}

/// Returns a file's content, or all of stdin for `-`. The error is busybox's message.
pub(super) async fn content(call: &Call<'_>, name: &str) -> Result<Vec<u8>, String> {
    let read = content_stream(call, name)?.read_to_end(TEXT_MAX).await;
    read.map_err(|_| format!("'{name}' is too long"))
}

pub(super) async fn tee(call: &Call<'_>) -> CommandResult {
    let (mut code, mut sinks) = (0, Vec::new());
    for name in call.operands() {
        match call.path(name).as_str() {
            "/dev/null" => {}
            "/dev/stderr" => sinks.push(call.io.stderr.clone()),
            "/dev/stdout" => sinks.push(call.io.stdout.clone()),
            "/proc/1/fd/1" | "/proc/1/fd/2" => sinks.push(call.context.main_output.clone()),
            path => match Sink::file(call.files(), path.to_owned(), call.has("a"), call.now()) {
                Ok(sink) => sinks.push(sink),
                Err(error) => code = call.print_error(format!("{name}: {error}")).await?,
            },
        }
    }
    while let Some(piece) = call.io.stdin.chunk().await {
        for sink in &sinks {
            if sink.write(&piece).await.is_err() {
                code = 1;
            }
        }
        call.print(piece).await?;
    }
    Ok(code)
}

/// Runs `seq [-w] [-s SEPARATOR] [FIRST [STEP]] LAST`.
pub(super) async fn seq(call: &Call<'_>) -> CommandResult {
    let numbers: Result<Vec<i64>, _> =
        call.operands().iter().map(|word| word.parse().map_err(|_| word)).collect();
    let (first, step, last) = match numbers.as_deref() {
        Ok([last]) => (1, 1, *last),
        Ok([first, last]) => (*first, 1, *last),
        Ok([first, step, last]) if *step != 0 => (*first, *step, *last),
        Err(word) => return call.print_error(format!("invalid number '{word}'")).await,
        _ => return call.print_error("usage: seq [FIRST [STEP]] LAST").await,
    };
    let separator = call.options.value("s").unwrap_or("\n");
    let width = if call.has("w") { first.to_string().len().max(last.to_string().len()) } else { 0 };
    let has_next = |number: i64| if step > 0 { number <= last } else { number >= last };
    let mut next = Some(first).filter(|first| has_next(*first));
    while let Some(number) = next {
        next = number.checked_add(step).filter(|number| has_next(*number));
        let end = if next.is_some() { separator } else { "\n" };
        call.print(format!("{number:0width$}{end}")).await?;
        yield_periodically(call, number).await;
    }
    Ok(0)
}

/// Prints one line per millisecond, because a command without an end must take simulated time.
pub(super) async fn yes(call: &Call<'_>) -> CommandResult {
    let line = match call.arguments() {
        [] => "y\n".to_owned(),
        words => words.join(" ") + "\n",
    };
    loop {
        call.print(&line).await?;
        call.context.sleep(std::time::Duration::from_millis(1)).await;
    }
}

/// Sleeps after every thousandth number, so that a long sequence does not block other tasks.
async fn yield_periodically(call: &Call<'_>, number: i64) {
    if number % 1000 == 0 {
        call.context.sleep(std::time::Duration::from_millis(1)).await;
    }
}

async fn part_of_path(name: &str, call: &Call<'_>) -> CommandResult {
    let Some(path) = call.operands().first() else { return call.print_error("missing operand").await };
    let part = match name {
        "basename" => match call.operands().get(1) {
            Some(suffix) => {
                let rest = base(path).strip_suffix(suffix.as_str()).filter(|rest| !rest.is_empty());
                rest.unwrap_or(base(path))
            }
            None => base(path),
        },
        _ => path
            .trim_end_matches('/')
            .rsplit_once('/')
            .map_or(".", |(parent, _)| if parent.is_empty() { "/" } else { parent }),
    };
    call.print(format!("{part}\n")).await?;
    Ok(0)
}

/// Runs `base64 [-di] [-w COLUMNS] [FILE]`.
pub(super) async fn encode(call: &Call<'_>) -> CommandResult {
    let columns = call.options.value("w").unwrap_or("76");
    let Ok(columns) = columns.parse::<usize>() else {
        return call.print_error(format!("invalid number '{columns}'")).await;
    };
    let bytes = match read_inputs(call).await? {
        Ok(bytes) => bytes,
        Err(code) => return Ok(code),
    };
    if call.has("d") {
        let (plain, is_valid) = decode(bytes, call.has("i"));
        call.print(plain).await?;
        return if is_valid { Ok(0) } else { call.print_error("invalid input").await };
    }
    let encoded = BASE64_STANDARD.encode(bytes);
    if columns == 0 {
        call.print(encoded).await?;
        return Ok(0);
    }
    for line in encoded.as_bytes().chunks(columns) {
        call.print([line, b"\n"].concat()).await?;
    }
    Ok(0)
}

/// Decodes up to the first error, so that a part of a token can be read although it lacks its padding. Also returns
/// whether the whole input is valid.
fn decode(mut bytes: Vec<u8>, skips_garbage: bool) -> (Vec<u8>, bool) {
    const CONFIG: GeneralPurposeConfig = GeneralPurposeConfig::new()
        .with_decode_allow_trailing_bits(true)
        .with_decode_padding_mode(DecodePaddingMode::Indifferent);
    const DECODER: GeneralPurpose = GeneralPurpose::new(&base64::alphabet::STANDARD, CONFIG);
    let is_digit = |byte: &u8| byte.is_ascii_alphanumeric() || b"+/".contains(byte);
    bytes.retain(
        |byte| if skips_garbage { is_digit(byte) || *byte == b'=' } else { !byte.is_ascii_whitespace() },
    );
    let (mut plain, mut rest) = (Vec::new(), &bytes[..]);
    while !rest.is_empty() {
        let digits = rest.iter().take_while(|byte| is_digit(byte)).count();
        plain.extend(DECODER.decode(&rest[..digits - usize::from(digits % 4 == 1)]).unwrap_or_default());
        let padding = &b"==="[..digits.next_multiple_of(4) - digits];
        match rest[digits..].strip_prefix(padding).filter(|_| digits > 0 && padding.len() < 3) {
            Some(after) => rest = after,
            None => return (plain, false),
        }
    }
    (plain, true)
}

/// Returns the joined content of the files, or stdin if no file is named. The inner error is the exit code of a
/// failure.
pub(super) async fn read_inputs(call: &Call<'_>) -> Result<Result<Vec<u8>, i32>, StreamError> {
    let mut all = Vec::new();
    for name in &call.inputs() {
        match content(call, name).await {
            Ok(bytes) => all.extend(bytes),
            Err(message) => return call.print_error(message).await.map(Err),
        }
    }
    Ok(Ok(all))
}
