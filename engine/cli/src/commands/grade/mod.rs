//! `labkit grade`: grades a class or a whole course in worker processes.

mod arguments;
mod desk;
mod host;
mod keep;
mod replayer;

use std::os::fd::AsFd;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use labkit_course::LabFolder;
use labkit_grader::desk::{Desk, Leaving, UnsavedExample};
use labkit_grader::printing::{OutputFolder, print_class, print_course};
use labkit_grader::run::{
    CourseRun, GradingJob, Inputs, JobOptions, Run, RunOptions, lock_gradebook, why_nothing_is_graded,
};
use labkit_grader::worker::Worker;
use labkit_grader::{AS_DRAFTED, Limits};
use labkit_local::storage::files::check_release;
use labkit_reports::report::{Doubt, gradescope_without_replay};
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::{Text, text};
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};

use crate::arguments::Global;
use crate::progress_bar::Progress;
use crate::{course, real_cluster};
use arguments::{GradeFormat, GradeOn};
use host::GradeHost;

pub use arguments::{GradeArguments, WorkerArguments};
pub(super) use desk::save_examples;
pub use keep::{KeepArguments, keep};
pub(super) use replayer::{IsolationArguments, replayer_of_examples};

/// Exit code of a process that Ctrl-C has ended, as shells report it.
pub(super) const INTERRUPTED: i32 = 130;

/// What becomes of the results of a run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Results {
    Printed,
    /// Another run follows the decisions.
    ForDesk,
}

