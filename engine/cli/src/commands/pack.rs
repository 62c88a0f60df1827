//! `labkit pack`: writes a copy of the course for students, for practice or for an exam.

use std::path::{Path, PathBuf};

use clap::Args;
use labkit_course::{Examples, LabEntry, LabFolder};
use labkit_handout::{StudentCourse, exam_warnings, only_exam};
use labkit_local::course_files::{
    EmbeddedFiles, OpenCourse, course_files, how_to_release, report_withheld, require_submissions,
};
use labkit_local::storage::files::create_files;
use labkit_local::storage::real_time;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::{Text, text};
use serde::Serialize;

use crate::arguments::Global;
use crate::course;

#[derive(Debug, Args)]
pub struct PackArguments {
    /// Labs to include, by name or number (such as 2.4) [default: all that are released, except for exams].
    #[arg(value_name = "LAB")]
    pub labs: Vec<String>,
    /// Write a copy for practice, in which students can check their work.
    #[arg(long, required_unless_present = "exam")]
    pub student: bool,
    /// Write a copy for an exam: without checks or hints, and with a time limit.
    #[arg(long)]
    pub exam: bool,
    /// Time limit for each lab of the exam [default: the lab's expected working time].
    #[arg(long, value_name = "N", requires = "exam", value_parser = clap::value_parser!(u32).range(1..=240))]
    pub minutes: Option<u32>,
    /// Output folder, which must not already exist.
    #[arg(long, value_name = "DIR", default_value = "labkit-student")]
    pub out: PathBuf,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsonOutput<'a> {
    out: &'a Path,
    labs: Vec<&'a str>,
    files: usize,
    left_out: &'a [String],
    withheld: Vec<&'a str>,
}

pub fn run(screen: &Screen, global: &Global, arguments: &PackArguments) -> Outcome {
    let whole = course::open(global, Examples::Skip)?;
    let wanted = if arguments.exam && arguments.labs.is_empty() {
        only_exam(&whole.loaded.course)?.into_iter().collect()
    } else {
        arguments.labs.clone()
    };
    let mut withheld: Vec<LabEntry> = Vec::new();
    if wanted.is_empty() {
        withheld.extend(whole.loaded.course.withheld(real_time::date()).cloned());
    }
    let open_course = whole.with_drills(&wanted)?;
    let mut chosen = select_labs(&open_course, &wanted)?;
    chosen.retain(|lab| withheld.iter().all(|entry| entry.name() != lab.name()));
    if chosen.is_empty() {
        return Err(
            Failure::usage(text!("every lab is an exam or is not released yet")).next(how_to_release())
        );
    }
    require_submissions(chosen.iter().copied(), |name| name == "start")?;
    let out = &arguments.out;
    if out.symlink_metadata().is_ok() {
        let shown = out.display();
        let message = text!("{shown} already exists");
        let next = text!("choose another folder with --out");
        return Err(Failure::usage(message).next(next));
    }
    let source = course_files(course::folder(global)?.as_deref());
    let copy = if arguments.exam {
        StudentCourse::exam(source.as_ref(), &open_course.loaded, &chosen, arguments.minutes)?
    } else {
        StudentCourse::practice(source.as_ref(), &open_course.loaded, &chosen)?
    };
    let left_out = copy.left_out();
    let files = handout_files(&copy);
    create_files(out, &files)?;
    copy.guesses.iter().for_each(|notice| screen.warn(notice));
    if arguments.exam {
        for warning in chosen.iter().flat_map(|lab| exam_warnings(lab, &EmbeddedFiles::course())) {
            screen.warn(warning);
        }
    }
    if screen.json {
        screen.print_json(&JsonOutput {
            out,
            labs: chosen.iter().map(|lab| lab.name()).collect(),
            files: files.len(),
            left_out,
            withheld: withheld.iter().map(LabEntry::name).collect(),
        });
        return Ok(Exit::Passed);
    }
    screen.print_prose(summary(arguments, &chosen));
    report_withheld(screen, &withheld);
    if !left_out.is_empty() {
        screen.print_prose(text!(
            "These files were left out. To include one, mention it in the lab's README or move it to start/."
        ));
        screen.print_lines(left_out.iter().map(|path| format!("  {path}")).collect());
    }
    Ok(Exit::Passed)
}

/// Returns the content of a handout's folder: the course, and the schemas for editors.
pub(super) fn handout_files(copy: &StudentCourse) -> labkit_files::Files {
    let labs = copy.files().0.iter().map(|(path, bytes)| (Path::new("labs").join(path), bytes.clone()));
    labs.chain(super::schema::in_subfolder()).collect()
}

fn summary(arguments: &PackArguments, chosen: &[&LabFolder]) -> Text {
    let out = arguments.out.display();
    let count = chosen.len();
    let first = chosen.first().map_or("", |lab| lab.name());
    let labs = text!("{count} lab" | "{count} labs");
    if !arguments.exam {
        return text!(
            "Wrote {out}: {labs}, without solutions. Students should run cd {out}, then labkit shell {first}."
        );
    }
    let minutes: u32 = chosen.iter().map(|lab| arguments.minutes.unwrap_or(lab.lab.minutes)).sum();
    text!(
        "Wrote {out}: a {minutes}-minute exam with {labs}, without checks or hints. Each page ends with its last task. Students should run cd {out}, then labkit shell {first} --student ID."
    )
}

/// Returns the named labs in the order of the course, or all if none is named.
fn select_labs<'a>(open_course: &'a OpenCourse, wanted: &[String]) -> Result<Vec<&'a LabFolder>, Failure> {
    for word in wanted {
        open_course.lab(word)?;
    }
    let is_chosen = |number: &str, lab: &LabFolder| {
        wanted.is_empty() || wanted.iter().any(|word| word == number || word == lab.name())
    };
    Ok(open_course.labs().filter(|(number, lab)| is_chosen(number, lab)).map(|(_, lab)| lab).collect())
}
