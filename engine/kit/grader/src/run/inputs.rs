//! Reads everything that `labkit grade` needs before it grades: the labs, the downloads, the roster, the policy and the
//! previous gradebook.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use jiff::{Timestamp, Zoned};
use labkit_course::{LabFolder, LoadedCourse, MemoryFiles, PolicyFile};
use labkit_files::{Access, EditableFile};
use labkit_gradebook::output::Output;
use labkit_gradebook::{ClassTerms, Context, KnownLab, Rules, SheetFile, StoredGradebook};
use labkit_handout::require_all_checks;
use labkit_submissions::printable::readable;
use labkit_submissions::roster::Roster;
use labkit_submissions::roster::table::TABLE_BYTES_MAX;
use labkit_text::{Text, text};

use super::decide::{self, NewDecision};
use super::edited::{add_marks_of_desk, read_sheet, read_sources};
use super::error::RunError;
use super::host::Host;
use super::of_class;
use super::options::RunOptions;
use super::teams::LabTeams;
use crate::class::Class;
use crate::class_folder::{GOOD_POLICY, check_settings, is_class_folder};
use crate::course_downloads::CourseDownloads;
use crate::doubts::rivals::follow_decision;
use crate::download::Download;

/// Everything that a run has read before it grades.
pub struct Inputs {
    /// The labs that have submissions in this run.
    pub(super) classes: Vec<(LabFolder, Class)>,
    /// Labs without new submissions whose grades may change: the lab was edited, the grader has failed, or there are new
    /// times, terms or overrides.
    pub(super) other_labs: Vec<LabFolder>,
    /// The labs in the order of the course. Empty if there is no gradebook.
    pub(super) known_labs: Vec<KnownLab>,
    /// Empty if there is no gradebook.
    pub(super) course_title: Text,
    /// The names of the labs that the course lists as exams.
    pub(super) exams: BTreeSet<String>,
    pub(super) roster: Roster,
    /// By lab.
    pub(super) teams: BTreeMap<String, LabTeams>,
    pub(super) new_decisions: Vec<NewDecision>,
    pub rules: Rules,
    /// The folder of `--out`, if it has or gets a gradebook.
    pub(super) gradebook_folder: Option<PathBuf>,
    pub(super) output: Output,
    /// `None` without `--out`.
    pub(super) sheet_file: Option<SheetFile>,
    /// The rosters and the policy, as they were when the run began.
    pub(super) sources: Vec<EditableFile>,
    pub(super) context: Context,
    /// Problems to report after the results.
    pub(super) warnings: Vec<Text>,
}

