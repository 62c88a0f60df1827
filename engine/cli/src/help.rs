//! Parses the command line of the `labkit` program, with the help of [`labkit_commands::help`].

use std::ffi::OsString;

use clap::builder::{StringValueParser, TypedValueParser};
use clap::{Arg, Args, Command};
use labkit_commands::arguments::{LabSelector, OutputOptions};
use labkit_commands::help::{self, EarlyOptions};
use labkit_local::storage::State;
use labkit_screen::{Exit, Failure, Screen};
use labkit_text::text;

use crate::arguments::Global;
use crate::commands::{Arguments, clap_command};
use crate::course;
use crate::terminal::{self, language};

/// Parses the command line. Returns `Err` if help was printed or the command line is wrong.
pub fn parse(arguments: Vec<OsString>) -> Result<(Arguments, Screen), Exit> {
    let early = EarlyOptions::of(&arguments);
    let language = language(early.language.as_deref());
    let screen = terminal::screen(language, early.json, early.no_color);
    let arguments = translate_etcd_flags(&screen, arguments).map_err(|failure| {
        failure.report(&screen);
        failure.exit
    })?;
    let global = Global { course: early.course, output: OutputOptions::default() };
    let parsed = help::parse(&screen, &arguments, |screen| with_lab_names(clap_command(screen), &global))?;
    Ok((parsed, screen))
}

/// Makes every [`LabSelector`] turn a lab's number or path into its name, by which a running lab is found.
fn with_lab_names(command: Command, global: &Global) -> Command {
    let with_parser = |argument: Arg| {
        if !LabSelector::has_argument(&argument) {
            return argument;
        }
        let global = global.clone();
        argument.value_parser(StringValueParser::new().map(move |word| lab_name(&global, word)))
    };
    command.mut_subcommands(|command| command.mut_args(with_parser))
}

/// A word that the course does not know stays as it is, because it can name a lab of another course.
fn lab_name(global: &Global, word: String) -> String {
    if State::open().is_ok_and(|state| state.running().iter().any(|lab| lab.name == word)) {
        return word;
    }
    course::find(global, &word).map_or(word, |found| found.folder.name().to_owned())
}

/// Translates the flags and variables of `labkit etcd` into flags that clap knows.
fn translate_etcd_flags(screen: &Screen, arguments: Vec<OsString>) -> Result<Vec<OsString>, Failure> {
    let words = crate::commands::etcd::translate(
        Global::augment_args(Command::new("labkit")),
        arguments,
        std::env::vars_os(),
    )?;
    for variable in &words.unknown {
        screen.warn(text!("unrecognized environment variable {variable}: `labkit etcd` has no such flag"));
    }
    Ok(words.arguments)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn screen(language: &str) -> Screen {
        Screen { is_terminal: false, ..terminal::screen(super::language(Some(language)), false, true) }
    }

    #[test]
    fn every_command_has_a_description_and_an_example() {
        clap_command(&screen("en")).debug_assert();
        let english = clap_command(&screen("en"));
        let listed = english.clone().render_help().to_string();
        for command in english.get_subcommands().filter(|command| !command.is_hide_set()) {
            let name = command.get_name();
            assert!(command.get_about().is_some(), "{name} says what it does");
            let grouped = listed.contains(&format!("\n  {name} "));
            assert!(grouped || name == "help", "{name} is in a group");
            let example = |command: &Command| command.get_after_help().is_some();
            assert!(example(command) || command.get_subcommands().any(example) || name == "help", "{name}");
        }
    }

    #[derive(Debug, Default)]
    struct Errors(parking_lot::Mutex<String>);

    impl labkit_screen::Terminal for Errors {
        fn write_output(&self, _: &str) {}

        fn write_error(&self, text: &str) {
            self.0.lock().push_str(text);
        }
    }

    #[track_caller]
    fn check_error(line: &str, expected: &[&str]) {
        let errors = std::sync::Arc::new(Errors::default());
        let screen = Screen::new(errors.clone(), labkit_text::Language::Ko);
        let words: Vec<OsString> =
            std::iter::once("labkit").chain(line.split(' ')).map(OsString::from).collect();
        help::parse::<Arguments>(&screen, &words, clap_command).unwrap_err();
        let report = errors.0.lock();
        assert_eq!(report.is_empty(), expected.is_empty(), "{report}");
        for part in expected {
            assert!(report.contains(part), "{part}\n{report}");
        }
        assert!(!report.contains("error:") && !report.contains("tip:"), "{report}");
    }

    #[test]
    fn errors_are_translated_into_korean() {
        check_error("zzz", &["오류: 알 수 없는 명령 'zzz'", "사용법: labkit ", "'--help'"]);
        check_error("stat", &["알 수 없는 명령 'stat'", "'status'", "인가요?"]);
        check_error("start --coarse x", &["모르는 인자 '--coarse'", "'--course'인가요?"]);
        check_error("grade", &["필요한 인자가 없습니다: '<LAB>', '<DIR>'", "사용법: labkit grade"]);
        check_error("run 2.4 --seed x", &["'--seed <N>'에 쓸 수 없는 값 'x': 숫자만 쓰세요"]);
        check_error("run 2.4 --seed 99999999999999999999", &["수가 너무 큽니다"]);
        check_error("drill --level 9", &["1부터 3까지"]);
        check_error("fault drop a|b often", &["0.3 같은 수"]);
        check_error(
            "book build --lang german",
            &["쓸 수 없는 값 'german': `german`", "언어 태그가 아닙니다"],
        );
        check_error("run 2.4 --format x", &["쓸 수 없는 값 'x'", "[쓸 수 있는 값: text, "]);
        check_error("run 2.4 --seed 1 --seed 2", &["한 번만"]);
        check_error("--help", &[]);
    }

    #[test]
    fn korean_translates_every_text() {
        let english = clap_command(&screen("en"));
        let korean = clap_command(&screen("ko"));
        untranslated(&english, &korean, "labkit");
    }

    #[track_caller]
    fn untranslated(english: &Command, korean: &Command, path: &str) {
        let text = |text: Option<&clap::builder::StyledStr>| text.map(ToString::to_string);
        if path.ends_with(" help") || english.is_hide_set() {
            return;
        }
        assert_ne!(text(english.get_about()), text(korean.get_about()), "{path}");
        let long = text(english.get_long_about());
        assert!(long.is_none() || long != text(korean.get_long_about()), "{path}, at length");
        for argument in english
            .get_arguments()
            .filter(|argument| argument.get_help().is_some() && !argument.is_hide_set())
        {
            let other = korean.get_arguments().find(|other| other.get_id() == argument.get_id()).unwrap();
            assert_ne!(text(argument.get_help()), text(other.get_help()), "{path} {}", argument.get_id());
        }
        for command in english.get_subcommands() {
            let other = korean.find_subcommand(command.get_name()).unwrap();
            untranslated(command, other, &format!("{path} {}", command.get_name()));
        }
    }
}
