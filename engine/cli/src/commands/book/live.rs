//! Streams a running lab to custom themes and scripts, as server-sent events under `/live/LAB`. `checks` has the results of
//! `labkit check --json`, `diagram` the messages so far as Mermaid text. `idle` means that the lab does not run.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::time::Duration;

use futures::stream::{self, Stream, StreamExt};
use labkit_live::protocol::replies::CheckResults;
use labkit_live::protocol::requests;
use labkit_local::daemon::ask_if_running;
use labkit_local::storage::{LabState, State};
use labkit_reports::query::Query;
use labkit_text::Language;
use serde::Serialize;
use tokio::sync::mpsc::{Receiver, Sender, channel};
use warp::sse::Event;
use warp::{Filter, Rejection, Reply};

use crate::commands::access::Token;

/// How often to check whether a lab has started.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Minimum time between two checks. A page shows a change within 200 ms.
const CHECK_PAUSE_MIN: Duration = Duration::from_millis(80);

/// Minimum time between two diagrams.
const DIAGRAM_INTERVAL_MIN: Duration = Duration::from_secs(1);

/// The data of an event.
#[derive(Serialize)]
#[serde(untagged)]
enum EventData<'a> {
    Idle {},
    Checks { paused: bool, checked: &'a CheckResults },
    Diagram { mermaid: &'a str, messages: usize },
}

/// Handles `GET /live/LAB?lang=ko&token=TOKEN`.
pub fn events(token: Token) -> impl Filter<Extract = (impl Reply,), Error = Rejection> + Clone {
    let request = warp::path!("live" / String).and(warp::get()).and(warp::query());
    request.and_then(move |lab: String, query: BTreeMap<String, String>| {
        let parameter = |name: &str| query.get(name).map_or("", String::as_str);
        std::future::ready(token.require(parameter("token")).map(|()| {
            let events = event_stream(lab, Language::of_tag(parameter("lang")));
            warp::sse::reply(warp::sse::keep_alive().interval(POLL_INTERVAL * 5).stream(events))
        }))
    })
}

/// Returns the events of a lab. The lab is only polled while the stream is read.
fn event_stream(lab: String, language: Language) -> impl Stream<Item = Result<Event, Infallible>> + Send {
    let (sender, events) = channel(8);
    let events = stream::unfold(events, |mut events: Receiver<Event>| async move {
        Some((Ok(events.recv().await?), events))
    });
    let work = stream::once(async move { follow(&lab, language, &sender).await });
    stream::select(events, work.filter_map(|_| std::future::ready(None)))
}

/// The browser has closed the page.
struct Closed;

async fn send(sender: &Sender<Event>, data: EventData<'_>) -> Result<(), Closed> {
    let kind = match data {
        EventData::Idle {} => "idle",
        EventData::Checks { .. } => "checks",
        EventData::Diagram { .. } => "diagram",
    };
    let json = serde_json::to_string(&data).expect("an event is plain data");
    sender.send(Event::default().event(kind).data(json)).await.map_err(|_| Closed)
}

/// Sends the events of each run of a lab, and `idle` between the runs, until the page is closed.
async fn follow(lab: &str, language: Language, sender: &Sender<Event>) -> Result<Infallible, Closed> {
    let mut is_idle_sent = false;
    loop {
        if let Some(lab) = running(lab) {
            follow_running(&lab, language, sender).await?;
            is_idle_sent = false;
        }
        if !is_idle_sent {
            send(sender, EventData::Idle {}).await?;
            is_idle_sent = true;
        }
        tokio::select! {
            biased;
            () = sender.closed() => return Err(Closed),
            () = tokio::time::sleep(POLL_INTERVAL) => {}
        }
    }
}

fn running(lab: &str) -> Option<LabState> {
    State::open().ok()?.running().into_iter().find(|running| running.name == lab)
}

/// Sends events until the lab ends or restarts.
async fn follow_running(lab: &LabState, language: Language, sender: &Sender<Event>) -> Result<(), Closed> {
    let mut after = None;
    let mut was_paused = false;
    let mut last_results = None;
    let mut diagram = String::new();
    let mut drawn_at: Option<tokio::time::Instant> = None;
    loop {
        let request = requests::CheckOnChange { after };
        let update = tokio::select! {
            biased;
            () = sender.closed() => return Err(Closed),
            update = ask_if_running(lab, request) => update,
        };
        let Ok(Some(update)) = update else { return Ok(()) };
        after = Some(update.change_count);
        if update.paused != was_paused || last_results.as_ref() != Some(&update.checked) {
            send(sender, EventData::Checks { paused: update.paused, checked: &update.checked }).await?;
            was_paused = update.paused;
            last_results = Some(update.checked);
        }
        if drawn_at.is_none_or(|time| time.elapsed() >= DIAGRAM_INTERVAL_MIN) {
            let Ok(Some(report)) = ask_if_running(lab, requests::Timeline { query: Query::default() }).await
            else {
                return Ok(());
            };
            let mermaid = labkit_book::diagram_of_run(&report, language);
            drawn_at = Some(tokio::time::Instant::now());
            if mermaid != diagram {
                let messages = report.timeline.len();
                send(sender, EventData::Diagram { mermaid: &mermaid, messages }).await?;
                diagram = mermaid;
            }
        }
        tokio::time::sleep(CHECK_PAUSE_MIN.max(Duration::from_millis(update.took_ms) * 2)).await;
    }
}
