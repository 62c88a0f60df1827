//! Computes the escape sequences that update the command on the screen. Text that is added at the end is only echoed.
//! Pure.

use unicode_width::UnicodeWidthChar;

/// The prompt and the command as they are on the screen.
#[derive(Debug, Default)]
pub(crate) struct Display {
    shown: Vec<char>,
    /// An index into `shown`.
    cursor: usize,
}

/// A position on the screen, relative to the start of the prompt.
#[derive(Debug, Clone, Copy, Default)]
struct Position {
    row: usize,
    column: usize,
}

impl Display {
    /// Returns the output that changes the screen to this view.
    pub fn update(&mut self, (view, cursor): (Vec<char>, usize), width: usize) -> String {
        let is_combining = |text: &[char], at: usize| text.get(at).is_some_and(|own| own.width() == Some(0));
        let mut same = self.shown.iter().zip(&view).take_while(|(old, new)| old == new).count();
        while same > 0 && (is_combining(&self.shown, same) || is_combining(&view, same)) {
            same -= 1;
        }
        let after = |text: &[char]| Position::default().write(text, width, &mut String::new());
        let (mut output, mut at) = (String::new(), after(&self.shown[..self.cursor]));
        if view != self.shown {
            let start = after(&view[..same]);
            at.move_to(start, &mut output);
            if same < self.shown.len() {
                output.push_str("\x1b[J");
            }
            at = start.write(&view[same..], width, &mut output);
        }
        at.move_to(after(&view[..cursor]), &mut output);
        *self = Display { shown: view, cursor };
        output
    }
}

impl Position {
    /// Writes a text here, and returns the position after it.
    fn write(mut self, text: &[char], width: usize, output: &mut String) -> Position {
        for character in text {
            let character = if *character == '\t' { ' ' } else { *character };
            let columns = character.width().unwrap_or(0);
            output.push(character);
            // The terminal moves a wide character that does not fit to the next row.
            if character == '\n' || self.column + columns > width {
                self = Position { row: self.row + 1, column: 0 };
            }
            self.column += columns;
            if self.column >= width {
                // The terminal keeps the cursor in the last column until the next character.
                output.push_str(" \r");
                self = Position { row: self.row + 1, column: 0 };
            }
        }
        self
    }

    fn move_to(self, to: Position, output: &mut String) {
        let distances = [
            (self.row.saturating_sub(to.row), 'A'),
            (to.row.saturating_sub(self.row), 'B'),
            (to.column.saturating_sub(self.column), 'C'),
            (self.column.saturating_sub(to.column), 'D'),
        ];
        let moves = distances.into_iter().filter(|(distance, _)| *distance > 0);
        output.extend(moves.map(|(distance, direction)| format!("\x1b[{distance}{direction}")));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The views have a `|` at the cursor. The screen has six columns.
    #[track_caller]
    fn check(before: &str, after: &str, expected: &str) {
        let view = |text: &str| {
            (text.replace('|', "").chars().collect(), text.chars().position(|own| own == '|').unwrap())
        };
        let mut display = Display::default();
        display.update(view(before), 6);
        assert_eq!(display.update(view(after), 6), expected);
    }

    #[test]
    fn only_the_changed_end_is_written() {
        check("# a|", "# ab|", "b");
        check("# a|c", "# ab|c", "\x1b[Jbc\x1b[1D");
        check("# 한|", "# |", "\x1b[2D\x1b[J");
        check("# 한|", "# |한", "\x1b[2D");
    }

    #[test]
    fn the_cursor_follows_wrapped_rows() {
        check("# abc|", "# abcd|", "d \r");
        check("# abcd|", "# abc|", "\x1b[1A\x1b[5C\x1b[J");
        check("# abc한|", "# |abc한", "\x1b[1A");
        check("# |a\nb", "# a\nb|", "\x1b[1B\x1b[1D");
    }
}
