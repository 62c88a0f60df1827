//! Writes the results of a class: a report per student when it is done, and a summary at the end. Every file is written
//! atomically, so that finished reports survive an interruption or a full disk.
//!
//! - [`lab_folder`]: gives each lab its own folder.
//! - [`content`]: detects whether a submission has changed since it was graded.
//! - [`earlier`]: keeps the grades of students who are not part of this run.

mod content;
mod earlier;
mod lab_folder;

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

use labkit_lab::report::Visibility;
use labkit_lab::{ClassReport, GradedSubmission, LabFolder, Language, Outcome, Report, starting_seed};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::class::{StudentSubmission, add_class_ids};
use crate::submission_files::sources::student_programs;
use crate::variants::Claim;
pub use earlier::Merge;
use lab_folder::ResultsFolder;

/// Maximum length of a file name that is derived from a student's name, in bytes.
const NAME_MAX: usize = 120;

/// The folder with the packed picture of each run, beside `reports/`. No lab can have this name.
const PICTURES: &str = ".pictures";

/// Options that affect the grades, and the format of the reports.
#[derive(Debug, Clone, Copy)]
pub struct ResultsOptions {
    pub language: Language,
    /// If set, a `results.json` for Gradescope is written beside each report.
    pub gradescope: Option<Visibility>,
    /// Whether the scripts of submissions are run.
    pub scripts: bool,
    pub replay_only: bool,
    pub full_reports: bool,
    /// Whether the folder has a gradebook, so that each lab gets a subfolder.
    pub is_of_course: bool,
    /// Whether other users may read the reports. A pod runs as a user that the instructor is not.
    pub is_shared: bool,
}

/// The output folder of one lab.
#[derive(Debug)]
pub struct Results {
    lab_folder: ResultsFolder,
    options: ResultsOptions,
    made_with: MadeWith,
    /// Whether a submission may have been refused only because there was no sandbox for its program.
    has_programs: bool,
    /// Digests of the submissions before grading, by path.
    digests: BTreeMap<PathBuf, String>,
}

/// Everything besides the submission that a report depends on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct MadeWith {
    labkit: String,
    lab: String,
    lab_digest: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    scripts: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    replay_only: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    full_reports: bool,
}

/// A student's JSON report, for writing.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ReportToWrite<'a> {
    made_with: &'a MadeWith,
    #[serde(skip_serializing_if = "Option::is_none")]
    submission_digest: Option<&'a String>,
    aliases: &'a [String],
    #[serde(skip_serializing_if = "Option::is_none")]
    claim: Option<&'a Claim>,
    /// JavaScript and jq round integers above 2^53.
    seed_text: String,
    graded: &'a GradedSubmission,
    report: &'a Report,
}

/// A student's JSON report, for reading.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct StoredReport {
    made_with: MadeWith,
    /// Missing in reports of older versions.
    #[serde(default)]
    submission_digest: Option<String>,
    /// Missing in reports of older versions.
    #[serde(default)]
    aliases: Option<Vec<String>>,
    #[serde(default)]
    claim: Option<Claim>,
    graded: GradedSubmission,
}

/// The grade that an earlier run has stored for a submission.
#[derive(Debug)]
pub enum EarlierGrade {
    /// The grade is still valid.
    Valid(Box<GradedSubmission>),
    /// There is no report for this lab.
    Missing,
    /// The student has submitted something else since.
    SubmissionChanged,
    /// The version of labkit, the lab or the options have changed.
    InputsChanged,
    /// The submission exceeded its limits or hit a bug. It may succeed this time.
    NotGraded,
}

impl Results {
    /// Finds or creates the folder of a lab.
    pub fn open(
        out: &Path,
        lab: &LabFolder,
        submissions: &mut [StudentSubmission],
        options: ResultsOptions,
    ) -> io::Result<Results> {
        let lab_folder = ResultsFolder::find(out, lab.name(), options.is_of_course)?;
        fs::create_dir_all(lab_folder.folder.join("reports"))?;
        let made_with = MadeWith {
            labkit: env!("CARGO_PKG_VERSION").to_owned(),
            lab: lab.name().to_owned(),
            lab_digest: format!("{:016x}", lab.digest()),
            scripts: options.scripts,
            replay_only: options.replay_only,
            full_reports: options.full_reports,
        };
        let digests =
            content::digests(submissions.iter().map(|own| (own.folder.as_path(), own.beside.as_slice())));
        let has_programs = !student_programs(lab).is_empty();
        let results = Results { lab_folder, options, made_with, has_programs, digests };
        results.separate_namesakes(submissions);
        // A straggler's classmates are in the summary of the earlier runs.
        let earlier = results.earlier_summary().into_iter().flat_map(|summary| summary.submissions);
        add_class_ids(submissions, earlier.map(|graded| graded.student));
        Ok(results)
    }

