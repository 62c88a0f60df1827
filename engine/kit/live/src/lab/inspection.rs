//! Answers the requests that only look at a cluster.

use labkit_cluster::scheduler::Decision;
use labkit_cluster::{Cluster, ExplainError, PacketReport, RequestReport};
use labkit_reports::store_history::StoreAtRevision;
use labkit_screen::Failure;
use labkit_text::text;
use labkit_why::{Explanation, Link, Question};

use super::LiveLab;
use crate::protocol::requests::{ExplainPacket, ExplainSchedule, Past, Stuck, Why};
use crate::session::Session;

pub(super) async fn why(live: &LiveLab, request: &Why) -> Result<Explanation, Failure> {
    let question = Question {
        object: &request.object,
        namespace: request.namespace.as_deref(),
        history: request.history,
    };
    let has_given_up = live.session.has_given_up();
    live.session.why(question, has_given_up).await.map_err(Failure::usage)
}

pub(super) async fn stuck(live: &LiveLab, request: &Stuck) -> Result<Vec<Link>, Failure> {
    let has_given_up = live.session.has_given_up();
    live.session.stuck_objects(request.namespace.as_deref(), has_given_up).await.map_err(Failure::usage)
}

pub(super) fn schedule(cluster: &Cluster, pod: &ExplainSchedule) -> Result<Decision, Failure> {
    let ExplainSchedule { namespace, name } = pod;
    cluster.scheduler_decision(namespace, name).ok_or_else(|| no_decision(namespace, name))
}

pub(super) async fn packet(cluster: &Cluster, packet: &ExplainPacket) -> Result<PacketReport, Failure> {
    let ExplainPacket { from, host, port, protocol } = packet;
    cluster.explain_packet(from, host, *port, *protocol).await.map_err(packet_failure)
}

pub(super) fn request(cluster: &Cluster, audit_id: &str) -> Result<RequestReport, Failure> {
    cluster.request_reports().find(audit_id).ok_or_else(|| no_request(audit_id))
}

pub(super) fn requests(cluster: &Cluster) -> Result<Vec<RequestReport>, Failure> {
    let reports = cluster.request_reports().all();
    // Only a lab with tasks keeps bodies, and with them a report on each request of its student.
    if reports.is_empty() && !cluster.world().trace().keeps_bodies() {
        let failure =
            Failure::usage(text!("labkit up records only the changes that an audit policy selects"));
        return Err(failure.next("labkit up --control-plane --audit-policy-file FILE --audit-log-path -"));
    }
    Ok(reports)
}

pub(super) async fn past(session: &Session, past: &Past) -> Result<StoreAtRevision, Failure> {
    let next = text!("labkit timeline shows the history of the run");
    let store = session.at_revision(past.revision, past.object.as_ref()).await;
    store.map_err(|error| Failure::usage(error).next(next))
}

fn no_decision(namespace: &str, name: &str) -> Failure {
    let failure =
        Failure::usage(text!("the scheduler has not made a decision about the pod {namespace}/{name}"));
    failure.next(text!("kubectl get pods -A lists the pods; -n NAMESPACE selects another namespace"))
}

fn no_request(audit_id: &str) -> Failure {
    let failure = Failure::usage(text!("there is no request with the audit ID {audit_id}"));
    failure.next(text!(
        "labkit explain request lists the most recent requests; reads by components are not recorded"
    ))
}

/// Says why a packet cannot be explained.
fn packet_failure(error: ExplainError) -> Failure {
    Failure::usage(match error {
        ExplainError::NoPod(pod) => text!("there is no pod {pod} with an IP address"),
        ExplainError::UnknownHost(host) => text!("{host} is not an IP address, a service or a node"),
        ExplainError::NoClusterIp(service) => {
            text!("the service {service} has no cluster IP; use the address of a pod")
        }
    })
}