impl Inputs {
    /// Reads and validates the inputs. `lab` is the lab on the command line; `None` means `--all`.
    pub fn read(host: &dyn Host, options: &RunOptions, lab: Option<LabFolder>) -> Result<Inputs, RunError> {
        let has_written_answers = lab.as_ref().is_some_and(|lab| lab.lab.instructor_points() > 0);
        let mut inputs = Inputs::without_submissions(options, has_written_answers)?;
        let course = match inputs.gradebook_folder {
            Some(_) => Some(host.course().map_err(RunError::Host)?),
            None => None,
        };
        let course_labs = course.as_ref().map(numbered_labs).unwrap_or_default();
        inputs.known_labs = course_labs.iter().map(|(number, lab)| KnownLab::new(number, lab)).collect();
        inputs.course_title = course.as_ref().map(|course| course.course.title.clone()).unwrap_or_default();
        let exams = course.iter().flat_map(|course| course.course.entries()).filter(|entry| entry.exam);
        inputs.exams = exams.map(|entry| entry.name().to_owned()).collect();
        let path = &options.submissions;
        let downloads = match lab {
            Some(lab) => {
                if host.is_exam(options.lab.as_deref().unwrap_or(lab.name())).map_err(RunError::Host)? {
                    inputs.exams.insert(lab.name().to_owned());
                }
                let download = inputs.lab_download(options, &lab)?;
                vec![(lab, vec![download])]
            }
            None => inputs.course_downloads(path, course_labs.iter().map(|(_, lab)| *lab))?,
        };
        inputs.warnings.extend(inputs.roster.guesses.iter().cloned());
        inputs.warnings.extend(inputs.sheet_file.as_ref().and_then(|sheet| sheet.saved.guess.clone()));
        let mut policy = options.policy.clone();
        if inputs.context.class.is_some() {
            policy = of_class::policy(options, &mut inputs.warnings);
            of_class::share_marks(host, path, &mut inputs.context, &mut inputs.warnings)?;
        } else if let Some(out) = &inputs.gradebook_folder {
            add_marks_of_desk(out, &mut inputs.context)?;
        }
        inputs.continue_gradebook(policy.is_some())?;
        if let Some(path) = &policy {
            inputs.rules = read_policy(path, &inputs.known_labs, &inputs.roster)?;
        }
        inputs.context.repeat_command = options.repeat_command();
        let clock = real_date();
        inputs.context.clock = Some(clock);
        inputs.context.now = Some(match &options.as_of {
            Some(text) => inputs.rules.time(text).ok_or_else(|| RunError::InvalidTime(text.clone()))?,
            None => clock,
        });
        inputs.new_decisions = decide::read(options, &mut inputs.context)?;
        for (lab, downloads) in downloads {
            require_all_checks(&lab).map_err(RunError::Handout)?;
            inputs.read_teams(options, lab.name(), clock)?;
            let roster = inputs.roster_of(lab.name());
            let mut class = Class::new(lab.name(), downloads, roster, &inputs.rules, options.language);
            for submitted in &mut class.submissions {
                follow_decision(lab.name(), submitted, &inputs.context.decisions);
            }
            inputs.warnings.append(&mut class.warnings);
            inputs.classes.push((lab, class));
        }
        let others = course_labs.iter().map(|(_, lab)| *lab);
        inputs.other_labs = others
            .filter(|lab| options.shards.is_none() && inputs.may_have_outdated_grades(lab))
            .cloned()
            .collect();
        for lab in inputs.other_labs.clone() {
            inputs.read_teams(options, lab.name(), clock)?;
        }
        Ok(inputs)
    }

    /// Returns the roster with the teams of a lab.
    pub(super) fn roster_of(&self, lab: &str) -> &Roster {
        self.teams.get(lab).map_or(&self.roster, |teams| &teams.roster)
    }

    fn read_teams(&mut self, options: &RunOptions, lab: &str, now: Timestamp) -> Result<(), RunError> {
        let teams = LabTeams::read(options, lab, &self.roster, &self.rules, now)
            .map_err(|error| RunError::Read(options.submissions.clone(), error))?;
        self.teams.extend(teams.map(|teams| (lab.to_owned(), teams)));
        Ok(())
    }

    /// Whether a lab belongs in the gradebook even if nobody has worked on it: an override gives points for it, or it is due
    /// in a class, whose folder has all work.
    pub(super) fn counts_without_work(&self, lab: &str) -> bool {
        let is_due_in = |class: &ClassTerms| {
            let due = self.rules.of(lab).due.as_ref().map(Zoned::timestamp);
            due.into_iter().chain(class.first_end_of_exam(lab)).any(|end| Some(end) < self.context.now)
        };
        self.rules.sets_points_in(lab) || self.context.class.as_ref().is_some_and(is_due_in)
    }

    /// Whether the output folder has the gradebook of an earlier run.
    pub fn has_previous_gradebook(&self) -> bool {
        self.context.previous.is_some()
    }

