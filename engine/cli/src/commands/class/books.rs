//! Builds what a class serves: the students' book and handout, and the same for each exam.
//!
//! A restart reuses them unless the course, labkit or the released labs have changed. So that the server starts soon, its
//! first book may lack the runs of the solutions.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use labkit_class::Folder;
use labkit_course::{Files, LabEntry, files_below};
use labkit_files::NewFolder;
use labkit_handout::StudentCourse;
use labkit_local::course_files::{OpenCourse, course_files};
use labkit_local::storage::files::{create_files, executable};
use labkit_local::storage::real_time;
use labkit_screen::{Exit, Failure, Screen, cannot_write};
use labkit_sim::seed::fnv1a;
use labkit_text::{Language, Text, text};
use labkit_work::Release;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::arguments::Global;
use crate::commands::pack::handout_files;
use crate::course;
use crate::progress_bar::Progress;

/// The file that says what the books were built from.
const INPUTS: &str = "inputs";
const FOLDERS_OF_PAGES: [&str; 3] = ["chapters", "locales", "drills"];
const ENDINGS_OF_PAGES: [&str; 10] = ["md", "yaml", "yml", "png", "jpg", "jpeg", "gif", "svg", "webp", "pdf"];

/// This program, with the course of the class.
pub struct Labkit {
    program: PathBuf,
    course: Option<PathBuf>,
}

impl Labkit {
    pub fn new(global: &Global) -> Result<Labkit, Failure> {
        Ok(Labkit { program: executable()?, course: course::folder(global)? })
    }

    pub fn with_course(&self) -> Command {
        self.with(self.course.as_deref())
    }

    fn with(&self, course: Option<&Path>) -> Command {
        let mut command = Command::new(&self.program);
        if let Some(course) = course {
            command.arg("--course").arg(course);
        }
        command.stdin(Stdio::null());
        command
    }
}

/// Fails with the command's error messages if it has produced nothing. A score below full marks is no failure.
pub fn check_output(output: io::Result<Output>) -> Result<(), Text> {
    let output = output.map_err(|error| Text::of_io_error(&error))?;
    match output.status.code() {
        Some(0) => Ok(()),
        Some(code) if code != Exit::Usage as i32 && !output.stdout.is_empty() => Ok(()),
        _ => Err(Text::plain(String::from_utf8_lossy(&output.stderr).trim())),
    }
}

/// Whether a book has the runs of all solutions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Runs {
    Complete,
    Pending,
}

/// Builds the books of a class by running labkit in child processes, and packs its handouts.
pub struct Books {
    pub labkit: Labkit,
    pub folder: Folder,
    pub engine: Option<PathBuf>,
}

impl Books {
    /// Builds the books unless they are up to date. The earlier ones are served until the new ones are complete.
    ///
    /// `accepted` says whether runs may be left for a later build, and the result whether any were.
    pub fn build(
        &self,
        screen: &Screen,
        course: &OpenCourse,
        edition: &str,
        accepted: Runs,
    ) -> Result<Runs, Failure> {
        let version =
            |path: &Path| path.metadata().map(|metadata| (metadata.len(), metadata.modified().ok())).ok();
        let inputs = format!(
            "{:?} {:?} {edition}",
            version(&self.labkit.program),
            self.engine.as_deref().map(version)
        );
        let site = self.folder.site();
        if fs::read_to_string(site.join(INPUTS)).is_ok_and(|earlier| earlier == inputs) {
            return Ok(Runs::Complete);
        }
        let progress = Progress::spinning(screen);
        progress.set_message(text!("writing the book"));
        let unwritable = |error| cannot_write(&site, &error);
        let new = NewFolder::beside(&site).map_err(unwritable)?;
        let runs = self.write(screen, course, new.path(), accepted)?;
        if runs == Runs::Complete {
            new.write(&[(INPUTS.into(), inputs.into_bytes())].into()).map_err(unwritable)?;
        }
        new.replace().map_err(unwritable)?;
        Ok(runs)
    }

