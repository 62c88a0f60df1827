//! Sorts the downloads of a whole course by lab. Platforms name them arbitrarily, so the submissions inside decide:
//!
//! ```text
//! downloads/submissions (1).zip      a download: the submissions of a class for one lab
//! downloads/kill-the-leader/         the submissions or the downloads for this lab
//! downloads/kim/kill-the-leader/     the folder of a student, with any number of labs
//! downloads/Grades-Lab 1.csv         a worksheet
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use labkit_gradebook::{ClassTerms, KnownLab};
use labkit_notation::diagnostic::Diagnostic;
use labkit_submissions::manifests::labs_with_manifests;
use labkit_submissions::names::student_of_file;
use labkit_submissions::printable::readable;
use labkit_submissions::roster::Roster;
use labkit_submissions::roster::table::TABLE_BYTES_MAX;
use labkit_submissions::sources::files_at;
use labkit_submissions::survey::Outline;
use labkit_text::{Text, text};

use crate::download::{Download, Upload};

/// The downloads of a course.
#[derive(Debug, Default)]
pub struct CourseDownloads {
    /// The downloads of each lab, from the oldest to the newest.
    pub by_lab: BTreeMap<String, Vec<Download>>,
    /// Files that are neither submissions nor worksheets.
    pub ignored: Vec<PathBuf>,
    /// Folders and archives that cannot be graded.
    pub warnings: Vec<Text>,
    /// `None` unless the work is in the folder of a class.
    pub class: Option<ClassTerms>,
}

/// A folder with this many submissions is taken for the download of a class.
const CLASS_SIZE_MIN: usize = 3;

/// An upload that is in the download of one lab, but has only work for others.
struct Misplaced {
    /// A lab that it has work for.
    lab: String,
    path: PathBuf,
}

/// What an entry of the folder contains, if it is not named after a lab.
enum Content {
    /// The submissions of many students.
    Class(Download),
    OneStudent,
    /// `stragglers/kim/submission.yaml` cannot be told from `kim/homework/submission.yaml`.
    Ambiguous(Download),
}

/// Whether an upload is for the labs of a handout that it contains.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Handouts {
    Count,
    Ignore,
}

impl CourseDownloads {
    /// Sorts the entries of a folder or a ZIP file by lab.
    pub fn open(path: &Path, labs: &[KnownLab], roster: &Roster) -> io::Result<CourseDownloads> {
        let Download { uploads, ignored } = Download::of_entries(path)?;
        let mut course = CourseDownloads { ignored, ..CourseDownloads::default() };
        let mut others = Vec::new();
        for entry in oldest_first(uploads) {
            if let Some(lab) = labs.iter().find(|lab| lab.is_called(&entry.source.name))
                && let Ok(download) = Download::of_any_lab(&entry.path)
            {
                course.add_lab_folder(&lab.name, download, roster);
            } else {
                others.push((classify(&entry, labs, roster), entry));
            }
        }
        let has_class = others.iter().any(|(content, _)| matches!(content, Content::Class(_)));
        let student_count =
            others.iter().filter(|(content, _)| matches!(content, Content::OneStudent)).count();
        // Where most entries are folders of single students, an ambiguous one probably is too.
        let has_only_students = course.by_lab.is_empty() && !has_class && student_count * 2 > others.len();
        let mut students = Vec::new();
        let mut for_other_labs = Vec::new();
        let mut misplaced = Vec::new();
        for (content, entry) in others {
            match content {
                Content::OneStudent => students.push(entry),
                Content::Ambiguous(_) if has_only_students => students.push(entry),
                Content::Class(download) | Content::Ambiguous(download) => {
                    for_other_labs.extend(course.add_class(&entry, download, labs, &mut misplaced))
                }
            }
        }
        // Students also upload their earlier labs. Those must not replace what they submitted for these labs.
        for_other_labs.retain(|(lab, _)| !course.by_lab.contains_key(lab));
        for (lab, download) in for_other_labs {
            course.add(&lab, download);
        }
        course.add_students(students, labs);
        course.report_misplaced(&misplaced);
        Ok(course)
    }

