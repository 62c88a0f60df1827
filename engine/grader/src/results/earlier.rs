//! Merges the grades of this run with those that earlier runs have stored, so that stragglers and further groups can be
//! graded into the same folder.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::{fs, io};

use labkit_lab::report::Source;
use labkit_lab::{ClassReport, GradedSubmission, Outcome, text};

use super::{Results, StoredReport, read_json};
use crate::class::StudentSubmission;
use crate::gradebook::GradedLab;

/// What [`Results::merge`] has done.
#[derive(Debug, Default)]
pub struct Merge {
    /// Number of grades that were kept from earlier runs.
    pub kept: usize,
    /// The old and the new id of submissions that are now graded under another id, for example because of a roster.
    pub renamed: Vec<(String, String)>,
}

impl Results {
    /// Renames students who have a namesake in an earlier run, so that they do not replace each other's reports.
    pub(super) fn separate_namesakes(&self, submissions: &mut [StudentSubmission]) {
        for submitted in submissions.iter_mut().filter(|submitted| !submitted.is_on_roster) {
            let Some(Source { platform, number: Some(number), .. }) = &submitted.source else { continue };
            let stored: Option<StoredReport> = read_json(&self.report(&submitted.student, "json"));
            let other = stored.and_then(|stored| stored.graded.source);
            if other.is_some_and(|other| other.platform == *platform && other.number.as_ref() != Some(number))
            {
                submitted.student = format!("{} ({number})", submitted.student);
            }
        }
        submissions.sort_by(|a, b| a.student.cmp(&b.student));
    }

    /// Returns the summary that the previous run has written.
    pub fn earlier_summary(&self) -> Option<ClassReport> {
        read_json(&self.folder().join("summary.json"))
    }

    /// Adds the stored grades of the students who have none in `class`.
    pub fn merge(&self, class: &mut ClassReport, submissions: &[StudentSubmission]) -> io::Result<Merge> {
        let graded = class.submissions.iter().filter(|graded| graded.outcome != Outcome::Absent);
        let graded: BTreeSet<&str> = graded.map(|graded| graded.student.as_str()).collect();
        let fresh: BTreeSet<_> = graded.iter().map(|student| self.report(student, "json")).collect();
        let current = submissions.iter().filter(|submitted| graded.contains(submitted.student.as_str()));
        let by_origin: BTreeMap<_, _> =
            current.map(|own| (origin(&own.student, own.source.as_ref()), own)).collect();
        let (mut merge, mut kept) = (Merge::default(), BTreeMap::new());
        for entry in fs::read_dir(self.folder().join("reports"))? {
            let path = entry?.path();
            let is_earlier =
                path.extension().is_some_and(|ending| ending == "json") && !fresh.contains(&path);
            let stored = is_earlier.then(|| read_json::<StoredReport>(&path)).flatten();
            let Some(stored) = stored.filter(|stored| stored.made_with.lab == self.made_with.lab) else {
                continue;
            };
            let student = stored.graded.student.clone();
            let successor = by_origin.get(&origin(&student, stored.graded.source.as_ref()));
            let unnumbered = || {
                by_origin.range((student.clone(), None)..).next().filter(|((name, _), _)| *name == student)
            };
            // Reports of older versions have no source.
            let successor =
                successor.or_else(|| unnumbered().filter(|_| stored.aliases.is_none()).map(|(_, own)| own));
            match successor.filter(|own| self.is_same_submission(&stored, own)) {
                _ if graded.contains(student.as_str()) => {}
                Some(own) => {
                    self.remove_reports(&student)?;
                    merge.renamed.push((student, own.student.clone()));
                }
                None => drop(kept.insert(student, self.carried_over(stored))),
            }
        }
        merge.kept = kept.len();
        class.submissions.retain(|graded| !kept.contains_key(&graded.student));
        class.submissions.extend(kept.into_values());
        class.submissions.sort_by(|a, b| a.student.cmp(&b.student));
        Ok(merge)
    }

    /// Whether a report with the same origin is for the same person. Two groups may both have a folder `Kim`, which their
    /// rosters give to different students.
    fn is_same_submission(&self, stored: &StoredReport, own: &StudentSubmission) -> bool {
        stored.graded.source.as_ref().is_none_or(|source| source.number.is_some())
            || stored.submission_digest.as_ref() == self.digests.get(&own.folder)
    }

    fn carried_over(&self, stored: StoredReport) -> GradedSubmission {
        let mut graded = stored.graded;
        if stored.made_with.lab_digest != self.made_with.lab_digest {
            graded
                .warnings
                .push(text!("this grade is from an earlier version of the lab; grade the submission again"));
        }
        graded
    }

    fn remove_reports(&self, student: &str) -> io::Result<()> {
        let paths = ["json", "md", "results.json"].map(|ending| self.report(student, ending));
        paths.iter().filter(|path| path.exists()).try_for_each(fs::remove_file)
    }
}

/// Returns the name and the number of a submission in its download.
fn origin(student: &str, source: Option<&Source>) -> (String, Option<String>) {
    source.map_or_else(|| (student.to_owned(), None), |source| (source.name.clone(), source.number.clone()))
}

impl GradedLab {
    /// Reads the summaries of all labs that were graded into a folder, except for those in `skipped`.
    pub fn read_all(out: &Path, skipped: &[&str]) -> io::Result<Vec<GradedLab>> {
        let entries =
            if out.is_dir() { fs::read_dir(out)?.collect::<io::Result<Vec<_>>>()? } else { Vec::new() };
        let inner = entries.iter().filter(|entry| !skipped.iter().any(|lab| entry.file_name() == **lab));
        let mut labs = Vec::new();
        for folder in inner.map(fs::DirEntry::path).chain([out.to_owned()]) {
            let path = folder.join("summary.json");
            if !path.is_file() {
                continue;
            }
            let class: ClassReport = serde_json::from_slice(&fs::read(&path)?)
                .map_err(|error| io::Error::other(format!("{}: {error}", path.display())))?;
            // A copy of a lab's folder is not another lab.
            let is_own = folder == out || folder.ends_with(super::lab_folder::folder_name(&class.lab));
            if is_own && !skipped.contains(&class.lab.as_str()) {
                labs.push(GradedLab::new(class, Some(folder)));
            }
        }
        Ok(labs)
    }
}
