//! `journalctl`: prints the logs of the kubelet and of containerd.

use super::{ProgramResult, failure};
use crate::machine::Machine;
use labkit_shell::{Call, OptionSpec, Options};

const OPTIONS: &[OptionSpec] = &[
    ("e", "pager-end", false),
    ("f", "follow", false),
    ("n", "lines", true),
    ("u", "unit", true),
    ("x", "catalog", false),
    ("", "no-pager", false),
];

/// Runs `journalctl [-u UNIT] [-f] [-n LINES]`. `-e`, `-x` and `--no-pager` have no effect, because there is no pager.
pub(super) async fn run(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let (arguments, io) = (call.arguments(), &call.io);
    let (unit, follows, lines) = parse(arguments).or_else(|why| failure(1, format!("journalctl: {why}")))?;
    let unit = unit.as_deref().map(|unit| unit.trim_end_matches(".service"));
    let journal = &machine.inner.journal;
    let (mut text, mut next) = journal.read(0, unit, lines.or(follows.then_some(10)));
    if text.is_empty() && !follows {
        text = "-- No entries --\n".to_owned();
    }
    loop {
        io.stdout.write(text).await?;
        if !follows {
            return Ok(0);
        }
        let mut changed = journal.changes();
        (text, next) = journal.read(next, unit, None);
        if text.is_empty() && changed.changed().await.is_err() {
            return Ok(0);
        }
    }
}

/// Returns the unit, whether to follow, and the number of lines.
fn parse(arguments: &[String]) -> Result<(Option<String>, bool, Option<usize>), String> {
    let options = Options::parse(OPTIONS, arguments).map_err(|error| error.getopt_message())?;
    if let Some(word) = options.operands.first() {
        return Err(format!("unrecognized option '{word}'"));
    }
    let lines =
        options.value("n").map(|lines| lines.parse().map_err(|_| format!("Failed to parse lines '{lines}'")));
    Ok((options.value("u").map(str::to_owned), options.has("f"), lines.transpose()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(arguments: &str, unit: Option<&str>, follows: bool, lines: Option<usize>) {
        let words: Vec<String> = arguments.split_whitespace().map(str::to_owned).collect();
        assert_eq!(parse(&words), Ok((unit.map(str::to_owned), follows, lines)));
    }

    #[test]
    fn options_are_parsed_as_in_getopt() {
        check("-u kubelet -f", Some("kubelet"), true, None);
        check("-xeu kubelet --no-pager", Some("kubelet"), false, None);
        check("--unit=kubelet -n5", Some("kubelet"), false, Some(5));
    }
}
