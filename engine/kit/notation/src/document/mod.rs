//! YAML documents with source positions.

mod compact;
mod decode;
mod fields;
mod limits;
mod lookalikes;
mod manifest;
mod scalars;
mod suggest;
mod tree;

pub use compact::{to_compact_yaml, to_flow_yaml};
pub use decode::{Decoded, decode, decode_leniently, encoding_notice, to_text};
pub use fields::Fields;
pub use lookalikes::{add_quote_help, with_plain_spaces};
pub use manifest::parse_manifest;
pub use scalars::{
    keep_as_written, kind_of_manifest, read_fields_as_kubectl, read_manifest_as_kubectl, to_yaml,
};
pub use suggest::{did_you_mean, list_of, suggestion};
pub use tree::{DEPTH_MAX, Document, PROBLEMS_MAX, Part, VALUES_MAX};