    /// Whether a lab without new submissions must be graded again.
    fn may_have_outdated_grades(&self, lab: &LabFolder) -> bool {
        let previous = self.context.previous.as_ref();
        let needs_replay = previous.is_some_and(|previous| previous.needs_replay(lab.name()));
        let is_affected = match previous.and_then(|previous| previous.version_of(lab.name())) {
            Some(version) if version.is_outside_course => false,
            Some(version) => {
                needs_replay
                    || version.lab_digest != Some(format!("{:016x}", lab.digest()))
                    || self.roster.has_receipts()
            }
            None => self.counts_without_work(lab.name()),
        };
        is_affected
            && lab.lab.exam.is_none()
            && self.classes.iter().all(|(graded, _)| graded.name() != lab.name())
    }

    /// Reads the rosters and what earlier runs have left in the output folder.
    fn without_submissions(options: &RunOptions, has_written_answers: bool) -> Result<Inputs, RunError> {
        let sources = read_sources(options);
        let roster = read_rosters(&options.rosters)?;
        let previous = match &options.out {
            Some(out) => StoredGradebook::read(out)
                .map_err(|error| RunError::Read(StoredGradebook::path(out), error))?,
            None => None,
        };
        let sheet_file = options.out.as_deref().map(read_sheet).transpose()?;
        let sheet = sheet_file.as_ref().map(|sheet| sheet.saved.marks.clone()).unwrap_or_default();
        // A pod runs as a user that the instructor is not.
        let access = if options.shards.is_some() { Access::Usual } else { Access::Private };
        let needs_gradebook = has_written_answers
            || options.for_desk
            || options.lab.is_none()
            || !options.rosters.is_empty()
            || options.policy.is_some();
        Ok(Inputs {
            classes: Vec::new(),
            other_labs: Vec::new(),
            known_labs: Vec::new(),
            course_title: Text::default(),
            exams: BTreeSet::new(),
            roster,
            teams: BTreeMap::new(),
            new_decisions: Vec::new(),
            rules: Rules::default(),
            gradebook_folder: if needs_gradebook || previous.is_some() { options.out.clone() } else { None },
            output: Output::new(access),
            sheet_file,
            sources,
            context: Context {
                previous,
                sheet,
                may_replace_zeros: options.replace_zeros,
                ..Context::default()
            },
            warnings: Vec::new(),
        })
    }

    /// Lists the submissions for the one lab on the command line.
    fn lab_download(&mut self, options: &RunOptions, lab: &LabFolder) -> Result<Download, RunError> {
        let path = &options.submissions;
        let download = match &options.submitters {
            Some(metadata) => Download::of_autograder(path, &read_input(metadata)?),
            None => Download::of_lab(path, lab, options.student.as_deref()),
        };
        let download = download.map_err(|error| RunError::Download(path.clone(), error))?;
        self.warn_of_skipped(&download.ignored);
        self.add_known_lab(KnownLab::new("", lab));
        Ok(download)
    }

