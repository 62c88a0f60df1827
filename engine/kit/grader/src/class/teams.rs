//! Gives a team's submission to each of its members.

use std::collections::BTreeMap;

use labkit_reports::report::{Platform, Source};
use labkit_submissions::names::student_of_file;
use labkit_submissions::printable::readable;
use labkit_submissions::roster::{Roster, Worksheet, contains_name};
use labkit_submissions::time::WrittenTime;
use labkit_text::{Text, text};

use super::Candidate;
use super::owner::{self, Evidence, Owner};
use crate::download::Upload;

/// A member of a team.
struct Member {
    /// The student's index on the roster.
    index: usize,
    /// The participant number in Moodle.
    number: Option<String>,
}

impl Member {
    fn without_number(index: usize) -> Member {
        Member { index, number: None }
    }

    fn of_participant(number: &str, roster: &Roster) -> Option<Member> {
        let index = roster.receipt(number)?.student?;
        Some(Member { index, number: Some(number.to_owned()) })
    }

    fn owner(&self) -> Owner {
        Owner::Known(self.index, Evidence::Name)
    }
}

/// Returns a copy of an upload for each member, if the upload has the name of a team.
pub(super) fn of_named_team(upload: &Upload, roster: &Roster) -> Option<Vec<(Upload, Owner)>> {
    let name = &upload.source.name;
    let platform = upload.source.platform;
    let in_worksheet = worksheet(upload, roster).and_then(|worksheet| worksheet.members(name));
    let members: Vec<Member> = match in_worksheet {
        Some(numbers) => participants(numbers, roster),
        None if platform == Some(Platform::Gradescope) || roster.by_id(name).is_some() => return None,
        None => {
            let team = if platform.is_some() { roster.team_or_section(name)? } else { roster.team(name)? };
            team.iter().copied().map(Member::without_number).collect()
        }
    };
    if members.is_empty() {
        return None;
    }
    Some(
        members.iter().map(|member| (for_member(upload, member, &members, roster), member.owner())).collect(),
    )
}

fn participants(numbers: &[String], roster: &Roster) -> Vec<Member> {
    numbers.iter().filter_map(|number| Member::of_participant(number, roster)).collect()
}

/// Recognizes `TEAM-NAME`. Up to version 4.0, Moodle downloads a team's submission once for each member, under such a name.
pub(super) fn of_member(upload: &Upload, roster: &Roster) -> Option<(Upload, Owner)> {
    let source = &upload.source;
    if source.platform != Some(Platform::Moodle) {
        return None;
    }
    // Both names can contain hyphens, so each hyphen is tried as the separator.
    for (hyphen, _) in source.name.match_indices('-') {
        let team = &source.name[..hyphen];
        let name = &source.name[hyphen + 1..];
        let found = find_in_worksheets(team, source, roster).or_else(|| find_on_roster(team, name, roster));
        if let Some((index, members)) = found {
            let member = Member { index, number: source.number.clone() };
            let mut copy = for_member(upload, &member, &members, roster);
            copy.source.group = Some(team.to_owned());
            return Some((copy, member.owner()));
        }
    }
    None
}

/// Returns the index of an upload's student and the whole team, from the last worksheet that has the student in the team.
fn find_in_worksheets(team: &str, source: &Source, roster: &Roster) -> Option<(usize, Vec<Member>)> {
    let index = roster.receipt_of(source)?.student?;
    let number = source.number.as_ref()?;
    let mut teams = roster.worksheets.iter().filter_map(|worksheet| worksheet.members(team));
    let numbers = teams.rfind(|numbers| numbers.contains(number))?;
    Some((index, participants(numbers, roster)))
}

/// Like [`find_in_worksheets`], for a team that the roster lists.
fn find_on_roster(team: &str, name: &str, roster: &Roster) -> Option<(usize, Vec<Member>)> {
    let members = roster.team_or_section(team)?;
    let index = roster.find_label(name).index()?;
    if !members.contains(&index) {
        return None;
    }
    Some((index, members.iter().copied().map(Member::without_number).collect()))
}

/// Whether an upload has the name of a team in a worksheet. Its number is then not that of a participant.
pub(super) fn is_in_any_worksheet(upload: &Upload, roster: &Roster) -> bool {
    let has_team = |worksheet: &Worksheet| worksheet.members(&upload.source.name).is_some();
    upload.source.platform == Some(Platform::Moodle) && roster.worksheets.iter().any(has_team)
}

/// Finds the worksheet of a team's upload. Teams submit many assignments, so the names of the download and the worksheet
/// decide: Moodle ends both with the assignment's number.
fn worksheet<'a>(upload: &Upload, roster: &'a Roster) -> Option<&'a Worksheet> {
    if upload.source.platform != Some(Platform::Moodle) {
        return None;
    }
    let download_name = readable(upload.path.parent()?.file_name()?);
    let assignment = assignment_number(&download_name);
    let has_team = |worksheet: &&Worksheet| worksheet.members(&upload.source.name).is_some();
    let with_team: Vec<&Worksheet> = roster.worksheets.iter().filter(has_team).collect();
    if let [only] = with_team[..]
        && (assignment.is_none() || assignment_number(&only.file_name).is_none())
    {
        return Some(only);
    }
    let assignment = assignment?;
    with_team.into_iter().rfind(|worksheet| assignment_number(&worksheet.file_name) == Some(assignment))
}

