//! `labkit check`: checks the running lab and explains what is still missing.

use labkit_lab::Language;

use crate::arguments::LiveArguments;
use crate::commands::live::ask;
use crate::control::replies::{CheckResults, CheckStatus, CheckView, Question, TaskView};
use crate::control::{Request, select_lab};
use crate::failure::{Exit, Outcome};
use crate::screen::{NO_BREAK, Screen, Style, localized, pad, wrap};

/// How much to print. Each level omits more than the one before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Detail {
    All,
    /// Completed tasks take one line each.
    CurrentTask,
    /// Only the first failing check is explained.
    FirstFailure,
    /// Completed and future tasks are omitted.
    Minimal,
}

pub fn run(screen: &Screen, arguments: LiveArguments) -> Outcome {
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    let checked: CheckResults = ask(screen, &lab, &Request::Check {})?;
    let exit = match (checked.bugs.is_empty(), checked.points == checked.points_max) {
        (false, _) => Exit::Bug,
        (true, true) => Exit::Passed,
        (true, false) => Exit::Failed,
    };
    if screen.json {
        screen.print_json(&checked);
        return Ok(exit);
    }
    page(screen, &checked, Detail::All).iter().for_each(|line| screen.print(line));
    Ok(exit)
}

/// Returns the lines that `labkit check` prints.
pub fn page(screen: &Screen, checked: &CheckResults, detail: Detail) -> Vec<String> {
    let title = checked.title.for_language(screen.language);
    // The name is printed because several labs may be running.
    let head = format!("{}: {title}", screen.paint(Style::Bold, &checked.lab));
    let mut page: Vec<String> = wrap(&head, screen.prose_width(), "").lines().map(str::to_owned).collect();
    page.extend(tasks(screen, checked, detail));
    page.push(String::new());
    page.push(points(screen, checked));
    let questions = questions(screen, &checked.questions);
    page.extend((!questions.is_empty()).then(String::new));
    page.extend(questions);
    page.extend(bugs(screen, checked));
    page.extend(next(screen, checked));
    page
}

/// Returns the tasks with their checks.
pub fn tasks(screen: &Screen, checked: &CheckResults, detail: Detail) -> Vec<String> {
    let language = screen.language;
    let (mut page, mut has_explained) = (Vec::new(), false);
    for (index, task) in checked.tasks.iter().enumerate() {
        let title = task.title.as_ref().map_or(task.id.as_str(), |title| title.for_language(language));
        let number = localized!(language, "Task {}", "과제 {}", index + 1);
        let is_done = checked.current_task.is_none_or(|current| index < current);
        if !task.begun {
            if detail != Detail::Minimal {
                page.extend(wrapped(screen, Style::Dim, &format!("{number} {title}"), "  "));
            }
            continue;
        }
        if is_done && detail != Detail::All {
            if detail != Detail::Minimal {
                let (style, text) = match points_of(task) {
                    (points, max) if points < max => {
                        (Style::Red, format!("✗ {number} {title}  {points}/{max}"))
                    }
                    _ => (Style::Green, format!("✓ {number} {title}")),
                };
                page.extend(wrapped(screen, style, &text, "  "));
            }
            continue;
        }
        let head = format!("{} {title}", screen.paint(Style::Bold, &number));
        page.extend(wrap(&head, screen.prose_width(), "").lines().map(str::to_owned));
        for check in &task.checks {
            let explains = matches!(detail, Detail::All | Detail::CurrentTask) || !has_explained;
            let lines = check_lines(screen, check, explains, is_done);
            has_explained |= lines.len() > 1 && is_open(check);
            page.extend(lines);
        }
    }
    page
}

/// Returns the points of a task and their maximum.
pub fn points_of(task: &TaskView) -> (u32, u32) {
    let sum = |points: fn(&CheckView) -> u32| task.checks.iter().map(points).sum();
    (sum(|check| check.points), sum(|check| check.points_max))
}

fn wrapped(screen: &Screen, style: Style, text: &str, hanging: &str) -> Vec<String> {
    let text = wrap(text, screen.prose_width(), hanging);
    text.trim_start().lines().map(|line| screen.paint(style, line)).collect()
}

/// `7/15 points`
pub fn points(screen: &Screen, checked: &CheckResults) -> String {
    let points = format!("{}/{}", checked.points, checked.points_max);
    let style = if checked.points == checked.points_max { Style::Green } else { Style::Yellow };
    format!("{} {}", screen.paint(style, &points), localized!(screen.language, "points", "점"))
}

/// Returns the panics of components. Each is a bug in labkit.
pub fn bugs(screen: &Screen, checked: &CheckResults) -> Vec<String> {
    let line = |bug: &String| localized!(screen.language, "bug in labkit: {bug}", "labkit의 버그: {bug}");
    checked.bugs.iter().flat_map(|bug| wrapped(screen, Style::Red, &line(bug), "  ")).collect()
}

/// Returns the symbol, style and word for a check's status.
pub fn status_label(screen: &Screen, check: &CheckView) -> (&'static str, Style, String) {
    let language = screen.language;
    match check.verdict {
        CheckStatus::Passed => ("✓", Style::Green, localized!(language, "done", "완료")),
        CheckStatus::SoFar => ("✓", Style::Cyan, localized!(language, "so far", "현재까지 충족")),
        CheckStatus::Failed if !check.can_still_pass => {
            ("✗", Style::Red, localized!(language, "not right", "맞지 않음"))
        }
        CheckStatus::NotYet | CheckStatus::Failed => {
            ("…", Style::Yellow, localized!(language, "not yet", "아직 아님"))
        }
        CheckStatus::Skipped => ("-", Style::Dim, localized!(language, "later", "나중에")),
    }
}

