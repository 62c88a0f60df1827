//! Draws a sequence diagram as SVG: one lifeline for each participant, and one arrow or note for each row. All lengths
//! are in pixels.

use labkit_reports::picture::FrameKind;

use super::sequence::{Participant, Row, Sequence};
use super::svg::{Svg, text_size};

/// Columns move apart for their labels until the diagram has this width. Beyond it, labels cross the lifelines.
const WIDTH: f64 = 860.0;
const MARGIN: f64 = 4.0;
const PADDING: f64 = 12.0;
/// A diagram with more rows repeats its headings at the bottom.
const SHORT_ROWS_MAX: usize = 16;

/// The font sizes of a time and of a heading, relative to that of a label.
const TIME_SCALE: f64 = 0.86;
const HEADING_SCALE: f64 = 1.05;
/// The distances of a row's number and of its time from the first column.
const NUMBER_OFFSET: f64 = 16.0;
const TIME_OFFSET: f64 = 34.0;
/// The width that the numbers and the space around the times take.
const GUTTER: f64 = 44.0;

const BOX_WIDTH_MIN: f64 = 72.0;
const BOX_RADIUS: f64 = 8.0;
const NOTE_RADIUS: f64 = 6.0;
/// Space between the headings and the rows.
const HEADING_GAP: f64 = 8.0;
/// The height that a box or the row of a note has beyond its text, and the same for the row of an arrow.
const BOX_PADDING: f64 = 16.0;
const ARROW_PADDING: f64 = 13.0;

/// The horizontal layout of a diagram.
struct Columns {
    /// The end of the space for the times and the numbers.
    left: f64,
    /// The position of each lifeline.
    lifelines: Vec<f64>,
    /// The width of the whole diagram.
    width: f64,
}

pub(super) fn draw(sequence: &Sequence) -> Svg {
    let columns = columns(sequence);
    let heading_heights =
        sequence.participants.iter().map(|participant| text_size(&participant.heading).1 + BOX_PADDING);
    let heading_height = heading_heights.fold(0.0, f64::max);
    let top = MARGIN + heading_height + HEADING_GAP;
    let bottom = top + sequence.rows.iter().map(height).sum::<f64>() + HEADING_GAP;
    let is_long = sequence.rows.len() > SHORT_ROWS_MAX;
    let footer_height = if is_long { heading_height } else { 0.0 };

    let mut svg = Svg::new((columns.width, bottom + MARGIN + footer_height));
    draw_shades(&mut svg, &sequence.rows, top);
    for (participant, &x) in sequence.participants.iter().zip(&columns.lifelines) {
        svg.path("lifeline", &format!("M{x:.0} {:.0}V{bottom:.0}", top - HEADING_GAP));
        draw_heading(&mut svg, participant, x, MARGIN, heading_height);
        if is_long {
            draw_heading(&mut svg, participant, x, bottom, heading_height);
        }
    }
    let mut y = top;
    for row in &sequence.rows {
        draw_row(&mut svg, row, &columns, y);
        y += height(row);
    }
    svg
}

/// Draws a band behind each stretch of rows during a fault.
fn draw_shades(svg: &mut Svg, rows: &[Row], top: f64) {
    let (width, _) = svg.size;
    let mut y = top;
    for stretch in rows.chunk_by(|one, other| one.is_shaded == other.is_shaded) {
        let band_height = stretch.iter().map(height).sum::<f64>();
        if stretch[0].is_shaded {
            svg.rect("shade", (width / 2.0, y + band_height / 2.0), (width, band_height), NOTE_RADIUS);
        }
        y += band_height;
    }
}

fn draw_heading(svg: &mut Svg, participant: &Participant, x: f64, top: f64, height: f64) {
    let Participant { name, heading } = participant;
    let centre = (x, top + height / 2.0);
    svg.rect(&format!("box {}", hue(name)), centre, (box_width(heading), height), BOX_RADIUS);
    svg.text("name", centre, heading);
}

