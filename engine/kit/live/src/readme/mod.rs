//! A lab's page as plain text, for a terminal. This file divides the page into parts and finds its quizzes.
//!
//! - `plain`: writes blocks as text.
//! - `mermaid`: lists the arrows of a diagram.

mod mermaid;
mod plain;
#[cfg(test)]
mod tests;

use std::ops::Range;

use labkit_course::page::{Block, Directive, Host, Kind, Page, PlacedQuiz, Reader, without_title};
use labkit_course::{Lab, Mode};
use labkit_text::Language;

use crate::protocol::replies::QuizView;
use plain::Writer;
pub use plain::quiz_for_review;

/// A quiz can refer to this many paragraphs before it.
const CONTEXT_PARAGRAPHS_MAX: usize = 4;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Part<'a> {
    /// Everything before the first task.
    Introduction,
    /// A task, with the sections between the previous task and it.
    Task(&'a str),
    /// The sections after the last task, and all others with `{{afterwards}}`.
    Lesson,
    /// The blocks after `{{runbook}}`. The directive itself stays in its part, where it becomes a notice.
    Runbook,
}

/// Whether the text of a page includes its folded blocks, which have the commands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Folds {
    Open,
    /// A notice replaces each folded block.
    Closed,
}

/// The page of a lab in one language.
pub struct Readme<'a> {
    lab: &'a Lab,
    language: Language,
    folds: Folds,
    shows_outcomes: bool,
    /// The blocks that a terminal shows.
    blocks: Vec<(Part<'a>, Block<'a>)>,
    /// An exam has none.
    quizzes: Vec<PlacedQuiz<'a>>,
}

