//! The directive `{{fold}}` in a README. It hides the code block after it until the student asks for the commands.

use crate::files::quoted::is_directive;

/// Returns the number of lines up to the end of the code block that the lines begin with, after any empty ones.
pub fn block_length<'a>(lines: impl Iterator<Item = &'a str>) -> Option<usize> {
    let mut lines = (1..).zip(lines.map(str::trim)).skip_while(|(_, line)| line.is_empty());
    let (_, opening) = lines.next()?;
    let mark = &opening[..opening.len() - opening.trim_start_matches(['`', '~']).len()];
    lines.find(|(_, line)| mark.len() >= 3 && *line == mark).map(|(count, _)| count)
}

/// Returns a page with `notice` in the place of each folded block.
pub fn without_folded(page: &str, notice: &str) -> String {
    let (mut kept, mut is_code) = (String::new(), false);
    let mut lines = page.split_inclusive('\n');
    while let Some(line) = lines.next() {
        is_code ^= line.trim_start().starts_with("```");
        match (!is_code && is_directive(line, "fold")).then(|| block_length(lines.clone())).flatten() {
            Some(length) => {
                kept.extend([notice, "\n"]);
                lines.nth(length - 1);
            }
            None => kept.push_str(line),
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_next_block_is_folded() {
        assert_eq!(without_folded("a\n{{fold}}\n\n```\nb\n```\n```\nc\n```\n", "x"), "a\nx\n```\nc\n```\n");
        assert_eq!(without_folded("{{ fold }}\r\n~~~sh\r\nb\r\n~~~\r\nc", "x"), "x\nc");
        for page in ["```\n{{fold}}\n```\n```\n", "{{fold}}\n\ntext\n\n```\nb\n```\n"] {
            assert_eq!(without_folded(page, "x"), page);
        }
    }
}
