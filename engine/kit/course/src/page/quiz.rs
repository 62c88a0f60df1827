//! Divides the blocks of a `{{quiz}}` into its question, its options and its outcome.

use labkit_text::{Text, text};
use serde::Serialize;

use super::{Block, Kind};

/// A question that the reader answers before the page reveals the outcome. Its texts are Markdown.
#[derive(Debug, Serialize)]
pub struct Quiz {
    pub question: String,
    /// Empty for an open question.
    pub options: Vec<QuizOption>,
    pub outcome: String,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct QuizOption {
    pub text: String,
    pub is_right: bool,
}

impl Quiz {
    /// `blocks` are those after the directive.
    pub fn new(blocks: &[Block<'_>]) -> Result<Quiz, Text> {
        let (mut question, mut options, mut outcome) = (String::new(), Vec::new(), String::new());
        for block in blocks {
            match (block.option(), options.last_mut()) {
                _ if block.kind == Kind::Quote => outcome.push_str(block.unquoted()),
                (Some((is_right, text)), _) => options.push(QuizOption { text: text.to_owned(), is_right }),
                (None, Some(QuizOption { text, .. })) => {
                    *text = format!("{text} {}", block.source.trim()).trim_end().to_owned()
                }
                (None, None) => question.push_str(&block.source),
            }
        }
        if !options.is_empty() && !options.iter().any(|option| option.is_right) {
            return Err(text!("the quiz has no right option; mark one with `- [x]`"));
        }
        Ok(Quiz { question: question.trim().to_owned(), options, outcome: outcome.trim_end().to_owned() })
    }
}
