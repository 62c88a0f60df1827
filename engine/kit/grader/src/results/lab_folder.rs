//! Chooses the folder for a lab's reports. The first lab that is graded with `--out DIR` uses DIR itself
//! (`DIR/summary.csv`). Other labs use a subfolder (`DIR/LAB/summary.csv`), so that they do not overwrite each other's
//! results.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use labkit_files::{Access, create};
use labkit_gradebook::result_paths::folder_name;
use labkit_gradebook::stored::read_if_valid;
use serde::Deserialize;

/// File with the name of the lab that uses the folder. It exists until grading ends.
const CLAIM: &str = ".labkit-lab";

/// The folder for the results of one lab.
#[derive(Debug)]
pub struct ResultsFolder {
    pub folder: PathBuf,
    /// The other lab that uses the folder of `--out` itself.
    pub other_lab: Option<String>,
    /// The claim file, which is deleted on drop.
    claim: Option<PathBuf>,
}

impl ResultsFolder {
    /// Finds or creates the lab's folder. In a course's folder, every new lab gets a subfolder.
    pub fn find(out: &Path, lab: &str, is_of_course: bool) -> io::Result<ResultsFolder> {
        fs::create_dir_all(out)?;
        let used = ResultsFolder::without_claim(out, lab, is_of_course);
        Ok(used.unwrap_or_else(|| ResultsFolder::claim(out, &out.join(folder_name(lab)), lab)))
    }

    /// Returns the folder that [`ResultsFolder::find`] would choose now. It changes nothing.
    pub fn expected(out: &Path, lab: &str, is_of_course: bool) -> PathBuf {
        let used = ResultsFolder::without_claim(out, lab, is_of_course);
        used.map_or_else(|| out.to_owned(), |used| used.folder.clone())
    }

    /// Returns `None` if the lab has no folder yet, and no other lab uses `out`.
    fn without_claim(out: &Path, lab: &str, is_of_course: bool) -> Option<ResultsFolder> {
        let subfolder = out.join(folder_name(lab));
        match lab_of(out) {
            Some(owner) if owner == lab => Some(ResultsFolder::at(out, None)),
            _ if is_of_course => Some(ResultsFolder::at(&subfolder, None)),
            Some(owner) => Some(ResultsFolder::at(&subfolder, Some(owner))),
            None if lab_of(&subfolder).as_deref() == Some(lab) => Some(ResultsFolder::at(&subfolder, None)),
            None => None,
        }
    }

    /// Claims the unused folder `out` for a lab. Another process may be grading another lab into it. Only one of them can
    /// create the claim file, and the other uses its subfolder.
    fn claim(out: &Path, subfolder: &Path, lab: &str) -> ResultsFolder {
        let path = out.join(CLAIM);
        match create(&path, lab, Access::Usual) {
            Ok(()) => ResultsFolder { folder: out.to_owned(), other_lab: None, claim: Some(path) },
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => match lab_of(out) {
                Some(owner) if owner != lab => ResultsFolder::at(subfolder, Some(owner)),
                _ => ResultsFolder::at(out, None),
            },
            // The reports will show which lab uses the folder, or why they cannot be written.
            Err(_) => ResultsFolder::at(out, None),
        }
    }

    fn at(folder: &Path, other_lab: Option<String>) -> ResultsFolder {
        ResultsFolder { folder: folder.to_owned(), other_lab, claim: None }
    }
}

impl Drop for ResultsFolder {
    fn drop(&mut self) {
        if let Some(claim) = &self.claim {
            // A claim that stays only sends other labs to subfolders.
            let _ = fs::remove_file(claim);
        }
    }
}

/// Returns the lab whose results a folder contains, or that has claimed it.
fn lab_of(folder: &Path) -> Option<String> {
    lab_of_results(folder).or_else(|| fs::read_to_string(folder.join(CLAIM)).ok())
}

/// Reads the lab of a folder from the summary, else from the first report.
pub(crate) fn lab_of_results(folder: &Path) -> Option<String> {
    #[derive(Deserialize)]
    struct Named {
        lab: String,
    }
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct StoredReport {
        made_with: Named,
    }
    let of_summary = || read_if_valid(&folder.join("summary.json")).map(|Named { lab }| lab);
    let of_reports = || {
        let names = fs::read_dir(folder.join("reports")).ok()?.flatten().map(|entry| entry.path());
        let mut reports: Vec<PathBuf> =
            names.filter(|path| path.extension().is_some_and(|extension| extension == "json")).collect();
        reports.sort();
        reports.iter().find_map(|path| read_if_valid(path)).map(|StoredReport { made_with }| made_with.lab)
    };
    of_summary().or_else(of_reports)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_lab_uses_the_folder_and_others_use_subfolders() {
        let out = tempfile::tempdir().unwrap();
        let place = |lab: &str| ResultsFolder::find(out.path(), lab, false).unwrap();
        let first = place("first");
        assert_eq!((&*first.folder, first.other_lab.as_deref()), (out.path(), None));
        // The first lab has no report yet.
        let second = place("second");
        assert_eq!(
            (&*second.folder, second.other_lab.as_deref()),
            (&*out.path().join("second"), Some("first"))
        );
        drop(first);
        assert_eq!(
            fs::read_dir(out.path()).unwrap().count(),
            0,
            "a grader that wrote nothing leaves nothing"
        );
        fs::create_dir(out.path().join("reports")).unwrap();
        fs::write(out.path().join("reports/a.json"), r#"{"madeWith": {"lab": "third", "labkit": "0"}}"#)
            .unwrap();
        assert_eq!(place("third").folder, out.path());
        assert_eq!(place("first").folder, out.path().join("first"));
        assert_eq!(place("reports").folder, out.path().join("reports_"));
        fs::write(out.path().join("summary.json"), r#"{"lab": "second", "submissions": []}"#).unwrap();
        assert_eq!(place("second").folder, out.path(), "the summary is the second lab's");
    }

    #[test]
    fn a_lab_keeps_its_own_folder() {
        let out = tempfile::tempdir().unwrap();
        fs::create_dir(out.path().join("second")).unwrap();
        fs::write(out.path().join("second/summary.json"), r#"{"lab": "second"}"#).unwrap();
        let place = ResultsFolder::find(out.path(), "second", false).unwrap();
        assert_eq!((&*place.folder, &place.other_lab), (&*out.path().join("second"), &None));
    }
}
