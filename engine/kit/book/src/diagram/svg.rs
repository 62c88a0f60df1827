//! Writes the shapes and the text of a diagram.

use handlebars::html_escape;

pub(super) const FONT_SIZE: f64 = 14.0;
pub(super) const LINE_HEIGHT: f64 = 18.0;
/// The distance from the middle of a line of text down to its baseline.
const BASELINE_OFFSET: f64 = FONT_SIZE * 0.35;

/// The size of an arrowhead.
const HEAD_LENGTH: f64 = 9.0;
const HEAD_HALF_WIDTH: f64 = 4.0;

/// A wide diagram shrinks to this part of its size. Below that, it scrolls.
const SCALE_MIN: f64 = 0.7;

/// A position or a size in pixels: horizontal, then vertical.
pub(super) type Point = (f64, f64);

#[derive(Debug)]
pub(super) struct Svg {
    pub size: Point,
    body: String,
}

impl Svg {
    pub fn new(size: Point) -> Svg {
        Svg { size, body: String::new() }
    }

    pub fn path(&mut self, class: &str, data: &str) {
        self.body += &format!(r#"<path class="{class}" d="{data}"></path>"#);
    }

    /// Draws a rectangle with rounded corners, centred on a point.
    pub fn rect(&mut self, class: &str, (x, y): Point, (width, height): Point, radius: f64) {
        let x = x - width / 2.0;
        let y = y - height / 2.0;
        self.body += &format!(
            r#"<rect class="{class}" x="{x:.0}" y="{y:.0}" width="{width:.0}" height="{height:.0}" rx="{radius}"></rect>"#
        );
    }

    /// Writes lines of text, centred on a point.
    pub fn text(&mut self, class: &str, (x, y): Point, lines: &[impl AsRef<str>]) {
        let mut y = y - (lines.len() as f64 - 1.0) * LINE_HEIGHT / 2.0 + BASELINE_OFFSET;
        for line in lines {
            self.body += &format!(
                r#"<text class="{class}" x="{x:.0}" y="{y:.0}">{}</text>"#,
                html_escape(line.as_ref())
            );
            y += LINE_HEIGHT;
        }
    }

    /// Draws an arrowhead that points along an axis, for example in the direction `(-1, 0)`.
    pub fn arrowhead(&mut self, class: &str, (x, y): Point, (dx, dy): Point) {
        let corner = |side: f64| {
            format!("{:.0} {:.0}", x - HEAD_LENGTH * dx + side * dy, y - HEAD_LENGTH * dy + side * dx)
        };
        self.path(
            &format!("head {class}"),
            &format!("M{}L{x:.0} {y:.0} {}", corner(HEAD_HALF_WIDTH), corner(-HEAD_HALF_WIDTH)),
        );
    }

    /// Returns the element, on one line. `title` is read to those who cannot see it.
    pub fn finish(self, title: &str) -> String {
        let Svg { size: (width, height), body } = self;
        let title = html_escape(title);
        let style = format!("width:{width:.0}px;min-width:{:.0}px", width * SCALE_MIN);
        format!(
            r#"<svg viewBox="0 0 {width:.0} {height:.0}" style="{style}" role="img" aria-label="{title}">{body}</svg>"#
        )
    }
}

/// Estimates the size of a text. The reader's font is not known.
pub(super) fn text_size(lines: &[impl AsRef<str>]) -> Point {
    let em = |c: char| match c {
        ' ' | 'i' | 'j' | 'l' | 'I' | '.' | ',' | ':' | '\'' | '|' => 0.29,
        'f' | 'r' | 't' | '/' | '-' | '(' | ')' => 0.4,
        'm' | 'w' | 'M' | 'W' => 0.88,
        'A'..='Z' => 0.69,
        c if c.is_ascii() => 0.6,
        _ => 0.96,
    };
    let widths = lines.iter().map(|line| line.as_ref().chars().map(em).sum::<f64>());
    (widths.fold(0.0, f64::max) * FONT_SIZE, lines.len() as f64 * LINE_HEIGHT)
}
