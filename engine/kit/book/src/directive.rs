//! Expands directives such as `{{task survive}}`, each on its own line, with content from the lab or its run. Code
//! blocks are not changed, except that `mermaid` blocks become diagrams.

use handlebars::html_escape;
use labkit_course::page::{
    Block, Directive, Host, Kind, Page, PlacedQuiz, Quiz, QuizId, Reader, answer_command,
};
use labkit_course::syllabus::Lesson;
use labkit_text::{Text, text};
use serde::Serialize;

use crate::Language;
use crate::chapters::Contents;
use crate::diagram::Diagram;
use crate::drills::DrillsPage;
use crate::emoji::with_emoji;
use crate::exam::ExamPage;
use crate::figure;
use crate::kubectl::commands;
use crate::page::{CoursePage, LabPage, RunPage, TaskPage};
use crate::schema::Schema;
use crate::templates::Templates;
use crate::timeline::timeline;

/// Closes a collapsed section.
pub(crate) const DETAILS_END: &str = "\n</details>\n\n";

/// Data for the directives of a chapter.
#[derive(Debug, Clone, Copy)]
pub struct Scope<'a> {
    pub templates: &'a Templates,
    pub contents: &'a Contents,
    /// Number of folders between the book's root and the chapter, for relative links.
    pub depth: usize,
    /// The lab that the chapter belongs to.
    pub lab: Option<&'a LabPage>,
    /// Only the quizzes of a lesson count in a reader's record.
    pub lesson: Option<&'a Lesson>,
}

/// The data for the templates `begin` and `course`.
#[derive(Serialize)]
struct CourseData<'a> {
    /// The relative path from the chapter to the book's root.
    up: String,
    course: &'a CoursePage,
    first: Option<&'a LabPage>,
}

/// The data for the template `exam`.
#[derive(Serialize)]
struct ExamData<'a> {
    exam: &'a ExamPage,
    drills: Option<&'a DrillsPage>,
}

/// The data for the template `quiz`.
#[derive(Serialize)]
struct QuizData<'a> {
    #[serde(flatten)]
    quiz: &'a Quiz,
    position: usize,
    /// The id under which the page records a prediction. Only a quiz in a lesson has one.
    id: Option<&'a QuizId>,
}

/// The data for the templates that show the run of a lab.
#[derive(Serialize)]
struct RunData<'a, Run> {
    lab: &'a str,
    run: Run,
}

/// Expands the directives of a chapter. Those that fail are added to `errors`, each with its position.
pub fn expand(file: &str, content: &str, scope: Scope<'_>, errors: &mut Vec<Text>) -> String {
    let page = Page::parse(content);
    let blocks = page.blocks_for(Reader::Book);
    let quizzes = page.quizzes();
    let mut rest = &blocks[..];
    let mut expanded = String::with_capacity(content.len());
    // The offsets at which the open `<details>` end, with the innermost last.
    let mut open = Vec::new();
    while let Some(block) = rest.split_off_first() {
        while open.pop_if(|end| *end <= block.start).is_some() {
            expanded.push_str(DETAILS_END);
        }
        let mut body: &[Block<'_>] = &[];
        let next = rest.iter().find(|next| next.kind != Kind::Blank);
        match block.directive() {
            // The element collapses itself.
            Some(Directive::Fold) if next.is_some_and(Block::opens_details) => continue,
            Some(Directive::Fold | Directive::Solution | Directive::Afterwards | Directive::Runbook) => {
                open.push(block.scope.end);
            }
            _ => {
                let body_length = rest.partition_point(|next| next.start < block.scope.end);
                (body, rest) = rest.split_at(body_length);
            }
        }
        let text = match quizzes.iter().find(|placed| placed.scope.start == block.scope.start) {
            Some(placed) if block.directive() == Some(Directive::Quiz) => Ok(render_quiz(placed, scope)),
            _ => text_of(block, body, scope),
        };
        match text {
            Ok(text) => expanded.extend(text.lines().flat_map(|line| [line, "\n"])),
            Err(message) => {
                let line = content[..block.start].lines().count() + 1;
                errors.push(text!("{file}:{line}: {message}"));
            }
        }
    }
    expanded + &DETAILS_END.repeat(open.len())
}

/// Returns the Markdown that replaces a block. `body` is what a directive applies to, such as the blocks of a quiz.
fn text_of(block: &Block<'_>, body: &[Block<'_>], scope: Scope<'_>) -> Result<String, Text> {
    match &block.kind {
        Kind::Directive(directive) => Ok(format!("\n{}\n\n", render(*directive, body, scope)?.trim_end())),
        Kind::Code { language: Some(language), code } if language == "mermaid" => {
            // An empty line would end the HTML block of the diagram.
            let code: String = code.split_inclusive('\n').filter(|line| !line.trim().is_empty()).collect();
            Ok(scope.templates.render("diagram", &Diagram::of_mermaid(&code, scope.templates.language))
                + "\n")
        }
        Kind::Invalid(message) => Err(message.clone()),
        Kind::Unknown(name) => {
            let known = [&Directive::IN_LABS[..], &Directive::IN_CHAPTERS].concat().join(", ");
            Err(text!("unknown directive `{name}`; available: {known}"))
        }
        Kind::Code { .. } => Ok(block.source.to_string()),
        _ => Ok(with_emoji(&block.source)),
    }
}