    /// Reads the Moodle worksheets and GitHub Classroom grades among the ignored files. Without another roster, they are
    /// the roster.
    pub fn read_receipts(&mut self, roster: &mut Roster) -> Result<(), Vec<Diagnostic>> {
        let is_only_roster = roster.students().is_empty();
        // The last file counts, so `grades (1).csv` must follow `grades.csv`.
        self.ignored.sort_by_cached_key(|path| {
            let name = readable(path.file_name().unwrap_or_default());
            (student_of_file(&name).to_owned(), name.len())
        });
        for path in std::mem::take(&mut self.ignored) {
            let is_csv =
                path.is_file() && path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("csv"));
            let mut bytes = Vec::new();
            if is_csv {
                // A file that cannot be read is reported as ignored.
                let _ =
                    File::open(&path).and_then(|file| file.take(TABLE_BYTES_MAX + 1).read_to_end(&mut bytes));
            }
            if roster.lacks_grades_of(&path.to_string_lossy(), &bytes) {
                let name = readable(path.file_name().unwrap_or_default());
                self.warnings.push(text!("{name} has grades from your platform, which labkit reads only from a roster; pass it as --roster, or the import may replace grades that you entered by hand"));
            } else if !roster.add_receipts(&path.to_string_lossy(), &bytes, is_only_roster)? {
                self.ignored.push(path);
            }
        }
        Ok(())
    }

    fn add(&mut self, lab: &str, mut download: Download) {
        self.ignored.append(&mut download.ignored);
        if !download.uploads.is_empty() {
            self.by_lab.entry(lab.to_owned()).or_default().push(download);
        }
    }

    /// Adds a folder that is named after a lab. It may contain a platform's downloads beside single submissions.
    fn add_lab_folder(&mut self, lab: &str, folder: Download, roster: &Roster) {
        let mut uploads = Vec::new();
        for entry in oldest_first(folder.uploads) {
            if !belongs_to_student(&entry, roster)
                && let Ok(download) = Download::of_any_lab(&entry.path)
                && is_from_platform(&download)
            {
                self.add(lab, download);
            } else {
                uploads.push(entry);
            }
        }
        self.add(lab, Download { uploads, ignored: folder.ignored });
    }

    /// Adds a download to the lab that most of its submissions are for. Returns the submissions for other labs, of
    /// students who have uploaded several. Uploads that have only other labs are added to `misplaced`, with those labs.
    fn add_class(
        &mut self,
        entry: &Upload,
        download: Download,
        labs: &[KnownLab],
        misplaced: &mut Vec<Misplaced>,
    ) -> BTreeMap<String, Download> {
        let contents: Vec<BTreeSet<&str>> =
            download.uploads.iter().map(|upload| labs_in(upload, labs, Handouts::Ignore)).collect();
        let votes =
            |lab: &KnownLab| contents.iter().filter(|upload_labs| upload_labs.contains(&*lab.name)).count();
        let most_common = labs.iter().max_by_key(|lab| votes(lab)).filter(|lab| votes(lab) > 0);
        let mut for_other_labs: BTreeMap<String, Download> = BTreeMap::new();
        let Some(KnownLab { name: main_lab, .. }) = most_common else {
            self.add_by_handouts(entry, &download, labs);
            return for_other_labs;
        };
        for (upload, upload_labs) in download.uploads.iter().zip(&contents) {
            if !upload_labs.contains(main_lab.as_str()) {
                for lab in upload_labs {
                    misplaced.push(Misplaced { lab: (*lab).to_owned(), path: upload.path.clone() });
                }
            }
            // On a platform, a single submission for another lab is more likely the wrong file.
            let is_deliberate = upload_labs.len() > 1 || upload.source.platform.is_none();
            for lab in upload_labs.iter().filter(|lab| is_deliberate && **lab != main_lab.as_str()) {
                for_other_labs.entry((*lab).to_owned()).or_default().uploads.push(upload.clone());
            }
        }
        self.add(main_lab, download);
        for_other_labs
    }

    /// Adds a download without recognizable work to each lab whose handout it contains, since the students may have
    /// edited those files.
    fn add_by_handouts(&mut self, entry: &Upload, download: &Download, labs: &[KnownLab]) {
        let handed_out: BTreeSet<&str> =
            download.uploads.iter().flat_map(|upload| labs_in(upload, labs, Handouts::Count)).collect();
        for lab in &handed_out {
            self.add(lab, Download { uploads: download.uploads.clone(), ignored: Vec::new() });
        }
        if handed_out.is_empty() {
            self.skip(entry);
        }
    }

    /// Adds the students' own folders as the newest download of each lab that they contain.
    fn add_students(&mut self, students: Vec<Upload>, labs: &[KnownLab]) {
        let mut by_lab: BTreeMap<&str, Download> = BTreeMap::new();
        for upload in students {
            let upload_labs = labs_in(&upload, labs, Handouts::Count);
            for lab in &upload_labs {
                by_lab.entry(*lab).or_default().uploads.push(upload.clone());
            }
            if upload_labs.is_empty() {
                self.skip(&upload);
            }
        }
        for (lab, download) in by_lab {
            self.add(lab, download);
        }
    }

    /// Warns about the uploads that are not graded for the lab that they contain.
    fn report_misplaced(&mut self, misplaced: &[Misplaced]) {
        let mut graded = BTreeSet::new();
        for (lab, downloads) in &self.by_lab {
            let uploads = downloads.iter().flat_map(|download| &download.uploads);
            graded.extend(uploads.map(|upload| (lab, &upload.path)));
        }
        for Misplaced { lab, path } in misplaced {
            if !graded.contains(&(lab, path)) {
                let path = readable(path.as_os_str());
                self.warnings.push(text!("{lab}: {path} was skipped because it is in the download of another lab; to grade it, move it into a folder named {lab}"));
            }
        }
    }

    fn skip(&mut self, entry: &Upload) {
        let name = entry.file_name();
        self.warnings.push(text!("{name} was skipped because no submission for a lab of this course was found in it; to see why, move it into a folder named after its lab"));
    }
}

