//! Expands directives such as `{{task survive}}`, each on its own line, with content from the lab or its run. Code
//! blocks are not changed, except that `mermaid` blocks become diagrams.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use labkit_lab::fold::block_length;
use labkit_lab::quoted::Quoted;
use labkit_lab::solution::heading_level;
use regex::Regex;
use serde::Serialize;
use serde_json::{Value, json};

use crate::Audience;
use crate::commands::CommandPage;
use crate::diagram::Diagram;
use crate::error::DirectiveError;
use crate::figure;
use crate::kubectl::commands;
use crate::page::{CoursePage, LabPage, RunPage, TaskPage};
use crate::quiz::Quiz;
use crate::schema::Schema;
use crate::templates::Templates;
use crate::timeline::timeline;

/// Matches `{{name}}`, `{{name argument}}` and `{{name argument option=value}}`. mdBook's own directives begin with `{{#` and are not matched.
static DIRECTIVE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^\s*\{\{\s*([A-Za-z]+)(?:\s+(\S+|(?:\S+\s+)?\w+=.*?))?\s*\}\}\s*$")
        .expect("the pattern is valid")
});

/// Closes a collapsed section.
const DETAILS_END: &str = "\n</details>\n";

/// Data for the directives of a chapter.
#[derive(Debug, Clone, Copy)]
pub struct Scope<'a> {
    pub templates: &'a Templates,
    pub course: &'a CoursePage,
    pub audience: Audience,
    /// Number of folders between the book's root and the chapter, for relative links.
    pub depth: usize,
    /// The lab that the chapter belongs to.
    pub lab: Option<&'a LabPage>,
    /// JSON schemas by file name: `lab.schema.json`.
    pub schemas: &'a BTreeMap<String, Value>,
    pub commands: &'a [CommandPage],
}

/// Expands the directives of a chapter. Returns all errors if there are any.
pub fn expand(file: &str, content: &str, scope: Scope<'_>) -> Result<String, Vec<DirectiveError>> {
    let mut expanded = String::with_capacity(content.len());
    let mut errors = Vec::new();
    let mut fence: Option<Fence> = None;
    // The level of the last heading, and the level of the collapsed section if this line is inside one.
    let (mut section, mut folded) = (0, None);
    let mut lines = (1..).zip(content.lines());
    while let Some((number, line)) = lines.next() {
        if let Some(open) = &mut fence {
            if !open.is_closed_by(line) {
                open.push(line, &mut expanded);
                continue;
            }
            open.close(line, scope, &mut expanded);
            fence = None;
        } else if let Some(open) = Fence::opened_by(line) {
            if !open.is_mermaid {
                push_line(&mut expanded, line);
            }
            fence = Some(open);
        } else if let Some(directive) = DIRECTIVE.captures(line) {
            let argument = directive.get(2).map(|argument| argument.as_str());
            if matches!(&directive[1], "solution" | "afterwards") && folded.is_none() {
                folded = Some(section);
            }
            let text = match (&directive[1], argument) {
                (name @ ("notes" | "quiz"), None) => quoted(name, &mut lines, scope),
                ("fold", None) => fold(&mut lines, scope),
                (name, argument) => text_of(name, argument, scope),
            };
            match text {
                Ok(text) => push_line(&mut expanded, &format!("\n{}\n", text.trim_end())),
                Err(message) => errors.push(DirectiveError { file: file.to_owned(), line: number, message }),
            }
        } else {
            section = heading_level(line).unwrap_or(section);
            if heading_level(line).is_some_and(|level| folded.is_some_and(|folded| level <= folded)) {
                folded = None;
                push_line(&mut expanded, DETAILS_END);
            }
            push_line(&mut expanded, line);
        }
    }
    if folded.is_some() {
        push_line(&mut expanded, DETAILS_END);
    }
    if errors.is_empty() { Ok(expanded) } else { Err(errors) }
}

fn push_line(text: &mut String, line: &str) {
    text.push_str(line);
    text.push('\n');
}

