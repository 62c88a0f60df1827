//! Writes the results of a class: a report per student when it is done, and a summary at the end. Every file is written
//! atomically, so that finished reports survive an interruption or a full disk.
//!
//! - [`lab_folder`]: gives each lab its own folder.
//! - [`earlier`]: keeps the grades of students who are not part of this run, and finds those of an earlier lab.
//! - [`upgrade`]: marks the grades of another release, and remembers those that this one has lowered.
//! - [`located`]: finds the copy of one student's submission.
//! - [`waiting`]: keeps a grade if the grader fails. [`uploads`]: keeps the separate files of a class's students.

mod earlier;
mod lab_folder;
mod located;
mod upgrade;
mod uploads;
mod waiting;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use earlier::NameInDownload;
use jiff::Timestamp;
use labkit_course::LabFolder;
use labkit_course::variants::starting_seed;
use labkit_files::FileChange;
use labkit_gradebook::output::Output;
use labkit_gradebook::result_paths::{
    DECISIONS_IN_RESULTS, PICTURES, TEAMS_IN_RESULTS, file_name, picture_path,
};
use labkit_gradebook::stored::read_if_valid;
use labkit_gradebook::{Decisions, Rules};
use labkit_reports::report::{ClassReport, GradedSubmission, Report, Source, Visibility};
use labkit_sim::seed::fnv1a;
use labkit_submissions::kept::Kept;
use labkit_text::Language;
use labkit_work::Release;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::acceptance;
use crate::class::{StudentSubmission, add_class_ids, set_times};
use crate::content::{self, LargeFiles};
use crate::terms::Terms;
use crate::variants::Claim;

pub(crate) use earlier::read_graded_labs;
pub(crate) use lab_folder::{ResultsFolder, lab_of_results};
pub use located::LocatedSubmission;
pub use upgrade::stamped_files;

/// The folder with a copy of each submission.
const SUBMISSIONS: &str = ".submissions";
/// The folder with the examples that the desk has not saved in the lab yet.
pub(crate) const EXAMPLES: &str = ".examples";

/// All hidden files and folders that the results of a lab can have.
pub(crate) const HIDDEN_RESULTS: [&str; 10] = [
    EXAMPLES,
    DECISIONS_IN_RESULTS,
    TEAMS_IN_RESULTS,
    PICTURES,
    SUBMISSIONS,
    acceptance::ACCEPTED,
    earlier::MEMBER_KEYS,
    upgrade::REPLACED,
    uploads::UPLOADS,
    waiting::WAITING,
];

/// Options that affect the grades, and the format of the reports.
#[derive(Debug, Clone)]
pub struct ResultsOptions {
    pub language: Language,
    /// If set, a `results.json` for Gradescope is written beside each report.
    pub gradescope: Option<Visibility>,
    /// Whether the scripts of submissions are run.
    pub scripts: bool,
    pub replay_only: bool,
    pub full_reports: bool,
    /// Whether the lab is graded on real clusters. It does not matter on which.
    pub real_cluster: bool,
    /// The digest of the command that builds the images.
    pub build_digest: Option<u64>,
    /// Whether the folder has a gradebook, so that each lab gets a subfolder.
    pub is_of_course: bool,
    pub decisions: Decisions,
}

/// The output folder of one lab.
#[derive(Debug)]
pub struct Results {
    lab_folder: ResultsFolder,
    output: Output,
    options: ResultsOptions,
    made_with: MadeWith,
    /// Digests of the submissions before grading, by path.
    digests: BTreeMap<PathBuf, String>,
}

/// Everything besides the submission that a report depends on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct MadeWith {
    #[serde(flatten)]
    release: Release,
    lab: String,
    lab_digest: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    facts_digest: Option<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    scripts: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    replay_only: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    full_reports: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    real_cluster: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    build_digest: Option<String>,
}

/// What grading a submission has produced besides its summary.
pub(crate) struct Reports<'a> {
    pub report: &'a Report,
    pub claim: Option<&'a Claim>,
    pub picture: Option<&'a str>,
    pub kept: Option<&'a Kept>,
    pub last_arrival: Option<Timestamp>,
}