    /// Returns the labs that have submissions, in the order of the course.
    fn course_downloads<'a>(
        &mut self,
        path: &Path,
        labs: impl Iterator<Item = &'a LabFolder>,
    ) -> Result<Vec<(LabFolder, Vec<Download>)>, RunError> {
        let found = if is_class_folder(path) {
            check_settings(path).map_err(RunError::DamagedClass)?;
            CourseDownloads::of_class(path, &self.known_labs, &mut self.roster)
        } else {
            CourseDownloads::open(path, &self.known_labs, &self.roster)
        };
        let mut found = found.map_err(|error| RunError::Read(path.to_owned(), error))?;
        // A run without new submissions still takes in a worksheet, written answers, or a changed lab or policy.
        if found.by_lab.is_empty() && self.context.previous.is_none() {
            return Err(RunError::NoDownloads(path.to_owned()));
        }
        found.read_receipts(&mut self.roster).map_err(RunError::Invalid)?;
        self.warn_of_skipped(&found.ignored);
        self.warnings.append(&mut found.warnings);
        self.context.class = found.class.take();
        let mut with_downloads = Vec::new();
        for lab in labs {
            if let Some(downloads) = found.by_lab.remove(lab.name()) {
                with_downloads.push((lab.clone(), downloads));
            }
        }
        Ok(with_downloads)
    }

    /// Takes over the labs and students of the previous gradebook. Its roster and policy must not be forgotten, because
    /// that would change grades.
    fn continue_gradebook(&mut self, has_policy: bool) -> Result<(), RunError> {
        let (Some(previous), Some(out)) = (&self.context.previous, &self.gradebook_folder) else {
            return Ok(());
        };
        if previous.listed_students().next().is_some() && self.roster.students().is_empty() {
            return Err(RunError::MissingInput { out: out.clone(), flag: "--roster" });
        }
        if previous.has_policy && !has_policy {
            return Err(RunError::MissingInput { out: out.clone(), flag: "--policy" });
        }
        self.warnings
            .extend(previous.listed_students().filter_map(|student| self.roster.reassignment(student)));
        let count = self.roster.keep_earlier(previous.listed_students());
        if count > 0 {
            self.warnings.push(text!("students who are only on an earlier roster ({count}) stay in the gradebook, but are not in the files to import"));
        }
        let labs = previous.labs().filter(|lab| self.known_labs.iter().all(|known| known.name != lab.name));
        let labs: Vec<KnownLab> = labs.collect();
        self.known_labs.extend(labs);
        Ok(())
    }

    /// Adds a lab that was selected by its path, or replaces the course's lab of that name.
    fn add_known_lab(&mut self, lab: KnownLab) {
        match self.known_labs.iter_mut().find(|known| known.name == lab.name) {
            Some(known) => known.points_max = lab.points_max,
            None => self.known_labs.push(lab),
        }
    }

    fn warn_of_skipped(&mut self, files: &[PathBuf]) {
        for name in files.iter().map(|path| readable(path.file_name().unwrap_or_default())) {
            self.warnings.push(text!("{name} is not a submission and was skipped; to grade it, move it into a folder named after the student"));
        }
    }
}

/// Returns every lab with its number, in the course's order.
fn numbered_labs(loaded: &LoadedCourse) -> Vec<(String, &LabFolder)> {
    let numbers = loaded.numbers();
    let paths = loaded.course.entries().map(|entry| &entry.lab);
    paths.filter_map(|path| Some((numbers[path].clone(), loaded.labs.get(path)?))).collect()
}

pub fn read_rosters(paths: &[PathBuf]) -> Result<Roster, RunError> {
    let mut roster = Roster::default();
    for path in paths {
        roster.add(&path.display().to_string(), &read_input(path)?).map_err(RunError::Invalid)?;
    }
    Ok(roster)
}

pub fn read_policy(path: &Path, labs: &[KnownLab], roster: &Roster) -> Result<Rules, RunError> {
    let name = path.display().to_string();
    let file = PolicyFile::load(&MemoryFiles([(name.clone(), read_input(path)?)].into()), &name);
    let file = file.map_err(RunError::Invalid)?;
    if path.ends_with(GOOD_POLICY) {
        // This is the last valid policy of a class. Entries that no longer fit its labs or roster must not stop grading.
        let (rules, _problems) = Rules::resolve_leniently(&file, labs, roster);
        return Ok(rules);
    }
    Rules::resolve(&file, labs, roster).map_err(RunError::Invalid)
}

/// Reads a roster, a policy or another table, up to the limit of their size.
fn read_input(path: &Path) -> Result<Vec<u8>, RunError> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(TABLE_BYTES_MAX + 1).read_to_end(&mut bytes))
        .map_err(|error| RunError::Read(path.to_owned(), error))?;
    if bytes.len() as u64 > TABLE_BYTES_MAX {
        return Err(RunError::TableTooLarge(path.to_owned()));
    }
    Ok(bytes)
}

#[expect(clippy::disallowed_methods, reason = "no component of a world reads this clock")]
fn real_date() -> Timestamp {
    Timestamp::now()
}
