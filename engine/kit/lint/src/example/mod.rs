//! Turns a student's submission into one of the lab's own, by the rules of `labkit record`.

mod anonymous;

use std::collections::BTreeMap;

use labkit_course::{LabFolder, Submission};
use labkit_notation::document::to_compact_yaml;
use labkit_notation::submitted_files::{KEPT_FILES, SubmittedFiles, format_kept_files};
use labkit_replay::{GradeOptions, grade};
use labkit_reports::report::Report;
use labkit_screen::Failure;
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use self::anonymous::without_names;
use crate::own_submission::{RecordError, Role, extract_sources};
use crate::record::record;

const INVALID_DOCUMENT: &str =
    "---\n# In place of the documents that could not be applied.\napiVersion: v1\nkind: ''\n";

/// A submission as it was graded.
pub struct StudentWork {
    pub submission: Submission,
    /// The seed of the student's variants.
    pub seed: u64,
    /// The student's IDs and names that are to be removed.
    pub names: Vec<String>,
}

/// The folder of a lab that an example is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExampleKind {
    Right,
    Wrong,
}

impl ExampleKind {
    pub fn role(self, name: &str) -> Role<'_> {
        match self {
            ExampleKind::Right => Role::Right(name),
            ExampleKind::Wrong => Role::Wrong(name),
        }
    }
}

/// A right or a wrong solution. It has only the student's objects, steps and answers, and the files that checks read.
#[derive(Debug, Serialize, Deserialize)]
pub struct Example {
    /// The contents, by their paths in the solution's folder.
    pub files: BTreeMap<String, String>,
    pub report: Report,
    pub warnings: Vec<Text>,
}

/// Why a submission is not kept.
#[derive(Debug)]
pub enum ExampleError {
    /// It is a script, which runs only in a sandbox.
    Script,
    Refused(RecordError),
}

impl From<ExampleError> for Failure {
    fn from(error: ExampleError) -> Failure {
        match error {
            ExampleError::Script => Failure::usage(text!("a submission that is a script cannot be kept")),
            ExampleError::Refused(RecordError::FailsChecks { points, points_max: most, failed }) => {
                Failure::failed(text!(
                    "the submission earns only {points} of {most} points, because it fails {failed}"
                ))
                .next(text!(
                    "if it is correct, correct the lab first; if it is wrong, keep it with --wrong NAME"
                ))
            }
            ExampleError::Refused(RecordError::PassesAllChecks) => {
                Failure::failed(text!("the submission passes every check")).next(text!(
                    "if it is wrong, make a check stricter first; if it is correct, keep it with --right NAME"
                ))
            }
            ExampleError::Refused(other) => other.into(),
        }
    }
}

impl Example {
    /// Grades a student's work, checks that it earns the points that its kind requires, and converts it to files. This
    /// runs the student's programs, so only a worker of the grader may call it.
    pub fn of(lab: &LabFolder, work: StudentWork, kind: ExampleKind) -> Result<Example, ExampleError> {
        // The name plays no part in the points.
        let role = kind.role("");
        let StudentWork { submission, seed, names } = work;
        if submission.script.is_some() {
            return Err(ExampleError::Script);
        }
        let options = GradeOptions { seed, skips_timeline: true, ..GradeOptions::default() };
        let report = grade(lab, &submission, &options);
        role.check_points(&report).map_err(ExampleError::Refused)?;
        let is_manifests = fits_in_manifests(lab, &submission);
        let mut submission =
            Submission { steps: submission.steps.iter().map(self_contained).collect(), ..submission };
        let mut warnings = Vec::new();
        if let Some(anonymous) = without_names(&submission, &names) {
            let anonymous = Submission { unapplied: submission.unapplied.clone(), ..anonymous };
            if grade(lab, &anonymous, &options).failed() == report.failed() {
                submission = anonymous;
            } else {
                warnings.push(text!(
                    "the files contain the student's name, because the verdicts differ without it"
                ));
            }
        }
        let mut files = BTreeMap::new();
        if !submission.files.is_empty() {
            files.insert(KEPT_FILES.to_owned(), format_kept_files(&submission.files));
        }
        if is_manifests {
            files.extend(manifest_files(lab, &submission));
            return Ok(Example { files, report, warnings });
        }
        let recorded = record(lab, &submission, seed);
        role.check_points(&recorded.report).map_err(ExampleError::Refused)?;
        if let Some(seed) = recorded.differs_on_seed {
            warnings.push(text!(
                "with the variants of seed {seed}, it gets a different score; replace the values of variants with their variables"
            ));
        }
        let mut submission = Submission { files: SubmittedFiles::new(), ..recorded.submission };
        files.extend(extract_sources(&mut submission, &lab.lab));
        files.insert("submission.yaml".to_owned(), to_compact_yaml(&submission));
        Ok(Example { files, report: recorded.report, warnings })
    }
}

/// Whether plain manifests can express a submission. In a lab with variants they cannot, because only `record` replaces
/// the student's values with variables.
fn fits_in_manifests(lab: &LabFolder, submission: &Submission) -> bool {
    let has_only_objects = submission.steps.iter().all(|step| step.found_object().is_some());
    lab.lab.variants.is_empty() && !submission.steps.is_empty() && has_only_objects
}

/// Returns a step without the name of its file. A loaded step also has the file's content.
fn self_contained(step: &Step) -> Step {
    let mut written = serde_json::to_value(step).expect("a step is plain data");
    if let Some(Value::Object(fields)) = written.get_mut(step.verb_name())
        && fields.contains_key("manifest")
    {
        fields.shift_remove("file");
    }
    serde_json::from_value(written).expect("a manifest needs no file")
}

/// Returns the submission's objects as YAML files, by path. In a lab with several tasks, each has a folder.
fn manifest_files(lab: &LabFolder, submission: &Submission) -> BTreeMap<String, String> {
    let mut files: BTreeMap<String, String> = BTreeMap::new();
    for step in &submission.steps {
        let Some(object) = step.apply.as_ref().and_then(|apply| apply.0.manifest.as_ref()) else { continue };
        let path = match &step.task {
            Some(task) if lab.lab.tasks.len() > 1 => format!("{task}/manifests.yaml"),
            _ => "manifests.yaml".to_owned(),
        };
        let content = files.entry(path).or_default();
        if !content.is_empty() {
            content.push_str("---\n");
        }
        content.push_str(&to_compact_yaml(object));
    }
    // The check `applied` must give the example the same verdict. The student's own text may have a name.
    if let Some(content) = files.values_mut().next_back()
        && !submission.unapplied.is_empty()
    {
        content.push_str(INVALID_DOCUMENT);
    }
    files
}
