//! `txn`: runs a transaction from standard input. The input has three parts: comparisons, requests for success, and
//! requests for failure. A blank line or the end of the input ends a part.

use bytes::Bytes;
use labkit_flags::Flag;

use super::args::{Args, Command, Format};
use super::connection::Connection;
use super::output::Failure;
use super::{kv, lease, print};
use crate::api::{Compare, CompareResult, CompareTarget, RequestOp, ResponseOp, TxnRequest, TxnResponse};

pub(super) const FLAGS: &[Flag] = &[Flag::switch("interactive").letter('i')];

const OPERATIONS: &[Command] = &[
    Command { words: &["put"], flags: kv::PUT_FLAGS },
    Command { words: &["get"], flags: kv::GET_FLAGS },
    Command { words: &["del"], flags: kv::DEL_FLAGS },
];

/// Prompts for the three parts, printed with `-i`.
pub(super) const PROMPTS: &str =
    "compares:\nsuccess requests (get, put, del):\nfailure requests (get, put, del):\n";

pub(super) async fn txn(client: &Connection, args: &Args, input: &str) -> Result<Vec<u8>, Failure> {
    check(args)?;
    let prompts = if args.is_set("interactive") { PROMPTS } else { "" };
    let mut out = prompts.as_bytes().to_vec();
    out.extend(execute(client, input).await?);
    Ok(out)
}

/// Checks the command line.
pub(super) fn check(args: &Args) -> Result<(), Failure> {
    args.format(&[Format::Simple])?;
    if args.positional.is_empty() {
        Ok(())
    } else {
        Err(Failure::bad_args("txn command does not accept argument"))
    }
}

pub(super) async fn execute(client: &Connection, input: &str) -> Result<Vec<u8>, Failure> {
    let mut out = Vec::new();
    print_txn(&mut out, &client.txn(read(input)?).await?);
    Ok(out)
}

fn read(input: &str) -> Result<TxnRequest, Failure> {
    let mut lines = input.lines().map(str::trim);
    let mut part = || lines.by_ref().take_while(|line| !line.is_empty()).collect::<Vec<&str>>();
    let (compares, success, failure) = (part(), part(), part());
    Ok(TxnRequest {
        compare: compares.into_iter().map(comparison).collect::<Result<_, _>>()?,
        success: success.into_iter().map(operation).collect::<Result<_, _>>()?,
        failure: failure.into_iter().map(operation).collect::<Result<_, _>>()?,
    })
}

fn print_txn(out: &mut Vec<u8>, response: &TxnResponse) {
    print::line(out, if response.succeeded { "SUCCESS" } else { "FAILURE" });
    for response in &response.responses {
        out.push(b'\n');
        match response {
            ResponseOp::Put(put) => kv::print_put(out, put),
            ResponseOp::Range(range) => range.kvs.iter().for_each(|kv| print::simple(out, kv, false)),
            ResponseOp::DeleteRange(delete) => kv::print_del(out, delete),
            ResponseOp::Txn(txn) => print_txn(out, txn),
        }
    }
}

/// Parses a request such as `put key "some value"`.
fn operation(line: &str) -> Result<RequestOp, Failure> {
    let words = words(line);
    if words.len() < 2 {
        return Err(Failure::invalid_input(format!("invalid txn compare request: {line}")));
    }
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let parsed = Args::parse(OPERATIONS, &words);
    let (command, args) =
        parsed.map_err(|_| Failure::invalid_input(format!("invalid txn request: {line}")))?;
    match command.words {
        ["put"] => kv::put_request(&args, &[]).map(RequestOp::Put),
        ["get"] => kv::get_request(&args).map(RequestOp::Range),
        _ => kv::del_request(&args).map(RequestOp::DeleteRange),
    }
}

