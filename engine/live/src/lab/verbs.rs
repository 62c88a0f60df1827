//! Executes the requests of terminals in a running lab.

use std::sync::mpsc;
use std::time::{Duration, Instant};

use labkit_lab::checks::Check;
use labkit_lab::duration::SkippedTime;
use labkit_lab::faults::FaultSpec;
use labkit_lab::steps::Raft;
use labkit_lab::{CheckReport, FaultReport, Language, Report, Task, Text, Verdict};
use labkit_sim::ComponentState as State;
use serde::Serialize;
use serde_json::Value;

use super::control::ReplyWriter;
use super::{LiveLab, submit, targets};
use crate::control::replies::*;
use crate::control::{Reply, Request};
use crate::failure::Failure;
use crate::inspection;
use crate::progress::{self, BestScore};
use crate::prose;
use crate::screen::localized;

/// Number of progress messages in a fast-forward.
const PROGRESS_MESSAGES: u32 = 50;

/// Maximum time between two checks of a client that waits for changes.
const CHECK_INTERVAL_MAX: Duration = Duration::from_secs(1);

/// Timeout of a check that only updates the points.
const POINTS_TIMEOUT: Duration = Duration::from_millis(500);

/// Real time after which a request fails while the lab's time is paused.
const PAUSED_TIMEOUT: Duration = Duration::from_secs(4);

pub(super) async fn execute(
    live: &LiveLab,
    request: Request,
    replies: &mut ReplyWriter,
) -> Result<Value, Failure> {
    match request {
        Request::Status {} => value(status(live).await),
        Request::Check {} => value(with_host_timeout(live, check(live, true)).await?),
        Request::CheckOnChange { after } => check_on_change(live, after).await,
        Request::Hint {} => value(hint(live).await),
        Request::Next {} => value(next(live).await?),
        Request::Answer { id, value: given } => {
            let answered = match with_host_timeout(live, live.session.answer(&id, given.clone())).await {
                // The answer is recorded, although the time is paused or its task is over.
                Err(_) | Ok(Err(_)) if live.session.has_answer(&id, &given) => return value(None::<bool>),
                answered => answered?,
            };
            value(answered.map_err(|error| {
                let next = match is_of_a_later_task(live, &id) {
                    true => in_lab_language(
                        live,
                        "labkit check shows what the present task still wants; labkit next leaves it as it is",
                        "지금 과제에 남은 것: labkit check. 그대로 두고 넘어가기: labkit next",
                    ),
                    false => in_lab_language(live, "labkit answer lists the questions", "질문 목록: labkit answer"),
                };
                Failure::usage(error.for_language(live.options.language)).next(next)
            })?)
        }
        Request::Fault { fault } => value(inject(live, fault).await?),
        Request::Faults {} => value(Faults { faults: faults(live), components: components(live) }),
        Request::Heal { id } => value(heal(live, id).await?),
        Request::StopComponent { target } if target.starts_with("load/") => {
            value(affected(live, live.session.stop(&target).await)?)
        }
        Request::StopComponent { target } => {
            check_target(live, &target)?;
            value(affected(live, live.session.stop(&target).await)?)
        }
        Request::StartComponent { target } => {
            check_target(live, &target)?;
            value(affected(live, live.session.start_component(&target).await)?)
        }
        Request::Clock { forward_ms } => value(clock(live, forward_ms, replies).await?),
        Request::Pause {} => {
            live.session.freeze().await;
            value(clock_view(live))
        }
        Request::Resume {} => {
            live.session.thaw().await;
            value(clock_view(live))
        }
        Request::Step { by_ms } => {
            if !live.world.clock().is_frozen() {
                let failure = Failure::usage(in_lab_language(
                    live,
                    "the lab's time is running; only paused time can be stepped",
                    "실습의 시간이 흐르고 있습니다. labkit step은 시간이 멈춰 있을 때만 쓸 수 있습니다",
                ));
                return Err(failure.next(in_lab_language(
                    live,
                    "labkit pause, then labkit step; labkit clock +1s needs no pause",
                    "먼저 labkit pause를 실행하세요. labkit clock +1s는 멈추지 않고도 쓸 수 있습니다",
                )));
            }
            value(clock(live, by_ms, replies).await?)
        }
        Request::Raft { raft } => {
            let delivers = matches!(raft, Some(Raft::Deliver(_)));
            let view = match raft {
                Some(raft) => live.session.raft(raft).await,
                None => live.session.raft_view(),
            };
            value(view.map_err(|error| raft_failure(live, delivers, error))?)
        }
        Request::ExplainSchedule { .. }
        | Request::ExplainPacket { .. }
        | Request::ExplainApiCall { .. }
        | Request::RecordedRequests {}
        | Request::ControlPlaneNodes {} => {
            with_host_timeout(
                live,
                inspection::answer(live.session.cluster(), live.options.language, request),
            )
            .await?
        }
        Request::Timeline { query } => value(live.session.timeline_report(&query)),
        Request::Past { revision, object } => {
            let past = with_host_timeout(live, live.session.at_revision(revision, object.as_ref())).await?;
            value(past.map_err(|error| {
                let next = in_lab_language(
                    live,
                    "labkit timeline shows what happened when",
                    "언제 무슨 일이 있었는지: labkit timeline",
                );
                Failure::usage(error).next(next)
            })?)
        }
        Request::Submit {} => value(submit::submit(live).await?),
        Request::Snapshot {} => value(live.session.snapshot(live.options.lab.digest())),
        // `control` handles these requests itself.
        Request::Node(_) | Request::Restore { .. } | Request::Reset {} | Request::Stop {} => value(()),
    }
}

