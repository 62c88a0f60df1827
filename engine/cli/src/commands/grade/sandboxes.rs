//! Prepares the sandboxes for submitted scripts and programs. Each gets a copy of the lab without the solutions.

use std::path::Path;

use labkit_course::translations::catalogues;
use labkit_course::{LabFolder, MemoryFiles};
use labkit_course_files::{as_path, course_above, course_files};
use labkit_grader::{Isolation, Limits, Sandbox, SandboxError, student_programs};
use labkit_screen::{Failure, Screen};
use labkit_storage::files::executable;
use labkit_text::text;

use super::arguments::GradeArguments;
use crate::arguments::Global;
use crate::commands::pack::{Handout, copy_of_lab};
use crate::course;

/// A lab with the name or the path that selects it.
type Selected<'a> = (&'a str, &'a LabFolder);

/// A script gets the lab as `labkit pack --student` writes it.
pub fn for_scripts(
    global: &Global,
    arguments: &GradeArguments,
    (word, lab): Selected<'_>,
    limits: Limits,
) -> Result<Sandbox, Failure> {
    sandbox(global, arguments, (word, lab), Handout::Practice, limits)?.map_err(|error| {
        Failure::usage(text!("cannot run scripts without a sandbox: {why}", why = error.message())).next(
            text!(
                "{remedy}\nWithout --allow-scripts, scripts are refused and get 0 points.",
                remedy = error.remedy()
            ),
        )
    })
}

/// Decides how programs are run. If they cannot be, warns about it: the other submissions are still graded.
pub fn for_programs(
    screen: &Screen,
    global: &Global,
    arguments: &GradeArguments,
    (word, lab): Selected<'_>,
    limits: Limits,
) -> Result<Isolation, Failure> {
    if student_programs(lab).is_empty() {
        return Ok(Isolation::NotNeeded);
    }
    if arguments.unsandboxed_programs {
        return Ok(Isolation::Process);
    }
    Ok(match sandbox(global, arguments, (word, lab), Handout::WithAnswers, limits)? {
        Ok(sandbox) => Isolation::Sandbox(sandbox),
        Err(error) => {
            let name = lab.name();
            let why = error.message();
            let remedy = error.remedy();
            screen.warn(text!("the programs for {name} cannot be graded without a sandbox: {why}"));
            screen.print_error(text!(
                "Newly submitted programs have no grade until you grade them again. The students are not at fault.\n{remedy}\nIn a container or on a machine that holds nothing of value, you can pass --unsandboxed-programs instead."
            ));
            Isolation::Unavailable(text!(
                "the submission is not at fault. It was not graded because the grader has no sandbox: {why}. The instructor must grade it again, with a sandbox or with --unsandboxed-programs"
            ))
        }
    })
}

/// Returns the sandbox for a lab, or why bubblewrap does not work. A lab of the course is below `labs/`, and any other
/// is in its own folder.
fn sandbox(
    global: &Global,
    arguments: &GradeArguments,
    (word, lab): Selected<'_>,
    handout: Handout,
    limits: Limits,
) -> Result<Result<Sandbox, SandboxError>, Failure> {
    let course = course::folder(global)?;
    let own = as_path(word).and_then(|path| path.canonicalize().ok());
    let (root, prefix) = match &own {
        Some(own) => (own.parent(), ""),
        None => (course.as_deref(), "labs/"),
    };
    let mut files = copy_of_lab(course_files(root).as_ref(), lab, handout)?.0;
    if matches!(handout, Handout::WithAnswers) {
        // The report is written in the sandbox, so it needs the course's translations. labkit looks for them beside
        // a course.yaml.
        let folder = own.as_deref().and_then(course_above).or_else(|| course.clone());
        let source = course_files(folder.as_deref());
        let paths = catalogues(source.as_ref()).into_iter().map(|(_, path)| path);
        files.extend(paths.filter_map(|path| source.read(&path).ok().map(|bytes| (path, bytes))));
        files.insert("course.yaml".to_owned(), Vec::new());
    }
    let files =
        MemoryFiles(files.into_iter().map(|(path, bytes)| (format!("{prefix}{path}"), bytes)).collect());
    let named =
        [&course, &own, &arguments.policy, &arguments.out].into_iter().flatten().chain(&arguments.roster);
    let private: Vec<&Path> = named.map(|path| path.as_path()).chain([arguments.submissions()]).collect();
    let start = format!("./{prefix}{}", lab.dir.display());
    Ok(Sandbox::new(&executable()?, &start, &files, &private, limits))
}
