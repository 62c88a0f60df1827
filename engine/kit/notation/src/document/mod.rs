//! YAML documents with source positions, and their validation against JSON schemas.

mod compact;
mod decode;

mod lazy_schema;
mod lookalikes;
mod manifest;
mod scalars;
mod schema;
mod suggest;
mod tree;

pub use compact::to_compact_yaml;
pub use decode::{decode, decode_leniently};

pub use lookalikes::{add_quote_help, with_plain_spaces};
pub use manifest::parse_manifest;
pub use scalars::to_yaml;
pub use scalars::{built_in_kind, keep_as_written, read_fields_as_kubectl, read_manifest_as_kubectl};
pub use schema::SchemaValidator;
pub use suggest::did_you_mean;
pub use suggest::{list_of, suggestion};
pub use tree::{DEPTH_MAX, Document, PROBLEMS_MAX, Part, VALUES_MAX};
