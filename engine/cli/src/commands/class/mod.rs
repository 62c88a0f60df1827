//! `labkit class`: serves a class, and changes its students while the server runs or not.

mod books;
mod host;
mod serve;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use labkit_class::{Author, Folder};
use labkit_commands::help::examples;
use labkit_grader::class_folder::{Member, SETTINGS, check_settings};
use labkit_local::storage::files::check_release;
use labkit_screen::{Exit, Failure, Outcome, Screen, cannot_read, cannot_write};
use labkit_text::text;
use serde::Serialize;

use crate::arguments::Global;

#[derive(Debug, Subcommand)]
pub enum ClassCommand {
    /// Serve the students' book, and store their work in a folder.
    ///
    /// With a roster, each student gets a personal link. Without one, the class is a workshop with one link for all. The
    /// wall has the gradebook, the deadlines and the exams.
    #[command(after_help = examples(&[
        "labkit class serve workshop --listen 0.0.0.0:8080",
        "labkit class serve fall --roster roster.csv --url https://example.edu/k8s/",
    ]))]
    Serve(Box<serve::ServeArguments>),
    /// Print a student's link.
    #[command(after_help = examples(&["labkit class link fall 20260001"]))]
    Link(StudentArguments),
    /// Replace a student's link. The old one stops working at once.
    #[command(after_help = examples(&["labkit class revoke fall 20260001"]))]
    Revoke(StudentArguments),
    /// Delete a student and all of the student's work.
    #[command(after_help = examples(&["labkit class forget fall 20260001"]))]
    Forget(StudentArguments),
}

#[derive(Debug, Args)]
pub struct StudentArguments {
    /// The folder of the class.
    dir: PathBuf,
    /// The student's ID, login or email address. In a workshop, the name.
    student: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum JsonOutput<'a> {
    Link(&'a str),
    Forgotten(&'a str),
}

pub fn run(screen: &Screen, global: &Global, command: ClassCommand) -> Outcome {
    let print_link = |link: String| {
        if screen.json { screen.print_json(&JsonOutput::Link(&link)) } else { screen.print(link) }
    };
    match command {
        ClassCommand::Serve(arguments) => return serve::run(screen, global, &arguments),
        ClassCommand::Link(arguments) => {
            let (folder, member) = arguments.find()?;
            print_link(folder.link(&member).map_err(|error| cannot_read(&arguments.dir, &error))?);
        }
        ClassCommand::Revoke(arguments) => {
            let (folder, member) = arguments.find()?;
            let link = folder.revoke(member.key(), &Author::Command);
            print_link(link.map_err(|error| cannot_write(&arguments.dir, &error))?);
        }
        ClassCommand::Forget(arguments) => {
            let (folder, member) = arguments.find()?;
            let forgotten = folder.forget(member.key(), &Author::Command);
            for kept in forgotten.map_err(|error| cannot_write(&arguments.dir, &error))? {
                screen.warn(kept);
            }
            let id = &member.student.id;
            if screen.json {
                screen.print_json(&JsonOutput::Forgotten(id));
            } else {
                screen.print_prose(text!("Deleted {id} and all work. Also remove the student from your roster, your policy, your gradebooks and your backups."));
            }
        }
    }
    Ok(Exit::Passed)
}

impl StudentArguments {
    fn find(&self) -> Result<(Folder, Member), Failure> {
        let dir = self.dir.display();
        let id = &self.student;
        check_release(&self.dir.join(SETTINGS))?;
        check_settings(&self.dir)?;
        let folder = Folder::existing(&self.dir).ok_or_else(|| {
            Failure::usage(text!("{dir} is not the folder of a class")).next("labkit class serve DIR")
        })?;
        let members = folder.members().map_err(|error| cannot_read(&self.dir, &error))?;
        let Some(member) = members.find(id).cloned() else {
            let links = folder.links();
            return Err(Failure::usage(text!("the class has no student {id}"))
                .next(text!("{links} lists the students", links = links.display())));
        };
        Ok((folder, member))
    }
}