/// Sorts `submissions.zip` before `submissions (2).zip`, and that before `submissions (10).zip`.
fn oldest_first(mut entries: Vec<Upload>) -> Vec<Upload> {
    entries.sort_by_cached_key(|entry| (entry.source.name.clone(), entry.file_name().len()));
    entries
}

fn belongs_to_student(entry: &Upload, roster: &Roster) -> bool {
    entry.source.platform.is_some()
        || roster.by_id(&entry.source.name).is_some()
        || roster.team(&entry.source.name).is_some()
        || (entry.path.join(".git").exists() && roster.find_label(&entry.source.name).index().is_some())
}

fn is_from_platform(download: &Download) -> bool {
    download.uploads.iter().any(|upload| upload.source.platform.is_some() || upload.is_anonymous)
}

/// Guesses whether an entry is the work of one student or the download of a class.
fn classify(entry: &Upload, labs: &[KnownLab], roster: &Roster) -> Content {
    if belongs_to_student(entry, roster) {
        return Content::OneStudent;
    }
    // An entry that cannot be listed is a single file, or is reported when it is read as a submission.
    let Ok(download) = Download::of_any_lab(&entry.path) else { return Content::OneStudent };
    // `labkit submit` writes `submission.yaml`, by default in a folder named after the lab.
    let is_own_work = |upload: &Upload| {
        let name = &upload.source.name;
        name.eq_ignore_ascii_case("submission")
            || name == "course"
            || labs
                .iter()
                .any(|lab| lab.name == *name || lab.programs.iter().any(|file| student_of_file(file) == name))
    };
    let with_submissions = download
        .uploads
        .iter()
        .filter(|upload| !upload.survey().is_empty() || !labs_in(upload, labs, Handouts::Ignore).is_empty());
    if is_from_platform(&download) {
        Content::Class(download)
    } else if download.uploads.iter().any(is_own_work)
        || roster.find_label(&entry.source.name).index().is_some()
    {
        Content::OneStudent
    } else if with_submissions.take(CLASS_SIZE_MIN).count() == CLASS_SIZE_MIN {
        Content::Class(download)
    } else {
        Content::Ambiguous(download)
    }
}

