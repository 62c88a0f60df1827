//! Dispatches the requests, and executes those about the lab's time.

use std::time::Duration;

use labkit_cluster::RaftView;
use labkit_notation::duration::SkippedTime;
use labkit_replay::hidden_setup;
use labkit_screen::Failure;
use labkit_screen::layout::millis;
use labkit_steps::Raft;
use labkit_text::text;
use serde_json::Value;

use super::refusals::not_paused;
use super::{
    Events, LiveLab, announcements, answers, checks, dashboard, exam, faults, files, history, in_place,
    inspection, programs, replay, student, submit, tasks, trials,
};
use crate::protocol::replies::{Clock, Faults, Status};
use crate::protocol::{Property, Reply, Request, TypedRequest};

/// Number of progress messages in a fast-forward.
const PROGRESS_MESSAGES: u32 = 50;

/// Has one arm for each request, so that the compiler checks that none is missing.
pub(super) async fn execute(live: &LiveLab, request: &Request, events: Events<'_>) -> Result<Value, Failure> {
    prepare(live, request, events).await?;
    let session = &live.session;
    Ok(match request {
        Request::Status(request) => request.reply(status(live).await),
        Request::Check(request) => {
            request.reply(replay::with_lost_points(live, checks::check_for_student(live).await?).await?)
        }
        Request::Conclude(request) => {
            let has_judged = in_place::conclude(&live.session, live.options.language, events).await?;
            request.reply(if has_judged { Some(checks::check_for_student(live).await?) } else { None })
        }
        Request::CheckOnChange(request) => request.reply(checks::check_on_change(live, request.after).await?),
        Request::Task(request) => request.reply(tasks::text(live, request).await?),
        Request::Runbook(request) => request.reply(tasks::runbook(live)?),
        Request::Quizzes(request) => request.reply(tasks::quizzes(live, request).await),
        Request::Lesson(request) => request.reply(tasks::lesson(live, request.now).await?),
        Request::Trial(request) => request.reply(trials::open(live, request).await?),
        Request::Placeholders(request) => request.reply(tasks::placeholders(live)),
        Request::Hint(request) => request.reply(checks::hint(live).await),
        Request::GiveUp(request) => request.reply(checks::give_up(live).await?),
        Request::Next(request) => {
            request.reply(replay::with_lost_points(live, checks::next(live).await?).await?)
        }
        Request::OpenNext(request) => {
            request.reply(replay::with_lost_points(live, checks::open_next(live).await?).await?)
        }
        Request::Announce(request) => request.reply(announcements::take(live).await),
        Request::Answer(request) => {
            request.reply(answers::answer(live, &request.id, request.value.clone()).await?)
        }
        Request::Questions(request) => request.reply(live.question_outlines()),
        Request::Student(request) => {
            request.reply(student::enter(live, request.id.as_deref(), events).await?)
        }
        Request::Deadline(request) => {
            exam::set_deadline(live, request.seconds_left, request.minutes);
            request.reply(())
        }
        Request::Submit(request) => request.reply(submit::submit(live).await?),
        Request::SubmitCurrent(request) => request.reply(submit::submit_current(live).await?),
        Request::Programs(request) => request.reply(programs::list(live)),
        Request::Load(request) => request.reply(programs::load(live, request).await?),
        Request::Logs(request) => request.reply(programs::log(live, request)?),
        Request::Fault(request) => request.reply(faults::inject(live, request.fault.clone()).await?),
        Request::Faults(request) => {
            request.reply(Faults { faults: faults::faults(live), components: faults::components(live) })
        }
        Request::Heal(request) => request.reply(faults::heal(live, request.id.as_deref()).await?),
        Request::StopComponent(request) => request.reply(faults::stop(live, &request.target).await?),
        Request::StartComponent(request) => request.reply(faults::start(live, &request.target).await?),
        Request::Clock(request) => request.reply(fast_forward(live, request.forward_ms, events).await?),
        Request::Step(_) if !live.clock().is_frozen() => return Err(not_paused()),
        Request::Step(request) => request.reply(fast_forward(live, request.by_ms, events).await?),
        Request::Pause(request) => {
            session.freeze().await;
            request.reply(clock(live))
        }
        Request::Resume(request) => {
            session.thaw().await;
            request.reply(clock(live))
        }
        Request::Raft(request) => request.reply(raft(live, request.raft).await?),
        Request::Why(request) => request.reply(inspection::why(live, request).await?),
        Request::Stuck(request) => request.reply(inspection::stuck(live, request).await?),
        Request::ExplainSchedule(request) => request.reply(inspection::schedule(session.cluster(), request)?),
        Request::ExplainPacket(request) => {
            request.reply(live.with_host_timeout(inspection::packet(session.cluster(), request)).await??)
        }
        Request::ExplainApiCall(request) => {
            request.reply(inspection::request(session.cluster(), &request.audit_id)?)
        }
        Request::RecordedRequests(request) => {
            let mut requests = inspection::requests(session.cluster())?;
            if session.hide_setup_requests(&mut requests) {
                events(Reply::Warning(hidden_setup::notice().in_language(live.options.language)));
            }
            request.reply(requests)
        }
        Request::ControlPlaneNodes(request) => request.reply(session.cluster().spec().control_plane_nodes()),
        Request::CustomKinds(request) => request.reply(session.cluster().custom_kinds()),
        Request::Timeline(request) => request.reply(session.timeline_report(&request.query)),
        Request::Past(request) => {
            request.reply(live.with_host_timeout(inspection::past(session, request)).await??)
        }
        Request::Frames(request) => {
            request.reply(live.with_host_timeout(session.frames(request.since)).await?)
        }
        Request::Application(request) => {
            request.reply(live.with_host_timeout(session.application(request.version)).await?)
        }
        Request::Objects(request) => {
            request.reply(live.with_host_timeout(dashboard::read(session, request)).await??)
        }
        Request::ListFiles(request) => request.reply(files::list(live)),
        Request::ReadFile(request) => request.reply(files::read(live, &request.path)?),
        Request::WriteFile(request) => {
            files::write(live, &request.path, &request.text)?;
            request.reply(programs::load_saved(live, &request.path, request.text.as_bytes()).await)
        }
        Request::UploadFile(request) => {
            let bytes = files::upload(live, &request.path, &request.base64)?;
            request.reply(programs::load_saved(live, &request.path, &bytes).await)
        }
        Request::DownloadFile(request) => request.reply(files::download(live, &request.path)?),
        Request::RenameFile(request) => {
            files::rename(live, &request.path, &request.to).map(|()| Value::Null)?
        }
        Request::DeleteFile(request) => files::delete(live, &request.path).map(|()| Value::Null)?,
        Request::Snapshot(request) => request.reply(live.snapshot(request.name.as_deref()).await?),
        Request::Export(request) => request.reply(live.export(request)?),
        Request::History(request) => request.reply(history::view(live).await),
        Request::Merge(request) => live.merge_lines(&request.records).map(|()| Value::Null)?,
        Request::Node(_)
        | Request::Page(_)
        | Request::Restore(_)
        | Request::Import(_)
        | Request::Undo(_)
        | Request::Redo(_)
        | Request::Return(_)
        | Request::Reset(_)
        | Request::ResetTask(_)
        | Request::ReturnToTask(_)
        | Request::Stop(_) => Value::Null,
    })
}

