//! Turns a killercoda or Katacoda scenario into a lab.
//!
//! - `index`: the types of `index.json`. `reader`: reads the files that it names. `content`: the result.
//! - `page`: a page of the scenario, as a part of the README. `solution`: the commands that a page shows.
//! - `assets`: the files that the nodes get. `backend`: the cluster that stands for the scenario's image.
//! - `lab_files`: writes the lab. `rehearsal`: plays it in the simulation. `import`: what the author gets.
//!
//! Invariants: this module opens no files, and scripts run only in the simulation. Scripts are copied unchanged. No word
//! of a page's prose has a meaning, only its markup. What labkit lacks is observed in a run.

mod assets;
pub(crate) mod backend;
mod content;
mod import;
mod index;
mod lab_files;
mod page;
mod reader;
mod rehearsal;
mod solution;

pub use content::Scenario;
pub use import::{ImportError, ImportedLab, TaskOutcome};
pub use rehearsal::ScenarioGap;
