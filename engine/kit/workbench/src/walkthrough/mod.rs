//! Follows the text of a lab command by command, with its folded commands and with correct answers. It reports commands that
//! fail, a task that labkit calls done before its text ends, and conditions that fail for a student who does what the text
//! says.
//!
//! - `commands`: finds the commands of a page.

mod commands;

use futures::future::BoxFuture;
use labkit_cluster::shell::absolute;
use labkit_course::LabFolder;
use labkit_course::page::{Block, Kind, Page, Reader, by_task, up_to_next_section};
use labkit_course::translations::choose;
use labkit_live::session::Session;
use labkit_sim::{ComponentState, World};
use labkit_text::{Language, Text, text};

use crate::paste::{COMMAND_TIMEOUT, READING_TIME, on_terminal_of, patience};
use crate::typist::{Ending, Typist};
pub use commands::MAY_FAIL;
use commands::{Command, commands_of};

enum Problem {
    DoneBefore { command: String },
    FalseAlarm { step: Text },
}

/// A student who is following a page.
struct Walk {
    typist: Typist,
    /// The name of the page's file.
    file: String,
    page: String,
    /// Whether the student has done all that the text says so far. Otherwise, failures are to be expected.
    is_on_track: bool,
    warnings: Vec<Text>,
}

/// Returns the warnings for the lab's author. The world must run in virtual time.
pub fn follow_text(world: World, lab: &LabFolder) -> BoxFuture<'_, Vec<Text>> {
    Box::pin(async move {
        let Some(mut walk) = Walk::start(&world, lab).await else { return Vec::new() };
        if !lab.lab.guided {
            walk.follow_tasks().await;
        } else if let Some(check) = walk.follow_from_top().await.first() {
            walk.warnings.push(text!("a student who follows the page fails the check {check}"));
        }
        walk.warnings
    })
}

/// Follows the page of a guided lab. Returns the checks of the first task that stays open, as `TASK/CHECK`, or `None` if
/// the lab does not start.
pub fn failed_checks(world: World, lab: &LabFolder) -> BoxFuture<'_, Option<Vec<String>>> {
    Box::pin(async move { Some(Walk::start(&world, lab).await?.follow_from_top().await) })
}

impl Walk {
    async fn start(world: &World, lab: &LabFolder) -> Option<Walk> {
        let (language, _) = choose(&lab.readme, Language::En)?;
        let typist = Typist::start(world, lab, Language::En).await?;
        let page = typist.live().session().fill_in_variants(&lab.readme_with_gaps(language)?);
        let file = language.markdown_file("README");
        Some(Walk { typist, file, page, is_on_track: true, warnings: Vec::new() })
    }

    fn session(&self) -> Session {
        self.typist.live().session().clone()
    }

    /// Enters all commands of a guided lab. Returns the failed checks of the first task that stays open.
    async fn follow_from_top(&mut self) -> Vec<String> {
        let page = self.page.clone();
        let blocks = Page::parse(&page).blocks_for(Reader::Terminal { commands: true });
        for section in blocks.chunk_by(|_, next| !matches!(next.kind, Kind::Heading { .. })) {
            for command in commands_of(&page, section) {
                let ending = self.typist.follow(&on_terminal_of(self.session().lab(), &command.text)).await;
                self.note(&command, &ending, section);
            }
        }
        tokio::time::sleep(2 * COMMAND_TIMEOUT).await;
        let session = self.session();
        let report = session.check().await;
        // In a live lab, a check that has not passed is still open, and not failed.
        let open =
            report.checks().filter(|(task, check)| *task == session.task().id && !check.verdict.is_good());
        open.map(|(task, check)| check.qualified_id(task)).collect()
    }

    /// Enters the commands of each task, and opens the next one.
    async fn follow_tasks(&mut self) {
        let page = self.page.clone();
        let session = self.session();
        let blocks = Page::parse(&page).blocks_for(Reader::Terminal { commands: true });
        let sections: Vec<_> = by_task(&blocks).collect();
        let mut has_skipped = false;
        for (task, blocks) in sections {
            let Some(task) = task else {
                for command in commands_of(&page, blocks) {
                    self.enter(&command, blocks).await;
                }
                continue;
            };
            if session.task().id != task {
                // The commands of a text need not solve its task.
                has_skipped |= !session.has_task_ended();
                self.is_on_track &= !has_skipped;
                if session.next().await.is_err() {
                    break;
                }
                session.wait_for_setup().await;
            }
            match self.follow_task(up_to_next_section(blocks)).await {
                Some(Problem::DoneBefore { command }) => self.warnings.push(text!(
                    "the task {task} is done before its text ends, where this command still changes the cluster: {command}. Describe its result under `endsWith`, or under `needs` of the next task"
                )),
                Some(Problem::FalseAlarm { step }) if !has_skipped => self.warnings.push(text!(
                    "a student who follows the text of the task {task} gets a notice of a missing step: {step}"
                )),
                _ => {}
            }
        }
    }