    /// The folder with the lab's summary and its `reports/`.
    pub fn folder(&self) -> &Path {
        &self.lab_folder.folder
    }

    /// The other lab whose results are directly in the folder of `--out`, if there is one.
    pub fn other_lab(&self) -> Option<&str> {
        self.lab_folder.other_lab.as_deref()
    }

    /// Writes the reports of one student.
    pub(crate) fn write_reports(
        &self,
        submitted: &StudentSubmission,
        graded: &GradedSubmission,
        report: &Report,
        claim: Option<&Claim>,
        picture: Option<&str>,
    ) -> io::Result<()> {
        let written = ReportToWrite {
            made_with: &self.made_with,
            submission_digest: self.digests.get(&submitted.folder),
            aliases: &submitted.aliases,
            claim,
            seed_text: graded.seed.to_string(),
            graded,
            report,
        };
        let json = serde_json::to_string(&written).expect("a report is plain data") + "\n";
        self.write_gradescope(graded)?;
        self.write_picture(&graded.student, picture)?;
        let language = self.options.language;
        self.write(&self.report(&graded.student, "md"), &graded.to_markdown(report, language))?;
        // Written last, because `--resume` takes this file as proof that all reports exist.
        self.write(&self.report(&graded.student, "json"), &json)
    }

    /// Looks up the grade of an earlier run.
    pub(crate) fn earlier_grade(&self, submitted: &StudentSubmission) -> EarlierGrade {
        let path = self.report(&submitted.student, "json");
        let Some(StoredReport { made_with, submission_digest, aliases, claim, graded }) = read_json(&path)
        else {
            return EarlierGrade::Missing;
        };
        if graded.student != submitted.student || made_with.lab != self.made_with.lab {
            return EarlierGrade::Missing;
        }
        let is_unchanged = match &submission_digest {
            Some(digest) => self.digests.get(&submitted.folder) == Some(digest),
            None => is_older(&submitted.folder, &path).unwrap_or(false),
        };
        if !is_unchanged {
            return EarlierGrade::SubmissionChanged;
        }
        let is_same_student = match aliases {
            Some(aliases) => aliases == submitted.aliases && graded.source == submitted.source,
            None => graded.seed == submitted.seed && submitted.aliases.len() == 1,
        };
        // The policy or the class may have changed.
        let has_same_variants = match &claim {
            Some(claim) => submitted.assignment().choose(&made_with.lab, claim).0 == graded.seed,
            None if submitted.needs_assigned_variants => graded.seed != starting_seed(&made_with.lab, None),
            None => graded.points_as_played.is_none(),
        };
        if made_with != self.made_with || !is_same_student || !has_same_variants {
            return EarlierGrade::InputsChanged;
        }
        if graded.outcome != Outcome::Graded && (graded.outcome != Outcome::Refused || self.has_programs) {
            return EarlierGrade::NotGraded;
        }
        // The earlier run may have been without the Gradescope format.
        if self.write_gradescope(&graded).is_ok() {
            EarlierGrade::Valid(Box::new(GradedSubmission { source: submitted.source.clone(), ..graded }))
        } else {
            EarlierGrade::Missing
        }
    }

    /// Writes the summary of the class.
    pub fn summarize(&self, class: &ClassReport) -> io::Result<()> {
        let folder = self.folder();
        self.write(&folder.join("summary.csv"), &class.to_spreadsheet())?;
        self.write(&folder.join("summary.json"), &class.to_json())?;
        self.write(&folder.join("summary.md"), &class.to_markdown(self.options.language))?;
        self.write(&folder.join("junit.xml"), &class.to_junit())?;
        if let Some(visibility) = self.options.gradescope {
            let results = class.gradescope_by_student(self.options.language, visibility);
            for student in &class.not_reached {
                self.write_results(student, &results[student])?;
            }
        }
        Ok(())
    }

