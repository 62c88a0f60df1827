//! Writes folders that have a person's files, and interrupts that after every step.

use std::fs;
use std::os::unix::fs::{MetadataExt, symlink};
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use super::steps::Step;
use super::{Files, NewFolder, OutputFolder, create_files, is_vacant, read_files, replace_files, tree};
use crate::error::{Conflict, FolderError};

const LIST: &str = ".list";

type Texts = &'static [(&'static str, &'static str)];

/// From the first to the second, files stay, change, go and come, a file becomes a folder, and a folder a file.
const FIRST: Texts =
    &[("same", "1"), ("en/page", "1"), ("en/exam/answers", "1"), ("turns", "1"), ("back/a/b", "1")];
const SECOND: Texts =
    &[("same", "1"), ("en/page", "2"), ("en/new/page", "2"), ("turns/a", "2"), ("back", "2")];
const THIRD: Texts = &[("en/page", "3"), ("100% \n한글", "3")];
const FOREIGN: Texts = &[("CNAME", "mine"), (".git/HEAD", "mine"), ("en/slides/1.pdf", "mine")];

fn files(texts: &[(&str, &str)]) -> Files {
    texts.iter().map(|(name, text)| (PathBuf::from(name), text.as_bytes().to_vec())).collect()
}

fn put(folder: &Path, texts: &[(&str, &str)]) {
    for (name, text) in texts {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
}

/// Returns a folder with the first files and the foreign ones.
fn published() -> (TempDir, OutputFolder) {
    let folder = tempfile::tempdir().unwrap();
    let output = OutputFolder::new(folder.path(), LIST);
    put(folder.path(), FOREIGN);
    output.write(&files(FIRST)).unwrap();
    (folder, output)
}

#[test]
fn the_digest_covers_the_written_files_and_no_others() {
    let (folder, output) = published();
    put(folder.path(), &[("CNAME", "edited")]);
    assert_eq!(output.digest(), Some(OutputFolder::digest_of(&files(FIRST))));
    output.write(&files(SECOND)).unwrap();
    assert_eq!(output.digest(), Some(OutputFolder::digest_of(&files(SECOND))));
    put(folder.path(), &[("same", "edited")]);
    assert_eq!(output.digest(), None);
    fs::remove_file(folder.path().join("same")).unwrap();
    assert_eq!(output.digest(), None);
}

/// Checks that the folder has the list, these files, and no other file or empty folder.
#[track_caller]
fn check_content(folder: &Path, expected: &[Texts]) {
    let mut found = read_files(folder).unwrap();
    assert!(found.remove(Path::new(LIST)).is_some());
    assert_eq!(found, files(&expected.concat()));
    for path in tree::paths_below(folder).unwrap() {
        assert!(path.is_file() || fs::read_dir(&path).unwrap().next().is_some(), "{path:?} is empty");
    }
}

#[track_caller]
fn conflicts(result: Result<(), FolderError>) -> Vec<Conflict> {
    match result {
        Err(FolderError::Conflicts(conflicts)) => conflicts,
        other => panic!("expected conflicts, got {other:?}"),
    }
}

#[test]
fn labkits_files_are_updated_and_foreign_ones_stay() {
    let (folder, output) = published();
    for texts in [SECOND, THIRD, FIRST] {
        output.write(&files(texts)).unwrap();
        check_content(folder.path(), &[texts, FOREIGN]);
    }
}

#[test]
fn an_unchanged_file_is_not_written_again() {
    let (folder, output) = published();
    let inode = || folder.path().join("same").metadata().unwrap().ino();
    let before = inode();
    let second = files(SECOND);
    output.write(&second).unwrap();
    assert_eq!(inode(), before);
    assert!(matches!(output.update(&second).unwrap().steps()[..], [Step::RemoveStaging]));
}

#[test]
fn a_new_folder_equals_one_that_was_updated() {
    let (updated, output) = published();
    output.write(&files(SECOND)).unwrap();
    let home = tempfile::tempdir().unwrap();
    let new = home.path().join("public/site");
    OutputFolder::new(&new, LIST).write(&files(SECOND)).unwrap();
    put(&new, FOREIGN);
    assert_eq!(read_files(&new).unwrap(), read_files(updated.path()).unwrap());
    assert_eq!(fs::read_dir(home.path()).unwrap().count(), 1);
}

#[track_caller]
fn check_refused(edit: &str, conflict: fn(PathBuf) -> Conflict, named: &str) {
    let (folder, output) = published();
    put(folder.path(), &[(edit, "mine")]);
    let before = read_files(folder.path()).unwrap();
    assert_eq!(conflicts(output.write(&files(SECOND))), [conflict(folder.path().join(named))]);
    assert_eq!(read_files(folder.path()).unwrap(), before);
}

#[test]
fn a_file_of_a_person_is_refused_by_name_and_nothing_changes() {
    check_refused("same", Conflict::Changed, "same");
    check_refused("en/page", Conflict::Changed, "en/page");
    check_refused("en/exam/answers", Conflict::Changed, "en/exam/answers");
    check_refused("en/new/page", Conflict::Foreign, "en/new/page");
    check_refused("en/new", Conflict::Foreign, "en/new");
    check_refused("back/a/notes", Conflict::Foreign, "back");
}

#[test]
fn a_file_that_has_the_new_content_is_no_conflict() {
    let (folder, output) = published();
    put(folder.path(), &[("en/page", "2"), ("en/new/page", "2")]);
    output.write(&files(SECOND)).unwrap();
    check_content(folder.path(), &[SECOND, FOREIGN]);
}

#[test]
fn nothing_outside_the_folder_is_changed() {
    let (folder, output) = published();
    let outside = tempfile::tempdir().unwrap();
    fs::rename(folder.path().join("en"), outside.path().join("en")).unwrap();
    symlink(outside.path().join("en"), folder.path().join("en")).unwrap();
    let before = read_files(outside.path()).unwrap();
    assert_eq!(conflicts(output.write(&files(SECOND))), [Conflict::Foreign(folder.path().join("en"))]);
    let list = fs::read_to_string(folder.path().join(LIST)).unwrap();
    let absolute = list.replace("  en/", &format!("  {}/en/", outside.path().display()));
    fs::write(folder.path().join(LIST), list + &absolute).unwrap();
    output.write(&Files::new()).unwrap();
    assert!(output.write(&files(&[("../escaped", "")])).is_err());
    assert_eq!(read_files(outside.path()).unwrap(), before);
}

#[test]
fn after_an_interruption_at_any_step_any_next_run_completes_the_folder() {
    let second = files(SECOND);
    let count = published().1.update(&second).unwrap().steps().len();
    for done in 0..=count {
        for next in [FIRST, SECOND, THIRD] {
            let (folder, output) = published();
            let update = output.update(&second).unwrap();
            for step in &update.steps()[..done] {
                update.execute(step).unwrap();
            }
            output.write(&files(next)).unwrap_or_else(|error| panic!("after {done} steps: {error:?}"));
            check_content(folder.path(), &[next, FOREIGN]);
        }
    }
}

#[test]
fn nothing_changes_until_all_content_is_on_the_disk() {
    let (folder, output) = published();
    let before = read_files(folder.path()).unwrap();
    let second = files(SECOND);
    let update = output.update(&second).unwrap();
    let steps = update.steps();
    let last_write = steps.iter().rposition(|step| matches!(step, Step::Stage { .. })).unwrap();
    for step in &steps[..=last_write] {
        update.execute(step).unwrap();
    }
    update.execute(&Step::RemoveStaging).unwrap();
    assert_eq!(read_files(folder.path()).unwrap(), before);
}

#[test]
fn a_file_that_is_saved_before_any_step_is_kept() {
    let second = files(SECOND);
    let count = published().1.update(&second).unwrap().steps().len();
    for done in 0..count {
        for name in ["en/page", "en/exam/answers", "en/new/page"] {
            let (folder, output) = published();
            let update = output.update(&second).unwrap();
            let steps = update.steps();
            steps[..done].iter().try_for_each(|step| update.execute(step)).unwrap();
            put(folder.path(), &[(name, "mine")]);
            let result = steps[done..].iter().try_for_each(|step| update.execute(step));
            if result.is_err() {
                assert_eq!(conflicts(result)[0].path(), folder.path().join(name));
            }
            assert_eq!(fs::read_to_string(folder.path().join(name)).unwrap(), "mine", "after {done} steps");
        }
    }
}

#[test]
fn a_folder_in_which_people_work_is_written_around_their_changes() {
    let (folder, output) = published();
    const EDITED: Texts = &[("same", "mine"), ("en/page", "mine"), ("en/exam/answers", "mine")];
    put(folder.path(), EDITED);
    for _ in 0..2 {
        let in_the_way = output.write_around_conflicts(&files(SECOND)).unwrap();
        assert_eq!(Vec::from_iter(in_the_way), [folder.path().join("en/page")]);
        check_content(folder.path(), &[SECOND, FOREIGN, EDITED]);
    }
}

#[test]
fn adopted_files_are_replaced_and_removed() {
    let folder = tempfile::tempdir().unwrap();
    put(folder.path(), &[FIRST, FOREIGN].concat());
    let mut output = OutputFolder::new(folder.path(), LIST);
    for (name, content) in &files(FIRST) {
        output.adopt(name, content);
    }
    output.write(&files(SECOND)).unwrap();
    check_content(folder.path(), &[SECOND, FOREIGN]);
}

#[test]
fn processes_that_write_at_once_leave_one_version() {
    let home = tempfile::tempdir().unwrap();
    let folder = home.path().join("site");
    std::thread::scope(|scope| {
        for texts in [FIRST, SECOND, THIRD] {
            let output = OutputFolder::new(&folder, LIST);
            scope.spawn(move || output.write(&files(texts)).unwrap());
        }
    });
    let page = fs::read_to_string(folder.join("en/page")).unwrap();
    let last = [FIRST, SECOND, THIRD][page.parse::<usize>().unwrap() - 1];
    check_content(&folder, &[last]);
}

#[test]
fn create_files_adds_all_files_or_none() {
    let home = tempfile::tempdir().unwrap();
    let folder = home.path().join("right/short");
    assert!(create_files(&folder, &files(&[("a", ""), ("a/b", "")])).is_err());
    assert_eq!(fs::read_dir(home.path()).unwrap().count(), 0);
    create_files(&folder, &files(&[("b", "1")])).unwrap();
    let refused = create_files(&folder, &files(&[("a", "2"), ("b", "2")]));
    assert_eq!(conflicts(refused), [Conflict::Foreign(folder.join("b"))]);
    create_files(&folder, &files(&[("b", "1"), ("c", "3")])).unwrap();
    assert_eq!(read_files(&folder).unwrap(), files(&[("b", "1"), ("c", "3")]));
}

#[test]
fn replace_files_changes_only_what_was_read() {
    let folder = tempfile::tempdir().unwrap();
    put(folder.path(), &[("a", "1"), ("b", "edited"), ("notes", "mine")]);
    let refused = replace_files(folder.path(), &files(&[("a", "1"), ("b", "1")]), &files(&[("a", "2")]));
    assert_eq!(conflicts(refused), [Conflict::Changed(folder.path().join("b"))]);
    replace_files(folder.path(), &files(&[("a", "1"), ("b", "edited")]), &files(&[("a", "1")])).unwrap();
    assert_eq!(read_files(folder.path()).unwrap(), files(&[("a", "1"), ("notes", "mine")]));
}

#[test]
fn a_folder_is_vacant_until_it_has_a_file() {
    let home = tempfile::tempdir().unwrap();
    let folder = home.path().join("course");
    assert!(is_vacant(&folder));
    put(&folder, &[(".labkit-new/0", "")]);
    assert!(is_vacant(&folder));
    put(&folder, &[(".git/HEAD", "")]);
    assert!(!is_vacant(&folder));
}

#[test]
fn a_new_folder_replaces_the_old_one_only_when_it_is_complete() {
    let home = tempfile::tempdir().unwrap();
    let folder = home.path().join("site");
    for texts in [FIRST, SECOND] {
        let before = read_files(&folder).ok();
        let interrupted = NewFolder::beside(&folder).unwrap();
        interrupted.write(&files(THIRD)).unwrap();
        std::mem::forget(interrupted);
        assert_eq!(read_files(&folder).ok(), before);
        let new = NewFolder::beside(&folder).unwrap();
        new.write(&files(texts)).unwrap();
        new.replace().unwrap();
        assert_eq!(read_files(&folder).unwrap(), files(texts));
        assert_eq!(fs::read_dir(home.path()).unwrap().count(), 1);
    }
}
