//! Compresses `book/` for the binary, and rebuilds the binary when the embedded course changes. If `LABKIT_ENGINE` has the
//! absolute path of the engine's module, the binary also contains that file.

use std::fs::{self, File};
use std::io;
use std::path::Path;

use zip::ZipWriter;
use zip::write::SimpleFileOptions;

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=../../../labs");
    println!("cargo::rerun-if-changed=../../../book");
    let out = std::env::var_os("OUT_DIR").expect("cargo sets OUT_DIR");
    let mut archive = ZipWriter::new(File::create(Path::new(&out).join("book.zip"))?);
    add_folder(&mut archive, Path::new(""))?;
    archive.finish()?;
    fs::write(Path::new(&out).join("engine.wasm.gz"), module()?)
}

fn module() -> io::Result<Vec<u8>> {
    println!("cargo::rerun-if-env-changed=LABKIT_ENGINE");
    let Some(file) = std::env::var_os("LABKIT_ENGINE") else { return Ok(Vec::new()) };
    println!("cargo::rerun-if-changed={}", file.display());
    match fs::read(&file) {
        Ok(module) if module.is_empty() => {
            Err(io::Error::other(format!("LABKIT_ENGINE: {} is empty", file.display())))
        }
        Ok(module) => Ok(module),
        Err(error) => {
            Err(io::Error::other(format!("LABKIT_ENGINE: cannot read {}: {error}", file.display())))
        }
    }
}

fn add_folder(archive: &mut ZipWriter<File>, folder: &Path) -> io::Result<()> {
    let mut entries =
        fs::read_dir(Path::new("../../../book").join(folder))?.collect::<io::Result<Vec<_>>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let name = folder.join(entry.file_name());
        if entry.path().is_dir() {
            add_folder(archive, &name)?;
        } else {
            // Higher levels save little, and a build script is not optimised.
            archive.start_file_from_path(name, SimpleFileOptions::default().compression_level(Some(4)))?;
            io::copy(&mut File::open(entry.path())?, archive)?;
        }
    }
    Ok(())
}
