use super::{files, source};
use crate::workshop::course::names;
use crate::workshop::outline::Outline;
use crate::workshop::{Source, Workshop};

/// Returns each group as `title: page page`, and the pages that are left out.
fn outline(texts: &[(&str, &str)]) -> (Vec<String>, Vec<String>) {
    let outline = Outline::of(&source(&files(texts)));
    let groups = outline.groups.iter();
    let groups =
        groups.map(|group| format!("{}: {}", group.title.as_deref().unwrap_or("-"), group.pages.join(" ")));
    (groups.collect(), outline.left_out)
}

#[test]
fn mkdocs_gives_the_order_and_leaves_out_what_it_does_not_list() {
    let settings =
        "site_name: Tea\nemoji: !!python/name:tea.index\nnav:\n- z.md\n- Basics: [{Pods: b.md}, a.md]\n";
    let (groups, left_out) = outline(&[
        ("mkdocs.yml", settings),
        ("docs/a.md", ""),
        ("docs/b.md", ""),
        ("docs/z.md", ""),
        ("docs/old.md", ""),
    ]);
    assert_eq!(groups, ["-: docs/z.md", "Basics: docs/b.md docs/a.md"]);
    assert_eq!(left_out, ["docs/old.md"]);
}

#[test]
fn weights_order_pages_and_their_folders() {
    let (groups, _) = outline(&[
        ("content/en/docs/a/_index.md", "+++\ntitle = 'Later'\nweight = 20\n+++\n"),
        ("content/en/docs/a/one.md", "---\nweight: 2\n---\n"),
        ("content/en/docs/a/two.md", "---\nweight: 1\n---\n"),
        ("content/en/docs/b.md", "---\nweight: 3\n---\n"),
    ]);
    let groups: Vec<String> = groups.iter().map(|group| group.replace("content/en/docs/", "")).collect();
    assert_eq!(groups, ["-: b.md", "Later: a/_index.md a/two.md a/one.md"]);
}

#[test]
fn the_links_of_an_index_give_sessions_and_no_page_is_lost() {
    let index = "# Tea\n\n## Week 1\n\n- [B](b/)\n- [A](https://github.com/x/notes/blob/main/a%20b.md)\n";
    let (groups, left_out) = outline(&[
        ("README.md", index),
        ("LICENSE.md", ""),
        ("a b.md", ""),
        ("b/README.md", "[hints](hints.md)"),
        ("b/hints.md", ""),
        ("c.md", ""),
    ]);
    assert_eq!(groups, ["Week 1: b/README.md b/hints.md a b.md", "-: c.md"]);
    assert_eq!(left_out, ["LICENSE.md"]);
}

#[test]
fn names_of_files_are_sorted_by_their_numbers() {
    let (groups, _) = outline(&[("lab10.md", ""), ("lab2.md", ""), ("more/b.md", ""), ("more/a.md", "")]);
    assert_eq!(groups, ["-: lab2.md lab10.md", "more: more/a.md more/b.md"]);
}

#[test]
fn lessons_get_different_names_that_are_no_numbers() {
    let pages = ["01/README.md", "a/hints.md", "b/hints.md", "Pod Basics.md", "노드.md", "서비스.md"];
    let first = names(&pages[..2], &Default::default());
    assert_eq!(names(&pages, &first)["a/hints.md"], "hints");
    let names = names(&pages, &Default::default());
    assert_eq!(
        pages[..4].iter().map(|page| &names[*page]).collect::<Vec<_>>(),
        ["lesson-01", "a-hints", "b-hints", "pod-basics"]
    );
    assert!(
        names["노드.md"] != names["서비스.md"] && names.values().all(|name| crate::is_name(name)),
        "{names:?}"
    );
}

#[test]
fn a_thousand_pages_are_refused_before_any_is_read() {
    let files = files(&[]);
    let source = Source { paths: (0..1000).map(|number| format!("{number}.md")).collect(), ..source(&files) };
    assert!(
        Workshop::read(&source, &Default::default())
            .err()
            .unwrap()
            .en
            .contains("1000 pages, and a course can have 500")
    );
}
