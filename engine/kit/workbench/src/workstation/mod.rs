//! `labkit` as a program of the workstation. It passes its requests directly to the lab.

mod habits;
mod host;
mod node;

use std::ffi::OsString;
use std::sync::Arc;

use clap::{CommandFactory, Parser, Subcommand};
use futures::future::BoxFuture;
use labkit_cluster::client::Session;
use labkit_cluster::node::{SessionOptions, WORKSTATION, Workstation};
use labkit_cluster::shell::{Call, CommandResult, Editor, ProcessContext, Program, Sink, StreamError};
use labkit_commands::arguments::{LabSelector, OutputOptions};
use labkit_commands::help::{self, EarlyOptions};
use labkit_commands::{CommandHost, HostCommand, LabCommand, answer, check, timeline};
use labkit_live::LiveLab;
use labkit_live::protocol::requests;
use labkit_screen::{Exit, Failure, Outcome, Screen, Terminal};
use labkit_text::{Language, text};
use tokio::sync::mpsc;

use host::Invocation;

/// Check your work, inject faults, and control the clock of the running lab.
#[derive(Debug, Parser)]
#[command(name = "labkit", version = labkit_work::Release::version_line())]
struct Arguments {
    #[command(flatten, next_help_heading = "Global options")]
    output: OutputOptions,
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Debug, Subcommand)]
enum Command {
    #[command(flatten)]
    Lab(LabCommand),
    #[command(flatten)]
    Host(HostCommand),
    /// Stop the lab. Your work is saved.
    Stop(LabSelector),
}

/// Offers a file, given by its name and its text, to the user of a page.
type Download = Arc<dyn Fn(String, String) + Send + Sync>;

/// Returns the lab's workstation, with a `labkit` that speaks this language.
pub(crate) fn open(lab: &Arc<LiveLab>, language: Language, download: Option<Download>) -> Workstation {
    let mut workstation = lab.workstation().clone();
    workstation.programs.push(("labkit", Arc::new(Labkit { lab: lab.clone(), language, download })));
    workstation.environment.insert("HISTFILE".to_owned(), labkit_live::home::history_path());
    workstation.sockets = lab.session().cluster().workstation_sockets(language);
    habits::install(&mut workstation, language);
    workstation
}

/// Opens a session on a node or on the workstation.
pub fn open_session(
    lab: &Arc<LiveLab>,
    request: requests::Node,
    editor: Arc<dyn Editor>,
) -> Result<Session, Failure> {
    let language = lab.options().language;
    if request.node != WORKSTATION {
        return labkit_commands::node::open(lab.session(), request, Some(editor), language);
    }
    let options = SessionOptions {
        editor: Some(editor),
        language,
        ..SessionOptions::on_machine(request.command, request.tty)
    };
    Ok(open(lab, language, None).open_session(options))
}

struct Labkit {
    lab: Arc<LiveLab>,
    language: Language,
    download: Option<Download>,
}

/// A text that a command has printed.
#[derive(Debug)]
struct Printed {
    text: String,
    is_error: bool,
}

/// Passes a command's texts to the future that writes them, because a [`Terminal`] cannot wait.
#[derive(Debug)]
struct ChannelTerminal(mpsc::UnboundedSender<Printed>);

impl Terminal for ChannelTerminal {
    fn write_output(&self, text: &str) {
        let _ = self.0.send(Printed { text: text.to_owned(), is_error: false });
    }

    fn write_error(&self, text: &str) {
        let _ = self.0.send(Printed { text: text.to_owned(), is_error: true });
    }
}

impl Program for Labkit {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move {
            let (sender, mut texts) = mpsc::unbounded_channel();
            let screen = self.screen(sender, call);
            let printing = async {
                while let Some(Printed { text, is_error }) = texts.recv().await {
                    let sink = if is_error { &call.io.stderr } else { &call.io.stdout };
                    sink.write(text).await?;
                }
                Ok::<(), StreamError>(())
            };
            let (code, printed) = tokio::join!(biased; self.execute(screen, call), printing);
            printed.and(code)
        })
    }

    fn before_prompt(&self, context: &ProcessContext, columns: u16) -> BoxFuture<'_, String> {
        let (sender, mut texts) = mpsc::unbounded_channel();
        let screen = Screen {
            width: usize::from(columns).max(24),
            is_terminal: true,
            color_errors: context.variable("NO_COLOR").is_none_or(str::is_empty),
            ..Screen::new(Arc::new(ChannelTerminal(sender)), self.language)
        };
        Box::pin(async move {
            labkit_commands::announce::run(&screen, &*self.lab).await;
            std::iter::from_fn(|| texts.try_recv().ok()).map(|printed| printed.text).collect()
        })
    }

    fn complete<'a>(&'a self, arguments: &'a [String], _: &'a ProcessContext) -> BoxFuture<'a, Vec<String>> {
        let root = Arguments::command();
        let before = arguments.split_last().map_or(arguments, |(_, before)| before);
        let command =
            before.iter().fold(&root, |command, word| command.find_subcommand(word).unwrap_or(command));
        let subcommands = command.get_subcommands().filter(|command| !command.is_hide_set());
        let mut words: Vec<String> = subcommands.map(|command| command.get_name().to_owned()).collect();
        let cluster = self.lab.session().cluster();
        match (command.get_name(), before.len()) {
            _ if arguments.last().is_some_and(|partial| partial.starts_with('-')) => {
                let flags = command.get_arguments().filter_map(clap::Arg::get_long);
                words.extend(flags.map(|flag| format!("--{flag}")));
            }
            ("answer", _) => {
                words.extend(answer::completions(&self.lab.question_outlines(), &arguments[1..]));
            }
            ("node", 1) => words.extend(cluster.node_names().into_iter().map(str::to_owned)),
            ("logs" | "skeleton", 1) => {
                words.extend(cluster.spec().programs.keys().cloned().chain(cluster.programs().names()));
                words.sort();
                words.dedup();
            }
            ("api", 2) => {
                let effects = command.get_positionals().flat_map(|argument| argument.get_possible_values());
                words.extend(effects.map(|effect| effect.get_name().to_owned()));
            }
            ("api", 3) | (_, 2) if before[0] == "fault" => {
                words.extend(cluster.targets().iter().map(ToString::to_string))
            }
            _ => {}
        }
        Box::pin(async { words })
    }
}