/// Expands a directive that applies to the lines after it, and consumes these lines.
fn quoted<'a>(
    name: &str,
    lines: &mut (impl Iterator<Item = (usize, &'a str)> + Clone),
    scope: Scope<'_>,
) -> Result<String, String> {
    let quoted = Quoted::parse(lines.clone().map(|(_, line)| line)).ok_or_else(|| {
        format!("{{{{{name}}}}} must be followed by a quotation: lines that start with `>`")
    })?;
    lines.nth(quoted.line_count() - 1);
    Ok(match (name, scope.audience) {
        ("quiz", _) => scope.templates.render("quiz", &Quiz::new(&quoted)?),
        (_, Audience::Students) => String::new(),
        _ => format!(
            "<aside class=\"notes\" hidden>\n\n{}\n\n</aside>",
            [quoted.lead, quoted.quotation].concat().join("\n")
        ),
    })
}

/// Collapses the next code block, and consumes its lines.
fn fold<'a>(
    lines: &mut (impl Iterator<Item = (usize, &'a str)> + Clone),
    scope: Scope<'_>,
) -> Result<String, String> {
    let length = block_length(lines.clone().map(|(_, line)| line))
        .ok_or("{{fold}} must be followed by a code block")?;
    let block: Vec<&str> = lines.take(length).map(|(_, line)| line).collect();
    Ok(format!("{}\n\n{}\n{DETAILS_END}", details("fold", scope), block.join("\n")))
}

/// Opens the collapsed section of a directive.
fn details(name: &str, scope: Scope<'_>) -> String {
    format!("<details class=\"{name}\"><summary>{}</summary>", scope.templates.words.get(name))
}

fn text_of(name: &str, argument: Option<&str>, scope: Scope<'_>) -> Result<String, String> {
    let templates = scope.templates;
    match (name, argument) {
        // `chapters` inserts the lab chapters here.
        ("labs", None) => Ok(String::new()),
        ("begin" | "course", None) => {
            let (up, course) = ("../".repeat(scope.depth), scope.course);
            Ok(templates.render(name, &json!({"up": up, "course": course, "first": course.first_lab()})))
        }
        ("commands", None) => Ok(templates.render(name, &scope.commands)),
        ("drills", None) => {
            Ok(scope.course.drills.iter().map(|drills| templates.render(name, drills)).collect())
        }
        ("schema", Some(file)) => schema(file, scope),
        ("kubectl", Some(table)) => Ok(templates.render("kubectl", &commands(table, templates.words.0)?)),
        ("objectives", None) => Ok(templates.render("objectives", lab(name, scope)?)),
        ("task", Some(id)) => Ok(templates.render("task", task(id, lab(name, scope)?)?)),
        ("hints", Some(id)) => Ok(templates.render("hints", task(id, lab(name, scope)?)?)),
        ("solution" | "afterwards", None) => lab(name, scope).map(|_| details(name, scope)),
        ("results", None) if scope.audience == Audience::Students => Ok(String::new()),
        ("results", None) => Ok(render_run("results", lab(name, scope)?, scope, RunPage::clone)),
        ("timeline", None) => Ok(render_run("timeline", lab(name, scope)?, scope, |run| {
            timeline(&run.excerpt, templates.words)
        })),
        ("diagram" | "picture", arguments) => {
            let (id, options) = figure::split_lab(arguments.unwrap_or_default());
            let lab = id.map_or_else(|| lab(name, scope), |id| lab_of_course(id, scope))?;
            lab.run
                .as_ref()
                .map_or_else(|| Ok(not_run(scope)), |run| figure::render(name, options, run, templates))
                .map_err(|error| error.en)
        }
        ("task" | "hints", None) => Err(format!("{{{{{name}}}}} requires a task id: {{{{{name} ID}}}}")),
        ("kubectl", None) => Err("{{kubectl}} requires a table name: {{kubectl reads}}".to_owned()),
        ("schema", None) => Err("{{schema}} requires the name of a file in schemas/".to_owned()),
        (
            "afterwards" | "begin" | "commands" | "drills" | "fold" | "labs" | "course" | "notes"
            | "objectives" | "quiz" | "results" | "solution" | "timeline",
            Some(_),
        ) => Err(format!("{{{{{name}}}}} takes no argument")),
        _ => Err(format!(
            "unknown directive {{{{{name}}}}}; available: afterwards, begin, commands, course, diagram, diagram LAB, drills, fold, hints ID, kubectl TABLE, labs, notes, objectives, picture, picture LAB, quiz, results, schema FILE, solution, task ID, timeline"
        )),
    }
}

fn lab<'a>(name: &str, scope: Scope<'a>) -> Result<&'a LabPage, String> {
    scope.lab.ok_or_else(|| format!("{{{{{name}}}}} can only be used in a lab's README"))
}

fn lab_of_course<'a>(id: &str, scope: Scope<'a>) -> Result<&'a LabPage, String> {
    let mut labs = scope.course.sessions.iter().flat_map(|session| &session.labs);
    labs.find(|lab| lab.id == id).ok_or_else(|| format!("the course has no lab {id}"))
}

fn task<'a>(id: &str, lab: &'a LabPage) -> Result<&'a TaskPage, String> {
    let ids = || lab.tasks.iter().map(|task| task.id.as_str()).collect::<Vec<_>>().join(", ");
    lab.task(id).ok_or_else(|| format!("{} has no task {id}; available: {}", lab.id, ids()))
}

fn schema(file: &str, scope: Scope<'_>) -> Result<String, String> {
    let files = || scope.schemas.keys().map(String::as_str).collect::<Vec<_>>().join(", ");
    let schema =
        scope.schemas.get(file).ok_or_else(|| format!("unknown schema {file}; available: {}", files()))?;
    Ok(scope.templates.render("schema", &Schema::of(schema, scope.templates.words)))
}

