//! Tests the instructor's commands with the lab of `labkit new lab --program`.

use std::os::unix::fs::PermissionsExt;

use serde_json::Value;

use crate::class::row;
use crate::home::{CommandOutput, Home};
use crate::scripts::has_bubblewrap;

/// Returns a home with the lab `keys`, and the source of its solution.
fn with_lab() -> (Home, String) {
    let home = Home::new();
    home.run(&["new", "lab", "keys", "--program"]).exits_with(0);
    let solution = home.read("keys/solution/passwords.js");
    (home, solution)
}

fn grades(ran: CommandOutput) -> Value {
    serde_json::from_str(&ran.out).unwrap_or_else(|error| panic!("{error}: {ran:?}"))
}

#[test]
fn a_new_lab_with_a_program_passes_lint() {
    let (home, _) = with_lab();
    home.run(&["lint", "./keys", "--quick", "--seeds", "1"]).exits_with(0);
}

#[test]
fn an_edit_of_the_solution_runs_only_from_the_folder_of_its_lab() {
    let (home, _) = with_lab();
    let run = |path: &str| home.run_with("PATH", "/nowhere", &["run", "./keys", "--submission", path]);
    run("keys/wrong/ignores-errors").exits_with(1).out_has(&["4/10"]);

    let edit = home.read("keys/wrong/ignores-errors/submission.yaml");
    home.write("class/kim/submission.yaml", &edit);
    run("class/kim").exits_with(2).err_has(&["`from` is allowed only in", "--submission LAB/wrong/NAME"]);
    let class = grades(home.run(&["grade", "./keys", "class", "--unsandboxed-programs", "--format", "json"]));
    assert!(row(&class, "kim")["problems"].to_string().contains("`from` is allowed only in"), "{class}");

    home.write("imitation/lab.yaml", home.read("keys/lab.yaml"));
    home.write("imitation/wrong/mine/submission.yaml", &edit);
    std::os::unix::fs::symlink("../keys/solution", home.path().join("imitation/solution")).unwrap();
    run("imitation/wrong/mine").exits_with(2).err_has(&["cannot read `solution/passwords.js`"]);
}

/// With another digest, a gradebook would doubt the time of the work, and the decisions about it would lapse.
#[test]
fn a_source_file_keeps_the_digest_that_earlier_builds_gave_it() {
    let (home, _) = with_lab();
    home.write("class/kim/passwords.js", "// nothing\n");
    let class = grades(home.run(&["grade", "./keys", "class", "--unsandboxed-programs", "--format", "json"]));
    assert_eq!(row(&class, "kim")["workDigest"], "61ce5c02d9735cea");
}

#[test]
fn a_handout_has_the_skeleton_but_no_other_source() {
    let home = Home::new();
    home.run(&["new", "course", "course"]).exits_with(0);
    home.run_in("course", &["new", "lab", "keys", "--program"]).exits_with(0);
    home.write("course/keys/draft.js", "// the answer");
    // Only lab.yaml names the skeleton.
    home.write("course/keys/skeleton.js", home.read("course/keys/passwords.js"));
    let lab = home.read("course/keys/lab.yaml").replace("skeleton: passwords.js", "skeleton: skeleton.js");
    home.write("course/keys/lab.yaml", lab);
    home.run_in("course", &["pack", "keys", "--exam", "--out", "../exam"]).exits_with(0);
    let has = |file: &str| home.path().join("exam/labs/keys").join(file).exists();
    assert_eq!(["skeleton.js", "labkit.d.ts", "draft.js", "solution"].map(has), [true, true, false, false]);
}

#[test]
fn a_program_needs_a_sandbox_or_the_flag() {
    let (home, _) = with_lab();
    home.write("class/kim.js", home.read("keys/passwords.js"));
    let words = ["grade", "./keys", "class", "--out", "grades", "--resume", "--format", "json"];
    let class = grades(home.run_with("PATH", "/nowhere", &words).err_has(&["bubblewrap"]));
    let problem = row(&class, "kim")["problems"][0].as_str().unwrap();
    assert!(problem.contains("--unsandboxed-programs"), "{class}");
    let words = [&words[..], &["--unsandboxed-programs"]].concat();
    assert_eq!(row(&grades(home.run_with("PATH", "/nowhere", &words)), "kim")["outcome"], "graded");
}

