//! The commands for a running lab, one file each. They are the same on every [`CommandHost`]. With `--json` they print
//! the lab's reply.

pub mod answer;
pub mod check;
pub mod clock;
pub mod exam;
pub mod explain;
pub mod fault;
pub mod hint;
mod host;
pub mod next;
pub mod node;
pub mod raft;
pub mod reset;
pub mod restore;
pub mod snapshot;
pub mod status;
pub mod submit;
pub mod task;
pub mod timeline;

use labkit_lab::steps::Raft;

use crate::arguments::{ExplainVerb, LabCommand, RaftVerb, RestoreArguments, SnapshotArguments};
use crate::failure::Outcome;
use crate::protocol::Client;
use crate::screen::Screen;

pub use host::{CommandHost, SavedState, Store};

pub async fn run(screen: &Screen, command: LabCommand, host: &dyn CommandHost) -> Outcome {
    match command {
        LabCommand::Task(arguments) => {
            task::run(screen, &*host.lab(&arguments.selector), arguments.task, arguments.commands).await
        }
        LabCommand::Check(arguments) => check::run(screen, &*host.lab(&arguments.selector)).await,
        LabCommand::Next(arguments) => next::run(screen, &*host.lab(&arguments.selector)).await,
        LabCommand::Hint(arguments) => hint::run(screen, &*host.lab(&arguments.selector)).await,
        LabCommand::Answer(arguments) => {
            let (lab, words) = (
                &*host.lab(&arguments.selector),
                Vec::from_iter(arguments.value.into_iter().chain(arguments.more)),
            );
            match arguments.id {
                Some(id) => answer::run(screen, lab, &id, &words).await,
                None => answer::list(screen, lab).await,
            }
        }
        LabCommand::Fault(arguments) => {
            let cluster = &*host.cluster(&arguments.selector);
            match arguments.verb {
                Some(verb) => fault::run(screen, cluster, verb).await,
                None => fault::list(screen, cluster).await,
            }
        }
        LabCommand::Clock(arguments) => {
            clock::run(screen, &*host.cluster(&arguments.selector), arguments.by.as_deref()).await
        }
        LabCommand::Pause(arguments) => clock::pause(screen, &*host.cluster(&arguments.selector)).await,
        LabCommand::Step(arguments) => {
            clock::step(screen, &*host.cluster(&arguments.selector), arguments.by.as_deref()).await
        }
        LabCommand::Resume(arguments) => clock::resume(screen, &*host.cluster(&arguments.selector)).await,
        LabCommand::Raft(arguments) => {
            let verb = arguments.verb.map(|verb| match verb {
                RaftVerb::Hold => Raft::Hold,
                RaftVerb::Deliver { count } => Raft::Deliver(count),
                RaftVerb::Release => Raft::Release,
            });
            raft::run(screen, &*host.cluster(&arguments.selector), verb).await
        }
        LabCommand::Explain(arguments) => {
            run_explain(screen, &*host.cluster(&arguments.selector), arguments.verb).await
        }
        LabCommand::Status(arguments) => {
            status::run(screen, &*host.cluster(&arguments.selector), |status| host.best_scores(status)).await
        }
        LabCommand::Reset(arguments) => {
            reset::run(screen, &*host.lab(&arguments.selector), arguments.task).await
        }
        LabCommand::Snapshot(SnapshotArguments { snapshot, selector }) => {
            snapshot::run(screen, &*host.lab(&selector), &*host.store(&selector)?, &snapshot).await
        }
        LabCommand::Restore(RestoreArguments { list: true, selector, .. }) => {
            restore::list(screen, &*host.store(&selector)?)
        }
        LabCommand::Restore(RestoreArguments { snapshot, selector, .. }) => {
            restore::run(screen, &*host.lab(&selector), &*host.store(&selector)?, &snapshot).await
        }
        LabCommand::Submit(arguments) => {
            let selector = &arguments.selector;
            submit::run(screen, &*host.lab(selector), &*host.store(selector)?, &arguments).await
        }
    }
}

async fn run_explain(screen: &Screen, cluster: &dyn Client, verb: ExplainVerb) -> Outcome {
    match verb {
        ExplainVerb::Schedule(pod) => {
            let screen = screen.with_json(screen.json || pod.output.is_some());
            explain::schedule::run(&screen, cluster, &pod.namespace, &pod.pod).await
        }
        ExplainVerb::Packet(packet) => {
            explain::packet::run(screen, cluster, &packet.packet_from, &packet.packet_to, packet.udp).await
        }
        ExplainVerb::Request(request) => {
            explain::request::run(screen, cluster, request.audit_id.as_deref()).await
        }
    }
}