fn is_open(check: &CheckView) -> bool {
    !matches!(check.verdict, CheckStatus::Passed | CheckStatus::SoFar | CheckStatus::Skipped)
}

/// Returns the line of a check and, if `explains` is set, what is missing. The hint is omitted once the task is over.
fn check_lines(screen: &Screen, check: &CheckView, explains: bool, is_task_over: bool) -> Vec<String> {
    let language = screen.language;
    let (mark, style, word) = match status_label(screen, check) {
        (_, Style::Yellow, _) if is_task_over => {
            ("-", Style::Dim, localized!(language, "not done", "하지 않음"))
        }
        label => label,
    };
    let title = check.title.for_language(language);
    let points = format!("{}/{}", check.points, check.points_max);
    let result = format!("{points}  {word}").replace(' ', &NO_BREAK.to_string());
    let head = wrap(&format!("{title}  {result}"), screen.prose_width(), "    ");
    let head = format!("  {} {}", screen.paint(style, mark), head.trim_start());
    let mut lines: Vec<String> = head.lines().map(str::to_owned).collect();
    if !is_open(check) || check.unanswered.is_some() || !explains {
        return lines;
    }
    let expected = localized!(language, "expected", "기대");
    let actual = localized!(language, "found", "실제");
    let error = localized!(language, "error", "오류");
    let look = localized!(language, "look at", "살펴볼 것");
    let hint = check.hint.as_ref().map(|hint| hint.for_language(language).to_owned());
    let (wanted, found) = check.expected_and_actual(language);
    // Expressions, requests and whole objects are hard to read. They are omitted if the check has a hint.
    let is_code = (check.expects_expression || check.expects_messages) && hint.is_some();
    let shows_found = !is_code || !(check.expects_messages || found.contains(['{', '[']));
    let rows = [
        (expected, (!is_code).then(|| wanted.to_owned())),
        (actual, shows_found.then(|| found.to_owned())),
        (error, check.error.clone()),
        (look, hint.filter(|_| !is_task_over)),
    ];
    for (label, text) in rows {
        if let Some(text) = text.filter(|text| !text.is_empty()) {
            lines.extend(row(screen, &label, &text).lines().map(str::to_owned));
        }
    }
    lines
}

/// Formats a label with its text, such as `expected  a text`. Further lines are aligned with the text.
pub fn row(screen: &Screen, label: &str, text: &str) -> String {
    let columns = match screen.language {
        Language::En => 9,
        Language::Ko => 10,
    };
    let indent = " ".repeat(4 + columns);
    let wrapped = wrap(text, screen.prose_width(), &indent);
    let label = screen.paint(Style::Dim, &pad(label, columns));
    format!("    {label}{}", wrapped.trim_start())
}

/// Returns the questions that can still be answered.
pub fn questions(screen: &Screen, questions: &[Question]) -> Vec<String> {
    let language = screen.language;
    let mut lines = Vec::new();
    for question in questions.iter().filter(|question| !question.is_right && !question.is_over) {
        if lines.is_empty() {
            lines.push(screen.paint(Style::Bold, &localized!(language, "Questions", "질문")));
        }
        let title = question.title.for_language(language);
        let given = question.answer.as_ref().map(|answer| {
            let answer = answer.as_str().map_or_else(|| answer.to_string(), str::to_owned);
            match question.is_wrong {
                true => localized!(language, "  (not {answer})", "  ({answer} 아님)"),
                false => localized!(language, "  ({answer}, not judged yet)", "  ({answer}, 아직 판정 전)"),
            }
        });
        let text = format!("{title}{}", given.unwrap_or_default());
        lines.extend(wrap(&text, screen.prose_width(), "  ").lines().map(str::to_owned));
        let value = localized!(language, "VALUE", "값");
        let command = screen.paint(Style::Cyan, &format!("labkit answer {} {value}", question.id));
        lines.push(format!("    {command}"));
    }
    lines
}

/// What to do when every task is complete.
pub fn all_done(screen: &Screen) -> String {
    localized!(
        screen.language,
        "All done. The page explains what happened. Next: labkit submit, labkit stop.",
        "모두 끝났습니다. 무슨 일이 있었는지 실습 페이지에서 확인하세요. 다음: labkit submit, labkit stop."
    )
}

fn next(screen: &Screen, checked: &CheckResults) -> Vec<String> {
    let language = screen.language;
    let mut lines = vec![String::new()];
    let mut say = |text: &str| lines.extend(wrap(text, screen.prose_width(), "").lines().map(str::to_owned));
    match checked.current_task.map(|index| (index, &checked.tasks[index])) {
        None => say(&all_done(screen)),
        Some((index, task)) if checked.is_new_task => {
            let title = task.title.as_ref().map_or(task.id.as_str(), |title| title.for_language(language));
            let head = localized!(
                language,
                "Next: task {} of {}, {title}",
                "다음: 과제 {}/{}, {title}",
                index + 1,
                checked.tasks.len()
            );
            say(&screen.paint(Style::Bold, &head));
            say(task.text.for_language(language));
        }
        Some((index, _)) if index + 1 == checked.tasks.len() => say(&localized!(
            language,
            "labkit hint gives a hint; check again after each step. labkit submit writes what you did, whether all is done or not.",
            "힌트가 필요하면 labkit hint를 실행하고, 한 단계를 마칠 때마다 다시 검사하세요. 다 끝내지 못했어도 labkit submit으로 제출물을 쓸 수 있습니다."
        )),
        Some(_) => say(&localized!(
            language,
            "labkit hint gives a hint; check again after each step, or let labkit watch do it.",
            "힌트가 필요하면 labkit hint를 실행하세요. 한 단계를 마칠 때마다 다시 검사하거나, labkit watch로 계속 검사하세요."
        )),
    }
    lines
}
