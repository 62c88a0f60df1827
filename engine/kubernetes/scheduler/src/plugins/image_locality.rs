//! ImageLocality: prefers nodes that already have the pod's images. Large images and images on many nodes count more.
//! Counterpart: `plugins/imagelocality`.

use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, MAX_NODE_SCORE, ScorePlugin, Scores};

pub(super) struct ImageLocality;

const MEGABYTE: i64 = 1024 * 1024;
/// Total size up to which the score is 0, because small images are pulled quickly.
const MIN_THRESHOLD: i64 = 23 * MEGABYTE;
/// Size per container from which the score no longer grows.
const MAX_CONTAINER_THRESHOLD: i64 = 1000 * MEGABYTE;

impl ScorePlugin for ImageLocality {
    fn name(&self) -> &'static str {
        "ImageLocality"
    }

    fn score(&self, pod: &PodInfo, feasible: &[&NodeInfo], cluster: &Cluster<'_>) -> Option<Scores> {
        let spec = pod.pod.spec.as_ref()?;
        let containers = spec.init_containers.iter().flatten().chain(&spec.containers);
        let images: Vec<String> =
            containers.filter_map(|container| container.image.as_deref()).map(normalized_name).collect();
        let max = MAX_CONTAINER_THRESHOLD * (images.len() as i64).max(1);
        let score = |node: &&NodeInfo| {
            let sum: i64 = images.iter().map(|image| scaled_size(image, node, cluster)).sum();
            MAX_NODE_SCORE * (sum.clamp(MIN_THRESHOLD, max) - MIN_THRESHOLD) / (max - MIN_THRESHOLD)
        };
        Some(Scores::normal(feasible.iter().map(score)))
    }
}

/// Returns the image's size multiplied by the share of nodes that have it. Without this factor, all pods with an image
/// would be placed on the only node that has it.
fn scaled_size(image: &str, node: &NodeInfo, cluster: &Cluster<'_>) -> i64 {
    let Some(size) = node.images.get(image) else { return 0 };
    let holders = cluster.totals.image_holders[image];
    (*size as f64 * (holders as f64 / cluster.nodes.len() as f64)) as i64
}

/// Appends `:latest` to a name without a tag.
fn normalized_name(image: &str) -> String {
    let has_tag = image.rfind(':') > image.rfind('/');
    if has_tag { image.to_owned() } else { format!("{image}:latest") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{node, node_info, pod, scores};
    use serde_json::json;
    use std::sync::Arc;

    #[test]
    fn a_large_local_image_raises_the_score() {
        let images = json!({"status": {"images": [{"names": ["db:16"], "sizeBytes": 500 * MEGABYTE}]}});
        let nodes = [node_info(node("n1", images), &[]), node_info(node("n2", json!({})), &[])];
        let info = PodInfo::new(Arc::new(pod("a", json!({"containers": [{"name": "c", "image": "db:16"}]}))));
        assert_eq!(scores(&ImageLocality, &info, nodes), [23, 0], "(500 / 2 - 23) / (1000 - 23)");
    }

    #[test]
    fn a_name_without_a_tag_means_latest() {
        assert_eq!(normalized_name("nginx"), "nginx:latest");
        assert_eq!(normalized_name("localhost:5000/nginx"), "localhost:5000/nginx:latest");
        assert_eq!(normalized_name("localhost:5000/nginx:1.27"), "localhost:5000/nginx:1.27");
    }
}
