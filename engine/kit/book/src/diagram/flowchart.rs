//! Parses and draws a flowchart: boxes, cylinders and decisions, solid and dotted edges with labels, and subgraphs that
//! are not nested.

use std::sync::LazyLock;

use regex::{Captures, Regex};

use super::label_lines;
use super::layers::{self, GraphEdge, GraphNode, Layout, Place};
use super::svg::{Point, Svg, text_size};

/// Mermaid lays out larger charts better.
const EDGES_MAX: usize = 60;
const MARGIN: f64 = 4.0;
/// Space around the nodes of a subgraph, and for its title.
const GROUP_PADDING: f64 = 12.0;
const GROUP_TITLE: f64 = 20.0;
/// The font size of an edge's label, relative to that of a node.
const LABEL_SCALE: f64 = 0.93;
/// The radius of a box's corners. Edges do not attach there.
const BOX_RADIUS: f64 = 8.0;
/// The line of an edge ends this far before the tip of its arrowhead.
const HEAD_GAP: f64 = 8.0;

/// Matches a node. The groups are its id, and its label as a box, as a cylinder or as a decision.
static NODE: LazyLock<Regex> = LazyLock::new(|| {
    let label = r#"("[^"]*"|[^"\[\](){}/][^"\[\](){}]*)"#;
    Regex::new(&format!(r"^\s*(\w+)(?:\[{label}\]|\[\({label}\)\]|\{{{label}\}})?"))
        .expect("the pattern is valid")
});

/// Matches an edge. Groups 1 and 2 are the arrow and the label of `-->|label|`; 3 and 4 are the label and the arrow of
/// `-- label -->`.
static EDGE: LazyLock<Regex> = LazyLock::new(|| {
    let label = r#"("[^"]*"|[^"|]+?)"#;
    let arrow = r"(-->|--- |-\.->)";
    Regex::new(&format!(r"^\s*(?:{arrow}(?:\|{label}\|)?|-[-.] {label} (-->|--- |\.->))"))
        .expect("the pattern is valid")
});

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Shape {
    Box,
    Cylinder,
    Decision,
}

#[derive(Debug)]
struct Node {
    id: String,
    lines: Vec<String>,
    shape: Shape,
    group: Option<usize>,
}

/// An edge between the nodes with two indexes.
#[derive(Debug)]
struct Edge {
    from: usize,
    to: usize,
    lines: Vec<String>,
    is_dotted: bool,
    has_head: bool,
}

#[derive(Debug, Default)]
struct Chart {
    nodes: Vec<Node>,
    edges: Vec<Edge>,
    groups: Vec<Subgraph>,
}

#[derive(Debug)]
struct Subgraph {
    id: String,
    title: String,
}

/// The direction in which the edges of a chart point.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Direction {
    Right,
    Down,
}

impl Direction {
    /// Converts between the layout and the drawing. The layers of a layout always run from left to right, so a vertical
    /// chart is mirrored at the diagonal.
    fn turn(self, (x, y): Point) -> Point {
        match self {
            Direction::Right => (x, y),
            Direction::Down => (y, x),
        }
    }

    fn turn_all(self, places: &[Place]) -> Vec<Place> {
        places
            .iter()
            .map(|place| Place { centre: self.turn(place.centre), size: self.turn(place.size) })
            .collect()
    }
}

