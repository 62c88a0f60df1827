//! Reads the files of a scenario, and collects its problems and the files that the lab gets.

use labkit_course::page::within;
use labkit_course::{Files, MemoryFiles, join};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{decode, decode_leniently, encoding_notice};
use labkit_text::{Text, text};

use crate::scenario::index::{INDEX, Index};

/// The folder of the lab with the scenario's own files.
const COPIES: &str = "scenario";

/// The loader's limit for a script.
const SCRIPT_BYTES_MAX: usize = 1 << 20;

pub(crate) struct Reader<'a> {
    pub files: &'a dyn Files,
    /// The files for the lab, by their paths there.
    pub kept: MemoryFiles,
    /// The reasons to refuse the scenario.
    pub problems: Vec<Diagnostic>,
    pub warnings: Vec<Text>,
}

pub(crate) fn read_index(reader: &mut Reader<'_>) -> Result<Index, Diagnostic> {
    let bytes = reader.files.read(INDEX).map_err(|error| {
        Diagnostic::unreadable(INDEX, &error).with_help(text!("name the folder of one scenario"))
    })?;
    let json = decode_leniently(INDEX, &bytes)?;
    reader.warnings.extend(encoding_notice(INDEX, &bytes));
    serde_json::from_str(&json).map_err(|error| Diagnostic::of_file(INDEX, Text::plain(error.to_string())))
}

impl<'a> Reader<'a> {
    pub fn new(files: &'a dyn Files) -> Reader<'a> {
        Reader { files, kept: MemoryFiles::default(), problems: Vec::new(), warnings: Vec::new() }
    }

    /// Reads a path that is relative to `folder`. Returns its path in the scenario, and its content.
    pub fn try_read(&self, folder: &str, file: &str) -> Result<(String, Vec<u8>), Text> {
        let outside = || text!("`{file}` is outside the scenario's folder");
        if file.starts_with('/') {
            return Err(outside());
        }
        let path = within(folder, file).ok_or_else(outside)?;
        match self.files.read(&path) {
            Ok(bytes) => Ok((path, bytes)),
            Err(error) => {
                Err(text!("cannot read `{file}`: {error}", file = path, error = Text::of_io_error(&error)))
            }
        }
    }

    /// Like [`Reader::try_read`], for a file that `index.json` names.
    pub fn read(&mut self, folder: &str, file: &str) -> Option<(String, Vec<u8>)> {
        self.try_read(folder, file).map_err(|problem| self.refuse(problem)).ok()
    }

    /// Returns the path of a page, and its text.
    pub fn page(&mut self, file: &str) -> Option<(String, String)> {
        let (path, bytes) = self.read("", file)?;
        let markdown = decode_leniently(&path, &bytes).map_err(|problem| self.problems.push(problem)).ok()?;
        self.warnings.extend(encoding_notice(&path, &bytes));
        Some((path, markdown))
    }

    /// Copies a script, and returns its path in the lab.
    pub fn script(&mut self, file: &str) -> Option<String> {
        let (path, bytes) = self.read("", file)?;
        decode(&path, &bytes).map_err(|problem| self.problems.push(problem)).ok()?;
        self.require_script_size(&path, &bytes);
        Some(self.keep(&path, bytes))
    }

    pub fn require_script_size(&mut self, file: &str, script: &[u8]) {
        if script.len() > SCRIPT_BYTES_MAX {
            self.refuse(text!("`{file}` is larger than 1 MiB"));
        }
    }

    /// Copies a file, and returns its path in the lab.
    pub fn keep(&mut self, path: &str, bytes: Vec<u8>) -> String {
        let copy = join(COPIES, path);
        self.kept.0.insert(copy.clone(), bytes);
        copy
    }

    pub fn refuse(&mut self, problem: Text) {
        self.problems.push(Diagnostic::of_file(INDEX, problem));
    }

    pub fn warn(&mut self, warning: Text) {
        if !self.warnings.contains(&warning) {
            self.warnings.push(warning);
        }
    }
}
