//! Decides whose submission each upload is, and which upload counts if a student has several.
//!
//! - [`owner`]: finds the student of an upload on the roster. [`teams`]: gives a team's upload to its members.
//! - [`rivals`]: a student's uploads of unknown order.
//!
//! Invariant: an upload without a certain owner is graded under its own name, with a warning.

mod owner;
mod rivals;
mod teams;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use jiff::Zoned;
use labkit_course::variants::student_seed;
use labkit_gradebook::{Rules, TeamTimes};
use labkit_reports::report::{GradedSubmission, Guess, Platform, Question, Source, Stake};
use labkit_submissions::guesses;
use labkit_submissions::names::student_of_file;
use labkit_submissions::printable::readable;
use labkit_submissions::roster::{Roster, Student};
use labkit_submissions::time::WrittenTime;
use labkit_submissions::upload::Form;
use labkit_text::{Language, Text, text};

use crate::download::{Download, Upload};
use crate::terms::Terms;
use crate::variants::Assignment;
use owner::{Evidence, Owner};
pub(crate) use rivals::Rivals;

#[derive(Debug, Clone, PartialEq)]
pub struct StudentSubmission {
    /// The student's id on the roster, else the name in the download. It is printable, and unique in the class.
    pub student: String,
    pub(crate) is_on_roster: bool,
    pub(crate) source: Option<Source>,
    /// A folder or a file, possibly within a ZIP file: `class.zip/kim`.
    pub(crate) folder: PathBuf,
    /// The student's other files beside `folder`.
    pub(crate) beside: Vec<OsString>,
    /// The ids that the student may have passed to `labkit start`. The first one is the default for the variants.
    pub(crate) aliases: Vec<String>,
    /// The seed of the first alias.
    pub(crate) seed: u64,
    /// The ids of everybody in the class.
    pub(crate) class_ids: Arc<BTreeSet<String>>,
    /// Whether the policy requires the variants of the student's own id.
    pub needs_assigned_variants: bool,
    /// Notes for the report.
    pub(crate) notes: Vec<String>,
    /// Whether `folder` is the copy that an earlier run has kept.
    pub(crate) is_kept: bool,
    /// The folders of the student or the team, if the work is in the folder of a class.
    pub(crate) class_folders: Vec<PathBuf>,
    pub(crate) terms: Terms,
    pub(crate) separate_upload: Option<Box<SeparateUpload>>,
    pub(crate) rivals: Option<Rivals>,
    /// For a kept copy: the question about its rivals, which have no copies.
    pub(crate) kept_question: Option<Question>,
    /// The guess about the student's name. For a kept copy: all guesses of the run that has read the upload.
    pub(crate) guesses: Vec<Guess>,
    pub(crate) form: Form,
}

/// A file that competes with the student's work in the folder of a class.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct SeparateUpload {
    pub submission: StudentSubmission,
    /// The share of its points that it keeps after the late penalty.
    pub share: f64,
    pub work_digest: String,
}

impl StudentSubmission {
    pub(crate) fn is_of_class(&self) -> bool {
        self.source.as_ref().is_some_and(Source::is_of_class)
    }

    pub(crate) fn team(&self) -> Option<&str> {
        self.source.as_ref()?.group.as_deref()
    }

    /// Returns the source for a stored grade of this submission. In a class, the time is that of the version that counts.
    pub(crate) fn source_for(&self, stored: &GradedSubmission) -> Option<Source> {
        let mut source = self.source.clone()?;
        if source.is_of_class()
            && let Some(stored) = &stored.source
        {
            source.copy_time_from(stored);
        }
        Some(source)
    }

    /// Returns this submission with the files and the source of one of its rivals.
    pub(crate) fn with_files_of(&self, rival: &StudentSubmission) -> StudentSubmission {
        let StudentSubmission { source, folder, beside, .. } = rival.clone();
        let terms = Terms { alternative: rival.terms.alternative, ..self.terms.clone() };
        StudentSubmission { source, folder, beside, terms, ..self.clone() }
    }