/// A student's JSON report, for writing.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ReportToWrite<'a> {
    made_with: &'a MadeWith,
    #[serde(skip_serializing_if = "Option::is_none")]
    submission_digest: Option<&'a String>,
    /// The digest of the files that the time of the submission was reported for.
    #[serde(skip_serializing_if = "Option::is_none")]
    timed_digest: Option<String>,
    aliases: &'a [String],
    #[serde(skip_serializing_if = "Option::is_none")]
    claim: Option<&'a Claim>,
    #[serde(skip_serializing_if = "Option::is_none")]
    terms: Option<&'a Terms>,
    /// See [`Terms::last_arrival`].
    #[serde(skip_serializing_if = "Option::is_none")]
    last_arrival: Option<Timestamp>,
    /// JavaScript and jq round integers above 2^53.
    seed_text: String,
    graded: &'a GradedSubmission,
    report: &'a Report,
}

/// The fields of a student's JSON report that a later run needs.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct StoredReport {
    made_with: MadeWith,
    submission_digest: Option<String>,
    timed_digest: Option<String>,
    /// The student's IDs and names. Empty if the report does not record who has submitted the work.
    #[serde(default)]
    aliases: Vec<String>,
    claim: Option<Claim>,
    #[serde(default)]
    terms: Terms,
    last_arrival: Option<Timestamp>,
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
    /// Another release or build has graded the submission.
    OtherRelease,
    /// The lab or the options have changed.
    InputsChanged,
    /// Another version of the work may count now.
    TermsChanged,
    /// The grader has failed on the submission. It may succeed this time.
    NotGraded,
}

impl Results {
    /// Finds or creates the folder of a lab.
    pub fn open(
        output: &Output,
        out: &Path,
        lab: &LabFolder,
        submissions: &mut [StudentSubmission],
        rules: &Rules,
        options: ResultsOptions,
    ) -> io::Result<Results> {
        let lab_folder = ResultsFolder::find(out, lab.name(), options.is_of_course)?;
        fs::create_dir_all(lab_folder.folder.join("reports"))?;
        let made_with = MadeWith {
            release: Release::current(),
            lab: lab.name().to_owned(),
            lab_digest: format!("{:016x}", lab.digest()),
            facts_digest: lab
                .facts
                .as_ref()
                .map(|facts| format!("{:016x}", fnv1a(json!(facts).to_string().as_bytes()))),
            scripts: options.scripts,
            replay_only: options.replay_only,
            full_reports: options.full_reports,
            real_cluster: options.real_cluster,
            build_digest: options.build_digest.map(|digest| format!("{digest:016x}")),
        };
        let large_files = if options.build_digest.is_some() { LargeFiles::Content } else { LargeFiles::Size };
        let paths =
            submissions.iter().map(|submitted| (submitted.folder.as_path(), submitted.beside.as_slice()));
        let digests = content::digests(paths, large_files);
        let results = Results { lab_folder, output: output.clone(), options, made_with, digests };
        results.separate_namesakes(submissions);
        // A run may have only a few late submissions. Their classmates are in the summary of the earlier runs.
        let earlier = results.earlier_summary().map(|summary| summary.submissions).unwrap_or_default();
        earlier::keep_times(submissions, &earlier);
        add_class_ids(submissions, earlier.into_iter().map(|graded| graded.student));
        results.set_terms(submissions, rules)?;
        Ok(results)
    }

    /// Gives each submission the times of the policy, the accepted version and the separate file that apply to it.
    fn set_terms(&self, submissions: &mut [StudentSubmission], rules: &Rules) -> io::Result<()> {
        let lab = &self.made_with.lab;
        set_times(submissions, rules, lab);
        for submitted in submissions {
            if !submitted.is_of_class() {
                let file = acceptance::path_in_results(self.folder(), &submitted.student);
                submitted.terms.accepted = acceptance::read(&file)?;
                continue;
            }
            for folder in &submitted.class_folders {
                let accepted = acceptance::read(&acceptance::path_in_class(folder, lab))?;
                submitted.terms.accepted = submitted.terms.accepted.or(accepted);
            }
            self.attach_upload(submitted, rules)?;
        }
        Ok(())
    }

    /// The folder with the lab's summary and its `reports/`.
    pub fn folder(&self) -> &Path {
        &self.lab_folder.folder
    }

    /// The other lab whose results are directly in the folder of `--out`, if there is one.
    pub fn other_lab(&self) -> Option<&str> {
        self.lab_folder.other_lab.as_deref()
    }

    /// Removes the lab's folder if nothing was written into it.
    pub fn remove_if_empty(&self) {
        // The file need not exist, and `remove_dir` is meant to fail if a folder has content.
        let _ = fs::remove_file(self.folder().join(earlier::MEMBER_KEYS));
        let _ = fs::remove_dir(self.folder().join("reports")).and_then(|()| fs::remove_dir(self.folder()));
    }

