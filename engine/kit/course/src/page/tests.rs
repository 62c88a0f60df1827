//! Tests what each reader sees of a page.

use super::*;

const STUDENT: Reader = Reader::Student { solutions: false };
const TERMINAL: Reader = Reader::Terminal { commands: false };

/// Also checks the page as an editor on Windows saves it, and that the book gets all of it.
#[track_caller]
fn check(reader: Reader, page: &str, expected: &str) {
    for page in [page.to_owned(), format!("\u{feff}{}", page.replace('\n', "\r\n"))] {
        let parsed = Page::parse(&page);
        assert_eq!(parsed.markdown_for(reader).replace('\r', ""), expected, "{page:?}");
        assert_eq!(parsed.markdown_for(Reader::Book), page.trim_start_matches('\u{feff}'));
    }
}

#[test]
fn only_a_heading_ends_a_solution() {
    let bodies = [
        "```\n# a\n```",
        "~~~\n# a\n~~~",
        "````\n```\n# a\n````",
        "~~~\n```\n~~~\n```\n~~~\n# a\n```",
        "```\n```sh\n# a\n```",
        "    ```\n    # a",
        "```a``` b",
        "1. a\n   ```\n   # b\n   ```",
        "> # a",
        "- a\n\n  ## b",
        "<pre>\n\n# a\n</pre>",
        "<!--\n## a\n-->",
        "<div>\n## a\n</div>",
        "{{results}}\n---",
        "### a",
        "#a",
    ];
    for reader in [STUDENT, Reader::Exam, TERMINAL] {
        for body in bodies {
            check(reader, &format!("## Way\n{{{{solution}}}}\n\n{body}\n\nsecret\n## End\n"), "## End\n");
        }
    }
}

#[test]
fn every_form_of_heading_begins_and_ends_a_solution() {
    for heading in ["## B\n", "##\tB\n", "  ## B ##\n", "##\n", "B\n-\n", "B\n===\n"] {
        let page = format!("## A\n\n{heading}secret\n{{{{solution}}}}\nsecret\n\n{heading}b\n");
        check(STUDENT, &page, &format!("## A\n\n{heading}b\n"));
    }
}

#[test]
fn a_directive_is_a_line_outside_of_code() {
    let directives = [
        "{{ solution }}",
        "\t{{solution\t}} ",
        "{{\u{a0}solution}}",
        "> a\n{{solution}}",
        "<p>\n{{solution}}",
    ];
    for directive in directives {
        check(STUDENT, &format!("a\n## Way\n\n{directive}\nsecret\n"), "a\n\n");
    }
    for code in [
        "~~~\n{{solution}}\n~~~",
        "````\n```\n{{solution}}\n````",
        "    a\n    {{solution}}\n    b",
        "`{{solution}}`",
    ] {
        let page = format!("## A\n\n{code}\n");
        check(STUDENT, &page, &page);
        assert_eq!(Page::parse(&page).misplaced, []);
    }
    let page = Page::parse("  ~~~sh\n{{end}}\n    {{end}}\n  ~~~\n");
    assert_eq!(page.fenced_code().collect::<Vec<_>>(), [("sh", "{{end}}\n  {{end}}\n")]);
}

#[test]
fn a_solution_that_would_not_be_left_out_is_reported() {
    for (page, line) in
        [("```\na\n\n## B\n{{solution}}\n```\nb\n```\n", 8), ("- a\n  ```\nb\n  ```\n{{notes}}\n```\n", 2)]
    {
        let reason = Page::parse(page).misplaced.remove(0).1;
        assert!(
            reason.for_language(labkit_text::Language::En).ends_with(&format!("line {line}")),
            "{reason:?}"
        );
    }
    assert_eq!(Page::parse("> {{solution}}\n").misplaced.len(), 1);
    assert!(matches!(Page::parse("{{solution of a}}").blocks[0].kind, Kind::Invalid(_)));
}

#[test]
fn notes_end_with_their_quotation() {
    check(STUDENT, "a\n{{notes}}\n\n> b\n> ~~~\n> # c\n> ~~~\n- d\n\n> e\n", "a\n\n\n> e\n");
    check(STUDENT, "{{ notes }}\n~~~\n## a\n~~~\n> b\n{{task c}}\n", "{{task c}}\n");
    assert!(matches!(Page::parse("{{notes}}\n\n## Next\n\n> a\n").blocks[0].kind, Kind::Invalid(_)));
}

#[test]
fn a_quiz_without_its_outcome_does_not_show_the_right_option() {
    let question = "Which?\n\n~~~\n# a\n> b\n- [x] c\n~~~\n\n";
    let quiz = format!("{{{{quiz}}}}\n{question}- [ ] red\n* [X] blue\n\n> Blue\nit is.\n\nNext\n");
    for reader in [Reader::Exam, TERMINAL] {
        check(reader, &quiz, &format!("{question}- red\n- blue\n\n\nNext\n"));
    }
}

#[test]
fn only_the_next_block_is_folded() {
    let page = "{{fold}}\n\n~~~\nb\n~~~~\n```\nc\n```\n";
    check(TERMINAL, page, "{{fold}}\n\n```\nc\n```\n");
    check(Reader::Terminal { commands: true }, page, page);
    assert!(matches!(Page::parse("{{fold}}\ntext\n```\nb\n```\n").blocks[0].kind, Kind::Invalid(_)));
    assert!(
        Page::parse("<!--\n{{fold}}\n```\nb\n```\n-->").blocks.iter().all(|block| block.kind == Kind::Prose)
    );
}

#[test]
fn an_exam_ends_with_its_last_task_and_shows_no_run() {
    let tasks =
        "# A\n\n## Rules\n\n{{task a}}\n\n## Two\n\n{{task b}}\n\n### More\n\n~~~\n# b\n{{results}}\n~~~\n";
    let secrets =
        "{{hints b}}\n{{ results }}\n{{picture}}\n{{diagram task=a}}\n{{timeline}}\n{{fold}}\n```\nx\n```";
    check(Reader::Exam, &format!("{tasks}\n{secrets}\n\nWhat happened\n---\n\nx\n"), tasks);
}

#[test]
fn an_exam_omits_the_answers_inside_a_task_with_their_heading() {
    let page = "{{task a}}\nDo a.\n### Why\n{{afterwards}}\nsecret\n### More\nDo more.\n";
    check(Reader::Exam, page, "{{task a}}\nDo a.\n\n### More\nDo more.\n");
    for reader in [STUDENT, TERMINAL] {
        check(reader, page, page);
    }
}

#[test]
fn the_next_task_ends_the_answers() {
    let page = "{{task a}}\n{{afterwards}}\nsecret\n{{task b}}\nDo b.\n";
    check(Reader::Exam, page, "{{task a}}\n\n{{task b}}\nDo b.\n");
}

#[test]
fn any_text_is_covered_by_its_blocks() {
    let pieces = "\n|\n|\r\n|\r|    |\t|- |1. |> |# |```|~~~|---|<p>|<!--|: |가|[|![|](a)|]: b|[^c]: |`|\\|{{quiz}}|{{fold}}|{{solution}}";
    let pieces: Vec<&str> = pieces.split('|').chain(["|", "|a|b|\n|-|-|\n"]).collect();
    let mut random = labkit_sim::Seed(1).stream("pages");
    for _ in 0..5000 {
        let text: String =
            (0..16).map(|_| pieces[labkit_sim::seed::index_below(&mut random, pieces.len())]).collect();
        assert_eq!(Page::parse(&text).markdown_for(Reader::Book), text);
    }
}
