//! `labkit quiz`: takes a prediction for a quiz of the lab's page, and shows the outcome. The text below a quiz
//! often gives the outcome away, so a terminal shows it only after the prediction.

use clap::Args;
use labkit_live::protocol::replies::{QuizOptionView, QuizView};
use labkit_live::protocol::{Client, requests};
use labkit_notation::keyboard::in_latin_layout;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::text;
use serde::Serialize;

use crate::arguments::LabSelector;
use crate::wrapping::hanging;

#[derive(Debug, Args)]
pub struct QuizArguments {
    /// Number of the quiz [default: the quiz of the current task].
    pub number: Option<String>,
    /// The letter of your option, or your own words if the quiz has no options.
    pub prediction: Vec<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

/// A quiz in the JSON output, before the prediction.
#[derive(Serialize)]
struct QuizJson<'a> {
    number: usize,
    text: &'a str,
}

/// The JSON output after a prediction.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct OutcomeJson<'a> {
    quiz: &'a QuizView,
    prediction: &'a str,
    is_right: Option<bool>,
}

/// The place in a task's text at which a quiz ends.
struct QuizEnd {
    number: usize,
    offset: usize,
}

/// Shows a quiz, or takes a prediction for it. `words` are the number of the quiz and the prediction. Either may be missing.
pub async fn run(screen: &Screen, lab: &dyn Client, words: &[String]) -> Outcome {
    let all =
        lab.ask(requests::Quizzes { language: screen.language, answered: None, is_right: None }).await?;
    let number = words.first().and_then(|word| word.parse::<usize>().ok());
    let prediction = if number.is_some() { words[1..].join(" ") } else { words.join(" ") };
    let is_wanted = |quiz: &&QuizView| number.map_or(quiz.is_current, |number| quiz.number == number);
    let quizzes: Vec<&QuizView> = all.iter().filter(is_wanted).collect();
    let Some(&quiz) = quizzes.first() else { return Err(no_such_quiz(number, &all)) };
    if prediction.trim().is_empty() {
        print_quizzes(screen, &quizzes);
        return Ok(Exit::Passed);
    }
    if quizzes.len() > 1 {
        let number = quiz.number;
        return Err(Failure::usage(text!("this task has several quizzes"))
            .next(text!("give the number first: labkit quiz {number} {prediction}")));
    }
    let is_right = reveal(screen, quiz, &prediction)?;
    lab.ask(requests::Quizzes { language: screen.language, answered: Some(quiz.number), is_right }).await?;
    if screen.is_terminal && !screen.json && quiz.is_current {
        print_rest_of_task(screen, lab, quiz).await?;
    }
    Ok(Exit::Passed)
}

fn print_quizzes(screen: &Screen, quizzes: &[&QuizView]) {
    if screen.json {
        let quizzes = quizzes.iter().map(|quiz| QuizJson { number: quiz.number, text: &quiz.text });
        screen.print_json(&quizzes.collect::<Vec<_>>());
    } else {
        let texts: Vec<&str> = quizzes.iter().map(|quiz| quiz.text.as_str()).collect();
        screen.print_prose(texts.join("\n\n"));
    }
}

/// Prints the part of the current task that follows a quiz.
async fn print_rest_of_task(screen: &Screen, lab: &dyn Client, quiz: &QuizView) -> Result<(), Failure> {
    let task = lab.ask(requests::Task { task: None, commands: false, title_only: false }).await?;
    let text = task.text.for_language(screen.language);
    if let Some(end) = quiz_ends(text).find(|end| end.number == quiz.number && end.offset < text.len()) {
        let rest = text[end.offset..].trim_start_matches('\n');
        screen.print("");
        screen.print_prose(until_open_quiz(screen, rest, &task.answered_quizzes));
    }
    Ok(())
}

/// In a terminal, ends the text of a task after its first quiz that is not among `answered`.
pub fn until_open_quiz(screen: &Screen, text: &str, answered: &[usize]) -> String {
    match quiz_ends(text).find(|end| !answered.contains(&end.number)) {
        Some(end) if screen.is_terminal && end.offset < text.len() => {
            let notice = screen.localize(text!("The task continues after your prediction."));
            format!("{}\n{notice}", &text[..end.offset])
        }
        _ => text.to_owned(),
    }
}

/// Finds the quizzes in a task's text. The last line of each has the command that answers it.
fn quiz_ends(text: &str) -> impl Iterator<Item = QuizEnd> {
    text.match_indices("`labkit quiz ").filter_map(|(start, command)| {
        let number = text[start + command.len()..].split(' ').next()?.parse().ok()?;
        let offset = text[start..].find('\n').map_or(text.len(), |length| start + length);
        Some(QuizEnd { number, offset })
    })
}

fn no_such_quiz(number: Option<usize>, all: &[QuizView]) -> Failure {
    if all.is_empty() {
        return Failure::usage(text!("this lab has no quizzes"));
    }
    let known = all.iter().map(|quiz| format!("labkit quiz {}", quiz.number)).collect::<Vec<_>>().join(", ");
    let message = match number {
        Some(number) => text!("this lab has no quiz {number}"),
        None => text!("the current task has no quiz"),
    };
    Failure::usage(message).next(text!("available: {known}"))
}

/// Finds an option by its letter, such as `b` or `B)`, or by its position.
fn find_option<'a>(quiz: &'a QuizView, prediction: &str) -> Result<Option<&'a QuizOptionView>, Failure> {
    let word = &in_latin_layout(prediction.trim_matches([' ', '(', ')', '.']));
    let by_letter = quiz.options.iter().find(|option| option.letter.eq_ignore_ascii_case(word));
    let found = by_letter.or_else(|| quiz.options.get(word.parse::<usize>().ok()?.checked_sub(1)?));
    if found.is_some() || quiz.options.is_empty() {
        return Ok(found);
    }
    let known = quiz.options.iter().map(|option| option.letter.as_str()).collect::<Vec<_>>().join(", ");
    let message = text!("quiz {number} has no option `{prediction}`", number = quiz.number);
    Err(Failure::usage(message).next(text!("available: {known}")))
}

/// Prints the outcome. Returns whether the prediction is right, unless the quiz has no options.
pub fn reveal(screen: &Screen, quiz: &QuizView, prediction: &str) -> Result<Option<bool>, Failure> {
    let chosen = find_option(quiz, prediction)?;
    let is_right = chosen.map(|option| option.is_right);
    if screen.json {
        screen.print_json(&OutcomeJson { quiz, prediction, is_right });
        return Ok(is_right);
    }
    let mut lines = Vec::new();
    let wrong = chosen.filter(|option| !option.is_right);
    for option in wrong.into_iter().chain(quiz.options.iter().filter(|option| option.is_right)) {
        let style = if option.is_right { Style::Green } else { Style::Red };
        let mark = if option.is_right { "✓ " } else { "✗ " };
        let label = if option.is_right { text!("Correct") } else { text!("Your prediction") };
        let line = format!("{}: {}", screen.paint(style, label), option.text);
        lines.extend(hanging(screen, &screen.paint(style, mark), "  ", line));
    }
    if !lines.is_empty() {
        lines.push(String::new());
    }
    lines.extend(screen.wrap("", &quiz.outcome));
    screen.print_lines(lines);
    Ok(is_right)
}
