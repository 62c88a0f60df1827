//! `journalctl`: prints the logs of the kubelet and of containerd.

use super::super::super::Machine;
use super::{ProgramResult, failure};
use labkit_shell::Io;

struct Options {
    follows: bool,
    lines: Option<usize>,
    unit: Option<String>,
}

/// Runs `journalctl [-u UNIT] [-f] [-n LINES]`. `-e`, `-x` and `--no-pager` have no effect, because there is no pager.
pub(super) async fn run(machine: &Machine, arguments: &[String], io: &Io) -> ProgramResult {
    let options = match parse(arguments) {
        Ok(options) => options,
        Err(why) => return failure(1, format!("journalctl: {why}")),
    };
    let unit = options.unit.as_deref().map(|unit| unit.trim_end_matches(".service"));
    let journal = &machine.inner.journal;
    let (mut text, mut next) = journal.read(0, unit, options.lines.or(options.follows.then_some(10)));
    if text.is_empty() && !options.follows {
        text = "-- No entries --\n".to_owned();
    }
    loop {
        io.stdout.write(text).await?;
        if !options.follows {
            return Ok(0);
        }
        let mut changed = journal.changes();
        (text, next) = journal.read(next, unit, None);
        if text.is_empty() && changed.changed().await.is_err() {
            return Ok(0);
        }
    }
}

fn parse(arguments: &[String]) -> Result<Options, String> {
    let mut options = Options { follows: false, lines: None, unit: None };
    let mut words = arguments.iter();
    while let Some(word) = words.next() {
        let (name, mut value) = match word.split_once('=') {
            Some((name, value)) if name.starts_with("--") => (name, Some(value.to_owned())),
            _ => (word.as_str(), None),
        };
        let letters = match name {
            "--unit" => "u",
            "--lines" => "n",
            "--follow" => "f",
            "--no-pager" | "--pager-end" | "--catalog" => "e",
            name => match name.strip_prefix('-').filter(|letters| !letters.starts_with('-')) {
                Some(letters) => letters,
                None => return Err(format!("unrecognized option '{word}'")),
            },
        };
        for (index, letter) in letters.char_indices() {
            let rest = &letters[index + 1..];
            let mut argument = || {
                let own = value.take().or_else(|| (!rest.is_empty()).then(|| rest.to_owned()));
                own.or_else(|| words.next().cloned())
                    .ok_or_else(|| format!("option requires an argument -- '{letter}'"))
            };
            match letter {
                'e' | 'x' => {}
                'f' => options.follows = true,
                'u' => {
                    options.unit = Some(argument()?);
                    break;
                }
                'n' => {
                    let lines = argument()?;
                    options.lines =
                        Some(lines.parse().map_err(|_| format!("Failed to parse lines '{lines}'"))?);
                    break;
                }
                _ => return Err(format!("invalid option -- '{letter}'")),
            }
        }
    }
    Ok(options)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(arguments: &str, unit: Option<&str>, follows: bool, lines: Option<usize>) {
        let words: Vec<String> = arguments.split_whitespace().map(str::to_owned).collect();
        let options = parse(&words).unwrap();
        assert_eq!((options.unit.as_deref(), options.follows, options.lines), (unit, follows, lines));
    }

    #[test]
    fn options_are_parsed_as_in_getopt() {
        check("-u kubelet -f", Some("kubelet"), true, None);
        check("-xeu kubelet --no-pager", Some("kubelet"), false, None);
        check("--unit=kubelet -n5", Some("kubelet"), false, Some(5));
    }
}
