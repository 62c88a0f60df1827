//! Keeps the teams that a lab had when it was due, so that later teams do not change its grades.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::{fs, io};

use jiff::{Timestamp, Zoned};
use labkit_files::{Access, replace};
use labkit_gradebook::Rules;
use labkit_gradebook::result_paths::{TEAMS_IN_RESULTS, file_name};
use labkit_gradebook::stored::read_json;
use labkit_submissions::roster::{Roster, Student};
use serde::{Deserialize, Serialize};

use super::options::RunOptions;
use crate::class_folder::{TEAMS, is_class_folder};

/// The teams of one lab.
pub(super) struct LabTeams {
    /// The roster with these teams.
    pub roster: Roster,
    /// The file and its content, if that has changed.
    to_store: Option<(PathBuf, Stored)>,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Stored {
    is_closed: bool,
    /// By the student's ID, or in a class by the member's key.
    teams: BTreeMap<String, String>,
}

impl LabTeams {
    /// Returns `None` if there are no teams, or nowhere to keep them.
    pub fn read(
        options: &RunOptions,
        lab: &str,
        roster: &Roster,
        rules: &Rules,
        now: Timestamp,
    ) -> io::Result<Option<LabTeams>> {
        let is_class = is_class_folder(&options.submissions);
        let folder = match &options.out {
            _ if is_class => options.submissions.join(TEAMS),
            Some(out) => out.join(TEAMS_IN_RESULTS),
            None => return Ok(None),
        };
        let file = folder.join(format!("{}.json", file_name(lab)));
        let before: Stored = read_json(&file)?.unwrap_or_default();
        // Without a deadline, a class can go on working, whereas downloads are graded when the work is done.
        let due = rules.of(lab).due.as_ref().map(Zoned::timestamp);
        let is_closed = due.map_or(!is_class, |due| due < now);
        // A class server has seen every change of the roster up to the deadline.
        let is_kept = is_closed && (before.is_closed || is_class);
        let mut teams = if is_kept { before.teams.clone() } else { BTreeMap::new() };
        let key_of = |student: &Student| {
            roster.member_keys.get(&student.id).filter(|key| !key.is_empty()).unwrap_or(&student.id).clone()
        };
        for student in roster.students() {
            teams.entry(key_of(student)).or_insert_with(|| student.team.clone());
        }
        if teams.values().all(String::is_empty) && before.teams.is_empty() {
            return Ok(None);
        }
        let roster = roster.with_teams(|student| teams[&key_of(student)].clone());
        let after = Stored { is_closed, teams };
        let may_store = options.shards.is_none() && (options.for_wall || !is_class);
        Ok(Some(LabTeams { roster, to_store: (may_store && after != before).then_some((file, after)) }))
    }

    pub fn store(&self) -> io::Result<()> {
        let Some((file, stored)) = &self.to_store else { return Ok(()) };
        fs::create_dir_all(file.parent().unwrap_or(file))?;
        replace(file, serde_json::to_vec_pretty(stored)?, Access::Private)
    }
}
