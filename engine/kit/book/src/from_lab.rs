//! Converts the lab engine's types to the types of the templates, with all texts in one language.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use labkit_checks::Task;
use labkit_course::syllabus::Syllabus;
use labkit_course::translations::choose;
use labkit_course::{Availability, CHAPTERS, Lab, LabEntry, LabFolder, Page};
use labkit_reports::report::Verdict;

use crate::chapters::Contents;
use crate::diagram::component;
use crate::drills::DrillsPage;
use crate::exam::ExamPage;
use crate::links::{Places, Source, follow_links};
use crate::page::{
    AuthorPage, CheckPage, CoursePage, HintPage, LabPage, LinkedPage, ListedPage, ResultRow, RunPage,
    SessionPage, TaskPage,
};
use crate::templates::Templates;
use crate::{Audience, Language, ReferenceRun, Runs, custom_course, plain};

/// Input for the book in all languages.
pub(crate) struct BookInput<'a> {
    pub audience: Audience<'a>,
    pub is_custom_course: bool,
    pub runs: &'a Runs,
    pub program: crate::Program<'a>,
    syllabus: Syllabus,
}

impl<'a> BookInput<'a> {
    /// Loads the parts of the course that are the same in all languages.
    pub fn new(
        audience: Audience<'a>,
        is_custom_course: bool,
        runs: &'a Runs,
        program: crate::Program<'a>,
    ) -> BookInput<'a> {
        let course = audience.course();
        let files = audience.files();
        let syllabus = Syllabus::of(files, &course.course, |folder| Some(&course.labs.get(folder)?.lab));
        BookInput { audience, is_custom_course, runs, program, syllabus }
    }
}

/// Converts a course to the contents of the book in one language. `languages` are all languages of the book.
pub(crate) fn contents(
    input: &BookInput<'_>,
    language: Language,
    chapters_in: Language,
    languages: &[Language],
) -> Contents {
    let course = input.audience.course();
    let files = input.audience.files();
    let mut builder = PageBuilder { input, language, places: places(input), files: BTreeMap::new() };
    let sessions = builder.sessions();
    let drills = input.audience.drills();
    let exam = drills.and_then(|drills| drills.exam.as_ref());
    let course_page = CoursePage {
        title: course.course.title.in_language(language),
        sessions,
        exam: exam.map(|exam| ExamPage::new(exam, course, files, language)),
        drills: drills.map(|drills| DrillsPage::new(drills, language)),
    };
    let pages =
        input.is_custom_course.then(|| builder.front_pages(input.audience.pages(), &course_page, languages));
    let page_filter = match input.audience {
        Audience::Students(copy) => Some(copy.page_filter().clone()),
        Audience::Lecturer(_) => None,
    };
    let schemas = labkit_course::schema::schemas().into_iter();
    Contents {
        language,
        chapters_in,
        languages: languages.to_vec(),
        course: course_page,
        pages,
        page_filter,
        schemas: schemas.map(|(file, schema)| (file.to_owned(), schema)).collect(),
        commands: crate::commands::pages((input.program)(language)),
        syllabus: input.syllabus.clone(),
        files: builder.files,
    }
}

/// Converts the pages of a course in one language, and collects the files that they link to.
struct PageBuilder<'a> {
    input: &'a BookInput<'a>,
    language: Language,
    places: Places,
    /// By their path in the book.
    files: BTreeMap<String, Vec<u8>>,
}

