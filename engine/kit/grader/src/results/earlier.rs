//! Merges the grades of this run with those that earlier runs have stored, so that late submissions and further groups
//! can be graded into the same folder. Grades of another version of the lab or of labkit are graded again, or marked.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use labkit_course::variants::student_seed;
use labkit_gradebook::result_paths::folder_name;
use labkit_gradebook::stored::{read_if_valid, read_json};
use labkit_gradebook::{GradedLab, Rules};
use labkit_reports::report::{ClassReport, Doubt, GradedSubmission, Outcome, Source};
use labkit_submissions::roster::{Roster, Student};
use labkit_submissions::upload::Form;
use labkit_text::text;

use super::{MadeWith, Results, StoredReport, upgrade};
use crate::class::StudentSubmission;
use crate::terms::Terms;

/// The file that says which member of a class had each ID in the last run.
pub(super) const MEMBER_KEYS: &str = "reports/.members";

/// What [`Results::merge`] has done.
#[derive(Debug, Default)]
pub struct Merge {
    /// Number of grades that were kept from earlier runs.
    pub kept: usize,
    /// The old and the new id of submissions that are now graded under another id, for example because of a roster.
    pub renamed: Vec<(String, String)>,
}

impl Results {
    /// Renames students who have a namesake in an earlier run, so that they do not replace each other's reports.
    pub(super) fn separate_namesakes(&self, submissions: &mut [StudentSubmission]) {
        for submitted in submissions.iter_mut().filter(|submitted| !submitted.is_on_roster) {
            let Some(Source { platform, number: Some(number), .. }) = &submitted.source else { continue };
            let stored: Option<StoredReport> = read_if_valid(&self.report_path(&submitted.student, "json"));
            let other = stored.and_then(|stored| stored.graded.source);
            if other.is_some_and(|other| other.platform == *platform && other.number.as_ref() != Some(number))
            {
                submitted.student = format!("{} ({number})", submitted.student);
            }
        }
        submissions.sort_by(|a, b| a.student.cmp(&b.student));
    }

    /// Removes the reports of each ID that another member of the class has got since the last run. The work itself is in
    /// the class, and is graded again under its student's new ID.
    pub fn forget_reassigned_ids(&self, roster: &Roster) -> io::Result<()> {
        let path = self.folder().join(MEMBER_KEYS);
        let keys = &roster.member_keys;
        let before: BTreeMap<String, String> = read_json(&path)?.unwrap_or_default();
        if keys.is_empty() || before == *keys {
            return Ok(());
        }
        for (id, old_key) in &before {
            // A row of the roster has no key until a server has seen it.
            if !old_key.is_empty() && keys.get(id).is_some_and(|key| key != old_key) {
                self.remove_reports(id)?;
            }
        }
        self.replace(&path, Some(&serde_json::to_vec(keys)?))
    }

    /// Returns the summary that the previous run has written.
    pub fn earlier_summary(&self) -> Option<ClassReport> {
        read_if_valid(&self.folder().join("summary.json"))
    }

    /// Fails if the report of a grade that this run has to keep is damaged, because the grade would be lost.
    pub fn check_kept_reports(&self, submissions: &[StudentSubmission]) -> io::Result<()> {
        let earlier = self.earlier_summary().map(|summary| summary.submissions).unwrap_or_default();
        for graded in earlier.iter().filter(|graded| graded.has_work()) {
            if !submissions.iter().any(|submitted| submitted.student == graded.student) {
                read_json::<StoredReport>(&self.report_path(&graded.student, "json"))?;
            }
        }
        Ok(())
    }