/// Places the lifelines as close together as their headings and the labels between them allow.
fn columns(sequence: &Sequence) -> Columns {
    let times: Vec<&String> = sequence.rows.iter().filter_map(|row| row.time.as_ref()).collect();
    let left = if times.is_empty() { MARGIN } else { text_size(&times).0 * TIME_SCALE + GUTTER };
    let half_widths: Vec<f64> =
        sequence.participants.iter().map(|participant| box_width(&participant.heading) / 2.0).collect();
    let gaps_min: Vec<f64> = half_widths.windows(2).map(|pair| pair[0] + pair[1] + PADDING).collect();

    // Widen the gaps below each label that does not fit, beginning with the shortest arrows.
    let mut gaps = gaps_min.clone();
    let arrows = sequence.rows.iter().filter(|row| row.arrow().is_some());
    let mut arrows: Vec<&Row> = arrows.collect();
    arrows.sort_by_key(|row| row.from.abs_diff(row.to));
    for row in arrows {
        let spanned = &mut gaps[row.from.min(row.to)..row.from.max(row.to)];
        let missing = (text_size(&row.lines).0 + 3.0 * PADDING - spanned.iter().sum::<f64>()).max(0.0);
        let share = missing / spanned.len() as f64;
        for gap in spanned {
            *gap += share;
        }
    }
    // All gaps get the same share of the extra space that they need.
    let narrowest =
        left + half_widths[0] + gaps_min.iter().sum::<f64>() + half_widths[half_widths.len() - 1] + MARGIN;
    let wanted = gaps.iter().sum::<f64>() - gaps_min.iter().sum::<f64>();
    let granted = (WIDTH - narrowest).clamp(0.0, wanted.max(0.0));
    let labels = sequence.rows.iter().map(|row| left + text_size(&row.lines).0 + 2.0 * PADDING + MARGIN);
    let width = labels.fold(narrowest + granted, f64::max);
    let mut x = left + half_widths[0] + (width - narrowest - granted) / 2.0;
    let mut lifelines = vec![x];
    for (gap, gap_min) in gaps.iter().zip(&gaps_min) {
        x = x + gap_min + (gap - gap_min) * granted / wanted.max(1.0);
        lifelines.push(x);
    }
    Columns { left, lifelines, width }
}

fn draw_row(svg: &mut Svg, row: &Row, columns: &Columns, top: f64) {
    let y = if row.arrow().is_some() {
        let line_y = top + text_size(&row.lines).1 + 7.0;
        draw_arrow(svg, row, columns, line_y);
        // The number and the time stand between the line and its label.
        line_y - 6.0
    } else {
        let middle = top + height(row) / 2.0;
        draw_note(svg, row, columns, middle);
        middle
    };
    if let Some(number) = row.number {
        svg.text("number", (columns.left - NUMBER_OFFSET, y), &[number.to_string()]);
    }
    svg.text("time", (columns.left - TIME_OFFSET, y), row.time.as_slice());
}

/// Draws an arrow with its line at `y`, and its label above it.
fn draw_arrow(svg: &mut Svg, row: &Row, columns: &Columns, y: f64) {
    let from = columns.lifelines[row.from];
    let to = columns.lifelines[row.to];
    let sign = (to - from).signum();
    let class = class_of(row);
    svg.path(&format!("line {class}"), &format!("M{from:.0} {y:.0}H{:.0}", to - 2.0 * sign));
    svg.arrowhead(&class, (to, y), (sign, 0.0));

    // A label that is longer than its arrow begins at the arrow's left end.
    let x = columns.fit_label(row, from.midpoint(to).max(from.min(to) + half_label_width(row)));
    let (_, text_height) = text_size(&row.lines);
    let halo = if row.is_shaded { "halo shaded" } else { "halo" };
    svg.text(&format!("{halo} {class}"), (x, y - 3.0 - text_height / 2.0), &row.lines);
}

/// Draws a note with its centre at `y`. It covers its lifelines, except that a wait is only as wide as its text.
fn draw_note(svg: &mut Svg, row: &Row, columns: &Columns, y: f64) {
    let from = columns.lifelines[row.from];
    let to = columns.lifelines[row.to];
    let span = if row.kind == FrameKind::Change { 0.0 } else { (to - from).abs() + 2.0 * PADDING };
    let label_width = 2.0 * half_label_width(row);
    let middle = from.midpoint(to);
    let x = if span > label_width { middle } else { columns.fit_label(row, middle) };
    let (_, text_height) = text_size(&row.lines);
    let class = class_of(row);
    svg.rect(&format!("note {class}"), (x, y), (span.max(label_width), text_height + 6.0), NOTE_RADIUS);
    svg.text(&class, (x, y), &row.lines);
}

impl Columns {
    /// Moves the centre of a row's label from `x` until the label is inside the diagram.
    fn fit_label(&self, row: &Row, x: f64) -> f64 {
        let half_width = half_label_width(row);
        x.min(self.width - MARGIN - half_width).max(self.left + half_width)
    }
}

fn half_label_width(row: &Row) -> f64 {
    text_size(&row.lines).0 / 2.0 + PADDING
}

/// The CSS class for the kind of a row, such as `request`.
fn class_of(row: &Row) -> String {
    format!("{:?}", row.kind).to_lowercase()
}

fn height(row: &Row) -> f64 {
    text_size(&row.lines).1 + if row.arrow().is_some() { ARROW_PADDING } else { BOX_PADDING }
}

fn box_width(lines: &[String]) -> f64 {
    (text_size(lines).0 * HEADING_SCALE + 2.0 * PADDING).max(BOX_WIDTH_MIN)
}

/// The class that gives a component the same colour as in the picture of the cluster.
fn hue(name: &str) -> &str {
    match name.split_once('/') {
        Some((kind @ ("apiServer" | "controllerManager" | "scheduler" | "program" | "kubelet"), _)) => kind,
        None if name.starts_with("etcd") && name != "etcdctl" => "etcd",
        _ => "",
    }
}
