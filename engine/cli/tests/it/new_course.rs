//! Tests creating, extending, testing and publishing a course.

use labkit_test_host::isolated;
use serde_json::json;

use crate::home::Home;

#[track_caller]
fn build(home: &Home) {
    home.run(&["book", "build", "--course", "notes", "--out", "site"]).exits_with(0);
}

#[test]
fn thorough_a_new_course_has_one_language_and_its_own_book() {
    for (language, other, task, begin) in
        [("en", "ko", "Two replicas", "first page"), ("ko", "en", "레플리카 두 개", "첫 페이지")]
    {
        let home = Home::new();
        home.run(&["new", "course", "notes", "--lang", language]).exits_with(0);
        let linted = home.json(&["lint", "--course", "notes", "--seeds", "1", "--quick"]);
        assert_eq!(linted[0]["problems"], json!([]), "{linted}");
        build(&home);
        assert!(!home.path().join("site").join(other).exists());
        let index = home.read(&format!("site/{language}/index.html"));
        assert!(index.contains(begin) && index.contains(task), "{index}");
        assert!(
            !index.contains("class=\"language-switch\"") && !index.contains("kill-the-leader"),
            "{index}"
        );
        let lab = home.read(&format!("site/{language}/labs/two-replicas/index.html"));
        assert!(lab.contains("labkit shell two-replicas") && !lab.contains("class=\"absent\""), "{lab}");
        let guide = home.read(&format!("site/{language}/students/lab.html"));
        assert!(guide.contains("labkit submit") && guide.contains("labkit shell two-replicas"));
        assert!(home.read(&format!("site/{language}/using/student.html")).contains("../students/lab.html"));
        let commands = home.read(&format!("site/{language}/reference/commands.html"));
        for part in
            ["<h3 id=\"labkit-fault-kill\"", "--memory &lt;MIB&gt;", "<code>512</code>", "labkit stop --all"]
        {
            assert!(commands.contains(part), "{part}");
        }
        assert_eq!(commands.contains("Stop the running lab"), language == "en");
        assert_eq!(commands.matches("<code>--no-color</code>").count(), 1);
        for labkits in [
            "contributors",
            "contributing",
            "images",
            "instructors",
            "using/instructor.html",
            "reference/lab.html",
        ] {
            assert!(!home.path().join("site").join(language).join(labkits).exists(), "{labkits}");
        }
    }
}

#[test]
fn a_book_for_students_has_pictures_but_no_answers() {
    let home = Home::new();
    home.run(&["new", "course", "notes"]).exits_with(0);
    let more = "\n{{diagram}}\n\n[Steps](solution/submission.yaml), [plan](../session-1/lecturer.md), [more](more.md)\n\n\
        {{notes}}\n> secret-1\n\n## The way\n\n{{solution}}\n\nsecret-2 [file](way.txt)\n";
    home.write("notes/two-replicas/README.md", home.read("notes/two-replicas/README.md") + more);
    home.write("notes/two-replicas/way.txt", "secret-3");
    home.write("notes/two-replicas/more.md", "# More\n\n{{notes}}\n> secret-4\n");
    home.write("notes/session-1/lecturer.md", "# Plan\n\nsecret-5\n");
    // The search index and the print page are among the files that grep reads.
    let secrets = |flags: &[&str]| {
        home.run(&[&["book", "build", "--course", "notes", "--out", "site"], flags].concat()).exits_with(0);
        let mut grep = isolated("grep");
        grep.args(["-rhoE", "secret-[0-9]|class=\"results\"|who-made-them: ", "site"])
            .current_dir(home.path());
        let found = String::from_utf8(grep.output().unwrap().stdout).unwrap();
        found.lines().map(str::to_owned).collect::<std::collections::BTreeSet<_>>()
    };
    assert_eq!(secrets(&["--lecturer"]).len(), 7);
    assert_eq!(secrets(&[]).first(), None);
    let lab = home.read("site/en/labs/two-replicas/index.html");
    assert!(lab.contains("<figure class=\"diagram") && lab.contains("class=\"hint\""), "{lab}");
}

