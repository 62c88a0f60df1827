//! An author's runs on real clusters, for `labkit run` and `labkit lint`.
//!
//! - `lab_on_clusters`: builds and grades a lab's submissions. `comparison`: compares their verdicts with the simulation's.

mod comparison;
mod lab_on_clusters;

pub use comparison::ClusterComparison;
pub use lab_on_clusters::LabOnClusters;
