//! Courses that refer to built-in labs.

use labkit_course::page::{Page, mentions};
use labkit_course::{
    BuiltInCourse, Examples, Files, LoadedCourse, Lock, MemoryFiles, files_below, load_course,
    load_course_file, load_drills, load_lab, load_outline, renamed_copy, with_built_in,
};
use labkit_notation::diagnostic::{Diagnostic, render_plain};
use labkit_text::Language;

use crate::{course_files, lab, lint_lab};

fn built_in() -> BuiltInCourse {
    BuiltInCourse::new(Box::new(course_files()))
}

/// A course with one session. `fields` are its labs and further fields.
fn course_file(fields: &str) -> MemoryFiles {
    let text = format!(
        "apiVersion: labkit.dev/v1\nkind: Course\ntitle: Mine\nsessions: [{{id: one, title: One, labs: {fields}}}]\n"
    );
    MemoryFiles([("course.yaml".to_owned(), text.into_bytes())].into())
}

fn try_load(files: MemoryFiles) -> Result<LoadedCourse, Vec<Diagnostic>> {
    load_course(with_built_in(Box::new(files), built_in())?.as_ref(), Examples::Load)
}

#[track_caller]
fn load(fields: &str) -> LoadedCourse {
    try_load(course_file(fields))
        .unwrap_or_else(|problems| panic!("\n{}", render_plain(&problems, Language::En)))
}

#[test]
fn points_and_penalties_are_scaled_and_the_version_stays() {
    let course = load("[{lab: builtin:kill-the-leader, points: 240}]");
    let scaled = &course.labs["builtin/kill-the-leader"];
    assert_eq!((scaled.lab.points_max(), scaled.lab.tasks[0].checks[3].points), (240, 60));
    assert_eq!(scaled.lab.tasks[0].answer_limit("leader").unwrap().penalty, Some(10));
    assert_eq!(scaled.version(), lab("session-2/kill-the-leader").version());
}

#[test]
fn a_page_gets_the_title_the_tasks_and_the_texts_of_its_entry() {
    let course = load(
        "[{lab: builtin:kill-the-leader, title: {en: Mine, ko: 내 실습}, tasks: [survive], points: 10, \
         before: {en: 'See [this](course.yaml).', ko: 먼저, ja: まず}, after: Upload it.}]",
    );
    let lab = &course.labs["builtin/kill-the-leader"];
    let page = |tag: &str| &lab.readme[&Language::of_tag(tag)];
    assert!(
        page("en").starts_with("# Mine\n\nSee [this](../../course.yaml).\n\nThree etcd"),
        "{}",
        page("en")
    );
    assert!(page("en").ends_with("\n\n## From your instructor\n\nUpload it.\n"));
    assert!(page("en").contains("{{results}}") && !page("en").contains("needs new memory"));
    assert!(page("ko").starts_with("# 내 실습\n\n먼저\n\n") && page("ja").contains("まず\n\nThree etcd"));
    assert_eq!((lab.lab.points_max(), lint_lab(lab, 1).problems), (10, Vec::new()));
}

#[test]
fn numbers_and_figures_follow_the_course() {
    let course = load(
        "[builtin:time-machine, builtin:kill-the-leader, builtin:final-exam], chapter: builtin:session-2",
    );
    assert_eq!(Vec::from_iter(course.numbers().values()), ["1.3", "1.2", "1.1"]);
    let exam = &course.labs["builtin/final-exam"];
    assert!(exam.readme[&Language::En].contains("”, 1.1 |"), "the time machine was 2.6");
    assert_eq!(exam.digest(), load("[builtin:final-exam]").labs["builtin/final-exam"].digest());
    let pages = &course.sessions["one"];
    let pages = [&pages.chapter, &pages.lecturer].map(|page| &page.as_ref().unwrap().text);
    for page in pages.into_iter().chain([&exam.with_mentions().readme]).flat_map(|texts| texts.values()) {
        assert!(mentions(page).iter().all(|mention| ["1.1", "1.2"].contains(&mention.number)), "{page}");
    }
    let chapter = &pages[0][&Language::En];
    assert!(chapter.contains("{{picture kill-the-leader") && !chapter.contains("{{diagram replace-a-member"));
}

/// A number without `{{lab}}` would stay as it is in another course, and be wrong there.
#[test]
fn chapters_and_notes_write_the_numbers_of_labs_so_that_they_are_found() {
    let (files, number) = (course_files(), regex::Regex::new(r"\d+(\.\d+)+").unwrap());
    let course = load_course_file(&files).unwrap();
    let (of_labs, mut others) = (course.positions(), std::collections::BTreeSet::new());
    for id in course.sessions.iter().map(|session| &session.id) {
        for name in files.list(id).iter().filter(|name| name.ends_with(".md")) {
            let page = String::from_utf8(files.read(&format!("{id}/{name}")).unwrap()).unwrap();
            let found = mentions(&page);
            let missed = number
                .find_iter(&page)
                .filter(|number| !found.iter().any(|mention| mention.span.contains(&number.start())));
            let missed = missed.filter(|number| of_labs.iter().any(|own| own == number.as_str()));
            others.extend(missed.map(|number| format!("{id} {}", number.as_str())));
        }
    }
    // A size, three versions of etcd, and the result of a calculation.
    let expected = ["session-2 1.5", "session-2 3.4", "session-2 3.5", "session-2 3.6", "session-4 4.8"];
    assert_eq!(Vec::from_iter(others), expected);
}

