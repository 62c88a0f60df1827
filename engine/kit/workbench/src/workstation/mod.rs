//! The `labkit` program on the workstation, the simulated computer that a page's terminals run on. It passes its
//! requests directly to the lab, without a socket.

mod completion;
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
use labkit_commands::{CommandHost, HostCommand, LabCommand, check, timeline};
use labkit_live::LiveLab;
use labkit_live::protocol::requests;
use labkit_screen::{Exit, Failure, Screen, Terminal};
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

/// A narrower terminal gets text that is wrapped to this many columns.
const WIDTH_MIN: usize = 24;
/// The columns and rows that are assumed if stdin is not a terminal.
const DEFAULT_SIZE: (u16, u16) = (80, 24);

/// A file that the user of a page can save on their own computer.
pub(crate) struct OfferedFile {
    pub name: String,
    pub text: String,
}

/// Offers a file to the user of a page.
type Download = Arc<dyn Fn(OfferedFile) + Send + Sync>;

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

/// The program. `download` is set only in the terminals of a page.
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

impl ChannelTerminal {
    fn send(&self, printed: Printed) {
        // The receiver ends if the command's output is closed, as in `labkit task | head`.
        let _ = self.0.send(printed);
    }
}

impl Terminal for ChannelTerminal {
    fn write_output(&self, text: &str) {
        self.send(Printed { text: text.to_owned(), is_error: false });
    }

    fn write_error(&self, text: &str) {
        self.send(Printed { text: text.to_owned(), is_error: true });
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
            width: usize::from(columns).max(WIDTH_MIN),
            is_terminal: true,
            color_errors: allows_color(context),
            ..Screen::new(Arc::new(ChannelTerminal(sender)), self.language)
        };
        Box::pin(async move {
            labkit_commands::announce::run(&screen, &*self.lab).await;
            std::iter::from_fn(|| texts.try_recv().ok()).map(|printed| printed.text).collect()
        })
    }

    fn complete<'a>(&'a self, arguments: &'a [String], _: &'a ProcessContext) -> BoxFuture<'a, Vec<String>> {
        let words = completion::candidates(&self.lab, &Arguments::command(), arguments);
        Box::pin(async { words })
    }
}

impl Labkit {
    fn screen(&self, printed: mpsc::UnboundedSender<Printed>, call: &Call<'_>) -> Screen {
        let is_terminal = |sink: &Sink| matches!(sink, Sink::Session { is_terminal: true, .. });

        let (width, height) = call.io.stdin.size().unwrap_or(DEFAULT_SIZE);
        let early = EarlyOptions::of(&words_of(call));
        let has_color = allows_color(call.context) && !early.no_color;
        let language = early.language.map_or(self.language, |tag| Language::of_tag(&tag));
        Screen {
            json: early.json,
            is_workstation: true,
            is_in_class: self.lab.options().is_in_class,
            width: usize::from(width).max(WIDTH_MIN),
            height: height.into(),
            is_terminal: is_terminal(&call.io.stdout),
            color: has_color && is_terminal(&call.io.stdout),
            color_errors: has_color && is_terminal(&call.io.stderr),
            ..Screen::new(Arc::new(ChannelTerminal(printed)), language)
        }
    }

    /// Runs the command line of a call, and returns its exit code.
    async fn execute(&self, screen: Screen, call: &Call<'_>) -> CommandResult {
        let name = call.arguments().first().map_or("", String::as_str);
        // These are programs of their own on the workstation.
        if matches!(name, "kubectl" | "helm" | "etcd" | "etcdctl") {
            return habits::run(call, &[], call.arguments()).await;
        }
        // The labs' pages ask for this command in each terminal.
        if name == "shell" && call.arguments()[1..].iter().all(|word| self.is_own_lab(word)) {
            screen.print(text!("This terminal is already connected to the lab."));
            return Ok(Exit::Passed as i32);
        }
        if help::is_command(name) && !Command::has_subcommand(name) {
            return Ok(report(&screen, &not_available(name)));
        }
        match help::parse::<Arguments>(&screen, &words_of(call), localized_parser) {
            Ok(arguments) => {
                dispatch(Invocation { program: self, screen: &screen, call }, arguments.command).await
            }
            Err(exit) => Ok(exit as i32),
        }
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
        // Its exit code is that of the command on the node, and not one of labkit's.
        Some(Command::Host(HostCommand::Node(arguments))) => return node::run(host, &arguments).await,
    };
    Ok(match outcome {
        Ok(exit) => exit as i32,
        Err(failure) => report(screen, &failure),
    })
}

fn words_of(call: &Call<'_>) -> Vec<OsString> {
    call.words.iter().map(OsString::from).collect()
}

/// Returns the parser of the command line, with its help in the screen's language and width.
fn localized_parser(screen: &Screen) -> clap::Command {
    let footer = text!("Run `labkit help COMMAND` for details.");
    help::command(screen, Arguments::command(), &footer).term_width(screen.prose_width())
}

/// Returns the error for a command that only the installed labkit has, with the nearest alternative.
fn not_available(command: &str) -> Failure {
    let failure = Failure::usage(text!("labkit {command} is not available on the workstation"));
    failure.next(match command {
        "watch" => "watch labkit check".into(),
        "shell" | "drill" | "start" => text!("open the page of that lab"),
        "up" => text!("open the playground, which is a cluster without tasks"),
        _ => text!("labkit help lists the commands that work here"),
    })
}

/// Prints an error, and returns its exit code.
fn report(screen: &Screen, failure: &Failure) -> i32 {
    failure.report(screen);
    failure.exit as i32
}

/// Whether the environment allows colours, by the convention of <https://no-color.org>.
fn allows_color(context: &ProcessContext) -> bool {
    context.variable("NO_COLOR").is_none_or(str::is_empty)
}