    /// Returns the kept submissions that must be graded again, apart from those of the students in `class`: the lab, labkit
    /// or the terms have changed, or the grader has failed on them. One that was graded with other options is left as it is.
    /// Removes the grades that students have only from a former team.
    pub fn outdated(
        &mut self,
        class: &ClassReport,
        roster: &Roster,
        rules: &Rules,
    ) -> io::Result<Vec<StudentSubmission>> {
        let graded = class.submissions.iter().filter(|graded| graded.has_work());
        let in_this_run = graded.map(|graded| &graded.student).chain(&class.not_reached);
        let in_this_run: BTreeSet<&str> = in_this_run.map(String::as_str).collect();
        let class_ids = Arc::new(self.known_ids(roster));
        let mut submissions = Vec::new();
        let mut reports = Vec::new();
        for stored in self.stored_reports(in_this_run.iter().copied())? {
            if in_this_run.contains(current_member_id(&stored, roster)) {
                continue;
            }
            let is_unshared =
                rules.has_teams(&class.lab) && is_of_former_partner(&stored, roster, &in_this_run);
            if is_unshared || is_of_former_team(&stored, roster) {
                self.remove_reports(&stored.graded.student)?;
                continue;
            }
            let Some((stored, copy)) = self.latest_copy(stored) else { continue };
            if stored.made_with.can_be_regraded_with(&self.made_with)
                && let Some(submitted) = kept_submission(&stored, &copy, roster, rules)
            {
                submissions.push(StudentSubmission { class_ids: Arc::clone(&class_ids), ..submitted });
                reports.push(stored);
            }
        }
        self.set_terms(&mut submissions, rules)?;
        let mut outdated = Vec::new();
        for (submitted, stored) in submissions.into_iter().zip(reports) {
            let has_changed = stored.made_with.lab_digest != self.made_with.lab_digest
                || !stored.made_with.release.is_current()
                || !submitted.terms.give_same_result(&stored.terms, stored.last_arrival);
            let needs_retry = stored.graded.needs_retry() && !rules.settles(&class.lab, &submitted.student);
            if has_changed || needs_retry {
                self.digests
                    .extend(stored.submission_digest.map(|digest| (submitted.folder.clone(), digest)));
                outdated.push(submitted);
            }
        }
        Ok(outdated)
    }

    /// Returns the ids of everybody on the roster or in the previous summary.
    fn known_ids(&self, roster: &Roster) -> BTreeSet<String> {
        let mut ids: BTreeSet<String> = roster.students().iter().flat_map(Student::aliases).collect();
        if let Some(summary) = self.earlier_summary() {
            ids.extend(summary.submissions.into_iter().map(|graded| graded.student));
        }
        ids
    }