/// Returns 17 for `K8S-Lab 1-17 (2).zip`.
fn assignment_number(file_name: &str) -> Option<u64> {
    // `student_of_file` removes an extension, which an unpacked download lacks.
    let name = format!("{}.", file_name.trim_end_matches(".zip").trim_end_matches(".csv"));
    let (_, number) = student_of_file(&name).rsplit_once('-')?;
    number.parse().ok()
}

/// Returns the copy of a team's upload that is graded for one member.
fn for_member(upload: &Upload, member: &Member, team: &[Member], roster: &Roster) -> Upload {
    let mut copy = upload.clone();
    copy.source.group = Some(upload.source.name.clone());
    copy.source.number.clone_from(&member.number);
    copy.submitters = team.iter().map(|member| roster.students()[member.index].clone()).collect();
    copy
}

/// Replaces the uploads of each team's members with the latest of them. Their work in the folder of a class is merged.
pub(super) fn share(candidates: Vec<Candidate>, roster: &Roster) -> Vec<Candidate> {
    let mut teams: BTreeMap<Vec<usize>, Vec<Candidate>> = BTreeMap::new();
    let mut shared = Vec::new();
    for candidate in candidates {
        let team = match candidate.owner.index() {
            Some(index) if candidate.upload.source.group.is_none() => {
                roster.team(&roster.students()[index].team)
            }
            _ => None,
        };
        match team {
            Some(members) => teams.entry(members.iter().copied().collect()).or_default().push(candidate),
            None => shared.push(candidate),
        }
    }
    for (members, uploads) in teams {
        let Some(latest) = latest_of_team(uploads) else { continue };
        let members: Vec<Member> = members.into_iter().map(Member::without_number).collect();
        for member in &members {
            let mut upload = for_member(&latest.upload, member, &members, roster);
            upload.source.group = Some(roster.students()[member.index].team.clone());
            if latest.owner.index() == Some(member.index) {
                upload.source.number.clone_from(&latest.upload.source.number);
            }
            let notes = latest.notes.clone();
            let of_team = |rival: &Upload| {
                let source = Source { group: upload.source.group.clone(), ..rival.source.clone() };
                Upload { source: Source { number: upload.source.number.clone(), ..source }, ..rival.clone() }
            };
            let rivals = latest.rivals.iter().map(of_team).collect();
            shared.push(Candidate {
                rivals,
                upload,
                download_index: latest.download_index,
                owner: member.owner(),
                notes,
            });
        }
    }
    shared
}

/// Returns the latest upload, with a note for each different one that it replaces.
fn latest_of_team(mut candidates: Vec<Candidate>) -> Option<Candidate> {
    // A file that did not come through a platform counts as the latest.
    candidates.sort_by_key(|Candidate { upload, download_index, .. }| {
        let time = upload.source.submitted.as_deref().and_then(WrittenTime::parse).map(WrittenTime::order);
        (upload.source.platform.is_none(), time, upload.sequence, *download_index)
    });
    let mut latest = candidates.pop()?;
    for Candidate { upload, .. } in candidates.extract_if(.., |other| other.upload.source.is_of_class()) {
        latest.upload.class_folders.extend(upload.class_folders);
        latest.upload.beside.push(upload.path.into_os_string());
        latest.upload.beside.extend(upload.beside);
    }
    let new = latest.upload.file_name();
    for older in candidates {
        if !latest.follows(&older) {
            latest.rivals.extend(older.rivals.into_iter().chain([older.upload]));
        } else if digests(&older.upload) != digests(&latest.upload) {
            let old = older.upload.file_name();
            latest.notes.push(text!("{new} was graded for the team instead of {old}"));
        }
    }
    Some(latest)
}

fn digests(upload: &Upload) -> Vec<u64> {
    upload.survey().iter().map(|outline| outline.digest).collect()
}

/// Warns about an upload from Canvas that seems to be a group's. Canvas gives it the id of one member, so without
/// the group on a roster the others would get nothing.
pub(super) fn unknown_group(lab: &str, candidate: &Candidate, roster: &Roster) -> Option<Text> {
    let source = &candidate.upload.source;
    let student = &roster.students()[candidate.owner.index()?];
    let has_own_name =
        student.name.split([' ', ',']).any(|word| !word.is_empty() && contains_name(&source.name, word));
    let is_by_number = matches!(candidate.owner, Owner::Known(_, Evidence::Id)) && !student.name.is_empty();
    let label = owner::label(&candidate.upload);
    let id = &student.id;
    (source.platform == Some(Platform::Canvas) && is_by_number && !has_own_name).then(|| {
        text!("{lab}: {label} may be a group's submission, but counts only for {id}; pass Canvas's export of the groups as another --roster")
    })
}
