//! Builds the help: the texts of `arguments` with examples, grouped commands and a Korean translation.

use std::ffi::OsString;

use clap::{Arg, ArgAction, ColorChoice, Command, CommandFactory, FromArgMatches};
use labkit_lab::{Language, text};
use labkit_live::layout::{NO_BREAK, pad, protect_commands, wrap};
use labkit_live::{Exit, Failure, Screen};

use crate::arguments::Arguments;
use crate::arguments::etcd_flags;
use crate::terminal::{self, language};

mod korean;
mod korean_errors;

/// The commands by audience, in the order in which people use them.
const GROUPS: &[(&str, &str, &[&str])] = &[
    (
        "Students",
        "학생",
        &[
            "tour",
            "shell",
            "start",
            "task",
            "check",
            "watch",
            "next",
            "hint",
            "answer",
            "fault",
            "clock",
            "pause",
            "step",
            "resume",
            "raft",
            "timeline",
            "explain",
            "node",
            "kubectl",
            "etcdctl",
            "certs",
            "status",
            "snapshot",
            "restore",
            "reset",
            "submit",
            "stop",
            "completion",
        ],
    ),
    ("Instructors", "강사", &["run", "grade", "lint", "record", "new", "pack", "schema"]),
    ("Publishers", "출판", &["book"]),
    ("Experiments", "실험", &["up", "etcd"]),
];

