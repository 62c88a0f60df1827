//! Keeps the members of the class in step with its roster.

use labkit_grader::class_folder::{describe_problems, follow_roster, read_roster};
use labkit_submissions::roster::Roster;
use labkit_text::text;

use super::{Room, Subject};
use crate::folder::{Author, Change};
use crate::protocol::RosterEffect;
use crate::refusal::Refusal;
use crate::roster::{describe_change, effect};

/// Maximum number of students that a warning names.
const NAMED_MAX: usize = 10;

impl Room {
    /// Reads the roster again, and updates the members. A roster with a mistake changes nothing.
    pub(crate) fn reload_roster(&self) {
        let followed = match read_roster(self.folder.path()) {
            Ok(roster) if roster.students().is_empty() => Ok(()),
            Ok(roster) => self.follow(&roster, &Author::File).map(drop).map_err(|refusal| refusal.message),
            Err(problems) => Err(describe_problems(&problems)),
        };
        let problem =
            |problems| text!("the roster cannot be used, so the students stay as they were: {problems}");
        self.set_problem(Subject::Roster, followed.err().map(problem));
    }

    /// Adds, changes and drops members so that they match a roster. A workshop thereby becomes a class.
    pub(crate) fn follow(&self, roster: &Roster, by: &Author) -> Result<RosterEffect, Refusal> {
        if self.settings().workshop_token.is_some() {
            self.change_settings(|settings| {
                settings.workshop_token = None;
                settings.workshop_code = None;
                Ok(())
            })?;
        }
        let _lock = self.folder.lock_members()?;
        let before = self.folder.members()?;
        let mut after = follow_roster(before.all.clone(), roster).members;
        let effect = effect(&before.all, &after);
        for (index, member) in after.iter_mut().enumerate() {
            let earlier = before.all.get(index);
            if earlier != Some(member) {
                self.folder.store_member(member)?;
            }
            if let Some(what) = earlier.and_then(|earlier| describe_change(earlier, member)) {
                self.record(Change::new(by, what).of_student(member.key()));
            }
        }
        self.folder.write_links()?;
        self.move_overrides(before.all.iter().zip(&after));
        let count = effect.added.len();
        if count > 0 {
            self.record(Change::new(by, text!("added {count} student" | "added {count} students")));
        }
        // Following the roster has rewritten the files that were recovered.
        for damage in before.damage {
            self.host.warn(damage.clone());
            self.record(Change::new(by, damage));
        }
        self.warn_about_dropped(&effect.left);
        Ok(effect)
    }

    fn warn_about_dropped(&self, students: &[String]) {
        if students.is_empty() {
            return;
        }
        let mut names = students[..students.len().min(NAMED_MAX)].join(", ");
        if students.len() > NAMED_MAX {
            names += ", …";
        }
        self.host.warn(text!(
            "no longer on the roster: {names}. Their work is kept, but they get no exams, and are not in the files to import"
        ));
    }
}
