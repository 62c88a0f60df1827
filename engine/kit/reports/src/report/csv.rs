//! Results of a class as CSV (RFC 4180), for spreadsheets and learning management systems.

use std::collections::BTreeMap;

use labkit_text::Language;

use super::class::{ClassReport, GradedSubmission, Outcome};
use super::types::Verdict;

/// The program that reads a table.
#[derive(Clone, Copy)]
enum Reader {
    /// It takes each cell as it is.
    Importer,
    /// It converts the cells that look like numbers or dates.
    Spreadsheet,
}

impl Reader {
    fn id_cell(self, id: &str) -> String {
        match self {
            Reader::Importer => id.to_owned(),
            Reader::Spreadsheet => id_cell(id),
        }
    }

    fn seed_cell(self, seed: u64) -> String {
        match self {
            Reader::Importer => seed.to_string(),
            Reader::Spreadsheet => as_text(&seed.to_string()),
        }
    }
}

impl ClassReport {
    /// Formats the results as CSV with one row per student and one column per check. Skipped checks and pending grades have
    /// empty cells.
    pub fn to_csv(&self) -> String {
        self.table(Reader::Importer)
    }

    /// Formats the results as CSV for Excel, which needs a byte order mark to recognize UTF-8.
    pub fn to_spreadsheet(&self) -> String {
        format!("\u{feff}{}", self.table(Reader::Spreadsheet))
    }

    fn table(&self, reader: Reader) -> String {
        let checks: Vec<String> = self.statistics().into_iter().map(|row| row.check).collect();
        let has_sources = self.submissions.iter().any(|graded| graded.source.is_some());
        let first_columns =
            ["student", "points", "points_max", "percent", "outcome", "self_reported", "seed"];
        let mut head = first_columns.map(str::to_owned).to_vec();
        head.extend_from_slice(&checks);
        head.push("problem".to_owned());
        if has_sources {
            head.extend(["platform_name", "platform_id", "late", "submitted"].map(str::to_owned));
        }
        let has_clusters = self.submissions.iter().any(|graded| graded.cluster.is_some());
        if has_clusters {
            head.extend(["cluster", "cluster_version"].map(str::to_owned));
        }
        let mut out = line(&head);
        for graded in &self.submissions {
            let mut row = row(graded, &checks, reader);
            if has_sources {
                let source = graded.source.clone().unwrap_or_default();
                let late = if source.late { "yes" } else { "" };
                row.extend([
                    source.name,
                    reader.id_cell(&source.number.unwrap_or_default()),
                    late.to_owned(),
                    source.submitted.unwrap_or_default(),
                ]);
            }
            if has_clusters {
                let cluster = graded.cluster.clone();
                row.extend(cluster.map(|cluster| [cluster.context, cluster.version]).unwrap_or_default());
            }
            out.push_str(&line(&row));
        }
        out
    }
}

fn row(graded: &GradedSubmission, checks: &[String], reader: Reader) -> Vec<String> {
    let earned = graded.earned_points();
    let percent = earned.map(|points| 100.0 * f64::from(points) / f64::from(graded.points_max.max(1)));
    let mut row = vec![
        reader.id_cell(&graded.student),
        earned.map(|points| points.to_string()).unwrap_or_default(),
        graded.points_max.to_string(),
        percent.map(|percent| format!("{percent:.1}")).unwrap_or_default(),
        graded.outcome.word(Language::En),
        if earned.is_some() { graded.self_reported.to_string() } else { String::new() },
        reader.seed_cell(graded.seed),
    ];
    let evaluated =
        graded.checks().filter(|(_, check)| earned.is_some() && check.verdict != Verdict::Skipped);
    let points: BTreeMap<String, u32> =
        evaluated.map(|(task, check)| (format!("{task}/{}", check.id), check.points)).collect();
    row.extend(checks.iter().map(|check| points.get(check).map(u32::to_string).unwrap_or_default()));
    let problem = if graded.outcome == Outcome::Graded { None } else { graded.problems.first() };
    let notes = problem.map(String::as_str).into_iter().chain(graded.notes(Language::En));
    let notes = notes.filter_map(|text| text.lines().next()).collect::<Vec<_>>();
    row.push(notes.join("; "));
    row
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

/// Formats a row. No cell can become a formula.
pub fn line(cells: &[String]) -> String {
    let cells: Vec<String> = cells.iter().map(|cell| quoted(cell)).collect();
    format!("{}\r\n", cells.join(","))
}

/// Quotes a cell for CSV. An apostrophe is added to cells that a spreadsheet would run as a formula.
///
/// Unlike the `csv` crate, this also quotes the tab of [`as_text`], which an import could take for a separator.
fn quoted(cell: &str) -> String {
    let cell = if cell != "-" && cell.trim_start().starts_with(['=', '+', '-', '@']) {
        format!("'{cell}")
    } else {
        cell.to_owned()
    };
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
