//! Answers the requests that only look at a cluster.

use labkit_cluster::scheduler::Decision;
use labkit_cluster::{Cluster, ExplainError, PacketReport, RequestReport};
use labkit_lab::{Session, StoreAtRevision, text};

use crate::failure::Failure;
use crate::protocol::requests::{ExplainPacket, ExplainSchedule, Past};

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
        let failure = Failure::usage(text!(
            "labkit up records only the changes that an audit policy selects",
            "labkit up은 감사 정책이 고른 변경 요청만 기록합니다"
        ));
        return Err(failure.next("labkit up --control-plane --audit-policy-file FILE --audit-log-path -"));
    }
    Ok(reports)
}

pub(super) async fn past(session: &Session, past: &Past) -> Result<StoreAtRevision, Failure> {
    let next =
        text!("labkit timeline shows the history of the run", "언제 무슨 일이 있었는지: labkit timeline");
    let store = session.at_revision(past.revision, past.object.as_ref()).await;
    store.map_err(|error| Failure::usage(error).next(next))
}

fn no_decision(namespace: &str, name: &str) -> Failure {
    let failure = Failure::usage(text!(
        "the scheduler has not made a decision about the pod {namespace}/{name}",
        "스케줄러가 Pod {namespace}/{name}에 대해 결정한 적이 없습니다"
    ));
    failure.next(text!(
        "kubectl get pods -A lists the pods; -n NAMESPACE selects another namespace",
        "Pod 목록: kubectl get pods -A. 다른 네임스페이스: -n NAMESPACE"
    ))
}

fn no_request(audit_id: &str) -> Failure {
    let failure = Failure::usage(text!(
        "there is no request with the audit ID {audit_id}",
        "감사 ID가 {audit_id}인 요청이 없습니다"
    ));
    failure.next(text!(
        "labkit explain request lists the most recent requests; reads by components are not recorded",
        "최근 요청 목록: labkit explain request. 컴포넌트가 읽기만 한 요청은 남기지 않습니다"
    ))
}

/// Says why a packet cannot be explained.
fn packet_failure(error: ExplainError) -> Failure {
    Failure::usage(match error {
        ExplainError::NoPod(pod) => {
            text!("there is no pod {pod} with an IP address", "주소가 있는 Pod {pod}이(가) 없습니다")
        }
        ExplainError::UnknownHost(host) => text!(
            "{host} is not an IP address, a service or a node",
            "{host}은(는) 주소도, 서비스도, 노드도 아닙니다"
        ),
        ExplainError::NoClusterIp(service) => text!(
            "the service {service} has no cluster IP; use the address of a pod",
            "서비스 {service}에는 ClusterIP가 없습니다. Pod의 주소를 쓰세요"
        ),
    })
}
