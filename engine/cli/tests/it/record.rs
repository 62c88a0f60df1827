//! Tests `labkit record`: a lab gets its solutions by being played.

use crate::home::Home;

const LAB: &str = "\
cluster: {etcd: {members: 1}}
variants: {code: {integer: [1000, 9999]}}
tasks:
  - id: one
    checks: [{id: code, title: {en: 'Answer ${code}'}, points: 1, answer: {id: code, equals: 'int(${code})'}}]
";

#[test]
fn recorded_solutions_pass_lint_with_every_variant() {
    let home = Home::new();
    home.write_lab("mine", LAB);
    std::fs::remove_dir_all(home.path().join("mine/solution")).unwrap();
    home.run(&["start", "./mine", "--student", "author"]).exits_with(0);
    let refused = |words: &[&str], code: i32, message: &str| {
        let error = home.run(&[&["record"][..], words].concat()).exits_with(code).err;
        assert!(error.contains(message), "{error}");
    };
    refused(&[], 1, "fails one/code");
    refused(&["--wrong", "early"], 2, "no solution yet");

    let title = home.json(&["check"])["questions"][0]["title"]["en"].as_str().unwrap().to_owned();
    home.run(&["answer", "code", title.trim_start_matches("Answer ")]).exits_with(0);
    assert_eq!(home.json(&["record"])["warnings"], serde_json::json!([]));
    refused(&[], 2, "already exists");
    refused(&["--wrong", "same"], 1, "passes every check");
    refused(&["--right", "../start"], 2, "not a valid name");
    home.run(&["record", "--right", "same"]).exits_with(0);

    home.run(&["reset"]).exits_with(0);
    home.run(&["record", "--wrong", "silent"]).exits_with(0);
    home.run(&["answer", "code", "1"]).exits_with(0);
    assert_eq!(home.json(&["record", "--wrong", "guess"])["fails"][0], "one/code");
    home.run(&["stop"]).exits_with(0);
    assert_eq!(home.json(&["lint", "mine", "--seeds", "5", "--quick"])[0]["runs"], 26);
}