pub fn run(screen: &Screen, global: &Global, arguments: &GradeArguments) -> Outcome {
    // Installed first, so that an interrupted run always prints its results.
    let interrupted = install_interrupt_flag()?;
    let mut options = arguments.options(global, screen.language);
    if let (Some(place), Some(lab), Some(out)) = (arguments.desk, &arguments.lab, &arguments.out) {
        let lab = course::find(global, lab)?;
        Desk::folder_of(&lab.folder, lab.authors_folder().as_deref())?;
        grade(screen, global, arguments, &options, &interrupted, Results::ForDesk)??;
        if desk::run(screen, place, &lab, out)? == Leaving::Accepted {
            options.decide =
                vec![format!("{}/{}={AS_DRAFTED}", lab.folder.name(), Doubt::UndecidedDifferences.name())];
        } else {
            options.decide.clear();
        }
        // Ctrl-C has only closed the desk.
        interrupted.store(false, Ordering::Relaxed);
        options = RunOptions { resume: true, accept: Vec::new(), withdraw: Vec::new(), ..options };
    }
    let graded = catch_unwind(AssertUnwindSafe(|| {
        grade(screen, global, arguments, &options, &interrupted, Results::Printed)
    }));
    // Gradescope shows students only the results file, not stderr.
    let report_to_student = |why: Text| {
        if arguments.format == Some(GradeFormat::Gradescope) {
            let points = options.has_no_submission().then_some(0);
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

/// Grades the labs and prints the results. The outer error means that there was nothing to print.
fn grade(
    screen: &Screen,
    global: &Global,
    arguments: &GradeArguments,
    options: &RunOptions,
    interrupted: &AtomicBool,
    results: Results,
) -> Result<Outcome, Failure> {
    arguments.check(options)?;
    let found = arguments.lab.as_ref().map(|lab| course::find(global, lab)).transpose()?;
    if let Some(found) = &found
        && !arguments.cluster.is_empty()
    {
        real_cluster::require_portable(found)?;
        if let Some(warning) = options.clusters.unused_build(&found.folder) {
            screen.warn(warning);
        }
    }
    if let (Some(found), Some(out), Results::Printed) = (&found, &options.out, results)
        && !UnsavedExample::all(out, found.folder.name()).is_empty()
    {
        let progress = Progress::spinning(screen);
        progress.set_message(text!("saving the examples"));
        for warning in save_examples(found, out, screen.language) {
            progress.suspend(|| screen.warn(warning));
        }
    }
    let lab = found.map(|found| found.folder);
    if let Some(GradeOn::Kubernetes) = arguments.on {
        return Ok(print_job(screen, global, arguments, options, lab.as_ref()));
    }
    options.stamped_files().iter().try_for_each(|file| check_release(file))?;
    real_cluster::prepare(&options.clusters)?;
    if arguments.for_wall {
        end_with_server()?;
    }
    let _lock = lock_gradebook(options)?;
    let host = GradeHost { screen, global, arguments, interrupted };
    let mut inputs = Inputs::read(&host, options, lab)?;
    let run = Run { host: &host, options, inputs: &inputs };
    let graded = run.grade_labs();
    run.report_kept_files();
    let mut graded = graded?;
    let finished = graded.check_finished(options).map_err(Failure::from);
    if inputs.has_previous_gradebook() && interrupted.load(Ordering::Relaxed) {
        screen.print_error(text!("The gradebook was not changed."));
        let interruption =
            Failure::failed(text!("interrupted")).next(text!("rerun the command with --resume to continue"));
        return Ok(finished.and(Err(interruption)));
    }
    let format = arguments.format(screen.json, options);
    if arguments.shards.is_some() {
        for lab in &graded.labs {
            let folder = lab.merged.folder.as_deref().map(|path| OutputFolder { path, has_summary: false });
            print_class(screen, format, &lab.class, folder);
        }
        // A pod has succeeded if each submission has a report. The final run retries the pending ones.
        return Ok(finished.and(Ok(if graded.has_bug() { Exit::Bug } else { Exit::Passed })));
    }
    inputs.read_edits(&host, options);
    let run = Run { host: &host, options, inputs: &inputs };
    let course = CourseRun::finish(&run, graded)?;
    // The server takes any output for a sign that the gradebook was written.
    if results == Results::Printed && (!arguments.for_wall || course.written.is_ok()) {
        print_course(screen, format, &run, &course);
    }
    run.report_kept_files();
    let exit = course.exit();
    let saved = course.written.and(course.report).and(course.lowered).map_err(Failure::from);
    Ok(saved.and(finished).and(Ok(exit)))
}

/// Makes Linux kill this process when the class server ends. That is safe, because each file is replaced atomically. On
/// other systems, or if the call fails, the run finishes.
fn end_with_server() -> Result<(), Failure> {
    #[cfg(target_os = "linux")]
    let _ = nix::sys::prctl::set_pdeathsig(nix::sys::signal::Signal::SIGKILL);
    // No signal comes from a server that has ended already. Its end of the pipe is closed then.
    let stdout = std::io::stdout();
    let mut pipe = [PollFd::new(stdout.as_fd(), PollFlags::empty())];
    match poll(&mut pipe, PollTimeout::ZERO) {
        Ok(1) => Err(Failure::failed(text!("interrupted"))),
        _ => Ok(()),
    }
}

/// Prints the Job for a lab, or for the whole course.
fn print_job(
    screen: &Screen,
    global: &Global,
    arguments: &GradeArguments,
    options: &RunOptions,
    lab: Option<&LabFolder>,
) -> Outcome {
    let course = course::folder(global)?;
    let pods = JobOptions {
        image: arguments.image.as_deref().expect("clap requires --image"),
        claim: &arguments.claim,
        run_as: &arguments.run_as,
        jobs: arguments.jobs,
        course: course.as_deref(),
        kubeconfig_secret: arguments.kubeconfig_secret.as_deref(),
    };
    let job = GradingJob::new(options, &pods, lab)?;
    if screen.json {
        screen.print_json(&job.manifest);
        return Ok(Exit::Passed);
    }
    let yaml = serde_yaml::to_string(&job.manifest).expect("a Job is plain data");
    let comment = screen.localize(job.instructions);
    screen.print(comment.lines().map(|line| format!("# {line}\n")).chain([yaml]).collect::<String>());
    Ok(Exit::Passed)
}

/// `labkit grade-worker`: grades the submissions that the pool sends.
pub fn worker(screen: &Screen, global: &Global, arguments: &WorkerArguments) -> Outcome {
    let limits = Limits { cpu_seconds: arguments.time_limit, memory_mib: arguments.memory };
    let worker = (!arguments.command).then(|| Worker::restrict_process(limits));
    let lab = course::find(global, &arguments.lab)?.folder;
    let served = match worker {
        Some(worker) if arguments.single => worker.serve_single(&lab, screen.language),
        Some(worker) => worker.serve(&lab, screen.language),
        None => {
            labkit_local::daemon::open_files::raise_limit();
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
    let cannot_listen = |error| Failure::failed(text!("cannot listen for Ctrl-C: {error}"));
    for signal in [SIGINT, SIGTERM, SIGHUP] {
        signal_hook::flag::register_conditional_shutdown(signal, INTERRUPTED, interrupted.clone())
            .map_err(cannot_listen)?;
        signal_hook::flag::register(signal, interrupted.clone()).map_err(cannot_listen)?;
    }
    Ok(interrupted)
}
