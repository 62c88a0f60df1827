//! `labkit quiz`: takes a prediction for a quiz of the lab's page, and shows the outcome. The text below a quiz
//! often gives the outcome away, so a terminal shows it only after the prediction.

use clap::Args;
use labkit_live::protocol::replies::{QuizOptionView, QuizView};
use labkit_live::protocol::{Client, requests};
use labkit_notation::keyboard::in_latin_layout;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::text;
use serde_json::json;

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

/// `words` are the number of a quiz and the prediction. Either may be missing.
pub async fn run(screen: &Screen, lab: &dyn Client, words: &[String]) -> Outcome {
    let all =
        lab.ask(requests::Quizzes { language: screen.language, answered: None, is_right: None }).await?;
    let number = words.first().and_then(|word| word.parse::<usize>().ok());
    let prediction = words[usize::from(number.is_some())..].join(" ");
    let is_wanted = |quiz: &&QuizView| number.map_or(quiz.is_current, |number| quiz.number == number);
    let quizzes: Vec<&QuizView> = all.iter().filter(is_wanted).collect();
    match quizzes[..] {
        [] => Err(missing(number, &all)),
        _ if prediction.trim().is_empty() => {
            if screen.json {
                let asked = quizzes.iter().map(|quiz| json!({"number": quiz.number, "text": quiz.text}));
                screen.print_json(&asked.collect::<Vec<_>>());
            } else {
                let texts: Vec<&str> = quizzes.iter().map(|quiz| quiz.text.as_str()).collect();
                screen.print_prose(texts.join("\n\n"));
            }
            Ok(Exit::Passed)
        }
        [quiz] => {
            let is_right = reveal(screen, quiz, &prediction)?;
            let answered = Some(quiz.number);
            lab.ask(requests::Quizzes { language: screen.language, answered, is_right }).await?;
            continue_task(screen, lab, quiz).await
        }
        [first, ..] => {
            let number = first.number;
            Err(Failure::usage(text!("this task has several quizzes"))
                .next(text!("give the number first: labkit quiz {number} {prediction}")))
        }
    }
}

/// Prints the part of the current task that follows a quiz.
async fn continue_task(screen: &Screen, lab: &dyn Client, quiz: &QuizView) -> Outcome {
    if screen.is_terminal && !screen.json && quiz.is_current {
        let task = lab.ask(requests::Task { task: None, commands: false, title_only: false }).await?;
        let text = task.text.for_language(screen.language);
        if let Some((_, end)) =
            quiz_ends(text).find(|(number, end)| *number == quiz.number && *end < text.len())
        {
            screen.print("");
            let rest = text[end..].trim_start_matches('\n');
            screen.print_prose(until_open_quiz(screen, rest, &task.answered_quizzes));
        }
    }
    Ok(Exit::Passed)
}

/// In a terminal, ends the text of a task after its first quiz that is not among `answered`.
pub fn until_open_quiz(screen: &Screen, text: &str, answered: &[usize]) -> String {
    match quiz_ends(text).find(|(number, _)| !answered.contains(number)) {
        Some((_, end)) if screen.is_terminal && end < text.len() => {
            format!(
                "{}\n{}",
                &text[..end],
                screen.localize(text!("The task continues after your prediction."))
            )
        }
        _ => text.to_owned(),
    }
}

/// Returns the number of each quiz in a text, and the position of its end. Its last line has the command that answers it.
fn quiz_ends(text: &str) -> impl Iterator<Item = (usize, usize)> {
    text.match_indices("`labkit quiz ").filter_map(|(start, command)| {
        let number = text[start + command.len()..].split(' ').next()?.parse().ok()?;
        Some((number, text[start..].find('\n').map_or(text.len(), |length| start + length)))
    })
}

fn missing(number: Option<usize>, all: &[QuizView]) -> Failure {
    let known = all.iter().map(|quiz| format!("labkit quiz {}", quiz.number)).collect::<Vec<_>>().join(", ");
    let message = match number {
        _ if all.is_empty() => return Failure::usage(text!("this lab has no quizzes")),
        Some(number) => text!("this lab has no quiz {number}"),
        None => text!("the current task has no quiz"),
    };
    Failure::usage(message).next(text!("available: {known}"))
}

/// Finds an option by its letter, such as `b` or `B)`, or by its position.
fn chosen<'a>(quiz: &'a QuizView, prediction: &str) -> Result<Option<&'a QuizOptionView>, Failure> {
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
    let chosen = chosen(quiz, prediction)?;
    let is_right = chosen.map(|option| option.is_right);
    if screen.json {
        screen.print_json(&json!({"quiz": quiz, "prediction": prediction, "isRight": is_right}));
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
