//! The files of a workshop.

use std::collections::BTreeSet;

use labkit_course::Files;
use labkit_course::page::within;
use labkit_notation::document::to_text;

/// Maximum number of files in a workshop's folder.
pub const FILES_MAX: usize = 50_000;

const PAGE_ENDINGS: [&str; 3] = ["md", "markdown", "mdx"];
const PICTURE_ENDINGS: [&str; 9] = ["avif", "bmp", "gif", "ico", "jpeg", "jpg", "png", "svg", "webp"];

/// The stems of the page that stands for its folder, in the order of preference.
const INDEX_STEMS: [&str; 3] = ["_index", "index", "readme"];

/// The folder of a workshop. Paths are relative to it.
pub struct Source<'a> {
    /// The name of the folder, which a clone of it also has.
    pub name: String,
    pub files: &'a dyn Files,
    /// The regular files that are not hidden.
    pub paths: BTreeSet<String>,
}

impl Source<'_> {
    pub(super) fn has(&self, path: &str) -> bool {
        self.paths.contains(path)
    }

    pub(super) fn has_folder(&self, path: &str) -> bool {
        self.below(path).next().is_some()
    }

    /// The paths of all files below a folder.
    pub(super) fn below(&self, folder: &str) -> impl Iterator<Item = &str> + use<'_> {
        let prefix = if folder.is_empty() { String::new() } else { format!("{folder}/") };
        let paths = self.paths.range(prefix.clone()..).map(String::as_str);
        paths.take_while(move |path| path.starts_with(&prefix))
    }

    pub(super) fn read(&self, path: &str) -> Option<Vec<u8>> {
        self.files.read(path).ok()
    }

    pub(super) fn text(&self, path: &str) -> Option<String> {
        Some(to_text(&self.read(path)?).text)
    }

    /// The page that stands for a folder.
    pub(super) fn index_of(&self, folder: &str) -> Option<&str> {
        let indexes = self.below(folder).filter(|path| folder_of(path) == folder && is_index(path));
        indexes
            .min_by_key(|path| INDEX_STEMS.iter().position(|stem| stem_of(path).eq_ignore_ascii_case(stem)))
    }

    /// Finds a file or a folder by a path that starts in `folder`, or in one of the folders above it.
    pub(super) fn find_from(&self, folder: &str, path: &str) -> Option<String> {
        let mut found = folders_up_from(folder).filter_map(|start| within(start, path));
        found.find(|path| self.has(path) || self.has_folder(path))
    }

    /// Finds a file or a folder by the end of its path. Of several, it takes the one that is nearest to `page`, if one is.
    pub(super) fn find_by_ending(&self, page: &str, ending: &str) -> Option<String> {
        let inner = format!("/{ending}/");
        let up_to_match = |path: &String| {
            let end = format!("/{path}/").rfind(&inner)? + ending.len();
            Some(path[..end].to_owned())
        };
        let fitting: BTreeSet<String> =
            self.paths.iter().filter(|path| path.contains(ending)).filter_map(up_to_match).collect();
        let nearness = |path: &String| {
            path.split('/').zip(page.split('/')).take_while(|(one, other)| one == other).count()
        };
        let greatest = fitting.iter().map(nearness).max()?;
        let nearest: Vec<&String> = fitting.iter().filter(|path| nearness(path) == greatest).collect();
        if let [only] = nearest[..] { Some(only.clone()) } else { None }
    }

    /// Finds the page that a link of a built site leads to, such as `../pods/` or `pods.html`.
    pub(super) fn page_at(&self, path: &str) -> Option<String> {
        let stem = path.strip_suffix(".html").unwrap_or(path);
        let spellings = PAGE_ENDINGS.iter().map(|ending| format!("{stem}.{ending}"));
        let mut pages = [path.to_owned()].into_iter().chain(spellings);
        pages.find(|page| is_page(page) && self.has(page)).or_else(|| self.index_of(path).map(str::to_owned))
    }

    /// Whether an address is that of the workshop's own repository.
    pub(super) fn is_own_repository(&self, address: &str) -> bool {
        let address = address.trim_end_matches('/').trim_end_matches(".git").to_lowercase();
        let name = name_of(&address);
        // A download from GitHub has the branch in its name, and a clone can have any name.
        let is_named_so =
            [name, &format!("{name}-main"), &format!("{name}-master")].contains(&&*self.name.to_lowercase());
        let is_remote = |line: &str| {
            line.trim_end().trim_end_matches(".git").to_lowercase().ends_with(&format!("/{name}"))
        };
        is_named_so || self.text(".git/config").is_some_and(|config| config.lines().any(is_remote))
    }
}

pub(super) fn folder_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// A folder, and those above it up to the root.
pub(super) fn folders_up_from(folder: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(folder), |folder| (!folder.is_empty()).then(|| folder_of(folder)))
}

pub(super) fn name_of(path: &str) -> &str {
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}

pub(super) fn stem_of(path: &str) -> &str {
    name_of(path).rsplit_once('.').map_or(name_of(path), |(stem, _)| stem)
}

/// In lowercase, and without the dot.
pub(super) fn ending_of(path: &str) -> String {
    name_of(path).rsplit_once('.').map(|(_, ending)| ending.to_lowercase()).unwrap_or_default()
}

pub(super) fn is_page(path: &str) -> bool {
    PAGE_ENDINGS.contains(&ending_of(path).as_str())
}

pub(super) fn is_index(path: &str) -> bool {
    is_page(path) && INDEX_STEMS.iter().any(|stem| stem_of(path).eq_ignore_ascii_case(stem))
}

pub(super) fn is_picture(path: &str) -> bool {
    PICTURE_ENDINGS.contains(&ending_of(path).as_str())
}