/// Refuses a request that the lab does not allow, and brings the lab and its warnings up to date for any other.
async fn prepare(live: &LiveLab, request: &Request, events: Events<'_>) -> Result<(), Failure> {
    let session = &live.session;
    live.permit(request)?;
    if session.is_simulated() && needs_the_clock(request) {
        session.attend().await;
    }
    // The graph shows neither Leases nor revisions.
    if session.is_simulated() && !matches!(request, Request::Application(_)) {
        session.world().sleep().catch_up().await;
    }
    if request.has(Property::ReportsOmissions) {
        let of_exam = [exam::new_disallowed_verbs(live), exam::new_copied_revision(live)];
        for warning in replay::new_omissions(live).into_iter().chain(of_exam.into_iter().flatten()) {
            events(Reply::Warning(warning.for_language(live.options.language).to_owned()));
        }
    }
    exam::permit(live, request)
}

async fn status(live: &LiveLab) -> Status {
    let points = if live.session.mode().has_tasks() { checks::points(live).await } else { None };
    let Clock { now, elapsed_ms, paused } = clock(live);
    let is_simulated = live.session.is_simulated();
    Status {
        lab: live.options.lab.name().to_owned(),
        title: live.session.lab().title.clone(),
        host: live.host.status(),
        now,
        elapsed_ms,
        paused,
        components: if is_simulated { faults::components(live) } else { Vec::new() },
        faults: if is_simulated { faults::faults(live) } else { Vec::new() },
        cluster: live.session.real_cluster(),
        points: if live.session.mode().shows_results() { points } else { None },
        points_max: live.session.lab().points_max(),
        bugs: live.session.world().bugs(),
        exam: live.exam(),
    }
}

