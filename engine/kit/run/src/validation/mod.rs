//! Finds the mistakes in steps and checks that their JSON schemas cannot detect.

mod names;
mod patterns;
mod validator;

pub use names::KnownNames;
pub use patterns::shape_of;
pub use validator::{DocumentKind, Validator, exclusive_fields};