    /// Writes the reports of one student. Notes if the work has changed, but its time has not. If the stored grade
    /// stays, it replaces `graded`.
    pub(crate) fn write_reports(
        &self,
        submitted: &StudentSubmission,
        graded: &mut GradedSubmission,
        reports: &Reports<'_>,
    ) -> io::Result<()> {
        let zip = reports.kept.map(Kept::zip);
        let stored: Option<StoredReport> = read_if_valid(&self.report_path(&graded.student, "json"));
        if let Some(stored) = &stored {
            if self.keeps_grade(stored, submitted, graded) {
                let json = self.report_json(submitted, graded, reports, None);
                *graded = self.keep_grade(stored, submitted, graded)?;
                self.store_waiting(submitted, &json, zip.as_deref())?;
                return self.write_gradescope(graded);
            }
            self.back_up(&stored.graded, graded.outcome)?;
            graded.lowered_from = self.compare(stored, submitted, graded);
        }
        let digest = zip.as_deref().map(zip_digest);
        let timed_digest = match (submission_time(graded.source.as_ref()), stored) {
            (None, _) => None,
            // The time is the same as before, so it still belongs to the files of that run.
            (time, Some(stored)) if time == submission_time(stored.graded.source.as_ref()) => {
                stored.timed_digest.or(digest.clone())
            }
            _ => digest.clone(),
        };
        // In a class, the time is that of one version, and the history can grow after it.
        graded.is_time_outdated =
            timed_digest.is_some() && timed_digest != digest && !submitted.is_of_class();
        let student = &graded.student;
        self.write_gradescope(graded)?;
        let mut changes = vec![(picture_path(self.folder(), student), reports.picture.map(Vec::from))];
        let kept_path = self.kept_path(student);
        if submitted.folder != std::path::absolute(&kept_path)? {
            changes.push((kept_path, zip));
        }
        let markdown = graded.to_markdown(reports.report, self.options.language);
        changes.push((self.report_path(student, "md"), Some(markdown.into_bytes())));
        // Written last, because `--resume` takes this file as proof that all reports exist.
        let json = self.report_json(submitted, graded, reports, timed_digest);
        changes.push((self.report_path(student, "json"), Some(json.into_bytes())));
        self.write_all(changes)?;
        self.remove_waiting(student)
    }

    fn report_json(
        &self,
        submitted: &StudentSubmission,
        graded: &GradedSubmission,
        reports: &Reports<'_>,
        timed_digest: Option<String>,
    ) -> String {
        let written = ReportToWrite {
            made_with: &self.made_with,
            submission_digest: self.digests.get(&submitted.folder),
            timed_digest,
            aliases: &submitted.aliases,
            claim: reports.claim,
            terms: (submitted.terms != Terms::default()).then_some(&submitted.terms),
            last_arrival: reports.last_arrival,
            seed_text: graded.seed.to_string(),
            graded,
            report: reports.report,
        };
        serde_json::to_string(&written).expect("a report is plain data") + "\n"
    }

    /// Looks up the grade of an earlier run. If it is still valid, its stored reports are brought up to date.
    pub(crate) fn earlier_grade(&self, submitted: &StudentSubmission) -> EarlierGrade {
        let path = self.report_path(&submitted.student, "json");
        let Some(StoredReport {
            made_with,
            submission_digest,
            aliases,
            claim,
            terms,
            last_arrival,
            mut graded,
            ..
        }) = read_if_valid(&path)
        else {
            return EarlierGrade::Missing;
        };
        if graded.student != submitted.student || made_with.lab != self.made_with.lab {
            return EarlierGrade::Missing;
        }
        if !made_with.release.is_current() {
            return EarlierGrade::OtherRelease;
        }
        if submission_digest.is_none() || submission_digest.as_ref() != self.digests.get(&submitted.folder) {
            return EarlierGrade::SubmissionChanged;
        }
        let is_same_student = aliases == submitted.aliases
            && NameInDownload::new(&graded.student, graded.source.as_ref())
                == NameInDownload::new(&submitted.student, submitted.source.as_ref());
        // The policy or the class may have changed.
        let has_same_variants = match &claim {
            Some(claim) => submitted.assignment().choose(&made_with.lab, claim).0 == graded.seed,
            None if submitted.needs_assigned_variants => graded.seed != starting_seed(&made_with.lab, None),
            None => graded.points_as_played.is_none(),
        };
        if made_with != self.made_with || !is_same_student || !has_same_variants {
            return EarlierGrade::InputsChanged;
        }
        if !submitted.terms.give_same_result(&terms, last_arrival) {
            return EarlierGrade::TermsChanged;
        }
        if graded.needs_retry() || self.waiting_report(&graded.student).is_some() {
            return EarlierGrade::NotGraded;
        }
        let source = submitted.source_for(&graded);
        // The earlier run may have been without the Gradescope format.
        match self.write_gradescope(&graded).and_then(|()| self.update_source(&mut graded, source)) {
            Ok(()) => EarlierGrade::Valid(Box::new(graded)),
            // Grading the submission again writes the same files, and reports the error.
            Err(_) => EarlierGrade::Missing,
        }
    }

