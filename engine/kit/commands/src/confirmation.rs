//! A question that takes yes or no. The host reads the reply.

use labkit_notation::keyboard::in_latin_layout;
use labkit_screen::{Failure, Screen};
use labkit_text::{Text, text};

pub fn ask(screen: &Screen, question: &Text) {
    screen.terminal.write_output(&format!("{} [y/N] ", screen.wrap("", question).join("\n")));
}

/// The error for a question that nobody can answer.
pub fn unanswered(question: &Text) -> Failure {
    Failure::usage(text!("cannot ask for confirmation: {question}"))
        .next(text!("to confirm, run the command again with --yes"))
}

/// Whether a reply means yes. Prints a note if it means neither yes nor no, because it may be a command that did not run.
pub fn is_yes(screen: &Screen, reply: &str) -> bool {
    let reply = reply.trim().to_lowercase();
    let is_one_of = |words: &[&str]| words.contains(&&*reply) || words.contains(&&*in_latin_layout(&reply));
    if is_one_of(&["y", "yes", "예", "네"]) {
        return true;
    }
    if !is_one_of(&["", "n", "no", "아니요", "아니오"]) {
        screen.print_prose(text!("That counts as no. If you meant to run a command, type it again."));
    }
    false
}
