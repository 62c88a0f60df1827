//! `labkit grade`: grades a class or a whole course in worker processes.

mod accept;
mod arguments;
mod class;
mod copies;
mod failures;
mod gradebook;
pub(super) mod inputs;
mod kubernetes;
mod lab;
mod sandboxes;
mod summary;
mod upgrade;

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use labkit_grader::worker::Worker;
use labkit_grader::{ClassError, Download, Limits, StoredGradebook};
use labkit_reports::report::{GradedSubmission, Outcome as GradeOutcome, gradescope_without_replay};
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::{Text, text};

use crate::arguments::Global;
use crate::course;
use arguments::{GradeFormat, GradeOn};
use failures::{check_arguments, not_finished, not_written, why_nothing_is_graded};
use gradebook::CourseRun;
use inputs::Inputs;
use lab::{LabRun, Run};

pub use arguments::{GradeArguments, WorkerArguments};

pub fn run(screen: &Screen, global: &Global, arguments: &GradeArguments) -> Outcome {
    let graded = catch_unwind(AssertUnwindSafe(|| grade(screen, global, arguments)));
    // Gradescope shows students only the results file, not stderr.
    let report_to_student = |why: Text| {
        if arguments.format == Some(GradeFormat::Gradescope) {
            let points = has_no_submission(arguments).then_some(0);
            let results =
                gradescope_without_replay(arguments.student.as_deref(), points, &screen.localize(why));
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
                "No points were awarded because of an error in labkit. The submission is not at fault."
            ));
            resume_unwind(panic)
        }
    }
}

/// Whether the upload has no work. Of the errors that end a run, only this one is the student's.
fn has_no_submission(arguments: &GradeArguments) -> bool {
    let Some(lab) = &arguments.lab else { return false };
    let download = Download::open(arguments.submissions(), lab, arguments.student.as_deref());
    matches!(download, Err(ClassError::NoSubmissions))
}

/// Grades the labs and prints the results. The outer error means that there was nothing to print.
fn grade(screen: &Screen, global: &Global, arguments: &GradeArguments) -> Result<Outcome, Failure> {
    // Installed first, so that an interrupted run always prints its results.
    let interrupted = install_interrupt_flag()?;
    check_arguments(arguments)?;
    let lab =
        arguments.lab.as_ref().map(|lab| course::find(global, lab)).transpose()?.map(|found| found.folder);
    if let Some(GradeOn::Kubernetes) = arguments.on {
        return Ok(kubernetes::write(screen, global, arguments, lab.as_ref()));
    }
    upgrade::check_folders(arguments)?;
    let _lock = class::lock_gradebook(arguments)?;
    let inputs = Inputs::read(screen, global, arguments, lab)?;
    for (lab, _) in inputs.classes.iter().filter(|(lab, _)| lab.invalid.contains_key("solution")) {
        let name = lab.name();
        screen.warn(text!(
            "the solution of {name} is invalid, so copies of it are not detected; run labkit lint {name}"
        ));
    }
    accept::store(arguments, &inputs)?;
    let run = Run { screen, global, arguments, inputs: &inputs, interrupted: &interrupted };
    let mut marks = inputs.context.previous.as_ref().map(StoredGradebook::marks).unwrap_or_default();
    let labs = inputs.classes.iter().map(|(lab, class)| run.grade(lab, &class.submissions, &mut marks));
    let mut labs = labs.collect::<Result<Vec<LabRun>, Failure>>()?;
    for lab in &inputs.other_labs {
        labs.push(run.grade(lab, &[], &mut marks)?);
    }
    let finished = check_finished(arguments, &labs);
    if inputs.context.previous.is_some() && interrupted.load(Ordering::Relaxed) {
        screen.print_error(text!("The gradebook was not changed."));
        return Ok(finished
            .and(Err(Failure::failed(text!("interrupted"))
                .next(text!("rerun the command with --resume to continue")))));
    }
    if arguments.shards.is_some() {
        labs.iter().for_each(|lab| {
            summary::print(screen, arguments, &lab.class, lab.merged.folder.as_deref(), false)
        });
        // A pod has succeeded if each submission has a report. The final run retries the pending ones.
        let mut failures =
            labs.iter().flat_map(|lab| &lab.class.submissions).filter_map(GradedSubmission::failure);
        let has_bug = failures.any(|failure| failure.outcome == GradeOutcome::EngineBug);
        return Ok(finished.and(Ok(if has_bug { Exit::Bug } else { Exit::Passed })));
    }
    let course = CourseRun::finish(&run, labs, &marks)?;
    // The server takes any output for a sign that the gradebook was written.
    if !arguments.for_wall || course.written.is_ok() {
        course.print(&run);
    }
    let exit = course.exit();
    Ok(course.written.and(course.report).and(course.lowered).and(finished).and(Ok(exit)))
}

/// Fails if a submission was not reached, or a report was not written.
fn check_finished(arguments: &GradeArguments, labs: &[LabRun]) -> Result<(), Failure> {
    if let Some((folder, error)) =
        labs.iter().find_map(|lab| lab.merged.folder.as_ref().zip(lab.unwritten.as_ref()))
    {
        return Err(not_written(folder, error));
    }
    let graded = labs
        .iter()
        .flat_map(|lab| &lab.class.submissions)
        .filter(|graded| graded.outcome != GradeOutcome::Absent);
    let left: usize = labs.iter().map(|lab| lab.class.not_reached.len()).sum();
    if left > 0 {
        return Err(not_finished(arguments, left, left + graded.count()));
    }
    Ok(())
}

/// `labkit grade-worker`: grades the submissions that the pool sends.
pub fn worker(screen: &Screen, global: &Global, arguments: &WorkerArguments) -> Outcome {
    let limits = Limits { cpu_seconds: arguments.time_limit, memory_mib: arguments.memory };
    let worker = (!arguments.command).then(|| Worker::restrict_process(limits));
    let lab = course::find(global, &arguments.lab)?.folder;
    let served = match worker {
        Some(worker) => worker.serve(&lab, screen.language),
        None => {
            labkit_daemon::open_files::raise_limit();
            labkit_grader::serve_command(&lab, screen.language)
        }
    };
    served
        .map(|()| Exit::Passed)
        .map_err(|error| Failure::failed(text!("lost the connection to the grader: {error}")))
}

/// Returns a flag that Ctrl-C, SIGTERM and SIGHUP set. A second signal ends the process at once.
pub(super) fn install_interrupt_flag() -> Result<Arc<AtomicBool>, Failure> {
    use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
    let interrupted = Arc::new(AtomicBool::new(false));
    let unable = |error| Failure::failed(text!("cannot listen for Ctrl-C: {error}"));
    for signal in [SIGINT, SIGTERM, SIGHUP] {
        signal_hook::flag::register_conditional_shutdown(signal, 130, interrupted.clone()).map_err(unable)?;
        signal_hook::flag::register(signal, interrupted.clone()).map_err(unable)?;
    }
    Ok(interrupted)
}
