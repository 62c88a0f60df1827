//! Sets up the real clusters of a lab. The shards of a class divide them among themselves.

use labkit_course::LabFolder;
use labkit_real_cluster::{ClusterOptions, ClusterPool};
use labkit_screen::Failure;
use labkit_text::text;

use super::error::RunError;
use super::host::Host;
use super::options::RunOptions;
use crate::clusters::Clusters;
use crate::pool::Pool;

/// Fails if one of these labs would be graded on a real cluster without its students' images.
pub(super) fn require_builds<'a>(
    options: &RunOptions,
    labs: impl Iterator<Item = &'a LabFolder>,
) -> Result<(), RunError> {
    let mut on_clusters = labs.filter(|lab| options.uses_clusters(lab, false));
    match on_clusters.find_map(|lab| options.clusters.missing_build(lab)) {
        Some(problem) => Err(RunError::Host(Failure::usage(problem).next(text!("add --build COMMAND")))),
        None => Ok(()),
    }
}

/// Makes a pool grade on the clusters of the options, with one job for each. `selector` selects the lab.
pub(super) fn add_to(
    pool: Pool,
    host: &dyn Host,
    options: &RunOptions,
    selector: &str,
    lab: &LabFolder,
) -> Result<Pool, RunError> {
    let shards = options.shards.unwrap_or(1);
    let shard = options.shards.map_or(Ok(0), |shards| options.own_shard(shards))?;
    let (mut contexts, others) = divide(&options.clusters.contexts, shard, shards);
    let jobs = contexts.len();
    // The first free cluster is used, so those of other shards only replace one that has failed.
    contexts.extend(others);
    let ordered = ClusterOptions { contexts, ..options.clusters.clone() };
    let source = host.lab_source(selector).map_err(RunError::Host)?;
    let clusters = ClusterPool::new(lab, source.files.as_ref(), &ordered)
        .map_err(|error| RunError::Write(std::env::temp_dir(), error))?;
    Ok(Pool { jobs, clusters: Some(Clusters { pool: clusters, language: options.language }), ..pool })
}

/// Returns the contexts of a shard, which are at least one, and the others.
fn divide(contexts: &[String], shard: u64, shards: u64) -> (Vec<String>, Vec<String>) {
    let groups = shards.min(contexts.len() as u64);
    let mut of_shard = Vec::new();
    let mut others = Vec::new();
    for (context, index) in contexts.iter().zip(0..) {
        let list = if index % groups == shard % groups { &mut of_shard } else { &mut others };
        list.push(context.clone());
    }
    (of_shard, others)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(shards: u64, expected: &[&str]) {
        let contexts = ["a", "b", "c"].map(str::to_owned);
        let own = Vec::from_iter((0..shards).map(|shard| divide(&contexts, shard, shards).0.concat()));
        assert_eq!(own, expected);
    }

    #[test]
    fn shards_share_a_cluster_only_if_there_are_too_few() {
        check(1, &["abc"]);
        check(2, &["ac", "b"]);
        check(4, &["a", "b", "c", "a"]);
    }
}
