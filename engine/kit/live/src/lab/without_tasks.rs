//! The limits of a lab without tasks, such as the playground and the cluster of `labkit up`. It has no checks, and
//! only the playground records work.

use labkit_course::Mode;
use labkit_screen::Failure;
use labkit_text::text;

use super::LiveLab;
use crate::protocol::requests::Clock;
use crate::protocol::{Property, Request};

impl LiveLab {
    /// Rejects the requests that need tasks or saved work, if the lab has none, and those that its cluster cannot serve.
    pub(super) fn permit(&self, request: &Request) -> Result<(), Failure> {
        let lab = self.session.lab();
        if lab.mode().has_tasks() {
            return super::in_place::permit(&self.session, request);
        }
        if lab.mode() == Mode::Playground {
            return permit_in_playground(request);
        }
        let name = self.options.lab.name();
        if request.has(Property::NeedsTasks) {
            let message = text!("the cluster {name} has no tasks, because labkit up started it");
            return Err(Failure::usage(message).next(text!("to start a lab, run labkit shell LAB")));
        }
        if request.has(Property::NeedsJournal) {
            let message = text!(
                "the cluster {name} cannot be saved or reset, because labkit up does not record your work"
            );
            return Err(
                Failure::usage(message).next(text!("to start over, run labkit stop, and then labkit up"))
            );
        }
        let has_external_etcd = lab.cluster.etcd.as_ref().is_some_and(|etcd| etcd.external.is_some());
        let only_reads_clock = matches!(request, Request::Clock(Clock { forward_ms: 0 }));
        if has_external_etcd && request.has(Property::NeedsOwnEtcd) && !only_reads_clock {
            let message = text!(
                "the cluster {name} uses an external etcd, whose clock and history are outside of labkit"
            );
            return Err(Failure::usage(message)
                .next(text!("start the cluster without etcd.external in the kubeadm file")));
        }
        Ok(())
    }
}

fn permit_in_playground(request: &Request) -> Result<(), Failure> {
    let names_task = matches!(request, Request::ResetTask(_) | Request::ReturnToTask(_));
    if request.has(Property::NeedsTasks) || names_task {
        return Err(
            Failure::usage(text!("the playground has no tasks")).next(text!("open the page of a lab"))
        );
    }
    Ok(())
}