    /// Tells a submission from its rivals.
    pub(crate) fn files(&self) -> (&Path, Option<usize>) {
        (&self.folder, self.terms.alternative)
    }

    pub(crate) fn assignment(&self) -> Assignment {
        Assignment {
            aliases: self.aliases.clone(),
            class_ids: Arc::clone(&self.class_ids),
            is_required: self.needs_assigned_variants,
        }
    }
}

/// Adds ids to those that the submissions of a class know as their classmates'.
pub(crate) fn add_class_ids(submissions: &mut [StudentSubmission], ids: impl Iterator<Item = String>) {
    let known = submissions.first().into_iter().flat_map(|first| first.class_ids.iter().cloned());
    let all: Arc<BTreeSet<String>> = Arc::new(known.chain(ids).collect());
    for submitted in submissions {
        submitted.class_ids = all.clone();
    }
}

/// Copies the policy's times and penalty into the terms of the work from the folder of a class.
pub(crate) fn set_times(submissions: &mut [StudentSubmission], rules: &Rules, lab: &str) {
    let members = submissions
        .iter()
        .filter_map(|submitted| Some((submitted.team()?, rules.times(lab, &submitted.student))));
    let team_times = TeamTimes::new(members);
    for submitted in submissions.iter_mut().filter(|submitted| submitted.is_of_class()) {
        let times = team_times.with_partners(rules.times(lab, &submitted.student), submitted.team());
        submitted.terms.extension = times.extension;
        submitted.terms.submitted = times.submitted;
        submitted.terms.due = rules.of(lab).due.as_ref().map(Zoned::timestamp);
        submitted.terms.late = rules.of(lab).late.unwrap_or(rules.late);
    }
}

/// The submissions for one lab.
#[derive(Debug)]
pub struct Class {
    /// Sorted by student.
    pub submissions: Vec<StudentSubmission>,
    /// Uploads that cannot be matched to the roster, and the reasons.
    pub warnings: Vec<Text>,
}

/// An upload with its presumed student. It may still lose against another upload.
#[derive(Debug)]
struct Candidate {
    upload: Upload,
    /// Later downloads have higher indexes.
    download_index: usize,
    owner: Owner,
    notes: Vec<Text>,
    /// The other uploads that may be later than this one.
    rivals: Vec<Upload>,
}

/// Orders the uploads of a student from the oldest to the newest. The fields are compared in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Recency {
    bypassed_platform: bool,
    sequence: u64,
    download_index: usize,
}

impl Candidate {
    fn recency(&self) -> Recency {
        Recency {
            bypassed_platform: self.upload.source.platform.is_none(),
            sequence: self.upload.sequence,
            download_index: self.download_index,
        }
    }

    /// Whether it is certain that this upload replaces one that sorts before it. Names do not tell, unless a browser has
    /// numbered the downloads.
    fn follows(&self, older: &Candidate) -> bool {
        let (new, old) = (&self.upload, &older.upload);
        let is_timed = |upload: &Upload| upload.source.submitted.as_deref().and_then(WrittenTime::parse);
        let is_later = is_timed(new).zip(is_timed(old)).is_some_and(|(new, old)| new.order() > old.order());
        let is_downloaded_again =
            folder_name(new) != folder_name(old) && download_name(new) == download_name(old);
        new.source.is_of_class()
            || new.source.platform.is_none() != old.source.platform.is_none()
            || new.sequence > old.sequence
            || is_later
            || is_downloaded_again
    }

    /// Returns the digest of each submission for a lab in the upload.
    fn work_digests(&self, lab: &str) -> Vec<u64> {
        let outlines = self.upload.survey().into_iter();
        outlines.filter(|outline| outline.is_work_for(lab)).map(|outline| outline.digest).collect()
    }

    fn has_work_for(&self, lab: &str) -> bool {
        !self.work_digests(lab).is_empty()
    }

    fn has_handout(&self) -> bool {
        self.upload.survey().iter().any(|outline| outline.is_handed_out)
    }
}

/// Names an upload with its folder, for a message.
fn location(upload: &Upload) -> String {
    format!("{}/{}", folder_name(upload), upload.file_name())
}

