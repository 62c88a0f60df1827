//! `labkit review`: asks the items of a review. A person answers at a prompt. A script gets one item at a time, and passes
//! the answer to the next command.

use labkit_commands::{confirmation, quiz};
use labkit_course::page::{Page, QuizId};
use labkit_course::syllabus::Lesson;
use labkit_live::protocol::replies::QuizView;
use labkit_live::readme::quiz_for_review;
use labkit_notation::keyboard::in_latin_layout;
use labkit_practice::record::{Event, Fact};
use labkit_practice::today::{Exercise, Item, NextReview, Review, ReviewState};
use labkit_screen::{Failure, Screen, Style};
use labkit_text::{Language, Text, text};
use serde_json::json;

use crate::today::reading;
use crate::today::study::Study;

/// The answer to a reading.
const DONE: &str = "done";

/// Reads a line that the student types. Returns `None` at the end of the input.
pub type ReadLine<'a> = &'a dyn Fn() -> Option<String>;

/// What the student does at a prompt.
enum Reply {
    Answered(Event),
    Skipped,
    Quit,
}

/// Asks the quick items, and offers the labs. Returns the lab that the student wants to start.
pub fn ask(screen: &Screen, study: &mut Study, read_line: ReadLine<'_>) -> Result<Option<String>, Failure> {
    let review = study.today().review;
    if review.state == ReviewState::None {
        screen.print_prose(describe_next_review(&review));
        return Ok(None);
    }
    if review.state == ReviewState::Ahead {
        screen.print_prose(describe_next_review(&review));
        if !confirm(screen, &text!("Go over today's misses now?"), read_line) {
            return Ok(None);
        }
        screen.print("");
    }
    let mut events = Vec::new();
    for (number, item) in (1..).zip(&review.items) {
        print_head(screen, item, number, review.items.len());
        if let Exercise::Lab { .. } = item.exercise {
            let others = review.waiting.iter().filter(|other| matches!(other.exercise, Exercise::Lab { .. }));
            if let Some(lab) = offer_labs(screen, item, others, read_line) {
                return Ok(Some(lab));
            }
        } else {
            match prompt(screen, study, item, read_line)? {
                Reply::Answered(event) => events.push(event),
                Reply::Skipped => {
                    if let Exercise::Quiz { id, .. } = &item.exercise {
                        events.push(study.store(Fact::Skip { quiz: id.clone() })?);
                    }
                }
                Reply::Quit => break,
            }
        }
        screen.print("");
    }
    for event in events {
        study.record.add(event);
    }
    screen.print_prose(describe_next_review(&study.today().review));
    Ok(None)
}

/// Prints the first item of the review, and how to answer it.
pub fn show(screen: &Screen, study: &Study) -> Result<(), Failure> {
    let review = study.today().review;
    let first = review.items.first();
    if screen.json {
        let mut question = None;
        if let Some(Item { exercise: Exercise::Quiz { lesson, id, .. }, .. }) = first {
            question = Some(load_quiz(study, lesson, id, screen.language)?.text);
        }
        screen.print_json(&json!({"review": review.view(screen.language), "question": question}));
        return Ok(());
    }
    if review.state != ReviewState::Due {
        screen.print_prose(describe_next_review(&review));
    }
    let Some(item) = first else { return Ok(()) };
    if review.state == ReviewState::Ahead {
        screen.print("");
    }
    print_head(screen, item, 1, review.items.len());
    let advice = match &item.exercise {
        Exercise::Quiz { .. } => {
            print_exercise(screen, study, item)?;
            text!("To answer, choose an option. For example: `labkit review a`")
        }
        Exercise::Reading { .. } => {
            print_exercise(screen, study, item)?;
            text!("When you have read it, run `labkit review done`.")
        }
        Exercise::Lab { name } => {
            print_section(screen, item);
            text!("To start it, run `labkit shell {name}`.")
        }
    };
    screen.print_prose(advice);
    Ok(())
}

