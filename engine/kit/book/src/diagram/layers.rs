//! Places the nodes of a graph in layers from left to right, with Sugiyama's method. Nodes are in the even layers. An
//! edge gets a waypoint in each layer that it crosses, and one of these holds its label.

use super::svg::Point;

/// Space between two layers, and between two nodes of a layer.
const GAP: f64 = 22.0;
/// Further space at the border of a subgraph.
const GROUP_GAP: f64 = 34.0;
/// Further space between two layers if there are subgraphs, for their frames.
const FRAME_GAP: f64 = 6.0;
/// Number of passes over all layers.
const ROUNDS: usize = 200;
/// How much harder an edge pulls if it should be straight.
const STRONG_PULL: f64 = 8.0;

/// A rectangle in a diagram.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(super) struct Place {
    pub centre: Point,
    pub size: Point,
}

impl Place {
    /// Returns the smallest rectangle that contains all others.
    pub fn around<'a>(places: impl Iterator<Item = &'a Place>) -> Place {
        let mut least = (f64::MAX, f64::MAX);
        let mut most = (f64::MIN, f64::MIN);
        for Place { centre: (x, y), size: (width, height) } in places {
            least = (least.0.min(x - width / 2.0), least.1.min(y - height / 2.0));
            most = (most.0.max(x + width / 2.0), most.1.max(y + height / 2.0));
        }
        Place {
            centre: (least.0.midpoint(most.0), least.1.midpoint(most.1)),
            size: (most.0 - least.0, most.1 - least.1),
        }
    }

    pub fn overlaps(&self, other: &Place) -> bool {
        2.0 * (self.centre.0 - other.centre.0).abs() < self.size.0 + other.size.0
            && 2.0 * (self.centre.1 - other.centre.1).abs() < self.size.1 + other.size.1
    }
}

/// A node of the graph.
#[derive(Debug, Clone, Copy)]
pub(super) struct GraphNode {
    pub size: Point,
    /// The index of its subgraph.
    pub group: Option<usize>,
}

/// An edge between the nodes with two indexes.
#[derive(Debug, Clone, Copy)]
pub(super) struct GraphEdge {
    pub from: usize,
    pub to: usize,
    pub label_size: Point,
}

pub(super) struct Layout {
    /// The places of the nodes, followed by those of the waypoints.
    pub places: Vec<Place>,
    /// For each edge, the indexes of the places that it passes, including both ends.
    pub routes: Vec<Vec<usize>>,
}

/// A node, or a waypoint of an edge.
#[derive(Debug)]
struct Item {
    place: Place,
    layer: usize,
    group: Option<usize>,
    neighbours: Vec<usize>,
}

impl Item {
    fn new(size: Point, layer: usize, group: Option<usize>) -> Item {
        Item { place: Place { centre: (0.0, 0.0), size }, layer, group, neighbours: Vec::new() }
    }
}

/// Finds a place for each node and a route for each edge.
pub(super) fn lay_out(nodes: &[GraphNode], edges: &[GraphEdge]) -> Layout {
    let ranks = ranks(nodes.len(), edges.iter().map(|edge| (edge.from, edge.to)));
    let mut items: Vec<Item> =
        nodes.iter().zip(&ranks).map(|(node, rank)| Item::new(node.size, 2 * rank, node.group)).collect();
    let mut routes = Vec::new();
    for edge in edges {
        routes.push(add_route(&mut items, edge));
    }

    let layer_count = items.iter().map(|item| item.layer + 1).max().unwrap_or(0);
    let mut layers = vec![Vec::new(); layer_count];
    for (index, item) in items.iter().enumerate() {
        layers[item.layer].push(index);
    }
    place_vertically(&mut items, &mut layers);
    let has_groups = nodes.iter().any(|node| node.group.is_some());
    place_horizontally(&mut items, &layers, if has_groups { GAP + FRAME_GAP } else { GAP });
    Layout { places: items.into_iter().map(|item| item.place).collect(), routes }
}

/// Adds the waypoints of an edge to the items, and returns its route.
fn add_route(items: &mut Vec<Item>, edge: &GraphEdge) -> Vec<usize> {
    let GraphEdge { from, to, label_size } = *edge;
    let first_layer = items[from].layer;
    let last_layer = items[to].layer;
    let distance = first_layer.abs_diff(last_layer);
    let group = if items[from].group == items[to].group { items[from].group } else { None };
    let mut route = vec![from];
    for step in 1..distance {
        let size = if step == label_index(distance + 1) { label_size } else { (0.0, 0.0) };
        let layer = if first_layer < last_layer { first_layer + step } else { first_layer - step };
        route.push(items.len());
        items.push(Item::new(size, layer, group));
    }
    route.push(to);
    for pair in route.windows(2) {
        items[pair[0]].neighbours.push(pair[1]);
        items[pair[1]].neighbours.push(pair[0]);
    }
    route
}

/// Orders the items of each layer and moves them towards their neighbours, in passes that alternate in direction.
fn place_vertically(items: &mut [Item], layers: &mut [Vec<usize>]) {
    for round in 0..ROUNDS {
        // The first rounds look at one side only, which untangles the edges. The others straighten them.
        let pull = match round {
            0 | 2 => Pull::Earlier,
            1 => Pull::Later,
            _ => Pull::Both,
        };
        for position in 0..layers.len() {
            let layer = if round % 2 == 0 { position } else { layers.len() - 1 - position };
            align(items, &mut layers[layer], pull);
        }
    }
}

/// The place of the label in a route of this length: in the middle, between two layers of nodes.
pub(super) fn label_index(length: usize) -> usize {
    ((length - 1) / 2) | 1
}

