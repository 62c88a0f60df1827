//! Tells that `labkit book build` has nothing to do: its inputs and the book's files are those of an earlier build.

use std::fmt::Debug;
use std::path::Path;

use labkit_book::{FILE_LIST, source_digests};
use labkit_course::Availability;
use labkit_files::{CacheEntry, OutputFolder};
use labkit_local::course_files::Reads;
use labkit_sim::seed::fnv1a;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::source::BookSource;
use crate::cache;

/// The place of the note about the last build with the same options.
pub(super) struct LastBuild<'a> {
    source: &'a BookSource,
    out: &'a Path,
    entry: CacheEntry,
}

#[derive(Serialize, Deserialize)]
struct Note<S> {
    reads: Reads,
    /// The digest of the files that the build has written.
    book: String,
    summary: S,
}

impl<'a> LastBuild<'a> {
    /// `module` is the file of `--engine`. Returns `None` if an input cannot be read, which the build then reports.
    pub fn find(
        source: &'a BookSource,
        audience: impl Debug,
        out: &'a Path,
        module: Option<&Path>,
    ) -> Option<LastBuild<'a>> {
        let chapters = source.own_book().as_deref().map(source_digests).transpose().ok()?;
        let module = module.map(std::fs::read).transpose().ok()?.as_deref().map(fnv1a);
        let course = &source.course_file;
        let released: Vec<Availability> =
            course.entries().map(|entry| course.availability(entry, source.now)).collect();
        let inputs = (&source.course.folder, out, audience, chapters, module, released);
        let entry = cache::open().entry(&("book", inputs));
        Some(LastBuild { source, out, entry })
    }

    /// Returns what that build has reported, unless the course or the book has changed since.
    pub fn summary<S: DeserializeOwned>(&self) -> Option<S> {
        let Note { reads, book, summary } = cache::read(&self.entry)?;
        let has_same_course =
            self.source.course.folder.as_ref().is_none_or(|folder| reads.are_unchanged(folder, self.out));
        (has_same_course && OutputFolder::new(self.out, FILE_LIST).digest()? == book).then_some(summary)
    }

    /// Notes a build that has just ended, with the digest of its files.
    pub fn replace(&self, book: String, summary: &impl Serialize) {
        cache::write(&self.entry, &Note { reads: self.source.course.reads(), book, summary });
    }
}