/// Parses a comparison such as `mod("key") > "0"`.
fn comparison(line: &str) -> Result<Compare, Failure> {
    let malformed = |why: String| Failure::invalid_input(format!("malformed comparison: {line}{why}"));
    let (target, rest) = line.split_once('(').ok_or_else(|| malformed(String::new()))?;
    let (key, rest) = quoted(rest).unwrap_or_default();
    let rest = rest.strip_prefix(')').unwrap_or_default().trim_start();
    let (result, rest) = rest.split_at(rest.find(char::is_whitespace).unwrap_or(rest.len()));
    let Some((value, _)) = quoted(rest.trim_start()) else {
        let key = String::from_utf8_lossy(&key).into_owned();
        return Err(malformed(format!("; got {target}({key:?}) {result} \"\"")));
    };
    let text = String::from_utf8_lossy(&value).into_owned();
    let invalid = || Failure::invalid_input(format!("invalid txn compare request: {line}"));
    let number = || text.parse::<i64>().map_err(|_| invalid());
    let target = match target {
        "ver" | "version" => CompareTarget::Version(number()?),
        "c" | "create" => CompareTarget::Create(number()?),
        "m" | "mod" => CompareTarget::Mod(number()?),
        "val" | "value" => CompareTarget::Value(value.into()),
        "lease" => CompareTarget::Lease(lease::id_of(&text).map_err(|_| invalid())?),
        other => return Err(malformed(format!(" (unknown target {other})"))),
    };
    let result = match result {
        "=" => CompareResult::Equal,
        "!=" => CompareResult::NotEqual,
        ">" => CompareResult::Greater,
        "<" => CompareResult::Less,
        _ => return Err(Failure::invalid_input("Unknown result op")),
    };
    Ok(Compare::new(Bytes::from(key), result, target))
}

/// Splits a line into words. A word is `"text with escapes"`, `'literal text'`, or ends at the next space.
fn words(line: &str) -> Vec<String> {
    let (mut words, mut rest) = (Vec::new(), line.trim_start());
    while let Some(first) = rest.chars().next() {
        let single = rest.strip_prefix('\'').and_then(|rest| rest.split_once('\''));
        let taken = match single {
            Some((word, after)) => Some((word.to_owned(), after)),
            None if first == '"' => {
                quoted(rest).map(|(word, after)| (String::from_utf8_lossy(&word).into_owned(), after))
            }
            None if first == '\'' => None,
            None => {
                let (word, after) = rest.split_at(rest.find(char::is_whitespace).unwrap_or(rest.len()));
                Some((word.to_owned(), after))
            }
        };
        // A quotation mark without a closing one is skipped.
        rest = taken.map_or(&rest[1..], |(word, after)| {
            words.push(word);
            after
        });
        rest = rest.trim_start();
    }
    words
}

/// Parses a Go string in double quotes. Returns its value and the rest of the text.
fn quoted(text: &str) -> Option<(Vec<u8>, &str)> {
    let text = text.strip_prefix('"')?;
    let (mut value, mut letters) = (Vec::new(), text.char_indices());
    while let Some((at, letter)) = letters.next() {
        match letter {
            '"' => return Some((value, &text[at + 1..])),
            '\\' => match letters.next()?.1 {
                'n' => value.push(b'\n'),
                't' => value.push(b'\t'),
                'r' => value.push(b'\r'),
                'x' => {
                    let digits: String = letters.by_ref().take(2).map(|(_, digit)| digit).collect();
                    value.push(u8::from_str_radix(&digits, 16).ok()?);
                }
                same @ ('"' | '\\') => value.push(u8::try_from(same).ok()?),
                _ => return None,
            },
            letter => value.extend_from_slice(letter.encode_utf8(&mut [0; 4]).as_bytes()),
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_split_into_words_as_in_etcdctl() {
        let line = r#"put key1 "some \"extra\" key" 'a "b"' x"y"#;
        assert_eq!(words(line), ["put", "key1", r#"some "extra" key"#, r#"a "b""#, r#"x"y"#]);
        assert_eq!(quoted(r#""a\x00\n") = "1""#), Some((b"a\0\n".to_vec(), r#") = "1""#)));
    }

    #[track_caller]
    fn refused(line: &str, message: &str) {
        assert_eq!(comparison(line).unwrap_err().message, message);
    }

    #[test]
    fn invalid_comparisons_have_the_same_errors_as_in_etcdctl() {
        refused("foo", "malformed comparison: foo");
        refused("mod(foo) > 0", "malformed comparison: mod(foo) > 0; got mod(\"\")  \"\"");
        refused(r#"mod("k") > 0"#, r#"malformed comparison: mod("k") > 0; got mod("k") > """#);
        refused(r#"mood("k") > "0""#, r#"malformed comparison: mood("k") > "0" (unknown target mood)"#);
        refused(r#"mod("k") > "x""#, r#"invalid txn compare request: mod("k") > "x""#);
    }
}
