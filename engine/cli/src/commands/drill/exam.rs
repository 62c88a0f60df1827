//! `labkit drill --exam`: a set of drills with one time limit. Each drill runs as an exam handout, so it has no checks
//! or hints, and its saved work is separate from practice. Whenever the student leaves it, it is graded with the
//! original lab.
//!
//! The exam is a file in the data folder, so any terminal can continue it. A user has one exam at a time.

use std::fs;
use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};

use labkit_lab::drills::{Catalogue, Drill};
use labkit_lab::{
    ExamAttempt, GradeOptions, LabFolder, MemoryFiles, Text, grade, load_lab, load_submission, text,
};
use labkit_live::arguments::LabSelector;
use labkit_live::commands::CommandHost;
use labkit_live::layout::{format_duration, millis};
use labkit_live::protocol::requests;
use labkit_live::{BestScore, Exit, Failure, Outcome, Screen};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::history::History;
use super::{DrillArguments, report};
use crate::arguments::Global;
use crate::commands::host::ThisComputer;
use crate::commands::pack::{self, Handout};
use crate::commands::shell::{self, ShellArguments};
use crate::commands::start::{self, StartArguments};
use crate::commands::stop;
use crate::control::{ask, block_on, select_lab};
use crate::course_key::CourseKey;
use crate::files::{cannot_read, cannot_write, create_parent, write_atomically, write_file};
use crate::progress_bar::Progress;
use crate::state::{LabState, State};
use crate::{course, progress, real_time};

const FILE: &str = "exam.json";

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Exam {
    course: CourseKey,
    attempt: ExamAttempt,
    pub pass_percent: u32,
    /// The titles of the domains.
    pub domains: Vec<Text>,
    pub drills: Vec<ExamDrill>,
    /// The index of the current drill. Without it, that is the first one that is not graded.
    opened: Option<usize>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct ExamDrill {
    pub lab: String,
    /// An index of [`Exam::domains`].
    pub domain: usize,
    pub topic: String,
    /// The titles of the causes.
    pub causes: Vec<Text>,
    /// `None` until the drill is graded.
    pub score: Option<BestScore>,
}

pub(super) fn run(screen: &Screen, global: &Global, arguments: &DrillArguments) -> Outcome {
    match Exam::load() {
        Ok(Some(exam)) if arguments.finish => exam.finish(screen, global),
        Ok(Some(exam)) if !arguments.fresh => exam.proceed(screen, global),
        Ok(None) if arguments.finish => Err(no_exam()),
        Err(failure) if !arguments.fresh => Err(failure),
        earlier => {
            let exam = Exam::draw(global, arguments.level.into())?;
            if let Some(place) = earlier.ok().flatten().and_then(|earlier| earlier.running()) {
                stop::end(screen, &place, true)?;
            }
            discard()?;
            exam.save()?;
            exam.proceed(screen, global)
        }
    }
}

/// Whether a command is for the current drill of the exam.
pub fn is_current(selector: &LabSelector) -> bool {
    let running = Exam::load().ok().flatten().and_then(|exam| exam.running());
    running.is_some_and(|own| select_lab(selector).is_ok_and(|lab| lab.name == own.name))
}

pub(super) fn includes(lab: &str) -> bool {
    Exam::load().ok().flatten().is_some_and(|exam| exam.drills.iter().any(|drill| drill.lab == lab))
}

/// `labkit next`: starts the next drill, or ends the exam if all have begun.
pub fn next(screen: &Screen, global: &Global) -> Outcome {
    let exam = Exam::load()?.ok_or_else(no_exam)?;
    if let Some(index) = exam.following() {
        return exam.open(screen, global, index);
    }
    let host = ThisComputer { screen, global };
    let question = text!("You have opened every drill. End the exam and show your report?");
    if exam.is_time_up() || block_on(async { Ok(host.confirm(&question).await) })? {
        return exam.finish(screen, global);
    }
    screen.print_prose(text!("The exam continues. To return to a drill, run labkit goto NUMBER."));
    Ok(Exit::Failed)
}

/// `labkit goto`: opens a drill as the student has left it. `number` counts from 1.
pub fn goto(screen: &Screen, global: &Global, number: &str) -> Outcome {
    let exam = Exam::load()?.ok_or_else(no_exam)?;
    let max = exam.drills.len();
    match number.parse::<usize>() {
        Ok(number) if (1..=max).contains(&number) => exam.open(screen, global, number - 1),
        _ => Err(Failure::usage(text!("this exam has no drill {number}"))
            .next(text!("use a number from {min} to {max}", min = 1))),
    }
}

/// Describes the exam that is in progress, if there is one.
pub fn reminder() -> Option<Text> {
    let exam = Exam::load().ok()??;
    if exam.is_time_up() {
        return Some(text!(
            "The time of your practice exam is up. For your report, run labkit drill --exam."
        ));
    }
    Some(text!(
        "Your practice exam is at drill {number} of {total}, with {left} left.",
        number = exam.current()? + 1,
        total = exam.drills.len(),
        left = format_duration(millis(exam.attempt.time_left(real_time::date())))
    ))
}

fn no_exam() -> Failure {
    Failure::usage(text!("no practice exam is in progress")).next("labkit drill --exam")
}

fn start_over() -> Text {
    text!("to start a new exam, run labkit drill --exam --fresh")
}

fn folder() -> Result<PathBuf, Failure> {
    Ok(State::open()?.drill_exam())
}

fn discard() -> Result<(), Failure> {
    let folder = folder()?;
    if folder.exists() {
        fs::remove_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))
    } else {
        Ok(())
    }
}

