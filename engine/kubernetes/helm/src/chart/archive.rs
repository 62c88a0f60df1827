//! The archive of a chart: a compressed tar file with one folder.

use std::io::{self, Read, Write};

use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use jiff::Timestamp;

use super::{BYTES_MAX, Chart, Files, Size, is_inside};
use crate::error::{Result, error};

pub(crate) fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(bytes).and_then(|()| encoder.finish()).expect("a vector accepts all bytes")
}

pub(crate) fn gunzip(bytes: &[u8]) -> Result<Vec<u8>> {
    let mut plain = Vec::new();
    let mut decoder = GzDecoder::new(bytes).take(BYTES_MAX as u64 + 1);
    decoder.read_to_end(&mut plain).map_err(|cause| error!("gzip: {cause}"))?;
    if plain.len() > BYTES_MAX {
        return Err(error!("the archive exceeds labkit's limit of {} MiB", BYTES_MAX >> 20));
    }
    Ok(plain)
}

pub(super) fn unpack(bytes: &[u8], size: &mut Size) -> Result<Files> {
    let invalid = |cause: io::Error| error!("the chart is not a valid archive: {cause}");
    let plain = gunzip(bytes)?;
    size.add_file(plain.len())?;
    let mut archive = tar::Archive::new(plain.as_slice());
    let mut files = Files::new();
    for entry in archive.entries().map_err(invalid)? {
        let mut entry = entry.map_err(invalid)?;
        if !entry.header().entry_type().is_file() {
            continue;
        }
        let path = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        let Some((_, path)) = path.split_once('/').filter(|(_, inside)| is_inside(inside)) else {
            return Err(error!("chart illegally contains content outside the base directory: {path:?}"));
        };
        let mut content = Vec::new();
        entry.read_to_end(&mut content).map_err(invalid)?;
        // The archive's size includes the content.
        size.add_file(0)?;
        files.insert(path.to_owned(), content);
    }
    Ok(files)
}

impl Chart {
    /// Returns the content of the chart's `.tgz` file.
    pub(crate) fn to_archive(&self, modified: Timestamp) -> Result<Vec<u8>> {
        let failed = |cause: io::Error| error!("failed to save: {cause}");
        let mut builder = tar::Builder::new(Vec::new());
        for (path, content) in self.files.iter() {
            let mut header = tar::Header::new_gnu();
            header.set_size(content.len() as u64);
            header.set_mode(0o644);
            header.set_mtime(modified.as_second().unsigned_abs());
            builder
                .append_data(&mut header, format!("{}/{path}", self.name()), content.as_slice())
                .map_err(failed)?;
        }
        Ok(gzip(&builder.into_inner().map_err(failed)?))
    }
}
