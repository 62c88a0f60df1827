//! The headers that tell the server which command has sent a request. Counterpart: `command_headers.go` in cli-runtime.
//!
//! Upstream names only the verb. The whole line is labkit's addition, for `labkit history`.

use http::{HeaderMap, HeaderValue};
use jiff::Timestamp;
use labkit_client::CommandHeaders;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

/// Maximum length of the line, in characters.
const LINE_LENGTH_MAX: usize = 300;

/// The values of these flags are not sent.
const CREDENTIAL_FLAGS: [&str; 4] = ["--token", "--kube-token", "--password", "--docker-password"];

/// Returns the headers for all requests of one run. `path` is a command such as `kubectl create secret`.
pub(crate) fn command_headers(path: &str, arguments: &[String], started: Timestamp) -> HeaderMap {
    let program = path.split(' ').next().unwrap_or(path);
    let line: String = line_of(program, arguments).chars().take(LINE_LENGTH_MAX).collect();
    // A random number would change the generated names of a simulated run.
    let session = labkit_sim::seed::fnv1a(format!("{started} {arguments:?}").as_bytes());
    let mut headers = HeaderMap::new();
    for (name, value) in [
        (CommandHeaders::COMMAND, path.to_owned()),
        (CommandHeaders::SESSION, format!("{session:016x}")),
        (CommandHeaders::LINE, utf8_percent_encode(&line, NON_ALPHANUMERIC).to_string()),
    ] {
        headers.insert(name, HeaderValue::try_from(value).expect("the value is printable"));
    }
    headers
}

fn line_of(program: &str, arguments: &[String]) -> String {
    let is_plain = |character: char| character.is_alphanumeric() || "/_.:=,+@%-".contains(character);
    let mut words = vec![program.to_owned()];
    let mut previous = "";
    for argument in arguments {
        words.push(match argument.split_once('=') {
            _ if CREDENTIAL_FLAGS.contains(&previous) => "***".to_owned(),
            Some((flag, _)) if CREDENTIAL_FLAGS.contains(&flag) => format!("{flag}=***"),
            _ if !argument.is_empty() && argument.chars().all(is_plain) => argument.clone(),
            _ => format!("'{}'", argument.replace('\'', r"'\''")),
        });
        previous = argument;
    }
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_line_is_quoted_and_has_no_credentials() {
        let arguments = ["patch", "-p", "{a: 1}", "--token", "x", "--password=y"].map(str::to_owned);
        assert_eq!(line_of("kubectl", &arguments), "kubectl patch -p '{a: 1}' --token *** --password=***");
    }
}