async fn raft(live: &LiveLab, raft: Option<Raft>) -> Result<RaftView, Failure> {
    match raft {
        None => live.session.raft_view().map_err(Failure::usage),
        Some(raft) => live.session.raft(raft).await.map_err(|error| raft_failure(live, raft, error)),
    }
}

fn raft_failure(live: &LiveLab, raft: Raft, error: labkit_text::Text) -> Failure {
    let is_idle = live.session.raft_view().is_ok_and(|view| view.held && view.waiting.is_empty());
    if matches!(raft, Raft::Deliver(_)) && is_idle {
        Failure::usage(text!("no messages are pending"))
            .next(text!("send a request from another terminal, or advance the clock: labkit step 200ms"))
    } else {
        Failure::usage(error)
    }
}

/// Whether a request ends the student's absence. Those that a page repeats by itself do not, and those that change the
/// work do so when they are recorded.
fn needs_the_clock(request: &Request) -> bool {
    if let Request::Clock(clock) = request {
        return clock.forward_ms > 0;
    }
    matches!(
        request,
        Request::Answer(_)
            | Request::Check(_)
            | Request::Fault(_)
            | Request::Heal(_)
            | Request::Next(_)
            | Request::OpenNext(_)
            | Request::Pause(_)
            | Request::Raft(_)
            | Request::Resume(_)
            | Request::StartComponent(_)
            | Request::Submit(_)
    )
}

/// Fast-forwards the lab, and reports the progress.
async fn fast_forward(live: &LiveLab, total: u64, events: Events<'_>) -> Result<Clock, Failure> {
    if total == 0 {
        return Ok(clock(live));
    }
    let by = Duration::from_millis(total);
    let mut forward = std::pin::pin!(live.session.fast_forward(SkippedTime(by)));
    let simulated = SkippedTime(by).simulated();
    let part = (simulated / PROGRESS_MESSAGES).max(Duration::from_secs(1));
    let part_ms = millis(by.mul_f64(part.div_duration_f64(simulated)));
    let mut done = 0;
    loop {
        tokio::select! {
            biased;
            outcome = &mut forward => return outcome.map(|_| clock(live)).map_err(Failure::failed),
            // This timer runs in lab time, like the fast-forward itself.
            () = tokio::time::sleep(part) => done = total.min(done + part_ms),
        }
        events(Reply::Progress { done, total });
    }
}

/// Returns the lab's date, and its age including the time that was skipped.
fn clock(live: &LiveLab) -> Clock {
    let clock = live.clock();
    let elapsed = clock.date_at(clock.elapsed()).duration_since(clock.date_at(Duration::ZERO));
    Clock {
        now: clock.now().strftime("%FT%TZ").to_string(),
        elapsed_ms: millis(elapsed.unsigned_abs()),
        paused: clock.is_frozen(),
    }
}
