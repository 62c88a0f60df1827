//! Draws a sequence diagram.

use labkit_reports::picture::FrameKind;

use super::sequence::{Row, Sequence};
use super::svg::{Svg, text_size};

/// Columns move apart for their labels until the diagram has this width. Beyond it, labels cross the lifelines.
const WIDTH: f64 = 860.0;
const MARGIN: f64 = 4.0;
const PADDING: f64 = 12.0;
/// A diagram with more rows repeats its headings at the bottom.
const SHORT_ROWS_MAX: usize = 16;

pub(super) fn draw(sequence: &Sequence) -> Svg {
    let times: Vec<&String> = sequence.rows.iter().filter_map(|row| row.time.as_ref()).collect();
    let left = if times.is_empty() { MARGIN } else { text_size(&times).0 * 0.86 + 44.0 };
    let (columns, width) = columns(sequence, left);
    let headings = sequence.participants.iter().map(|(_, lines)| text_size(lines).1 + 16.0);
    let heading = headings.fold(0.0, f64::max);
    let top = MARGIN + heading + 8.0;
    let bottom = top + sequence.rows.iter().map(height).sum::<f64>() + 8.0;
    let is_long = sequence.rows.len() > SHORT_ROWS_MAX;
    let mut svg = Svg::new((width, bottom + MARGIN + if is_long { heading } else { 0.0 }));
    let mut y = top;
    for rows in sequence.rows.chunk_by(|a, b| a.is_shaded == b.is_shaded) {
        let band = rows.iter().map(height).sum::<f64>();
        if rows[0].is_shaded {
            svg.rect("shade", (width / 2.0, y + band / 2.0), (width, band), 6.0);
        }
        y += band;
    }
    for ((name, lines), x) in sequence.participants.iter().zip(&columns) {
        svg.path("lifeline", &format!("M{x:.0} {:.0}V{bottom:.0}", top - 8.0));
        for y in [MARGIN].into_iter().chain(is_long.then_some(bottom)) {
            let centre = (*x, y + heading / 2.0);
            svg.rect(&format!("box {}", hue(name)), centre, (box_width(lines), heading), 8.0);
            svg.text("name", centre, lines);
        }
    }
    let mut y = top;
    for row in &sequence.rows {
        draw_row(&mut svg, row, (columns[row.ends.0], columns[row.ends.1]), left, y);
        y += height(row);
    }
    svg
}

/// Returns the position of each lifeline, and the width of the diagram.
fn columns(sequence: &Sequence, left: f64) -> (Vec<f64>, f64) {
    let halves: Vec<f64> = sequence.participants.iter().map(|(_, lines)| box_width(lines) / 2.0).collect();
    let gaps_min: Vec<f64> = halves.windows(2).map(|pair| pair[0] + pair[1] + PADDING).collect();

    // Widen the gaps below each label that does not fit, beginning with the shortest arrows.
    let mut gaps = gaps_min.clone();
    let arrows = sequence.rows.iter().filter(|row| row.arrow().is_some());
    let mut arrows: Vec<&Row> = arrows.collect();
    arrows.sort_by_key(|row| row.ends.0.abs_diff(row.ends.1));
    for row in arrows {
        let spanned = &mut gaps[row.ends.0.min(row.ends.1)..row.ends.0.max(row.ends.1)];
        let missing = (text_size(&row.lines).0 + 3.0 * PADDING - spanned.iter().sum::<f64>()).max(0.0);
        let share = missing / spanned.len() as f64;
        for gap in spanned {
            *gap += share;
        }
    }
    // All gaps get the same share of the extra space that they need.
    let narrowest = left + halves[0] + gaps_min.iter().sum::<f64>() + halves[halves.len() - 1] + MARGIN;
    let wanted = gaps.iter().sum::<f64>() - gaps_min.iter().sum::<f64>();
    let granted = (WIDTH - narrowest).clamp(0.0, wanted.max(0.0));
    let labels = sequence.rows.iter().map(|row| left + text_size(&row.lines).0 + 2.0 * PADDING + MARGIN);
    let width = labels.fold(narrowest + granted, f64::max);
    let mut columns = vec![left + halves[0] + (width - narrowest - granted) / 2.0];
    for (gap, gap_min) in gaps.iter().zip(&gaps_min) {
        columns.push(columns[columns.len() - 1] + gap_min + (gap - gap_min) * granted / wanted.max(1.0));
    }
    (columns, width)
}

fn draw_row(svg: &mut Svg, row: &Row, (from, to): (f64, f64), left: f64, top: f64) {
    let (text_width, text_height) = text_size(&row.lines);
    let half = text_width / 2.0 + PADDING;
    let right = svg.size.0 - MARGIN;
    // A label that is longer than its arrow begins at the arrow's left end.
    let x_min = if row.arrow().is_some() { from.min(to) + half } else { 0.0 };
    let x = from.midpoint(to).max(x_min).min(right - half).max(left + half);
    let mut y = top + height(row) / 2.0;
    let class = format!("{:?}", row.kind).to_lowercase();
    if row.arrow().is_some() {
        y = top + text_height + 7.0;
        svg.path(
            &format!("line {class}"),
            &format!("M{from:.0} {y:.0}H{:.0}", to - 2.0 * (to - from).signum()),
        );
        svg.arrowhead(&class, (to, y), ((to - from).signum(), 0.0));
        let halo = if row.is_shaded { "halo shaded" } else { "halo" };
        svg.text(&format!("{halo} {class}"), (x, y - 3.0 - text_height / 2.0), &row.lines);
        y -= 6.0;
    } else {
        let span = if row.kind == FrameKind::Change { 0.0 } else { (to - from).abs() + 2.0 * PADDING };
        let x = if span > 2.0 * half { from.midpoint(to) } else { x };
        svg.rect(&format!("note {class}"), (x, y), (span.max(2.0 * half), text_height + 6.0), 6.0);
        svg.text(&class, (x, y), &row.lines);
    }
    if let Some(number) = row.number {
        svg.text("number", (left - 16.0, y), &[number.to_string()]);
    }
    svg.text("time", (left - 34.0, y), row.time.as_slice());
}

fn height(row: &Row) -> f64 {
    text_size(&row.lines).1 + if row.arrow().is_some() { 13.0 } else { 16.0 }
}

fn box_width(lines: &[String]) -> f64 {
    (text_size(lines).0 * 1.05 + 2.0 * PADDING).max(72.0)
}

/// The class that gives a component the same colour as in the picture of the cluster.
fn hue(name: &str) -> &str {
    match name.split_once('/') {
        Some((kind @ ("apiServer" | "controllerManager" | "scheduler" | "program" | "kubelet"), _)) => kind,
        None if name.starts_with("etcd") && name != "etcdctl" => "etcd",
        _ => "",
    }
}