impl<'a> Readme<'a> {
    pub fn new(lab: &'a Lab, markdown: &'a str, language: Language, folds: Folds) -> Readme<'a> {
        let page = Page::parse(markdown);
        let is_exam = lab.mode() == Mode::Exam;
        let reader = if is_exam { Reader::Exam } else { Reader::Terminal { commands: folds == Folds::Open } };
        let blocks = page.blocks_for(reader);
        let blocks = without_paragraphs_for_the_page(blocks);
        let is_shown = |scope: &Range<usize>| {
            blocks.iter().any(|block| block.kind != Kind::Blank && scope.contains(&block.start))
        };
        let mut quizzes = page.quizzes();
        quizzes.retain(|placed| !is_exam && is_shown(&placed.scope));
        Readme {
            lab,
            language,
            folds,
            shows_outcomes: false,
            quizzes,
            blocks: with_parts(without_title(&blocks)),
        }
    }

    /// Shows each quiz with its outcome, for a reader without a running lab.
    pub fn with_outcomes(self) -> Readme<'a> {
        Readme { shows_outcomes: true, ..self }
    }

    /// Returns the text of a part.
    pub fn text(&self, part: Part<'_>) -> String {
        let mut writer = Writer::new(self.language);
        let blocks = self.blocks.iter().filter(|(assigned, _)| *assigned == part).map(|(_, block)| block);
        let blocks: Vec<Block<'_>> = blocks.cloned().collect();
        let quiz =
            |block: &Block<'_>| self.quizzes.iter().position(|placed| placed.scope.contains(&block.start));
        for run in blocks.chunk_by(|one, next| quiz(one) == quiz(next)) {
            match quiz(&run[0]) {
                Some(index) if self.shows_outcomes => writer.solved_quiz(&self.quizzes[index].quiz),
                Some(index) => writer.quiz(index + 1, &self.quizzes[index].quiz),
                None => writer.blocks(run, &self.lab.objectives, self.folds),
            }
        }
        if let (Part::Introduction, Some(node)) = (part, &self.lab.terminal) {
            writer.login(node);
        }
        writer.finish()
    }

    /// Returns the paragraphs that lead up to the quiz at a position of the page, for a reader outside the lab.
    pub fn text_before_quiz(&self, position: usize) -> String {
        let Some(quiz) = self.quizzes.iter().find(|placed| placed.position == position) else {
            return String::new();
        };
        let mut blocks: Vec<Block<'_>> = Vec::new();
        for (_, block) in self.blocks.iter().take_while(|(_, block)| block.start < quiz.scope.start) {
            let is_of_quiz = self.quizzes.iter().any(|placed| placed.scope.contains(&block.start));
            if is_of_quiz || block.task().is_some() || matches!(block.kind, Kind::Heading { .. }) {
                blocks.clear();
            } else if matches!(block.kind, Kind::Blank | Kind::Prose | Kind::Code { .. } | Kind::Table(_)) {
                blocks.push(block.clone());
            }
        }
        let mut paragraphs: Vec<&[Block<'_>]> = blocks.split(|block| block.kind == Kind::Blank).collect();
        paragraphs.retain(|paragraph| !paragraph.is_empty());
        let mut writer = Writer::new(self.language);
        for paragraph in &paragraphs[paragraphs.len().saturating_sub(CONTEXT_PARAGRAPHS_MAX)..] {
            writer.blocks(paragraph, &[], self.folds);
        }
        writer.finish()
    }

    /// Returns all quizzes with their outcomes. `current` are the parts that the student is working on.
    pub(crate) fn quizzes(&self, current: &[Part<'_>]) -> Vec<QuizView> {
        let mut views = Vec::new();
        for (number, PlacedQuiz { scope, quiz, .. }) in (1..).zip(&self.quizzes) {
            let is_current = self
                .blocks
                .iter()
                .any(|(part, block)| scope.contains(&block.start) && current.contains(part));
            views.push(plain::quiz_view(self.language, number, quiz, is_current));
        }
        views
    }

    /// Returns the position in the page of the quiz that a terminal shows with this number.
    pub(crate) fn quiz_position(&self, number: usize) -> Option<usize> {
        Some(self.quizzes.get(number.checked_sub(1)?)?.position)
    }
}

/// Leaves out each `{{only page}}` with its paragraph.
fn without_paragraphs_for_the_page(mut blocks: Vec<Block<'_>>) -> Vec<Block<'_>> {
    let mut omitted_until = 0;
    blocks.retain(|block| {
        if block.directive() == Some(Directive::Only(Host::Page)) {
            omitted_until = block.scope.end;
        }
        block.start >= omitted_until
    });
    blocks
}

/// Assigns each block to its part.
///
/// - A task directive begins that task, and replaces a heading right before it.
/// - After the first task, a section heading begins the next task, or the lesson if no task follows.
/// - An `afterwards` directive gives its scope, and a heading right before it, to the lesson.
/// - A `runbook` directive gives the rest of its scope to the runbook. The next task ends both scopes.
fn with_parts<'a>(blocks: &[Block<'a>]) -> Vec<(Part<'a>, Block<'a>)> {
    /// Deeper headings divide a part.
    const SECTION_LEVEL: usize = 2;

    let mut part = Part::Introduction;
    let mut afterwards_end = 0;
    let mut runbook_end = 0;
    let mut assigned = Vec::new();
    for (index, block) in blocks.iter().enumerate() {
        let mut later = blocks[index + 1..].iter().filter(|later| later.kind != Kind::Blank);
        let mut opener = Some(block);
        match block.kind {
            Kind::Directive(Directive::Task(id)) => {
                part = Part::Task(id);
                afterwards_end = 0;
                runbook_end = 0;
            }
            Kind::Heading { level, .. } => {
                opener = later.clone().next();
                // The title of a task takes the place of a heading right before it.
                if opener.and_then(Block::task).is_some() {
                    continue;
                }
                if level <= SECTION_LEVEL && part != Part::Introduction {
                    part = later.find_map(Block::task).map_or(Part::Lesson, Part::Task);
                }
            }
            _ => {}
        }
        if let Some(afterwards) = opener.filter(|block| block.directive() == Some(Directive::Afterwards)) {
            afterwards_end = afterwards_end.max(afterwards.scope.end);
        }
        if block.start < afterwards_end {
            assigned.push((Part::Lesson, block.clone()));
        } else if block.start < runbook_end {
            assigned.push((Part::Runbook, block.clone()));
        } else {
            assigned.push((part, block.clone()));
        }
        if block.directive() == Some(Directive::Runbook) {
            runbook_end = block.scope.end;
        }
    }
    assigned
}
