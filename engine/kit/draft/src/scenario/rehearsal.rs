//! Plays a lab as killercoda would: each verification runs in the cluster itself, before and after the task's solution.
//! Unlike a graded run, it notes the gaps of every script.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use labkit_checks::Task;
use labkit_cluster::{BootError, CommandOutput, Gaps};
use labkit_course::LabFolder;
use labkit_replay::{boot_at, steps_by_task};
use labkit_run::state::Run;
use labkit_sim::{Pace, World};
use labkit_steps::{Script, Step, last_line, run_unlisted};
use labkit_text::{Text, text};
use serde::Serialize;

use crate::scenario::lab_files::SOLUTION;

pub(crate) const SEED: u64 = 1;

const LINE_CHARACTERS_MAX: usize = 300;

/// Something that a scenario uses, and labkit does not simulate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ScenarioGap {
    /// The file of the lab that has met the gap first.
    pub file: String,
    pub text: Text,
}

/// The results of playing a scenario once.
#[derive(Debug, Default)]
pub(crate) struct Rehearsal {
    pub gaps: Vec<ScenarioGap>,
    /// The error of each script of a setup that has failed, by its path.
    pub failed_setups: BTreeMap<String, Text>,
    /// The scripts of a setup that have not ended.
    pub endless_setups: BTreeSet<String>,
    /// One for each task.
    pub verifications: Vec<Verification>,
}

/// Whether the script of a task passes before and after its solution.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Verification {
    pub passes_before: bool,
    pub passes_after: bool,
}

pub(crate) fn rehearse(folder: &LabFolder) -> Result<Rehearsal, BootError> {
    labkit_sim::run(Pace::Virtual, SEED, |world| play(world, folder))
}

async fn play(world: World, folder: &LabFolder) -> Result<Rehearsal, BootError> {
    let lab = &folder.lab;
    let cluster = boot_at(&world, &lab.cluster, None, None).await?;
    cluster.allow_sleep();
    let run = Run::of_trial(cluster);
    let mut rehearsal = Rehearsal::default();
    let mut solutions = steps_by_task(lab, &folder.solution.steps);
    // The solution's shell stays open, and keeps its collector.
    let of_solution = Gaps::silent();
    rehearsal.set_up(&run, &lab.setup).await;
    for (index, task) in lab.tasks.iter().enumerate() {
        rehearsal.set_up(&run, &task.setup).await;
        let passes_before = rehearsal.verify(&run, task).await;
        for step in solutions.remove(&index).unwrap_or_default() {
            // A step fails only if its node is off, which the verification shows.
            let _ = of_solution.collect(run_unlisted(&run, &step)).await;
        }
        rehearsal.note_gaps(SOLUTION, &of_solution);
        let passes_after = rehearsal.verify(&run, task).await;
        rehearsal.verifications.push(Verification { passes_before, passes_after });
    }
    Ok(rehearsal)
}

impl Rehearsal {
    async fn set_up(&mut self, run: &Arc<Run>, steps: &[Step]) {
        for step in steps {
            let Some(script) = &step.script else {
                // The graded run reports a failure of labkit's own steps.
                let _ = run_unlisted(run, step).await;
                continue;
            };
            let gaps = Gaps::silent();
            let began = run.now();
            let ended = gaps.collect(script.execute(run)).await;
            self.note_gaps(&script.file, &gaps);
            if run.now() - began >= Script::TIME_MAX {
                self.endless_setups.insert(script.file.clone());
                continue;
            }
            let error = match ended {
                Ok(output) => error_of(&output),
                Err(error) => Some(error),
            };
            if let Some(error) = error {
                self.failed_setups.insert(script.file.clone(), error);
            }
        }
    }

    async fn verify(&mut self, run: &Run, task: &Task) -> bool {
        let mut checks = task.checks.iter().flat_map(|check| check.inner());
        let script = checks.find_map(|check| check.script.as_ref()).expect("each task has a verification");
        let gaps = Gaps::silent();
        let ended = gaps.collect(script.execute(run)).await;
        self.note_gaps(&script.file, &gaps);
        ended.is_ok_and(|output| output.code == 0)
    }

    fn note_gaps(&mut self, file: &str, gaps: &Gaps) {
        for gap in gaps.met().iter().filter(|gap| !gap.is_offline()) {
            self.add_gap(file, gap.text());
        }
    }

    pub fn add_gap(&mut self, file: &str, text: Text) {
        if self.gaps.iter().all(|gap| gap.text != text) {
            self.gaps.push(ScenarioGap { file: file.to_owned(), text });
        }
    }
}

/// Describes the failure of a script. It prefers the error output, because a setup prints its progress on the other.
fn error_of(output: &CommandOutput) -> Option<Text> {
    if output.code == 0 {
        return None;
    }
    let error = output.stderr.trim().lines().last().or_else(|| last_line(output)).unwrap_or_default();
    Some(text!("exit code {code} after `{line}`", code = output.code, line = printable(error)))
}

fn printable(line: &str) -> String {
    line.trim().chars().filter(|character| !character.is_control()).take(LINE_CHARACTERS_MAX).collect()
}