/// Whether the question belongs to a task that has not begun.
fn is_of_a_later_task(live: &LiveLab, id: &str) -> bool {
    let present = &live.session.task().id;
    let later = live.session.lab().tasks.iter().skip_while(|task| task.id != *present).skip(1);
    later
        .flat_map(|task| &task.checks)
        .filter_map(|check| check.answer.as_ref())
        .any(|answer| answer.id == id)
}

/// Returns the text in the language of the person who started the lab.
fn in_lab_language(live: &LiveLab, english: &str, korean: &str) -> String {
    match live.options.language {
        Language::En => english.to_owned(),
        Language::Ko => korean.to_owned(),
    }
}

fn value(reply: impl Serialize) -> Result<Value, Failure> {
    Ok(serde_json::to_value(reply).expect("replies are plain data"))
}

/// Checks the lab after its next change, or after a while: some checks depend on time alone.
pub(super) async fn check_on_change(live: &LiveLab, after: Option<u64>) -> Result<Value, Failure> {
    if let Some(after) = after {
        tokio::select! {
            biased;
            () = live.session.wait_for_change(after) => {}
            () = tokio::time::sleep(CHECK_INTERVAL_MAX) => {}
        }
    }
    let (change_count, began) = (live.session.change_count(), host_now());
    let checked = with_host_timeout(live, check(live, false)).await?;
    let took_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
    value(CheckUpdate { change_count, took_ms, paused: live.world.clock().is_frozen(), checked })
}

/// Adds a timeout in real time while the lab's time is paused. A timeout in lab time would never fire.
async fn with_host_timeout<T>(live: &LiveLab, work: impl Future<Output = T>) -> Result<T, Failure> {
    let (_done, ended) = mpsc::channel::<()>();
    let timeout = async {
        live.world.clock().frozen().await;
        // Returns early when `_done` is dropped, because the channel is closed then.
        let _ = tokio::task::spawn_blocking(move || ended.recv_timeout(PAUSED_TIMEOUT)).await;
    };
    tokio::select! {
        biased;
        done = work => Ok(done),
        () = timeout => {
            let message = in_lab_language(
                live,
                "the lab's time is paused, and the answer needs time to pass",
                "실습의 시간이 멈춰 있습니다. 시간이 흘러야 결과가 나옵니다",
            );
            Err(Failure::failed(message).next(match live.session.cluster().holds_messages() {
                true => in_lab_language(
                    live,
                    "Raft's messages are held: labkit raft release delivers them",
                    "Raft 메시지를 붙잡고 있습니다. 모두 보내기: labkit raft release",
                ),
                false => in_lab_language(
                    live,
                    "labkit step advances it by a second; labkit resume resumes it",
                    "1초 보내기: labkit step. 다시 흐르게 하기: labkit resume",
                ),
            }))
        }
    }
}

#[expect(clippy::disallowed_methods, reason = "how long a terminal waits is a matter of the host's clock")]
fn host_now() -> Instant {
    Instant::now()
}

