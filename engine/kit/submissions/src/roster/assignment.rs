//! The assignments in the gradebook of Canvas or Brightspace, with the grades that they have there.

use std::collections::BTreeMap;

use labkit_reports::report::Platform;
use unicode_normalization::UnicodeNormalization;

use crate::roster::id_key;
use crate::roster::table::{Record, parse_number};

/// A column of a platform's gradebook.
#[derive(Debug, Clone, PartialEq)]
pub struct Assignment {
    pub platform: Platform,
    /// The header that the platform imports: `Lab 1 (4711)` or `Lab 1 Points Grade`.
    pub header: String,
    pub title: String,
    pub points_max: Option<f64>,
    /// The cells that are not empty, by the key of the student's id.
    pub grades: BTreeMap<String, String>,
}

impl Assignment {
    /// Reads a column. `about` are the rows above the students, and `students` the others with their ids.
    pub(crate) fn of_column(
        header: &Record,
        column: usize,
        about: &[Record],
        students: &[(&str, &Record)],
    ) -> Option<Assignment> {
        let header = header.cell(Some(column));
        let (platform, header, title, points_max) = match header.split_once(" Points Grade <") {
            Some((title, details)) => {
                let points_max =
                    details.split([' ', '>']).find_map(|detail| detail.strip_prefix("MaxPoints:"));
                (Platform::Brightspace, format!("{title} Points Grade"), title, points_max)
            }
            None => {
                let points_max = about.last().map(|row| row.cell(Some(column)));
                (Platform::Canvas, header.to_owned(), canvas_title(header)?, points_max)
            }
        };
        let cells = students.iter().map(|(id, row)| (id_key(id), row.cell(Some(column)).to_owned()));
        Some(Assignment {
            platform,
            header,
            title: title.nfc().collect(),
            points_max: points_max.and_then(parse_number).filter(|points| *points > 0.0),
            grades: cells.filter(|(_, cell)| !cell.is_empty()).collect(),
        })
    }

    pub fn is_called(&self, name: &str) -> bool {
        self.header == name || self.title.to_lowercase() == name.nfc().collect::<String>().to_lowercase()
    }
}

/// Returns the title in a header such as `Lab 1 (4711)`.
pub(crate) fn canvas_title(header: &str) -> Option<&str> {
    let (title, id) = header.strip_suffix(')')?.rsplit_once(" (")?;
    id.parse::<u64>().is_ok().then_some(title)
}
