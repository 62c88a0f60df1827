//! Tests courses in languages that labkit itself does not have.

use crate::home::{CommandOutput, Home};

const CATALOGUE: &str = r#"msgid ""
msgstr ""

msgid "Search"
msgstr "検索"

msgid "Start the lab"
msgstr "ラボを開始"

msgid "Learning objectives"
msgstr "学習目標"
"#;

fn run(home: &Home, command: &str) -> CommandOutput {
    home.run(&Vec::from_iter(command.split(' ').chain(["--course", "notes"])))
}

/// Creates a course whose lab has a Japanese title, and a copy of its README under each of these names.
fn course(readmes: &[&str]) -> Home {
    let home = Home::new();
    home.run(&["new", "course", "notes"]).exits_with(0);
    let lab = home.read("notes/two-replicas/lab.yaml");
    home.write("notes/two-replicas/lab.yaml", lab.replace("\"Two replicas\"", "{en: Two, ja: レプリカ二つ}"));
    let page = home.read("notes/two-replicas/README.md").replace("Create a Deployment", "作成");
    for name in readmes {
        home.write(
            &format!("notes/two-replicas/{name}"),
            format!("{page}\n## 解答\n\n{{{{solution}}}}\n\n秘密\n"),
        );
    }
    home
}

#[test]
fn a_translation_reaches_the_book_the_terminal_and_the_handout() {
    let home = course(&["README.ja.md"]);
    home.write("notes/locales/ja.po", CATALOGUE);
    home.write("notes/session-1/lecturer.ja.md", "# 秘密");
    home.write(
        "notes/README.ja.md",
        "# 講義\n\n[計画](session-1/lecturer.ja.md) [ラボ](two-replicas/README.ja.md)",
    );
    run(&home, "book build --student --out site").exits_with(0).err_has(&["locales/ja.po translates 3 of"]);
    let page = home.read("site/ja/labs/two-replicas/index.html");
    for part in
        ["<html lang=\"ja\"", "レプリカ二つ", "作成", ">検索<", "学習目標", ">Previous<", "hreflang=\"en\""]
    {
        assert!(page.contains(part), "{part}: {page}");
    }
    assert!(home.read("site/ja/index.html").contains("href=\"labs/two-replicas/index.html\">ラボ"));
    assert!(home.read("site/ja/students/lab.html").contains("data-written-in=\"en\""));
    assert!(home.read("site/assets/catalogue-ja.js").contains(r#""Start the lab":["ラボを開始"]"#));
    let searched = home.read("site/assets/search-ja.js");
    assert!(searched.contains("作成") && !searched.contains("秘密"));

    run(&home, "pack --student --out handout").exits_with(0);
    let page = home.read("handout/labs/two-replicas/README.ja.md");
    assert!(page.contains("作成") && !page.contains("秘密"), "{page}");
    assert_eq!(home.read("handout/labs/locales/ja.po"), CATALOGUE);

    run(&home, "start two-replicas").exits_with(0);
    for (locale, task) in [("ja_JP.UTF-8", "作成"), ("fr_FR.UTF-8", "Create a Deployment")] {
        home.run_with("LANG", locale, &["task"]).out_has(&[task]);
    }
}

#[test]
fn the_heading_of_a_translation_is_its_title_if_the_lab_has_none() {
    let home = Home::new();
    home.run(&["new", "course", "notes"]).exits_with(0);
    let page = home.read("notes/two-replicas/README.md").replace("# Two replicas", "# レプリカ二つ");
    home.write("notes/two-replicas/README.ja.md", page);
    run(&home, "book build --out site").exits_with(0);
    assert!(home.read("site/ja/labs/two-replicas/index.html").contains("<title>1.1 レプリカ二つ"));
}

#[test]
fn a_course_needs_no_english() {
    let home = course(&["README.ja.md"]);
    std::fs::remove_file(home.path().join("notes/two-replicas/README.md")).unwrap();
    home.run(&["new", "lab", "second", "--dir", "notes"]).exits_with(0);
    assert_eq!(run(&home, "lint --quick --seeds 1").exits_with(0).err.matches("warning").count(), 0);
    run(&home, "book build --out site").exits_with(0);
    assert!(home.read("site/ja/labs/two-replicas/index.html").contains("作成"));
    assert!(!home.path().join("site/en").exists());
    run(&home, "start two-replicas").exits_with(0).out_has(&["作成"]);
}

#[test]
fn thorough_no_translation_is_dropped_in_silence() {
    let home = course(&[]);
    home.run(&["new", "lab", "second", "--dir", "notes"]).exits_with(0);
    for tag in ["pt-BR", "zh_CN", "JA", "old", "en"] {
        home.write(&format!("notes/second/README.{tag}.md"), home.read("notes/second/README.md"));
    }
    home.write("notes/chapters/rules.fr.md", "# Règles");
    home.write("notes/chapters/rules.md", "# Rules");
    home.write("notes/locales/japanese.po", CATALOGUE);
    for command in ["lint --quick --seeds 1", "book build --lecturer --out site"] {
        run(&home, command).exits_with(0).err_has(&[
            "second/README.zh_CN.md is not read as a translation; rename it to second/README.zh-CN.md",
            "rename it to second/README.ja.md",
            "rename it to second/README.md",
            "`old` is not a language tag",
            "chapters/rules.fr.md is not in the book",
            "no README.pt-BR.md, and are shown in another language: two-replicas",
            "two-replicas/lab.yaml has texts under `ja:`",
            "locales/japanese.po is not used",
        ]);
    }
    run(&home, "lint second --quick --seeds 1")
        .exits_with(0)
        .err_has(&["second/README.zh_CN.md is not read"]);
    assert!(home.read("site/pt-BR/labs/two-replicas/index.html").contains("has not been translated"));
    home.write("notes/locales/pt_BR.po", CATALOGUE.replace("検索", "{typo}"));
    run(&home, "lint").exits_with(2).err_has(&["locales/pt_BR.po:4:1"]);
}
