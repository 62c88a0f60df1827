//! The state of an author's demonstration.
//!
//! - `stage`: the lab in which the author works, and the moments at which the tasks begin and end.
//! - `typed`: notes the commands of the built-in kubectl.

mod stage;
pub mod typed;

pub use stage::Stage;
