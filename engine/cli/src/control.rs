//! Connects a terminal to a running lab, and shows the progress of its requests.

use std::convert::Infallible;
use std::io;
use std::sync::OnceLock;
use std::time::Duration;

use async_trait::async_trait;
use labkit_commands::arguments::LabSelector;
use labkit_live::protocol::{Client, Reply, Request, TypedRequest, parse_result};
use labkit_local::daemon::exchange;
use labkit_local::storage::running::{select_cluster, select_lab};
use labkit_local::storage::{LabState, suspended};
use labkit_screen::layout::format_duration;
use labkit_screen::{Failure, Screen};
use labkit_text::{Text, text};
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::progress_bar::Progress;

/// The time without a reply after which a terminal shows a spinner.
const SPINNER_DELAY: Duration = Duration::from_secs(1);

/// A client of a running lab that prints progress and warnings.
pub struct Connection<'a> {
    screen: &'a Screen,
    /// A missing lab is reported at the first request, so that mistakes in the command line are reported first.
    lab: Result<LabState, Failure>,
}

impl<'a> Connection<'a> {
    pub fn to_lab(screen: &'a Screen, selector: &LabSelector) -> Connection<'a> {
        Connection { screen, lab: select_lab(selector) }
    }

    /// Connects like [`select_cluster`].
    pub fn to_cluster(screen: &'a Screen, selector: &LabSelector) -> Connection<'a> {
        Connection { screen, lab: select_cluster(selector) }
    }
}

#[async_trait]
impl Client for Connection<'_> {
    async fn send(&self, request: Request) -> Result<Value, Failure> {
        let screen = self.screen;
        let lab = self.lab.clone()?;
        let progress: OnceLock<Progress> = OnceLock::new();
        let show = |event| match event {
            Reply::Progress { done, total } => {
                let progress = progress.get_or_init(|| Progress::without_count(screen, total));
                progress.set_position(done);
                if screen.is_terminal {
                    progress.set_message(format!("{} / {}", format_duration(done), format_duration(total)));
                }
            }
            Reply::Activity(activity) => {
                progress.get_or_init(|| Progress::spinning(screen)).set_detail(activity);
            }
            Reply::Warning(warning) => match progress.get() {
                Some(progress) => progress.suspend(|| screen.warn(warning)),
                None => screen.warn(warning),
            },
            Reply::Done(_) | Reply::Failed(_) => {}
        };
        let spin = async {
            tokio::time::sleep(SPINNER_DELAY).await;
            if screen.is_terminal
                && let Some(activity) = activity(&request)
            {
                progress.get_or_init(|| Progress::spinning(screen)).set_message(activity);
            }
            std::future::pending::<Infallible>().await
        };
        tokio::select! {
            biased;
            result = exchange(&lab, &request, show) => result.map_err(|error| not_responding(&lab, &error))?,
            failure = suspended::wait(&lab) => Err(failure),
            never = spin => match never {},
        }
    }
}

/// Says what a slow request waits for. Returns `None` if the request reports its own progress, or waits for news.
fn activity(request: &Request) -> Option<Text> {
    match request {
        Request::Clock(_)
        | Request::Step(_)
        | Request::Conclude(_)
        | Request::CheckOnChange(_)
        | Request::Logs(_) => None,
        Request::Submit(_) => Some(text!("Replaying your actions on a new cluster…")),
        Request::Undo(_)
        | Request::Redo(_)
        | Request::Return(_)
        | Request::Restore(_)
        | Request::Import(_)
        | Request::ResetTask(_)
        | Request::ReturnToTask(_) => Some(text!("Restoring your work")),
        _ => Some(text!("waiting for the lab")),
    }
}

fn not_responding(lab: &LabState, error: &io::Error) -> Failure {
    let name = &lab.name;
    let log = lab.log().display().to_string();
    Failure::failed(text!("the lab {name} is not responding: {error}"))
        .next(text!("run labkit status to check whether it is still running; see the log at {log}"))
}

/// Sends a request to a running lab and waits for its result.
pub fn ask<R: TypedRequest<Reply: DeserializeOwned>>(
    screen: &Screen,
    lab: &LabState,
    request: R,
) -> Result<R::Reply, Failure> {
    parse_result(block_on(Connection { screen, lab: Ok(lab.clone()) }.send(request.into()))?)
}

/// Runs a future outside a simulated world.
pub fn block_on<T>(work: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.map_err(|error| Failure::failed(text!("cannot start the event loop: {error}")))?.block_on(work)
}