impl Exam {
    fn draw(global: &Global, level: usize) -> Result<Exam, Failure> {
        let (all, course) = super::load(global)?;
        let plan = all.exam.as_ref().ok_or_else(|| {
            Failure::usage(text!("this course has no practice exam"))
                .next(text!("its author can define one in drills/exam.yaml"))
        })?;
        let mut history = History::of(&all, progress::best_scores(&State::open()?, &course)?);
        let pool: Vec<Drill<'_>> = all.catalogues.iter().flat_map(Catalogue::pool).collect();
        let (random, mut drills) = (RandomState::new(), Vec::<ExamDrill>::new());
        for domain in plan.allot(random.hash_one(())) {
            let topic =
                |drill: &Drill<'_>| domain.topics.iter().find(|topic| drill.has_topic(topic)).cloned();
            let is_new = |drill: &Drill<'_>| drills.iter().all(|own| own.lab != drill.name());
            let of_domain: Vec<_> =
                pool.iter().filter(|drill| topic(drill).is_some() && is_new(drill)).collect();
            // A domain may have no drill at this level.
            let nearest = of_domain.iter().map(|drill| drill.level).min_by_key(|own| own.abs_diff(level));
            let chosen = history.choose(of_domain.into_iter().filter(|drill| Some(drill.level) == nearest));
            let drill =
                chosen.ok_or_else(|| Failure::usage(text!("there is no such drill at level {level}")))?;
            history.avoid(drill);
            drills.push(ExamDrill {
                lab: drill.name(),
                domain: plan.domains.iter().take_while(|own| *own != domain).count(),
                topic: topic(drill).unwrap_or_default(),
                causes: drill.causes.iter().map(|(_, cause)| cause.title.clone()).collect(),
                score: None,
            });
        }
        // In the order of the domains, the position of a drill would reveal its topic.
        drills.sort_by_key(|drill| random.hash_one(&drill.lab));
        let attempt = ExamAttempt::current(None, plan.minutes, real_time::date());
        let domains = plan.domains.iter().map(|domain| domain.title.clone()).collect();
        Ok(Exam { course, attempt, pass_percent: plan.pass_percent, domains, drills, opened: None })
    }

    fn load() -> Result<Option<Exam>, Failure> {
        let file = folder()?.join(FILE);
        let read = || -> std::io::Result<Exam> { Ok(serde_json::from_slice(&fs::read(&file)?)?) };
        file.exists().then(read).transpose().map_err(|error| cannot_read(&file, &error).next(start_over()))
    }

    fn save(&self) -> Result<(), Failure> {
        let file = folder()?.join(FILE);
        let written = create_parent(&file)
            .and_then(|()| write_atomically(&file, json!(self).to_string().as_bytes(), 0o600));
        written.map_err(|error| cannot_write(&file, &error))
    }

    fn is_time_up(&self) -> bool {
        self.attempt.time_left(real_time::date()).is_zero()
    }

    fn current(&self) -> Option<usize> {
        let opened = self.opened.filter(|index| *index < self.drills.len());
        opened.or_else(|| self.drills.iter().position(|drill| drill.score.is_none()))
    }

    /// Returns the next drill that has not begun. After the last drill, the search continues with the first.
    fn following(&self) -> Option<usize> {
        let current = self.current()?;
        (current + 1..self.drills.len()).chain(0..current).find(|index| self.drills[*index].score.is_none())
    }