/// Gives each node the length of the longest path to it. An edge that would close a cycle is reversed.
fn ranks(count: usize, edges: impl Iterator<Item = (usize, usize)>) -> Vec<usize> {
    // `reaches[a][b]` says that the edges so far form a path from `a` to `b`.
    let mut reaches = vec![vec![false; count]; count];
    let mut forward = Vec::new();
    for (from, to) in edges {
        let (from, to) = if reaches[to][from] { (to, from) } else { (from, to) };
        let beyond = reaches[to].clone();
        for (node, row) in reaches.iter_mut().enumerate() {
            if node == from || row[from] {
                for (reached, further) in row.iter_mut().zip(&beyond) {
                    *reached |= further;
                }
                row[to] = true;
            }
        }
        forward.push((from, to));
    }
    let mut ranks: Vec<usize> = vec![0; count];
    // No path has more edges than the graph has nodes.
    for _ in 0..count {
        for (from, to) in &forward {
            ranks[*to] = ranks[*to].max(ranks[*from] + 1);
        }
    }
    // A node without incoming edges moves up to its nearest successor.
    for node in (0..count).filter(|node| forward.iter().all(|(_, to)| to != node)) {
        let successors = forward.iter().filter(|(from, _)| *from == node);
        ranks[node] = successors.map(|(_, to)| ranks[*to] - 1).min().unwrap_or(0);
    }
    ranks
}

/// The neighbours that attract an item: those in the earlier layer, in the later one, or in both.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Pull {
    Earlier,
    Later,
    Both,
}

/// Adjacent items of a layer that touch, and so move together.
struct Block {
    /// The sum of the positions that the items prefer for the start of the layer.
    sum: f64,
    count: usize,
}

impl Block {
    fn mean(&self) -> f64 {
        self.sum / self.count as f64
    }
}

/// Returns the weighted mean of the positions of an item's neighbours.
fn preferred_y(items: &[Item], index: usize, pull: Pull) -> f64 {
    let item = &items[index];
    let mut sum = 0.0;
    let mut total_weight = 0.0;
    for neighbour in &item.neighbours {
        let neighbour = &items[*neighbour];
        let side = if neighbour.layer < item.layer { Pull::Earlier } else { Pull::Later };
        if pull != Pull::Both && pull != side {
            continue;
        }
        // Edges within a subgraph, and the inner parts of long edges, pull harder.
        let is_inner = item.place.size.1 + neighbour.place.size.1 == 0.0;
        let is_in_group = item.group.is_some() && item.group == neighbour.group;
        let weight = if is_inner || is_in_group { STRONG_PULL } else { 1.0 };
        sum += weight * neighbour.place.centre.1;
        total_weight += weight;
    }
    if total_weight > 0.0 { sum / total_weight } else { item.place.centre.1 }
}

/// Moves the items of a layer as close to their preferred positions as their sizes allow. If only one side pulls, the
/// items are also reordered.
fn align(items: &mut [Item], layer: &mut [usize], pull: Pull) {
    if pull != Pull::Both {
        layer.sort_by(|one, other| {
            preferred_y(items, *one, pull).total_cmp(&preferred_y(items, *other, pull))
        });
    }

    // The distance of each item from the first one, if all were packed tightly.
    let mut offsets: Vec<f64> = vec![0.0; layer.len()];
    for position in 1..layer.len() {
        let above = &items[layer[position - 1]];
        let below = &items[layer[position]];
        let border = if above.group == below.group { 0.0 } else { GROUP_GAP };
        offsets[position] =
            offsets[position - 1] + above.place.size.1.midpoint(below.place.size.1) + GAP + border;
    }

    // Isotonic regression: items that prefer the same space form a block at the mean of their preferences.
    let mut blocks: Vec<Block> = Vec::new();
    for (index, offset) in layer.iter().zip(&offsets) {
        let mut block = Block { sum: preferred_y(items, *index, pull) - offset, count: 1 };
        while let Some(last) = blocks.pop_if(|last| last.mean() > block.mean()) {
            block.sum += last.sum;
            block.count += last.count;
        }
        blocks.push(block);
    }

    let starts = blocks.iter().flat_map(|block| std::iter::repeat_n(block.mean(), block.count));
    for ((index, offset), start) in layer.iter().zip(offsets).zip(starts) {
        items[*index].place.centre.1 = start + offset;
    }
}

/// Places the layers side by side. An edge that passes a layer of nodes does so in a straight line.
fn place_horizontally(items: &mut [Item], layers: &[Vec<usize>], gap: f64) {
    let mut x = 0.0;
    for (number, layer) in layers.iter().enumerate() {
        let length = layer.iter().map(|index| items[*index].place.size.0).fold(0.0, f64::max);
        for index in layer {
            let place = &mut items[*index].place;
            place.centre.0 = x + length / 2.0;
            if number % 2 == 0 && place.size.0 == 0.0 {
                place.size.0 = length;
            }
        }
        x += length + gap;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_and_labels_do_not_overlap_even_with_cycles() {
        let nodes = [GraphNode { size: (80.0, 40.0), group: None }; 5];
        let edges = [(0, 1), (0, 2), (1, 3), (2, 3), (3, 0), (4, 3), (0, 3)].map(|(from, to)| GraphEdge {
            from,
            to,
            label_size: (50.0, 20.0),
        });
        let Layout { places, routes } = lay_out(&nodes, &edges);
        for (index, place) in places.iter().enumerate() {
            assert!(!places[..index].iter().any(|other| other.overlaps(place)), "{index}: {places:?}");
        }
        assert!(routes.iter().all(|route| places[route[label_index(route.len())]].size == (50.0, 20.0)));
        let x = |node: usize| places[node].centre.0;
        assert!(x(0) < x(1) && x(1) == x(2) && x(2) == x(4) && x(4) < x(3));
    }
}