impl PageBuilder<'_> {
    fn sessions(&mut self) -> Vec<SessionPage> {
        let course = self.input.audience.course();
        let numbers = course.numbers();
        let mut sessions = Vec::new();
        for session in &course.course.sessions {
            let mut labs = Vec::new();
            for entry in &session.labs {
                if let Some(lab) = course.labs.get(&entry.lab) {
                    labs.push(self.lab(entry, &numbers[&entry.lab], lab));
                }
            }
            let title = session.title.in_language(self.language);
            let mut chapter = None;
            let mut lecturer = None;
            let mut listed = Vec::new();
            if let Some(pages) = course.sessions.get(&session.id) {
                for (entry, page) in session.pages.iter().zip(&pages.listed) {
                    let after = entry.after.as_deref().and_then(|after| folder_of_entry(after, &labs));
                    listed.extend(self.page(page, &title).map(|page| ListedPage { after, page }));
                }
                chapter = pages.chapter.as_ref().and_then(|page| self.page(page, &title));
                lecturer = pages.lecturer.as_ref().and_then(|page| self.page(page, &title));
            }
            let title = numbered(title, &labs);
            sessions.push(SessionPage {
                id: session.id.clone(),
                title,
                labs,
                chapter,
                pages: listed,
                lecturer,
            });
        }
        sessions
    }

    /// The pages that precede the sessions. A course without a first page gets a welcome page.
    fn front_pages(
        &mut self,
        pages: &[Page],
        course: &CoursePage,
        languages: &[Language],
    ) -> Vec<AuthorPage> {
        let mut converted = Vec::new();
        if !pages.iter().any(Page::is_first) {
            converted.push(custom_course::welcome_page(course, &Templates::new(self.language)));
        }
        for page in pages {
            let Some(mut page) = self.page(page, &course.title) else { continue };
            if languages.len() == 1 {
                // A book in a single language needs no note about missing translations.
                page.written_in = self.language;
            }
            converted.push(page);
        }
        converted
    }

    fn lab(&mut self, entry: &LabEntry, number: &str, lab: &LabFolder) -> LabPage {
        let course = &self.input.audience.course().course;
        let path = &entry.lab;
        // Both books show the same run, which has all checks.
        let mut run = self.input.runs.of_lab(lab.name()).map(Cow::Borrowed);
        if lab.lab.withheld_checks().is_some() {
            run = run.map(|run| Cow::Owned(run.without_withheld_checks()));
        }
        let mut page = lab_page(path, number, lab, run.as_deref(), self.language);
        page.is_run_pending = self.input.runs.pending.contains(&page.id);
        let availability = self.input.audience.availability(entry);
        page.is_exam = availability == Some(Availability::Exam);
        page.is_withheld = availability.is_some_and(Availability::is_withheld);
        page.is_solution_withheld =
            availability.is_some_and(|availability| availability != Availability::WithSolution);
        page.course_key.clone_from(course.id.as_ref().unwrap_or(&course.title.en));
        (page.prose, page.linked_pages) =
            self.follow_links(&format!("{path}/README.md"), &page.chapter(), &page.prose);
        page
    }

    fn page(&mut self, page: &Page, default_title: &str) -> Option<AuthorPage> {
        let mut page = author_page(page, default_title, self.language)?;
        (page.text, page.linked_pages) = self.follow_links(&page.file, &page.place, &page.text);
        Some(page)
    }

    /// Returns the text with the links that it needs in the book, and the Markdown files that it links to.
    fn follow_links(&mut self, file: &str, place: &str, text: &str) -> (String, Vec<LinkedPage>) {
        let (text, linked) =
            follow_links(self.input.audience.files(), &self.places, Source { file, place, text });
        self.files.extend(linked.files);
        (text, linked.linked_pages)
    }
}

/// Returns the folder of the lab that an entry of `course.yaml` stands for.
fn folder_of_entry(entry: &str, labs: &[LabPage]) -> Option<String> {
    let entry = LabEntry::new(entry);
    labs.iter().find(|lab| lab.id == entry.name()).map(|lab| lab.folder.clone())
}

/// Prefixes the title of a session with the number that its labs share, unless the author has numbered it.
fn numbered(title: String, labs: &[LabPage]) -> String {
    let numbers: BTreeSet<_> = labs.iter().map(|lab| lab.number.as_deref()?.split('.').next()).collect();
    match numbers.first() {
        Some(Some(number)) if numbers.len() == 1 && !title.contains(number) => format!("{number}. {title}"),
        _ => title,
    }
}

/// Maps the files of pages to their paths in the book. All languages of a page have the same path.
fn places(input: &BookInput<'_>) -> Places {
    let course = input.audience.course();
    let labs = course.labs.keys().map(|path| (format!("{path}/README.md"), format!("labs/{path}/index.md")));
    let of_sessions = course.sessions.values().flat_map(|pages| pages.for_students().chain(&pages.lecturer));
    let pages = input.audience.pages().iter().chain(of_sessions);
    labs.chain(pages.map(|page| (page.path.clone(), place(page)))).collect()
}

/// Returns the path of a page in the book.
fn place(page: &Page) -> String {
    if page.is_first() {
        return "index.md".to_owned();
    }
    match page.path.strip_suffix("/README.md") {
        Some(folder) => format!("labs/{folder}/index.md"),
        None if page.path.starts_with(&format!("{CHAPTERS}/")) => page.path.clone(),
        None => format!("labs/{}", page.path),
    }
}

/// Converts a page written by the author. If there is no translation, the existing language is used. `default_title` is
/// the title of a first page or chapter without a heading.
fn author_page(page: &Page, default_title: &str, language: Language) -> Option<AuthorPage> {
    let (written_in, text) = choose(&page.text, language)?;
    let file = written_in.markdown_file(page.path.trim_end_matches(".md"));
    let name = page.path.rsplit('/').next().unwrap_or_default().trim_end_matches(".md");
    let fallback_title = if name == "README" { default_title } else { name };
    Some(AuthorPage {
        file,
        place: place(page),
        title: labkit_course::page::Page::parse(text).title().unwrap_or(fallback_title).to_owned(),
        written_in,
        text: text.clone(),
        linked_pages: Vec::new(),
    })
}