/// Examples for each command.
const EXAMPLES: &[(&str, &[&str])] = &[
    ("tour", &["labkit tour", "labkit tour --lang ko"]),
    (
        "shell",
        &[
            "labkit shell kill-the-leader",
            "labkit shell",
            "labkit shell 2.4 --student ID",
            "labkit shell -c 'kubectl get pods | grep web'",
            "labkit shell up -- kubectl get nodes",
        ],
    ),
    (
        "completion",
        &[
            "eval \"$(labkit completion bash)\"     # ~/.bashrc",
            "eval \"$(labkit completion zsh)\"      # ~/.zshrc",
            "labkit completion fish | source      # ~/.config/fish/config.fish",
        ],
    ),
    (
        "start",
        &[
            "labkit start kill-the-leader",
            "labkit start ./labs/my-lab --foreground",
            "labkit start 2.4 --student kim",
            "labkit start kill-the-leader --continue",
        ],
    ),
    ("task", &["labkit task", "labkit task 1"]),
    ("check", &["labkit check"]),
    ("watch", &["labkit watch", "labkit watch --json | jq .points"]),
    ("next", &["labkit next"]),
    ("hint", &["labkit hint"]),
    ("answer", &["labkit answer", "labkit answer leader etcd2"]),
    (
        "fault",
        &[
            "labkit fault",
            "labkit fault kill etcd/leader",
            "labkit fault partition \"etcd1 | etcd2, etcd3\"",
            "labkit fault delay \"etcd1 | etcd2\" 200ms",
            "labkit fault stop scheduler",
            "labkit fault heal",
        ],
    ),
    ("clock", &["labkit clock +40s", "labkit clock +5m"]),
    ("pause", &["labkit pause"]),
    (
        "step",
        &["labkit pause", "kubectl create deployment web --image=nginx", "labkit step", "labkit step 200ms"],
    ),
    ("resume", &["labkit resume"]),
    (
        "raft",
        &[
            "labkit raft hold",
            "etcdctl --command-timeout=10m put a 1     (in another terminal)",
            "labkit raft deliver",
            "labkit raft deliver 3",
            "labkit raft release",
        ],
    ),
    (
        "explain",
        &["labkit explain schedule web", "labkit explain packet client web:80", "labkit explain request"],
    ),
    (
        "timeline",
        &[
            "labkit timeline",
            "labkit timeline --object pod/web",
            "labkit timeline --component scheduler --limit 20",
            "labkit timeline --object pod/web --at 42",
            "labkit timeline --format html > timeline.html",
        ],
    ),
    (
        "explain packet",
        &["labkit explain packet client web:80", "labkit explain packet shop/web 10.96.0.10:53 --udp"],
    ),
    (
        "explain request",
        &["labkit explain request", "labkit explain request 5d0c0a5e-1f0a-4c39-9a5b-2a0b1f8f3d11"],
    ),
    (
        "explain schedule",
        &["labkit explain schedule web", "labkit explain schedule coredns -n kube-system -o json"],
    ),
    (
        "node",
        &[
            "labkit node master",
            "labkit node workstation",
            "labkit node master -- vi /etc/kubernetes/manifests/kube-scheduler.yaml",
            "labkit node master -- cat /etc/kubernetes/manifests/kube-apiserver.yaml",
            "labkit node worker1 -- journalctl -u kubelet -f",
            "labkit node worker1 -- 'ps aux | grep kubelet'",
        ],
    ),
    ("etcdctl", &["labkit etcdctl put color blue", "labkit etcdctl endpoint status -w table"]),
    ("kubectl", &["labkit kubectl get pods", "labkit kubectl apply -f web.yaml"]),
    (
        "certs",
        &[
            "labkit certs check-expiration",
            "labkit certs renew",
            "labkit certs --node master2 renew apiserver",
        ],
    ),
    ("snapshot", &["labkit snapshot", "labkit snapshot before-the-crash"]),
    ("restore", &["labkit restore", "labkit restore before-the-crash", "labkit restore --list"]),
    ("reset", &["labkit reset", "labkit reset --task", "labkit reset --task 2"]),
    ("status", &["labkit status", "labkit status --json"]),
    ("submit", &["labkit submit --out ~/submissions/kill-the-leader"]),
    ("stop", &["labkit stop", "labkit stop --all"]),
    (
        "up",
        &[
            "labkit up",
            "labkit up --nodes 3 --etcd 3",
            "labkit up --nodes 0 --secure-port 6443 --controllers \"*,-deployment-controller\"",
            "labkit up --authorization-mode Node,RBAC --token-auth-file tokens.csv",
            "labkit up --control-plane --network",
            "labkit up --config kubeadm.yaml",
        ],
    ),
    (
        "run",
        &[
            "labkit run kill-the-leader --solution",
            "labkit run kill-the-leader --submission ~/submissions/kill-the-leader",
            "labkit run kill-the-leader --submission ~/submissions/kill-the-leader --student kim",
            "labkit run kill-the-leader --seed 7 --report report.json",
        ],
    ),
    (
        "grade",
        &[
            "labkit grade kill-the-leader submissions/",
            "labkit grade kill-the-leader submissions/ --out grades/",
            "labkit grade kill-the-leader submissions/ --out grades/ --resume",
            "labkit grade --all downloads/ --roster roster.csv --policy grading.yaml --out grades/",
            "labkit grade kill-the-leader submissions/ --format csv > grades.csv",
            "labkit grade kill-the-leader submissions/ --on kubernetes --image registry.example/labkit --shards 8 > job.yaml",
            "labkit grade kill-the-leader submission/ --student kim --format gradescope > results.json",
        ],
    ),
    ("lint", &["labkit lint", "labkit lint kill-the-leader", "labkit lint labs/my-lab --seeds 20"]),
    ("record", &["labkit record --force", "labkit record --wrong too-few"]),
    ("pack", &["labkit pack --student --out handout/", "labkit pack midterm --exam --minutes 60"]),
    ("new lab", &["labkit new lab lease-expires", "labkit new lab lease-expires --dir labs/session-2"]),
    ("new course", &["labkit new course storage-class", "labkit new course storage-class --lang ko"]),
    ("schema", &["labkit schema", "labkit schema --check"]),
    (
        "etcd",
        &[
            "labkit etcd",
            "labkit etcd --name etcd1 --data-dir /tmp/etcd1 \\\n    \
             --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \\\n    \
             --listen-peer-urls http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380 \\\n    \
             --initial-cluster etcd1=http://127.0.0.1:2380,etcd2=http://127.0.0.1:2480,etcd3=http://127.0.0.1:2580",
            "ETCDCTL_API=3 etcdctl --endpoints 127.0.0.1:2379 endpoint status -w table",
        ],
    ),
    ("book build", &["labkit book build --student --out ~/public/labkit"]),
    ("book serve", &["labkit book serve --port 3000"]),
];

