//! Keeps the class server informed about a running lab, and passes its announcements and its exam clock to the lab. A
//! separate thread sends the requests, and reads the work from the disk, so the lab never waits for the network.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

use labkit_course::Mode;
use labkit_live::LiveLab;
use labkit_live::protocol::requests::Deadline;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Notify;

use super::DaemonOptions;
use crate::class_client::{
    ExamState, LabWork, Membership, Pulse, Standing, claims, memberships, printable, sync,
};
use crate::storage::{LabState, Owner, SavedWork, State, real_time};

const INTERVAL: Duration = Duration::from_secs(5);
/// In the last seconds of an exam, work is sent more often.
const INTERVAL_AT_CLOSING: Duration = Duration::from_secs(1);
const CLOSING_SECONDS: u32 = 15;
/// An older deadline no longer shortens the interval, because the server has stopped answering.
const DEADLINE_AGE_MAX: Duration = INTERVAL.saturating_mul(4);

/// The handle of the reporting thread, which ends when this is dropped.
pub(super) struct Reporter {
    inbox: Arc<Inbox>,
    _is_running: Sender<Infallible>,
}

/// The messages from the reporting thread to the lab.
#[derive(Default)]
struct Inbox {
    pending: Mutex<Pending>,
    arrived: Notify,
}

#[derive(Default)]
struct Pending {
    /// Messages that are shown once.
    notes: Vec<Text>,
    /// A problem with sending the work. Every command shows it while it lasts.
    lasting_warning: Option<Text>,
    /// An exam's time limit, and when it was received.
    deadline: Option<(Deadline, Instant)>,
}

/// The state of the thread that talks to the server.
struct ServerLink {
    inbox: Arc<Inbox>,
    lab: String,
    owner: Owner,
    saved: SavedWork,
    /// The ids of the announcements that the student has got. `None` until the lab has found its class.
    announced: Option<BTreeSet<u64>>,
    /// The result of the last report.
    connection: Connection,
    /// The edition of the course that the server had at the last report.
    edition: Option<String>,
}

#[derive(PartialEq, Eq)]
enum Connection {
    /// No report was sent yet, or the student is in no class.
    None,
    Online,
    Offline,
}

impl Reporter {
    /// Starts the thread. An exam waits for the first report, so that it begins with the server's clock.
    pub fn start(options: &DaemonOptions) -> Reporter {
        let inbox = Arc::new(Inbox::default());
        let (is_running, ended) = channel();
        let lab = options.place.name.clone();
        let saved = options.saved.clone();
        if let Some(owner) = options.place.occupant().map(|occupant| occupant.owner) {
            let mut link = ServerLink {
                inbox: inbox.clone(),
                lab,
                owner,
                saved,
                announced: None,
                connection: Connection::None,
                edition: None,
            };
            let mut pause = if link.owner.mode == Mode::Exam { link.report() } else { Duration::ZERO };
            #[expect(
                clippy::disallowed_methods,
                reason = "a blocking task of Tokio would delay a fast-forward"
            )]
            std::thread::spawn(move || {
                while matches!(ended.recv_timeout(pause), Err(RecvTimeoutError::Timeout)) {
                    pause = link.report();
                }
            });
        }
        Reporter { inbox, _is_running: is_running }
    }

    /// Gives the lab an exam's latest time limit.
    pub async fn set_deadline(&self, lab: &LiveLab) {
        let deadline = self.inbox.pending().deadline.clone();
        if let Some((Deadline { seconds_left, minutes }, received)) = deadline {
            let passed = u32::try_from(received.elapsed().as_secs()).unwrap_or(u32::MAX);
            let request = Deadline { seconds_left: seconds_left.saturating_sub(passed), minutes };
            // An exam always accepts this request.
            let _ = lab.execute(request.into(), &|_| {}).await;
        }
    }

    /// Passes the news to the lab, until the future is dropped.
    pub async fn inform(&self, lab: &LiveLab) -> Infallible {
        let mut shown: Option<Text> = None;
        loop {
            let (notes, lasting_warning) = {
                let mut pending = self.inbox.pending();
                (std::mem::take(&mut pending.notes), pending.lasting_warning.clone())
            };
            // Trouble that is over before the next command is not reported.
            let earlier = std::mem::replace(&mut shown, lasting_warning.clone());
            let mut warnings = lab.session().take_warnings();
            warnings.retain(|warning| Some(warning) != earlier.as_ref());
            for warning in warnings.into_iter().chain(notes).chain(lasting_warning) {
                lab.session().warn(warning);
            }
            self.inbox.arrived.notified().await;
            self.set_deadline(lab).await;
        }
    }
}

