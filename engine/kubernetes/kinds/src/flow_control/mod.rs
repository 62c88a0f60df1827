//! The specs of flow schemas and priority levels, and the default objects. Validation compares mandatory objects with
//! their defaults; the API server classifies requests with the same specs.

pub mod defaults;
pub mod level;
pub mod schema;
