//! Results of a class as CSV (RFC 4180), for spreadsheets and learning management systems.

use labkit_text::Language;

use super::class::{ClassReport, GradedSubmission, Outcome};
use super::types::Verdict;

/// The program that the CSV file is for.
#[derive(Clone, Copy)]
enum Consumer {
    /// It takes each cell as it is.
    Importer,
    /// It converts the cells that look like numbers or dates.
    Spreadsheet,
}

impl Consumer {
    fn format_id(self, id: &str) -> String {
        match self {
            Consumer::Importer => id.to_owned(),
            Consumer::Spreadsheet => id_cell(id),
        }
    }

    fn format_seed(self, seed: u64) -> String {
        match self {
            Consumer::Importer => seed.to_string(),
            Consumer::Spreadsheet => as_text(&seed.to_string()),
        }
    }
}

/// Formats the cell of a submission. `None` leaves it empty.
type CellFormat = dyn Fn(&GradedSubmission) -> Option<String>;

struct Column {
    header: String,
    cell: Box<CellFormat>,
}

impl Column {
    fn new(header: &str, cell: impl Fn(&GradedSubmission) -> Option<String> + 'static) -> Column {
        Column { header: header.to_owned(), cell: Box::new(cell) }
    }
}

impl ClassReport {
    /// Formats the results as CSV with one row per student and one column per check. Skipped checks and pending grades have
    /// empty cells.
    pub fn to_csv(&self) -> String {
        self.table(Consumer::Importer)
    }

    /// Formats the results as CSV for Excel, which needs a byte order mark to recognize UTF-8.
    pub fn to_spreadsheet(&self) -> String {
        format!("\u{feff}{}", self.table(Consumer::Spreadsheet))
    }

    fn table(&self, consumer: Consumer) -> String {
        let columns = self.columns(consumer);
        let header: Vec<String> = columns.iter().map(|column| column.header.clone()).collect();
        let mut table = line(&header);
        for graded in &self.submissions {
            let cells: Vec<String> =
                columns.iter().map(|column| (column.cell)(graded).unwrap_or_default()).collect();
            table.push_str(&line(&cells));
        }
        table
    }

    /// Returns the columns in order. Those about platforms and real clusters appear only if a submission needs them.
    fn columns(&self, consumer: Consumer) -> Vec<Column> {
        let mut columns = vec![
            Column::new("student", move |graded| Some(consumer.format_id(&graded.student))),
            Column::new("points", |graded| Some(graded.earned_points()?.to_string())),
            Column::new("points_max", |graded| Some(graded.points_max.to_string())),
            Column::new("percent", percent_cell),
            Column::new("outcome", |graded| Some(graded.state(Language::En))),
            Column::new("self_reported", |graded| {
                (!graded.is_pending()).then(|| graded.self_reported.to_string())
            }),
            Column::new("seed", move |graded| Some(consumer.format_seed(graded.seed))),
        ];
        for statistics in self.statistics() {
            let id = statistics.check.clone();
            columns.push(Column::new(&statistics.check, move |graded| check_cell(graded, &id)));
        }
        columns.push(Column::new("problem", |graded| Some(problem_cell(graded))));
        if self.submissions.iter().any(|graded| graded.source.is_some()) {
            columns.extend([
                Column::new("platform_name", |graded| Some(graded.source.as_ref()?.name.clone())),
                Column::new("platform_id", move |graded| {
                    Some(consumer.format_id(graded.source.as_ref()?.number.as_ref()?))
                }),
                Column::new("late", |graded| graded.is_marked_late().then(|| "yes".to_owned())),
                Column::new("submitted", |graded| graded.source.as_ref()?.submitted.clone()),
            ]);
        }
        if self.submissions.iter().any(|graded| graded.cluster.is_some()) {
            columns.extend([
                Column::new("cluster", |graded| Some(graded.cluster.as_ref()?.context.clone())),
                Column::new("cluster_version", |graded| Some(graded.cluster.as_ref()?.version.clone())),
            ]);
        }
        columns
    }
}

fn percent_cell(graded: &GradedSubmission) -> Option<String> {
    let percent = 100.0 * f64::from(graded.earned_points()?) / f64::from(graded.points_max.max(1));
    Some(format!("{percent:.1}"))
}

/// Formats the points for the check with the id `task/check`, if it was evaluated.
fn check_cell(graded: &GradedSubmission, id: &str) -> Option<String> {
    if graded.is_pending() {
        return None;
    }
    let (_, check) = graded.checks().find(|(task, check)| check.qualified_id(task) == id)?;
    (check.verdict != Verdict::Skipped).then(|| check.points.to_string())
}

/// Joins the first lines of the reason why there is no grade, and of the notes.
fn problem_cell(graded: &GradedSubmission) -> String {
    let mut texts: Vec<&str> = Vec::new();
    if graded.outcome != Outcome::Graded {
        texts.extend(graded.problems.first().map(String::as_str));
    }
    texts.extend(graded.notes(Language::En));
    let first_lines: Vec<&str> = texts.into_iter().filter_map(|text| text.lines().next()).collect();
    first_lines.join("; ")
}