/// Checks the lab and records its points. If the check takes too long, returns the points of the last check.
pub(super) async fn points(live: &LiveLab) -> Option<u32> {
    let timeout = async {
        tokio::select! {
            biased;
            () = live.world.clock().frozen() => {}
            () = tokio::time::sleep(POINTS_TIMEOUT) => {}
        }
    };
    tokio::select! {
        biased;
        checked = check(live, false) => Some(checked.points),
        () = timeout => live.shared().points,
    }
}

async fn status(live: &LiveLab) -> Status {
    let points = points(live).await;
    Status {
        lab: live.options.place.name.clone(),
        title: live.session.lab().title.clone(),
        course: live.options.course.title.clone(),
        course_id: live.options.course.id.clone(),
        pid: std::process::id(),
        now: now(live),
        elapsed_ms: elapsed_ms(live),
        paused: live.world.clock().is_frozen(),
        components: components(live),
        faults: faults(live),
        api_server_url: live.served.api_server_url.clone(),
        etcd_endpoints: live.served.etcd_endpoints.clone(),
        node_ports: live.node_ports.borrow().clone(),
        env: live.env.clone(),
        points,
        points_max: live.session.lab().points_max(),
        bugs: live.world.bugs(),
    }
}

/// Checks the lab. `marks_task_shown` is set for requests that show the text of a new task to the student.
async fn check(live: &LiveLab, marks_task_shown: bool) -> CheckResults {
    let report = live.session.check().await;
    if live.shared().points != Some(report.points) {
        let best = BestScore { points: report.points, points_max: report.points_max };
        progress::record(&live.options.course, &report.lab, best);
    }
    let lab = live.session.lab();
    let complete = report.passed();
    let current = lab.tasks.iter().position(|task| task.id == live.session.task().id).unwrap_or(0);
    let is_new_task = {
        let mut shared = live.shared();
        shared.points = Some(report.points);
        let is_new = shared.current_task != current;
        if marks_task_shown {
            shared.current_task = current;
        }
        is_new
    };
    let tasks: Vec<TaskView> = lab
        .tasks
        .iter()
        .zip(&report.tasks)
        .enumerate()
        .map(|(index, (task, report))| TaskView {
            begun: index <= current,
            ..task_view(live, task, &report.checks)
        })
        .collect();
    CheckResults {
        questions: questions(&lab.tasks, current, &report),
        lab: report.lab,
        title: report.title,
        points: report.points,
        points_max: report.points_max,
        tasks,
        current_task: (!complete).then_some(current),
        is_new_task,
        bugs: report.bugs,
    }
}

fn task_view(live: &LiveLab, task: &Task, checks: &[CheckReport]) -> TaskView {
    let text = |language: Language| {
        live.options.lab.readme.get(&language).map(|readme| prose::task(readme, &task.id))
    };
    TaskView {
        id: task.id.clone(),
        title: task.title.clone(),
        text: Text { en: text(Language::En).unwrap_or_default(), ko: text(Language::Ko).unwrap_or_default() },
        begun: true,
        checks: task
            .checks
            .iter()
            .zip(checks)
            .map(|(check, report)| CheckView {
                unanswered: unanswered(check, report),
                can_still_pass: report.verdict == Verdict::Failed && check.can_still_pass(),
                expects_expression: check.cel.is_some(),
                expects_messages: check.trace.is_some() || check.requests.is_some(),
                ..check_view(report)
            })
            .collect(),
    }
}

fn check_view(check: &CheckReport) -> CheckView {
    CheckView {
        id: check.id.clone(),
        title: check.title.clone(),
        points: check.points,
        points_max: check.points_max,
        verdict: match check.verdict {
            Verdict::Passed => CheckStatus::Passed,
            Verdict::SoFar => CheckStatus::SoFar,
            Verdict::NotYet => CheckStatus::NotYet,
            Verdict::Failed => CheckStatus::Failed,
            Verdict::Skipped => CheckStatus::Skipped,
        },
        unanswered: None,
        can_still_pass: false,
        expected: check.expected.clone(),
        expects_expression: false,
        expects_messages: false,
        actual: check.actual.clone(),
        in_korean: check.in_korean.clone(),
        error: check.error.clone(),
        hint: check.hint.clone(),
    }
}

