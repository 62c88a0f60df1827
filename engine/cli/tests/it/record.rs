//! Tests `labkit record`: a lab gets its solutions by being played.

use crate::home::Home;

const LAB: &str = "\
cluster: {etcd: {members: 1}}
variants: {code: {integer: [1000, 9999]}}
tasks:
  - id: one
    title: Find ${code}
    checks: [{id: code, title: {en: 'Answer ${code}'}, points: 1, answer: {id: code, equals: 'int(${code})'}}]
";

#[test]
fn recorded_solutions_pass_lint_with_other_variants() {
    let home = Home::new();
    home.write_lab("mine", LAB);
    std::fs::remove_dir_all(home.path().join("mine/solution")).unwrap();
    home.write("mine/README.md", "# Mine\n\n{{task one}}\n\nType ${code} into ${SHELL}.\n");
    let started = home.run(&["start", "./mine", "--student", "author"]).exits_with(0).out;
    let refused = |words: &[&str], code: i32, message: &str| {
        home.run(&[&["record"][..], words].concat()).exits_with(code).err_has(&[message]);
    };
    refused(&[], 1, "fails one/code");
    refused(&["--wrong", "early"], 2, "no solution yet");

    let checked = home.json(&["check"]);
    let code = checked["questions"][0]["title"]["en"].as_str().unwrap().trim_start_matches("Answer ");
    let task = format!("Type {code} into ${{SHELL}}.");
    assert!(
        started.contains(&format!("Find {code}\n{task}")) && checked.to_string().contains(&task),
        "{started}"
    );
    home.run(&["answer", "code", code]).exits_with(0);
    assert_eq!(home.json(&["record"])["warnings"], serde_json::json!([]));
    refused(&[], 2, "already exists");
    refused(&["--wrong", "same"], 1, "passes every check");
    refused(&["--right", "../start"], 2, "not a valid name");
    home.run(&["record", "--right", "same"]).exits_with(0);
    home.run(&["run", "./mine", "--submission", "mine/right/same", "--seed", "7"]).exits_with(0);
    home.write("copy/submission.yaml", home.read("mine/right/same/submission.yaml"));
    home.run(&["run", "./mine", "--submission", "copy", "--seed", "7"]).exits_with(1);

    home.run(&["reset"]).exits_with(0);
    home.run(&["record", "--wrong", "silent"]).exits_with(0);
    home.run(&["answer", "code", "1"]).exits_with(0);
    assert_eq!(home.json(&["record", "--wrong", "guess"])["fails"][0], "one/code");
    home.run(&["stop"]).exits_with(0);
    assert_eq!(home.json(&["lint", "mine", "--seeds", "5", "--quick"])[0]["runs"], 26);
}
