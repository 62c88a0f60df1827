//! Entry point for the fuzz target `paths`, and a test that replays its corpus.

use crate::endpoints::query::Query;
use crate::endpoints::request_info::{self, RequestTarget};
use crate::extensions::served_kinds::ServedKinds;

/// Parses a request line, `METHOD TARGET`. Panics if it resolves to a name that could leave its folder of keys.
pub fn request_line(input: &[u8]) {
    let Ok(line) = std::str::from_utf8(input) else { return };
    let (method, target) = line.split_once(' ').unwrap_or(("GET", line));
    let Ok(method) = http::Method::from_bytes(method.as_bytes()) else { return };
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let parsed = request_info::parse(&method, path, &Query::parse(Some(query)), &ServedKinds::default());
    if let Ok(RequestTarget::Resource(info)) = parsed {
        assert!(!info.namespace.contains('/') && !info.name.contains('/'), "{line}");
        assert!(info.name != ".." && info.name != ".", "{line}");
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_fuzz_corpus_causes_no_failure() {
        let corpus = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/fuzz/corpus/paths");
        for file in std::fs::read_dir(corpus).unwrap() {
            super::request_line(&std::fs::read(file.unwrap().path()).unwrap());
        }
    }
}