/// Returns the id of the question that the check waits for.
fn unanswered(check: &Check, report: &CheckReport) -> Option<String> {
    check.answer.as_ref().filter(|_| report.verdict == Verdict::NotYet).map(|answer| answer.id.clone())
}

/// Returns the questions up to the current task, with their answers.
fn questions(tasks: &[Task], current: usize, report: &Report) -> Vec<Question> {
    let mut questions = Vec::new();
    for (index, task) in tasks.iter().enumerate().take(current + 1) {
        for check in &task.checks {
            let Some(answer) = &check.answer else { continue };
            let judged = report.checks().find(|(id, judged)| *id == task.id && judged.id == check.id);
            let given = report.tables.answers.get(&answer.id).cloned();
            questions.push(Question {
                id: answer.id.clone(),
                title: check.title.clone(),
                is_right: judged.is_some_and(|(_, judged)| judged.verdict.is_good()),
                is_wrong: given.is_some()
                    && judged.is_some_and(|(_, judged)| judged.verdict == Verdict::Failed),
                is_over: index < current,
                answer: given,
            });
        }
    }
    questions
}

/// Ends the current task, even if not all checks pass.
async fn next(live: &LiveLab) -> Result<CheckResults, Failure> {
    let next = with_host_timeout(live, live.session.next()).await?;
    next.map_err(|error| {
        Failure::usage(error.for_language(live.options.language)).next(in_lab_language(
            live,
            "labkit check shows where you stand",
            "지금 상태: labkit check",
        ))
    })?;
    with_host_timeout(live, check(live, true)).await
}

async fn hint(live: &LiveLab) -> Hints {
    if live.session.was_checked() {
        // Check again, because the next hint depends on what the student has done since the last check.
        points(live).await;
    }
    let hints = live.session.hint();
    let tasks = &live.session.lab().tasks;
    let number = |id: &str| tasks.iter().position(|task| task.id == id).map_or(0, |index| index + 1);
    let given = hints.given.into_iter().map(|hint| HintView {
        task_number: number(&hint.task),
        task: hint.task,
        text: hint.text,
    });
    let given = given.collect();
    Hints { given, left: hints.left, is_complete: hints.is_complete }
}

/// Injects a fault in the form of a lab file, with a generated id.
async fn inject(live: &LiveLab, mut fault: Value) -> Result<AffectedTargets, Failure> {
    if let Some(target) = targets::of_fault(&fault) {
        check_target(live, target)?;
    }
    targets::check_link(live.options.language, &fault)?;
    // Faults that arrive at the same moment must not get the same number.
    let _one_at_a_time = live.injecting.lock().await;
    let id = format!("fault-{}", live.shared().faults + 1);
    if let Some(fields) = fault.as_object_mut() {
        fields.insert("id".to_owned(), Value::from(id.clone()));
    }
    let spec: FaultSpec = serde_json::from_value(fault).map_err(|error| {
        Failure::usage(localized!(
            live.options.language,
            "no such fault: {error}",
            "그런 장애는 없습니다: {error}"
        ))
    })?;
    live.session.fault(spec).await.map_err(|error| fault_failure(live, error))?;
    live.shared().faults += 1;
    let injected = faults(live).into_iter().find(|fault| fault.id == id);
    Ok(AffectedTargets { targets: injected.map(|fault| fault.target).into_iter().collect(), id: Some(id) })
}

async fn heal(live: &LiveLab, id: Option<String>) -> Result<AffectedTargets, Failure> {
    let open = faults(live).into_iter().filter(|fault| fault.healed_at.is_none() && fault.error.is_none());
    let ids: Vec<String> = match &id {
        Some(id) => vec![id.clone()],
        None => open.map(|fault| fault.id).collect(),
    };
    if let Some(id) = &id
        && !faults(live).iter().any(|fault| &fault.id == id)
    {
        let message = localized!(live.options.language, "there is no fault {id}", "{id}라는 장애는 없습니다");
        return Err(fault_failure(live, message));
    }
    for id in &ids {
        live.session.heal(id).await.map_err(|error| fault_failure(live, error))?;
    }
    let targets = faults(live).into_iter().filter(|fault| ids.contains(&fault.id)).map(|fault| fault.target);
    Ok(AffectedTargets { targets: targets.collect(), id })
}