    /// Stores what a platform has reported about a submission since it was graded.
    fn update_source(&self, graded: &mut GradedSubmission, source: Option<Source>) -> io::Result<()> {
        if graded.source == source {
            return Ok(());
        }
        let path = self.report_path(&graded.student, "json");
        // `StoredReport` has only some of the fields, and the others must survive.
        let mut stored: Value = serde_json::from_slice(&fs::read(&path)?)?;
        if submission_time(source.as_ref()) != submission_time(graded.source.as_ref()) {
            // A submission without a readable copy gets no digest.
            let kept = fs::read(self.kept_path(&graded.student)).ok();
            stored["timedDigest"] = kept.as_deref().map(zip_digest).into();
            graded.is_time_outdated = false;
        }
        graded.source = source;
        stored["graded"] = serde_json::to_value(&*graded)?;
        self.write(&path, format!("{stored}\n"))
    }

    /// Writes again what a student reads, because the questions about the work or their decisions may have changed.
    pub fn show_decisions(&self, graded: &GradedSubmission) -> io::Result<()> {
        #[derive(Deserialize)]
        struct WithReport {
            report: Report,
        }
        if let Some(WithReport { report }) = read_if_valid(&self.report_path(&graded.student, "json")) {
            self.write(
                &self.report_path(&graded.student, "md"),
                graded.to_markdown(&report, self.options.language),
            )?;
        }
        self.write_gradescope(graded)
    }

    /// Writes the summary of the class.
    pub fn summarize(&self, class: &ClassReport) -> io::Result<()> {
        let files = [
            ("summary.csv", class.to_spreadsheet()),
            ("summary.json", class.to_json()),
            ("summary.md", class.to_markdown(self.options.language)),
            ("junit.xml", class.to_junit()),
        ];
        self.write_all(files.map(|(name, text)| (self.folder().join(name), Some(text.into_bytes()))).into())?;
        if let Some(visibility) = self.options.gradescope {
            let results = class.gradescope_by_student(self.options.language, visibility);
            for student in &class.not_reached {
                self.write_results(student, &results[student])?;
            }
        }
        Ok(())
    }

    /// Replaces or removes a file in a folder that may not exist yet.
    fn replace(&self, path: &Path, content: Option<&[u8]>) -> io::Result<()> {
        self.write_all(vec![(path.to_owned(), content.map(Vec::from))])
    }

    fn kept_path(&self, student: &str) -> PathBuf {
        kept_path(self.folder(), student)
    }

    fn write_gradescope(&self, graded: &GradedSubmission) -> io::Result<()> {
        let Some(visibility) = self.options.gradescope else { return Ok(()) };
        self.write_results(&graded.student, &graded.to_gradescope(self.options.language, visibility))
    }

    fn write_results(&self, student: &str, results: &Value) -> io::Result<()> {
        let results = serde_json::to_string_pretty(results).expect("results are plain data");
        self.write(&self.report_path(student, "results.json"), &results)
    }

    fn report_path(&self, student: &str, extension: &str) -> PathBuf {
        self.folder().join("reports").join(format!("{}.{extension}", file_name(student)))
    }

    fn write(&self, path: &Path, content: impl AsRef<[u8]>) -> io::Result<()> {
        self.replace(path, Some(content.as_ref()))
    }

    fn write_all(&self, changes: Vec<FileChange>) -> io::Result<()> {
        self.output.write(self.folder(), changes)
    }
}

/// The copy of a student's submission in the folder of a lab's results.
pub(crate) fn kept_path(folder: &Path, student: &str) -> PathBuf {
    folder.join(SUBMISSIONS).join(format!("{}.zip", file_name(student)))
}

fn submission_time(source: Option<&Source>) -> Option<&str> {
    source?.submitted.as_deref()
}

pub(crate) fn zip_digest(zip: &[u8]) -> String {
    format!("{:016x}", fnv1a(zip))
}