/// Takes the answer to the first item of the review, and goes on to the next one that is due.
pub fn answer(screen: &Screen, study: &mut Study, answer: &str) -> Result<(), Failure> {
    if !is_answer(answer) {
        return Err(not_an_answer(study, answer));
    }
    let review = study.today().review;
    let Some(item) = review.items.first() else {
        return Err(
            Failure::usage(text!("there is nothing to review now")).next(describe_next_review(&review))
        );
    };
    let event = take_answer(screen, study, item, answer)?;
    study.record.add(event);
    if screen.json {
        return Ok(());
    }
    screen.print("");
    let review = study.today().review;
    if review.state == ReviewState::Due {
        return show(screen, study);
    }
    screen.print_prose(describe_next_review(&review));
    Ok(())
}

/// Whether a word is the letter of an option, or `done`. On the command line, a number is not the position of an
/// option: the student may mean a lab or a session.
fn is_answer(word: &str) -> bool {
    let letter = word.trim_matches([' ', '(', ')', '.']);
    let is_letter = letter.chars().count() == 1 && letter.chars().all(char::is_alphabetic);
    is_letter || word.eq_ignore_ascii_case(DONE)
}

fn not_an_answer(study: &Study, word: &str) -> Failure {
    let failure = Failure::usage(text!(
        "labkit review takes the letter of an option, or `done` after a reading, but not `{word}`"
    ));
    if reading::find(study, word).is_ok() {
        return failure.next(text!("to read that text again, run labkit review --read {word}"));
    }
    failure.next(text!("to see what is due, run labkit review"))
}

/// Prints a quiz or a reading, and asks until the student answers, skips or quits.
fn prompt(
    screen: &Screen,
    study: &Study,
    item: &Item<'_>,
    read_line: ReadLine<'_>,
) -> Result<Reply, Failure> {
    print_exercise(screen, study, item)?;
    let is_reading = matches!(item.exercise, Exercise::Reading { .. });
    let label = if is_reading {
        text!("Press Enter when you have read it (s skips, q quits):")
    } else {
        text!("Your answer (s skips, q quits):")
    };
    loop {
        screen.terminal.write_output(&format!("{} ", screen.paint(Style::Cyan, &label)));
        let Some(line) = read_line() else {
            screen.print("");
            return Ok(Reply::Quit);
        };
        let answer = match pressed_key(&line).as_str() {
            "q" => return Ok(Reply::Quit),
            "s" => return Ok(Reply::Skipped),
            "" if is_reading => DONE,
            "" => continue,
            _ => line.trim(),
        };
        match take_answer(screen, study, item, answer) {
            Ok(event) => return Ok(Reply::Answered(event)),
            Err(failure) => failure.report(screen),
        }
    }
}

/// Prints the outcome, and stores the answer.
fn take_answer(screen: &Screen, study: &Study, item: &Item<'_>, answer: &str) -> Result<Event, Failure> {
    let is_right = match &item.exercise {
        Exercise::Quiz { lesson, id, .. } => {
            let view = load_quiz(study, lesson, id, screen.language)?;
            quiz::reveal(screen, &view, answer)? != Some(false)
        }
        Exercise::Reading { .. } if answer.eq_ignore_ascii_case(DONE) => {
            if screen.json {
                screen.print_json(&json!({"isRight": true}));
            }
            true
        }
        Exercise::Reading { .. } => {
            return Err(Failure::usage(text!("this item of the review is a text to read"))
                .next(text!("when you have read it, run labkit review done")));
        }
        Exercise::Lab { name } => {
            return Err(Failure::usage(text!("this item of the review is solved in a cluster"))
                .next(format!("labkit shell {name}")));
        }
    };
    if !is_right && !screen.json {
        screen.print("");
        print_section(screen, item);
    }
    study.store(item.exercise.answered(is_right).expect("a quiz and a reading have an event"))
}

