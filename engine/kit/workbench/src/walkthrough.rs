//! Follows the text of a lab command by command, with its folded commands and with correct answers. It reports a task that
//! labkit calls done before its text ends, and conditions that fail for a student who does what the text says.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::Gaps;
use labkit_course::LabFolder;
use labkit_course::page::{Page, Reader, by_task, up_to_next_section};
use labkit_live::LiveLab;
use labkit_live::session::{Session, TaskPace};
use labkit_sim::World;
use labkit_text::{Language, Text, text};

use crate::paste::{COMMAND_TIMEOUT, READING_TIME, run, script, start};

/// The words with which a line continues a compound command.
const CONTINUING_WORDS: [&str; 7] = ["do", "done", "then", "elif", "else", "fi", "esac"];

enum Problem {
    DoneBefore { command: String },
    FalseAlarm { step: Text },
}

/// Returns the warnings for the lab's author. The world must run in virtual time.
pub fn follow_text(world: World, lab: &LabFolder) -> BoxFuture<'_, Vec<Text>> {
    Box::pin(async move {
        let mut warnings = Vec::new();
        let Some(page) = lab.readme_in(Language::En) else { return warnings };
        let Some(live) = start(&world, lab, TaskPace::Student).await else { return warnings };
        let session = live.session();
        let page = session.fill_in_variants(page);
        let blocks = Page::parse(&page).blocks_for(Reader::Terminal { commands: true });
        let sections: Vec<_> = by_task(&blocks).collect();
        let mut has_skipped = false;
        for (task, blocks) in sections {
            let blocks = if task.is_some() { up_to_next_section(blocks) } else { blocks };
            let scripts: Vec<String> = blocks.iter().filter_map(script).collect();
            let commands: Vec<String> = scripts.iter().flat_map(|script| split_commands(script)).collect();
            let Some(task) = task else {
                for command in &commands {
                    enter(&live, command).await;
                }
                continue;
            };
            if session.task().id != task {
                // The commands of a text need not solve its task.
                has_skipped |= !session.has_task_ended();
                if session.next().await.is_err() {
                    break;
                }
                session.wait_for_setup().await;
            }
            match follow_task(&live, &commands).await {
                Some(Problem::DoneBefore { command }) => warnings.push(text!(
                    "the task {task} is done before its text ends, where this command still changes the cluster: {command}. Describe its result under `endsWith`, or under `needs` of the next task"
                )),
                Some(Problem::FalseAlarm { step }) if !has_skipped => warnings.push(text!(
                    "a student who follows the text of the task {task} gets a notice of a missing step: {step}"
                )),
                _ => {}
            }
        }
        warnings
    })
}

/// Enters the commands of the current task, and returns the first problem.
async fn follow_task(live: &Arc<LiveLab>, commands: &[String]) -> Option<Problem> {
    let session = live.session();
    let mut problem = false_alarm(session).await;
    for command in commands {
        session.settle().await;
        let was_done = session.has_task_ended() && session.missing_steps().await.is_empty();
        let changes = session.changing_commands();
        enter(live, command).await;
        if problem.is_some() {
            continue;
        }
        if was_done && session.changing_commands() > changes {
            let first_line = command.lines().next().unwrap_or_default();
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

/// Returns the first step that labkit reports as missing, although the student has followed the text.
async fn false_alarm(session: &Session) -> Option<Problem> {
    let step = session.missing_steps().await.into_iter().next()?;
    Some(Problem::FalseAlarm { step })
}

/// Runs a command, and gives the student time to read. A question gets its correct answer.
async fn enter(live: &Arc<LiveLab>, command: &str) {
    let words: Vec<&str> = command.split_whitespace().collect();
    match words[..] {
        ["labkit", "answer", question, ..] => answer(live.session(), question).await,
        _ => run(live, command.to_owned(), &Gaps::silent()).await,
    }
    tokio::time::sleep(READING_TIME).await;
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

/// Splits a script into the commands that a reader can click, as `splitCommands` in `book/theme/lab/commands.js` does.
fn split_commands(script: &str) -> Vec<String> {
    let mut commands: Vec<String> = Vec::new();
    let mut delimiter = None;
    for line in script.lines() {
        match commands.last_mut() {
            Some(command) if delimiter.is_some() || continues(command, line) => command.extend(["\n", line]),
            _ if line.trim().is_empty() => {}
            _ => commands.push(line.to_owned()),
        }
        if delimiter.is_none() {
            delimiter = delimiter_of_here_document(line);
        } else if delimiter == Some(line.trim()) {
            delimiter = None;
        }
    }
    commands
}

/// Whether a line belongs to the command before it.
fn continues(command: &str, line: &str) -> bool {
    let first_word = line.split(|letter: char| !letter.is_alphanumeric()).next().unwrap_or_default();
    ["\\", "|", "&&"].iter().any(|end| command.trim_end().ends_with(end))
        || line.starts_with([' ', '\t', '}', ')', '\'', '"'])
        || CONTINUING_WORDS.contains(&first_word)
}

fn delimiter_of_here_document(line: &str) -> Option<&str> {
    let (_, rest) = line.split_once("<<")?;
    let rest = rest.trim_start_matches(['-', ' ', '\'', '"']);
    let word = rest.split(|letter: char| !letter.is_alphanumeric() && letter != '_').next()?;
    if word.is_empty() { None } else { Some(word) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_can_have_several_lines() {
        let commands =
            ["cat <<'END'\na: 1\n\nEND", "echo '\n  b\n' |\nwc", "for n in 1\ndo :\ndone", "cat <<< x", "ls"];
        assert_eq!(split_commands(&commands.join("\n")), commands);
    }
}