impl Inbox {
    fn pending(&self) -> MutexGuard<'_, Pending> {
        self.pending.lock()
    }
}

impl ServerLink {
    /// Sends one report, and returns the time until the next. The student may join or leave a class while the lab
    /// runs.
    fn report(&mut self) -> Duration {
        let outcome = self.membership().transpose().map(|membership| self.exchange(&membership?));
        self.connection = match &outcome {
            None => Connection::None,
            Some(Ok(_)) => Connection::Online,
            Some(Err(_)) => Connection::Offline,
        };
        let mut pending = self.inbox.pending();
        if outcome.is_some() || pending.lasting_warning.is_some() {
            self.inbox.arrived.notify_one();
        }
        pending.lasting_warning = outcome.and_then(|outcome| match outcome {
            Ok(standing) => standing.warning(&self.lab),
            Err(Failure { message, .. }) => {
                Some(text!("your work is saved on this computer, and will be sent later: {message}"))
            }
        });
        let is_closing = pending.deadline.as_ref().is_some_and(|(deadline, received)| {
            (1..=CLOSING_SECONDS).contains(&deadline.seconds_left) && received.elapsed() < DEADLINE_AGE_MAX
        });
        if is_closing { INTERVAL_AT_CLOSING } else { INTERVAL }
    }

    /// Returns the membership under which this lab's work is sent, if there is one.
    fn membership(&self) -> Result<Option<Membership>, Failure> {
        let Some(membership) = memberships::find(&self.owner.course)? else { return Ok(None) };
        Ok(claims::try_claim(&membership, &self.saved)?.then_some(membership))
    }

    /// Fetches the state of the class, and sends the work. After an outage, also sends that of the other labs.
    fn exchange(&mut self, class: &Membership) -> Result<Standing, Failure> {
        // Students leave earlier labs running. The wall shows the one that was started last.
        let latest = State::open()?.running().into_iter().max_by_key(LabState::started_at);
        let is_latest = latest.is_none_or(|latest| latest.name == self.lab);
        let pulse = class.server.pulse(is_latest.then_some(self.lab.as_str()), None)?;
        let is_exam = self.owner.mode == Mode::Exam;
        self.fill_inbox(class, &pulse);
        memberships::note_pulse(class, &pulse);
        let standing = LabWork { membership: class, is_exam, saved: self.saved.clone() }.send(&pulse)?;
        if self.connection == Connection::Offline {
            sync::send_all(class, &pulse)?;
        }
        Ok(standing)
    }

    /// Keeps the new announcements, a change of the course and the exam's deadline for the lab.
    fn fill_inbox(&mut self, class: &Membership, pulse: &Pulse) {
        let is_exam = self.owner.mode == Mode::Exam;
        let mut pending = self.inbox.pending();
        let announced = self.announced.get_or_insert_with(|| class.announced.clone());
        for announcement in &pulse.announcements {
            if announced.insert(announcement.id) {
                let note = text!("from your instructor: {text}", text = printable(&announcement.text));
                pending.notes.push(note);
            }
        }
        let earlier = self.edition.replace(pulse.edition.clone());
        let has_changed = earlier.is_some_and(|earlier| earlier != pulse.edition);
        if has_changed && class.edition.as_ref() != Some(&pulse.edition) {
            let note = text!("The course has new or changed labs. To fetch them, run labkit join --update.");
            pending.notes.push(note);
        }
        let exam = pulse.exam(&self.lab).filter(|exam| is_exam && exam.state != ExamState::Scheduled);
        let deadline = exam.map(|exam| Deadline { seconds_left: exam.seconds_left, minutes: exam.minutes });
        pending.deadline = deadline.map(|deadline| (deadline, real_time::now()));
    }
}
