//! Tests `labkit new course --from`, `labkit new lab --from PAGE.md`, and the files that a lab hands out. `labkit-draft` tests
//! the import itself.

use std::fs;
use std::os::unix::fs::symlink;

use crate::home::Home;

const IMPORT: [&str; 5] = ["new", "course", "tea", "--from", "notes"];
const MEMO: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: memo}\n";

#[test]
fn importing_again_follows_the_lessons_and_keeps_the_authors_edits() {
    let home = Home::new();
    let lesson = format!(
        "# Memo\n\n```sh\nmkdir -p {0}; touch {0}/ran\nkubectl apply -f memo.yaml\n```\n",
        home.path().display()
    );
    home.write("notes/1-memo.md", &lesson);
    home.write("notes/memo.yaml", MEMO);
    home.write("notes/2-more.md", "# More\n\n[secret](secret.txt)");
    symlink(home.write("private", "secret"), home.path().join("notes/secret.txt")).unwrap();
    home.run(&IMPORT).exits_with(0).out_has(&[
        "✓ 1-memo.md: 1 task, 1 check",
        "notes/2-more.md:3",
        "1 lab and 1 page",
    ]);
    assert!(!home.path().join("ran").exists() && !home.path().join("tea/lessons/2-more/linked").exists());
    assert_eq!(fs::read_dir(home.path().join("notes")).unwrap().count(), 4);

    let course = home.read("tea/course.yaml");
    let definition = "tea/lessons/1-memo/lab.yaml";
    home.write(definition, home.read(definition).replace("points: 1", "points: 5"));
    home.write("notes/1-memo.md", lesson.replace("# Memo", "# A memo"));
    fs::remove_file(home.path().join("notes/2-more.md")).unwrap();
    home.run(&IMPORT).exits_with(0);
    let id = |course: &str| course.lines().find(|line| line.starts_with("id:")).unwrap().to_owned();
    assert_eq!(id(&home.read("tea/course.yaml")), id(&course));
    assert!(
        ["title: A memo", "points: 5"].iter().all(|line| home.read(definition).contains(line)),
        "{}",
        home.read(definition)
    );
    assert!(!home.path().join("tea/lessons/2-more/README.md").exists());
    let linted = home.run_in("tea", &["lint", "--quick", "--seeds", "1"]).exits_with(0);
    assert!(
        !linted.out.contains("warning") && !linted.err.contains("warning"),
        "{}{}",
        linted.out,
        linted.err
    );
}

#[test]
fn a_terminal_gets_the_files_of_a_lab_but_keeps_the_students_own() {
    let home = Home::new();
    home.write("notes/memo.md", "```\ncat tea.txt\nkubectl apply -f memo.yaml\n```\n");
    home.write("notes/memo.yaml", MEMO);
    home.write("notes/tea.txt", "green");
    home.run(&["new", "lab", "memo", "--from", "notes/memo.md"]).exits_with(0);
    home.write("tea.txt", "mine");
    home.run(&["start", "./memo", "--student", "one"]).exits_with(0).err_has(&["your own tea.txt stays"]);
    assert_eq!((home.read("memo.yaml"), home.read("tea.txt")), (MEMO.to_owned(), "mine".to_owned()));
    home.run(&["reset"]).exits_with(0);
    home.run(&["node", "workstation", "--", "cat tea.txt"]).exits_with(0).out_has(&["green"]);
    home.run(&["stop"]).exits_with(0);
}

#[test]
fn what_cannot_be_imported_is_refused_with_the_way_on() {
    let home = Home::new();
    home.write("notes/talk.md", "# Only words\n");
    home.run_in("notes", &["new", "course", "tea", "--from", "."]).exits_with(2).err_has(&["--dir .."]);
    home.run(&["new", "lab", "talk", "--from", "notes/talk.md"])
        .exits_with(1)
        .err_has(&["no lab was written"]);
    home.run(&["new", "lab", "talk", "--instructions", "notes/talk.md"])
        .exits_with(2)
        .err_has(&["--from notes/talk.md"]);
    home.write("tea/mine", "");
    home.run(&IMPORT).exits_with(2).err_has(&["tea already exists"]);
    assert!(!home.path().join("talk").exists());
}