#[test]
fn a_session_brings_the_labs_that_are_not_listed_elsewhere() {
    let fields =
        "[builtin:drill-42, builtin:session-0, {lab: builtin:run-a-pod, minutes: 7}, builtin:drills]";
    let files = with_built_in(Box::new(course_file(fields)), built_in()).unwrap();
    let (_, labs) = load_outline(files.as_ref()).unwrap();
    let names = Vec::from_iter(labs.iter().map(|lab| lab.name()));
    assert_eq!((names.len(), &names[..2], names[6]), (7, &["drill-42", "keep-it-running"][..], "run-a-pod"));
    assert_eq!(labs[6].lab.minutes, 7);
    assert!(load_drills(files.as_ref()).unwrap().is_some() && files.read("one/README.ko.md").is_ok());
}

#[test]
fn an_entry_that_cannot_work_is_refused_with_the_next_step() {
    for (entry, expected) in [
        ("builtin:kill-the-laeder", "did you mean `builtin:kill-the-leader`?"),
        ("builtin:2.4", "did you mean `builtin:kill-the-leader`?"),
        ("builtin:42", "did you mean `builtin:drill-42`?"),
        ("kill-the-leader", "write `builtin:kill-the-leader`"),
        ("session-2/kill-the-leader", "write `builtin:kill-the-leader`"),
        ("{builtin: kill-the-leader}", "without a space"),
        ("{lab: builtin:kill-the-leader, tasks: [survve]}", "did you mean `survive`?"),
        ("{lab: builtin:kill-the-leader, tasks: [your-turn]}", "write `tasks: [survive, your-turn]`"),
        ("{lab: builtin:kill-the-leader, points: 7}", "at least 8 points"),
        ("{lab: builtin:final-exam, points: 100}", "state its points"),
        ("{lab: builtin:session-2, points: 10}", "add an entry for that lab"),
        ("{lab: builtin:run-a-pod, released: monday}", "a date such as"),
        ("{lab: mine, points: 10}", "only to built-in labs"),
        ("builtin:run-a-pod, mine/run-a-pod", "a lab of its own named"),
        ("builtin:drills", "has no labs"),
    ] {
        let said = render_plain(&try_load(course_file(&format!("[{entry}]"))).unwrap_err(), Language::En);
        assert!(said.starts_with("course.yaml:4:") && said.contains(expected), "{entry}: {said}");
    }
}

#[test]
fn the_lock_tells_new_texts_from_new_grading() {
    let course = load_course_file(&course_file("[builtin:kill-the-leader]")).unwrap();
    let files = files_below(&course_files(), "");
    let lock = |files: MemoryFiles| Lock::of(&course, &BuiltInCourse::new(Box::new(files)));
    let earlier = Lock::parse(&lock(files.clone()).to_yaml()).unwrap();
    for (old, new, expected) in [
        ("# The writer runs", "# It runs", ""),
        ("The leader keeps running", "The leader runs", "graded as before"),
        ("points: 6", "points: 7", "grades may differ"),
        ("equals: \"etcd.term\"", "equals: \"2\"", "grades may differ"),
    ] {
        let mut files = files.clone();
        for name in ["lab.yaml", "README.md"] {
            let file = files.0.get_mut(&format!("session-2/kill-the-leader/{name}")).unwrap();
            *file = String::from_utf8_lossy(file).replace(old, new).into_bytes();
        }
        let said: String = lock(files).changes_since(&earlier).into_iter().map(|change| change.en).collect();
        assert!(said.ends_with(expected) && said.is_empty() == expected.is_empty(), "{old}: {said}");
    }
}

#[test]
fn a_copy_has_its_comments_and_links_but_no_old_name_or_number() {
    let copy = |name: &str| {
        let course = built_in();
        renamed_copy(course.lab_files(name).unwrap(), &format!("builtin/{name}"), "mine", Some(&course))
    };
    let exam = copy("final-exam");
    let loaded = load_lab(&exam, "").unwrap().with_valid_submissions().unwrap();
    let definition = String::from_utf8(exam.read("lab.yaml").unwrap()).unwrap();
    assert_eq!((loaded.name(), &loaded.lab.metadata.number), ("mine", &None));
    assert!(definition.starts_with("# yaml-language-server"), "{definition}");
    assert!(
        loaded.with_mentions().readme.values().chain([&definition]).all(|text| mentions(text).is_empty())
    );
    let page = String::from_utf8(copy("write-a-controller").read("README.md").unwrap()).unwrap();
    assert_eq!(Page::parse(&page).links[0].target, "../../students/programs.md");
}

#[test]
fn thorough_the_plans_of_the_manual_are_valid_courses() {
    let plans = |language: &str| {
        let path = format!("../book/src/{language}/instructors/teaching.md");
        let page = String::from_utf8(course_files().read(&path).unwrap()).unwrap();
        let page = Page::parse(&page);
        let plans = page.fenced_code().filter(|(_, code)| code.contains("kind: Course"));
        Vec::from_iter(plans.map(|(_, code)| code.to_owned()))
    };
    let exam = renamed_copy(built_in().lab_files("final-exam").unwrap(), "final-exam", "final", None);
    for plans in ["en", "ko"].map(plans) {
        assert_eq!(plans.len(), 4);
        for plan in plans {
            let own = exam.0.iter().map(|(path, bytes)| (format!("final/{path}"), bytes.clone()));
            let files = MemoryFiles(own.chain([("course.yaml".to_owned(), plan.into_bytes())]).collect());
            let resolved = with_built_in(Box::new(files), built_in());
            if let Err(problems) = resolved.and_then(|files| load_outline(files.as_ref())) {
                panic!("\n{}", render_plain(&problems, Language::En));
            }
        }
    }
}
