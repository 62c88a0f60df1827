//! What `labkit submit` does only in a terminal: it packs the work in all labs, and reports on the class server.

use std::io::{self, Cursor, Write};
use std::path::Path;

use labkit_lab::text;
use labkit_live::commands::CommandHost;
use labkit_live::commands::submit::{self, SubmitArguments};
use labkit_live::{Exit, Failure, Outcome, Screen, Style};
use serde_json::json;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::host::ThisComputer;
use crate::arguments::Global;
use crate::control::{block_on, select_lab};
use crate::course_key::CourseKey;
use crate::files::{cannot_write, create_parent, write_atomically};
use crate::joined::work::Standing;
use crate::journal::JournalSummary;
use crate::state::State;
use crate::unfinished::describe_progress;
use crate::work_folder::{self, Owner};
use crate::{course, joined, progress};

pub fn run(screen: &Screen, global: &Global, arguments: &SubmitArguments) -> Outcome {
    if arguments.all {
        return pack_all(screen, global, arguments);
    }
    let (host, selector) = (ThisComputer(screen), &arguments.selector);
    let place = select_lab(selector)?;
    let exit = block_on(submit::run(screen, &*host.lab(selector), &*host.store(selector)?, arguments))?;
    if let Some(occupant) = place.occupant() {
        report_class(screen, &occupant.owner.course, &[place.journals()?.name]);
    }
    Ok(exit)
}

/// Says whether the class server has the work in these folders, if the course has a class.
fn report_class(screen: &Screen, course: &CourseKey, folders: &[String]) {
    let Some(class) = joined::send_rest(screen, course) else { return };
    let labs = class.labs().into_iter().filter(|work| folders.contains(&work.journals.name));
    let labs: Vec<_> = labs.map(|work| (work.standing(None), work.lab)).collect();
    let unsaved: Vec<_> = labs.iter().filter(|(standing, _)| *standing != Standing::Saved).collect();
    unsaved.iter().for_each(|(standing, lab)| screen.warn(standing.line(lab)));
    if unsaved.is_empty() && !screen.json {
        let saved = text!("The class server has your work, so you do not need to upload anything.");
        screen.print_prose(screen.paint(Style::Green, saved));
    }
}

fn pack_all(screen: &Screen, global: &Global, arguments: &SubmitArguments) -> Outcome {
    let (course, folders) = (course::outline(global)?, work_folder::all(&State::open()?));
    let mut chosen: Vec<(&str, String, JournalSummary)> = Vec::new();
    for (_, lab) in course.labs() {
        let owner = Owner { course: course.key(), mode: lab.lab.mode() };
        let own = folders.iter().filter(|(name, journals)| name == lab.name() && owner.may_own(journals));
        own.clone().try_for_each(|(_, journals)| journals.check_release())?;
        let versions =
            own.flat_map(|(_, journals)| journals.versions().into_iter().map(move |found| (journals, found)));
        // Among equals, this is the latest. The journals of an exam have no points.
        let best = versions.max_by_key(|(_, found)| found.points);
        chosen.extend(best.map(|(journals, found)| (lab.name(), journals.name.clone(), found)));
    }
    if chosen.is_empty() {
        return Err(Failure::usage(text!(
            "no lab of {title} has saved work on this computer",
            title = course.course.title
        ))
        .next(text!("run this command in the folder of your course")));
    }
    let in_work = || chosen.iter().find_map(|(.., found)| found.header.student.clone());
    let student = progress::remembered_student(&course.key()).or_else(in_work);
    let name = student.as_deref().unwrap_or("work").trim_start_matches('.').replace('/', "-");
    let path = arguments.out.as_deref().unwrap_or(Path::new("")).join(format!("{name}.zip"));
    let file = path.display().to_string();
    if path.exists() && !arguments.force {
        return Err(submit::already_exists(&file));
    }
    let written = pack(&chosen)
        .and_then(|zip| create_parent(&path).and_then(|()| write_atomically(&path, &zip, 0o666)));
    written.map_err(|error| cannot_write(&path, &error))?;
    if screen.json {
        let labs = Vec::from_iter(chosen.iter().map(|(lab, ..)| lab));
        screen.print_json(&json!({"file": file, "student": student, "labs": labs}));
    } else {
        let counts = text!("{count} lab" | "{count} labs", count = chosen.len());
        screen.print_prose(text!("Wrote {file}: {counts}."));
        for (lab, _, found) in &chosen {
            screen.print_indented("  ", format!("{lab}: {}", screen.localize(describe_progress(found))));
        }
    }
    if student.is_none() {
        screen
            .warn(text!("you have entered no student ID, so name the file after your ID before you send it"));
    }
    report_class(screen, &course.key(), &Vec::from_iter(chosen.into_iter().map(|(_, folder, _)| folder)));
    Ok(Exit::Passed)
}

fn pack(chosen: &[(&str, String, JournalSummary)]) -> io::Result<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (lab, _, found) in chosen {
        let journal = found.read().ok_or_else(|| {
            text!("{file} is damaged", file = found.file.display()).into_io_error(io::ErrorKind::InvalidData)
        })?;
        zip.start_file(format!("{lab}.labkit.json"), SimpleFileOptions::default())?;
        zip.write_all(journal.into_export().as_bytes())?;
    }
    Ok(zip.finish()?.into_inner())
}
