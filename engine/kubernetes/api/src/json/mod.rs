//! Access to objects in their JSON form.
//!
//! - `fields`: [`Fields`], fast lookups and comparisons.
//! - `getters`: [`Json`] and functions such as [`text`], which read a missing field as the zero value of its type.

mod fields;
mod getters;

pub use fields::{Fields, drop_nulls, equal, is_identical};
pub use getters::{
    Json, controller_of, flag, is_terminating, items_mut, items_of, list, spec_of, status_of, string_list,
    string_map, text, texts,
};
