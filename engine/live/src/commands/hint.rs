//! `labkit hint`: prints the next hint.

use crate::arguments::LiveArguments;
use crate::commands::check::all_done;
use crate::commands::live::ask;
use crate::control::replies::Hints;
use crate::control::{Request, select_lab};
use crate::failure::{Exit, Outcome};
use crate::screen::{Screen, Style, localized, wrap};

pub fn run(screen: &Screen, arguments: LiveArguments) -> Outcome {
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    let hints: Hints = ask(screen, &lab, &Request::Hint {})?;
    if screen.json {
        screen.print_json(&hints);
        return Ok(Exit::Passed);
    }
    page(screen, &hints).iter().for_each(|line| screen.print(line));
    Ok(Exit::Passed)
}

/// Returns the newest hint, and how many are left.
pub fn page(screen: &Screen, hints: &Hints) -> Vec<String> {
    let language = screen.language;
    let prose = |text: &str, indent: &str| -> Vec<String> {
        wrap(text, screen.prose_width(), indent).lines().map(str::to_owned).collect()
    };
    let mut page = Vec::new();
    if let Some(hint) = hints.given.last() {
        let (count, task) = (hints.given.len(), hint.task_number);
        let head = localized!(language, "Hint {count}, task {task}", "힌트 {count}, 과제 {task}");
        page.push(screen.paint(Style::Bold, &head));
        page.extend(prose(hint.text.for_language(language), "  "));
    }
    let (left, plural) = (hints.left, if hints.left == 1 { "" } else { "s" });
    let more = match (hints.given.is_empty(), left) {
        _ if hints.is_complete => all_done(screen),
        (true, 0) => localized!(
            language,
            "There is no hint for what is open now. labkit check says why it is red.",
            "지금 남은 검사에는 힌트가 없습니다. 통과하지 못한 이유는 labkit check에 나옵니다."
        ),
        (false, 0) => {
            localized!(language, "That was the last hint for now.", "지금 볼 수 있는 마지막 힌트입니다.")
        }
        _ => localized!(
            language,
            "{left} more hint{plural}: labkit hint",
            "힌트가 {left}개 더 있습니다: labkit hint"
        ),
    };
    page.extend(prose(&more, ""));
    page
}
