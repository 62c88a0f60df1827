//! Tables and lists of names for terminals.

use unicode_width::UnicodeWidthStr;

/// Aligns the cells of rows of equal length. `width_min` includes the padding. The last column is not padded.
/// Counterpart: Go's `text/tabwriter` with a padding of 3.
pub fn columns(rows: &[Vec<String>], width_min: usize) -> String {
    let last = rows.first().map_or(0, |row| row.len() - 1);
    let width =
        |column: usize| rows.iter().map(|row| row[column].chars().count() + 3).fold(width_min, usize::max);
    let widths: Vec<usize> = (0..last).map(width).collect();
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).map(|(cell, width)| format!("{cell:<width$}"));
        format!("{}{}\n", cells.collect::<String>(), row[last])
    };
    rows.iter().map(line).collect()
}

/// Fills as many columns as fit, each from the top to the bottom.
pub(crate) fn in_columns(names: &[String], width: usize) -> String {
    let column = names.iter().map(|name| name.width() + 2).max().unwrap_or(1);
    let rows = names.len().div_ceil((width / column).max(1));
    let mut text = String::new();
    for (row, index) in (0..rows).flat_map(|row| (row..names.len()).step_by(rows).map(move |at| (row, at))) {
        if index != row {
            text += &" ".repeat(column - names[index - rows].width());
        }
        text += &names[index];
        if index + rows >= names.len() {
            text.push('\n');
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_fill_the_columns_of_a_terminal() {
        let names = ["bin", "dev", "etc", "파일", "root"].map(str::to_owned);
        assert_eq!(in_columns(&names, 20), "bin   etc   root\ndev   파일\n");
        assert_eq!(in_columns(&names[..2], 0), "bin\ndev\n");
        assert_eq!(in_columns(&[], 80), "");
    }
}