fn folder_name(upload: &Upload) -> String {
    readable(upload.path.parent().and_then(Path::file_name).unwrap_or_default())
}

/// Returns the name of an upload's download, without the number that a browser adds.
fn download_name(upload: &Upload) -> String {
    // `student_of_file` removes an extension, which an unpacked download lacks.
    student_of_file(&format!("{}.", folder_name(upload).trim_end_matches(".zip"))).to_owned()
}

impl Class {
    /// Merges downloads, which are ordered from the oldest to the newest.
    pub fn new(
        lab: &str,
        downloads: Vec<Download>,
        roster: &Roster,
        rules: &Rules,
        language: Language,
    ) -> Class {
        let mut undisputed = Vec::new();
        for group in by_student(find_owners(downloads, roster, rules)) {
            undisputed.extend(without_conflicts(group, roster));
        }
        // A conflict takes the student away from an upload, so the groups may have changed.
        let mut candidates: Vec<Candidate> =
            by_student(undisputed).flat_map(|group| latest(group, lab)).collect();
        if rules.has_teams(lab) {
            candidates = teams::share(candidates, roster);
        }
        let mut class = Class { submissions: Vec::new(), warnings: Vec::new() };
        let names = unique_names(&candidates, roster);
        for (candidate, student) in candidates.into_iter().zip(names) {
            class.warnings.extend(teams::unknown_group(lab, &candidate, roster));
            class.add(lab, candidate, student, roster, language);
        }
        for submitted in &mut class.submissions {
            submitted.needs_assigned_variants = rules.requires_assigned_variants(lab);
        }
        class.submissions.sort_by(|a, b| a.student.cmp(&b.student));
        let owners: Vec<String> =
            class.submissions.iter().flat_map(|submitted| submitted.aliases.clone()).collect();
        add_class_ids(
            &mut class.submissions,
            roster.students().iter().flat_map(Student::aliases).chain(owners),
        );
        class
    }

    /// Turns a candidate into the submission that is graded under the name `student`, and warns if its owner is
    /// unknown.
    fn add(&mut self, lab: &str, candidate: Candidate, student: String, roster: &Roster, language: Language) {
        let Candidate { upload, owner, mut notes, rivals, .. } = candidate;
        let listed = owner.index().map(|index| &roster.students()[index]);
        match &owner {
            Owner::Unknown(_) if teams::is_in_any_worksheet(&upload, roster) => {
                let label = owner::label(&upload);
                self.warnings.push(text!("{lab}: {label} is a team, but no worksheet names its members for this assignment; add the assignment's worksheet, and keep the names that Moodle gave the files"));
            }
            Owner::Unknown(why) if !roster.students().is_empty() => {
                let label = owner::label(&upload);
                self.warnings.push(text!("{lab}: {label} {why}, so the submission is graded as {student}; to assign it, add `owners: {{\"{label}\": ID}}` to the policy"));
            }
            Owner::Known(_, Evidence::Claim) => notes.push(text!(
                "the download does not identify the student, so the id in the submission was used"
            )),
            Owner::Unknown(_) | Owner::Known(..) => {}
        }
        let name = &upload.source.name;
        if listed.is_none() && student != *name {
            notes.push(text!(
                "several students are named {name}; each is graded with the variants assigned to that name"
            ));
        }
        let stake = if listed.is_some() { Stake::Nothing } else { Stake::Student };
        let guess = guesses::of_student_name(&upload.path, name).map(|notice| Guess { notice, stake });
        let aliases = aliases(&upload, listed, roster);
        let mut terms = Terms::default();
        if upload.source.is_of_class() {
            terms.exam_end = upload.source.due.as_ref().and_then(|end| end.parse().ok());
        }
        terms.sittings.clone_from(&upload.sittings);
        // A source that has only the name adds nothing to a report.
        let plain = Source { name: student.clone(), ..Source::default() };
        let source_of = |upload: &Upload| Some(upload.source.clone()).filter(|source| *source != plain);
        let mut submitted = StudentSubmission {
            student,
            is_on_roster: listed.is_some(),
            source: source_of(&upload),
            folder: upload.path.clone(),
            beside: upload.beside.clone(),
            seed: student_seed(lab, &aliases[0]),
            aliases,
            class_ids: Arc::default(),
            needs_assigned_variants: false,
            is_kept: false,
            class_folders: upload.class_folders.clone(),
            terms,
            separate_upload: None,
            rivals: None,
            kept_question: None,
            guesses: Vec::from_iter(guess),
            form: Form::Any,
            notes: notes.iter().map(|note| note.for_language(language).to_owned()).collect(),
        };
        let mut all = Vec::new();
        for upload in [&upload].into_iter().chain(&rivals) {
            let mut rival = StudentSubmission { source: source_of(upload), ..submitted.clone() };
            rival.folder.clone_from(&upload.path);
            rival.beside.clone_from(&upload.beside);
            all.extend(rivals::alternatives(lab, location(upload), rival));
        }
        submitted = submitted.with_files_of(&all[0].1);
        submitted.rivals = Rivals::of(lab, all);
        submitted.terms.rivals = submitted.rivals.as_ref().map(|rivals| rivals.question_id.clone());
        self.submissions.push(submitted);
    }
}

