//! The mistakes in a catalogue that its types do not exclude, and its limits. Pure.

use jiff::Timestamp;
use labkit_shell::{Files, absolute, parent};

use super::{Catalogue, Image};
use crate::image_name::ImageName;

const IMAGES_MAX: usize = 1000;
const PORTS_MAX: usize = 100;
const LOG_LINES_MAX: usize = 1000;
const FILES_MAX: usize = 1000;
/// Maximum size of an image's declaration, with its files, logs and responses.
const KIB_MAX: usize = 1024;

/// A JSON pointer into the catalogue, and a message in English and in Korean.
pub type Problem = (String, String, String);

impl Catalogue {
    pub fn problems(&self) -> Vec<Problem> {
        let mut problems = Vec::from_iter(too_many("", self.0.len(), IMAGES_MAX, ("images", "이미지")));
        for (name, image) in &self.0 {
            let own = image.problems().into_iter();
            problems.extend(
                own.map(|(at, english, korean)| (format!("/{}{at}", escaped(name)), english, korean)),
            );
        }
        problems
    }

    /// Not for labs: there, a name can contain a variant.
    pub fn invalid_names(&self) -> impl Iterator<Item = Problem> {
        self.0.keys().filter_map(|name| {
            ImageName::parse(name).err().map(|why| (format!("/{}", escaped(name)), why.clone(), why))
        })
    }
}

impl Image {
    fn problems(&self) -> Vec<Problem> {
        let kib = serde_json::to_vec(self).map_or(0, |text| text.len().div_ceil(1024));
        let limits = [
            too_many("/serves", self.serves.len(), PORTS_MAX, ("ports", "포트")),
            too_many("/logs", self.logs.len(), LOG_LINES_MAX, ("lines", "줄")),
            too_many("/files", self.files.len(), FILES_MAX, ("files", "파일")),
            too_many("", kib, KIB_MAX, ("KiB", "크기(KiB)")),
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
                let english = "expected an absolute path, such as /etc/shop.conf";
                problems.push((at, english.to_owned(), "/etc/shop.conf처럼 절대 경로로 쓰세요".to_owned()));
            } else if let Err(why) = write() {
                problems.push((
                    at,
                    format!("cannot create this file: {why}"),
                    format!("파일을 만들 수 없습니다: {why}"),
                ));
            }
        }
        problems
    }
}

fn too_many(at: &str, count: usize, limit: usize, (english, korean): (&str, &str)) -> Option<Problem> {
    (count > limit).then(|| {
        let english = format!("{count} {english} exceed the limit of {limit}");
        (at.to_owned(), english, format!("{korean}: {count}. 한도는 {limit}입니다"))
    })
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
