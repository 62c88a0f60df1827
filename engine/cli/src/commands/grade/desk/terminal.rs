//! The desk in a terminal. It reads one answer from each line, so a script can give them too.

use std::io::BufRead;

use labkit_grader::desk::page::{contradiction, removal, settles, word};
use labkit_grader::desk::{Action, Desk, Done, Leaving, Listing, Refusal, Standing, SubmissionView};
use labkit_reports::finding::Finding;
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

use super::marks::{self, split_word};

/// The number of lines that are shown before and after a marked one.
const CONTEXT_LINES: usize = 2;

const FINDING_INDENT: &str = "        ";

pub(super) fn converse(screen: &Screen, desk: &mut Desk, input: impl BufRead) -> Leaving {
    if let Some(warning) = desk.warning() {
        screen.warn(warning);
    }
    let mut shown = desk.first().map(str::to_owned);
    show(screen, desk, shown.as_deref());
    for line in input.lines().map_while(Result::ok) {
        let (verb, rest) = split_word(&line);
        let view = shown.as_deref().and_then(|student| desk.view(student));
        let student = shown.clone().unwrap_or_default();
        let action = match (verb.to_lowercase().as_str(), view) {
            ("q", _) => break,
            ("a", _) if desk.has_facts() => return Leaving::Accepted,
            ("r", Some(_)) => Ok(Action::Right),
            ("w", Some(view)) => mistakes(&view, rest).map(Action::Wrong),
            ("u", _) => {
                let example = if rest.is_empty() { desk.last_example().unwrap_or_default() } else { rest };
                Ok(Action::Withdraw(example.to_owned()))
            }
            ("n" | "s", _) => {
                let next =
                    if rest.is_empty() { desk.next(&student).or(shown.as_deref()) } else { Some(rest) };
                shown = next.map(str::to_owned);
                show(screen, desk, shown.as_deref());
                continue;
            }
            (verb, Some(_)) if marks::VERBS.contains(&verb) => {
                marks::parse(verb, rest, &desk.rubrics(&student)).map_err(Refusal::Other)
            }
            (verb, view) => {
                show_more(screen, desk, verb, view.as_ref());
                continue;
            }
        };
        let is_mark = matches!(action, Ok(Action::Mark { .. }));
        match action.and_then(|action| desk.act(&student, action)) {
            Ok(Done { notices, moves_on }) => {
                notices.iter().for_each(|notice| screen.print_indented("  ", notice));
                if moves_on {
                    shown = desk.first().map(str::to_owned);
                }
                if is_mark {
                    marks::show(screen, &desk.rubrics(&student), desk.group(&student).len());
                } else {
                    show(screen, desk, shown.as_deref());
                }
            }
            Err(refusal) => show_refusal(screen, desk, &student, refusal),
        }
    }
    Leaving::Finished
}

/// Returns the differences with these numbers. Without a number, it returns those that are marked.
fn mistakes(view: &SubmissionView<'_>, numbers: &str) -> Result<Vec<String>, Refusal> {
    if numbers.trim().is_empty() {
        return Ok(view
            .differences
            .iter()
            .filter(|difference| difference.is_marked)
            .map(|difference| difference.id.to_owned())
            .collect());
    }
    let id = |number: &str| {
        let difference =
            number.parse::<usize>().ok().and_then(|number| view.differences.get(number.checked_sub(1)?));
        difference
            .map(|difference| difference.id.to_owned())
            .ok_or_else(|| Refusal::Other(text!("there is no difference {number}")))
    };
    numbers.split([' ', ',']).filter(|number| !number.is_empty()).map(id).collect()
}