/// Parses and draws the lines that follow the header of a flowchart.
///
/// Returns `None` if the chart has other syntax, or if the frame of a subgraph would cover anything outside it.
pub(super) fn draw<'a>(lines: impl Iterator<Item = &'a str>, direction: Direction) -> Option<Svg> {
    let chart = Chart::parse(lines)?;
    let Layout { mut places, routes } = chart.lay_out(direction);

    // Move the top left corner of the chart to the margin.
    let boxes = direction.turn_all(&places);
    let Place { centre: (x, y), size: (width, height) } =
        Place::around(chart.frames(&boxes).iter().chain(&boxes));
    let (shift_x, shift_y) = direction.turn((MARGIN + width / 2.0 - x, MARGIN + height / 2.0 - y));
    for place in &mut places {
        place.centre.0 += shift_x;
        place.centre.1 += shift_y;
    }
    let boxes = direction.turn_all(&places);
    let frames = chart.frames(&boxes);
    if chart.has_overlap(&frames, &boxes) {
        return None;
    }

    let mut svg = Svg::new((width + 2.0 * MARGIN, height + 2.0 * MARGIN));
    for (subgraph, frame) in chart.groups.iter().zip(&frames) {
        subgraph.draw(&mut svg, frame);
    }
    for (edge, route) in chart.edges.iter().zip(&routes) {
        chart.draw_edge(&mut svg, edge, route, &places, direction);
    }
    for (edge, route) in chart.edges.iter().zip(&routes).filter(|(edge, _)| !edge.lines.is_empty()) {
        let label = &boxes[route[layers::label_index(route.len())]];
        svg.rect("label", label.centre, label.size, 4.0);
        svg.text("label", label.centre, &edge.lines);
    }
    for (node, place) in chart.nodes.iter().zip(&boxes) {
        node.draw(&mut svg, place);
    }
    Some(svg)
}

impl Chart {
    fn lay_out(&self, direction: Direction) -> Layout {
        let graph_node = |node: &Node| GraphNode { size: direction.turn(node.size()), group: node.group };
        let graph_edge = |edge: &Edge| GraphEdge {
            from: edge.from,
            to: edge.to,
            label_size: direction.turn(edge.label_size()),
        };
        let nodes: Vec<GraphNode> = self.nodes.iter().map(graph_node).collect();
        let edges: Vec<GraphEdge> = self.edges.iter().map(graph_edge).collect();
        layers::lay_out(&nodes, &edges)
    }

