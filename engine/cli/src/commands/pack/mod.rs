//! `labkit pack`: writes a copy of the course for students, for practice or for an exam.

mod answers;
mod contents;
mod exam;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::Args;
use labkit_course::page::{Page, Reader};
use labkit_course::{Files, LabEntry, LabFolder, MemoryFiles, drill_files, load_lab};
use labkit_course_files::{OpenCourse, course_files, report_withheld, require_checks, require_submissions};
use labkit_notation::document::decode;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_storage::files::{cannot_read, write_file};
use labkit_text::{Text, text};
use serde_json::json;

use crate::arguments::Global;
use crate::course;
use contents::Contents;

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

/// What a copy of a lab contains. No copy has the solutions.
#[derive(Debug, Clone, Copy)]
pub enum Handout {
    /// The original `lab.yaml`, for the grader and for a book that shows the answers anyway.
    WithAnswers,
    /// The checks, with obfuscated answers.
    Practice,
    /// No checks and no hints. The default duration is that of the lab.
    Exam { minutes: Option<u32> },
}

impl Handout {
    fn reader(self) -> Reader {
        if matches!(self, Handout::Exam { .. }) { Reader::Exam } else { Reader::Handout }
    }
}

pub fn run(screen: &Screen, global: &Global, arguments: &PackArguments) -> Outcome {
    let whole = course::open(global)?;
    let wanted =
        if arguments.exam && arguments.labs.is_empty() { only_exam(&whole)? } else { arguments.labs.clone() };
    let (open_course, withheld) =
        if wanted.is_empty() { whole.for_students()? } else { (whole.with_drills(&wanted)?, Vec::new()) };
    let chosen = chosen(&open_course, &wanted)?;
    require_submissions(chosen.iter().copied(), |name| name == "start")?;
    let out = &arguments.out;
    if out.symlink_metadata().is_ok() {
        let shown = out.display();
        let message = text!("{shown} already exists");
        let next = text!("choose another folder with --out");
        return Err(Failure::usage(message).next(next));
    }
    let source = course_files(course::folder(global)?.as_deref());
    let handout =
        if arguments.exam { Handout::Exam { minutes: arguments.minutes } } else { Handout::Practice };
    let Contents { files, left_out } = collect(source.as_ref(), &open_course, &chosen, handout)?;
    let files = MemoryFiles(files);
    require_loadable(&files, &chosen)?;
    for (path, bytes) in &files.0 {
        write_file(&out.join("labs").join(path), bytes)?;
    }
    let schemas = super::schema::write_all(&out.join("schemas"))?;
    if arguments.exam {
        chosen.iter().flat_map(|lab| exam::warnings(lab)).for_each(|warning| screen.warn(warning));
    } else {
        let exams = open_course.loaded.course.entries().filter(|entry| entry.exam).map(LabEntry::name);
        for name in exams.filter(|name| chosen.iter().any(|lab| lab.name() == *name)) {
            screen.warn(text!("{name} is an exam, but this copy contains its checks and hints; for the exam itself, use --exam"));
        }
    }
    if screen.json {
        let (names, count): (Vec<&str>, _) =
            (chosen.iter().map(|lab| lab.name()).collect(), files.0.len() + schemas.len());
        let withheld = Vec::from_iter(withheld.iter().map(LabEntry::name));
        screen.print_json(
            &json!({"out": out, "labs": names, "files": count, "leftOut": left_out, "withheld": withheld}),
        );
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

/// Returns the files of a handout with one lab.
#[cfg(feature = "book")]
pub fn pack_lab(
    source: &dyn Files,
    open_course: &OpenCourse,
    lab: &LabFolder,
    handout: Handout,
) -> Result<MemoryFiles, Failure> {
    let files = MemoryFiles(collect(source, open_course, &[lab], handout)?.files);
    require_loadable(&files, &[lab])?;
    Ok(files)
}

/// Returns a copy of a lab's folder, without the rest of its course.
pub fn copy_of_lab(source: &dyn Files, lab: &LabFolder, handout: Handout) -> Result<MemoryFiles, Failure> {
    let mut files = of_lab(source, lab, handout)?.files;
    contents::resolve_links(source, lab, &[Path::new("")], &mut files);
    let files = MemoryFiles(files);
    require_loadable(&files, &[lab])?;
    Ok(files)
}

fn of_lab(source: &dyn Files, lab: &LabFolder, handout: Handout) -> Result<Contents, Failure> {
    let drill = drill_files(source, &lab.dir.to_string_lossy()).map_err(Failure::diagnostics)?;
    let source = drill.as_ref().map_or(source, |drill| drill);
    contents::collect(source, lab, own_files(source, lab, handout)?, handout.reader())
}

/// Returns the content of the handout's `labs/`.
fn collect(
    source: &dyn Files,
    open_course: &OpenCourse,
    chosen: &[&LabFolder],
    handout: Handout,
) -> Result<Contents, Failure> {
    let mut all = Contents::default();
    all.files.insert("course.yaml".to_owned(), course_of(open_course, chosen));
    for (_, path) in labkit_course::translations::catalogues(source) {
        let bytes = source.read(&path).map_err(|error| cannot_read(Path::new(&path), &error))?;
        all.files.insert(path, bytes);
    }
    for lab in chosen {
        let Contents { files, left_out } = of_lab(source, lab, handout)?;
        all.files.extend(files);
        // The instructor cannot change which files of a built-in lab are needed.
        all.left_out.extend(left_out.into_iter().filter(|_| !lab.is_referred()));
    }
    let withheld = open_course.loaded.withheld.iter().map(Path::new);
    let folders: Vec<&Path> = open_course.labs().map(|(_, lab)| lab.dir.as_path()).chain(withheld).collect();
    for lab in chosen {
        contents::resolve_links(source, lab, &folders, &mut all.files);
    }
    Ok(all)
}

/// Fails if students could not start a lab of the handout, because it needs a file that was left out.
fn require_loadable(handout: &MemoryFiles, labs: &[&LabFolder]) -> Result<(), Failure> {
    for lab in labs {
        load_lab(handout, &lab.dir.to_string_lossy()).map_err(|problems| {
            Failure::diagnostics(problems).next(text!("a handout omits solution/, right/, wrong/ and backup files; move or rename the files that the lab needs"))
        })?;
    }
    Ok(())
}

/// Returns `lab.yaml` and the pages of a lab as students get them, by file name.
fn own_files(
    source: &dyn Files,
    lab: &LabFolder,
    handout: Handout,
) -> Result<BTreeMap<String, String>, Failure> {
    let definition = if let Handout::Exam { minutes } = handout {
        require_checks(lab)?;
        lab.exam_handout(minutes.unwrap_or(lab.lab.minutes))
    } else {
        let path = lab.dir.join("lab.yaml");
        let name = path.to_string_lossy();
        let bytes = source.read(&name).map_err(|error| cannot_read(&path, &error))?;
        let text = decode(&name, &bytes).map_err(|problem| Failure::diagnostics(vec![problem]))?;
        if matches!(handout, Handout::Practice) { answers::obfuscate(&text).unwrap_or(text) } else { text }
    };
    let pages = lab.readme.iter().map(|(language, page)| {
        (language.markdown_file("README"), Page::parse(page).markdown_for(handout.reader()))
    });
    Ok(pages.chain([("lab.yaml".to_owned(), definition)]).collect())
}

fn summary(arguments: &PackArguments, chosen: &[&LabFolder]) -> Text {
    let (out, count, first) =
        (arguments.out.display(), chosen.len(), chosen.first().map_or("", |lab| lab.name()));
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

/// Returns the lab that the course marks as an exam, if any. Fails if there are several, because a midterm's handout
/// must not contain the final.
fn only_exam(open_course: &OpenCourse) -> Result<Vec<String>, Failure> {
    let exams = open_course.loaded.course.entries().filter(|entry| entry.exam);
    let exams = Vec::from_iter(exams.map(|entry| entry.name().to_owned()));
    if let [first, _, ..] = &exams[..] {
        let message = text!("the course has several exams: {names}", names = exams.join(", "));
        return Err(Failure::usage(message).next(format!("labkit pack {first} --exam")));
    }
    Ok(exams)
}

/// Returns the named labs in the order of the course, or all if none is named.
fn chosen<'a>(open_course: &'a OpenCourse, wanted: &[String]) -> Result<Vec<&'a LabFolder>, Failure> {
    for word in wanted {
        open_course.lab(word)?;
    }
    let is_chosen = |number: &str, lab: &LabFolder| {
        wanted.is_empty() || wanted.iter().any(|word| word == number || word == lab.name())
    };
    Ok(open_course.labs().filter(|(number, lab)| is_chosen(number, lab)).map(|(_, lab)| lab).collect())
}

/// Returns a course.yaml with only these labs, which keep their numbers.
fn course_of(open_course: &OpenCourse, chosen: &[&LabFolder]) -> Vec<u8> {
    let mut course = open_course.loaded.course.clone();
    for session in &mut course.sessions {
        session.labs.retain(|entry| chosen.iter().any(|lab| lab.dir == Path::new(&entry.lab)));
    }
    course.sessions.retain(|session| !session.labs.is_empty());
    let (numbers, positions) = (open_course.loaded.numbers(), course.positions());
    for (entry, position) in course.sessions.iter_mut().flat_map(|session| &mut session.labs).zip(positions) {
        let (stated, number) =
            (&open_course.loaded.labs[&entry.lab].lab.metadata.number, &numbers[&entry.lab]);
        let number = (stated.as_ref().unwrap_or(&position) != number).then(|| number.clone());
        *entry = LabEntry { number, ..LabEntry::new(&entry.lab) };
    }
    let text = serde_yaml::to_string(&course).expect("a course is plain data");
    format!("# yaml-language-server: $schema=../schemas/course.schema.json\n{text}").into_bytes()
}
