//! Container images: how each is pulled, and what its containers do.

pub mod catalogue;
pub mod components;
pub mod entrypoint;
pub mod image_name;
pub mod query;
mod uses;
pub mod webhooks;

pub use catalogue::{Catalogue, Image};
pub use uses::Uses;
