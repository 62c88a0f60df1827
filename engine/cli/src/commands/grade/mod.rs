//! `labkit grade`: grades a class in worker processes.

mod failures;
mod kubernetes;
mod text;

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use labkit_lab::grade::empty;
use labkit_lab::report::gradescope_without_points;
use labkit_lab::{ClassReport, GradedSubmission, Outcome as GradeOutcome};

use crate::arguments::{Global, GradeArguments, GradeFormat, GradeOn};
use crate::course::{self, SelectedLab};
use crate::failure::{Exit, Failure, Outcome};
use crate::grading::class::{self, Class, StudentSubmission};
use crate::grading::pool::{GradeResult, Pool};
use crate::grading::results::{self, EarlierGrade, Results};
use crate::grading::sandbox;
use crate::progress_bar::Progress;
use crate::screen::{Screen, localized, truncate};

use failures::{not_finished, not_written, why_nothing_is_graded};
use text::WrittenFiles;

pub fn run(screen: &Screen, global: &Global, arguments: &GradeArguments) -> Outcome {
    let graded = catch_unwind(AssertUnwindSafe(|| grade(screen, global, arguments)));
    // Gradescope shows students only the results file, not stderr.
    let report_to_student = |why: &str| {
        if arguments.format == Some(GradeFormat::Gradescope) {
            let results = gradescope_without_points(arguments.student.as_deref(), why);
            screen.print_json(&results);
        }
    };
    match graded {
        Ok(Ok(ended)) => ended,
        Ok(Err(failure)) => {
            report_to_student(&why_nothing_is_graded(screen, &failure));
            Err(failure)
        }
        Err(panic) => {
            report_to_student(&localized!(
                screen.language,
                "There are no points, because labkit failed: this is no fault of the submission.",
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
    let found = course::find(screen, global, &arguments.lab)?;
    if let Some(GradeOn::Kubernetes) = arguments.on {
        return Ok(kubernetes::write(screen, global, arguments, &found));
    }
    let Class { mut submissions, ignored } = class::of(screen, arguments, found.folder.name())?;
    if let Some(shards) = arguments.shards {
        let own = own_shard(screen, shards)?;
        let mut number = 0..;
        submissions.retain(|_| number.next().is_some_and(|number: u64| number % shards == own));
    }
    if arguments.allow_scripts {
        sandbox::check_available(screen)?;
    }
    let results = open(screen, arguments, &found, &submissions)?;
    for name in &ignored {
        let note = localized!(
            screen.language,
            "{name} is no submission and is not graded; if it is somebody's, put it into a folder with the student's name",
            "{name}: 제출물이 아니어서 채점하지 않습니다. 학생의 제출물이라면 그 학생 이름의 폴더에 넣으세요"
        );
        eprintln!("{note}");
    }
    let mut rows = match results.as_ref().filter(|_| arguments.resume) {
        Some(results) => resumed(screen, results, &submissions),
        None => vec![None; submissions.len()],
    };
    let (places, open): (Vec<usize>, Vec<StudentSubmission>) = submissions
        .iter()
        .enumerate()
        .filter(|(index, _)| rows[*index].is_none())
        .map(|(index, submitted)| (index, submitted.clone()))
        .unzip();
    let (graded, mut unwritten) =
        grade_all(screen, global, arguments, &found, &open, results.as_ref(), &interrupted)?;
    places.into_iter().zip(graded).for_each(|(place, graded)| rows[place] = graded);
    let not_reached =
        submissions.iter().zip(&rows).filter(|(_, row)| row.is_none()).map(|(one, _)| one.student.clone());
    let class = ClassReport {
        lab: found.folder.name().to_owned(),
        title: found.folder.lab.title.clone(),
        points_max: found.folder.lab.points_max(),
        not_reached: not_reached.collect(),
        submissions: rows.into_iter().flatten().collect(),
    };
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
        return Ok(Err(not_written(screen, folder, &error)));
    }
    if !class.not_reached.is_empty() {
        return Ok(Err(not_finished(screen, arguments, &class)));
    }
    Ok(Ok(match exit(&class) {
        // Submissions over their limits have a report, so the pod has succeeded.
        Exit::Failed if arguments.shards.is_some() => Exit::Passed,
        exit => exit,
    }))
}

/// Returns the grades in `--out` that are still valid. Prints how many are not, and why.
fn resumed(
    screen: &Screen,
    results: &Results,
    submissions: &[StudentSubmission],
) -> Vec<Option<GradedSubmission>> {
    let (mut again, mut otherwise, mut without) = (0, 0, 0);
    let rows = submissions.iter().map(|submitted| {
        match results.earlier_grade(submitted) {
            EarlierGrade::Valid(graded) => return Some(*graded),
            EarlierGrade::Missing => {}
            EarlierGrade::SubmissionChanged => again += 1,
            EarlierGrade::InputsChanged => otherwise += 1,
            EarlierGrade::NotGraded => without += 1,
        }
        None
    });
    let rows = rows.collect();
    let all: usize = again + otherwise + without;
    if all > 0 {
        let language = screen.language;
        let reasons = [
            (again, localized!(language, "{again} handed in again", "다시 제출 {again}개")),
            (
                otherwise,
                localized!(
                    language,
                    "{otherwise} graded with another lab, labkit or options",
                    "실습이나 labkit, 옵션이 달라짐 {otherwise}개"
                ),
            ),
            (without, localized!(language, "{without} without a grade so far", "아직 점수 없음 {without}개")),
        ];
        let reasons = reasons.into_iter().filter(|(count, _)| *count > 0).map(|(_, reason)| reason);
        let reasons = reasons.collect::<Vec<_>>().join(", ");
        eprintln!(
            "{}",
            localized!(language, "{all} graded anew: {reasons}", "{all}개를 새로 채점합니다: {reasons}")
        );
    }
    rows
}

/// Returns the shard that this pod of an Indexed Job grades.
fn own_shard(screen: &Screen, shards: u64) -> Result<u64, Failure> {
    const INDEX: &str = "JOB_COMPLETION_INDEX";
    let index = std::env::var(INDEX).ok().and_then(|index| index.parse().ok());
    index.filter(|index| *index < shards).ok_or_else(|| {
        let most = shards - 1;
        let message = localized!(
            screen.language,
            "--shards {shards} grades one part of the class, but {INDEX} does not say which",
            "--shards {shards}: 학급의 어느 부분을 채점할지 정하는 환경 변수 {INDEX}이(가) 없거나 잘못되었습니다"
        );
        Failure::usage(message).next(localized!(
            screen.language,
            "an Indexed Job sets it, from 0 to {most}; by hand: {INDEX}=0 labkit grade ...",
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
        let message = localized!(
            screen.language,
            "{} lies within the class's folder, where it would be taken for a submission",
            "{}: 학급 폴더 안에 있으면 제출물로 처리됩니다",
            out.display()
        );
        return Err(Failure::usage(message).next(localized!(
            screen.language,
            "choose a folder beside it",
            "학급 폴더 밖의 폴더를 지정하세요"
        )));
    }
    let options = results::Options {
        language: screen.language,
        gradescope: arguments.format == Some(GradeFormat::Gradescope),
        scripts: arguments.allow_scripts,
        replay_only: arguments.replay_only,
    };
    let results = Results::open(out, &found.folder, submissions, options)
        .map_err(|error| Failure::file("write reports to", out, &error))?;
    if let Some(other) = results.other_lab() {
        let (out, own, lab) = (out.display(), results.folder().display(), found.folder.name());
        let note = localized!(
            screen.language,
            "{out} has the reports of {other}; those of {lab} are in {own}",
            "{out}에는 {other}의 보고서가 있어 {lab}의 보고서는 {own}에 씁니다"
        );
        eprintln!("{note}");
    }
    Ok(Some(results))
}

/// Grades the submissions and writes each report when it is done. Also returns the first error of writing a report.
fn grade_all(
    screen: &Screen,
    global: &Global,
    arguments: &GradeArguments,
    found: &SelectedLab,
    open: &[StudentSubmission],
    results: Option<&Results>,
    interrupted: &AtomicBool,
) -> Result<(Vec<Option<GradedSubmission>>, Option<io::Error>), Failure> {
    let cores = crate::parallel::cores();
    let jobs = arguments.jobs.map_or(cores, |jobs| usize::try_from(jobs).unwrap_or(cores));
    let quiet = if arguments.format.is_some() { screen.for_programs() } else { *screen };
    let progress = Progress::of_steps(&quiet, open.len() as u64);
    let done = AtomicUsize::new(0);
    let rows: Mutex<(Vec<Option<GradedSubmission>>, Option<io::Error>)> =
        Mutex::new((vec![None; open.len()], None));
    Pool::new(screen.language, global, arguments).grade(open, jobs, interrupted, &|index, result| {
        let submitted = &open[index];
        let with_notes = |problems: Vec<String>| submitted.notes.iter().cloned().chain(problems).collect();
        let (graded, report) = match result {
            GradeResult::Report(report, problems) => {
                (GradedSubmission::of(&report, GradeOutcome::Graded, with_notes(problems)), report)
            }
            GradeResult::Failed(outcome, problems) => {
                let problems = with_notes(problems);
                let report = empty(&found.folder.lab, submitted.seed, &submitted.student);
                (GradedSubmission::of(&report, outcome, problems), Box::new(report))
            }
        };
        let kept = results.map_or(Ok(()), |results| results.write_reports(submitted, &graded, &report));
        let count = done.fetch_add(1, Ordering::Relaxed) + 1;
        let student = truncate(&submitted.student, 40);
        progress.set_message(&format!(
            "[{count}/{}] {student} {}/{}",
            open.len(),
            graded.points,
            graded.points_max
        ));
        progress.step();
        let mut rows = rows.lock().expect("no panic happens under this lock");
        rows.0[index] = Some(graded);
        if let Err(error) = kept {
            rows.1.get_or_insert(error);
        }
    })?;
    drop(progress);
    Ok(rows.into_inner().expect("no panic happens under this lock"))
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
        GradeFormat::Text => text::print(screen, class, written),
        GradeFormat::Json => screen.print(&class.to_json()),
        GradeFormat::Junit => screen.print(&class.to_junit()),
        GradeFormat::Csv => screen.print(&class.to_csv()),
        GradeFormat::Markdown => screen.print(&class.to_markdown(screen.language)),
        GradeFormat::Gradescope => screen.print(&class.to_gradescope(screen.language)),
    }
}
