//! `labkit` as a program of the workstation. It passes its requests directly to the lab.

use std::sync::{Arc, LazyLock};

use async_trait::async_trait;
use clap::CommandFactory;
use futures::future::BoxFuture;
use labkit_cluster::RealSleep;
use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::node::{Workstation, WorkstationDisk};
use labkit_cluster::shell::{Call, CommandResult, ProcessContext, Program, Sink, StreamError};
use labkit_lab::text;
use labkit_live::commands::{check, status};
use labkit_live::protocol::{NodeRequest, Reply, Request};
use labkit_live::{Client, Failure, Screen, Terminal};
use serde_json::Value;
use tokio::sync::mpsc;

use super::{Daemon, host};
use crate::arguments::{Arguments, Command, LabSelector, NodeArguments};
use crate::node_session::{notes, server};
use crate::{commands, help};

/// A process runs one lab, whose workstation keeps its files when the lab is reset.
static DISK: LazyLock<WorkstationDisk> = LazyLock::new(WorkstationDisk::default);

/// Returns the lab's workstation. The first call starts it.
pub(super) fn of(daemon: &Arc<Daemon>) -> Workstation {
    let sleep: RealSleep = Arc::new(|duration| Box::pin(host::sleep(duration)));
    let start = || daemon.lab.session().cluster().workstation(DISK.clone(), sleep);
    let mut workstation = daemon.workstation.get_or_init(start).clone();
    workstation.programs.push(("labkit", Arc::new(Labkit(daemon.clone()))));
    workstation
}

struct Labkit(Arc<Daemon>);

/// Collects the texts of a command, each with whether it is an error.
#[derive(Debug)]
struct Printed(mpsc::UnboundedSender<(bool, String)>);

impl Terminal for Printed {
    fn write_output(&self, text: &str) {
        let _ = self.0.send((false, text.to_owned()));
    }

    fn write_error(&self, text: &str) {
        let _ = self.0.send((true, text.to_owned()));
    }
}

/// A client of the workstation's own lab.
struct OwnLab {
    daemon: Arc<Daemon>,
    screen: Screen,
    selector: LabSelector,
}

#[async_trait]
impl Client for OwnLab {
    async fn send(&self, request: Request) -> Result<Value, Failure> {
        require_own_lab(&self.daemon, &self.selector)?;
        self.daemon.note_request();
        self.daemon.lab.permit(&request)?;
        let (daemon, screen) = (self.daemon.clone(), self.screen.clone());
        // The request continues after Ctrl-C, because the lab records it only at its end.
        let executing = labkit_sim::spawn(async move {
            let warn = |event| {
                if let Reply::Warning(warning) = event {
                    screen.warn(warning);
                }
            };
            daemon.lab.execute(request, &warn).await
        });
        executing.await.map_err(|error| Failure::bug(error.to_string()))?
    }
}

fn require_own_lab(daemon: &Daemon, selector: &LabSelector) -> Result<(), Failure> {
    let own = daemon.lab.options().lab.name();
    if selector.name.as_ref().is_some_and(|name| name != own) {
        let message = text!(
            "this workstation belongs to the lab {own}",
            "이 워크스테이션은 실습 {own}에 연결되어 있습니다"
        );
        return Err(Failure::usage(message).next(text!("omit --lab", "--lab을 빼세요")));
    }
    Ok(())
}

impl Program for Labkit {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move {
            let (sender, mut texts) = mpsc::unbounded_channel();
            let screen = self.screen(sender, call);
            let printing = async {
                while let Some((is_error, text)) = texts.recv().await {
                    let sink = if is_error { &call.io.stderr } else { &call.io.stdout };
                    sink.write(text).await?;
                }
                Ok::<(), StreamError>(())
            };
            let (code, printed) = tokio::join!(biased; self.execute(screen, call), printing);
            printed.and(code)
        })
    }

    fn complete<'a>(&'a self, arguments: &'a [String], _: &'a ProcessContext) -> BoxFuture<'a, Vec<String>> {
        let root = Arguments::command();
        let before = arguments.split_last().map_or(arguments, |(_, before)| before);
        let command =
            before.iter().fold(&root, |command, word| command.find_subcommand(word).unwrap_or(command));
        let subcommands = command.get_subcommands().filter(|command| !command.is_hide_set());
        let mut words: Vec<String> = subcommands.map(|command| command.get_name().to_owned()).collect();
        let cluster = self.0.lab.session().cluster();
        match (command.get_name(), before.len()) {
            _ if arguments.last().is_some_and(|partial| partial.starts_with('-')) => {
                words.extend(
                    command.get_arguments().filter_map(|flag| Some(format!("--{}", flag.get_long()?))),
                );
            }
            ("node", 1) => words.extend(cluster.node_names().into_iter().map(str::to_owned)),
            (_, 2) if before[0] == "fault" => words.extend(cluster.targets().iter().map(ToString::to_string)),
            _ => {}
        }
        Box::pin(async { words })
    }
}