fn lab_page(
    path: &str,
    number: &str,
    folder: &LabFolder,
    run: Option<&ReferenceRun>,
    language: Language,
) -> LabPage {
    let folder = folder.with_mentions().with_placeholders();
    let lab = &folder.lab;
    let readme = choose(&folder.readme, language);
    let mut name = lab.title.in_language(language);
    // A translator may have written only the README. Its heading is then the only title in that language.
    if let Some((written_in, text)) = readme
        && written_in == language
        && language != Language::En
        && name == lab.title.en
        && let Some(heading) = labkit_course::page::Page::parse(text).title()
    {
        name = heading.to_owned();
    }
    LabPage {
        id: folder.name().to_owned(),
        folder: path.to_owned(),
        title: format!("{number} {name}"),
        number: Some(number.to_owned()),
        name,
        minutes: lab.minutes.into(),
        points_max: lab.points_max().into(),
        objectives: lab.objectives.iter().map(|objective| objective.in_language(language)).collect(),
        components: components(lab, language),
        needs_student: lab.assigns_variants() || !lab.variants.is_empty(),
        requires_student: lab.assigns_variants(),
        course_key: String::new(),
        is_guided: lab.guided,
        is_exam: false,
        is_withheld: false,
        is_solution_withheld: false,
        tasks: (1..).zip(&lab.tasks).map(|(number, task)| task_page(number, task, language)).collect(),
        run: run.map(|run| run_page(run, language)),
        is_run_pending: false,
        prose: folder.readme_with_gaps(language).unwrap_or_default(),
        written_in: readme.map_or(language, |(written_in, _)| written_in),
        linked_pages: Vec::new(),
    }
}

/// Components of the lab, in the order in which they handle a request.
fn components(lab: &Lab, language: Language) -> Vec<String> {
    let times = |key: &str, count: u16| match count {
        1 => component(key, language),
        count => format!("{} × {count}", component(key, language)),
    };
    let cluster = &lab.cluster;
    let booted = [
        cluster.etcd.as_ref().map(|etcd| times("etcd", etcd.members.into())),
        cluster.api_server.as_ref().map(|servers| times("apiServer", servers.replicas.into())),
        cluster
            .controller_manager
            .as_ref()
            .map(|managers| times("controllerManager", managers.replicas.into())),
        cluster.scheduler.as_ref().map(|schedulers| times("scheduler", schedulers.replicas.into())),
        cluster.nodes.as_ref().map(|nodes| times("nodes", nodes.count)),
    ];
    let programs = cluster.programs.keys().map(|name| format!("{} {name}", component("program", language)));
    booted.into_iter().flatten().chain(programs).collect()
}

fn task_page(number: usize, task: &Task, language: Language) -> TaskPage {
    let mut checks: Vec<CheckPage> = task
        .checks
        .iter()
        .map(|check| CheckPage {
            id: check.id.clone(),
            withheld: check.withheld,
            title: check.title.in_language(language),
            points: check.points.into(),
        })
        .collect();
    // An exam has no checks, but its students must know the rule.
    if checks.is_empty()
        && let Some(rule) = &task.rule
    {
        checks.push(CheckPage {
            id: String::new(),
            withheld: false,
            title: rule.in_language(language),
            points: 0,
        });
    }
    let hints = (1..).zip(&task.hints).map(|(number, hint)| HintPage {
        number,
        text: plain::to_markdown(hint.text().for_language(language)),
    });
    TaskPage {
        id: task.id.clone(),
        number,
        title: task.title.as_ref().map(|title| title.in_language(language)),
        points_max: checks.iter().map(|check| check.points).sum(),
        checks,
        withheld_notice: task.withheld_checks.map(|withheld| withheld.notice().in_language(language)),
        hints: hints.collect(),
    }
}

pub(crate) fn run_page(run: &ReferenceRun, language: Language) -> RunPage {
    let ReferenceRun { report, excerpt, comparisons } = run;
    let rows = report.checks().zip(comparisons).map(|((task, check), comparison)| ResultRow {
        task: task.to_owned(),
        id: check.id.clone(),
        title: check.title.in_language(language),
        points: check.points.into(),
        points_max: check.points_max.into(),
        verdict: check.verdict,
        label: check.verdict.word(language),
        expected: comparison.expected.as_ref().map(|wanted| wanted.in_language(language)),
        actual: comparison.actual.in_language(language),
        error: check.error_text().map(|error| error.in_language(language)),
    });
    RunPage {
        points: report.points.into(),
        points_max: report.points_max.into(),
        verdict: if report.passed() { Verdict::Passed } else { Verdict::Failed },
        seed: report.seed,
        virtual_ms: report.virtual_ms,
        rows: rows.collect(),
        faults: report.faults.iter().filter(|fault| fault.error.is_none()).cloned().collect(),
        excerpt: excerpt.clone(),
    }
}
