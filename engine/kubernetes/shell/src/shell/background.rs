//! Background jobs, and their numbers for `jobs`, `fg` and `%1`. A job cannot be suspended or read from the terminal.

use std::sync::Arc;

use labkit_sim::{effects, watch};

use super::Shell;
use super::jobs::{CANNOT_FORK, Part};
use crate::processes::Processes;
use crate::signals::Signal;
use crate::streams::{Io, Stdin};
use crate::syntax::{List, Statement};

/// When a shell has this many jobs, it forgets those that have ended.
const JOBS_MAX: usize = 100;

/// A background job.
#[derive(Debug, Clone)]
pub(crate) struct Job {
    /// The id of its process.
    pub id: u32,
    /// The number after `%`. It is free again when the shell has reported the end of the job.
    number: Option<usize>,
    pub text: Arc<str>,
    /// Whether the job belongs to the parent of this subshell, which can list it but not wait for it.
    pub is_inherited: bool,
    /// The exit code of a job that has ended.
    end: watch::Sender<Option<i32>>,
}

impl Job {
    pub fn is_running(&self) -> bool {
        self.end.borrow().is_none()
    }

    fn state(&self) -> String {
        match *self.end.borrow() {
            None => "Running".to_owned(),
            Some(0) => "Done".to_owned(),
            Some(130) => "Interrupt".to_owned(),
            Some(137) => "Killed".to_owned(),
            Some(143) => "Terminated".to_owned(),
            Some(code) => format!("Exit {code}"),
        }
    }
}

/// Passes Ctrl-C, which drops the future of `fg`, on to its job.
struct Foreground(Processes, Job);

impl Drop for Foreground {
    fn drop(&mut self) {
        if self.1.is_running() {
            self.0.signal(self.1.id, Signal::INTERRUPT);
        }
    }
}

impl Shell {
    /// Starts a background job. Returns the exit code of the statement.
    pub(super) async fn start_job(&mut self, statement: Arc<Statement>, text: Arc<str>, io: &Io) -> i32 {
        self.pace.step().await;
        // The job itself is the effect. What it changes later must not count for the command that runs then.
        let job = effects::ignore(|| self.detach(Part::Statement(statement), io.clone()));
        let Some((id, end)) = job else { return self.fork_failed(io).await };
        effects::note_change();
        let is_full = self.jobs.len() >= JOBS_MAX;
        self.jobs.retain(|job| !job.is_inherited && (!is_full || job.is_running()));
        let number = self.jobs.iter().filter_map(|job| job.number).max().unwrap_or(0) + 1;
        self.jobs.push(Job { id, number: Some(number), text, is_inherited: false, end });
        self.last_job = Some(id);
        if self.is_interactive && self.is_bash {
            let _ = io.stderr.write(format!("[{number}] {id}\n")).await;
        }
        0
    }

    /// Starts the commands of `< <(...)`, and returns their output as it arrives.
    pub(super) async fn piped_output(&self, body: &List, io: &Io) -> Result<Stdin, String> {
        self.pace.step().await;
        let (stdout, output) = Stdin::pipe();
        self.detach(Part::List(body.clone()), Io { stdout, ..io.clone() }).ok_or(CANNOT_FORK)?;
        Ok(output)
    }

    /// Starts a subshell that neither the terminal nor Ctrl-C reaches. Returns its id and its future exit code.
    fn detach(&self, part: Part, io: Io) -> Option<(u32, watch::Sender<Option<i32>>)> {
        let mut shell = Shell { terminal: None, ..self.fork()? };
        shell.context.interrupts = watch::channel(()).1;
        let (process, end) = (shell.process.clone(), watch::Sender::new(None));
        let (io, ended) = (Io { stdin: Stdin::from_bytes(b""), ..io }, end.clone());
        let task = labkit_sim::spawn(async move {
            let code = shell.run_part(part, io).await;
            ended.send_replace(Some(code));
        });
        process.set_task(task.abort_handle());
        Some((process.id, end))
    }

