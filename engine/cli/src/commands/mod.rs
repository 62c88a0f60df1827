//! One module for each command. Those that only talk to a running lab are in `labkit_live::commands`.

#[cfg(feature = "book")]
mod book;
mod certs;
mod completion;
mod etcd;
pub mod etcdctl;
mod fault;
mod grade;
mod home;
pub mod kubectl;
mod lint;
mod new;
mod node;
mod pack;
mod record;
mod reset;
mod restore;
mod run;
mod schema;
mod shell;
mod snapshot;
mod start;
mod stop;
mod submit;
mod timeline;
mod tour;
mod up;
mod watch;

use labkit_lab::steps::Raft;
use labkit_live::commands::{answer, check, clock, explain, hint, next, raft, status, task};
use labkit_live::{Outcome, Screen};

use crate::arguments::{Arguments, Command, ExplainArguments, ExplainVerb, NewCommand, RaftVerb};
use crate::control::{Connection, block_on};
use crate::progress;

/// Runs the command of the command line, or [`home`] if there is none.
pub fn run(screen: &Screen, arguments: Arguments) -> Outcome {
    let global = &arguments.global;
    let Some(command) = arguments.command else { return home::run(screen, global) };
    let lab = |selector: &_| Connection::to_lab(screen, selector);
    let cluster = |selector: &_| Connection::to_cluster(screen, selector);
    match command {
        Command::Tour(arguments) => tour::run(screen, global, &arguments),
        Command::Shell(arguments) => shell::run(screen, global, &arguments),
        Command::Start(arguments) => start::run(screen, global, &arguments),
        Command::Task(arguments) => block_on(task::run(screen, &lab(&arguments.selector), arguments.task)),
        Command::Check(arguments) => block_on(check::run(screen, &lab(&arguments.selector))),
        Command::Watch(arguments) => watch::run(screen, global, &arguments),
        Command::Next(arguments) => block_on(next::run(screen, &lab(&arguments.selector))),
        Command::Hint(arguments) => block_on(hint::run(screen, &lab(&arguments.selector))),
        Command::Answer(arguments) => {
            let (lab, words) =
                (lab(&arguments.selector), Vec::from_iter(arguments.value.into_iter().chain(arguments.more)));
            match arguments.id {
                Some(id) => block_on(answer::run(screen, &lab, &id, &words)),
                None => block_on(answer::list(screen, &lab)),
            }
        }
        Command::Fault(arguments) => fault::run(screen, &arguments),
        Command::Clock(arguments) => {
            block_on(clock::run(screen, &cluster(&arguments.selector), arguments.by.as_deref()))
        }
        Command::Pause(arguments) => block_on(clock::pause(screen, &cluster(&arguments.selector))),
        Command::Step(arguments) => {
            block_on(clock::step(screen, &cluster(&arguments.selector), arguments.by.as_deref()))
        }
        Command::Resume(arguments) => block_on(clock::resume(screen, &cluster(&arguments.selector))),
        Command::Raft(arguments) => {
            let verb = arguments.verb.map(|verb| match verb {
                RaftVerb::Hold => Raft::Hold,
                RaftVerb::Deliver { count } => Raft::Deliver(count),
                RaftVerb::Release => Raft::Release,
            });
            block_on(raft::run(screen, &cluster(&arguments.selector), verb))
        }
        Command::Explain(arguments) => block_on(run_explain(screen, arguments)),
        Command::Timeline(arguments) => timeline::run(screen, &arguments),
        Command::Reset(arguments) => reset::run(screen, &arguments),
        Command::Snapshot(arguments) => snapshot::run(screen, &arguments),
        Command::Restore(arguments) => restore::run(screen, &arguments),
        Command::Node(arguments) => node::run(screen, arguments),
        Command::Kubectl { arguments } => kubectl::run(&arguments),
        Command::Etcdctl { arguments } => etcdctl::run(&arguments),
        Command::Certs(arguments) => certs::run(screen, &arguments),
        Command::Status(arguments) => {
            block_on(status::run(screen, &cluster(&arguments.selector), progress::best_scores_in_course_of))
        }
        Command::Record(arguments) => record::run(screen, global, &arguments),
        Command::Submit(arguments) => submit::run(screen, &arguments),
        Command::Stop(arguments) => stop::run(screen, arguments),
        Command::Completion(arguments) => completion::run(screen, global, arguments.shell),
        Command::Up(arguments) => up::run(screen, &arguments),
        Command::Run(arguments) => run::run(screen, global, &arguments),
        Command::Grade(arguments) => grade::run(screen, global, &arguments),
        Command::Lint(arguments) => lint::run(screen, global, &arguments),
        Command::Pack(arguments) => pack::run(screen, global, &arguments),
        Command::New(NewCommand::Lab(arguments)) => new::lab(screen, &arguments),
        Command::New(NewCommand::Course(arguments)) => new::course(screen, &arguments),
        Command::Schema(arguments) => schema::run(screen, global, &arguments),
        Command::Etcd(arguments) => etcd::run(screen, &arguments),
        #[cfg(feature = "book")]
        Command::Book(command) => book::run(screen, global, command),
        Command::Daemon(arguments) => start::daemon(screen, global, &arguments),
        Command::GradeWorker(arguments) => grade::worker(screen, global, &arguments),
    }
}

async fn run_explain(screen: &Screen, arguments: ExplainArguments) -> Outcome {
    let cluster = Connection::to_cluster(screen, &arguments.selector);
    match arguments.verb {
        ExplainVerb::Schedule(pod) => {
            let screen = screen.with_json(screen.json || pod.output.is_some());
            explain::schedule::run(&screen, &cluster, &pod.namespace, &pod.pod).await
        }
        ExplainVerb::Packet(packet) => {
            explain::packet::run(screen, &cluster, &packet.packet_from, &packet.packet_to, packet.udp).await
        }
        ExplainVerb::Request(request) => {
            explain::request::run(screen, &cluster, request.audit_id.as_deref()).await
        }
    }
}
