//! The texts of a lab that its page defines, such as hints. Each is a directive and the paragraph after it. The loader
//! moves them into the lab, so no reader sees them in the page.

use labkit_text::{Text, text};

use super::{Block, Directive, Kind, Page};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LabText<'a> {
    Objective,
    /// The title of the task, or of one of its checks.
    Title {
        check: Option<&'a str>,
    },
    Hint {
        after_failed: Option<&'a str>,
        until_passed: Option<&'a str>,
    },
    /// The `hint` of a check.
    Advice {
        check: &'a str,
    },
    Explanation,
}

/// A page without the texts of its lab.
#[derive(Debug, Clone, Default)]
pub(crate) struct Instructions {
    pub text: String,
    /// The numbers of the lines that have been removed, from 0 and in ascending order.
    pub removed_lines: Vec<usize>,
}

impl<'a> LabText<'a> {
    /// Reads `{{name argument}}`. Returns `None` for the name of another directive.
    pub(super) fn parse(name: &str, argument: &'a str) -> Option<Result<LabText<'a>, Text>> {
        let hint = |after_failed, until_passed| LabText::Hint { after_failed, until_passed };
        let expected = |forms: &str| Some(Err(text!("write this directive as {forms}")));
        let words: Vec<_> = argument.split_whitespace().collect();
        Some(Ok(match (name, words.as_slice()) {
            ("objective", []) => LabText::Objective,
            ("explanation", []) => LabText::Explanation,
            ("objective" | "explanation", _) => return Some(Err(text!("`{name}` takes no argument"))),
            ("title", []) => LabText::Title { check: None },
            ("title", [check]) => LabText::Title { check: Some(check) },
            ("title", _) => return expected("{{title}}, {{title CHECK}}"),
            ("advice", [check]) => LabText::Advice { check },
            ("advice", _) => return expected("{{advice CHECK}}"),
            ("hint", []) => hint(None, None),
            ("hint", ["afterFailed", check]) => hint(Some(*check), None),
            ("hint", ["untilPassed", check]) => hint(None, Some(*check)),
            (
                "hint",
                ["afterFailed", failed, "untilPassed", passed]
                | ["untilPassed", passed, "afterFailed", failed],
            ) => hint(Some(*failed), Some(*passed)),
            ("hint", _) => {
                return expected("{{hint}}, {{hint afterFailed CHECK}}, {{hint untilPassed CHECK}}");
            }
            _ => return None,
        }))
    }
}

impl Page<'_> {
    /// Returns the paragraph that a directive applies to, as one line.
    pub(crate) fn paragraph_of(&self, directive: &Block<'_>) -> String {
        let paragraph = &self.text[directive.start + directive.source.len()..directive.scope.end];
        paragraph.trim().lines().map(str::trim).collect::<Vec<_>>().join(" ")
    }

    /// Removes the texts of the lab, and the blank lines that set them off.
    pub(crate) fn without_lab_texts(&self) -> Instructions {
        let mut is_kept = Vec::new();
        let mut removed_until = 0;
        let mut follows_blank = true;
        let mut follows_text = false;
        for block in &self.blocks {
            if matches!(block.directive(), Some(Directive::Text(_))) {
                removed_until = block.scope.end;
            }
            let is_blank = block.kind == Kind::Blank;
            let is_removed = block.start < removed_until || (is_blank && follows_blank && follows_text);
            follows_text = is_removed;
            if !is_removed {
                follows_blank = is_blank;
            }
            is_kept.push(!is_removed);
        }
        if follows_text {
            let blocks = self.blocks.iter().zip(&mut is_kept).rev();
            for (_, is_kept) in blocks.take_while(|(block, is_kept)| !**is_kept || block.kind == Kind::Blank)
            {
                *is_kept = false;
            }
        }

        let mut instructions = Instructions::default();
        let mut line = 0;
        for (block, is_kept) in self.blocks.iter().zip(is_kept) {
            let next_line = line + block.source.lines().count();
            if is_kept {
                instructions.text.push_str(&block.source);
            } else {
                instructions.removed_lines.extend(line..next_line);
            }
            line = next_line;
        }
        instructions
    }
}