#[test]
fn an_untranslated_page_is_marked() {
    let home = Home::new();
    home.run(&["new", "course", "notes"]).exits_with(0);
    home.run(&["new", "lab", "second", "--dir", "notes"])
        .exits_with(0)
        .out_has(&["Added `second` to the session `session-1`"]);
    assert!(!home.path().join("notes/second/README.ko.md").exists(), "a lab is in its course's languages");
    let listed = home.read("notes/course.yaml");
    assert!(listed.contains("[two-replicas, {lab: second, released: false}]   "));
    home.write("notes/course.yaml", listed.replace(", released: false", ""));
    let readme = home.read("notes/second/README.md").replace("# Two replicas", "# 두 번째");
    home.write("notes/second/README.ko.md", readme);
    home.write(
        "notes/chapters/1-rules.md",
        "# Rules\n\nSee [the lab](../second/README.md) and ![](plan.svg).\n",
    );
    home.write("notes/chapters/plan.svg", "<svg xmlns='http://www.w3.org/2000/svg'/>");
    build(&home);
    let untranslated = "아직 번역되지";
    assert!(home.read("site/ko/labs/two-replicas/index.html").contains(untranslated));
    assert!(!home.read("site/ko/labs/second/index.html").contains(untranslated));
    assert!(home.read("site/ko/chapters/1-rules.html").contains(untranslated));
    for language in ["en", "ko"] {
        let rules = home.read(&format!("site/{language}/chapters/1-rules.html"));
        assert!(rules.contains("href=\"../labs/second/index.html\""), "{rules}");
        assert!(home.path().join("site").join(language).join("chapters/plan.svg").exists());
    }
    home.write("notes/chapters/1-rules.md", "# Rules\n\n[gone](gone.yaml)\n");
    for command in [&["lint"][..], &["book", "build"]] {
        home.run(&[command, &["--course", "notes"]].concat())
            .exits_with(2)
            .err_has(&["notes/chapters/1-rules.md:3:"]);
    }
}

#[test]
fn lab_files_refer_to_the_generated_schemas() {
    let home = Home::new();
    let schema_of = |lab: &str| {
        let first = home.read(&format!("{lab}/lab.yaml")).lines().next().unwrap().to_owned();
        let schema = first.strip_prefix("# yaml-language-server: $schema=").expect("it names one").to_owned();
        home.path().join(lab).join(schema)
    };
    home.run(&["new", "lab", "alone"]).exits_with(0);
    assert!(!schema_of("alone").exists());
    home.run(&["schema"]).exits_with(0);
    assert!(schema_of("alone").is_file());
    home.run(&["new", "course", "notes"]).exits_with(0);
    assert!(schema_of("notes/two-replicas").is_file());
    home.run(&["schema", "--check", "--course", "notes"]).exits_with(0);
}

#[test]
fn lint_accepts_names_and_numbers() {
    let home = Home::new();
    home.run(&["new", "course", "notes"]).exits_with(0);
    // Without its wrong submissions the lab fails, so lint skips the mutants.
    std::fs::remove_dir_all(home.path().join("notes/two-replicas/wrong")).unwrap();
    let linted = |lab: &str| {
        home.json(&["lint", lab, "--course", "notes", "--seeds", "1", "--quick"])[0]["lab"].clone()
    };
    assert_eq!([linted("two-replicas"), linted("1.1"), linted("notes/two-replicas")], ["two-replicas"; 3]);
    home.run(&["lint", "replicas", "--course", "notes"]).exits_with(2).err_has(&["two-replicas (1.1)"]);
}

#[test]
fn the_example_lab_of_the_readme_passes_lint() {
    let example = |readme| {
        let page = labkit_course::page::Page::parse(readme);
        page.fenced_code().find(|(language, _)| *language == "yaml").unwrap().1.to_owned()
    };
    let lab = example(include_str!("../../../../README.md"));
    assert_eq!(lab, example(include_str!("../../../../README.ko.md")));
    let home = Home::new();
    home.run(&["new", "lab", "two-replicas"]).exits_with(0);
    home.write("two-replicas/lab.yaml", lab);
    home.run(&["lint", "two-replicas", "--seeds", "1", "--quick"]).exits_with(0);
}