    /// Leaves the current drill, and opens a shell for another.
    fn open(mut self, screen: &Screen, global: &Global, index: usize) -> Outcome {
        if self.current() != Some(index) && !self.is_time_up() {
            self.grade_current(screen, global)?;
            self.opened = Some(index);
            self.save()?;
        }
        self.proceed(screen, global)
    }

    /// Returns the current drill if it is running as a part of the exam.
    fn running(&self) -> Option<LabState> {
        let place = State::open().ok()?.lab(&self.drills[self.current()?].lab);
        (place.is_running() && place.mode().has_time_limit()).then_some(place)
    }

    /// Opens a shell for the current drill, or ends the exam if no drill or no time is left.
    fn proceed(self, screen: &Screen, global: &Global) -> Outcome {
        let Some(index) = self.current().filter(|_| !self.is_time_up()) else {
            return self.finish(screen, global);
        };
        let path = folder()?.join(&self.drills[index].lab);
        if !path.join("lab.yaml").exists() {
            self.write_handout(index, &path)?;
        }
        shell::run(
            screen,
            global,
            &ShellArguments { lab: Some(path.display().to_string()), ..Default::default() },
        )
    }

    fn finish(mut self, screen: &Screen, global: &Global) -> Outcome {
        self.grade_current(screen, global)?;
        if self.is_time_up() && !screen.json {
            screen.print_prose(text!("The time is up. Only the work that you did in time counts."));
        }
        let exit = report::print(screen, &self);
        discard().map(|()| exit)
    }

    /// Loads a drill with its checks.
    fn original(&self, index: usize) -> Result<LabFolder, Failure> {
        let files = course::files(self.course.folder.as_deref());
        load_lab(files.as_ref(), &self.drills[index].lab)
            .map_err(|problems| Failure::diagnostics(problems).next(start_over()))
    }

    fn write_handout(&self, index: usize, path: &Path) -> Result<(), Failure> {
        let (source, lab) = (course::files(self.course.folder.as_deref()), self.original(index)?);
        let handout = Handout::Exam { minutes: Some(self.attempt.minutes) };
        let MemoryFiles(mut files) = pack::copy_of_lab(source.as_ref(), &lab, handout)?;
        let definition = files.remove(&format!("{}/lab.yaml", lab.name())).unwrap_or_default();
        let mut definition: Value =
            serde_json::from_slice(&definition).expect("an exam handout is written as JSON");
        let (number, total) = (index + 1, self.drills.len());
        definition["title"] = json!(text!("Practice exam, drill {number} of {total}"));
        definition["exam"]["practice"] = json!(self.attempt);
        let folder = folder()?;
        files.iter().try_for_each(|(file, bytes)| write_file(&folder.join(file), bytes))?;
        // This file comes last, because it shows that the drill has begun.
        write_file(&path.join("lab.yaml"), format!("{definition:#}\n"))
    }

    /// Grades and stops the current drill, if it has begun.
    fn grade_current(&mut self, screen: &Screen, global: &Global) -> Result<(), Failure> {
        let Some(index) = self.current() else { return Ok(()) };
        let path = folder()?.join(&self.drills[index].lab);
        if !path.join("lab.yaml").exists() {
            return Ok(());
        }
        let lab = self.original(index)?;
        let arguments = StartArguments { lab: path.display().to_string(), ..Default::default() };
        let (place, found) = (State::open()?.lab(lab.name()), course::find(global, &arguments.lab)?);
        if place.is_running() {
            start::require_same_lab(&place, &found)?;
        } else {
            start::continue_or_start(screen, global, &arguments, found, &place)?;
        }
        let files = ask(screen, &place, requests::Submit {})?.files.into_iter();
        let spinner = Progress::spinning(screen);
        spinner.set_message(text!("grading {name}", name = lab.name()));
        let files = MemoryFiles(files.map(|(name, text)| (name, text.into_bytes())).collect());
        let submission = load_submission(&files, "", &lab.lab).map_err(Failure::diagnostics)?;
        let seed = submission.played.as_ref().map_or(1, |played| played.seed(lab.name()));
        let graded = grade(&lab, &submission, &GradeOptions { seed, ..GradeOptions::default() });
        drop(spinner);
        stop::end(screen, &place, true)?;
        let score = BestScore::new(graded.points, graded.points_max);
        progress::record(screen, &self.course, lab.name(), score);
        self.drills[index].score = Some(score);
        self.save()
    }
}
