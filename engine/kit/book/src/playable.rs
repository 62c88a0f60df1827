//! Adds the files with which labs run in a reader's browser: the engine's module, the labs, and the service worker.
//! `book/theme/engine/edition.js` describes the list of these files.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use labkit_sim::seed::fnv1a;
use serde_json::json;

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

/// Completes a site that already has its scripts.
pub(crate) fn write(site: &Path, engine: Option<&Engine>) -> Result<(), BookError> {
    let mut edition = match engine {
        Some(engine) => write_engine(site, engine)?,
        None => json!({"id": "", "module": null, "labs": {}, "assets": []}),
    };
    edition["release"] = json!(env!("CARGO_PKG_VERSION"));
    write_file(&site.join("assets/engine/edition.json"), edition.to_string().as_bytes())
}

fn write_engine(site: &Path, engine: &Engine) -> Result<serde_json::Value, BookError> {
    let write_with_hash = |stem: &str, extension: &str, bytes: &[u8]| {
        let path = format!("assets/engine/{stem}-{:016x}.{extension}", fnv1a(bytes));
        write_file(&site.join(&path), bytes).map(|()| path)
    };
    let mut labs = BTreeMap::new();
    for (name, files) in &engine.labs {
        labs.insert(name, write_with_hash(&format!("labs/{name}"), "json", files.as_bytes())?);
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
    Ok(json!({
        "id": format!("{:016x}", fnv1a(format!("{module} {assets:?}").as_bytes())),
        "module": {"path": module, "bytes": engine.module.len()},
        "labs": labs,
        "assets": assets.keys().map(String::as_str).chain(["assets/engine/edition.json"]).collect::<Vec<_>>(),
    }))
}
