//! Divides the blocks of a `{{quiz}}` into its question, its options and its outcome, and identifies a quiz.

use std::fmt;
use std::ops::Range;

use labkit_sim::seed::fnv1a;
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use super::{Block, Directive, Kind, Page, without_mentions};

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

/// A quiz with its place in a page.
#[derive(Debug)]
pub struct PlacedQuiz<'a> {
    /// Counts all quizzes of the page from 1, also those that a reader does not see.
    pub position: usize,
    /// Its bytes in the page.
    pub scope: Range<usize>,
    /// The id of the last task before it.
    pub task: Option<&'a str>,
    pub quiz: Quiz,
}

/// Identifies a quiz in a student's record, by its place and by its question, so that either can change. It is written as
/// `kill-the-leader/1/9f3a12bc`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct QuizId {
    /// The name of the lab, or the id of the session.
    pub page: String,
    pub position: usize,
    pub(crate) digest: u32,
}

impl<'a> Page<'a> {
    /// Returns the quizzes that are valid.
    pub fn quizzes(&self) -> Vec<PlacedQuiz<'a>> {
        self.all_quizzes().into_iter().flatten().collect()
    }

    /// Returns each quiz, or else its byte offset and its mistake.
    pub fn all_quizzes(&self) -> Vec<Result<PlacedQuiz<'a>, (usize, Text)>> {
        let mut quizzes = Vec::new();
        let mut position = 0;
        let mut task = None;
        for (index, block) in self.blocks.iter().enumerate() {
            task = block.task().or(task);
            if block.directive() != Some(Directive::Quiz) {
                continue;
            }
            position += 1;
            let after = &self.blocks[index + 1..];
            let body = &after[..after.partition_point(|inner| inner.start < block.scope.end)];
            quizzes.push(match Quiz::new(body) {
                Ok(quiz) => Ok(PlacedQuiz { position, scope: block.scope.clone(), task, quiz }),
                Err(mistake) => Err((block.start, mistake)),
            });
        }
        quizzes
    }

    /// Like [`Page::quizzes`], without parsing the text after the last one.
    pub(crate) fn parse_quizzes(text: &'a str) -> Vec<PlacedQuiz<'a>> {
        let mut braces = text.rmatch_indices('{').map(|(at, _)| at + 1);
        let Some(last) = braces.find(|at| text[*at..].trim_start().starts_with("quiz")) else {
            return Vec::new();
        };
        let beginning = Page::parse(&text[..last + length_with_quotation(&text[last..])]);
        // A line with `>` can also be part of a code block, and then the quiz goes on.
        if beginning.blocks.last().is_some_and(|block| block.kind == Kind::Quote) {
            beginning.quizzes()
        } else {
            Page::parse(text).quizzes()
        }
    }
}

/// Returns the number of bytes before the first blank line that follows a line with `>`.
fn length_with_quotation(text: &str) -> usize {
    let mut length = 0;
    let mut has_quotation = false;
    for line in text.split_inclusive('\n') {
        if has_quotation && line.trim().is_empty() {
            break;
        }
        has_quotation |= line.trim_start().starts_with('>');
        length += line.len();
    }
    length
}

impl QuizId {
    pub fn new(page: &str, position: usize, quiz: &Quiz) -> QuizId {
        let question: String = without_mentions(&quiz.question).split_whitespace().collect();
        QuizId { page: page.to_owned(), position, digest: fnv1a(question.as_bytes()) as u32 }
    }

    fn parse(text: &str) -> Option<QuizId> {
        let (place, digest) = text.rsplit_once('/')?;
        let (page, position) = place.rsplit_once('/')?;
        let digest = u32::from_str_radix(digest, 16).ok()?;
        Some(QuizId { page: page.to_owned(), position: position.parse().ok()?, digest })
    }
}

impl fmt::Display for QuizId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}/{}/{:08x}", self.page, self.position, self.digest)
    }
}

impl From<QuizId> for String {
    fn from(id: QuizId) -> String {
        id.to_string()
    }
}

impl TryFrom<String> for QuizId {
    type Error = &'static str;

    fn try_from(text: String) -> Result<QuizId, &'static str> {
        QuizId::parse(&text).ok_or("not the ID of a quiz")
    }
}

impl Quiz {
    /// Reads a quiz from the blocks after its directive. Fails if it has options, but no right one.
    pub fn new(blocks: &[Block<'_>]) -> Result<Quiz, Text> {
        let mut question = String::new();
        let mut options = Vec::new();
        let mut outcome = String::new();
        for block in blocks {
            if block.kind == Kind::Quote {
                outcome.push_str(block.unquoted());
            } else if let Some((is_right, text)) = block.option() {
                options.push(QuizOption { text: text.to_owned(), is_right });
            } else if let Some(option) = options.last_mut() {
                // The line continues the last option.
                option.text = format!("{} {}", option.text, block.source.trim()).trim_end().to_owned();
            } else {
                question.push_str(&block.source);
            }
        }
        if !options.is_empty() && !options.iter().any(|option| option.is_right) {
            return Err(text!("the quiz has no right option; mark one with `- [x]`"));
        }
        Ok(Quiz { question: question.trim().to_owned(), options, outcome: outcome.trim_end().to_owned() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(page: &str, count: usize) {
        let quizzes = Page::parse_quizzes(page);
        assert_eq!(quizzes.len(), count);
        assert_eq!(format!("{quizzes:?}"), format!("{:?}", Page::parse(page).quizzes()));
    }

    #[test]
    fn the_beginning_of_a_page_has_the_same_quizzes_as_all_of_it() {
        let quiz = "{{quiz}}\n\nWhich?\n\n- [x] this\n\n> This,\nof course.\n\n";
        check("# No quiz\n\n> Quoted.\n", 0);
        check(&["{{task a}}\n\n", quiz, "{{task b}}\n\n", quiz, "> More.\n"].concat(), 2);
        check(&quiz.replace("{{quiz}}", "{{ quiz }}"), 1);
        check(&quiz.replace("Which?", "```\n> prompt\n\nreply\n```"), 1);
        check(&[quiz, "Write `{{quiz}}` for one.\n"].concat(), 1);
    }
}
