//! Tests the parts of a page and their text.

use labkit_screen::layout::{columns, wrap};
use serde_json::json;

use super::*;

const QUIZ: &str =
    "{{task a}}\n\n{{quiz}}\n\nWhich *color*?\n\n- [ ] red\n- [x] blue\n\n> It is\n> blue.\n\nGo on.\n";

fn lab(exam: Option<serde_json::Value>) -> Lab {
    let lab = json!({
        "apiVersion": "labkit.dev/v1", "kind": "Lab", "metadata": {"name": "a"}, "title": "A", "minutes": 1,
        "objectives": ["Learn **this**"], "cluster": {}, "tasks": [{"id": "a"}], "exam": exam,
    });
    serde_json::from_value(lab).unwrap()
}

fn text(markdown: &str, part: Part<'_>) -> String {
    Readme::new(&lab(None), markdown, Language::En, Folds::Closed).text(part)
}

#[track_caller]
fn check(markdown: &str, expected: &str) {
    assert_eq!(text(markdown, Part::Introduction), expected);
}

#[test]
fn every_section_belongs_to_one_part() {
    let page = "# T\n\nOne\ntwo.\n\n{{objectives}}\n\n## R\n\nRules.\n\n## First\n\n{{task a}}\n\nDo a.\n\n{{hints a}}\n\n\
        ### Y\n\n{{afterwards}}\n\nWhy.\n\n## B\n\nBefore b.\n\n{{task b}}\n\nDo b.\n\n## E\n\nEnd.\n\n## S\n\n{{solution}}\n\nSecret.\n";
    check(page, "One two.\n\nLearning objectives\n- Learn this\n\nR\n─\n\nRules.");
    assert_eq!(text(page, Part::Task("a")), "Do a.");
    assert_eq!(text(page, Part::Task("b")), "B\n─\n\nBefore b.\n\nDo b.");
    assert_eq!(text(page, Part::Lesson), "Y\n─\n\nWhy.\n\nE\n─\n\nEnd.");
    assert_eq!(text(page, Part::Task("c")), "");
}

#[test]
fn a_notice_takes_the_place_of_the_runbook() {
    let page = "{{task a}}\n\nRepair it.\n\n{{runbook}}\n\nPort 80.\n\n{{task b}}\n\nDo b.\n";
    let notice = "To see how it should work, run `labkit task --runbook`.";
    assert_eq!(text(page, Part::Task("a")), format!("Repair it.\n\n{notice}"));
    assert_eq!(text(page, Part::Runbook), "Port 80.");
    assert_eq!(text(page, Part::Task("b")), "Do b.");
}

#[test]
fn code_does_not_end_a_task() {
    for fence in ["```", "~~~", "````"] {
        let page = format!("{{{{ task  a }}}}\n{fence}\n## x\n{{{{task b}}}}\n{fence}\nEnd.\n\nNext\n--\nx");
        for page in [page.replace('\n', "\r\n"), page] {
            assert_eq!(text(&page, Part::Task("a")), "    ## x\n    {{task b}}\n\nEnd.");
        }
    }
}

#[test]
fn lists_links_and_quotations_become_plain_text() {
    check("1. a\n   b\n   * c\n\n*d* and\n-o wide", "1. a b\n  - c\n\nd and -o wide");
    check("> a\n> b\n>\n> > c", "> a b\n\n> c");
    check(
        "[a\nb](https://a.example), [c](../../c.md), [d](#d)",
        "a b[1], c[2], d\n\n [1] https://a.example\n [2] In the book: c.md",
    );
}

#[test]
fn a_table_fits_into_80_columns() {
    check("| answer | what |\n|-|-|\n| `a\\|b` | **all** |", "- `a|b`: all");
    check(
        "| Pod | CPU | 노드 |\n|-|-|-|\n| 웹 | 1 | `b` |",
        "    Pod  CPU  노드\n    ──────────────\n    웹   1    b",
    );
    let long = "아주 긴 설명 ".repeat(9);
    let lines = wrap(&text(&format!("| a | b | c |\n|-|-|-|\n| d | {long} | |"), Part::Introduction), 80, "");
    assert!(lines[1].starts_with("  - b: 아주") && lines[2].starts_with("    "), "{lines:?}");
    assert!(lines.iter().all(|line| columns(line) <= 80), "{lines:?}");
}

#[test]
fn a_diagram_becomes_a_list_of_arrows_or_a_notice() {
    let diagram = |code: &str| format!("```mermaid\n{code}\n```\n");
    check(
        &diagram("flowchart LR\n a[\"A<br>a\"] --> b -- \"c?\" --> d[D]\n d -. e .-> a"),
        "- A a → b\n- b → D: c?\n- D → A a: e",
    );
    check(
        &diagram("sequenceDiagram\nparticipant a as A\nb-->>a: c: d\nNote over a: e"),
        "- b → A: c: d\n- A: e",
    );
    check(
        &(diagram("flowchart LR\n a --> b\n b --> c{d}") + "\n{{picture}}\n\n{{timeline}}\n"),
        "(The lab's page has a figure here. To see your own run, use `labkit timeline`.)",
    );
}

#[test]
fn a_quiz_keeps_its_outcome_out_of_the_task() {
    assert_eq!(
        text(QUIZ, Part::Task("a")),
        "Quiz 1 (no points)\nWhich color?\n\na) red\nb) blue\n\n\
         To see the outcome, choose an option. For example: `labkit quiz 1 a`\n\nGo on."
    );
}

#[test]
fn a_question_ends_with_the_command_that_answers_it() {
    check(
        "{{question leader}}\n\nWho *leads*\nnow?\n\nGo on.\n",
        "Who leads now?\n    labkit answer leader ...\n\nGo on.",
    );
}

#[test]
fn a_paragraph_for_the_page_is_left_out_even_in_an_exam() {
    let page = "One.\n{{only page}}\nClick\nhere.\n\n{{only terminal}}\nType this.\n\nTwo.\n\n{{task a}}\n";
    for lab in [lab(None), lab(Some(json!({"labVersion": "1", "points": 1})))] {
        let readme = Readme::new(&lab, page, Language::En, Folds::Closed);
        assert_eq!(readme.text(Part::Introduction), "One.\n\nType this.\n\nTwo.");
    }
}

#[test]
fn an_exam_has_neither_outcomes_nor_a_lesson() {
    let (exam, page) =
        (lab(Some(json!({"labVersion": "1", "points": 1}))), format!("{QUIZ}\n## E\n\nEnd.\n"));
    let readme = Readme::new(&exam, &page, Language::En, Folds::Open);
    assert_eq!(readme.text(Part::Task("a")), "Which color?\n\n- red\n- blue\n\nGo on.");
    assert_eq!((readme.quizzes(&[]), readme.text(Part::Lesson)), (Vec::new(), String::new()));
}

#[test]
fn the_text_before_a_quiz_begins_after_its_task_or_the_previous_quiz() {
    let quiz = "{{quiz}}\n\nWhich?\n\n- [ ] red\n- [x] blue\n\n> Blue.\n\n";
    let page =
        ["Welcome.\n\n{{task a}}\n\nPaint it.\n\n", quiz, "A.\n\nB.\n\nC.\n\nD.\n\nE.\n\n", quiz, quiz]
            .concat();
    let lab = lab(None);
    let readme = Readme::new(&lab, &page, Language::En, Folds::Open);
    assert_eq!(readme.text_before_quiz(1), "Paint it.");
    assert_eq!(readme.text_before_quiz(2), "B.\n\nC.\n\nD.\n\nE.");
    assert_eq!(readme.text_before_quiz(3), "");
}
