//! Follows the file of the grading policy, and changes it for the wall.
//!
//! Invariant: the wall never writes a policy with a mistake, and never writes over one or over an edit that it has not read.

use std::fs;
use std::io::ErrorKind;
use std::sync::Arc;

use labkit_files::{Access, EditableFile, Replacement, replace};
use labkit_grader::class_folder::{Member, enrolled, shown_path};
use labkit_submissions::roster::Roster;
use labkit_text::{Text, text};

use super::{Room, Subject};
use crate::folder::{Author, Change, Folder};
use crate::policy::{Edit, LenientPolicy, Policy};
use crate::refusal::Refusal;

/// How often the wall applies a change to a file that is saved again and again at the same moment.
const ATTEMPTS_MAX: usize = 3;

/// What the wall has changed since the policy's file was last saved by somebody else. An editor may still have it without that.
pub(super) struct WallEdits {
    before: String,
    after: String,
}

impl WallEdits {
    /// Whether a version lacks a line that the wall has added, or has one that it has removed.
    fn is_undone_by(&self, saved: &str) -> bool {
        self.before.lines().chain(self.after.lines()).any(|line| {
            let [before, after, saved] = [&self.before, &self.after, saved]
                .map(|text| text.lines().filter(|other| *other == line).count());
            (before < after && saved < after) || (before > after && saved > after)
        })
    }
}

impl Room {
    /// Puts the policy's file in force. If it cannot be used, falls back on its last good version, and tells the wall.
    pub(crate) fn reload_policy(&self) {
        let mut wall_edits = self.editing_policy.lock();
        let Err(problem) = self.adopt_policy_file(&mut wall_edits) else {
            self.set_problem(Subject::Policy, None);
            return;
        };
        if let Ok(bytes) = fs::read(self.folder.good_policy())
            && let Ok(good) = self.parse_leniently(&bytes)
        {
            *self.policy.lock() = Arc::new(good.policy);
        }
        let problem = text!("the policy cannot be used, so its last good version stays in force: {problem}");
        self.set_problem(Subject::Policy, Some(problem));
    }

    /// Applies the edits that `decide` returns for the current policy.
    pub(crate) fn edit_policy(
        &self,
        decide: impl Fn(&Policy) -> Result<Vec<Edit>, Refusal>,
    ) -> Result<(), Refusal> {
        let mut wall_edits = self.editing_policy.lock();
        let mut file = EditableFile::read(&self.folder.policy())?;
        for _ in 0..ATTEMPTS_MAX {
            if let Some(bytes) = file.content() {
                let unusable =
                    |problem| Refusal::conflict(text!("Correct the policy's file first: {problem}"));
                self.adopt_saved_policy(bytes, &mut wall_edits).map_err(unusable)?;
            }
            let policy = self.policy.lock().clone();
            let after = policy.edited_source(&decide(&policy)?);
            let new = self.parse_policy(after.as_bytes()).map_err(Refusal::invalid)?;
            if Folder::write_source(&mut file, after.as_bytes())? == Replacement::ChangedMeanwhile {
                continue;
            }
            let before = wall_edits.take().map_or_else(|| policy.source().to_owned(), |edits| edits.before);
            *wall_edits = Some(WallEdits { before, after });
            self.adopt_policy(new)?;
            self.set_problem(Subject::Policy, None);
            return Ok(());
        }
        Err(Refusal::changed_meanwhile())
    }

    /// Lets the overrides of each member whose ID has changed name the new one, because somebody else may get the old one.
    pub(crate) fn move_overrides<'a>(&self, changes: impl Iterator<Item = (&'a Member, &'a Member)>) {
        let moved: Vec<_> = changes.filter(|(before, after)| before.student.id != after.student.id).collect();
        if !moved.is_empty()
            && self.folder.policy().exists()
            && let Err(refusal) = self.edit_policy(|policy| Ok(policy.with_new_ids(&moved)))
        {
            self.host.warn(text!("the overrides still name the former IDs: {why}", why = refusal.message));
        }
        self.reload_policy();
    }

    /// Reads the policy's file and puts it in force. A class that has never had a policy needs no file.
    fn adopt_policy_file(&self, wall_edits: &mut Option<WallEdits>) -> Result<(), Text> {
        let path = self.folder.policy();
        let bytes = match fs::read(&path) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == ErrorKind::NotFound && !self.folder.good_policy().exists() => {
                return Ok(());
            }
            Err(error) => {
                return Err(text!(
                    "cannot read {name}: {error}",
                    name = shown_path(&path),
                    error = Text::of_io_error(&error)
                ));
            }
        };
        self.adopt_saved_policy(&bytes, wall_edits)
    }

    /// Puts the content of the policy's file in force. If it undoes a change of the wall, the wall's version is kept.
    fn adopt_saved_policy(&self, bytes: &[u8], wall_edits: &mut Option<WallEdits>) -> Result<(), Text> {
        let policy = self.parse_policy(bytes)?;
        if let Some(edits) = wall_edits.as_ref().filter(|edits| edits.is_undone_by(policy.source())) {
            let copy = self.folder.keep_policy(&edits.after).map_err(|error| Text::of_io_error(&error))?;
            let warning = text!(
                "the policy was saved without a change that was made on the wall; the wall's version is kept as {copy}",
                copy = copy.display()
            );
            self.host.warn(warning.clone());
            self.record(Change::new(&Author::File, warning));
        }
        wall_edits.take_if(|edits| edits.after != policy.source());
        let is_new = self.adopt_policy(policy).map_err(|error| Text::of_io_error(&error))?;
        if is_new {
            self.record(Change::new(&Author::File, text!("changed the policy")));
        }
        Ok(())
    }

    /// Puts a policy in force, and stores it as the last good one. Returns whether it differs from the one before.
    fn adopt_policy(&self, policy: Policy) -> std::io::Result<bool> {
        let kept = self.folder.good_policy();
        let is_new = fs::read(&kept).ok().as_deref() != Some(policy.source().as_bytes());
        if is_new {
            replace(&kept, policy.source(), Access::Private)?;
        }
        *self.policy.lock() = Arc::new(policy);
        Ok(is_new)
    }

    fn parse_policy(&self, bytes: &[u8]) -> Result<Policy, Text> {
        self.parse_leniently(bytes)?.without_problems()
    }

    fn parse_leniently(&self, bytes: &[u8]) -> Result<LenientPolicy, Text> {
        let labs: Vec<_> = self.course().labs.iter().map(|lab| lab.known.clone()).collect();
        let mut roster = Roster::default();
        enrolled(self.folder.path(), &mut roster).map_err(|error| Text::of_io_error(&error))?;
        Policy::parse_leniently(&shown_path(&self.folder.policy()), bytes, &labs, &roster)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(saved: &str, expected: bool) {
        let edits = WallEdits { before: "a\nremoved\n".to_owned(), after: "a\nadded\n".to_owned() };
        assert_eq!(edits.is_undone_by(saved), expected);
    }

    #[test]
    fn only_an_editor_without_the_walls_change_undoes_it() {
        check("a\nadded\n", false);
        check("b\r\nadded\r\nc\r\n", false);
        check("b\n", true);
        check("a\nadded\nremoved\n", true);
    }
}
