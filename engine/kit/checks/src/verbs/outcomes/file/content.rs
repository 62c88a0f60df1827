//! Reads a file in a copy of a node or a container, with the permissions of its user.

use labkit_cluster::{CommandOutput, PreviewError, PreviewHost};
use labkit_run::findings::Datum;
use labkit_run::state::Run;
use labkit_text::text;

const BYTES_MAX: usize = 1 << 20;

/// Exit codes of the command that reads a file.
const MISSING: i32 = 3;
const DIRECTORY: i32 = 4;
const TOO_LARGE: i32 = 5;

#[derive(Debug)]
pub(super) enum Content {
    Missing,
    Directory,
    /// Only in a submission. In a cluster, links are followed.
    Link,
    Unreadable,
    TooLarge,
    Binary,
    /// With `\n` as the line ending, and without a byte order mark.
    Text(String),
}

impl Content {
    pub(super) async fn read(run: &Run, host: &PreviewHost, path: &str) -> Result<Content, PreviewError> {
        let script = format!(
            r#"test -e "$1" || exit {MISSING}
            test -d "$1" && exit {DIRECTORY}
            test "$(head -c {limit} "$1" | wc -c)" = {limit} && exit {TOO_LARGE}
            cat "$1""#,
            limit = BYTES_MAX + 1
        );
        let command = ["sh", "-c", &script, "sh", path].map(str::to_owned).to_vec();
        Ok(Content::of(run.cluster.exec(host, command).await?.0))
    }

    fn of(CommandOutput { code, stdout, .. }: CommandOutput) -> Content {
        match code {
            MISSING => Content::Missing,
            DIRECTORY => Content::Directory,
            TOO_LARGE => Content::TooLarge,
            0 if stdout.contains(['\0', char::REPLACEMENT_CHARACTER]) => Content::Binary,
            0 => Content::Text(stdout.trim_start_matches('\u{feff}').replace("\r\n", "\n")),
            _ => Content::Unreadable,
        }
    }

    pub(super) fn description(&self) -> Datum {
        match self {
            Content::Missing => Datum::Nothing,
            Content::Directory => text!("a directory").into(),
            Content::Link => text!("a symbolic link").into(),
            Content::Unreadable => text!("a file that cannot be read").into(),
            Content::TooLarge => text!("a file of more than 1 MiB").into(),
            Content::Binary => text!("binary data").into(),
            Content::Text(_) => text!("a text file").into(),
        }
    }
}
