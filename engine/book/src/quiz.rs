//! Converts the lines after `{{quiz}}` to the data of its template.

use labkit_lab::quoted::{Quoted, option};
use serde::Serialize;

/// A question that the reader answers before the page reveals the outcome. Its texts are Markdown.
#[derive(Debug, Serialize)]
pub(crate) struct Quiz {
    question: String,
    /// Empty for an open question.
    options: Vec<QuizOption>,
    outcome: String,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct QuizOption {
    text: String,
    is_right: bool,
}

impl Quiz {
    pub fn new(quoted: &Quoted<'_>) -> Result<Quiz, String> {
        let (mut question, mut options) = (Vec::new(), Vec::new());
        for line in &quoted.lead {
            match (option(line), options.last_mut()) {
                (Some((is_right, text)), _) => options.push(QuizOption { text: text.to_owned(), is_right }),
                (None, Some(QuizOption { text, .. })) => {
                    *text = format!("{text} {}", line.trim()).trim_end().to_owned()
                }
                (None, None) => question.push(*line),
            }
        }
        if !options.is_empty() && !options.iter().any(|option| option.is_right) {
            return Err("the quiz has no right option; mark one with `- [x]`".to_owned());
        }
        Ok(Quiz {
            question: question.join("\n").trim().to_owned(),
            options,
            outcome: quoted.quotation.join("\n"),
        })
    }
}
