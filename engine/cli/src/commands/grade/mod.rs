//! `labkit grade`: grades a class in worker processes.

mod failures;
mod kubernetes;
mod summary;

use std::ffi::OsString;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use labkit_grader::worker::Worker;
use labkit_grader::{
    Class, Event, Grading, Limits, Outdated, Pool, Results, ResultsOptions, Sandbox, StudentSubmission,
};
use labkit_lab::report::gradescope_without_points;
use labkit_lab::{ClassReport, Outcome as GradeOutcome, Text, text};
use labkit_live::layout::truncate;
use labkit_live::{Exit, Failure, Outcome, Screen};

use crate::arguments::{Global, GradeArguments, GradeFormat, GradeOn, WorkerArguments};
use crate::course::{self, SelectedLab};
use crate::files::{cannot_write, executable};
use crate::progress_bar::Progress;
use failures::{no_class, no_sandbox, no_worker, not_finished, not_written, why_nothing_is_graded};
use summary::WrittenFiles;

pub fn run(screen: &Screen, global: &Global, arguments: &GradeArguments) -> Outcome {
    let graded = catch_unwind(AssertUnwindSafe(|| grade(screen, global, arguments)));
    // Gradescope shows students only the results file, not stderr.
    let report_to_student = |why: Text| {
        if arguments.format == Some(GradeFormat::Gradescope) {
            let results = gradescope_without_points(arguments.student.as_deref(), &screen.localize(why));
            screen.print_json(&results);
        }
    };
    match graded {
        Ok(Ok(ended)) => ended,
        Ok(Err(failure)) => {
            report_to_student(why_nothing_is_graded(&failure));
            Err(failure)
        }
        Err(panic) => {
            report_to_student(text!(
                "No points were awarded because of an error in labkit. The submission is not at fault.",
                "labkit에 문제가 생겨 점수가 없습니다. 제출물의 잘못이 아닙니다."
            ));
            resume_unwind(panic)
        }
    }
}

/// Grades the class and prints the results. The outer error means that there was nothing to print.
fn grade(screen: &Screen, global: &Global, arguments: &GradeArguments) -> Result<Outcome, Failure> {
    // Installed first, so that an interrupted run always prints its results.
    let interrupted = install_interrupt_flag()?;
    let found = course::find(global, &arguments.lab)?;
    if let Some(GradeOn::Kubernetes) = arguments.on {
        return Ok(kubernetes::write(screen, global, arguments, &found));
    }
    let class =
        Class::find(&arguments.dir, found.folder.name(), arguments.student.as_deref(), screen.language);
    let Class { mut submissions, ignored } = class.map_err(|error| no_class(&arguments.dir, error))?;
    if let Some(shards) = arguments.shards {
        let own = own_shard(shards)?;
        let mut number = 0..;
        submissions.retain(|_| number.next().is_some_and(|number: u64| number % shards == own));
    }
    let pool = pool(screen, global, arguments)?;
    let results = open(screen, arguments, &found, &submissions)?;
    for name in &ignored {
        let note = text!(
            "{name} is not a submission and was skipped; to grade it, move it into a folder named after the student",
            "{name}: 제출물이 아니어서 채점하지 않습니다. 학생의 제출물이라면 그 학생 이름의 폴더에 넣으세요"
        );
        screen.print_error(note);
    }
    let mut grading = Grading::new(&found.folder, &submissions, results.as_ref());
    if arguments.resume {
        print_outdated(screen, &grading.resume());
    }
    let mut unwritten = grade_pending(
        &screen.with_json(screen.json || arguments.format.is_some()),
        &mut grading,
        &pool,
        &interrupted,
    )?;
    let class = grading.into_report();
    // A shard writes no summary. The summary is written once all shards are done.
    let mut written = WrittenFiles { reports: results.as_ref().map(Results::folder), summary: false };
    if let Some(results) = results.as_ref().filter(|_| arguments.shards.is_none()) {
        match results.summarize(&class) {
            Ok(()) => written.summary = true,
            Err(error) => unwritten = Some(error),
        }
    }
    print(screen, arguments, &class, &written);
    if let (Some(error), Some(folder)) = (unwritten, written.reports) {
        return Ok(Err(not_written(folder, &error)));
    }
    if !class.not_reached.is_empty() {
        return Ok(Err(not_finished(arguments, &class)));
    }
    Ok(Ok(match exit(&class) {
        // Submissions over their limits have a report, so the pod has succeeded.
        Exit::Failed if arguments.shards.is_some() => Exit::Passed,
        exit => exit,
    }))
}

