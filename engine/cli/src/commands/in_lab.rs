//! The commands that only send requests to a running lab. The workstation has them, too.

use labkit_lab::steps::Raft;
use labkit_lab::text;
use labkit_live::commands::{answer, check, clock, explain, hint, next, raft, task};
use labkit_live::{Client, Failure, Outcome, Screen};

use super::fault;
use crate::arguments::{Command, ExplainVerb, LabSelector, RaftVerb};

/// Runs one of these commands, and refuses all others. `lab` connects to a lab with tasks, and `cluster` to any lab.
pub async fn run<C: Client>(
    screen: &Screen,
    command: Command,
    lab: impl Fn(&LabSelector) -> C,
    cluster: impl Fn(&LabSelector) -> C,
) -> Outcome {
    match command {
        Command::Task(arguments) => task::run(screen, &lab(&arguments.selector), arguments.task).await,
        Command::Check(arguments) => check::run(screen, &lab(&arguments.selector)).await,
        Command::Next(arguments) => next::run(screen, &lab(&arguments.selector)).await,
        Command::Hint(arguments) => hint::run(screen, &lab(&arguments.selector)).await,
        Command::Answer(arguments) => {
            let (lab, words) =
                (lab(&arguments.selector), Vec::from_iter(arguments.value.into_iter().chain(arguments.more)));
            match arguments.id {
                Some(id) => answer::run(screen, &lab, &id, &words).await,
                None => answer::list(screen, &lab).await,
            }
        }
        Command::Fault(arguments) => fault::run(screen, &cluster(&arguments.selector), &arguments).await,
        Command::Clock(arguments) => {
            clock::run(screen, &cluster(&arguments.selector), arguments.by.as_deref()).await
        }
        Command::Pause(arguments) => clock::pause(screen, &cluster(&arguments.selector)).await,
        Command::Step(arguments) => {
            clock::step(screen, &cluster(&arguments.selector), arguments.by.as_deref()).await
        }
        Command::Resume(arguments) => clock::resume(screen, &cluster(&arguments.selector)).await,
        Command::Raft(arguments) => {
            let verb = arguments.verb.map(|verb| match verb {
                RaftVerb::Hold => Raft::Hold,
                RaftVerb::Deliver { count } => Raft::Deliver(count),
                RaftVerb::Release => Raft::Release,
            });
            raft::run(screen, &cluster(&arguments.selector), verb).await
        }
        Command::Explain(arguments) => {
            run_explain(screen, &cluster(&arguments.selector), arguments.verb).await
        }
        _ => {
            let message = text!(
                "this command is not available on the workstation",
                "이 명령은 워크스테이션에서 쓸 수 없습니다"
            );
            Err(Failure::usage(message).next(text!("run it on your computer", "내 컴퓨터에서 실행하세요")))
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
