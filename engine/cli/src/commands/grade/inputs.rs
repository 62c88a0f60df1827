//! Reads everything that `labkit grade` needs before it grades: the labs, the downloads, the roster, the policy and the
//! previous gradebook.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use labkit_course::{LabFolder, MemoryFiles, PolicyFile};
use labkit_course_files::require_checks;
use labkit_grader::class_folder::is_class_folder;
use labkit_grader::{
    AnswerSheet, Class, Context, CourseDownloads, Download, KnownLab, Roster, Rules, StoredGradebook,
    TABLE_BYTES_MAX, readable,
};
use labkit_screen::{Failure, Screen};
use labkit_storage::files::cannot_read;
use labkit_text::{Text, text};

use super::accept::repeat_command;
use super::arguments::GradeArguments;
use super::class;
use super::failures::{missing_input, no_class, no_downloads};
use crate::arguments::Global;
use crate::course;

pub struct Inputs {
    pub classes: Vec<(LabFolder, Class)>,
    /// Labs without new submissions whose grades may change: the lab was edited, the grader has failed, or there are new
    /// times, terms or overrides.
    pub other_labs: Vec<LabFolder>,
    /// The labs in the order of the course. Empty if there is no gradebook.
    pub known_labs: Vec<KnownLab>,
    /// Empty if there is no gradebook.
    pub course_title: Text,
    pub roster: Roster,
    pub rules: Rules,
    /// The folder of `--out`, if it has or gets a gradebook.
    pub gradebook_folder: Option<PathBuf>,
    pub context: Context,
    /// Problems to report after the results.
    pub warnings: Vec<Text>,
}

impl Inputs {
    /// `lab` is the lab on the command line. `None` means `--all`.
    pub fn read(
        screen: &Screen,
        global: &Global,
        arguments: &GradeArguments,
        lab: Option<LabFolder>,
    ) -> Result<Inputs, Failure> {
        let mut inputs = Inputs::without_submissions(
            arguments,
            lab.as_ref().is_some_and(|lab| lab.lab.instructor_points() > 0),
        )?;
        let course = inputs.gradebook_folder.is_some().then(|| course::open(global)).transpose()?;
        let known = |(number, lab)| KnownLab::new(number, lab);
        inputs.known_labs = course.iter().flat_map(|course| course.labs()).map(known).collect();
        inputs.course_title =
            course.as_ref().map(|course| course.loaded.course.title.clone()).unwrap_or_default();
        let path = arguments.submissions();
        let downloads = match lab {
            Some(lab) => {
                let download = match &arguments.submitters {
                    Some(metadata) => Download::of_autograder(path, &read(metadata)?),
                    None => Download::of_lab(path, &lab, arguments.student.as_deref()),
                };
                let download = download.map_err(|error| no_class(path, error))?;
                inputs.skip(&download.ignored);
                inputs.know(KnownLab::new("", &lab));
                vec![(lab, vec![download])]
            }
            None => inputs
                .course_downloads(path, course.iter().flat_map(|course| course.labs()).map(|(_, lab)| lab))?,
        };
        let mut policy = arguments.policy.clone();
        if inputs.context.class.is_some() {
            policy = class::policy(arguments, &mut inputs.warnings);
            class::share_marks(path, &mut inputs.context, &mut inputs.warnings)?;
        }
        inputs.continue_gradebook(policy.is_some())?;
        if let Some(path) = &policy {
            inputs.rules = read_policy(path, &inputs.known_labs, &inputs.roster)?;
        }
        inputs.context.repeat_command = repeat_command(global, arguments);
        inputs.context.now = Some(match &arguments.as_of {
            Some(text) => inputs.rules.time(text).ok_or_else(|| {
                Failure::usage(text!("`{text}` is not a valid time; write it as `2026-10-05 23:59`"))
            })?,
            None => labkit_storage::real_time::date(),
        });
        for (lab, downloads) in downloads {
            require_checks(&lab)?;
            let mut class = Class::new(lab.name(), downloads, &inputs.roster, &inputs.rules, screen.language);
            inputs.warnings.append(&mut class.warnings);
            inputs.classes.push((lab, class));
        }
        let others = course.iter().flat_map(|course| course.labs()).map(|(_, lab)| lab);
        inputs.other_labs =
            others.filter(|lab| arguments.shards.is_none() && inputs.may_change(lab)).cloned().collect();
        Ok(inputs)
    }

    fn may_change(&self, lab: &LabFolder) -> bool {
        let previous = self.context.previous.as_ref();
        let needs_replay = previous.is_some_and(|previous| previous.needs_replay(lab.name()));
        let is_affected = match previous.and_then(|previous| previous.version_of(lab.name())) {
            Some(version) if version.is_outside_course => false,
            Some(version) => {
                needs_replay
                    || version.lab_digest != Some(format!("{:016x}", lab.digest()))
                    || self.roster.has_receipts()
            }
            None => self.rules.sets_points_in(lab.name()),
        };
        is_affected && lab.lab.exam.is_none() && self.classes.iter().all(|(own, _)| own.name() != lab.name())
    }

