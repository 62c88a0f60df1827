//! The results of a course's reference solutions, as `labkit book build` prints them.

use labkit_reports::report::Report;
use labkit_screen::layout::{format_duration, truncate};
use labkit_screen::{Screen, Style};
use labkit_text::text;
use serde::Serialize;

/// Minimum width of a terminal that gets titles and times.
const WIDE_MIN: usize = 60;

/// Width of the columns after the title.
const RESULTS_WIDTH: usize = 38;

/// The lab and its result are text. The other columns are numbers.
const TEXT_COLUMNS: usize = 2;

/// The result of one lab's solution in the JSON output.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SolutionSummary<'a> {
    lab: &'a str,
    points: u32,
    points_max: u32,
    passed: bool,
    virtual_ms: u64,
    bugs: &'a [String],
}

impl SolutionSummary<'_> {
    pub fn of(report: &Report) -> SolutionSummary<'_> {
        SolutionSummary {
            lab: &report.lab,
            points: report.points,
            points_max: report.points_max,
            passed: report.passed(),
            virtual_ms: report.virtual_ms,
            bugs: &report.bugs,
        }
    }
}

/// Prints the results with one row per lab. A narrow terminal gets names instead of titles, and no times.
pub fn print_table(screen: &Screen, reports: &[Report]) {
    let is_wide = screen.width >= WIDE_MIN;
    let mut header = vec![text!("Lab"), text!("Result"), text!("Solution")];
    if is_wide {
        header.push(text!("Virtual time"));
    }
    let rows = reports.iter().map(|report| {
        let result = result_cell(screen, report);
        let points = format!("{}/{}", report.points, report.points_max);
        if !is_wide {
            return vec![report.lab.clone(), result, points];
        }
        let title = report.title.for_language(screen.language);
        let title = truncate(title, screen.prose_width() - RESULTS_WIDTH);
        vec![title, result, points, format_duration(report.virtual_ms)]
    });
    screen.print_table("", &header, rows.collect(), TEXT_COLUMNS);
}

fn result_cell(screen: &Screen, report: &Report) -> String {
    if !report.bugs.is_empty() {
        screen.paint(Style::Red, text!("engine bug"))
    } else if report.passed() {
        screen.paint(Style::Green, text!("✓ full marks"))
    } else {
        screen.paint(Style::Red, text!("✗ lost points"))
    }
}
