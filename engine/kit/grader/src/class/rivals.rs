//! A student's uploads whose order is unknown, and the several submissions in one upload.

use labkit_reports::report::Doubt;
use labkit_submissions::SubmissionFiles;

use super::StudentSubmission;
use crate::content::{LargeFiles, digests};

/// All submissions that may be a student's latest.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Rivals {
    pub question_id: String,
    /// Each has the name of its upload. They are sorted by it.
    pub all: Vec<(String, StudentSubmission)>,
}

impl Rivals {
    /// Returns `None` if all have the same content.
    pub fn of(lab: &str, mut all: Vec<(String, StudentSubmission)>) -> Option<Rivals> {
        if all.len() < 2 {
            return None;
        }
        all.sort_by(|a, b| a.0.cmp(&b.0));
        let paths = all.iter().map(|(_, rival)| (rival.folder.as_path(), rival.beside.as_slice()));
        let digests = digests(paths, LargeFiles::Size);
        let digest_of = |rival: &StudentSubmission| digests.get(&rival.folder).map(String::as_str);
        let first = &all.first()?.1;
        let is_same = |rival: &StudentSubmission| {
            digest_of(rival).is_some()
                && digest_of(rival) == digest_of(first)
                && rival.terms.alternative.is_none()
        };
        if all.iter().all(|(_, rival)| is_same(rival)) {
            return None;
        }
        let mut about = vec![first.team().unwrap_or(&first.student)];
        about.extend(all.iter().map(|(name, rival)| digest_of(rival).unwrap_or(name)));
        Some(Rivals { question_id: Doubt::TwoSubmissions.question_id(lab, &about), all })
    }
}

/// Returns each submission in an upload of this name, with a name of its own.
pub(super) fn alternatives(
    lab: &str,
    name: String,
    upload: StudentSubmission,
) -> Vec<(String, StudentSubmission)> {
    // The worker reports why an upload has none.
    let found = if upload.is_of_class() {
        None
    } else {
        SubmissionFiles::find_all(&upload.folder, &upload.beside, lab).ok()
    };
    let Some(found) = found.filter(|found| found.len() > 1) else { return vec![(name, upload)] };
    let mut all = Vec::new();
    for (index, files) in found.iter().enumerate() {
        let mut alternative = upload.clone();
        alternative.terms.alternative = Some(index);
        all.push((format!("{name}: {}", files.name), alternative));
    }
    all
}
