//! Keeps the class server informed about a running lab, and passes its announcements and its exam clock to the lab. A
//! separate thread sends the requests, and reads the work from the disk, so the lab never waits for the network.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

use labkit_class_client::{ExamState, LabWork, Membership, Pulse, Standing, printable};
use labkit_course::Mode;
use labkit_live::LiveLab;
use labkit_live::protocol::requests::Deadline;
use labkit_screen::Failure;
use labkit_storage::{LabState, Owner, SavedWork, State, real_time};
use labkit_text::{Text, text};
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Notify;

use super::DaemonOptions;

const INTERVAL: Duration = Duration::from_secs(5);
/// In the last seconds of an exam, work is sent more often.
const INTERVAL_AT_CLOSING: Duration = Duration::from_secs(1);
const CLOSING_SECONDS: u32 = 15;

/// The thread ends when this is dropped.
pub(super) struct Reporter {
    news: Arc<News>,
    _is_running: Sender<Infallible>,
}

#[derive(Default)]
struct News {
    pending: Mutex<Pending>,
    arrived: Notify,
}

#[derive(Default)]
struct Pending {
    /// Each is shown once.
    notes: Vec<Text>,
    /// It is shown by every command while it lasts.
    trouble: Option<Text>,
    /// An exam's time limit, and when it was received.
    deadline: Option<(Deadline, Instant)>,
}

/// The state of the thread that talks to the server.
struct Reports {
    news: Arc<News>,
    lab: String,
    owner: Owner,
    saved: SavedWork,
    /// `None` until the lab has found its class.
    announced: Option<BTreeSet<u64>>,
    /// `None` before the first report.
    is_online: Option<bool>,
    /// The edition of the course that the server had at the last report.
    edition: Option<String>,
}

impl Reporter {
    /// An exam waits for the first pulse, so that it begins with the server's clock.
    pub fn start(options: &DaemonOptions) -> Reporter {
        let news = Arc::new(News::default());
        let (is_running, ended) = channel();
        let lab = options.place.name.clone();
        let saved = options.saved.clone();
        if let Some(owner) = options.place.occupant().map(|occupant| occupant.owner) {
            let mut reports = Reports {
                news: news.clone(),
                lab,
                owner,
                saved,
                announced: None,
                is_online: None,
                edition: None,
            };
            let mut pause = if reports.owner.mode == Mode::Exam { reports.report() } else { Duration::ZERO };
            #[expect(
                clippy::disallowed_methods,
                reason = "a blocking task of Tokio would delay a fast-forward"
            )]
            std::thread::spawn(move || {
                while matches!(ended.recv_timeout(pause), Err(RecvTimeoutError::Timeout)) {
                    pause = reports.report();
                }
            });
        }
        Reporter { news, _is_running: is_running }
    }

    /// Gives the lab an exam's latest time limit.
    pub async fn set_deadline(&self, lab: &LiveLab) {
        let deadline = self.news.pending().deadline.clone();
        if let Some((Deadline { seconds_left, minutes }, received)) = deadline {
            let passed = u32::try_from(received.elapsed().as_secs()).unwrap_or(u32::MAX);
            let request = Deadline { seconds_left: seconds_left.saturating_sub(passed), minutes };
            let _ = lab.execute(request.into(), &|_| {}).await;
        }
    }

    /// Passes the news to the lab, until the future is dropped.
    pub async fn inform(&self, lab: &LiveLab) -> Infallible {
        let mut shown: Option<Text> = None;
        loop {
            let (notes, trouble) = {
                let mut pending = self.news.pending();
                (std::mem::take(&mut pending.notes), pending.trouble.clone())
            };
            // Trouble that is over before the next command is not reported.
            let earlier = std::mem::replace(&mut shown, trouble.clone());
            let mut warnings = lab.session().take_warnings();
            warnings.retain(|warning| Some(warning) != earlier.as_ref());
            for warning in warnings.into_iter().chain(notes).chain(trouble) {
                lab.session().warn(warning);
            }
            self.news.arrived.notified().await;
            self.set_deadline(lab).await;
        }
    }
}

impl News {
    fn pending(&self) -> MutexGuard<'_, Pending> {
        self.pending.lock()
    }
}

impl Reports {
    /// Returns the time until the next report. The student may join or leave a class while the lab runs.
    fn report(&mut self) -> Duration {
        let class = Membership::of(&self.owner.course).filter(|class| class.owns(&self.saved));
        let outcome = class.as_ref().map(|class| self.exchange(class));
        self.is_online = outcome.as_ref().map(Result::is_ok);
        let mut pending = self.news.pending();
        if class.is_some() || pending.trouble.is_some() {
            self.news.arrived.notify_one();
        }
        pending.trouble = outcome.and_then(|outcome| match outcome {
            Ok(standing) => standing.warning(&self.lab),
            Err(Failure { message, .. }) => {
                Some(text!("your work is saved on this computer, and will be sent later: {message}"))
            }
        });
        let is_closing = pending.deadline.as_ref().is_some_and(|(deadline, received)| {
            (1..=CLOSING_SECONDS).contains(&deadline.seconds_left) && received.elapsed() < 4 * INTERVAL
        });
        if is_closing { INTERVAL_AT_CLOSING } else { INTERVAL }
    }

    fn exchange(&mut self, class: &Membership) -> Result<Standing, Failure> {
        // Students leave earlier labs running. The wall shows the one that was started last.
        let latest = State::open()?.running().into_iter().max_by_key(LabState::started_at);
        let is_latest = latest.is_none_or(|latest| latest.name == self.lab);
        let pulse = class.server.pulse(is_latest.then_some(self.lab.as_str()), None)?;
        let is_exam = self.owner.mode == Mode::Exam;
        self.collect_news(class, &pulse);
        class.note_pulse(&pulse);
        let standing = LabWork { class, is_exam, saved: self.saved.clone() }.send(&pulse)?;
        if self.is_online == Some(false) {
            class.send_all(&pulse)?;
        }
        Ok(standing)
    }

    /// Keeps the new announcements, a change of the course and the exam's deadline for the lab.
    fn collect_news(&mut self, class: &Membership, pulse: &Pulse) {
        let is_exam = self.owner.mode == Mode::Exam;
        let mut pending = self.news.pending();
        let announced = self.announced.get_or_insert_with(|| class.announced.clone());
        for announcement in &pulse.announcements {
            if announced.insert(announcement.id) {
                let note = text!("from your instructor: {text}", text = printable(&announcement.text));
                pending.notes.push(note);
            }
        }
        let earlier = std::mem::replace(&mut self.edition, pulse.edition.clone());
        if earlier.is_some() && earlier != pulse.edition && class.edition != pulse.edition {
            pending
                .notes
                .push(text!("The course has new or changed labs. To fetch them, run labkit join --update."));
        }
        let exam = pulse.exam(&self.lab).filter(|exam| is_exam && exam.state != ExamState::Scheduled);
        let deadline = exam.map(|exam| Deadline { seconds_left: exam.seconds_left, minutes: exam.minutes });
        pending.deadline = deadline.map(|deadline| (deadline, real_time::now()));
    }
}
