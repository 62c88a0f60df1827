//! `labkit run`: grades a submission for each lab, in virtual time or on a real cluster, and prints the reports.

use std::cell::OnceCell;
use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use labkit_course::Submission;
use labkit_course::variants::starting_seed;
use labkit_files::Access;
use labkit_grader::Assignment;
use labkit_grader::run::Replayer;
use labkit_handout::require_checks;
use labkit_live::BestScore;
use labkit_local::course_files::{SelectedLab, require_submissions};
use labkit_local::storage::{last_run, progress};
use labkit_real_cluster::require_portable_steps;
use labkit_replay::{GradeOptions, Grading, Keep, RunHistory, grade};
use labkit_reports::report::Report;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style, cannot_write};
use labkit_text::{Text, text};

use super::grade::{IsolationArguments, install_interrupt_flag};
use crate::arguments::Global;
use crate::cluster_runs::LabOnClusters;
use crate::commands::named_submission::{NamedSubmission, is_authors, read_submission};
use crate::progress_bar::Progress;
use crate::real_cluster::BuildArguments;
use crate::{course, parallel, real_cluster};

/// Width of a text report in a file.
const FILE_WIDTH: usize = 80;

#[derive(Debug, Args)]
pub struct RunArguments {
    /// Labs to grade, by name, number (such as 2.4) or path.
    #[arg(required = true, value_name = "LAB")]
    pub labs: Vec<String>,
    /// Grade the reference solution.
    #[arg(long, conflicts_with = "submission")]
    pub solution: bool,
    /// Grade this submission: a manifest, a program's .js file, or a folder or ZIP file with those or with
    /// submission.yaml. It has the limits and the sandbox of `labkit grade`.
    #[arg(long, value_name = "DIR")]
    pub submission: Option<PathBuf>,
    /// Seed for the variants and for any random choices that the submission does not record [default: the seed of the
    /// student who recorded the submission, or 1].
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// Grade the submission as this student, using the same variants and random choices as `labkit grade`.
    #[arg(long, value_name = "ID", conflicts_with = "seed")]
    pub student: Option<String>,
    /// Use the real cluster of this context in your kubeconfig, instead of the simulation. Claim it first with `labkit claim`.
    #[arg(long, value_name = "CONTEXT")]
    pub cluster: Option<String>,
    #[command(flatten)]
    pub build: BuildArguments,
    #[command(flatten)]
    pub isolation: IsolationArguments,
    /// Also write the report to this file, as JSON unless --format is specified.
    #[arg(long, value_name = "FILE")]
    pub report: Option<PathBuf>,
    /// Format of the report.
    #[arg(long, value_enum)]
    pub format: Option<Format>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Format {
    Text,
    Json,
    Junit,
    Markdown,
}

pub fn run(screen: &Screen, global: &Global, arguments: &RunArguments) -> Outcome {
    if arguments.submission.is_some() && arguments.labs.len() > 1 {
        let count = arguments.labs.len();
        let message = text!("--submission takes one lab, but {count} were given");
        return Err(Failure::usage(message).next("labkit run LAB --submission DIR"));
    }
    let labs = course::find_all(global, &arguments.labs)?;
    let mut jobs = Vec::new();
    for lab in &labs {
        require_checks(&lab.folder)?;
        jobs.push(Job::new(screen, global, arguments, lab)?);
    }
    let mut reports = match &arguments.cluster {
        Some(context) => grade_on_cluster(screen, arguments, context, &jobs)?,
        None => grade_in_simulation(screen, arguments, &jobs)?,
    };
    for (job, report) in jobs.iter().zip(&mut reports) {
        report.warnings.extend(job.warnings.iter().cloned());
    }
    show(screen, arguments, &reports)?;
    Ok(exit(&reports))
}

/// Grades the labs in parallel. Records a student's points, and keeps the last run for `labkit timeline`.
fn grade_in_simulation(
    screen: &Screen,
    arguments: &RunArguments,
    jobs: &[Job<'_>],
) -> Result<Vec<Report>, Failure> {
    let bar = Progress::of_steps(screen, jobs.len() as u64);
    let queue = jobs.iter().enumerate().inspect(|(_, job)| {
        if jobs.len() > 1 {
            bar.set_message(&job.lab.folder.lab.metadata.name);
        }
    });
    let results = parallel::map(queue, |(index, job)| {
        let is_last = index + 1 == jobs.len();
        let result = job.grade(arguments, is_last);
        bar.step();
        result
    });
    drop(bar);
    let (reports, mut histories): (Vec<Report>, Vec<_>) = results.into_iter().collect::<Result<_, _>>()?;
    for (job, report) in jobs.iter().zip(&reports) {
        if job.is_students {
            let best = BestScore::new(report.points, report.points_max);
            progress::record(screen, &job.lab.course, &report.lab, best);
        }
    }
    if let Some(history) = histories.pop().flatten() {
        last_run::store(&history.report, history.store.as_ref());
    }
    Ok(reports)
}

/// Grades one lab after the other. Nothing is applied unless all of them are portable.
fn grade_on_cluster(
    screen: &Screen,
    arguments: &RunArguments,
    context: &str,
    jobs: &[Job<'_>],
) -> Result<Vec<Report>, Failure> {
    for job in jobs {
        real_cluster::require_portable(job.lab)?;
        require_portable_steps(&job.submission).map_err(Failure::usage)?;
    }
    let clusters = arguments.build.with_contexts(&[context.to_owned()]);
    real_cluster::prepare(&clusters)?;
    for job in jobs {
        real_cluster::warn_about_build(screen, &clusters, job.lab);
    }
    let interrupted = install_interrupt_flag()?;
    let bar = Progress::of_steps(screen, jobs.len() as u64);
    let notify = |notice| bar.suspend(|| screen.print_error(notice));
    let mut reports = Vec::new();
    for job in jobs {
        bar.set_message(&job.lab.folder.lab.metadata.name);
        let lab = LabOnClusters::new(job.lab, &clusters, &interrupted, &notify)?;
        let options = job.options(arguments);
        reports.push(lab.grade(&job.submission, &options, arguments.submission.as_deref())?);
        bar.step();
    }
    Ok(reports)
}

/// Returns the exit code for several reports.
pub fn exit(reports: &[Report]) -> Exit {
    if reports.iter().any(|report| !report.bugs.is_empty()) {
        Exit::Bug
    } else if reports.iter().all(Report::passed) {
        Exit::Passed
    } else {
        Exit::Failed
    }
}

fn seed(arguments: &RunArguments, lab: &str, submission: &Submission) -> u64 {
    // A named student's own seed replaces the one that the submission has recorded.
    match (arguments.seed, arguments.student.as_deref(), &submission.played) {
        (Some(seed), _, _) => seed,
        (None, None, Some(played)) => played.seed(lab),
        (None, student, _) => starting_seed(lab, student),
    }
}

/// A report, with the run for `labkit timeline` if it is the last one.
type Graded = (Report, Option<RunHistory>);

/// A lab, and the submission to grade in it.
struct Job<'a> {
    lab: &'a SelectedLab,
    submission: Submission,
    /// What reading the submission adds to the report.
    warnings: Vec<Text>,
    /// The name of the submission in the report.
    name: String,
    /// Whether the submission is a student's, and not one of the lab's own.
    is_students: bool,
    /// Set for `--submission`, which can be anybody's. It is never replayed in this process.
    replayer: Option<Replayer<'a>>,
}

impl<'a> Job<'a> {
    /// Selects the submission that the arguments name.
    fn new(
        screen: &Screen,
        global: &Global,
        arguments: &'a RunArguments,
        found: &'a SelectedLab,
    ) -> Result<Job<'a>, Failure> {
        if let Some(folder) = &arguments.submission {
            let replayer = arguments.isolation.replayer(screen, global, &arguments.labs[0], found, folder)?;
            let seed_of = |submission: &Submission| seed(arguments, found.folder.name(), submission);
            let NamedSubmission { submission, warnings } =
                read_submission(screen, folder, &replayer, seed_of)?;
            if submission.script.is_some() {
                let message = text!("this submission is a script, which `labkit run` does not run");
                return Err(Failure::usage(message).next("labkit grade LAB DIR --allow-scripts"));
            }
            let name = folder.file_name().map(|name| name.to_string_lossy().into_owned());
            return Ok(Job {
                lab: found,
                is_students: !is_authors(folder, &submission, &found.folder),
                submission,
                warnings,
                name: name.unwrap_or_else(|| "submission".to_owned()),
                replayer: Some(replayer),
            });
        }
        if arguments.solution && found.folder.is_students_copy {
            let lab = found.folder.name();
            let message = text!("this copy of {lab} was packed for students, so it has no solution");
            return Err(Failure::usage(message).next("labkit start LAB"));
        }
        let (submission, name) = if arguments.solution {
            (&found.folder.solution, "solution")
        } else {
            (&found.folder.start, "start")
        };
        require_submissions([&found.folder], |submission| submission == name)?;
        Ok(Job {
            lab: found,
            submission: submission.clone(),
            warnings: Vec::new(),
            name: name.to_owned(),
            is_students: false,
            replayer: None,
        })
    }

    fn options(&self, arguments: &RunArguments) -> GradeOptions {
        GradeOptions {
            seed: seed(arguments, self.lab.folder.name(), &self.submission),
            trusted: !self.is_students,
            submission: self.name.clone(),
            student: arguments.student.clone(),
            // start/ contains open questions. Their answers must not be revealed.
            reveal_answers: self.name == "solution" && !self.is_students,
            ..GradeOptions::default()
        }
    }

    /// Grades the submission in the simulation. A named student's work is graded as `labkit grade` would.
    fn grade(&self, arguments: &RunArguments, with_history: bool) -> Result<Graded, Failure> {
        let options = self.options(arguments);
        let student = match &arguments.student {
            Some(student) if self.is_students => student,
            _ => return self.replay(&options, with_history),
        };
        let assignment =
            Assignment { aliases: vec![student.clone()], class_ids: Default::default(), is_required: false };
        // The assignment may ask for a second run, with other variants.
        let first_failure = OnceCell::new();
        let graded = assignment.grade(&self.lab.folder, &self.submission, options, |options| {
            self.replay(options, with_history).unwrap_or_else(|failure| {
                first_failure.get_or_init(|| failure);
                (Report::default(), None)
            })
        });
        first_failure.into_inner().map_or(Ok(graded), Err)
    }

    fn replay(&self, options: &GradeOptions, with_history: bool) -> Result<Graded, Failure> {
        let lab = &self.lab.folder;
        let (report, history) = match &self.replayer {
            Some(replayer) => replayer.history(&self.submission, options)?,
            None if with_history => {
                Grading::of(lab, &self.submission, options).run(Keep::History).into_history(lab, options)
            }
            None => return Ok((grade(lab, &self.submission, options), None)),
        };
        Ok((report, Some(history)))
    }
}

/// Prints the reports, and writes the file of `--report`. `--format` applies to the file if there is one.
fn show(screen: &Screen, arguments: &RunArguments, reports: &[Report]) -> Result<(), Failure> {
    if let Some(file) = &arguments.report {
        let text = render(screen, reports, arguments.format.unwrap_or(Format::Json));
        write(file, &text)?;
    }
    let on_screen = match arguments.format {
        Some(format) if arguments.report.is_none() => format,
        _ if screen.json => Format::Json,
        _ => Format::Text,
    };
    match on_screen {
        Format::Text => reports.iter().for_each(|report| print_text(screen, report)),
        format => screen.print(render(screen, reports, format)),
    }
    if let (Some(file), Format::Text) = (&arguments.report, on_screen) {
        let file = file.display();
        screen.print(text!("The report is in {file}"));
    }
    Ok(())
}

fn write(file: &Path, text: &str) -> Result<(), Failure> {
    labkit_files::replace(file, text, Access::Usual).map_err(|error| cannot_write(file, &error))
}

/// Formats one report as a document, and several as a list.
fn render(screen: &Screen, reports: &[Report], format: Format) -> String {
    let render_one = |report: &Report| match format {
        Format::Text => report.to_text(screen.language, FILE_WIDTH),
        Format::Json => report.to_json(),
        Format::Junit => report.to_junit(),
        Format::Markdown => report.to_markdown(screen.language),
    };
    if let [report] = reports {
        return render_one(report);
    }
    match format {
        Format::Text | Format::Markdown => reports.iter().map(render_one).collect::<Vec<_>>().join("\n"),
        Format::Json => {
            let stamped: Vec<_> = reports.iter().map(Report::stamped).collect();
            let mut text = serde_json::to_string_pretty(&stamped).expect("a report is plain data");
            text.push('\n');
            text
        }
        Format::Junit => {
            let suites = reports.iter().map(|report| {
                let suite = render_one(report);
                // The first line is the XML declaration.
                suite.split_once('\n').map_or(suite.clone(), |(_, suite)| suite.to_owned())
            });
            let suites: String = suites.collect();
            format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n{suites}</testsuites>\n")
        }
    }
}

/// Prints a report with colours for its marks.
fn print_text(screen: &Screen, report: &Report) {
    let text = report.to_text(screen.language, screen.prose_width());
    for (index, line) in text.lines().enumerate() {
        let style = match line.trim_start().chars().next() {
            _ if index == 0 => Style::Bold,
            Some('✓') => Style::Green,
            Some('✗') => Style::Red,
            Some('…' | '~') => Style::Yellow,
            Some('-') if line.starts_with("  - ") => Style::Dim,
            _ => {
                screen.print(line);
                continue;
            }
        };
        screen.print(screen.paint(style, line));
    }
}
