//! Opens the files and here-documents of redirections.

use super::Shell;
use crate::files::{FileError, absolute};
use crate::streams::{Io, Sink, Stdin};
use crate::syntax::{Part, Redirect, Target, Word};

impl Shell {
    /// Returns the streams of a command with redirections, or the error message of one that fails.
    pub(super) async fn redirected(&mut self, redirects: &[Redirect], mut io: Io) -> Result<Io, String> {
        for redirect in redirects {
            let sink = match &redirect.to {
                Target::Text(text) => {
                    io.stdin = Stdin::from_bytes(self.text(text, &io).await?.as_bytes());
                    continue;
                }
                Target::Read(word) => {
                    io.stdin = self.input(word, &io).await?;
                    continue;
                }
                Target::Stream(2) => io.stderr.clone(),
                Target::Stream(_) => io.stdout.clone(),
                Target::Write(word) => self.output(word, false, &io).await?,
                Target::Append(word) => self.output(word, true, &io).await?,
            };
            *(if redirect.stream == 2 { &mut io.stderr } else { &mut io.stdout }) = sink;
        }
        Ok(io)
    }

    async fn input(&mut self, word: &Word, io: &Io) -> Result<Stdin, String> {
        if let [Part::ProcessSubstitution(body)] = word.as_slice() {
            return self.piped_output(body, io).await;
        }
        let name = self.text(word, io).await?;
        let content = match absolute(&self.context.working_directory, &name).as_str() {
            "/dev/stdin" => return Ok(io.stdin.clone()),
            path if let Some(device) = Stdin::device(path, &self.context) => return Ok(device),
            path => {
                self.context.files.report_if_lacking(path);
                self.context.files.read(path)
            }
        };
        match content {
            Ok(content) => Ok(Stdin::from_bytes(&content)),
            Err(FileError::NotFound) => Err(format!("can't open {name}: no such file")),
            Err(error) => Err(format!("can't open {name}: {error}")),
        }
    }

    async fn output(&mut self, word: &Word, append: bool, io: &Io) -> Result<Sink, String> {
        let name = self.text(word, io).await?;
        match absolute(&self.context.working_directory, &name).as_str() {
            "/dev/null" => Ok(Sink::Null),
            "/dev/stdout" => Ok(io.stdout.clone()),
            "/dev/stderr" => Ok(io.stderr.clone()),
            "/proc/1/fd/1" | "/proc/1/fd/2" => Ok(self.context.main_output.clone()),
            path => {
                let now = self.context.now();
                let opened = Sink::file(&self.context.files, path.to_owned(), append, now);
                if opened.as_ref().is_err_and(|error| *error == FileError::NotFound) {
                    self.context.files.report_if_lacking(path);
                }
                opened.map_err(|error| match error {
                    FileError::NotFound => format!("can't create {name}: nonexistent directory"),
                    error => format!("can't create {name}: {error}"),
                })
            }
        }
    }
}
