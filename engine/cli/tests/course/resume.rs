//! Works through a solution in a live lab, with a break and a resume before the last task. The work earns all points
//! live, after another resume, and in grading, each on a computer with another date.

use std::time::Duration;

use labkit_checks::unevaluated_check;
use labkit_course::LabFolder;
use labkit_live::Snapshot;
use labkit_live::session::{Session, boot_cluster};
use labkit_notation::duration::millis;
use labkit_replay::{GradeOptions, grade, steps_by_task};
use labkit_reports::report::StepOutcome;
use labkit_sim::{Pace, Seed};
use labkit_steps::{RequestTarget, Step, Templates, run_step, with_templates_evaluated};
use labkit_text::Text;
use serde_json::json;

use crate::files::from_its_file;

const FALSE_ALARM: &str = "a false alarm";
const SEED: u64 = 1;
/// How long the lab stays open before the student leaves.
const SHORT_BREAK: Duration = Duration::from_secs(70);
const LONG_BREAK: Duration = Duration::from_secs(2 * 3600);
const TYPING: Duration = Duration::from_millis(20);
/// How long the student waits for a task to end.
const PATIENCE_SECONDS: u32 = 600;

pub fn check_short_break(lab: &LabFolder) {
    assert_eq!(problems(lab, SHORT_BREAK), [""; 0]);
}

pub fn check_long_break(lab: &LabFolder) {
    assert_eq!(problems(lab, LONG_BREAK), [""; 0]);
}

fn problems(lab: &LabFolder, pause: Duration) -> Vec<String> {
    let mut problems = Vec::new();
    let last = lab.lab.tasks.len() - 1;
    let mut saved = sit_down(lab, "2027-03-09T11:47:31.250Z", None, &mut problems, async |session| {
        for index in 0..last {
            solve(session, lab, index).await;
        }
        session.snapshot(0)
    });
    // Time in which the student does nothing changes only this field.
    saved.at_ms += millis(pause);
    let (live, saved, submission) =
        sit_down(lab, "2027-03-10T08:00:00Z", Some(&saved), &mut problems, async |session| {
            solve(session, lab, last).await;
            (session.check().await, session.snapshot(0), session.export().await)
        });
    let mut reports = vec![("live", live)];
    // A third run through the long break would only cost time.
    if pause == SHORT_BREAK {
        let check = async |session: &Session| session.check().await;
        reports.push(("resumed", sit_down(lab, "2028-07-01T20:15:07Z", Some(&saved), &mut problems, check)));
    }
    let submission = from_its_file(lab, &submission);
    let graded = grade(
        lab,
        &submission,
        &GradeOptions { seed: SEED, live_seeds_only: true, ..GradeOptions::default() },
    );
    problems.extend(graded.divergence.as_ref().map(|divergence| divergence.message().en));
    reports.push(("graded", graded));
    for (way, report) in reports {
        if let Some((task, check)) = report.checks().find(|(_, check)| !check.verdict.is_good()) {
            problems.push(format!(
                "{way}: {} points: {task}/{}: {}",
                report.points,
                check.id,
                check.summary().en
            ));
        }
        problems.extend(report.bugs);
    }
    problems
}

/// Starts or resumes the lab on a computer with this date, and works in it.
fn sit_down<T>(
    lab: &LabFolder,
    date: &str,
    saved: Option<&Snapshot>,
    problems: &mut Vec<String>,
    work: impl AsyncFnOnce(&Session) -> T,
) -> T {
    labkit_sim::run(Pace::Virtual, SEED, |world| async move {
        world.clock().set_start_date(date.parse().unwrap());
        let cluster = boot_cluster(&world, &lab.lab.cluster, saved).await.unwrap();
        let session = Session::start(lab.clone(), cluster, SEED).await;
        if let Some(saved) = saved {
            problems.extend(session.restore(saved).await);
            let [before, after] = [json!(saved), json!(session.snapshot(0))];
            let fields = ["date", "bootMs", "steps", "tasks", "setups", "ends"].into_iter();
            let changed = fields.filter(|field| before[field] != after[field]);
            problems.extend(changed.map(|field| format!("the resume has changed `{field}`")));
        }
        let result = work(&session).await;
        let warnings = session.take_warnings().into_iter().map(|warning| warning.en);
        problems.extend(warnings.filter(|warning| warning.starts_with(FALSE_ALARM)));
        result
    })
}

/// Does the solution's steps in a task, answers its questions, and waits until it ends.
async fn solve(session: &Session, lab: &LabFolder, index: usize) {
    let (_, variants) = lab.draw_variants(Seed(SEED));
    let solution = lab.solution.with_variants(&variants);
    let task = &session.lab().tasks[index];
    {
        // A solution is written for grading, where no task ends before its last step.
        let _guard = session.lock_judging().await;
        for step in steps_by_task(session.lab(), &solution.steps).remove(&index).unwrap_or_default() {
            act(session, &step).await;
            note_false_alarm(session);
        }
        while task.is_in_progress(session.run()) {
            tokio::time::sleep(TYPING).await;
        }
        for question in task.checks.iter().filter_map(|check| check.answer.as_ref()) {
            if let Some(answer) = solution.answers.get(&question.id) {
                act(session, &Step::answer(&question.id, answer.clone())).await;
            }
        }
    }
    for _ in 0..PATIENCE_SECONDS {
        if session.task_index() > index || session.has_task_ended() {
            return session.wait_for_setup().await;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    // The report names the check that has failed.
    let _ = session.next().await;
}

/// No step of a solution may look like a mistake, even while all checks still fail.
fn note_false_alarm(session: &Session) {
    let checks: Vec<_> =
        session.task().checks.iter().map(|check| unevaluated_check(check, "".into())).collect();
    if let Some(setback) = session.missing_object(&checks) {
        session.warn(Text::plain(format!("{FALSE_ALARM} in {}: {}", session.task().id, setback.text.en)));
    }
}

/// Runs a step. The recorder finds its requests in the trace, like those of a student's kubectl.
async fn act(session: &Session, step: &Step) {
    let run = session.run();
    // A template may refer to an object that an earlier failure has left out.
    let Ok(step) = with_templates_evaluated(run, step).await else { return };
    if let Some(answer) = step.answer {
        return run.answer(&answer.id, answer.value);
    }
    if let Some(at) = step.at {
        run.sleep_until(run.task_start().at + at.0).await;
    }
    if !run.holds_messages() {
        tokio::time::sleep(TYPING).await;
    }
    let moment = run.moment();
    let has_succeeded = run_step(run, &step, Templates::Literal, None).await.is_ok();
    let is_command = match step.as_verb().request_target() {
        RequestTarget::None => has_succeeded && step.wait.is_none(),
        RequestTarget::Node => true,
        // Such a step starts a process of the lab, whose requests the recorder does not take for the student's.
        RequestTarget::Etcd => step.id.is_some() && step.command().starts_with("etcdctl lock"),
        RequestTarget::ApiServer => false,
    };
    if is_command {
        let outcome = Some(StepOutcome::of_success(has_succeeded));
        session.record_step(moment, Step { task: None, at: None, outcome, ..step });
    }
}
