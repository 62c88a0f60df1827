//! The mistakes in a catalogue that its types do not exclude, and its limits. Pure.

use jiff::Timestamp;
use labkit_shell::{Files, absolute, parent};
use labkit_text::{Text, text};

use super::{Catalogue, Image};
use crate::image_name::ImageName;

const IMAGES_MAX: usize = 1000;
const PORTS_MAX: usize = 100;
const LOG_LINES_MAX: usize = 1000;
const FILES_MAX: usize = 1000;
/// Maximum size of an image's declaration, with its files, logs and responses.
const KIB_MAX: usize = 1024;

/// A JSON pointer into the catalogue, and a message.
pub type Problem = (String, Text);

impl Catalogue {
    pub fn problems(&self) -> Vec<Problem> {
        let mut problems = Vec::from_iter(too_many("", self.0.len(), IMAGES_MAX, text!("images")));
        for (name, image) in &self.0 {
            let own = image.problems().into_iter();
            problems.extend(own.map(|(at, message)| (format!("/{}{at}", escaped(name)), message)));
        }
        problems
    }

    /// Not for labs: there, a name can contain a variant.
    pub fn invalid_names(&self) -> impl Iterator<Item = Problem> {
        self.0.keys().filter_map(|name| {
            ImageName::parse(name).err().map(|why| (format!("/{}", escaped(name)), why.into()))
        })
    }
}

impl Image {
    fn problems(&self) -> Vec<Problem> {
        let kib = serde_json::to_vec(self).map_or(0, |text| text.len().div_ceil(1024));
        let limits = [
            too_many("/serves", self.serves.len(), PORTS_MAX, text!("ports")),
            too_many("/logs", self.logs.len(), LOG_LINES_MAX, text!("lines")),
            too_many("/files", self.files.len(), FILES_MAX, text!("files")),
            too_many("", kib, KIB_MAX, text!("KiB")),
        ];
        let mut problems: Vec<Problem> = limits.into_iter().flatten().collect();
        if !problems.is_empty() || self.files.is_empty() {
            return problems;
        }
        let (files, now) = (Files::new(Timestamp::UNIX_EPOCH), Timestamp::UNIX_EPOCH);
        for path in self.files.keys() {
            let at = format!("/files/{}", escaped(path));
            let write = || {
                files.make_directories(parent(path), now).and_then(|()| files.write(path, b"", false, now))
            };
            if absolute("/", path) != *path {
                problems.push((at, text!("expected an absolute path, such as /etc/shop.conf")));
            } else if let Err(why) = write() {
                problems.push((at, text!("cannot create this file: {why}")));
            }
        }
        problems
    }
}

fn too_many(at: &str, count: usize, limit: usize, unit: Text) -> Option<Problem> {
    (count > limit).then(|| (at.to_owned(), text!("{count} {unit} exceed the limit of {limit}")))
}

fn escaped(key: &str) -> String {
    key.replace('~', "~0").replace('/', "~1")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_can_contain_a_variant_of_a_lab() {
        let catalogue = Catalogue([("nginx:9.${minor}".to_owned(), Image::default())].into());
        assert_eq!((catalogue.problems().len(), catalogue.invalid_names().count()), (0, 1));
    }
}
