//! Runs the commands that only send requests to a running lab.

use labkit_lab::steps::Raft;

use super::{answer, check, clock, explain, fault, hint, next, raft, task};
use crate::arguments::{ExplainVerb, LabCommand, LabSelector, RaftVerb};
use crate::failure::Outcome;
use crate::protocol::Client;
use crate::screen::Screen;

/// Runs a command. `lab` connects to a lab with tasks, and `cluster` to any lab.
pub async fn run<C: Client>(
    screen: &Screen,
    command: LabCommand,
    lab: impl Fn(&LabSelector) -> C,
    cluster: impl Fn(&LabSelector) -> C,
) -> Outcome {
    match command {
        LabCommand::Task(arguments) => {
            task::run(screen, &lab(&arguments.selector), arguments.task, arguments.commands).await
        }
        LabCommand::Check(arguments) => check::run(screen, &lab(&arguments.selector)).await,
        LabCommand::Next(arguments) => next::run(screen, &lab(&arguments.selector)).await,
        LabCommand::Hint(arguments) => hint::run(screen, &lab(&arguments.selector)).await,
        LabCommand::Answer(arguments) => {
            let (lab, words) =
                (lab(&arguments.selector), Vec::from_iter(arguments.value.into_iter().chain(arguments.more)));
            match arguments.id {
                Some(id) => answer::run(screen, &lab, &id, &words).await,
                None => answer::list(screen, &lab).await,
            }
        }
        LabCommand::Fault(arguments) => {
            let cluster = cluster(&arguments.selector);
            match arguments.verb {
                Some(verb) => fault::run(screen, &cluster, verb).await,
                None => fault::list(screen, &cluster).await,
            }
        }
        LabCommand::Clock(arguments) => {
            clock::run(screen, &cluster(&arguments.selector), arguments.by.as_deref()).await
        }
        LabCommand::Pause(arguments) => clock::pause(screen, &cluster(&arguments.selector)).await,
        LabCommand::Step(arguments) => {
            clock::step(screen, &cluster(&arguments.selector), arguments.by.as_deref()).await
        }
        LabCommand::Resume(arguments) => clock::resume(screen, &cluster(&arguments.selector)).await,
        LabCommand::Raft(arguments) => {
            let verb = arguments.verb.map(|verb| match verb {
                RaftVerb::Hold => Raft::Hold,
                RaftVerb::Deliver { count } => Raft::Deliver(count),
                RaftVerb::Release => Raft::Release,
            });
            raft::run(screen, &cluster(&arguments.selector), verb).await
        }
        LabCommand::Explain(arguments) => {
            run_explain(screen, &cluster(&arguments.selector), arguments.verb).await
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
