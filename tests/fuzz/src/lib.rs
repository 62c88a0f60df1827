//! The code of the fuzz targets that the test suite also runs, with their corpora as input.

pub mod patches;
pub mod selectors;
pub mod strategic_merge;
pub mod work;