    /// Parses the lines after the header. Returns `None` for syntax that this module does not draw.
    fn parse<'a>(lines: impl Iterator<Item = &'a str>) -> Option<Chart> {
        let mut chart = Chart::default();
        let mut group = None;
        for line in lines {
            if group.is_none()
                && let Some(heading) = line.strip_prefix("subgraph ")
            {
                group = Some(chart.groups.len());
                chart.groups.push(Subgraph::parse(heading)?);
            } else if line == "end" {
                let closed = group.take()?;
                if !chart.nodes.iter().any(|node| node.group == Some(closed)) {
                    return None;
                }
            } else {
                chart.parse_chain(line.trim_end_matches(';'), group)?;
            }
        }
        let is_group = |node: &Node| chart.groups.iter().any(|subgraph| subgraph.id == node.id);
        let is_plain =
            !chart.nodes.iter().any(is_group) && chart.edges.iter().all(|edge| edge.from != edge.to);
        (is_plain && group.is_none() && !chart.nodes.is_empty()).then_some(chart)
    }

    /// Parses `a & b -- label --> c --> d`.
    fn parse_chain(&mut self, mut rest: &str, group: Option<usize>) -> Option<()> {
        let mut sources = self.parse_nodes(&mut rest, group)?;
        while !rest.is_empty() {
            let edge = take(&EDGE, &mut rest)?;
            let arrow = edge.get(1).or(edge.get(4))?.as_str();
            let lines = label_lines(edge.get(2).or(edge.get(3)).map_or("", |label| label.as_str()))?;
            let is_dotted = arrow.contains('.');
            let has_head = arrow.ends_with('>');
            let targets = self.parse_nodes(&mut rest, group)?;
            for &from in &sources {
                for &to in &targets {
                    self.edges.push(Edge { from, to, lines: lines.clone(), is_dotted, has_head });
                }
            }
            sources = targets;
        }
        (self.edges.len().max(self.nodes.len()) <= EDGES_MAX).then_some(())
    }

    /// Returns the index of the node with an id, and adds the node if it is new.
    fn declare(&mut self, id: &str) -> usize {
        if let Some(index) = self.nodes.iter().position(|node| node.id == id) {
            return index;
        }
        self.nodes.push(Node {
            id: id.to_owned(),
            lines: vec![id.to_owned()],
            shape: Shape::Box,
            group: None,
        });
        self.nodes.len() - 1
    }

    /// Parses `a & b[Label]` at the start of `rest`, and returns the indexes of the nodes.
    fn parse_nodes(&mut self, rest: &mut &str, group: Option<usize>) -> Option<Vec<usize>> {
        let mut indexes = Vec::new();
        loop {
            let found = take(&NODE, rest)?;
            let index = self.declare(&found[1]);
            let node = &mut self.nodes[index];
            node.group = node.group.or(group);
            for (label, shape) in found.iter().skip(2).zip([Shape::Box, Shape::Cylinder, Shape::Decision]) {
                if let Some(label) = label {
                    node.lines = label_lines(label.as_str())?;
                    node.shape = shape;
                }
            }
            indexes.push(index);
            let Some(more) = rest.trim_start().strip_prefix('&') else { return Some(indexes) };
            *rest = more;
        }
    }

    fn frame(&self, group: usize, places: &[Place]) -> Place {
        let members = self.nodes.iter().zip(places).filter(|(node, _)| node.group == Some(group));
        let Place { centre: (x, y), size: (width, height) } = Place::around(members.map(|(_, place)| place));
        let (title_width, _) = text_size(&[&self.groups[group].title]);
        Place {
            centre: (x, y - GROUP_TITLE / 2.0),
            size: (width.max(title_width) + 2.0 * GROUP_PADDING, height + 2.0 * GROUP_PADDING + GROUP_TITLE),
        }
    }

    /// Returns the frame of each subgraph.
    fn frames(&self, places: &[Place]) -> Vec<Place> {
        (0..self.groups.len()).map(|group| self.frame(group, places)).collect()
    }

    /// Whether a frame covers another frame, or a node outside its subgraph.
    fn has_overlap(&self, frames: &[Place], places: &[Place]) -> bool {
        frames.iter().enumerate().any(|(index, frame)| {
            let mut nodes = self.nodes.iter().zip(places);
            nodes.any(|(node, place)| node.group != Some(index) && frame.overlaps(place))
                || frames[..index].iter().any(|other| frame.overlaps(other))
        })
    }

    /// Draws curves from the side of one node, straight through the places on the way, to the side of the other node.
    fn draw_edge(&self, svg: &mut Svg, edge: &Edge, route: &[usize], places: &[Place], direction: Direction) {
        // It is -1 for an edge that points back to an earlier layer.
        let sign = (places[edge.to].centre.0 - places[edge.from].centre.0).signum();
        let stops: Vec<&Place> =
            route.iter().map(|item| &places[*item]).filter(|place| place.size.0 > 0.0).collect();
        let start = self.nodes[edge.from].port(&places[edge.from], stops[1], sign);
        let (tip_x, tip_y) = self.nodes[edge.to].port(&places[edge.to], stops[stops.len() - 2], -sign);

        let mut points = vec![start];
        for Place { centre: (x, y), size: (length, _) } in &stops[1..stops.len() - 1] {
            points.extend([(x - sign * length / 2.0, *y), (x + sign * length / 2.0, *y)]);
        }
        let end_x = if edge.has_head { tip_x - HEAD_GAP * sign } else { tip_x };
        points.push((end_x, tip_y));

        let class = if edge.is_dotted { "line edge dotted" } else { "line edge" };
        svg.path(class, &curve_through(&points, direction));
        if edge.has_head {
            svg.arrowhead("edge", direction.turn((tip_x, tip_y)), direction.turn((sign, 0.0)));
        }
    }
}

/// Returns the data of an SVG path that passes each point of a layout in the direction of the layers.
fn curve_through(points: &[Point], direction: Direction) -> String {
    let coordinates = |point: Point| {
        let (x, y) = direction.turn(point);
        format!("{x:.0} {y:.0}")
    };
    let mut path = format!("M{}", coordinates(points[0]));
    for (&(from_x, from_y), &(to_x, to_y)) in points.iter().zip(&points[1..]) {
        let middle = from_x.midpoint(to_x);
        let controls = [(middle, from_y), (middle, to_y), (to_x, to_y)];
        path += &format!("C{}", controls.map(coordinates).join(" "));
    }
    path
}

