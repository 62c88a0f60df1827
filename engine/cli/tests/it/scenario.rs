//! Tests `labkit new lab --scenario`. `tests/kit/scenarios.rs` tests the import itself.

use std::os::unix::fs::symlink;

use crate::home::Home;

const IMPORT: [&str; 5] = ["new", "lab", "tea", "--scenario", "source"];

pub fn write_scenario(home: &Home) {
    let index = r#"{"title": "Tea", "backend": {"imageid": "kubernetes-kubeadm-1node"}, "details": {
        "intro": {"background": "setup.sh"},
        "steps": [{"title": "Brew", "text": "step.md", "verify": "verify.sh"}],
        "assets": {"host01": [{"file": "**", "target": "~"}]}}}"#;
    home.write("source/index.json", index);
    home.write("source/assets/leaf", "green\n");
    home.write("source/setup.sh", format!("touch {}/ran; kettle; true", home.path().display()));
    home.write("source/step.md", "`cp leaf cup`{{exec}}");
    home.write("source/verify.sh", "grep green cup");
}

#[test]
fn a_scenario_becomes_a_lab_without_running_on_this_computer() {
    let home = Home::new();
    write_scenario(&home);
    home.write("schemas/lab.schema.json", "{}");
    home.run(&IMPORT).exits_with(0).out_has(&[
        "scenario/setup.sh: no program kettle",
        "✓ step1: Brew",
        "Wrote tea.",
    ]);
    home.run(&["run", "./tea", "--solution"]).exits_with(0);
    assert!(!home.path().join("ran").exists());
}

#[test]
fn links_out_of_the_scenario_are_refused_by_name() {
    let home = Home::new();
    write_scenario(&home);
    let outside = home.write("private/notes", "secret");
    std::fs::remove_file(home.path().join("source/verify.sh")).unwrap();
    symlink(&outside, home.path().join("source/verify.sh")).unwrap();
    symlink(home.path().join("private"), home.path().join("source/assets/more")).unwrap();
    home.run(&IMPORT).exits_with(2).err_has(&["`verify.sh`", "`assets/more`", "outside its folder"]);
    assert!(!home.path().join("tea").exists());
}
