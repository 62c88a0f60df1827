//! The world of a lab in a worker. Its page can be exchanged, which is how a restored checkpoint continues.

use std::time::Duration;

use futures::FutureExt;
use labkit_live::LiveLab;
use labkit_live::session::WorkPosition;
use labkit_sim::{Stepped, World};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::sync::oneshot;

use crate::page::standalone::Standalone;

/// A world that lasts until the lab stops or moves.
pub(super) struct LabWorld {
    stepped: Stepped,
    controls: UnboundedSender<Control>,
    ended: oneshot::Receiver<End>,
}

pub(super) enum End {
    Stopped,
    /// The student has moved in the history.
    Moved(Box<Standalone>),
    /// The checkpoint has not arrived at the state of the work.
    Diverged(Box<Standalone>),
}

/// An operation that has to run inside the world. It takes no lab time, and waits while the lab starts.
enum Control {
    Position(oneshot::Sender<Option<WorkPosition>>),
    Save,
    /// Disconnects the page, and waits for the next one.
    Detach(oneshot::Receiver<Successor>),
}

/// The lab of the page that takes over a world.
struct Successor {
    lab: Standalone,
    /// Dropped if the work does not fit the world.
    accepted: oneshot::Sender<()>,
}

impl LabWorld {
    /// `random` seeds a new attempt.
    pub fn new(lab: Standalone, random: u64) -> LabWorld {
        // JavaScript and YAML parsers keep only 53 bits of a number.
        let seed = lab.seed().unwrap_or(random >> 12);
        let secret = lab.secret();
        let (controls, received) = unbounded_channel();
        let (sender, ended) = oneshot::channel();
        let body = |world| run(lab, world, received).map(|end| drop(sender.send(end))).boxed();
        LabWorld { stepped: Stepped::new(seed, secret, body), controls, ended }
    }

    /// Returns whether the world has more work at once.
    pub fn step(&self, by: Duration) -> bool {
        self.stepped.step(by)
    }

    pub fn take_end(&mut self) -> Option<End> {
        self.ended.try_recv().ok()
    }

    /// Returns `None` if no checkpoint can be taken now, for example during a fast-forward.
    pub fn position(&self) -> Option<WorkPosition> {
        let (sender, mut position) = oneshot::channel();
        let is_busy = self.control(Control::Position(sender));
        if is_busy {
            return None;
        }
        position.try_recv().ok().flatten()
    }

    /// Saves the lab's time, because a checkpoint that is ahead of the work does not fit.
    pub fn save(&self) {
        self.control(Control::Save);
    }

    /// Returns whether the world continues with this lab. Otherwise it has stopped.
    pub fn resume(&self, lab: Standalone) -> bool {
        let (sender, successor) = oneshot::channel();
        let (accepted, mut acceptance) = oneshot::channel();
        // The old shells end in a step of their own, because closing a `kubectl exec` changes the work.
        self.control(Control::Detach(successor));
        // A world that has ended drops the successor, and so does not accept it.
        let _ = sender.send(Successor { lab, accepted });
        self.step(Duration::ZERO);
        acceptance.try_recv().is_ok()
    }

    /// Runs an operation inside the world. Returns whether the world has more work at once.
    fn control(&self, control: Control) -> bool {
        // A world that has ended gives no answer.
        let _ = self.controls.send(control);
        self.step(Duration::ZERO)
    }
}

/// Boots the lab, and serves one page after the other.
async fn run(mut lab: Standalone, world: World, mut controls: UnboundedReceiver<Control>) -> End {
    let Some(mut live) = lab.boot(&world).await else { return End::Stopped };
    loop {
        let successor = tokio::select! {
            biased;
            termination = lab.serve(&live) => return lab.end(termination).map_or(End::Stopped, |lab| End::Moved(Box::new(lab))),
            Some(successor) = serve_controls(&live, &mut controls) => successor,
        };
        live.retire();
        let Ok(successor) = successor.await else { return End::Stopped };
        if !fits(&live, &lab, &successor.lab) {
            return End::Stopped;
        }
        // `resume` holds the receiver during this step.
        let _ = successor.accepted.send(());
        lab = successor.lab;
        let Some(continued) = lab.catch_up(live.session()).await else { return End::Diverged(Box::new(lab)) };
        live = continued;
    }
}

/// Executes operations until the page has to be disconnected. Returns the receiver of the next page's lab.
async fn serve_controls(
    live: &LiveLab,
    controls: &mut UnboundedReceiver<Control>,
) -> Option<oneshot::Receiver<Successor>> {
    loop {
        match controls.recv().await? {
            Control::Position(reply) => drop(reply.send(live.session().position())),
            // The next save in the background reports a failure.
            Control::Save => drop(live.save_with_known_points(None).now_or_never()),
            Control::Detach(successor) => return Some(successor),
        }
    }
}

/// Whether a running lab, which has served `old`, can catch up with the work of `new`.
fn fits(live: &LiveLab, old: &Standalone, new: &Standalone) -> bool {
    let Some(snapshot) = &new.restart.snapshot else { return false };
    old.host.options.student() == new.host.options.student()
        && old.host.options.language == new.host.options.language
        && !new.restart.is_from_other_version
        && live.session().can_catch_up(snapshot)
}
