//! Follows the file of the grading policy, and changes it for the wall.
//!
//! Invariant: the wall never writes a policy with a mistake, and never writes over one.

use std::fs;
use std::io::ErrorKind;
use std::sync::Arc;

use labkit_grader::Roster;
use labkit_grader::class_folder::{Member, enrolled, shown_path, write_synced};
use labkit_text::{Text, text};

use super::{Room, Subject};
use crate::folder::{Author, Change, Folder};
use crate::policy::{Edit, LenientPolicy, Policy};
use crate::refusal::Refusal;

impl Room {
    /// Puts the policy's file in force. If it cannot be used, falls back on its last good version, and tells the wall.
    pub(crate) fn reload_policy(&self) {
        let _editing = self.editing_policy.lock();
        let Err(problem) = self.adopt_policy_file() else {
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
        decide: impl FnOnce(&Policy) -> Result<Vec<Edit>, Refusal>,
    ) -> Result<(), Refusal> {
        let _editing = self.editing_policy.lock();
        if self.folder.policy().exists() {
            let unusable = |problem| Refusal::conflict(text!("Correct the policy's file first: {problem}"));
            self.adopt_policy_file().map_err(unusable)?;
        }
        let policy = self.policy.lock().clone();
        let edited = policy.edited_source(&decide(&policy)?);
        let new = self.parse_policy(edited.as_bytes()).map_err(Refusal::invalid)?;
        Folder::write_source(&self.folder.policy(), edited.as_bytes())?;
        self.adopt_policy(new)?;
        self.set_problem(Subject::Policy, None);
        Ok(())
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
    fn adopt_policy_file(&self) -> Result<(), Text> {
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
        let policy = self.parse_policy(&bytes)?;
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
            write_synced(&kept, policy.source().as_bytes())?;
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
