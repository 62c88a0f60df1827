//! Prints the results of linting on a screen.

use labkit_screen::{Screen, Style};
use labkit_text::text;

use crate::free::{FREE_LINES_MAX, FreeSummary};
use crate::lint::LintResult;
use crate::pasted_share::PastedShare;
use crate::seeds::SEED;

/// The indentation of the lines below the name of a lab, and of the items that they list.
const INDENT: &str = "    ";
const ITEM_INDENT: &str = "      ";

/// Which of the values that the checks leave free are printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FreeListing {
    MostTelling,
    All,
}

/// Prints each result, and the share of points that the pages of all labs give away.
pub fn print_results(screen: &Screen, results: &[LintResult], listing: FreeListing) {
    for result in results {
        print_result(screen, result, listing);
    }
    if let Some((count, share)) = PastedShare::of_course(results) {
        screen.print_prose(text!("{count} labs: {share}", share = pasted_share(screen, share)));
    }
}

fn print_result(screen: &Screen, result: &LintResult, listing: FreeListing) {
    let LintResult { lab, runs, seeds, .. } = result;
    for warning in &result.warnings {
        let label = screen.paint(Style::Yellow, text!("warning"));
        screen.print_prose(format!("{label}: {lab}: {}", warning.for_language(screen.language)));
    }
    let counts = match *seeds {
        0 | 1 => text!("{runs} runs", runs = *runs),
        _ => text!("{runs} runs over {seeds} seeds", runs = *runs, seeds = *seeds),
    };
    if !result.problems.is_empty() {
        screen.print_prose(format!("{} {lab}: {}", screen.paint(Style::Red, "✗"), screen.localize(counts)));
        for problem in &result.problems {
            screen.print_indented(INDENT, problem.for_language(screen.language));
        }
        return;
    }
    let is_clean =
        result.survivors.is_empty() && result.findings.is_empty() && result.silent_checks.is_empty();
    let mark = if is_clean { screen.paint(Style::Green, "✓") } else { screen.paint(Style::Yellow, "!") };
    let shown = screen.localize(text!("its solutions get the expected points ({counts})"));
    screen.print_prose(format!("{mark} {lab}: {shown}"));
    if let Some(pasted) = result.pasted {
        screen.print_indented(INDENT, pasted_share(screen, PastedShare::of_lab(pasted)));
    }
    if result.mutants > 0 {
        print_mutants(screen, result);
    }
    if result.probes > 0 {
        print_probes(screen, result);
    }
    print_silent_checks(screen, result);
    if result.edits > 0 {
        print_free_values(screen, result, listing);
    }
    for untried in &result.not_tried {
        screen.print_indented(INDENT, screen.paint(Style::Dim, text!("not tried: {untried}")));
    }
}

/// Prints what the checks leave free. Only the author knows whether the task demands it, so it gets no mark.
fn print_free_values(screen: &Screen, result: &LintResult, listing: FreeListing) {
    let edits = result.edits;
    if result.free.is_empty() {
        screen.print_indented(
            INDENT,
            text!("edits of the solution's objects tried: {edits}; each loses points"),
        );
        return;
    }
    // The heading and the number of the other values take two of the lines.
    let lines_max = if listing == FreeListing::All { usize::MAX } else { FREE_LINES_MAX - 2 };
    let width = screen.width.saturating_sub(ITEM_INDENT.len());
    let summary = FreeSummary::new(&result.free, screen.language, width, lines_max);
    screen.print_indented(INDENT, text!("The checks leave free:"));
    for line in &summary.lines {
        screen.print(format!("{ITEM_INDENT}{line}"));
    }
    if summary.left_out > 0 {
        let rest = text!("and {count} more; --free lists all", count = summary.left_out);
        screen.print_indented(ITEM_INDENT, screen.paint(Style::Dim, rest));
    }
}

/// Prints the results of mutation testing. A mutant with full marks is not an error, but the author should make a check
/// stricter, or declare why the mutant is as good as the solution.
fn print_mutants(screen: &Screen, result: &LintResult) {
    let language = screen.language;
    let mutants = result.mutants;
    let seeds = result.mutant_seeds;
    let declared = result.equivalent.len();
    let survivors = result.survivors.len();
    let caught = mutants.saturating_sub((survivors + declared) as u64);
    let text = text!(
        "{caught} of {mutants} mutants of the solution lose points; {declared} declared equivalent, {survivors} survive"
    );
    screen.print_indented(INDENT, &text);
    for survivor in &result.survivors {
        let name = &survivor.mutant;
        let what = survivor.what.for_language(language);
        let seed_note = if survivor.seeds.len() as u64 == seeds || survivor.seeds == [SEED] {
            String::new()
        } else {
            let numbers = survivor.seeds.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");
            screen.localize(text!(" (on seeds {numbers} only)"))
        };
        screen.print_indented(
            ITEM_INDENT,
            format!("- {}: {what}{seed_note}", screen.paint(Style::Yellow, name)),
        );
    }
    if survivors > 0 {
        let text = text!(
            "Each surviving mutant is a mistake that costs no points. Make a check stricter, or declare the mutant in solution/submission.yaml under `equivalent:` and give a reason."
        );
        screen.print_indented(ITEM_INDENT, screen.paint(Style::Dim, &text));
    }
}

/// Prints the probes that got the wrong points. Like surviving mutants, they are not errors.
fn print_probes(screen: &Screen, result: &LintResult) {
    let probes = result.probes;
    let findings = result.findings.len();
    let text = text!("pauses, shortcuts and variations tried: {probes}; with the wrong points: {findings}");
    screen.print_indented(INDENT, &text);
    for finding in &result.findings {
        let name = screen.paint(Style::Yellow, &finding.probe);
        let what = finding.what.for_language(screen.language);
        screen.print_indented(ITEM_INDENT, format!("- {name}: {what}"));
    }
    if findings > 0 {
        let text = text!(
            "A pause or a variation should cost no points, and a shortcut should not pay. Change the checks or the task's text, or declare the name in solution/submission.yaml under `equivalent:` and give a reason."
        );
        screen.print_indented(ITEM_INDENT, screen.paint(Style::Dim, &text));
    }
}

/// Prints the checks that may test nothing. They are not errors either.
fn print_silent_checks(screen: &Screen, result: &LintResult) {
    if result.silent_checks.is_empty() {
        return;
    }
    screen.print_indented(
        INDENT,
        text!("checks that may test nothing: {count}", count = result.silent_checks.len()),
    );
    for silent in &result.silent_checks {
        let name = screen.paint(Style::Yellow, &silent.check);
        screen
            .print_indented(ITEM_INDENT, format!("- {name}: {}", silent.what.for_language(screen.language)));
    }
    let advice =
        text!("Look for a typing error. If there is none, add a solution to wrong/ that fails the check.");
    screen.print_indented(ITEM_INDENT, screen.paint(Style::Dim, &advice));
}

fn pasted_share(screen: &Screen, share: PastedShare) -> String {
    if share.is_too_large {
        screen.paint(Style::Yellow, share.description)
    } else {
        screen.localize(share.description)
    }
}
