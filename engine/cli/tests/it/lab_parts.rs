//! A lab whose hints are in its page, and whose earlier versions are in `lab.lock`: recording a version, and packing.

use crate::home::Home;

const LAB: &str = "notes/two-replicas";
const HINT: &str = "shows under managedFields";

/// Returns a course, and a handout of it in `old/`. The lab has changed since.
fn changed_course() -> Home {
    let home = Home::new();
    home.run(&["new", "course", "notes"]).exits_with(0);
    home.run(&["--course", "notes", "pack", "--student", "--out", "old"]).exits_with(0);
    let path = format!("{LAB}/lab.yaml");
    home.write(&path, home.read(&path).replace("penalty: 1", "penalty: 2"));
    home
}

fn lint<'a>(flags: &[&'a str]) -> Vec<&'a str> {
    [&["lint", LAB, "--quick", "--seeds", "1", "--earlier"], flags].concat()
}

#[test]
fn lint_records_earlier_versions_and_handouts_carry_them() {
    let home = changed_course();
    home.run(&lint(&["old/labs/two-replicas"])).exits_with(0).out_has(&["lab.lock"]);
    home.write("submission.yaml", "lab: two-replicas\nplayed: {labVersion: '0123456789abcdef'}\n");
    home.run(&lint(&["submission.yaml", "--waive", "deploy/two-run"])).exits_with(0);
    let lock = home.read(&format!("{LAB}/lab.lock"));
    assert!(lock.contains("continues") && lock.contains("0123456789abcdef"), "{lock}");

    let packed = home.run(&["--course", "notes", "pack", "--student", "--out", "new"]).exits_with(0);
    assert!(!packed.out.contains("lab.lock") && !packed.err.contains("lab.lock"));
    let definition = home.read("new/labs/two-replicas/lab.yaml");
    assert!(
        ["continues", "0123456789abcdef", HINT].iter().all(|part| definition.contains(part)),
        "{definition}"
    );
    assert!(!home.read("new/labs/two-replicas/README.md").contains(HINT));

    home.run(&["--course", "notes", "pack", "--exam", "two-replicas", "--out", "exam"]).exits_with(0);
    for file in ["lab.yaml", "README.md"] {
        assert!(!home.read(&format!("exam/labs/two-replicas/{file}")).contains(HINT), "{file}");
    }
}

#[test]
fn lint_records_nothing_for_a_wrong_version_or_check() {
    let home = changed_course();
    home.write("submission.yaml", "lab: two-replicas\nplayed: {labVersion: abc}\n");
    home.write("other.yaml", "lab: other\nplayed: {labVersion: abc}\n");
    home.write("notes.txt", "Hello");
    for (flags, message) in [
        (&[LAB][..], "current version"),
        (&["submission.yaml"], "only be used with --waive"),
        (&["submission.yaml", "--waive", "two-run"], "no check `two-run`"),
        (&["other.yaml"], "belongs to the lab other"),
        (&["notes.txt"], "is neither"),
        (&["submission.yaml", "kill-the-leader"], "exactly one lab"),
    ] {
        home.run(&lint(flags)).exits_with(2).err_has(&[message]);
    }
    assert!(!home.path().join(LAB).join("lab.lock").exists());
}
