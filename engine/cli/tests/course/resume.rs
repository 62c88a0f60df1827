//! Works through the course's solutions in live labs, with a break and a resume before the last task. The work earns all
//! points live, after another resume, and in grading, each on a computer with another date.

use std::path::{Path, PathBuf};
use std::time::Duration;

use labkit_checks::failed_check;
use labkit_course::{Files, LabFolder, MemoryFiles, load_course, load_drills, load_lab};
use labkit_notation::diagnostic::render_plain;
use labkit_notation::duration::millis;
use labkit_replay::{GradeOptions, grade, steps_by_task};
use labkit_reports::report::StepOutcome;
use labkit_sim::Pace;
use labkit_steps::{RequestTarget, Step, Templates, run_step, with_templates_evaluated};
use labkit_text::{Language, Text};
use serde_json::json;

use super::snapshot::Snapshot;
use super::submission_file::load_submission;
use super::{Session, boot_cluster};

const FALSE_ALARM: &str = "a false alarm";
const SEED: u64 = 1;
/// How long the lab stays open before the student leaves.
const SHORT_BREAK: Duration = Duration::from_secs(70);
const LONG_BREAK: Duration = Duration::from_secs(2 * 3600);
const TYPING: Duration = Duration::from_millis(20);
/// How long the student waits for a task to end.
const PATIENCE_SECONDS: u32 = 600;

struct Course(PathBuf);

impl Files for Course {
    fn read(&self, path: &str) -> std::io::Result<Vec<u8>> {
        std::fs::read(self.0.join(path))
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let entries = std::fs::read_dir(self.0.join(folder)).into_iter().flatten().flatten();
        let mut names: Vec<String> =
            entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }
}

fn course() -> Course {
    Course(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../labs"))
}

/// Returns a drill for each selected cause, with the cause's name.
fn drills(is_selected: fn(&str) -> bool) -> Vec<(String, LabFolder)> {
    let mut labs = Vec::new();
    for catalogue in load_drills(&course()).unwrap().unwrap().catalogues {
        for cause in catalogue.causes.iter().filter(|(name, _)| is_selected(name)) {
            let drill = catalogue.unnumbered(vec![cause]);
            labs.push((cause.0.clone(), load_lab(&drill.files(), &drill.name()).unwrap()));
        }
    }
    labs
}

fn labs() -> Vec<(String, LabFolder)> {
    load_course(&course()).unwrap().labs.into_iter().collect()
}

#[test]
fn a_solution_and_a_repair_keep_their_points() {
    let path = "session-0/keep-it-running";
    check(vec![(path.to_owned(), load_lab(&course(), path).unwrap())], LONG_BREAK);
    check(drills(|cause| cause == "hung-job"), SHORT_BREAK);
}

#[test]
fn thorough_every_solution_keeps_its_points_on_another_day() {
    check(labs(), SHORT_BREAK);
}

#[test]
fn thorough_every_repair_keeps_its_points_on_another_day() {
    check(drills(|_| true), SHORT_BREAK);
}

#[test]
fn thorough_every_solution_keeps_its_points_in_a_lab_that_was_open_for_hours() {
    check(labs(), LONG_BREAK);
}

/// The applications of the drills stay busy, so all causes would take about an hour.
#[test]
fn thorough_every_tenth_repair_keeps_its_points_in_a_lab_that_was_open_for_hours() {
    check(drills(|_| true).into_iter().step_by(10).collect(), LONG_BREAK);
}

/// `LABKIT_PLAY` selects one of the labs by the number in the output.
#[track_caller]
fn check(labs: Vec<(String, LabFolder)>, pause: Duration) {
    assert!(!labs.is_empty());
    let only = labkit_test_host::number_in("LABKIT_PLAY");
    let mut failed = Vec::new();
    for (number, (name, lab)) in
        (0..).zip(&labs).filter(|(number, _)| only.is_none_or(|only| only == *number))
    {
        let problems = problems(lab, pause);
        eprintln!("play {number} of {name}: {problems:?}");
        if !problems.is_empty() {
            failed.push(name);
        }
    }
    assert!(failed.is_empty(), "{failed:?}");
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
    let files = MemoryFiles([("submission.yaml".to_owned(), submission.to_yaml().into_bytes())].into());
    let submission = match load_submission(&files, "", &lab.lab) {
        Ok(submission) => submission,
        Err(diagnostics) => return vec![render_plain(&diagnostics, Language::En)],
    };
    let graded = grade(
        lab,
        &submission,
        &GradeOptions { seed: SEED, live_seeds_only: true, ..GradeOptions::default() },
    );
    problems.extend(graded.divergence.as_ref().map(|divergence| divergence.message().en));
    reports.push(("graded", graded));
    for (way, report) in reports {
        if let Some((task, check)) = report.checks().find(|(_, check)| !check.verdict.is_good()) {
            problems.push(format!("{way}: {} points: {task}/{}: {}", report.points, check.id, check.actual));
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
    let solution = lab.solution.with_variants(&session.inner.variants);
    let task = &session.lab().tasks[index];
    {
        // A solution is written for grading, where no task ends before its last step.
        let _guard = session.lock_judging().await;
        for step in steps_by_task(session.lab(), &solution.steps).remove(&index).unwrap_or_default() {
            act(session, &step).await;
            note_false_alarm(session);
        }
        while task.is_in_progress(&session.inner.run) {
            tokio::time::sleep(TYPING).await;
        }
        for question in task.checks.iter().filter_map(|check| check.answer.as_ref()) {
            if let Some(answer) = solution.answers.get(&question.id) {
                act(session, &Step::answer(&question.id, answer.clone())).await;
            }
        }
    }
    for _ in 0..PATIENCE_SECONDS {
        if session.inner.state.lock().done.contains_key(&index) {
            return session.wait_for_setup().await;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    // The report names the check that has failed.
    let _ = session.next().await;
}

/// No step of a solution may look like a mistake, even while all checks still fail.
fn note_false_alarm(session: &Session) {
    let checks: Vec<_> = session.task().checks.iter().map(failed_check).collect();
    if let Some(setback) = session.missing_object(&checks) {
        session.warn(Text::plain(format!("{FALSE_ALARM} in {}: {}", session.task().id, setback.text.en)));
    }
}

/// Runs a step. The recorder finds its requests in the trace, like those of a student's kubectl.
async fn act(session: &Session, step: &Step) {
    let run = &session.inner.run;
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
    let moment = session.moment();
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
        session.inner.recorder.record_step(moment, Step { task: None, at: None, outcome, ..step });
    }
}
