//! Errors that authors of a book may see.

use std::fmt;

use labkit_files::FolderError;
use labkit_text::{Text, text};

/// An error while building a book.
#[derive(Debug)]
pub enum BookError {
    /// The directives of all chapters that cannot be expanded, each as `FILE:LINE: MESSAGE`.
    Directives(Vec<Text>),
    Output(FolderError),
    Files(Text),
    MdBook(anyhow::Error),
    UnsupportedMdBook(String),
    Protocol(anyhow::Error),
}

impl BookError {
    pub fn message(&self) -> Text {
        match self {
            BookError::Directives(errors) => Text::joined(errors, "\n"),
            BookError::Output(error) => error.message(),
            BookError::Files(message) => message.clone(),
            BookError::MdBook(error) => format!("mdBook: {error:#}").into(),
            BookError::UnsupportedMdBook(version) => {
                text!("mdBook {version} is not supported; labkit requires mdBook 0.5")
            }
            BookError::Protocol(error) => {
                text!("invalid preprocessor input: {error}", error = format!("{error:#}"))
            }
        }
    }
}

impl fmt::Display for BookError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message().en)
    }
}

impl std::error::Error for BookError {}