#[test]
fn source_files_are_graded_in_the_sandbox() {
    if !has_bubblewrap() {
        return;
    }
    let (home, solution) = with_lab();
    let own = format!("// mine\n{solution}");
    home.write("class/kim_701_1_homework.js", &own);
    home.write("class/kim_701_2_labkit.d.ts", home.read("keys/labkit.d.ts"));
    home.write("class/loops.js", "async function reconcile() { for (;;) {} }");
    home.write("class/twice/a.js", &own);
    home.write("class/twice/b.js", "");
    home.write("class/yaml/passwords.js", &own);
    home.write("class/yaml/submission.yaml", "apiVersion: labkit.dev/v1\nkind: Submission\nlab: keys\n");
    let class = grades(home.run(&["grade", "./keys", "class", "--format", "json"]).exits_with(0));
    for (student, outcome, points) in
        [("kim", "graded", 10), ("loops", "graded", 0), ("twice", "refused", 0), ("yaml", "graded", 0)]
    {
        let row = row(&class, student);
        assert_eq!((&row["outcome"], &row["points"]), (&outcome.into(), &points.into()), "{row}");
    }
    assert!(row(&class, "kim").get("warnings").is_none() && class["copies"][0].is_null(), "{class}");
    home.run(&["run", "./keys", "--submission", "class/twice"]).exits_with(2).err_has(&["a.js, b.js"]);
}

/// Returns a `PATH` whose bubblewrap adds a line to the file `sandboxes` for each worker.
fn path_with_counted_sandboxes(home: &Home) -> String {
    let installed = labkit_test_host::find_program("bwrap").unwrap();
    let log = home.write("sandboxes", "");
    let script = format!(
        "#!/bin/sh\ncase \"$*\" in *grade-worker*) echo worker >> '{}';; esac\nexec '{}' \"$@\"\n",
        log.display(),
        installed.display()
    );
    let wrapper = home.write("bin/bwrap", script);
    std::fs::set_permissions(&wrapper, std::fs::Permissions::from_mode(0o755)).unwrap();
    format!("{}:/usr/bin:/bin", home.path().join("bin").display())
}

#[test]
fn run_keep_and_lint_replay_a_students_program_in_the_sandbox() {
    if !has_bubblewrap() {
        return;
    }
    let (home, solution) = with_lab();
    home.write("kim/passwords.js", format!("// mine\n{solution}"));
    let path = path_with_counted_sandboxes(&home);
    let run = |words: &[&str]| {
        home.write("sandboxes", "");
        let ran = home.run_with("PATH", &path, words).exits_with(0);
        assert_eq!(home.read("sandboxes"), "worker\n", "{words:?}");
        ran
    };
    run(&["run", "./keys", "--submission", "kim"]).out_has(&["10/10"]);
    home.run(&["timeline", "--last"]).exits_with(0).out_has(&["secret"]);
    run(&["keep", "./keys", "kim", "--right", "other"]).out_has(&["10 of 10"]);
    run(&["run", "./keys", "--submission", "keys/right/other"]);
    run(&["lint", "./keys", "--quick", "--seeds", "1"]);
}

#[test]
fn without_a_sandbox_a_students_program_runs_only_if_the_user_trusts_it() {
    let (home, _) = with_lab();
    home.write("kim.js", home.read("keys/passwords.js"));
    let run = |words: &[&str]| home.run_with("PATH", "/nowhere", words);
    let keep = ["keep", "./keys", "kim.js", "--wrong", "idle"];
    for words in [&keep[..], &["run", "./keys", "--submission", "kim.js"]] {
        let refused = run(words).exits_with(1).err_has(&["bubblewrap", "--unsandboxed-programs"]);
        assert_eq!(refused.out, "");
    }
    run(&[&keep[..], &["--unsandboxed-programs"]].concat()).exits_with(0);

    let lint = ["lint", "./keys", "--quick", "--seeds", "1"];
    run(&lint).exits_with(1).out_has(&["delete wrong/idle/UNTRUSTED"]);
    let replay = ["run", "./keys", "--submission", "keys/wrong/idle"];
    run(&replay).exits_with(1).err_has(&["bubblewrap"]);
    std::fs::remove_file(home.path().join("keys/wrong/idle/UNTRUSTED")).unwrap();
    run(&replay).exits_with(1).out_has(&["/10 points"]);
}