/// Returns the labs that a student's submissions name. For a damaged file, the name of its folder decides. A source
/// file is for the labs that have a program of its name, and a manifest for the lab that its folder is named after.
fn labs_in<'a>(upload: &Upload, labs: &'a [KnownLab], handouts: Handouts) -> BTreeSet<&'a str> {
    let find = |name: &str| labs.iter().find(|lab| lab.name == name).map(|lab| lab.name.as_str());
    let counts = |outline: &Outline| handouts == Handouts::Count || !outline.is_handed_out;
    let outlines = upload.survey().into_iter().filter(counts);
    let named = outlines
        .filter_map(|outline| outline.lab.as_deref().and_then(find).or_else(|| find(&outline.folder)));
    let programs = files_at(&upload.path, &upload.beside, labs.iter().flat_map(|lab| &lab.programs));
    let with_source = labs.iter().filter(|lab| lab.programs.iter().any(|name| programs.contains(&name)));
    let with_manifests =
        labs_with_manifests(&upload.path, &upload.beside, labs.iter().map(|lab| lab.name.as_str()));
    named.chain(with_source.map(|lab| lab.name.as_str())).chain(with_manifests).collect()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    /// Checks where the files go. `PATH=LAB` is a submission for that lab; the result lists `LAB:STUDENT`.
    #[track_caller]
    fn check(files: &[&str], expected: &[&str]) -> CourseDownloads {
        let dir = tempfile::tempdir().unwrap();
        for (name, lab) in files.iter().map(|file| file.split_once('=').unwrap()) {
            fs::create_dir_all(dir.path().join(name).parent().unwrap()).unwrap();
            fs::write(dir.path().join(name), format!("kind: Submission\nlab: {lab}\n")).unwrap();
        }
        let lab = |(name, number): (&str, &str)| KnownLab {
            name: name.to_owned(),
            number: number.to_owned(),
            points_max: 1,
            programs: vec![format!("{name}-controller.js")],
        };
        let labs = [("dns", "1.1"), ("web", "1.2")].map(lab);
        let course = CourseDownloads::open(dir.path(), &labs, &Roster::default()).unwrap();
        let found = course.by_lab.iter().flat_map(|(lab, downloads)| {
            let uploads = downloads.iter().flat_map(|download| &download.uploads);
            uploads.map(move |upload| format!("{lab}:{}", upload.source.name))
        });
        assert_eq!(found.collect::<Vec<_>>(), expected);
        course
    }

    #[test]
    fn a_download_belongs_to_the_lab_of_its_name_or_of_most_submissions() {
        check(
            &["1.1/kim/submission.yaml=web", "web/x/lee_703_1_a.yaml=web", "web/kim.yaml=web"],
            &["dns:kim", "web:lee", "web:kim"],
        );
        let canvas = [
            "a/kim_701_1_a.yaml=web",
            "a/lee_702_2_a.yaml=web",
            "a/ko_703_3_a.yaml=dns",
            "late/han/submission.yaml=web",
        ];
        check(&canvas, &["web:kim", "web:ko", "web:lee", "web:han"]);
    }

    #[test]
    fn a_submission_in_the_download_of_another_lab_is_graded_or_reported() {
        let files = ["late/han.yaml=web", "late/kim.yaml=dns", "late/lee.yaml=web", "dns/ko.yaml=dns"];
        assert!(check(&files[..3], &["dns:kim", "web:han", "web:kim", "web:lee"]).warnings.is_empty());
        let course = check(&files, &["dns:ko", "web:han", "web:kim", "web:lee"]);
        assert!(course.warnings[0].en.contains("late/kim.yaml was skipped"), "{course:?}");
    }

    #[test]
    fn a_students_folder_belongs_to_every_lab_in_it() {
        let files = [
            "kim/dns/submission.yaml=dns",
            "kim/web/submission.yaml=",
            "ko/homework/submission.yaml=web",
            "lee/submission.yaml=dns",
            "park/submission.yaml=other",
        ];
        let course = check(&files, &["dns:kim", "dns:lee", "web:kim", "web:ko"]);
        assert!(course.warnings[0].en.starts_with("park was skipped"), "{course:?}");
    }

    #[test]
    fn a_source_file_belongs_to_the_lab_that_has_its_program() {
        check(&["a/kim_701_1_web-controller-1.js=", "a/lee_702_2_mine.js="], &["web:kim", "web:lee"]);
        check(&["kim/dns-controller.js=", "kim/web-controller.js="], &["dns:kim", "web:kim"]);
    }

    #[test]
    fn the_times_in_a_second_download_replace_those_in_the_first() {
        let dir = tempfile::tempdir().unwrap();
        let mut roster = Roster::default();
        let header = "github_username,student_repository_name,submission_timestamp";
        for (name, time) in [("grades.csv", "2026-10-05"), ("grades (1).csv", "2026-10-07")] {
            fs::write(dir.path().join(name), format!("{header}\nkim,web-kim,{time}\n")).unwrap();
        }
        CourseDownloads::open(dir.path(), &[], &roster).unwrap().read_receipts(&mut roster).unwrap();
        let mut source = labkit_reports::report::Source::default();
        roster.receipt("web-kim").unwrap().complete(&mut source);
        assert_eq!(source.submitted.as_deref(), Some("2026-10-07"));
    }

    #[test]
    fn earlier_labs_in_an_upload_count_only_if_they_have_no_download() {
        let both = [
            "b/Kim_1_assignsubmission_file/dns/submission.yaml=dns",
            "b/Kim_1_assignsubmission_file/web/submission.yaml=web",
        ];
        check(&both, &["dns:Kim", "web:Kim"]);
        check(
            &[both[0], both[1], "a/Lee_2_assignsubmission_file/submission.yaml=dns"],
            &["dns:Lee", "web:Kim"],
        );
    }
}