/// Renders a quiz with an anchor, and with the ID under which the page records a prediction.
fn render_quiz(placed: &PlacedQuiz<'_>, scope: Scope<'_>) -> String {
    let mut recorded = scope.lesson.into_iter().flat_map(|lesson| &lesson.quizzes);
    let id = recorded.find(|quiz| quiz.id.position == placed.position).map(|quiz| &quiz.id);
    let data = QuizData { quiz: &placed.quiz, position: placed.position, id };
    format!("\n{}\n\n", scope.templates.render("quiz", &data).trim_end())
}

/// Returns the HTML or Markdown for a directive.
fn render(directive: Directive<'_>, body: &[Block<'_>], scope: Scope<'_>) -> Result<String, Text> {
    let templates = scope.templates;
    let course = &scope.contents.course;
    let details = |name: &str, summary: Text| details_start(name, &summary, templates.language);
    let course_data = CourseData { up: "../".repeat(scope.depth), course, first: course.first_lab() };
    Ok(match directive {
        // `chapters` inserts the lab chapters here.
        Directive::Labs => String::new(),
        // No reader sees these.
        Directive::Text(_) => String::new(),
        Directive::Begin => templates.render("begin", &course_data),
        Directive::Playground => templates.render("playground", &()),
        Directive::Commands => templates.render("commands", &scope.contents.commands),
        Directive::Course => templates.render("course", &course_data),
        Directive::Drills => course.drills.iter().map(|drills| templates.render("drills", drills)).collect(),
        Directive::Exam => match &course.exam {
            Some(exam) => templates.render("exam", &ExamData { exam, drills: course.drills.as_ref() }),
            None => String::new(),
        },
        Directive::Schema(file) => schema(file, scope)?,
        Directive::Kubectl(table) => templates.render("kubectl", &commands(table, templates.language)?),
        Directive::Objectives => templates.render("objectives", require_lab("objectives", scope)?),
        Directive::Task(id) => templates.render("task", find_task(id, require_lab("task", scope)?)?),
        Directive::Hints(id) => templates.render("hints", find_task(id, require_lab("hints", scope)?)?),
        Directive::Fold => details("fold", text!("Show the commands")),
        Directive::Solution => {
            if require_lab("solution", scope)?.is_solution_withheld {
                details("solution", text!("Show the solution (withheld from students)"))
            } else {
                details("solution", text!("Show the solution"))
            }
        }
        Directive::Afterwards => {
            require_lab("afterwards", scope)?;
            details("afterwards", text!("Open this after the tasks: it contains answers"))
        }
        Directive::Runbook => runbook_start(templates.language),
        // `expand` has rendered the quizzes that are valid.
        Directive::Quiz => Quiz::new(body).map(|_| String::new())?,
        Directive::Question(id) => {
            require_lab("question", scope)?;
            question(id, body)
        }
        Directive::Only(host) => {
            require_lab("only", scope)?;
            paragraph_for(host, body, scope)
        }
        Directive::Notes => {
            let notes: String = body.iter().map(Block::unquoted).collect();
            format!("<aside class=\"notes\" hidden>\n\n{}\n\n</aside>", notes.trim_end())
        }
        Directive::Results => render_run("results", require_lab("results", scope)?, scope, RunPage::clone),
        Directive::Timeline => render_run("timeline", require_lab("timeline", scope)?, scope, |run| {
            timeline(&run.excerpt, templates.language)
        }),
        Directive::Figure { name, lab: id, options } => {
            let shown = match id {
                Some(id) => lab_of_course(id, scope)?,
                None => require_lab(name, scope)?,
            };
            match &shown.run {
                Some(run) => figure::render(name, options, run, templates)?,
                None => not_run(shown, scope),
            }
        }
    })
}