fn show(screen: &Screen, desk: &Desk, student: Option<&str>) {
    let counts = desk.counts();
    let settled = counts.right + counts.wrong;
    let progress = text!("{settled} of {total} grades are final", total = settled + counts.open);
    screen.print("");
    let Some(view) = student.and_then(|student| desk.view(student)) else {
        screen.print(screen.paint(Style::Bold, progress));
        return screen.print_prose(text!(
            "q: write the grades · u: undo · l: list the class · s STUDENT: show a submission"
        ));
    };
    screen.print(format!(
        "{}  {}",
        screen.paint(Style::Bold, view.student),
        screen.paint(Style::Dim, progress)
    ));
    for file in view.files.iter().filter(|file| file.is_marked) {
        print_file(screen, file, true);
    }
    screen.print("");
    if desk.has_facts() {
        screen.print_prose(text!("Unlike the solution, it does not meet these"));
    } else if !view.differences.is_empty() {
        screen.print_prose(text!("Checks that did not pass"));
    }
    for (number, difference) in (1..).zip(&view.differences) {
        let title = difference.title.for_language(screen.language);
        if difference.standing == Standing::Right {
            let accepted = screen.localize(text!("{title} (already accepted)"));
            screen.print(screen.paint(Style::Dim, format!("  {number:>2}     {accepted}")));
            continue;
        }
        let mark = if difference.is_marked { screen.paint(Style::Red, "[x]") } else { "[ ]".to_owned() };
        screen.print(format!("  {number:>2} {mark} {}", screen.paint(Style::Bold, title)));
        let finding =
            Finding { command: None, work: Vec::new(), places: Vec::new(), ..difference.finding.clone() };
        for line in finding.lines(screen.language, screen.width.saturating_sub(FINDING_INDENT.len())) {
            screen.print(format!("{FINDING_INDENT}{}", line.text()));
        }
    }
    let rubrics = desk.rubrics(view.student);
    marks::show(screen, &rubrics, desk.group(view.student).len());
    screen.print("");
    screen.print_prose(settles(desk, &view));
    if !desk.has_facts() || rubrics.len() > 1 {
        screen.print_prose(marks::help());
    }
    if !desk.has_facts() {
        return screen.print_prose(text!("n: the next submission · q: write the grades · ?: more"));
    }
    if let Some(removal) = removal(&view) {
        screen.print_prose(removal);
    }
    screen.print_prose(text!(
        "r: right · w: wrong, as marked · w 1 3: exactly these are mistakes, and the others become free for everybody · m: mark by hand · ?: more"
    ));
}

/// Handles the answers that only show something.
fn show_more(screen: &Screen, desk: &Desk, verb: &str, view: Option<&SubmissionView<'_>>) {
    match (verb, view) {
        ("f", Some(view)) => view.files.iter().for_each(|file| print_file(screen, file, false)),
        ("p", Some(view)) => view.pods.iter().for_each(|pod| screen.print(format!("  {}", pod.join("  ")))),
        ("t", _) => screen.print(desk.task()),
        ("l", _) => desk.standings().for_each(|(student, standing)| {
            screen.print(Text::joined([&Text::plain(student), &word(standing)], "  "))
        }),
        _ => {
            screen.print_prose(text!(
                "t: the task · f: all files · p: the pods · n: skip · l: list the class · s STUDENT: show a submission · u: undo · a: accept the checks as they are · q: write the grades"
            ));
            screen.print_prose(marks::help());
        }
    }
}

fn show_refusal(screen: &Screen, desk: &Desk, student: &str, refusal: Refusal) {
    match refusal {
        Refusal::Other(problem) => screen.print_prose(problem),
        Refusal::Contradiction { example, difference } => {
            let own = desk.view(student).map(|view| view.files).unwrap_or_default();
            for (name, files) in
                [(desk.name_of_example(&example), desk.files_of_example(&example)), (student, own)]
            {
                screen.print(screen.paint(Style::Bold, name));
                files.iter().for_each(|file| print_file(screen, file, false));
            }
            screen.print_prose(contradiction(desk.name_of_example(&example), &difference));
            screen.print_prose(text!("To take that decision back, enter: u {example}"));
        }
    }
}

fn print_file(screen: &Screen, file: &Listing, only_marked: bool) {
    screen.print(format!("  {}", screen.paint(Style::Cyan, &file.path)));
    let marked: Vec<usize> =
        file.lines.iter().filter(|line| !line.marks.is_empty()).map(|line| line.number).collect();
    for line in &file.lines {
        if only_marked && marked.iter().all(|number| number.abs_diff(line.number) > CONTEXT_LINES) {
            continue;
        }
        let marks: String = line.marks.iter().map(|mark| format!(" ({mark})")).collect();
        let number = screen.paint(Style::Dim, format!("{:>6}", line.number));
        screen.print(format!("{number}  {}{}", line.text, screen.paint(Style::Yellow, marks)));
    }
    if file.omitted > 0 && !only_marked {
        screen.print_indented("  ", text!("Lines not shown: {count}", count = file.omitted));
    }
}
