//! The limits of a lab without tasks, such as the playground and the cluster of `labkit up`. It has no checks and
//! records no work.

use labkit_lab::text;

use super::LiveLab;
use crate::failure::Failure;
use crate::protocol::requests::Clock;
use crate::protocol::{Property, Request};

impl LiveLab {
    /// Rejects the requests that need tasks or saved work, if the lab has none.
    pub(super) fn permit(&self, request: &Request) -> Result<(), Failure> {
        let (lab, name) = (self.session.lab(), self.options.lab.name());
        if lab.mode().has_tasks() {
            return Ok(());
        }
        let can_restart = self.host.can_restart();
        let has_external_etcd = lab.cluster.etcd.as_ref().is_some_and(|etcd| etcd.external.is_some());
        let (needs_tasks, needs_journal) =
            (request.has(Property::NeedsTasks), request.has(Property::NeedsJournal));
        let failure = match request {
            _ if needs_tasks && can_restart => {
                Failure::usage(text!("the playground has no tasks", "플레이그라운드에는 과제가 없습니다"))
                    .next(text!("open the page of a lab", "실습 페이지를 여세요"))
            }
            Request::Reset(_) if can_restart => return Ok(()),
            _ if needs_journal && can_restart => Failure::usage(text!(
                "the playground does not record your work",
                "플레이그라운드는 한 일을 기록하지 않습니다"
            ))
            .next(text!("to start over, run labkit reset", "새로 시작하기: labkit reset")),
            _ if needs_tasks => Failure::usage(text!(
                "the cluster {name} has no tasks, because labkit up started it",
                "클러스터 {name}은(는) labkit up으로 시작해서 과제가 없습니다"
            ))
            .next(text!("to start a lab, run labkit shell LAB", "실습 시작하기: labkit shell LAB")),
            _ if needs_journal => Failure::usage(text!(
                "the cluster {name} cannot be saved or reset, because labkit up does not record your work",
                "labkit up은 한 일을 기록하지 않으므로 클러스터 {name}을(를) 저장하거나 초기화할 수 없습니다"
            ))
            .next(text!(
                "to start over, run labkit stop, and then labkit up",
                "새로 시작하려면 labkit stop 다음에 labkit up을 실행하세요"
            )),
            Request::Clock(Clock { forward_ms: 0 }) => return Ok(()),
            _ if request.has(Property::NeedsOwnEtcd) && has_external_etcd => Failure::usage(text!(
                "the cluster {name} uses an external etcd, whose clock and history are outside of labkit",
                "클러스터 {name}은(는) 외부 etcd를 쓰므로 labkit이 그 시간과 이력을 다룰 수 없습니다"
            ))
            .next(text!(
                "start the cluster without etcd.external in the kubeadm file",
                "kubeadm 파일에서 etcd.external을 빼고 클러스터를 시작하세요"
            )),
            _ => return Ok(()),
        };
        Err(failure)
    }
}