    /// Reads the lab's reports one by one, except for those of the `skipped` students. A file that is not a valid report
    /// counts as missing.
    fn stored_reports<'a>(
        &self,
        skipped: impl Iterator<Item = &'a str>,
    ) -> io::Result<impl Iterator<Item = StoredReport>> {
        let skipped: BTreeSet<PathBuf> = skipped.map(|student| self.report_path(student, "json")).collect();
        let paths = fs::read_dir(self.folder().join("reports"))?.map(|entry| Ok(entry?.path()));
        let mut paths = paths.collect::<io::Result<BTreeSet<PathBuf>>>()?;
        paths.retain(|path| {
            path.extension().is_some_and(|ending| ending == "json") && !skipped.contains(path)
        });
        let stored = paths.into_iter().filter_map(|path| read_if_valid::<StoredReport>(&path));
        Ok(stored.filter(|stored| stored.made_with.lab == self.made_with.lab))
    }

    /// Adds the stored grades of the students who have none in `class`.
    pub fn merge(
        &self,
        class: &mut ClassReport,
        submissions: &[StudentSubmission],
        roster: &Roster,
    ) -> io::Result<Merge> {
        let graded = class.submissions.iter().filter(|graded| graded.has_work());
        let graded: BTreeSet<String> = graded.map(|graded| graded.student.clone()).collect();

        let current = submissions.iter().filter(|submitted| graded.contains(submitted.student.as_str()));
        let by_download_name: BTreeMap<NameInDownload, &StudentSubmission> = current
            .map(|submitted| (NameInDownload::new(&submitted.student, submitted.source.as_ref()), submitted))
            .collect();
        let mut merge = Merge::default();
        let mut kept = BTreeMap::new();
        for stored in self.stored_reports(graded.iter().map(String::as_str))? {
            let student = stored.graded.student.clone();
            if graded.contains(&student) {
                continue;
            }
            let Some(successor) = self.successor(&stored, &by_download_name, class, roster) else {
                kept.insert(student, self.carried_over(stored, roster)?);
                continue;
            };
            if let Some(renamed) =
                class.submissions.iter_mut().find(|graded| graded.student == successor.student)
            {
                self.back_up(&stored.graded, renamed.outcome)?;
                self.compare_renamed(&stored, successor, renamed)?;
            }
            self.remove_reports(&student)?;
            merge.renamed.push((student, successor.student.clone()));
        }
        merge.kept = kept.len();
        class.submissions.retain(|graded| !kept.contains_key(&graded.student));
        class.submissions.extend(kept.into_values());
        class.submissions.sort_by(|a, b| a.student.cmp(&b.student));
        Ok(merge)
    }

    /// Finds the submission of this run that replaces a stored report, although it is graded under another id.
    fn successor<'a>(
        &self,
        stored: &StoredReport,
        by_download_name: &BTreeMap<NameInDownload, &'a StudentSubmission>,
        class: &ClassReport,
        roster: &Roster,
    ) -> Option<&'a StudentSubmission> {
        let student = &stored.graded.student;
        let member_id = current_member_id(stored, roster);
        let is_renamed_member = member_id != student;
        let wanted = if is_renamed_member {
            NameInDownload::new(member_id, None)
        } else {
            NameInDownload::new(student, stored.graded.source.as_ref())
        };
        let successor = match by_download_name.get(&wanted) {
            Some(successor) => *successor,
            // Compare only the name, because the report does not record who has submitted the work.
            None if stored.aliases.is_empty() => {
                *by_download_name.iter().find(|(key, _)| key.name == *student)?.1
            }
            None => return None,
        };
        // A grade stays under the former id until the grader succeeds under the new one.
        let is_pending =
            class.submissions.iter().any(|new| new.student == successor.student && new.outcome.is_pending());
        if stored.graded.outcome == Outcome::Graded && is_pending {
            return None;
        }
        (is_renamed_member || self.is_same_submission(stored, successor)).then_some(successor)
    }

    /// Whether a report with the same name in its download is for the same person. Two groups may both have a folder `Kim`, which their
    /// rosters give to different students.
    fn is_same_submission(&self, stored: &StoredReport, submitted: &StudentSubmission) -> bool {
        stored.graded.source.as_ref().is_none_or(|source| source.number.is_some())
            || stored.submission_digest.as_ref() == self.digests.get(&submitted.folder)
    }

    /// Returns a stored grade for the new summary, with the times that the platform has reported since.
    fn carried_over(&self, stored: StoredReport, roster: &Roster) -> io::Result<GradedSubmission> {
        let StoredReport { mut graded, made_with, .. } = stored;
        let mut source = graded.source.clone();
        if let Some(source) = &mut source
            && let Some(receipt) = roster.receipt_of(source)
        {
            receipt.complete(source);
        }
        self.update_source(&mut graded, source)?;
        if let Some(waiting) = self.waiting_report(&graded.student) {
            graded.failed_replay = waiting.graded.failure();
        }
        Ok(self.marked(graded, &made_with))
    }

    /// Adds warnings to a stored grade if the lab or labkit has changed since.
    pub(super) fn marked(&self, mut graded: GradedSubmission, made_with: &MadeWith) -> GradedSubmission {
        graded.is_outdated = made_with.lab_digest != self.made_with.lab_digest;
        graded.lab_digest = Some(made_with.lab_digest.clone());
        if graded.is_outdated {
            graded
                .warnings
                .push(text!("this grade is from an earlier version of the lab; grade the submission again"));
        }
        upgrade::mark(&mut graded);
        graded
    }

    fn remove_reports(&self, student: &str) -> io::Result<()> {
        self.remove_waiting(student)?;
        let paths = ["json", "md", "results.json"].map(|ending| self.report_path(student, ending));
        self.write_all(paths.into_iter().chain([self.kept_path(student)]).map(|path| (path, None)).collect())
    }
}

/// Returns the id that a report's student has now. The instructor can correct the id of a class's member, or merge
/// two members.
fn current_member_id<'a>(stored: &'a StoredReport, roster: &'a Roster) -> &'a str {
    let GradedSubmission { student, source, .. } = &stored.graded;
    if source.as_ref().is_some_and(Source::is_of_class) { roster.current_id(student) } else { student }
}

/// Whether a report is for the work of a team on a class server that one of its members has left since.
fn is_of_former_team(stored: &StoredReport, roster: &Roster) -> bool {
    let source = stored.graded.source.as_ref().filter(|source| source.is_of_class());
    let Some(team) = source.and_then(|source| source.group.as_ref()) else { return false };
    let ids = stored.aliases.iter().filter(|id| roster.member_keys.contains_key(*id));
    ids.filter_map(|id| roster.by_id(id)).any(|index| roster.students()[index].team != *team)
}

/// Whether a report is for the upload of a partner who is in this run, and is no longer in the student's team.
fn is_of_former_partner(stored: &StoredReport, roster: &Roster, in_this_run: &BTreeSet<&str>) -> bool {
    let Some(source) = stored.graded.source.as_ref().filter(|source| source.group.is_some()) else {
        return false;
    };
    let Some((student, uploader)) =
        roster.by_id(&stored.graded.student).zip(roster.find_label(&source.name).index())
    else {
        return false;
    };
    let uploader = &roster.students()[uploader];
    let are_partners = roster.team(&uploader.team).is_some_and(|members| members.contains(&student));
    in_this_run.contains(uploader.id.as_str()) && !are_partners
}