/// Parses the command line. Returns `Err` if help was printed or the command line is wrong.
pub fn parse(arguments: Vec<OsString>) -> Result<(Arguments, Screen), Exit> {
    let early = EarlyOptions::of(&arguments);
    let language = language(early.language.as_deref());
    let screen = terminal::screen(language, early.json, early.no_color);
    let arguments = translate_etcd_flags(&screen, arguments).map_err(|failure| {
        failure.report(&screen);
        failure.exit
    })?;
    parse_on(screen, &arguments)
}

/// Parses a command line of the workstation. Its global options change the given screen.
pub fn parse_for(screen: Screen, words: &[String]) -> Result<(Arguments, Screen), Exit> {
    let arguments: Vec<OsString> = words.iter().map(OsString::from).collect();
    let early = EarlyOptions::of(&arguments);
    let screen = Screen {
        language: early.language.map_or(screen.language, |tag| Language::of_tag(&tag)),
        json: early.json,
        color: screen.color && !early.no_color,
        color_errors: screen.color_errors && !early.no_color,
        ..screen
    };
    parse_on(screen, &arguments)
}

fn parse_on(screen: Screen, arguments: &[OsString]) -> Result<(Arguments, Screen), Exit> {
    let parse = |command: Command| Arguments::from_arg_matches(&command.try_get_matches_from(arguments)?);
    // Only help and errors are wrapped, so a valid command line does not wait for that preparation.
    match parse(command(&screen)).or_else(|_| parse(with_protected_commands(command(&screen)))) {
        Ok(arguments) => Ok((arguments, screen)),
        Err(error) => Err(print_help_or_error(&screen, &error)),
    }
}

/// Keeps clap from wrapping the examples, and the commands in the descriptions.
fn with_protected_commands(mut command: Command) -> Command {
    if let Some(text) = command.get_long_about().map(ToString::to_string) {
        command = command.long_about(protect_commands(&text));
    }
    if let Some(examples) = command.get_after_help().map(ToString::to_string) {
        command = command.after_help(examples.replace(' ', NO_BREAK));
    }
    let protect = |argument: Arg| match argument.get_help().map(ToString::to_string) {
        Some(text) => argument.help(protect_commands(&text)),
        None => argument,
    };
    command.mut_args(protect).mut_subcommands(with_protected_commands)
}

fn print_help_or_error(screen: &Screen, error: &clap::Error) -> Exit {
    let in_korean = match screen.language {
        Language::Ko => korean_errors::report(error, screen),
        Language::En => None,
    };
    let has_color = if error.use_stderr() { screen.color_errors } else { screen.color };
    let text = if has_color { error.render().ansi().to_string() } else { error.render().to_string() };
    let text = in_korean.unwrap_or(text).replace(NO_BREAK, " ");
    if error.use_stderr() {
        screen.print_error(text.trim_end());
        return Exit::Usage;
    }
    screen.terminal.write_output(&text);
    Exit::Passed
}

/// Translates the flags and variables of `labkit etcd` into flags that clap knows.
fn translate_etcd_flags(screen: &Screen, arguments: Vec<OsString>) -> Result<Vec<OsString>, Failure> {
    let words = etcd_flags::translate(arguments, std::env::vars_os())?;
    for variable in &words.unknown {
        screen.warn(text!(
            "unrecognized environment variable {variable}: `labkit etcd` has no such flag",
            "모르는 환경 변수 {variable}: `labkit etcd`에 없는 플래그입니다"
        ));
    }
    Ok(words.arguments)
}

/// Global options, read before clap parses the command line, because they affect how its errors are printed.
#[derive(Debug, Default)]
struct EarlyOptions {
    language: Option<String>,
    json: bool,
    no_color: bool,
}

impl EarlyOptions {
    fn of(arguments: &[OsString]) -> EarlyOptions {
        let mut early = EarlyOptions::default();
        let mut words = arguments.iter().map(|word| word.to_string_lossy());
        while let Some(word) = words.next() {
            match word.as_ref() {
                "--" => break,
                "--json" => early.json = true,
                "--no-color" => early.no_color = true,
                "--lang" => early.language = words.next().map(|language| language.into_owned()),
                word => {
                    if let Some(language) = word.strip_prefix("--lang=") {
                        early.language = Some(language.to_owned());
                    }
                }
            }
        }
        early
    }
}