/// Renders a template with the lab's run, or a short note if the lab has no run.
fn render_run<D: Serialize>(
    template: &str,
    lab: &LabPage,
    scope: Scope<'_>,
    data: impl FnOnce(&RunPage) -> D,
) -> String {
    #[derive(Serialize)]
    struct RunData<D> {
        lab: String,
        run: D,
    }
    match &lab.run {
        Some(run) => scope.templates.render(template, &RunData { lab: lab.id.clone(), run: data(run) }),
        None => not_run(scope),
    }
}

fn not_run(scope: Scope<'_>) -> String {
    format!("<p class=\"absent\">{}</p>", scope.templates.words.get("notRun"))
}

/// An open code block.
struct Fence {
    mark: String,
    /// Whether this is a mermaid block. Its content is collected and rendered as a diagram.
    is_mermaid: bool,
    body: String,
}

impl Fence {
    fn opened_by(line: &str) -> Option<Fence> {
        let start = line.trim_start();
        let character = start.chars().next().filter(|c| ['`', '~'].contains(c))?;
        let mark: String = start.chars().take_while(|c| *c == character).collect();
        let is_mermaid = start[mark.len()..].trim() == "mermaid";
        (mark.len() >= 3).then_some(Fence { mark, is_mermaid, body: String::new() })
    }

    fn is_closed_by(&self, line: &str) -> bool {
        let line = line.trim();
        line.starts_with(&self.mark) && line.chars().all(|c| self.mark.starts_with(c))
    }

    fn push(&mut self, line: &str, expanded: &mut String) {
        // Skip empty lines, because they would end the HTML block of the diagram.
        if !(self.is_mermaid && line.trim().is_empty()) {
            push_line(if self.is_mermaid { &mut self.body } else { expanded }, line);
        }
    }

    fn close(&self, line: &str, scope: Scope<'_>, expanded: &mut String) {
        if self.is_mermaid {
            let diagram = Diagram::of_mermaid(&self.body, scope.templates.words);
            push_line(expanded, &scope.templates.render("diagram", &diagram));
        } else {
            push_line(expanded, line);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Language;
    use crate::sample;

    #[track_caller]
    fn expanded(language: Language, content: &str) -> Result<String, Vec<DirectiveError>> {
        let templates = Templates::new(language);
        let contents = sample::contents(language);
        let lab = sample::lab(language);
        let scope = Scope {
            templates: &templates,
            course: &contents.course,
            audience: contents.audience,
            depth: 0,
            lab: Some(&lab),
            schemas: &contents.schemas,
            commands: &contents.commands,
        };
        expand("labs/x/README.md", content, scope)
    }

    /// Compares the result with `testdata/<name>.html`. `LABKIT_BLESS` rewrites the file instead.
    #[track_caller]
    fn check(name: &str, language: Language, content: &str) {
        let actual = expanded(language, content).unwrap();
        labkit_sim::testing::check_golden(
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
        assert!(errors[0].message.starts_with("the lab has no task `nope`"), "{errors:?}");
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
    fn a_quiz_and_speaker_notes_end_with_their_quotation() {
        let quiz =
            "{{quiz}}\n\nWhich **color**?\n\n- [ ] `red`,\n  <or> pink\n- [x] blue\n\n> It is blue.\n\n";
        check("quiz", Language::En, &format!("{quiz}{{{{notes}}}}\n> Ask first.\n\nThe text goes on.\n"));
        let errors = expanded(Language::En, "{{quiz}}\n- [ ] a\n> b\n\n{{notes}}\nc\n").unwrap_err();
        let expected = [
            "labs/x/README.md:1: the quiz has no right option; mark one with `- [x]`",
            "labs/x/README.md:5: {{notes}} must be followed by a quotation: lines that start with `>`",
        ];
        assert_eq!(errors.iter().map(DirectiveError::to_string).collect::<Vec<_>>(), expected);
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
        let errors: Vec<String> = errors.iter().map(DirectiveError::to_string).collect();
        let expected = [
            "labs/x/README.md:1: kill-the-leader has no task nope; available: survive",
            "labs/x/README.md:3: unknown directive {{taks}}; available: afterwards, begin, commands, course, diagram, diagram LAB, drills, fold, hints ID, kubectl TABLE, labs, notes, objectives, picture, picture LAB, quiz, results, schema FILE, solution, task ID, timeline",
            "labs/x/README.md:4: {{hints}} requires a task id: {{hints ID}}",
            "labs/x/README.md:5: {{results}} takes no argument",
            "labs/x/README.md:6: unknown schema y; available: cause.schema.json, course.schema.json, grading.schema.json, lab.schema.json, submission.schema.json",
        ];
        assert_eq!(errors, expected);
    }
}