/// Offers one lab after another, until the student takes one.
fn offer_labs<'a>(
    screen: &Screen,
    first: &'a Item<'a>,
    others: impl Iterator<Item = &'a Item<'a>>,
    read_line: ReadLine<'_>,
) -> Option<String> {
    for (index, item) in [first].into_iter().chain(others).enumerate() {
        let Exercise::Lab { name } = &item.exercise else { continue };
        if index > 0 {
            screen.print("");
            screen.print_prose(screen.paint(Style::Bold, text!("Or instead: {title}", title = item.title)));
            screen.print_prose(screen.paint(Style::Dim, &item.reason));
        }
        print_section(screen, item);
        let question = text!(
            "It takes about {minutes} min in a cluster. Start it now (s skips, q quits)?",
            minutes = item.minutes
        );
        confirmation::ask(screen, &question);
        let reply = read_line()?;
        match pressed_key(&reply).as_str() {
            "q" => return None,
            "s" => {}
            _ if confirmation::is_yes(screen, &reply) => {
                screen.print("");
                return Some(name.clone());
            }
            _ => {}
        }
    }
    None
}

/// Returns the key that a line stands for, in any letter case and keyboard layout.
fn pressed_key(line: &str) -> String {
    in_latin_layout(line.trim()).to_lowercase()
}

fn confirm(screen: &Screen, question: &Text, read_line: ReadLine<'_>) -> bool {
    confirmation::ask(screen, question);
    read_line().is_some_and(|reply| confirmation::is_yes(screen, &reply))
}

fn print_head(screen: &Screen, item: &Item<'_>, number: usize, total: usize) {
    let head = text!("Review, {number} of {total}: {title}", title = item.title);
    screen.print_prose(screen.paint(Style::Bold, head));
    screen.print_prose(screen.paint(Style::Dim, &item.reason));
    screen.print("");
}

fn print_exercise(screen: &Screen, study: &Study, item: &Item<'_>) -> Result<(), Failure> {
    if let Exercise::Quiz { lesson, id, .. } = &item.exercise {
        reading::print_context(screen, study, lesson, id)?;
        screen.print_prose(load_quiz(study, lesson, id, screen.language)?.text);
    } else if let Some(section) = &item.section {
        reading::print(screen, study, section)?;
    }
    screen.print("");
    Ok(())
}

/// Says which section teaches an item, and how to read it.
fn print_section(screen: &Screen, item: &Item<'_>) {
    if let Some(section) = &item.section {
        let command = reading::command(section);
        screen.print_prose(text!("Taught in {section}. To read it: `{command}`", section = section.title()));
    }
}

/// Loads a quiz in the student's language, or in English if the translation lacks it or its options.
fn load_quiz(study: &Study, lesson: &Lesson, id: &QuizId, language: Language) -> Result<QuizView, Failure> {
    for written_in in [language, Language::En] {
        let (_, markdown) = reading::load(study, lesson, written_in)?;
        let quizzes = Page::parse(&markdown).quizzes();
        if let Some(placed) = quizzes.iter().find(|placed| placed.position == id.position)
            && !placed.quiz.options.is_empty()
        {
            return Ok(quiz_for_review(language, id.position, &placed.quiz));
        }
    }
    Err(Failure::usage(text!("this lab has no quiz {number}", number = id.position)))
}

/// Says what is left today, or when the next review is.
fn describe_next_review(review: &Review<'_>) -> Text {
    if review.state == ReviewState::Due {
        let count = review.items.len() + review.waiting.len();
        return text!(
            "{count} more item is due. To go on, run labkit review."
                | "{count} more items are due. To go on, run labkit review."
        );
    }
    match review.next {
        Some(next) => text!("Nothing is due now. Your next review is {when}.", when = when(next)),
        None => text!(
            "Nothing to review. A wrong prediction or answer, a hint, or a drill that you miss returns here on the next day."
        ),
    }
}

/// Formats the day of the next review, such as `tomorrow` or `in 3 days`.
pub(crate) fn when(next: NextReview) -> Text {
    if next.days == 1 { text!("tomorrow") } else { text!("in {days} days", days = next.days) }
}