/// Describes the copy of a submission. Returns `None` if the report lacks the student's ids.
fn kept_submission(
    stored: &StoredReport,
    copy: &Path,
    roster: &Roster,
    rules: &Rules,
) -> Option<StudentSubmission> {
    let graded = &stored.graded;
    let lab = &stored.made_with.lab;
    let aliases = stored.aliases.clone();
    Some(StudentSubmission {
        student: graded.student.clone(),
        is_on_roster: roster.by_id(&graded.student).is_some(),
        source: graded.source.clone(),
        folder: std::path::absolute(copy).ok()?,
        beside: Vec::new(),
        seed: student_seed(lab, aliases.first()?),
        aliases,
        class_ids: Arc::default(),
        needs_assigned_variants: rules.requires_assigned_variants(lab),
        notes: if graded.outcome == Outcome::Graded { graded.problems.clone() } else { Vec::new() },
        is_kept: true,
        class_folders: Vec::new(),
        terms: Terms {
            exam_end: stored.terms.exam_end,
            sittings: stored.terms.sittings.clone(),
            accepted: stored.terms.accepted,
            rivals: stored.terms.rivals.clone(),
            alternative: stored.terms.alternative,
            ..Terms::default()
        },
        separate_upload: None,
        rivals: None,
        kept_question: graded
            .questions
            .iter()
            .find(|question| question.doubt == Doubt::TwoSubmissions)
            .cloned(),
        guesses: graded.guesses.clone(),
        form: Form::Any,
    })
}

/// Gives submissions without a time or a deadline those that an earlier run has found. New work cannot be older.
/// This does not hold between a class server and a file, which may have been submitted while the server was down.
pub(super) fn keep_times(submissions: &mut [StudentSubmission], earlier: &[GradedSubmission]) {
    let known: BTreeMap<&str, &Source> = earlier
        .iter()
        .filter_map(|graded| Some((graded.student.as_str(), graded.source.as_ref()?)))
        .filter(|(_, source)| !source.is_of_class())
        .collect();
    for submitted in submissions.iter_mut().filter(|submitted| !submitted.is_of_class()) {
        let Some(known) = known.get(submitted.student.as_str()).filter(|known| known.submitted.is_some())
        else {
            continue;
        };
        let source = submitted
            .source
            .get_or_insert_with(|| Source { name: submitted.student.clone(), ..Source::default() });
        if source.submitted.is_none() {
            source.submitted.clone_from(&known.submitted);
            source.is_commit_time = known.is_commit_time;
            source.due = source.due.take().or(known.due.clone());
        }
    }
}

/// The name and the number of a submission in its download. They stay the same if its student gets another id.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct NameInDownload {
    name: String,
    number: Option<String>,
}

impl NameInDownload {
    pub(super) fn new(student: &str, source: Option<&Source>) -> NameInDownload {
        match source {
            Some(source) => NameInDownload { name: source.name.clone(), number: source.number.clone() },
            None => NameInDownload { name: student.to_owned(), number: None },
        }
    }
}

impl MadeWith {
    /// Whether a stored copy is enough to grade a submission again with the `current` options.
    fn can_be_regraded_with(&self, current: &MadeWith) -> bool {
        // A copy has the manifests, but not the sources of an image.
        let needs_sources = self.build_digest.is_some() || current.build_digest.is_some();
        !needs_sources
            && self.scripts == current.scripts
            && self.replay_only == current.replay_only
            && self.real_cluster == current.real_cluster
    }
}

/// Reads the summaries of all labs that were graded into a folder, except for those in `skipped`.
pub(crate) fn read_graded_labs(out: &Path, skipped: &[&str]) -> io::Result<Vec<GradedLab>> {
    let entries = if out.is_dir() { fs::read_dir(out)?.collect::<io::Result<Vec<_>>>()? } else { Vec::new() };
    let inner = entries.iter().filter(|entry| !skipped.iter().any(|lab| entry.file_name() == **lab));
    let mut labs = Vec::new();
    for folder in inner.map(fs::DirEntry::path).chain([out.to_owned()]) {
        let path = folder.join("summary.json");
        if !path.is_file() {
            continue;
        }
        let Some(mut class) = read_json::<ClassReport>(&path)? else { continue };
        // A copy of a lab's folder is not another lab.
        let is_original = folder == out || folder.ends_with(folder_name(&class.lab));
        if is_original && !skipped.contains(&class.lab.as_str()) {
            class.submissions.iter_mut().for_each(upgrade::mark);
            labs.push(GradedLab::new(class, Some(folder)));
        }
    }
    Ok(labs)
}
