//! Keeps a file that a student of a class has submitted separately, for example while the server was down. From then on, it
//! competes with the work in the folder of the class.

use std::path::PathBuf;
use std::{fs, io};

use labkit_gradebook::Rules;
use labkit_gradebook::result_paths::file_name;
use labkit_gradebook::stored::{read_if_valid, read_json};
use labkit_reports::report::{Doubt, Outcome, Source};
use labkit_sim::seed::fnv1a;

use super::{Results, zip_digest};
use crate::acceptance;
use crate::class::{SeparateUpload, StudentSubmission};
use crate::terms::Terms;

/// The folder beside `reports/`.
pub(super) const UPLOADS: &str = ".uploads";

impl Results {
    /// Adds the student's separate file, if there is one, to work from the folder of a class.
    pub(super) fn attach_upload(&self, submitted: &mut StudentSubmission, rules: &Rules) -> io::Result<()> {
        let student = &submitted.student;
        self.set_upload_aside(student)?;
        let copy = self.upload_path(student, "zip");
        if !copy.is_file() {
            return Ok(());
        }
        // The source has the time of the submission, on which a penalty depends.
        let source: Source = read_json(&self.upload_path(student, "json"))?.unwrap_or_default();
        let mut content = fs::read(&copy)?;
        let work_digest = zip_digest(&content);
        let lab = &self.made_with.lab;
        let id = Doubt::UnknownTime.question_id(lab, &[submitted.team().unwrap_or(student), &work_digest]);
        let decision = self.options.decisions.about_id(lab, student, Doubt::UnknownTime, id);
        let share = rules.share_of_upload(lab, student, &source, decision.as_deref());
        let accepted = acceptance::read(&acceptance::path_in_results(self.folder(), student))?;
        content.extend(serde_json::to_vec(&(&source, accepted, decision))?);
        let submission = StudentSubmission {
            source: Some(source),
            folder: std::path::absolute(copy)?,
            beside: Vec::new(),
            class_folders: Vec::new(),
            terms: Terms { accepted, ..Terms::default() },
            ..submitted.clone()
        };
        submitted.terms.upload_digest = Some(format!("{:016x}", fnv1a(&content)));
        submitted.separate_upload = Some(Box::new(SeparateUpload { submission, share, work_digest }));
        Ok(())
    }

    /// Copies the student's latest submission if it is a file, before the work from the class replaces its report.
    fn set_upload_aside(&self, student: &str) -> io::Result<()> {
        let Some(stored) = read_if_valid(&self.report_path(student, "json")) else { return Ok(()) };
        let Some((report, copy)) = self.latest_copy(stored) else { return Ok(()) };
        let source = report.graded.source.unwrap_or_default();
        if source.is_of_class() || report.graded.outcome == Outcome::Refused {
            return Ok(());
        }
        self.replace(&self.upload_path(student, "json"), Some(&serde_json::to_vec(&source)?))?;
        self.replace(&self.upload_path(student, "zip"), Some(&fs::read(copy)?))
    }

    fn upload_path(&self, student: &str, extension: &str) -> PathBuf {
        self.folder().join(UPLOADS).join(format!("{}.{extension}", file_name(student)))
    }
}