    fn without_submissions(arguments: &GradeArguments, has_written_answers: bool) -> Result<Inputs, Failure> {
        let roster = read_rosters(&arguments.roster)?;
        let previous = match &arguments.out {
            Some(out) => StoredGradebook::read(out)
                .map_err(|error| cannot_read(&StoredGradebook::path(out), &error))?,
            None => None,
        };
        let sheet = match arguments
            .out
            .as_ref()
            .map(|out| out.join(AnswerSheet::FILE))
            .filter(|path| path.exists())
        {
            Some(path) => {
                AnswerSheet::read(&path.display().to_string(), &read(&path)?).map_err(Failure::diagnostics)?
            }
            None => AnswerSheet::default(),
        };
        let is_wanted = has_written_answers
            || arguments.all.is_some()
            || !arguments.roster.is_empty()
            || arguments.policy.is_some();
        Ok(Inputs {
            classes: Vec::new(),
            other_labs: Vec::new(),
            known_labs: Vec::new(),
            course_title: Text::default(),
            roster,
            rules: Rules::default(),
            gradebook_folder: arguments.out.clone().filter(|_| is_wanted || previous.is_some()),
            context: Context {
                previous,
                sheet,
                may_replace_zeros: arguments.replace_zeros,
                ..Context::default()
            },
            warnings: Vec::new(),
        })
    }

    /// Returns the labs that have submissions, in the order of the course.
    fn course_downloads<'a>(
        &mut self,
        path: &Path,
        labs: impl Iterator<Item = &'a LabFolder>,
    ) -> Result<Vec<(LabFolder, Vec<Download>)>, Failure> {
        let found = if is_class_folder(path) {
            CourseDownloads::of_class(path, &self.known_labs, &mut self.roster)
        } else {
            CourseDownloads::open(path, &self.known_labs, &self.roster)
        };
        let mut found = found.map_err(|error| cannot_read(path, &error))?;
        // A run without new submissions still takes in a worksheet, written answers, or a changed lab or policy.
        if found.by_lab.is_empty() && self.context.previous.is_none() {
            return Err(no_downloads(path));
        }
        found.read_receipts(&mut self.roster).map_err(Failure::diagnostics)?;
        self.skip(&found.ignored);
        self.warnings.append(&mut found.warnings);
        self.context.class = found.class.take();
        Ok(labs.filter_map(|lab| found.by_lab.remove(lab.name()).map(|own| (lab.clone(), own))).collect())
    }

    /// Takes over the labs and students of the previous gradebook. Its roster and policy must not be forgotten, because
    /// that would change grades.
    fn continue_gradebook(&mut self, has_policy: bool) -> Result<(), Failure> {
        let (Some(previous), Some(out)) = (&self.context.previous, &self.gradebook_folder) else {
            return Ok(());
        };
        if previous.listed_students().next().is_some() && self.roster.students().is_empty() {
            return Err(missing_input(out, "--roster"));
        }
        if previous.has_policy && !has_policy {
            return Err(missing_input(out, "--policy"));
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
    fn know(&mut self, lab: KnownLab) {
        match self.known_labs.iter_mut().find(|known| known.name == lab.name) {
            Some(known) => known.points_max = lab.points_max,
            None => self.known_labs.push(lab),
        }
    }

    fn skip(&mut self, files: &[PathBuf]) {
        for name in files.iter().map(|path| readable(path.file_name().unwrap_or_default())) {
            self.warnings.push(text!("{name} is not a submission and was skipped; to grade it, move it into a folder named after the student"));
        }
    }
}

pub fn read_rosters(paths: &[PathBuf]) -> Result<Roster, Failure> {
    let mut roster = Roster::default();
    for path in paths {
        roster.add(&path.display().to_string(), &read(path)?).map_err(Failure::diagnostics)?;
    }
    Ok(roster)
}

pub fn read_policy(path: &Path, labs: &[KnownLab], roster: &Roster) -> Result<Rules, Failure> {
    let name = path.display().to_string();
    let file = PolicyFile::load(&MemoryFiles([(name.clone(), read(path)?)].into()), &name);
    let file = file.map_err(Failure::diagnostics)?;
    if path.ends_with(labkit_grader::class_folder::GOOD_POLICY) {
        return Ok(Rules::resolve_leniently(&file, labs, roster).0);
    }
    Rules::resolve(&file, labs, roster).map_err(Failure::diagnostics)
}

fn read(path: &Path) -> Result<Vec<u8>, Failure> {
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|file| file.take(TABLE_BYTES_MAX + 1).read_to_end(&mut bytes));
    if read.map_err(|error| cannot_read(path, &error))? as u64 > TABLE_BYTES_MAX {
        return Err(Failure::usage(text!("cannot read {path}: larger than 32 MiB", path = path.display())));
    }
    Ok(bytes)
}