/// Returns a candidate for each upload and each of its likely owners.
fn find_owners(downloads: Vec<Download>, roster: &Roster, rules: &Rules) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    for (download_index, download) in downloads.into_iter().enumerate() {
        for upload in download.uploads {
            for (mut upload, owner) in with_owners(upload, roster, rules) {
                if let Some(receipt) = roster.receipt_of(&upload.source) {
                    receipt.complete(&mut upload.source);
                }
                candidates.push(Candidate {
                    upload,
                    download_index,
                    owner,
                    notes: Vec::new(),
                    rivals: Vec::new(),
                });
            }
        }
    }
    candidates
}

/// Returns the ids that the work may have been done with. The first one selects the variants of a handwritten
/// submission, so it must be the same for a whole team.
fn aliases(upload: &Upload, listed: Option<&Student>, roster: &Roster) -> Vec<String> {
    let mut aliases = Vec::new();
    if let Some(student) = listed
        && !upload.submitters.contains(student)
    {
        aliases.extend(student.aliases());
    }
    aliases.extend(upload.submitters.iter().flat_map(Student::aliases));
    if upload.submitters.len() > 1 {
        for index in upload.submitters.iter().filter_map(|member| roster.find(member).index()) {
            aliases.extend(roster.students()[index].aliases());
        }
    }
    if aliases.is_empty() {
        aliases.push(upload.source.name.clone());
    }
    aliases
}

/// Finds the student of an upload, or the members of its team.
fn with_owners(mut upload: Upload, roster: &Roster, rules: &Rules) -> Vec<(Upload, Owner)> {
    if let Some(members) = teams::of_named_team(&upload, roster) {
        return members;
    }
    if let Some(member) = teams::of_member(&upload, roster) {
        return vec![member];
    }
    if teams::is_in_any_worksheet(&upload, roster) {
        upload.source.number = None;
        upload.is_anonymous = false;
    }
    let owner = owner::find(&upload, roster, &rules.owners);
    vec![(upload, owner)]
}

/// What the uploads of one student have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum StudentKey {
    RosterIndex(usize),
    Label(String),
}

/// Groups uploads by their student on the roster, else by their name and number.
fn by_student(candidates: Vec<Candidate>) -> impl Iterator<Item = Vec<Candidate>> {
    let mut groups: BTreeMap<StudentKey, Vec<Candidate>> = BTreeMap::new();
    for candidate in candidates {
        let student = match candidate.owner.index() {
            Some(index) => StudentKey::RosterIndex(index),
            None => StudentKey::Label(owner::label(&candidate.upload)),
        };
        groups.entry(student).or_default().push(candidate);
    }
    groups.into_values()
}

