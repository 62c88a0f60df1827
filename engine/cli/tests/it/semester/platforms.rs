//! Rosters and downloads in the forms of the learning platforms.

use unicode_normalization::UnicodeNormalization;

use super::course::{Course, Person, Work};
use crate::home::Home;
use crate::submission_forms::zipped;

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Platform {
    Canvas,
    Moodle,
    Gradescope,
    GitHub,
}

/// A submission on its way into a download.
struct Upload<'a> {
    student: usize,
    person: &'a Person,
    text: String,
    /// The day in October 2026. The time is the last minute of that day in Seoul.
    day: usize,
}

const DUE_DAY: usize = 5;

impl Platform {
    pub fn roster(self, people: &[Person]) -> String {
        let header = match self {
            Platform::Canvas => {
                "Student,ID,SIS User ID,SIS Login ID,Section,Lab 0 (4711)\n    Points Possible,,,,,100.00"
            }
            Platform::Moodle => "\u{feff}\"First name\";\"Last name\";\"ID number\";\"Email address\";Groups",
            Platform::Gradescope => "Name,SID,Email,Role\nStaff,,staff@school.example,Instructor",
            Platform::GitHub => "\"identifier\",\"github_username\",\"github_id\",\"name\"",
        };
        let rows = people.iter().enumerate().map(|(index, person)| {
            let (Person { first_name, last_name, number, login }, email) = (person, person.email());
            match self {
                Platform::Canvas => {
                    format!("\"{last_name}, {first_name}\",{},{number},{login},A,", 7000 + index)
                }
                Platform::Moodle => format!("{first_name};{last_name};{number};{email};"),
                Platform::Gradescope => format!("{},{number},{email},Student", person.name()),
                Platform::GitHub => format!("\"{number}\",\"{login}\",\"{index}\",\"\""),
            }
        });
        [header.to_owned()].into_iter().chain(rows).map(|row| row + "\r\n").collect()
    }

    /// Writes the download of a lab into a folder, unless nobody has submitted it.
    pub fn download(
        self,
        home: &Home,
        folder: &str,
        course: &Course,
        people: &[Person],
        lab: usize,
        works: &[(usize, Work)],
    ) {
        let upload = |&(student, work): &(usize, Work)| {
            let author = &people[work.author];
            // Some students ignore the instruction to use their number.
            let id = if work.author % 4 == 3 { author.login.to_uppercase() } else { author.number.clone() };
            let text = course.submission(lab, &id, work.knows_the_word);
            // Work that lacks the word is a day early, so that its correction has a newer time.
            let is_early = work.days_late == 0 && !work.knows_the_word;
            Upload {
                student,
                person: &people[student],
                text,
                day: DUE_DAY + work.days_late - usize::from(is_early),
            }
        };
        let uploads: Vec<Upload<'_>> = works.iter().map(upload).collect();
        if uploads.is_empty() {
            return;
        }
        let write = |name: String, bytes: Vec<u8>| drop(home.write(&format!("{folder}/{name}"), bytes));
        match self {
            Platform::Canvas => write(format!("submissions ({lab}).zip"), zip(&canvas(&uploads))),
            Platform::Moodle => {
                write(format!("K8S-Assignment-{}.zip", 900 - lab), zip(&moodle(lab, &uploads)));
                write(format!("Grades-Lab {lab}.csv"), worksheet(lab, people, &uploads).into());
            }
            Platform::Gradescope => write(format!("lab-{lab}/submissions.zip"), zip(&gradescope(&uploads))),
            Platform::GitHub => {
                github(lab, &uploads).into_iter().for_each(|(name, text)| write(name, text.into()))
            }
        }
    }
}

fn zip(files: &[(String, String)]) -> Vec<u8> {
    zipped(&files.iter().map(|(name, text)| (name.as_str(), text.as_bytes())).collect::<Vec<_>>())
}

fn canvas(uploads: &[Upload<'_>]) -> Vec<(String, String)> {
    let file = |Upload { student, person, text, day }: &Upload<'_>| {
        let name = format!("{}{}", person.last_name, person.first_name).to_lowercase();
        let late = if *day > DUE_DAY { "LATE_" } else { "" };
        (format!("{name}_{late}{}_{}_submission.yaml", 7000 + student, 88_000 + student), text.clone())
    };
    uploads.iter().map(file).collect()
}

/// Moodle assigns new participant numbers for each assignment.
fn participant(lab: usize, student: usize) -> usize {
    10_000 * (lab + 1) + student
}

fn moodle(lab: usize, uploads: &[Upload<'_>]) -> Vec<(String, String)> {
    let file = |Upload { student, person, text, .. }: &Upload<'_>| {
        let (name, number) = (person.name().nfd().collect::<String>(), participant(lab, *student));
        (format!("{name}_{number}_assignsubmission_file/submission.yaml"), text.clone())
    };
    uploads.iter().map(file).collect()
}

fn worksheet(lab: usize, people: &[Person], uploads: &[Upload<'_>]) -> String {
    let header = "\u{feff}Identifier,\"Full name\",\"Email address\",Status,Grade,\"Maximum grade\",\"Grade can be changed\",\
        \"Last modified (submission)\",\"Last modified (grade)\",\"Feedback comments\"\n";
    let rows = people.iter().enumerate().map(|(student, person)| {
        let upload = uploads.iter().find(|upload| upload.student == student);
        let time = upload
            .map_or_else(|| "-".to_owned(), |upload| format!("\"{} October 2026, 11:59 PM\"", upload.day));
        let (number, name, email) = (participant(lab, student), person.name(), person.email());
        format!("\"Participant {number}\",\"{name}\",{email},Status,,100.00,Yes,{time},-,\n")
    });
    [header.to_owned()].into_iter().chain(rows).collect()
}

fn gradescope(uploads: &[Upload<'_>]) -> Vec<(String, String)> {
    let metadata = uploads.iter().map(|Upload { student, person, day, .. }| {
        let (name, number, email) = (person.name(), &person.number, person.email());
        format!(
            "submission_{student}:\n  :submitters:\n  - :name: {name}\n    :sid: '{number}'\n    :email: {email}\n  \
             :created_at: 2026-10-{day:02} 14:59:30.861687000 Z\n  :score: 0.0\n"
        )
    });
    let files = uploads
        .iter()
        .map(|upload| (format!("submission_{}/submission.yaml", upload.student), upload.text.clone()));
    let files = files.chain([("submission_metadata.yml".to_owned(), metadata.collect())]);
    files.map(|(name, text)| (format!("assignment_31_export/{name}"), text)).collect()
}

/// Returns the clones of the repositories, and the grades that GitHub Classroom exports.
fn github(lab: usize, uploads: &[Upload<'_>]) -> Vec<(String, String)> {
    let mut grades =
        "github_username,roster_identifier,student_repository_name,submission_timestamp\n".to_owned();
    let mut files = Vec::new();
    for Upload { person: Person { number, login, .. }, text, day, .. } in uploads {
        grades.push_str(&format!("{login},{number},week-{lab}-{login},2026-10-{day:02} 14:59:30 UTC\n"));
        files.push((format!("week-{lab}-submissions/week-{lab}-{login}/submission.yaml"), text.clone()));
    }
    files.push((format!("week-{lab}-grades.csv"), grades));
    files
}
