//! The directive `{{solution}}` in a README. It marks the section that contains it as the solution. The book collapses
//! this section, and the copy for students omits it.

use crate::files::quoted::{is_directive, without_notes};

/// Returns the level of a heading: 2 for `## The way`.
pub fn heading_level(line: &str) -> Option<usize> {
    let level = line.chars().take_while(|letter| *letter == '#').count();
    (level > 0 && line[level..].starts_with(' ')).then_some(level)
}

/// Returns a README without its solution sections and speaker notes.
pub fn without_solution(readme: &str) -> String {
    let mut kept: Vec<&str> = Vec::new();
    // The position and level of the last heading that was kept, and the level of the section being omitted.
    let (mut heading, mut left_out) = ((0, 0), None);
    let mut is_code = false;
    for line in readme.split_inclusive('\n') {
        is_code ^= line.trim_start().starts_with("```");
        if let Some(level) = heading_level(line).filter(|_| !is_code) {
            left_out = left_out.filter(|section| level > *section);
            heading = if left_out.is_none() { (kept.len(), level) } else { heading };
        }
        if !is_code && is_directive(line, "solution") {
            kept.truncate(heading.0);
            left_out = Some(heading.1);
        }
        if left_out.is_none() {
            kept.push(line);
        }
    }
    without_notes(&kept.concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(readme: &str, expected: &str) {
        assert_eq!(without_solution(readme), expected);
    }

    #[test]
    fn a_marked_section_is_left_out_up_to_the_next_heading_of_its_level() {
        let end = "## What happened\n\nx\n";
        check(
            &format!("# A\n\n## Way\n\n{{{{solution}}}}\n\n```\n# b\n```\n\n### More\n\nc\n\n{end}"),
            &format!("# A\n\n{end}"),
        );
        check("# A\n\n```\n{{solution}}\n```\n", "# A\n\n```\n{{solution}}\n```\n");
    }
}
