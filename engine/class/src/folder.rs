//! The class on disk. Files are appended to or replaced atomically, so a copy of the folder is a backup.
//!
//! ```text
//! class.json                    the staff's and the workshop's tokens, the times of exams, the announcements
//! links.csv                     each student's link
//! work/KEY/student.json         a student, with the token and the extra time
//! work/KEY/LAB.work.jsonl       the work in one lab, which `labkit_grader::class_work` reads
//! ```
//!
//! `KEY` is a digest of the student's ID.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use labkit_grader::Student;
use labkit_grader::class_folder::{SETTINGS, STUDENT, WORK};
use labkit_lab::Release;
use labkit_lab::report::csv::{id_cell, line};
use ring::rand::SystemRandom;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::protocol::Announcement;

/// Length of a key and of a secret, in hexadecimal digits.
pub(crate) const KEY_LENGTH: usize = 16;
const SECRET_LENGTH: usize = 32;

#[derive(Debug, Clone)]
pub struct Folder(PathBuf);

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Settings {
    /// The release that last served the class.
    pub made_with: Option<Release>,
    /// The address of the book as the students reach it, with a last slash.
    pub url: String,
    pub staff_token: String,
    /// `None` if the class has a roster.
    pub workshop_token: Option<String>,
    pub exams: BTreeMap<String, ExamTimes>,
    pub announcements: Vec<Announcement>,
}

#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct ExamTimes {
    pub opens: Option<Timestamp>,
    pub closes: Option<Timestamp>,
}

/// A student's place in the class.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Seat {
    pub student: Student,
    /// The key, followed by a secret.
    pub(crate) token: String,
    #[serde(default)]
    pub(crate) extra_minutes: u32,
}

impl Seat {
    pub(crate) fn key(&self) -> &str {
        self.token.get(..KEY_LENGTH).unwrap_or_default()
    }
}

impl Folder {
    /// Opens the folder of a class that has been served before.
    pub fn existing(path: &Path) -> Option<Folder> {
        path.join(SETTINGS).is_file().then(|| Folder(path.to_owned()))
    }

    pub fn create(path: &Path) -> io::Result<Folder> {
        DirBuilder::new().recursive(true).mode(0o700).create(path.join(WORK))?;
        Ok(Folder(std::path::absolute(path)?))
    }