    /// Enters the commands of the current task, and returns the first problem.
    async fn follow_task(&mut self, blocks: &[Block<'_>]) -> Option<Problem> {
        let session = &self.session();
        let commands = commands_of(&self.page, blocks);
        let mut problem = false_alarm(session).await;
        for command in &commands {
            session.settle().await;
            let was_done = session.has_task_ended() && session.missing_steps().await.is_empty();
            let changes = session.changing_commands();
            self.enter(command, blocks).await;
            if problem.is_some() {
                continue;
            }
            if was_done && session.changing_commands() > changes {
                let first_line = command.text.lines().next().unwrap_or_default();
                problem = Some(Problem::DoneBefore { command: first_line.to_owned() });
            } else if !session.has_task_ended() {
                problem = false_alarm(session).await;
            }
        }
        if !commands.is_empty() {
            finish(session).await;
        }
        if problem.is_none() && session.has_task_ended() {
            problem = false_alarm(session).await;
        }
        problem
    }

    /// Runs a command, and gives the student time to read. A question gets its correct answer.
    async fn enter(&mut self, command: &Command, blocks: &[Block<'_>]) {
        let session = self.session();
        let words: Vec<&str> = command.text.split_whitespace().collect();
        if let ["labkit", "answer", question, ..] = words[..] {
            answer(&session, question).await;
        } else {
            let typed = on_terminal_of(session.lab(), &command.text);
            let ending = self.typist.enter(&typed, patience(&command.text)).await;
            if ending == Ending::Endless {
                self.typist.open_another_terminal().await;
            }
            // A command may be meant to fail while a component is down, or while a puzzle is unsolved.
            let is_up = session
                .cluster()
                .components()
                .iter()
                .all(|component| component.state == ComponentState::Running);
            if is_up && !session.lab().is_puzzle(session.task()) {
                self.note(command, &ending, blocks);
            }
        }
        tokio::time::sleep(READING_TIME).await;
    }

    /// Warns about the first command that fails. The later failures may follow from it.
    fn note(&mut self, command: &Command, ending: &Ending, blocks: &[Block<'_>]) {
        let text: String = blocks.iter().map(|block| &*block.source).collect();
        let obstacle = ending.obstacle(&command.text, &text).filter(|_| !command.may_fail);
        if let Some(error) = obstacle
            && self.is_on_track
        {
            let mut warning = text!(
                "{file}:{line}: `{command}` fails: {error}",
                file = self.file,
                line = command.line,
                command = command.text.lines().next().unwrap_or_default()
            );
            if let Some(file) = self.missing_file(&command.text, error) {
                let advice =
                    text!("If the lab has this file, hand it out in lab.yaml with `files: [{file}]`");
                warning = Text::joined([&warning, &advice], ". ");
            }
            self.warnings.push(warning);
        }
        // A program that labkit lacks is a cause of its own.
        let is_lost = obstacle.is_some() && matches!(ending, Ending::Failed(_));
        self.is_on_track &= !is_lost && *ending != Ending::Edited;
    }

    /// Returns the path in a command that its error names, and that the student's folder lacks.
    fn missing_file<'a>(&self, command: &'a str, error: &str) -> Option<&'a str> {
        let is_missing = |word: &&str| {
            let is_path = word.contains(['.', '/']) && !word.contains(':') && !word.starts_with(['/', '-']);
            let path = absolute(self.typist.directory(), word);
            is_path && error.contains(word) && self.typist.live().files().is_directory(&path).is_none()
        };
        command.split([' ', '=']).find(is_missing)
    }
}

/// Returns the first step that labkit reports as missing, although the student has followed the text.
async fn false_alarm(session: &Session) -> Option<Problem> {
    let step = session.missing_steps().await.into_iter().next()?;
    Some(Problem::FalseAlarm { step })
}

async fn answer(session: &Session, question: &str) {
    for correct in session.correct_answers(question).await {
        if session.answer(question, correct).await.is_ok() {
            return;
        }
    }
}

/// Waits for the cluster, and answers the questions for which the text has no command.
async fn finish(session: &Session) {
    session.settle().await;
    if session.has_task_ended() {
        return;
    }
    tokio::time::sleep(COMMAND_TIMEOUT).await;
    let questions: Vec<String> = session.task().answer_checks().map(|check| check.id.clone()).collect();
    for question in &questions {
        answer(session, question).await;
    }
    session.settle().await;
}
