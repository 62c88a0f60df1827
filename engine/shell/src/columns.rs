//! Tables for terminals. Counterpart: Go's `text/tabwriter` with a padding of 3.

/// Aligns the cells of rows of equal length. `width_min` includes the padding. The last column is not padded.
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
