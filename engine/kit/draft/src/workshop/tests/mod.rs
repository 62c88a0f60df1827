//! Tests the import of workshops. `labs` runs simulations, and the others do not.

mod labs;
mod lessons;
mod outlines;
mod pages;

use labkit_course::MemoryFiles;

use super::Source;
use super::lesson::{Lesson, Variables};

fn files(texts: &[(&str, &str)]) -> MemoryFiles {
    MemoryFiles(texts.iter().map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec())).collect())
}

fn source(files: &MemoryFiles) -> Source<'_> {
    Source { name: "notes".to_owned(), files, paths: files.0.keys().cloned().collect() }
}

fn lesson(source: &Source<'_>, path: &str) -> Lesson {
    Lesson::read(source, &Variables::of(source), path, &source.text(path).unwrap())
}