impl Labkit {
    fn screen(&self, printed: mpsc::UnboundedSender<Printed>, call: &Call<'_>) -> Screen {
        let is_terminal = |sink: &Sink| matches!(sink, Sink::Session { is_terminal: true, .. });
        let has_color = call.context.variable("NO_COLOR").is_none_or(str::is_empty);
        let (width, height) = call.io.stdin.size().unwrap_or((80, 24));
        let early = EarlyOptions::of(&words_of(call));
        let has_color = has_color && !early.no_color;
        let language = early.language.map_or(self.language, |tag| Language::of_tag(&tag));
        Screen {
            json: early.json,
            is_workstation: true,
            is_in_class: self.lab.options().is_in_class,
            width: usize::from(width).max(24),
            height: height.into(),
            is_terminal: is_terminal(&call.io.stdout),
            color: has_color && is_terminal(&call.io.stdout),
            color_errors: has_color && is_terminal(&call.io.stderr),
            ..Screen::new(Arc::new(ChannelTerminal(printed)), language)
        }
    }

    async fn execute(&self, screen: Screen, call: &Call<'_>) -> CommandResult {
        let host = Invocation { program: self, screen: &screen, call };
        let name = call.arguments().first().map_or("", String::as_str);
        let outcome = match name {
            "kubectl" | "helm" | "etcd" | "etcdctl" => return habits::run(call, &[], call.arguments()).await,
            // The labs' pages ask for this command in each terminal.
            "shell" if call.arguments()[1..].iter().all(|word| self.is_own_lab(word)) => {
                screen.print(text!("This terminal is already connected to the lab."));
                Ok(Exit::Passed)
            }
            _ if help::is_command(name) && !Command::has_subcommand(name) => Err(not_available(name)),
            _ => match help::parse::<Arguments>(&screen, &words_of(call), command) {
                Ok(arguments) => return dispatch(host, arguments.command).await,
                Err(exit) => Ok(exit),
            },
        };
        Ok(exit_code(&screen, outcome))
    }

    /// Whether a word is the name or the number of this lab.
    fn is_own_lab(&self, word: &str) -> bool {
        let folder = &self.lab.options().lab;
        word == folder.name() || folder.lab.metadata.number.as_deref() == Some(word)
    }
}

/// Runs a parsed command. Without one, checks the lab.
async fn dispatch(host: Invocation<'_>, command: Option<Command>) -> CommandResult {
    let screen = host.screen;
    let outcome = match command {
        None => check::run(screen, &*host.lab(&LabSelector { name: None })).await,
        Some(Command::Lab(command)) => labkit_commands::run(screen, command, &host).await,
        Some(Command::Stop(selector)) => {
            host.lab(&selector).ask(requests::Stop {}).await.map(|()| Exit::Passed)
        }
        Some(Command::Host(HostCommand::Timeline(arguments))) if arguments.last => {
            Err(not_available("timeline --last"))
        }
        Some(Command::Host(HostCommand::Timeline(arguments))) => {
            timeline::run(screen, &*host.lab(&arguments.selector), &arguments).await
        }
        Some(Command::Host(HostCommand::Node(arguments))) => match node::open(host, &arguments) {
            Ok(opened) => return node::connect(screen, &arguments.node_command, opened, host.call).await,
            Err(failure) => Err(failure),
        },
    };
    Ok(exit_code(screen, outcome))
}

fn words_of(call: &Call<'_>) -> Vec<OsString> {
    call.words.iter().map(OsString::from).collect()
}

fn command(screen: &Screen) -> clap::Command {
    let footer = text!("Run `labkit help COMMAND` for details.");
    help::command(screen, Arguments::command(), &footer).term_width(screen.prose_width())
}

fn not_available(command: &str) -> Failure {
    let failure = Failure::usage(text!("labkit {command} is not available on the workstation"));
    failure.next(match command {
        "watch" => "watch labkit check".into(),
        "shell" | "drill" | "start" => text!("open the page of that lab"),
        "up" => text!("open the playground, which is a cluster without tasks"),
        _ => text!("labkit help lists the commands that work here"),
    })
}

fn exit_code(screen: &Screen, outcome: Outcome) -> i32 {
    let exit = outcome.unwrap_or_else(|failure| {
        failure.report(screen);
        failure.exit
    });
    exit as i32
}
