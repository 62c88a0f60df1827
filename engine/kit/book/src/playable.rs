//! Adds the files with which labs run in a reader's browser: the engine's module, the labs, and the service worker.
//! `book/theme/engine/edition.js` describes the list of these files.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use labkit_sim::seed::fnv1a;
use serde::Serialize;

use crate::disk::{cannot_write, list_files, read_file, write_file};
use crate::error::BookError;

/// Larger files are stored for offline visits only if a page has loaded them.
const OFFLINE_BYTES_MAX: usize = 1 << 20;

/// The engine for a reader's browser, with the labs that it can run.
#[derive(Debug)]
pub struct Engine {
    /// The WebAssembly module, compressed with gzip.
    pub module: Vec<u8>,
    /// The file that the module loads, by the name of the lab.
    pub labs: BTreeMap<String, String>,
}

const EDITION_FILE: &str = "assets/engine/edition.json";

/// The content of [`EDITION_FILE`]. All paths are relative to the site. The default is that of a book without an
/// engine.
#[derive(Default, Serialize)]
struct Edition {
    /// It changes whenever the module or one of the assets does.
    id: String,
    module: Option<Module>,
    /// The path of each lab's file, by the name of the lab.
    labs: BTreeMap<String, String>,
    /// The files to store for offline visits.
    assets: Vec<String>,
    release: &'static str,
}

#[derive(Serialize)]
struct Module {
    path: String,
    bytes: usize,
}

/// Completes a site that already has its scripts.
pub(crate) fn write(site: &Path, engine: Option<&Engine>) -> Result<(), BookError> {
    let mut edition = match engine {
        Some(engine) => write_engine(site, engine)?,
        None => Edition::default(),
    };
    edition.release = env!("CARGO_PKG_VERSION");
    write_file(&site.join(EDITION_FILE), &serde_json::to_vec(&edition).expect("an edition is plain data"))
}

/// Writes the module and the labs under names that contain their hashes, and puts the service worker in its place.
fn write_engine(site: &Path, engine: &Engine) -> Result<Edition, BookError> {
    let write_with_hash = |stem: &str, extension: &str, bytes: &[u8]| {
        let path = format!("assets/engine/{stem}-{:016x}.{extension}", fnv1a(bytes));
        write_file(&site.join(&path), bytes).map(|()| path)
    };
    let mut labs = BTreeMap::new();
    for (name, files) in &engine.labs {
        labs.insert(name.clone(), write_with_hash(&format!("labs/{name}"), "json", files.as_bytes())?);
    }
    // A service worker serves only the folder that it is in.
    let service_worker = site.join("assets/engine/service-worker.js");
    fs::rename(&service_worker, site.join("service-worker.js")).map_err(cannot_write(&service_worker))?;
    let mut assets = BTreeMap::new();
    for path in list_files(&site.join("assets"))?.iter().map(|path| Path::new("assets").join(path)) {
        let bytes = read_file(&site.join(&path))?;
        if bytes.len() <= OFFLINE_BYTES_MAX {
            assets.insert(path.display().to_string(), fnv1a(&bytes));
        }
    }
    // Some servers would treat a `.gz` file as an encoding of another file.
    let module = write_with_hash("module", "bin", &engine.module)?;
    Ok(Edition {
        id: format!("{:016x}", fnv1a(format!("{module} {assets:?}").as_bytes())),
        module: Some(Module { path: module, bytes: engine.module.len() }),
        labs,
        assets: assets.into_keys().chain([EDITION_FILE.to_owned()]).collect(),
        ..Edition::default()
    })
}