    /// Replaces or removes the picture that the HTML report plays.
    fn write_picture(&self, student: &str, picture: Option<&str>) -> io::Result<()> {
        let path = picture_path(self.folder(), student);
        match picture {
            Some(picture) => {
                fs::create_dir_all(self.folder().join(PICTURES)).and_then(|()| self.write(&path, picture))
            }
            None if path.exists() => fs::remove_file(path),
            None => Ok(()),
        }
    }

    fn write_gradescope(&self, graded: &GradedSubmission) -> io::Result<()> {
        let Some(visibility) = self.options.gradescope else { return Ok(()) };
        self.write_results(&graded.student, &graded.to_gradescope(self.options.language, visibility))
    }

    fn write_results(&self, student: &str, results: &Value) -> io::Result<()> {
        let results = serde_json::to_string_pretty(results).expect("results are plain data");
        self.write(&self.report(student, "results.json"), &results)
    }

    fn report(&self, student: &str, extension: &str) -> PathBuf {
        self.folder().join("reports").join(format!("{}.{extension}", file_name(student)))
    }

    fn write(&self, path: &Path, text: &str) -> io::Result<()> {
        if self.options.is_shared { write_atomically(path, text, 0o644) } else { write_private(path, text) }
    }
}

/// Reads the picture of a student's run from the folder of a lab.
pub(crate) fn read_picture(folder: &Path, student: &str) -> Option<String> {
    fs::read_to_string(picture_path(folder, student)).ok()
}

fn picture_path(folder: &Path, student: &str) -> PathBuf {
    folder.join(PICTURES).join(format!("{}.b64", file_name(student)))
}

/// Writes a file that only its owner can read.
pub(crate) fn write_private(path: &Path, text: &str) -> io::Result<()> {
    write_atomically(path, text, 0o600)
}

fn write_atomically(path: &Path, text: &str, mode: u32) -> io::Result<()> {
    let folder = path.parent().unwrap_or(Path::new("."));
    let mut file = tempfile::Builder::new().permissions(Permissions::from_mode(mode)).tempfile_in(folder)?;
    file.write_all(text.as_bytes())?;
    file.persist(path)?;
    Ok(())
}

/// Returns `None` if the file is missing or has another format.
fn read_json<T: DeserializeOwned>(path: &Path) -> Option<T> {
    serde_json::from_slice(&fs::read(path).ok()?).ok()
}

/// Whether the submission is older than its report. Used for reports without a digest.
fn is_older(folder: &Path, report: &Path) -> io::Result<bool> {
    let report = report.metadata()?;
    Ok(content::last_change(folder)? <= (report.mtime(), report.mtime_nsec()))
}

/// Derives a file name from a student's name. Letters and digits of any script, `-`, `_`, `.` and blanks stay, and
/// other characters become %XX. A name that is too long is shortened and gets a hash.
fn file_name(student: &str) -> String {
    let mut name = String::new();
    for (index, c) in student.chars().enumerate() {
        if c.is_alphanumeric() || c == '-' || c == '_' || ((c == '.' || c == ' ') && index > 0) {
            name.push(c)
        } else {
            c.encode_utf8(&mut [0; 4]).bytes().for_each(|byte| name.push_str(&format!("%{byte:02X}")))
        }
    }
    if name.len() > NAME_MAX {
        let number = labkit_sim::seed::fnv1a(student.as_bytes());
        name.truncate(name.floor_char_boundary(NAME_MAX));
        name.push_str(&format!("%-{number:016x}"));
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn report_file_names_are_safe_and_unique() {
        assert_eq!(file_name("김민수_12"), "김민수_12");
        assert_eq!(file_name("../x"), "%2E.%2Fx");
        assert_eq!(file_name("a%2Fb"), "a%252Fb");
        assert_eq!(file_name("a\\x1b"), "a%5Cx1b");
        let (one, other) = (file_name(&"가".repeat(200)), file_name(&"가".repeat(201)));
        assert!(one != other && one.len() < 160, "{one} {other}");
    }
}