/// Prints how many earlier grades are not reused, and why.
fn print_outdated(screen: &Screen, outdated: &Outdated) {
    let Outdated { submission_changed: again, inputs_changed: otherwise, not_graded: without } = *outdated;
    let reasons = [
        (again, text!("{again} resubmitted", "다시 제출 {again}개")),
        (
            otherwise,
            text!(
                "{otherwise} graded with other options or another version of the lab or labkit",
                "실습이나 labkit, 옵션이 달라짐 {otherwise}개"
            ),
        ),
        (without, text!("{without} not graded yet", "아직 점수 없음 {without}개")),
    ];
    let reasons =
        reasons.into_iter().filter(|(count, _)| *count > 0).map(|(_, reason)| screen.localize(reason));
    let (all, reasons) = (again + otherwise + without, reasons.collect::<Vec<_>>().join(", "));
    if all > 0 {
        screen.print_error(text!("regrading {all}: {reasons}", "{all}개를 새로 채점합니다: {reasons}"));
    }
}

/// Returns the shard that this pod of an Indexed Job grades.
fn own_shard(shards: u64) -> Result<u64, Failure> {
    const INDEX: &str = "JOB_COMPLETION_INDEX";
    let index = std::env::var(INDEX).ok().and_then(|index| index.parse().ok());
    index.filter(|index| *index < shards).ok_or_else(|| {
        let most = shards - 1;
        let message = text!(
            "--shards {shards} grades a single shard, but {INDEX} is not set to a valid shard index",
            "--shards {shards}: 학급의 어느 부분을 채점할지 정하는 환경 변수 {INDEX}이(가) 없거나 잘못되었습니다"
        );
        Failure::usage(message).next(text!(
            "an Indexed Job sets it to a number from 0 to {most}; to set it manually: {INDEX}=0 labkit grade ...",
            "Indexed Job은 이 변수를 0부터 {most}까지로 설정합니다. 직접 실행하려면: {INDEX}=0 labkit grade ..."
        ))
    })
}

/// Returns `Passed` if every submission was graded.
fn exit(class: &ClassReport) -> Exit {
    let worst = class.submissions.iter().map(|graded| match graded.outcome {
        GradeOutcome::Graded | GradeOutcome::Refused => Exit::Passed,
        GradeOutcome::OverLimit => Exit::Failed,
        GradeOutcome::EngineBug => Exit::Bug,
    });
    worst.max().unwrap_or(Exit::Passed)
}

/// Opens the output folder. It must not be inside the class's folder, because the next run would grade it as a
/// submission.
fn open(
    screen: &Screen,
    arguments: &GradeArguments,
    found: &SelectedLab,
    submissions: &[StudentSubmission],
) -> Result<Option<Results>, Failure> {
    let Some(out) = &arguments.out else { return Ok(None) };
    let inside = || {
        let (dir, there) = (arguments.dir.canonicalize().ok()?, std::path::absolute(out).ok()?);
        let there = there.ancestors().find_map(|folder| folder.canonicalize().ok())?;
        Some(there.starts_with(dir))
    };
    if inside() == Some(true) {
        let out = out.display();
        let message = text!(
            "{out} is inside the class folder, where it would be treated as a submission",
            "{out}: 학급 폴더 안에 있으면 제출물로 처리됩니다"
        );
        return Err(Failure::usage(message)
            .next(text!("choose a folder outside the class folder", "학급 폴더 밖의 폴더를 지정하세요")));
    }
    let options = ResultsOptions {
        language: screen.language,
        gradescope: arguments.format == Some(GradeFormat::Gradescope),
        scripts: arguments.allow_scripts,
        replay_only: arguments.replay_only,
    };
    let results =
        Results::open(out, &found.folder, submissions, options).map_err(|error| cannot_write(out, &error))?;
    if let Some(other) = results.other_lab() {
        let (out, own, lab) = (out.display(), results.folder().display(), found.folder.name());
        let note = text!(
            "{out} contains the reports for {other}; the reports for {lab} are in {own}",
            "{out}에는 {other}의 보고서가 있어 {lab}의 보고서는 {own}에 씁니다"
        );
        screen.print_error(note);
    }
    Ok(Some(results))
}

