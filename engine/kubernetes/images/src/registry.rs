//! The images that the nodes of one cluster can pull.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::catalogue::{Catalogue, Image, PullFailure};
use crate::image_name::ImageName;

/// The built-in images and those of a lab. All nodes and containers share one copy of an image.
#[derive(Debug)]
pub struct Registry {
    catalogue: Catalogue,
    unknown: UnknownImages,
    found: Mutex<BTreeMap<String, Arc<Image>>>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum UnknownImages {
    #[default]
    StandIn,
    // Like `StandIn`, and every node has the image, as after `kind load`.
    Loaded,
    Refused,
}

impl Registry {
    pub fn new(of_lab: &BTreeMap<String, Image>) -> Registry {
        Registry {
            catalogue: Catalogue::builtin_with(of_lab),
            unknown: UnknownImages::default(),
            found: Mutex::default(),
        }
    }

    pub fn with_unknown_images(self, unknown: UnknownImages) -> Registry {
        Registry { unknown, ..self }
    }

    /// See [`Catalogue::find`].
    pub fn find(&self, name: &ImageName) -> Arc<Image> {
        let mut found = self.found.lock();
        found.entry(name.to_string()).or_insert_with(|| Arc::new(self.look_up(name))).clone()
    }

    fn look_up(&self, name: &ImageName) -> Image {
        let mut image = self.catalogue.find(name).into_owned();
        if image.is_unknown && self.unknown == UnknownImages::Refused {
            image.pull.fails.get_or_insert(PullFailure::NotInLab);
        }
        image.pull.is_loaded |= image.is_unknown && self.unknown == UnknownImages::Loaded;
        image
    }
}
