//! The images that the nodes of one cluster can pull.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::catalogue::{Catalogue, Image};
use crate::image_name::ImageName;

/// The built-in images and those of a lab. All nodes and containers share one copy of an image.
#[derive(Debug)]
pub struct Registry {
    catalogue: Catalogue,
    found: Mutex<BTreeMap<String, Arc<Image>>>,
}

impl Registry {
    pub fn new(of_lab: &BTreeMap<String, Image>) -> Registry {
        Registry { catalogue: Catalogue::builtin_with(of_lab), found: Mutex::default() }
    }

    /// See [`Catalogue::find`].
    pub fn find(&self, name: &ImageName) -> Arc<Image> {
        let mut found = self.found.lock();
        found
            .entry(name.to_string())
            .or_insert_with(|| Arc::new(self.catalogue.find(name).into_owned()))
            .clone()
    }
}