/// Renders a question with the command that answers it. The workbench replaces that command with a form.
fn question(id: &str, body: &[Block<'_>]) -> String {
    let opening = format!("<div class=\"question\" data-question=\"{}\">", html_escape(id));
    format!("{opening}\n\n{}\n\n```\n{}\n```\n\n</div>", markdown_of(body), answer_command(id))
}

/// Renders a paragraph that is meant for one host: the page, or the reader's own terminal.
///
/// A reader of the book may work in either host, so only the running workbench hides the terminal's paragraphs.
fn paragraph_for(host: Host, body: &[Block<'_>], scope: Scope<'_>) -> String {
    let paragraph = markdown_of(body);
    if host == Host::Page {
        return paragraph;
    }
    let label = html_escape(text!("In your own terminal:").for_language(scope.templates.language));
    format!("<div class=\"only-terminal\">\n<p class=\"label\">{label}</p>\n\n{paragraph}\n\n</div>")
}

fn markdown_of(blocks: &[Block<'_>]) -> String {
    let markdown: String = blocks.iter().map(|block| &*block.source).collect();
    markdown.trim().to_owned()
}

fn details_start(class: &str, summary: &Text, language: Language) -> String {
    format!("<details class=\"{class}\"><summary>{}</summary>", html_escape(summary.for_language(language)))
}

/// Opens the collapsed section of a runbook.
pub(crate) fn runbook_start(language: Language) -> String {
    details_start("runbook", &text!("Runbook: how it should work"), language)
}

/// Returns the lab of the chapter. Without one, the directive with this name is an error.
fn require_lab<'a>(name: &str, scope: Scope<'a>) -> Result<&'a LabPage, Text> {
    scope.lab.ok_or_else(|| text!("`{name}` can only be used in a lab's README"))
}

fn lab_of_course<'a>(id: &str, scope: Scope<'a>) -> Result<&'a LabPage, Text> {
    let mut labs = scope.contents.course.sessions.iter().flat_map(|session| &session.labs);
    labs.find(|lab| lab.id == id).ok_or_else(|| text!("there is no lab {name} in this course", name = id))
}

fn find_task<'a>(id: &str, lab: &'a LabPage) -> Result<&'a TaskPage, Text> {
    let ids = || lab.tasks.iter().map(|task| task.id.as_str()).collect::<Vec<_>>().join(", ");
    lab.task(id)
        .ok_or_else(|| text!("{name} has no task {id}; available: {known}", name = lab.id, known = ids()))
}

fn schema(file: &str, scope: Scope<'_>) -> Result<String, Text> {
    let schemas = &scope.contents.schemas;
    let Some(schema) = schemas.get(file) else {
        let known = schemas.keys().map(String::as_str).collect::<Vec<_>>().join(", ");
        return Err(text!("unknown schema {file}; available: {known}"));
    };
    Ok(scope.templates.render("schema", &Schema::of(schema, scope.templates.language)))
}

/// Renders a template with the lab's run, or a short note if the lab has no run.
fn render_run<D: Serialize>(
    template: &str,
    lab: &LabPage,
    scope: Scope<'_>,
    data: impl FnOnce(&RunPage) -> D,
) -> String {
    match &lab.run {
        Some(run) => scope.templates.render(template, &RunData { lab: &lab.id, run: data(run) }),
        None => not_run(lab, scope),
    }
}

