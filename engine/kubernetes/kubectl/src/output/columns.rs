//! Aligns text at tabs. Counterpart: Go's `text/tabwriter`.
//!
//! A tab ends a cell. The cells at the same position in consecutive lines form a column, so a line with fewer tabs
//! starts a new block. The text after the last tab of a line belongs to no column. Widths are counted in characters.

/// The layout of columns: `Columns::table().align("NAME\tAGE\nweb\t5s\n")`.
pub(crate) struct Columns {
    width_min: usize,
    padding: usize,
    /// The widths so far, if columns never become narrower.
    remembered: Option<Vec<usize>>,
}

impl Columns {
    /// `width_min` includes the padding.
    pub fn new(width_min: usize, padding: usize) -> Columns {
        Columns { width_min, padding, remembered: None }
    }

    /// The layout of `get`. Later calls of [`Columns::align`] keep the widths of earlier ones, as a watch needs.
    pub fn table() -> Columns {
        Columns { remembered: Some(Vec::new()), ..Columns::new(6, 3) }
    }

    pub fn align(&mut self, text: &str) -> String {
        let lines: Vec<Vec<&str>> = text.split('\n').map(|line| line.split('\t').collect()).collect();
        let mut aligned = vec![String::new(); lines.len()];
        // The lines that have a cell in the current column.
        let mut remaining: Vec<usize> = (0..lines.len()).collect();
        for column in 0.. {
            remaining.retain(|&line| lines[line].len() > column + 1);
            if remaining.is_empty() {
                break;
            }
            for block in remaining.chunk_by(|above, below| above + 1 == *below) {
                let widest = block.iter().map(|&line| lines[line][column].chars().count()).max();
                let width = self.width(column, widest.unwrap_or_default());
                for &line in block {
                    let cell = lines[line][column];
                    aligned[line].push_str(cell);
                    aligned[line].push_str(&" ".repeat(width - cell.chars().count()));
                }
            }
        }
        for (aligned, cells) in aligned.iter_mut().zip(&lines) {
            aligned.push_str(cells[cells.len() - 1]);
        }
        aligned.join("\n")
    }

    fn width(&mut self, column: usize, widest_cell: usize) -> usize {
        let width = self.width_min.max(widest_cell + self.padding);
        let Some(widths) = &mut self.remembered else { return width };
        widths.resize(widths.len().max(column + 1), 0);
        widths[column] = widths[column].max(width);
        widths[column]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_with_fewer_tabs_ends_a_column() {
        let text = "Name:\tweb\nLabels:\ta\tb\nPorts:\n  http:\t80\n";
        assert_eq!(Columns::new(0, 2).align(text), "Name:    web\nLabels:  a  b\nPorts:\n  http:  80\n");
    }

    #[test]
    fn the_columns_of_a_table_never_become_narrower() {
        let mut table = Columns::table();
        assert_eq!(table.align("A\tB\n웹-서버-1\t1\n"), "A        B\n웹-서버-1   1\n");
        assert_eq!(table.align("db\t2\n"), "db       2\n");
    }
}