    /// Keeps other servers out of the folder until the file is closed. Returns `None` if another one has it.
    pub fn lock(&self) -> io::Result<Option<File>> {
        let file = File::create(self.0.join(".lock"))?;
        Ok(file.try_lock().is_ok().then_some(file))
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    /// The folder of the students' book, which the server's caller builds.
    pub fn book(&self) -> PathBuf {
        self.0.join(".site/book")
    }

    /// The folder with a book for each exam.
    pub fn exams(&self) -> PathBuf {
        self.0.join(".site/exams")
    }

    pub fn links(&self) -> PathBuf {
        self.0.join("links.csv")
    }

    pub(crate) fn of_student(&self, key: &str) -> PathBuf {
        self.0.join(WORK).join(key)
    }

    pub(crate) fn settings(&self) -> io::Result<Settings> {
        Ok(read_json(&self.0.join(SETTINGS))?.unwrap_or_default())
    }

    pub(crate) fn store_settings(&self, settings: &Settings) -> io::Result<()> {
        write_synced(&self.0.join(SETTINGS), &serde_json::to_vec_pretty(settings)?)
    }

    /// Returns the keys of all students, sorted.
    pub(crate) fn keys(&self) -> io::Result<Vec<String>> {
        let names = fs::read_dir(self.0.join(WORK))?
            .flatten()
            .filter_map(|entry| entry.file_name().into_string().ok());
        let mut keys: Vec<String> = names.filter(|name| is_key(name)).collect();
        keys.sort();
        Ok(keys)
    }

    /// Reads a student. The file is read for every request, so that another process can revoke a link.
    pub(crate) fn seat(&self, key: &str) -> io::Result<Option<Seat>> {
        if is_key(key) { read_json(&self.of_student(key).join(STUDENT)) } else { Ok(None) }
    }

    pub(crate) fn store_seat(&self, seat: &Seat) -> io::Result<()> {
        write_synced(&self.of_student(seat.key()).join(STUDENT), &serde_json::to_vec_pretty(seat)?)
    }

    /// Finds a student by the ID, the login or the email address.
    pub fn find(&self, id: &str) -> io::Result<Option<Seat>> {
        Ok(self.seats()?.into_iter().find(|seat| seat.student.has_id(id)))
    }

    pub(crate) fn seats(&self) -> io::Result<Vec<Seat>> {
        self.keys()?.iter().filter_map(|key| self.seat(key).transpose()).collect()
    }

    /// Adds a student. Returns `None` if the class already has that ID.
    pub(crate) fn add(&self, student: Student) -> io::Result<Option<Seat>> {
        let key = digest(student.key().as_bytes(), KEY_LENGTH);
        if self.seat(&key)?.is_some() {
            return Ok(None);
        }
        fs::create_dir_all(self.of_student(&key))?;
        File::open(self.0.join(WORK))?.sync_all()?;
        let seat = Seat { student, token: key + &secret(), extra_minutes: 0 };
        self.store_seat(&seat)?;
        Ok(Some(seat))
    }

    /// Adds the students of a roster. Those who are already in the class keep their links.
    pub(crate) fn enroll(&self, students: &[Student]) -> io::Result<()> {
        let known: BTreeMap<String, Seat> =
            self.seats()?.into_iter().map(|seat| (seat.student.key(), seat)).collect();
        for student in students {
            match known.get(&student.key()) {
                Some(seat) if seat.student == *student => {}
                Some(seat) => self.store_seat(&Seat { student: student.clone(), ..seat.clone() })?,
                None => drop(self.add(student.clone())?),
            }
        }
        Ok(())
    }

    /// Replaces a student's link, and returns the new one.
    pub fn revoke(&self, seat: &Seat) -> io::Result<String> {
        let seat = Seat { token: seat.key().to_owned() + &secret(), ..seat.clone() };
        self.store_seat(&seat)?;
        self.write_links()?;
        self.link(&seat)
    }

    /// Deletes a student with all work, and the gradebook that the wall has made.
    pub fn forget(&self, seat: &Seat) -> io::Result<()> {
        // The link is dead before the work goes.
        fs::remove_file(self.of_student(seat.key()).join(STUDENT))?;
        let folders = [self.of_student(seat.key()), self.gradebook()];
        folders.iter().filter(|folder| folder.exists()).try_for_each(fs::remove_dir_all)?;
        self.write_links()
    }

    /// The folder into which the wall's gradebook is graded.
    pub fn gradebook(&self) -> PathBuf {
        self.0.join(".grades")
    }

    pub fn link(&self, seat: &Seat) -> io::Result<String> {
        Ok(self.settings()?.join_link(&seat.token))
    }

    pub(crate) fn write_links(&self) -> io::Result<()> {
        let (settings, mut seats) = (self.settings()?, self.seats()?);
        seats.sort_by(|a, b| a.student.id.cmp(&b.student.id));
        let rows = seats.iter().map(|Seat { student, token, .. }| {
            line(&[
                id_cell(&student.id),
                student.name.clone(),
                student.email.clone(),
                settings.join_link(token),
            ])
        });
        write_synced(
            &self.links(),
            format!("\u{feff}id,name,email,link\r\n{}", rows.collect::<String>()).as_bytes(),
        )
    }
}

impl Settings {
    pub fn join_link(&self, token: &str) -> String {
        format!("{}#join={token}", self.url)
    }
}

fn is_key(name: &str) -> bool {
    name.len() == KEY_LENGTH && name.bytes().all(|byte| byte.is_ascii_hexdigit())
}

pub(crate) fn secret() -> String {
    let random: [u8; 32] =
        ring::rand::generate(&SystemRandom::new()).expect("the system has random numbers").expose();
    digest(&random, SECRET_LENGTH)
}

/// Returns the first hexadecimal digits of a SHA-256 digest.
pub(crate) fn digest(bytes: &[u8], length: usize) -> String {
    let digest = ring::digest::digest(&ring::digest::SHA256, bytes);
    digest.as_ref().iter().take(length / 2).map(|byte| format!("{byte:02x}")).collect()
}

/// Compares the digests, so that the time of the comparison says nothing about the token.
pub(crate) fn is_same_token(own: &str, given: &str) -> bool {
    !own.is_empty() && digest(own.as_bytes(), 64) == digest(given.as_bytes(), 64)
}

fn read_if_there(path: &Path) -> io::Result<Option<Vec<u8>>> {
    match fs::read(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        read => read.map(Some),
    }
}

fn read_json<T: DeserializeOwned>(path: &Path) -> io::Result<Option<T>> {
    let named = |error| io::Error::other(format!("{}: {error}", path.display()));
    read_if_there(path)?.map(|bytes| serde_json::from_slice(&bytes).map_err(named)).transpose()
}

/// Replaces a file, and returns once that survives a power failure. A failure leaves the file as it was.
fn write_synced(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let folder = path.parent().unwrap_or(Path::new("."));
    // The error of a temporary file names its path, which students need not see.
    let mut file = tempfile::NamedTempFile::new_in(folder).map_err(|error| io::Error::from(error.kind()))?;
    file.as_file_mut().write_all(bytes)?;
    file.as_file().sync_all()?;
    file.persist(path)?;
    File::open(folder)?.sync_all()
}