/// Returns the options for the workers, which run this program as `labkit grade-worker`.
fn pool(screen: &Screen, global: &Global, arguments: &GradeArguments) -> Result<Pool, Failure> {
    let (program, course) = (executable()?, course::folder(global)?);
    let limits = Limits { cpu_seconds: arguments.time_limit, memory_mib: arguments.memory };
    let sandbox =
        arguments.allow_scripts.then(|| Sandbox::new(&program, course.as_deref(), &arguments.lab, limits));
    let (memory, seconds) =
        (format!("--memory={}", arguments.memory), format!("--time-limit={}", arguments.time_limit));
    let words = ["--lang", screen.language.code(), "grade-worker", &arguments.lab, &memory, &seconds];
    let course_flag = global.course.iter().flat_map(|course| ["--course".into(), course.into()]);
    Ok(Pool {
        arguments: words.into_iter().map(OsString::from).chain(course_flag).collect(),
        program,
        limits,
        jobs: arguments
            .jobs
            .and_then(|jobs| usize::try_from(jobs).ok())
            .unwrap_or_else(crate::parallel::cores),
        language: screen.language,
        answer_timeout: Duration::from_secs(
            arguments.answer_timeout.unwrap_or(arguments.time_limit * 4 + 30),
        ),
        renewed_after: arguments.renewed_after,
        replay_only: arguments.replay_only,
        sandbox: sandbox.transpose().map_err(|why| no_sandbox(&why))?,
    })
}

/// `labkit grade-worker`: grades the submissions that the pool sends.
pub fn worker(screen: &Screen, global: &Global, arguments: &WorkerArguments) -> Outcome {
    let worker =
        Worker::restrict_process(Limits { cpu_seconds: arguments.time_limit, memory_mib: arguments.memory });
    let served = worker.serve(&course::find(global, &arguments.lab)?.folder, screen.language);
    served
        .map(|()| Exit::Passed)
        .map_err(|error| Failure::failed(format!("lost the connection to the grader: {error}")))
}

/// Grades the pending submissions and shows the progress. Returns the first error of writing a report.
fn grade_pending(
    screen: &Screen,
    grading: &mut Grading<'_>,
    pool: &Pool,
    interrupted: &AtomicBool,
) -> Result<Option<std::io::Error>, Failure> {
    let (total, done) = (grading.pending().count(), AtomicUsize::new(0));
    let progress = Progress::of_steps(screen, total as u64);
    let graded = grading.run(pool, interrupted, &|event| match event {
        Event::Graded(graded) => {
            let (count, student) = (done.fetch_add(1, Ordering::Relaxed) + 1, truncate(&graded.student, 40));
            progress
                .set_message(format!("[{count}/{total}] {student} {}/{}", graded.points, graded.points_max));
            progress.step();
        }
        Event::LimitsRefused(limits) => {
            let limits = limits.join("; ");
            screen.warn(text!(
                "some resource limits cannot be set on this system, so grading continues without them: {limits}",
                "시스템이 제출물의 한도 일부를 거부해서 그 한도 없이 채점합니다: {limits}"
            ));
        }
    });
    graded.map_err(|error| no_worker(&error.0))
}

/// Returns a flag that Ctrl-C, SIGTERM and SIGHUP set. A second signal ends the process at once.
fn install_interrupt_flag() -> Result<Arc<AtomicBool>, Failure> {
    use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
    let interrupted = Arc::new(AtomicBool::new(false));
    let unable = |error| Failure::failed(format!("cannot listen for Ctrl-C: {error}"));
    for signal in [SIGINT, SIGTERM, SIGHUP] {
        signal_hook::flag::register_conditional_shutdown(signal, 130, interrupted.clone()).map_err(unable)?;
        signal_hook::flag::register(signal, interrupted.clone()).map_err(unable)?;
    }
    Ok(interrupted)
}

fn print(screen: &Screen, arguments: &GradeArguments, class: &ClassReport, written: &WrittenFiles) {
    let format = match (arguments.format, screen.json) {
        (Some(format), _) => format,
        (None, true) => GradeFormat::Json,
        (None, false) => GradeFormat::Text,
    };
    match format {
        GradeFormat::Text => summary::print(screen, class, written),
        GradeFormat::Json => screen.print(class.to_json()),
        GradeFormat::Junit => screen.print(class.to_junit()),
        GradeFormat::Csv => screen.print(class.to_csv()),
        GradeFormat::Markdown => screen.print(class.to_markdown(screen.language)),
        GradeFormat::Gradescope => screen.print(class.to_gradescope(screen.language)),
    }
}