fn check_target(live: &LiveLab, target: &str) -> Result<(), Failure> {
    targets::check(&live.cluster, live.options.language, target)
}

fn affected(live: &LiveLab, outcome: Result<String, String>) -> Result<AffectedTargets, Failure> {
    let printed = outcome.map_err(|error| fault_failure(live, error))?;
    // The session returns a text such as `stopped scheduler/0`.
    let target = printed.split_whitespace().last().unwrap_or_default().to_owned();
    Ok(AffectedTargets { id: None, targets: vec![target] })
}

fn fault_failure(live: &LiveLab, error: String) -> Failure {
    let next = in_lab_language(
        live,
        "labkit fault shows what is there and what is broken",
        "대상과 지금의 장애: labkit fault",
    );
    Failure::usage(error).next(next)
}

fn raft_failure(live: &LiveLab, delivers: bool, error: String) -> Failure {
    let is_idle = live.session.raft_view().is_ok_and(|view| view.held && view.waiting.is_empty());
    match delivers && is_idle {
        true => Failure::usage(in_lab_language(live, "no message is waiting", "기다리는 메시지가 없습니다"))
            .next(in_lab_language(
                live,
                "send a request from another terminal, or let time pass: labkit step 200ms",
                "다른 터미널에서 요청을 보내거나 시간이 흐르게 하세요: labkit step 200ms",
            )),
        false => Failure::usage(error),
    }
}

/// Fast-forwards the lab, and reports the progress.
async fn clock(live: &LiveLab, forward_ms: u64, replies: &mut ReplyWriter) -> Result<Clock, Failure> {
    if forward_ms > 0 {
        let by = Duration::from_millis(forward_ms);
        let mut forward = std::pin::pin!(live.session.fast_forward(SkippedTime(by)));
        let part = (by / PROGRESS_MESSAGES).max(Duration::from_secs(1));
        let mut done = 0;
        loop {
            tokio::select! {
                biased;
                outcome = &mut forward => {
                    outcome.map_err(Failure::failed)?;
                    break;
                }
                // This timer runs in lab time, like the fast-forward itself.
                () = tokio::time::sleep(part) => {
                    done = forward_ms.min(done + u64::try_from(part.as_millis()).unwrap_or(u64::MAX));
                    // If the terminal has gone, the fast-forward continues.
                    let _ = replies.send(&Reply::Progress { done, total: forward_ms }).await;
                }
            }
        }
    }
    Ok(clock_view(live))
}

fn clock_view(live: &LiveLab) -> Clock {
    Clock { now: now(live), elapsed_ms: elapsed_ms(live), paused: live.world.clock().is_frozen() }
}

fn components(live: &LiveLab) -> Vec<ComponentView> {
    let is_hidden = live.session.lab().hides_faults;
    let view = |info: labkit_cluster::ComponentInfo| ComponentView {
        target: info.target.to_string(),
        state: match info.state {
            _ if is_hidden => ComponentState::Hidden,
            State::Running => ComponentState::Running,
            State::Paused => ComponentState::Paused,
            State::Killed => ComponentState::Down,
        },
        role: info.role.filter(|_| !is_hidden).map(str::to_owned),
    };
    live.cluster.components().into_iter().map(view).collect()
}

fn faults(live: &LiveLab) -> Vec<FaultView> {
    let date =
        |at_ms: u64| live.world.clock().date_at(Duration::from_millis(at_ms)).strftime("%FT%TZ").to_string();
    let view = |fault: FaultReport| FaultView {
        at: date(fault.at_ms),
        healed_at: fault.healed_ms.map(date),
        id: fault.id,
        verb: fault.verb,
        target: fault.target,
        error: fault.error,
    };
    live.session.faults().into_iter().map(view).collect()
}

/// Returns the lab's date, in seconds like Kubernetes timestamps.
fn now(live: &LiveLab) -> String {
    live.world.clock().now().strftime("%FT%TZ").to_string()
}

/// Returns the lab's time since its start, with the time that was skipped.
fn elapsed_ms(live: &LiveLab) -> u64 {
    let clock = live.world.clock();
    let elapsed = clock.date_at(clock.elapsed()).duration_since(clock.date_at(Duration::ZERO));
    u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX)
}
