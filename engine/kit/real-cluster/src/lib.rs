//! A real cluster from a kubeconfig, as the cluster of a lab.
//!
//! - `api`: the connection. `kinds`: what the server serves. `error`: [`ClusterError`]. `outage`: the first failure of a run.
//! - `portability`: whether a lab can run on a real cluster.
//! - `claim`: the permission to use a cluster. `reservation`: one run at a time, and its record.
//! - `mirror`: all objects, kept up to date by watches. `authors`: who has written a change. `restarts`: of containers.
//! - `guard`: carries each request of a step. `target`: what its path names. `rules`: whether it is allowed.
//! - `containers`: commands, logs and connections in pods.
//! - `cluster`: [`RealCluster`], which puts these behind the interface of checks and steps.
//! - `ownership`: the objects of a run. `lineage`: where each object came from. `creators`: which pod has created it.
//! - `cleanup`: removes what a run has made. `health`: finds the failures that are not the student's.
//! - `grading`: [`RealGrading`], one submission from a clean cluster to a clean cluster.
//! - `build`: the instructor's command for a student's image. `own_program`: the sources of the lab's own submissions.
//! - `pool`: [`ClusterPool`], which builds and grades on whichever of several clusters is free and works.
//! - `practice`: [`PracticeCluster`], a student's own cluster for the time of a live lab.
//!
//! Invariants: no context is used unless it is named, and none is written to unless it is claimed. Only a run's own objects
//! are deleted. No object that was there before is changed, apart from a label of the namespace `default` during the run.
//! A failure of the cluster is an error, and never a verdict. The WebAssembly module does not contain this crate.

mod api;
mod authors;
mod build;
mod claim;
mod cleanup;
mod cluster;
mod containers;
mod creators;
mod error;
mod grading;
mod guard;
mod health;
mod kinds;
mod lineage;
mod mirror;
mod outage;
mod own_program;
mod ownership;
mod pool;
mod portability;
mod practice;
mod reservation;
mod restarts;
mod rules;
mod target;

pub use build::{BUILD_SECONDS, BuildCommand, BuildError};
pub use claim::{DEFAULT_PROBE_IMAGE, claim, release, verify_claim};
pub use cluster::{Notice, Purpose, RealCluster};
pub use error::ClusterError;
pub use grading::{RealGrading, require_portable_steps};
pub use guard::BuiltImage;
pub use own_program::own_program;
pub use pool::{ClusterOptions, ClusterPool, NoGrade, PoolJob};
pub use portability::{obstacles_to_grading, obstacles_to_practice};
pub use practice::PracticeCluster;