/// Takes the student away from uploads that cannot all be that student's. The strongest evidence wins.
fn without_conflicts(mut group: Vec<Candidate>, roster: &Roster) -> Vec<Candidate> {
    let conflicts: Vec<Option<Text>> =
        (0..group.len()).map(|index| conflict(&group, index, roster)).collect();
    for (candidate, conflict) in group.iter_mut().zip(conflicts) {
        if let Some(conflict) = conflict {
            candidate.owner = Owner::Unknown(conflict);
        }
    }
    group
}

/// Describes the first other upload that has an equal or a better claim to the student of `group[index]`.
fn conflict(group: &[Candidate], index: usize, roster: &Roster) -> Option<Text> {
    let candidate = &group[index];
    let Owner::Known(student, evidence) = candidate.owner else { return None };
    for (other_index, other) in group.iter().enumerate() {
        let is_other_person = owner::label(&other.upload) != owner::label(&candidate.upload);
        // Brightspace lists every attempt.
        let is_attempt = candidate.upload.source.platform == Some(Platform::Brightspace) && !is_other_person;
        let competes = (other.download_index == candidate.download_index && !is_attempt)
            || (evidence == Evidence::Claim && is_other_person);
        let is_as_certain =
            matches!(other.owner, Owner::Known(_, other_evidence) if other_evidence >= evidence);
        if other_index != index && competes && is_as_certain {
            let id = &roster.students()[student].id;
            let other = other.upload.file_name();
            return Some(text!("matches {id}, but so does {other}"));
        }
    }
    None
}

/// Keeps a student's latest upload. A file that did not come through a platform is the latest. A handout without work for
/// the lab replaces nothing. Uploads that may be later become its rivals.
fn latest(mut group: Vec<Candidate>, lab: &str) -> Vec<Candidate> {
    if group.len() == 1 {
        return group;
    }
    if group.iter().any(|candidate| candidate.has_work_for(lab)) {
        group.retain(|candidate| candidate.has_work_for(lab) || !candidate.has_handout());
    }
    let newest = group.iter().map(Candidate::recency).max();
    let (mut kept, older): (Vec<_>, Vec<_>) =
        group.into_iter().partition(|candidate| Some(candidate.recency()) == newest);
    for candidate in &mut kept {
        let new = location(&candidate.upload);
        for replaced in &older {
            if !candidate.follows(replaced) {
                candidate.rivals.push(replaced.upload.clone());
            } else if replaced.work_digests(lab) != candidate.work_digests(lab) {
                let old = location(&replaced.upload);
                candidate.notes.push(text!("{new} was graded instead of the earlier submission {old}"));
            }
        }
    }
    kept
}

/// Returns the name under which each upload is graded. If students have the same name, a number or the file name is
/// added.
fn unique_names(candidates: &[Candidate], roster: &Roster) -> Vec<String> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for candidate in candidates.iter().filter(|candidate| candidate.owner.index().is_none()) {
        *counts.entry(&candidate.upload.source.name).or_default() += 1;
    }
    let is_unique = |name: &str| counts[name] == 1 && roster.by_id(name).is_none();
    let mut taken: BTreeSet<String> =
        counts.keys().filter(|name| is_unique(name)).map(|name| (*name).to_owned()).collect();
    let mut names = Vec::new();
    for Candidate { upload, owner, .. } in candidates {
        let name = match owner.index() {
            Some(index) => roster.students()[index].id.clone(),
            None if is_unique(&upload.source.name) => upload.source.name.clone(),
            None => numbered_name(upload, &taken),
        };
        if owner.index().is_none() {
            taken.insert(name.clone());
        }
        names.push(name);
    }
    names
}

/// Returns `Kim (70311)`, or `Kim (70311, 2)` and so on if that is taken.
fn numbered_name(upload: &Upload, taken: &BTreeSet<String>) -> String {
    let name = &upload.source.name;
    let number = upload.source.number.clone().unwrap_or_else(|| upload.file_name());
    let mut numbered = format!("{name} ({number})");
    let mut count = 1;
    while taken.contains(&numbered) {
        count += 1;
        numbered = format!("{name} ({number}, {count})");
    }
    numbered
}