impl Labkit {
    fn screen(&self, printed: mpsc::UnboundedSender<(bool, String)>, call: &Call<'_>) -> Screen {
        let is_terminal = |sink: &Sink| matches!(sink, Sink::Session { is_terminal: true, .. });
        let has_color = call.context.variable("NO_COLOR").is_none_or(str::is_empty);
        let (width, height) = call.io.stdin.size().unwrap_or((80, 24));
        Screen {
            width: usize::from(width).max(24),
            height: height.into(),
            is_terminal: is_terminal(&call.io.stdout),
            color: has_color && is_terminal(&call.io.stdout),
            color_errors: has_color && is_terminal(&call.io.stderr),
            ..Screen::new(Arc::new(Printed(printed)), self.0.lab.options().language)
        }
    }

    async fn execute(&self, screen: Screen, call: &Call<'_>) -> CommandResult {
        let (arguments, screen) = match help::parse_for(screen, call.words) {
            Ok(parsed) => parsed,
            Err(exit) => return Ok(exit as i32),
        };
        let connect = |selector: &LabSelector| OwnLab {
            daemon: self.0.clone(),
            screen: screen.clone(),
            selector: selector.clone(),
        };
        let outcome = match arguments.command {
            Some(Command::Node(arguments)) => match self.open_node(&screen, &arguments, call) {
                Ok((session, tty)) => {
                    return on_node(&screen, &arguments.node_command, (session, tty), call).await;
                }
                Err(failure) => Err(failure),
            },
            Some(Command::Status(arguments)) => {
                status::run(&screen, &connect(&arguments.selector), |_| Default::default()).await
            }
            Some(Command::Timeline(arguments)) if !arguments.last => {
                commands::timeline::show(&screen, &connect(&arguments.selector), &arguments).await
            }
            Some(command) => commands::in_lab::run(&screen, command, connect, connect).await,
            None => check::run(&screen, &connect(&LabSelector { name: None })).await,
        };
        Ok(outcome.inspect_err(|failure| failure.report(&screen)).unwrap_or_else(|failure| failure.exit)
            as i32)
    }

    /// Opens a session on a node. Returns it, and whether it has a terminal.
    fn open_node(
        &self,
        screen: &Screen,
        arguments: &NodeArguments,
        call: &Call<'_>,
    ) -> Result<(Session, bool), Failure> {
        require_own_lab(&self.0, &arguments.selector)?;
        let command = arguments.node_command.clone();
        let tty = command.is_empty() && call.io.stdin.is_terminal() && screen.is_terminal;
        let request = NodeRequest { node: arguments.node.clone(), command, tty };
        Ok((server::open(self.0.lab.session(), request, call.context.runtime.editor())?, tty))
    }
}

/// Connects the streams of the program to a session on a node. Returns the command's exit code.
async fn on_node(
    screen: &Screen,
    command: &[String],
    (session, tty): (Session, bool),
    call: &Call<'_>,
) -> CommandResult {
    let (Session { input, mut output }, io) = (session, &call.io);
    let _raw = io.stdin.raw().filter(|_| tty);
    notes::before(command).into_iter().for_each(|note| screen.print_error(note));
    // The command may have closed its stdin.
    let send = async |message| drop(input.send(message).await);
    let resize = async || {
        if let Some((width, height)) = io.stdin.size().filter(|_| tty) {
            send(Input::Resize { width, height }).await;
        }
    };
    let sending = async {
        resize().await;
        while let Some(bytes) = io.stdin.chunk().await {
            resize().await;
            send(Input::Stdin(bytes)).await;
        }
        send(Input::StdinEnd).await;
        std::future::pending().await
    };
    let receiving = async {
        loop {
            match output.recv().await {
                Some(Output::Stdout(bytes)) => io.stdout.write(bytes).await?,
                Some(Output::Stderr(bytes)) => io.stderr.write(bytes).await?,
                Some(Output::End(Ok(code))) => return Ok(code),
                Some(Output::End(Err(why))) => return call.print_error(why).await,
                None => {
                    let message = text!("the node has closed the connection", "노드가 연결을 끊었습니다");
                    return call.print_error(screen.localize(message)).await;
                }
            }
        }
    };
    let code = tokio::select! {
        biased;
        code = receiving => code?,
        never = sending => never,
    };
    notes::after_failure(command).filter(|_| code != 0).into_iter().for_each(|note| screen.print_error(note));
    Ok(code)
}