impl Subgraph {
    /// Parses `id[Title]`, or a title alone.
    fn parse(heading: &str) -> Option<Subgraph> {
        let titled = NODE.captures(heading).filter(|node| node[0] == *heading);
        let id = titled.as_ref().map_or(heading, |node| &node[1]);
        let title = titled.as_ref().and_then(|node| node.get(2)).map_or(heading, |title| title.as_str());
        if title.contains('[') {
            return None;
        }
        Some(Subgraph { id: id.to_owned(), title: label_lines(title)?.join(" ") })
    }

    fn draw(&self, svg: &mut Svg, frame: &Place) {
        let Place { centre: (x, y), size: (width, height) } = *frame;
        let left = x - width / 2.0;
        let top = y - height / 2.0;
        svg.rect("group", frame.centre, frame.size, 10.0);
        svg.text("title", (left + GROUP_PADDING, top + 16.0), &[&self.title]);
    }
}

impl Node {
    /// Returns the point at which an edge meets the node, on its left side (-1) or its right side (1) in the layout. On
    /// a box, the point moves towards the next stop of the edge, so that edges fan out.
    fn port(&self, place: &Place, next_stop: &Place, side: f64) -> Point {
        let Place { centre: (x, y), size: (length, breadth) } = *place;
        let shift_max = if self.shape == Shape::Box { breadth / 2.0 - BOX_RADIUS } else { 0.0 };
        let shift = ((next_stop.centre.1 - y) / 4.0).clamp(-shift_max, shift_max);
        (x + side * length / 2.0, y + shift)
    }

    /// The size of the text, with the padding that its shape needs.
    fn size(&self) -> Point {
        let (width, height) = text_size(&self.lines);
        match self.shape {
            Shape::Box => (width + 28.0, height + 20.0),
            Shape::Cylinder => (width + 36.0, height + 38.0),
            Shape::Decision => (width + 44.0, height + 20.0),
        }
    }

    fn draw(&self, svg: &mut Svg, place: &Place) {
        let Place { centre: (x, y), size: (width, height) } = *place;
        let left = x - width / 2.0;
        let top = y - height / 2.0;
        let half = height / 2.0;
        match self.shape {
            Shape::Box => svg.rect("box", place.centre, place.size, BOX_RADIUS),
            Shape::Cylinder => {
                let arc = |sweep: u8, dx: f64| format!("a{:.1} 7 0 0 {sweep} {dx:.1} 0", width / 2.0);
                let side = height - 14.0;
                let rim = [arc(0, width), arc(0, -width)].concat();
                let body = format!("v{side:.0}{}v-{side:.0}", arc(0, width));
                svg.path("box etcd", &format!("M{left:.1} {0:.0}{body}M{left:.1} {0:.0}{rim}", top + 7.0));
            }
            Shape::Decision => {
                let flat = width - 28.0;
                let outline = format!("l14 -{half:.0}h{flat:.0}l14 {half:.0}l-14 {half:.0}h-{flat:.0}z");
                svg.path("box decision", &format!("M{left:.0} {y:.0}{outline}"));
            }
        }
        svg.text("name", (x, y + if self.shape == Shape::Cylinder { 5.0 } else { 0.0 }), &self.lines);
    }
}

impl Edge {
    fn label_size(&self) -> Point {
        let (width, height) = text_size(&self.lines);
        if self.lines.is_empty() { (0.0, 0.0) } else { (width * LABEL_SCALE + 8.0, height + 2.0) }
    }
}

/// Removes a match from the start of a text.
fn take<'a>(pattern: &Regex, text: &mut &'a str) -> Option<Captures<'a>> {
    let found = pattern.captures(text)?;
    *text = &text[found[0].len()..];
    Some(found)
}
