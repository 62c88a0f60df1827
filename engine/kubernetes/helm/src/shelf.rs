//! [`Shelf`], the charts that every repository serves. labkit's own are in the folder `shelf` of this crate.

use include_dir::{Dir, include_dir};

use crate::chart::{Chart, Files};
use crate::constraint::{parse_version, satisfies};

static FOLDERS: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/shelf");
static SCAFFOLD: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/scaffold");

/// Stands for the chart's name in the files of the scaffold.
const PLACEHOLDER: &str = "CHART_NAME";

/// labkit's charts, and those that a caller has added.
#[derive(Debug, Clone, Default)]
pub struct Shelf {
    added: Vec<Chart>,
}

impl Shelf {
    /// Adds a chart. It hides any other with the same name and version.
    pub fn add(&mut self, chart: Chart) {
        self.added.insert(0, chart);
    }

    /// Returns all charts by name, and the newest version of each first.
    pub(crate) fn charts(&self) -> Vec<Chart> {
        let built_in = FOLDERS.dirs().map(|folder| {
            // Each version of the web server is the scaffold with its own `Chart.yaml`.
            let is_web_server = folder.path().to_string_lossy().starts_with("nginx-");
            let mut files = if is_web_server { scaffold("nginx") } else { Files::new() };
            files.extend(files_of(folder));
            Chart::from_files(files).expect("the built-in charts are valid")
        });
        let mut charts: Vec<Chart> = self.added.iter().cloned().chain(built_in).collect();
        charts.sort_by_cached_key(Chart::index_order);
        charts.dedup_by_key(|chart| chart.archive_name());
        charts
    }
}

/// Whether a chart's version is in a range. An empty range has all versions.
pub(crate) fn is_in_range(chart: &Chart, range: &str) -> bool {
    range.is_empty()
        || parse_version(chart.version()).and_then(|version| satisfies(&version, range)) == Some(true)
}

/// Returns the files of a new chart, as `helm create` writes them.
pub(crate) fn scaffold(name: &str) -> Files {
    let named = |content: &[u8]| String::from_utf8_lossy(content).replace(PLACEHOLDER, name).into_bytes();
    files_of(&SCAFFOLD).into_iter().map(|(path, content)| (path, named(&content))).collect()
}

/// Returns all files below an embedded folder, by their paths inside it.
fn files_of(root: &Dir<'_>) -> Files {
    let mut files = Files::new();
    let mut folders = vec![root];
    while let Some(folder) = folders.pop() {
        folders.extend(folder.dirs());
        for file in folder.files() {
            let path = file.path().strip_prefix(root.path()).expect("the file is in the folder");
            files.insert(path.to_string_lossy().into_owned(), file.contents().to_vec());
        }
    }
    files
}