fn not_run(lab: &LabPage, scope: Scope<'_>) -> String {
    let note = if lab.is_run_pending {
        text!("The reference solution is still running. To see its results, reload this page in a minute.")
    } else {
        text!("The reference solution has not been run for this book.")
    };
    format!("<p class=\"absent\">{}</p>", html_escape(note.for_language(scope.templates.language)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;

    fn expanded(language: Language, content: &str) -> Result<String, Vec<String>> {
        let templates = &Templates::new(language);
        let contents = &sample::contents(language);
        let scope = Scope { templates, contents, depth: 0, lab: contents.course.first_lab(), lesson: None };
        let mut errors = Vec::new();
        let text = expand("labs/x/README.md", content, scope, &mut errors);
        if errors.is_empty() { Ok(text) } else { Err(errors.into_iter().map(String::from).collect()) }
    }

    /// Compares the result with `testdata/<name>.html`. `LABKIT_BLESS` rewrites the file instead.
    #[track_caller]
    fn check(name: &str, language: Language, content: &str) {
        let actual = expanded(language, content).unwrap();
        labkit_test_host::check_golden(
            format!("{}/testdata/{name}.html", env!("CARGO_MANIFEST_DIR")),
            &actual,
        );
    }

    #[test]
    fn each_directive_renders_its_template() {
        let directives = [
            "objectives",
            "task survive",
            "hints survive",
            "results",
            "diagram",
            "picture",
            "timeline",
            "course",
        ];
        for directive in directives {
            let name = directive.split(' ').next().unwrap();
            check(name, Language::En, &format!("{{{{{directive}}}}}\n"));
        }
        check("schema", Language::En, "{{schema lab.schema.json}}\n");
    }

    #[test]
    fn a_diagram_shows_the_selected_components_and_the_time_of_an_election() {
        let drawn = expanded(Language::En, "{{diagram kill-the-leader components=etcd2, etcd3}}\n").unwrap();
        assert!(drawn.contains(">1.20 s later</text>") && !drawn.contains("writer"), "{drawn}");
        let errors = expanded(Language::En, "{{picture task=nope}}\n").unwrap_err();
        assert!(errors[0].contains(":1: the lab has no task `nope`"), "{errors:?}");
    }

    #[test]
    fn korean_pages_are_in_korean() {
        check("results.ko", Language::Ko, "{{results}}\n");
        check("task.ko", Language::Ko, "{{task survive}}\n");
    }

    #[test]
    fn the_section_of_the_solution_is_folded_away() {
        let text =
            expanded(Language::En, "## Way\n\n{{solution}}\n\na\n\n### More\n\nb\n\n## Next\n\nc\n").unwrap();
        let folded =
            text.split_once("<details class=\"solution\">").unwrap().1.split_once("</details>").unwrap();
        assert!(folded.0.contains("### More\n\nb") && folded.1.contains("## Next"), "{text}");
    }

    #[test]
    fn a_runbook_is_collapsed_up_to_the_end_of_its_section() {
        let text = expanded(Language::En, "## A\n\nSymptom.\n\n{{runbook}}\n\nPort 80.\n\n## B\n").unwrap();
        let (before, rest) = text.split_once("<details class=\"runbook\">").unwrap();
        let (inside, after) = rest.split_once("</details>").unwrap();
        assert!(
            before.contains("Symptom.") && inside.contains("Port 80.") && after.contains("## B"),
            "{text}"
        );
    }

    #[test]
    fn nested_sections_are_all_closed() {
        let text =
            expanded(Language::En, "## A\n{{afterwards}}\n{{solution}}\n{{fold}}\n~~~\n# a\n~~~\n## B\n")
                .unwrap();
        let after_code = text.split_once("# a\n").unwrap().1.split_once("## B").unwrap();
        assert_eq!((after_code.0.matches("</details>").count(), after_code.1), (3, "\n"), "{text}");
    }

    #[test]
    fn a_quiz_and_speaker_notes_end_with_their_quotation() {
        let quiz =
            "{{quiz}}\n\nWhich **color**?\n\n- [ ] `red`,\n  <or> pink\n- [x] blue\n\n> It is blue.\n\n";
        check("quiz", Language::En, &format!("{quiz}{{{{notes}}}}\n> Ask first.\n\nThe text goes on.\n"));
        let errors = expanded(Language::En, "{{quiz}}\n- [ ] a\n> b\n\n{{notes}}\nc\n").unwrap_err();
        let expected = [
            "labs/x/README.md:1: the quiz has no right option; mark one with `- [x]`",
            "labs/x/README.md:5: `notes` must be followed by a quotation: lines that start with `>`",
        ];
        assert_eq!(errors, expected);
    }

    #[test]
    fn questions_and_the_paragraphs_of_one_host_are_marked_for_the_workbench() {
        let page =
            "{{question leader}}\nWho **leads**?\n\n{{only terminal}}\nType.\n\n{{only page}}\nClick.\n";
        check("question", Language::En, page);
    }

    #[test]
    fn code_blocks_are_unchanged_except_mermaid() {
        let code = "````md\n{{task x}}\n```mermaid\n````\n";
        assert_eq!(expanded(Language::En, code).unwrap(), code);
        let drawn = expanded(Language::En, "```mermaid\ngraph TD; A-->B\n```\n").unwrap();
        assert!(drawn.contains("<pre class=\"mermaid\">graph TD; A--&gt;B\n</pre>"), "{drawn}");
    }

    #[test]
    fn every_error_is_reported_with_its_line() {
        let errors = expanded(
            Language::En,
            "{{task nope}}\n\n{{taks survive}}\n{{hints}}\n{{results x}}\n{{schema y}}\n",
        )
        .unwrap_err();
        let expected = [
            "labs/x/README.md:1: kill-the-leader has no task nope; available: survive",
            "labs/x/README.md:3: unknown directive `taks`; available: hints, task, diagram, picture, afterwards, fold, notes, objectives, quiz, results, runbook, solution, timeline, objective, title, hint, advice, explanation, question, only, begin, commands, course, drills, exam, kubectl, labs, playground, schema",
            "labs/x/README.md:4: `hints` requires a task id: {{hints ID}}",
            "labs/x/README.md:5: `results` takes no argument",
            "labs/x/README.md:6: unknown schema y; available: cause.schema.json, course.schema.json, grading.schema.json, lab.schema.json, submission.schema.json",
        ];
        assert_eq!(errors, expected);
    }
}