/// Builds the clap command with its help texts.
pub fn command(screen: &Screen) -> Command {
    let help = screen.localize(text!(
        "Print help (use --help for more detail than -h)",
        "도움말 출력. --help가 -h보다 자세합니다"
    ));
    let help = Arg::new("help").short('h').long("help").action(ArgAction::Help).global(true).help(help);
    let version = screen.localize(text!("Print version", "버전 출력"));
    let version = Arg::new("version").short('V').long("version").action(ArgAction::Version).help(version);
    let mut command =
        Arguments::command().disable_help_flag(true).disable_version_flag(true).arg(help).arg(version);
    let color = if screen.color || screen.color_errors { ColorChoice::Auto } else { ColorChoice::Never };
    command = command.color(color).max_term_width(100);
    for (path, lines) in EXAMPLES {
        let heading = screen.localize(text!("Examples:", "예:"));
        let text = lines.iter().fold(heading, |text, line| format!("{text}\n  {line}"));
        command = change_subcommand(command, path, |command| command.after_help(text));
    }
    if screen.language == Language::Ko {
        command = korean::translate(command);
    }
    let template = root_template(screen, &command);
    command.help_template(template)
}

/// Changes the subcommand at a path such as `book build`. Does nothing if labkit was built without it.
fn change_subcommand(command: Command, path: &str, change: impl FnOnce(Command) -> Command) -> Command {
    let (first, rest) = path.split_once(' ').map_or((path, None), |(first, rest)| (first, Some(rest)));
    if command.find_subcommand(first).is_none() {
        return command;
    }
    command.mut_subcommand(first, |command| match rest {
        Some(rest) => change_subcommand(command, rest, change),
        None => change(command),
    })
}

fn root_template(screen: &Screen, command: &Command) -> String {
    let mut groups = String::new();
    for (english, korean, names) in GROUPS {
        groups.push_str(&format!("\n{}:\n", screen.language.pick(english, korean)));
        for command in names.iter().filter_map(|name| command.find_subcommand(name)) {
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            let about = wrap(&about, screen.prose_width().saturating_sub(14), "");
            for (index, line) in about.iter().enumerate() {
                let name = if index == 0 { command.get_name() } else { "" };
                groups.push_str(&format!("  {}{line}\n", pad(name, 12)));
            }
        }
    }
    let usage = screen.localize(text!("Usage:", "사용법:"));
    let options = screen.localize(text!("Options:", "옵션:"));
    let more = text!(
        "Run `labkit` without a command to see the course and your next step, or `labkit help COMMAND` for details.",
        "강의와 다음 할 일을 보려면 `labkit`만 입력하세요. 명령 하나의 설명은 `labkit help COMMAND`에 있습니다."
    );
    let more = screen.wrap("", more).join("\n");
    format!("{{about-with-newline}}\n{usage} {{usage}}\n{groups}\n{options}\n{{options}}\n\n{more}\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn screen(language: &str) -> Screen {
        terminal::screen(super::language(Some(language)), false, true)
    }

    #[test]
    fn every_command_has_a_description_and_an_example() {
        command(&screen("en")).debug_assert();
        let english = command(&screen("en"));
        for command in english.get_subcommands().filter(|command| !command.is_hide_set()) {
            let name = command.get_name();
            assert!(command.get_about().is_some(), "{name} says what it does");
            let grouped = GROUPS.iter().any(|(_, _, names)| names.contains(&name));
            assert!(grouped || name == "help", "{name} is in a group");
            let example = |command: &Command| command.get_after_help().is_some();
            assert!(example(command) || command.get_subcommands().any(example) || name == "help", "{name}");
        }
    }

    #[test]
    fn korean_translates_every_text() {
        let (english, korean) = (command(&screen("en")), command(&screen("ko")));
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
        for argument in english.get_arguments().filter(|argument| argument.get_help().is_some()) {
            let other = korean.get_arguments().find(|other| other.get_id() == argument.get_id()).unwrap();
            assert_ne!(text(argument.get_help()), text(other.get_help()), "{path} {}", argument.get_id());
        }
        for command in english.get_subcommands() {
            let other = korean.find_subcommand(command.get_name()).unwrap();
            untranslated(command, other, &format!("{path} {}", command.get_name()));
        }
    }
}
