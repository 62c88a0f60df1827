//! Gives a team's submission to each of its members.

use std::collections::BTreeMap;

use labkit_reports::report::Platform;
use labkit_submission_files::names::student_of_file;
use labkit_submission_files::printable::readable;
use labkit_submission_files::time::WrittenTime;
use labkit_text::{Text, text};

use super::Candidate;
use super::owner::{self, Evidence, Owner};
use crate::download::Upload;
use crate::roster::{Roster, Worksheet, contains_name};

/// A student's index on the roster, with the participant number in Moodle.
type Member = (usize, Option<String>);

/// Returns a copy of an upload for each member, if the upload has the name of a team.
pub(super) fn of_named_team(upload: &Upload, roster: &Roster) -> Option<Vec<(Upload, Owner)>> {
    let name = &upload.source.name;
    let platform = upload.source.platform;
    let in_worksheet = worksheet(upload, roster).and_then(|worksheet| worksheet.members(name));
    let members: Vec<Member> = match in_worksheet {
        Some(numbers) => {
            let member = |number: &String| Some((roster.receipt(number)?.student?, Some(number.clone())));
            numbers.iter().filter_map(member).collect()
        }
        None if platform == Some(Platform::Gradescope) || roster.by_id(name).is_some() => return None,
        None => roster.team(name, platform.is_some())?.iter().map(|index| (*index, None)).collect(),
    };
    let copy = |member: &Member| {
        (for_member(upload, member, &members, roster), Owner::Known(member.0, Evidence::Name))
    };
    (!members.is_empty()).then(|| members.iter().map(copy).collect())
}

/// Recognizes `TEAM-NAME`. Up to version 4.0, Moodle downloads a team's submission once for each member, under such a name.
pub(super) fn of_member(upload: &Upload, roster: &Roster) -> Option<(Upload, Owner)> {
    let source = Some(&upload.source).filter(|source| source.platform == Some(Platform::Moodle))?;
    source.name.match_indices('-').find_map(|(at, _)| {
        let team = &source.name[..at];
        let name = &source.name[at + 1..];
        let in_worksheet = roster.worksheets.iter().rev().find_map(|worksheet| {
            let numbers = worksheet.members(team)?;
            let own = roster.receipt_of(source)?.student?;
            let members = numbers.iter().filter_map(|number| Some((roster.receipt(number)?.student?, None)));
            numbers.contains(source.number.as_ref()?).then(|| (own, members.collect()))
        });
        let (own, members): (usize, Vec<Member>) = in_worksheet.or_else(|| {
            let members = roster.team(team, true)?;
            let own = roster.find_label(name).index()?;
            members.contains(&own).then(|| (own, members.iter().map(|index| (*index, None)).collect()))
        })?;
        let mut upload = for_member(upload, &(own, source.number.clone()), &members, roster);
        upload.source.group = Some(team.to_owned());
        Some((upload, Owner::Known(own, Evidence::Name)))
    })
}

/// Whether an upload has the name of a team in a worksheet. Its number is then not that of a participant.
pub(super) fn is_in_any_worksheet(upload: &Upload, roster: &Roster) -> bool {
    let has_team = |worksheet: &Worksheet| worksheet.members(&upload.source.name).is_some();
    upload.source.platform == Some(Platform::Moodle) && roster.worksheets.iter().any(has_team)
}

/// Finds the worksheet of a team's upload. Teams submit many assignments, so the names of the download and the worksheet
/// decide: Moodle ends both with the assignment's number.
fn worksheet<'a>(upload: &Upload, roster: &'a Roster) -> Option<&'a Worksheet> {
    let number = |name: &str| {
        student_of_file(&format!("{}.", name.trim_end_matches(".zip").trim_end_matches(".csv")))
            .rsplit_once('-')?
            .1
            .parse::<u64>()
            .ok()
    };
    let own = number(&readable(upload.path.parent()?.file_name()?));
    let all = roster.worksheets.iter().filter(|_| upload.source.platform == Some(Platform::Moodle));
    let with_team: Vec<&Worksheet> =
        all.filter(|worksheet| worksheet.members(&upload.source.name).is_some()).collect();
    match with_team[..] {
        [only] if own.is_none() || number(&only.file_name).is_none() => Some(only),
        _ => with_team.into_iter().rfind(|worksheet| own.is_some() && number(&worksheet.file_name) == own),
    }
}

fn for_member(upload: &Upload, (_, number): &Member, members: &[Member], roster: &Roster) -> Upload {
    let mut own = upload.clone();
    (own.source.group, own.source.number) = (Some(upload.source.name.clone()), number.clone());
    own.submitters = members.iter().map(|(index, _)| roster.students()[*index].clone()).collect();
    own
}

/// Replaces the uploads of each team's members with the latest of them. Their work in the folder of a class is merged.
pub(super) fn share(candidates: Vec<Candidate>, roster: &Roster) -> Vec<Candidate> {
    let mut teams: BTreeMap<Vec<usize>, Vec<Candidate>> = BTreeMap::new();
    let mut shared = Vec::new();
    for candidate in candidates {
        let student = candidate.owner.index().filter(|_| candidate.upload.source.group.is_none());
        match student.and_then(|index| roster.team(&roster.students()[index].team, false)) {
            Some(members) => teams.entry(members.iter().copied().collect()).or_default().push(candidate),
            None => shared.push(candidate),
        }
    }
    for (members, mut uploads) in teams {
        uploads.sort_by_key(|own| {
            let time =
                own.upload.source.submitted.as_deref().and_then(WrittenTime::parse).map(WrittenTime::order);
            (own.upload.source.platform.is_none(), time, own.upload.sequence, own.download)
        });
        let Some(mut latest) = uploads.pop() else { continue };
        for Candidate { upload, .. } in uploads.extract_if(.., |other| other.upload.source.is_of_class()) {
            latest.upload.class_folders.extend(upload.class_folders);
            latest.upload.beside.push(upload.path.into_os_string());
            latest.upload.beside.extend(upload.beside);
        }
        let new = latest.upload.file_name();
        let digests =
            |own: &Candidate| Vec::from_iter(own.upload.survey().iter().map(|outline| outline.digest));
        let replaced: Vec<String> = uploads
            .iter()
            .filter(|old| digests(old) != digests(&latest))
            .map(|old| old.upload.file_name())
            .collect();
        latest
            .notes
            .extend(replaced.iter().map(|old| text!("{new} was graded for the team instead of {old}")));
        let members: Vec<Member> = members.into_iter().map(|index| (index, None)).collect();
        for member in &members {
            let mut upload = for_member(&latest.upload, member, &members, roster);
            upload.source.group = Some(roster.students()[member.0].team.clone());
            if latest.owner.index() == Some(member.0) {
                upload.source.number.clone_from(&latest.upload.source.number);
            }
            let owner = Owner::Known(member.0, Evidence::Name);
            let notes = latest.notes.clone();
            shared.push(Candidate { upload, download: latest.download, owner, notes });
        }
    }
    shared
}

/// Canvas gives a group's upload the id of one member. Without the group on a roster, the others would get nothing.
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
