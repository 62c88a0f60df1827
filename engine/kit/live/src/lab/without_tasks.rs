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
        let (lab, name) = (self.session.lab(), self.options.lab.name());
        if lab.mode().has_tasks() {
            return super::in_place::permit(&self.session, request);
        }
        let is_playground = lab.mode() == Mode::Playground;
        let has_external_etcd = lab.cluster.etcd.as_ref().is_some_and(|etcd| etcd.external.is_some());
        let needs_tasks = request.has(Property::NeedsTasks);
        let needs_journal = request.has(Property::NeedsJournal);
        let names_task = matches!(request, Request::ResetTask(_) | Request::ReturnToTask(_));
        let failure = match request {
            _ if is_playground && (needs_tasks || names_task) => {
                Failure::usage(text!("the playground has no tasks")).next(text!("open the page of a lab"))
            }
            _ if is_playground => return Ok(()),
            _ if needs_tasks => {
                Failure::usage(text!("the cluster {name} has no tasks, because labkit up started it"))
                    .next(text!("to start a lab, run labkit shell LAB"))
            }
            _ if needs_journal => Failure::usage(text!(
                "the cluster {name} cannot be saved or reset, because labkit up does not record your work"
            ))
            .next(text!("to start over, run labkit stop, and then labkit up")),
            Request::Clock(Clock { forward_ms: 0 }) => return Ok(()),
            _ if request.has(Property::NeedsOwnEtcd) && has_external_etcd => Failure::usage(text!(
                "the cluster {name} uses an external etcd, whose clock and history are outside of labkit"
            ))
            .next(text!("start the cluster without etcd.external in the kubeadm file")),
            _ => return Ok(()),
        };
        Err(failure)
    }
}