    /// Returns the jobs that have a number, oldest first.
    pub fn listed_jobs(&self) -> Vec<Job> {
        self.jobs.iter().filter(|job| job.number.is_some()).cloned().collect()
    }

    /// Finds a job by `%1`, `%%`, `%+`, `%-`, `%START` or `%?PART`. The `%` is optional.
    pub fn job(&self, name: &str) -> Result<Job, String> {
        let mut jobs = self.listed_jobs().into_iter().rev();
        let found = match name.strip_prefix('%').unwrap_or(name) {
            "" | "%" | "+" => jobs.next(),
            "-" => jobs.take(2).next_back(),
            text => match (text.parse::<usize>(), text.strip_prefix('?')) {
                (Ok(number), _) => jobs.find(|job| job.number == Some(number)),
                (_, Some(part)) => jobs.find(|job| job.text.contains(part)),
                _ => jobs.find(|job| job.text.starts_with(text)),
            },
        };
        found.ok_or_else(|| format!("{name}: no such job"))
    }

    /// Replaces each word that starts with `%` by the process id of its job.
    pub fn with_job_ids(&self, words: &[String]) -> Result<Vec<String>, String> {
        let id = |word: &String| self.job(word).map(|job| job.id.to_string());
        words.iter().map(|word| if word.starts_with('%') { id(word) } else { Ok(word.clone()) }).collect()
    }

    /// Returns a line for each of these jobs. Those that have ended lose their number.
    pub fn report_jobs(&mut self, jobs: &[Job], shows_ids: bool) -> String {
        let newest: Vec<u32> = self.listed_jobs().iter().rev().map(|job| job.id).take(2).collect();
        let mut lines = String::new();
        for job in jobs {
            let mark = newest.iter().zip(['+', '-']).find(|(id, _)| **id == job.id).map_or(' ', |own| own.1);
            let id = if shows_ids { format!("{:>5}", job.id) } else { String::new() };
            let (number, sign) = (job.number.unwrap_or_default(), if job.is_running() { " &" } else { "" });
            lines.push_str(&format!("[{number}]{mark} {id} {:<24}{}{sign}\n", job.state(), job.text));
            if !job.is_running() {
                self.unlist(job.id);
            }
        }
        lines
    }

    fn unlist(&mut self, id: u32) {
        self.jobs.iter_mut().filter(|job| job.id == id).for_each(|job| job.number = None);
    }

    /// Forgets a job, which keeps running.
    pub fn disown(&mut self, id: u32) {
        self.jobs.retain(|job| job.id != id);
    }

    /// Waits for a job, which Ctrl-C now interrupts. Returns its exit code.
    pub async fn foreground(&mut self, job: Job) -> i32 {
        let id = job.id;
        let _foreground = Foreground(self.context.processes.clone(), job);
        self.unlist(id);
        self.wait(&[id]).await
    }

    /// Waits for background jobs: those with these ids, or all. A signal with a trap ends the wait. Returns the exit code
    /// of the last job.
    pub async fn wait(&mut self, ids: &[u32]) -> i32 {
        self.jobs.retain(|job| !job.is_inherited);
        let all: Vec<u32> = self.jobs.iter().map(|job| job.id).collect();
        let mut code = 0;
        for id in if ids.is_empty() { &all[..] } else { ids } {
            let Some(mut ended) = self.jobs.iter().find(|job| job.id == *id).map(|job| job.end.subscribe())
            else {
                code = 127;
                continue;
            };
            code = tokio::select! {
                biased;
                end = ended.wait_for(Option::is_some) => end.ok().and_then(|end| *end).unwrap_or_default(),
                signal = self.process.handled_signal() => return signal.exit_code(),
            };
            self.unlist(*id);
        }
        if ids.is_empty() {
            self.jobs.clear();
            return 0;
        }
        code
    }
}