/// Returns a cell that a spreadsheet shows as this id, not as a number or a date.
pub fn id_cell(id: &str) -> String {
    if would_be_converted(id) { as_text(id) } else { id.to_owned() }
}

/// Adds a tab, so that a spreadsheet treats the cell as text. Spreadsheets do not display the tab.
fn as_text(cell: &str) -> String {
    format!("\t{cell}")
}

/// Whether a spreadsheet would convert a student id to a number or a date: `0012`, `12e3`, `3-12`, `jun12`, or a number
/// with too many digits.
fn would_be_converted(id: &str) -> bool {
    const DIGITS_MAX: usize = 15;
    const MONTHS: [&str; 12] =
        ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let id = id.to_lowercase();
    let is_long = is_number(&id) && id.len() > DIGITS_MAX;
    let is_padded = is_number(&id) && id.len() > 1 && id.starts_with('0');
    let is_power = id.split_once('e').is_some_and(|(number, power)| is_number(number) && is_number(power));
    let mut parts = id.split(['-', '/', '.', ':']);
    let is_date =
        (2..=3).contains(&parts.clone().count()) && parts.all(|part| is_number(part) && part.len() <= 4);
    let is_day = MONTHS
        .iter()
        .filter_map(|month| id.strip_prefix(month))
        .any(|day| is_number(day.trim_start_matches('-')));
    is_long || is_padded || is_power || is_date || is_day
}

/// Formats a row as one line of CSV, with its line break. No cell can become a formula.
pub fn line(cells: &[String]) -> String {
    let cells: Vec<String> = cells.iter().map(|cell| quoted(cell)).collect();
    format!("{}\r\n", cells.join(","))
}

/// Quotes a cell for CSV. An apostrophe is added to cells that a spreadsheet would run as a formula.
///
/// Unlike the `csv` crate, this also quotes the tab of [`as_text`], which an import could take for a separator.
fn quoted(cell: &str) -> String {
    // A lone dash is the placeholder for a missing value, and no formula.
    let is_formula = cell != "-" && cell.trim_start().starts_with(['=', '+', '-', '@']);
    let cell = if is_formula { format!("'{cell}") } else { cell.to_owned() };
    if cell.contains([',', '"', '\t', '\n', '\r']) {
        format!("\"{}\"", cell.replace('"', "\"\""))
    } else {
        cell
    }
}

#[cfg(test)]
mod tests {
    use super::super::class::tests::class;
    use super::*;
    use crate::report::Source;

    #[test]
    fn names_are_escaped_for_csv_and_spreadsheets() {
        let expected = "student,points,points_max,percent,outcome,self_reported,seed,put/key,put/name,problem\r\n\
            '=cmd|' /C calc'!A0,4,4,100.0,graded,0,7,2,2,\r\n\
            \"김민수, \"\"민수\"\"\",0,4,0.0,graded,0,7,0,,\r\n\
            x,0,4,0.0,refused,0,7,0,0,submission.yaml:1:1: no\r\n";
        assert_eq!(class().to_csv(), expected);
    }

    #[test]
    fn cells_stay_in_their_columns_if_students_have_different_checks() {
        let mut class = class();
        class.submissions[0].tasks[0].checks.remove(0);
        class.submissions[0].student = "a".to_owned();
        class.submissions[1] = GradedSubmission::absent("b", 4, Vec::new());
        let number = Some("17".to_owned());
        class.submissions[0].source =
            Some(Source { name: "A".to_owned(), number, late: true, ..Source::default() });
        let csv = class.to_csv();
        let lines: Vec<&str> = csv.lines().collect();
        assert!(
            lines[0].ends_with(",put/name,put/key,problem,platform_name,platform_id,late,submitted"),
            "{csv}"
        );
        assert_eq!(
            lines[1..3],
            ["a,4,4,100.0,graded,0,7,2,,,A,17,yes,", "b,0,4,0.0,not submitted,0,0,,,,,,,"]
        );
    }

    #[test]
    fn spreadsheets_do_not_convert_ids_and_seeds() {
        for id in ["0012", "2021123456789012", "12e3", "3-12", "2021.3.4", "JUN12", "may-5"] {
            assert!(would_be_converted(id), "{id}");
        }
        for id in ["2021123456", "2021-12345", "0", "jun", "kim12", "한지우", "e3", "-", ""] {
            assert!(!would_be_converted(id), "{id}");
        }
        let mut class = class();
        class.submissions.truncate(2);
        class.submissions[0].student = "0012".to_owned();
        let expected = "\u{feff}student,points,points_max,percent,outcome,self_reported,seed,put/key,put/name,problem\r\n\
            \"\t0012\",4,4,100.0,graded,0,\"\t7\",2,2,\r\n\
            \"김민수, \"\"민수\"\"\",0,4,0.0,graded,0,\"\t7\",0,,\r\n";
        assert_eq!(class.to_spreadsheet(), expected);
    }
}
