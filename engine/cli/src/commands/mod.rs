//! One module for each command. Those that also work on the workstation are in `labkit_live::commands`.

#[cfg(feature = "book")]
mod book;
mod certs;
mod completion;
mod drill;
mod etcd;
pub mod etcdctl;
mod grade;
mod home;
mod host;
pub mod kubectl;
mod lint;
mod new;
mod node;
mod pack;
mod record;
mod run;
mod schema;
mod shell;
mod start;
mod stop;
mod timeline;
mod tour;
mod up;
mod watch;

use labkit_live::arguments::HostCommand;
use labkit_live::{Outcome, Screen};

use crate::arguments::{Arguments, Command, NewCommand};
use crate::control::block_on;
use host::ThisComputer;

/// Runs the command of the command line, or [`home`] if there is none.
pub fn run(screen: &Screen, arguments: Arguments) -> Outcome {
    let global = &arguments.global;
    let Some(command) = arguments.command else { return home::run(screen, global) };
    match command {
        Command::Tour(arguments) => tour::run(screen, global, &arguments),
        Command::Shell(arguments) => shell::run(screen, global, &arguments),
        Command::Drill(arguments) => drill::run(screen, global, &arguments),
        Command::Start(arguments) => start::run(screen, global, &arguments),
        Command::Watch(arguments) => watch::run(screen, global, &arguments),
        Command::Host(HostCommand::Timeline(arguments)) => timeline::run(screen, &arguments),
        Command::Host(HostCommand::Node(arguments)) => node::run(screen, arguments),
        Command::Kubectl { arguments } => kubectl::run(&arguments),
        Command::Etcdctl { arguments } => etcdctl::run(&arguments),
        Command::Certs(arguments) => certs::run(screen, &arguments),
        Command::Record(arguments) => record::run(screen, global, &arguments),
        Command::Stop(arguments) => stop::run(screen, arguments),
        Command::Completion(arguments) => completion::run(screen, global, arguments.shell),
        Command::Up(arguments) => up::run(screen, &arguments),
        Command::Run(arguments) => run::run(screen, global, &arguments),
        Command::Grade(arguments) => grade::run(screen, global, &arguments),
        Command::Lint(arguments) => lint::run(screen, global, &arguments),
        Command::Pack(arguments) => pack::run(screen, global, &arguments),
        Command::New(NewCommand::Lab(arguments)) => new::lab(screen, &arguments),
        Command::New(NewCommand::Course(arguments)) => new::course(screen, &arguments),
        Command::New(NewCommand::Translation { new_language }) => {
            new::translation(screen, global, new_language)
        }
        Command::Schema(arguments) => schema::run(screen, global, &arguments),
        Command::Etcd(arguments) => etcd::run(screen, &arguments),
        #[cfg(feature = "book")]
        Command::Book(command) => book::run(screen, global, command),
        Command::Daemon(arguments) => start::daemon(screen, global, &arguments),
        Command::GradeWorker(arguments) => grade::worker(screen, global, &arguments),
        Command::Lab(command) => block_on(labkit_live::commands::run(screen, command, &ThisComputer(screen))),
    }
}