    /// Writes the book and the handout of the course, and those of each exam, into `site`.
    fn write(
        &self,
        screen: &Screen,
        course: &OpenCourse,
        site: &Path,
        accepted: Runs,
    ) -> Result<Runs, Failure> {
        let unwritable = |error| cannot_write(site, &error);
        let labkit = &self.labkit;
        let book = site.join("book");
        let exams = site.join("exams");
        fs::create_dir_all(&exams).map_err(unwritable)?;
        let language = screen.language;
        let source = course_files(labkit.course.as_deref());
        // The build of a server that was killed may still run, and must not write into this book.
        let scratch = tempfile::tempdir_in(site).map_err(unwritable)?;
        let new_book = scratch.path().join("book");
        let pending = scratch.path().join("pending");
        let mut flags: Vec<&OsStr> = Vec::new();
        // The instructor has not chosen to show the solutions of the built-in course.
        if labkit.course.is_none() {
            flags.push(OsStr::new("--student"));
        }
        if accepted == Runs::Pending {
            flags.extend([OsStr::new("--pending"), pending.as_os_str()]);
        }
        self.build_book(labkit.with_course(), language, &new_book, &flags)?;
        fs::rename(&new_book, &book).map_err(unwritable)?;
        let is_pending = fs::read(&pending).is_ok_and(|labs| !labs.is_empty());
        let practice = StudentCourse::released(source.as_ref(), &course.loaded, real_time::date())?;
        write_zip(&practice, &book.join("class/handout.zip")).map_err(unwritable)?;
        for exam in course.loaded.course.entries().filter(|entry| entry.exam).map(LabEntry::name) {
            let handout = StudentCourse::exam(source.as_ref(), &course.loaded, &[course.lab(exam)?], None)?;
            let folder = tempfile::tempdir_in(site).map_err(unwritable)?;
            create_files(folder.path(), &handout_files(&handout))?;
            let book = exams.join(exam);
            self.build_book(labkit.with(Some(&folder.path().join("labs"))), language, &book, &[])?;
            write_zip(&handout, &book.join("handout.zip")).map_err(unwritable)?;
        }
        Ok(if is_pending { Runs::Pending } else { Runs::Complete })
    }

    fn build_book(
        &self,
        mut labkit: Command,
        language: Language,
        out: &Path,
        flags: &[&OsStr],
    ) -> Result<(), Failure> {
        labkit.args(["--lang", language.code(), "book", "build", "--out"]).arg(out).args(flags);
        if let Some(engine) = &self.engine {
            labkit.arg("--engine").arg(engine);
        }
        check_output(labkit.output()).map_err(Failure::usage)
    }

    /// Returns a digest of the course's files, and of what students get now.
    pub fn edition(&self, course: &OpenCourse) -> String {
        let mut inputs = Vec::new();
        // The built-in course changes only with labkit.
        if let Some(folder) = &self.labkit.course {
            for (path, bytes) in book_inputs(course_files(Some(folder)).as_ref(), course) {
                inputs.extend(fnv1a(path.as_bytes()).to_le_bytes());
                inputs.extend(fnv1a(&bytes).to_le_bytes());
            }
        }
        let now = real_time::date();
        let listed = &course.loaded.course;
        inputs.extend(listed.entries().map(|entry| listed.availability(entry, now) as u8));
        inputs.extend(Release::current().to_string().into_bytes());
        format!("{:016x}", fnv1a(&inputs))
    }
}

/// Returns the files of the labs and the pages. Others do not count, because the class's folder may be inside the course's.
fn book_inputs(source: &dyn Files, course: &OpenCourse) -> Vec<(String, Vec<u8>)> {
    let labs = course.labs().map(|(_, lab)| lab.dir.to_string_lossy().into_owned());
    let pages = source.list("").into_iter().filter(|name| {
        FOLDERS_OF_PAGES.contains(&name.as_str())
            || source.read(name).is_ok_and(|bytes| is_for_the_book(name, &bytes))
    });
    let sessions = course.loaded.course.sessions.iter().map(|session| session.id.clone());
    let listed = course.loaded.sessions.values().flat_map(|pages| &pages.listed);
    let of_listed = listed.filter_map(|page| Some(page.path.rsplit_once('/')?.0.to_owned()));
    let mut files = Vec::new();
    // Each path is either a folder or a file.
    for path in labs.chain(pages).chain(sessions).chain(of_listed) {
        files.extend(files_below(source, &path).0);
        if let Ok(bytes) = source.read(&path) {
            files.push((path, bytes));
        }
    }
    files
}

/// Whether a file beside `course.yaml` can affect the book. An instructor also keeps the roster, the policy and logs there.
fn is_for_the_book(name: &str, bytes: &[u8]) -> bool {
    let ending = name.rsplit_once('.').map(|(_, ending)| ending.to_lowercase()).unwrap_or_default();
    let is_policy = ending != "md" && String::from_utf8_lossy(bytes).contains("GradingPolicy");
    ENDINGS_OF_PAGES.contains(&ending.as_str()) && !name.starts_with('.') && !is_policy
}

/// Leaves out hidden files, because `labkit join` refuses them.
fn write_zip(handout: &StudentCourse, out: &Path) -> io::Result<()> {
    fs::create_dir_all(out.parent().unwrap_or(out))?;
    let mut zip = ZipWriter::new(File::create(out)?);
    let is_hidden = |path: &Path| path.iter().any(|name| name.as_encoded_bytes().starts_with(b"."));
    for (path, bytes) in handout_files(handout).into_iter().filter(|(path, _)| !is_hidden(path)) {
        zip.start_file_from_path(path, SimpleFileOptions::default())?;
        io::Write::write_all(&mut zip, &bytes)?;
    }
    Ok(zip.finish().map(drop)?)
}
