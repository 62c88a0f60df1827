//! Tests `file` checks that read the submission itself: in each form of upload, in kept copies and in kept examples.

use std::fs;
use std::os::unix::fs::symlink;

use crate::class::row;
use crate::home::Home;
use crate::submission_forms::{utf16, zipped};

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}}
tasks:
  - id: work
    checks:
      - {id: menu, points: 1, has: configmap/menu}
      - {id: readme, points: 2, file: {path: README.md, text: {contains: kubectl apply}}}
      - {id: overlay, points: 4, file: {path: k8s/kustomization.yaml}}
";

const MENU: &[u8] = b"apiVersion: v1\nkind: ConfigMap\nmetadata: {name: menu}\n";
const README: &str = "# By minsu\n\nRun kubectl apply -k ${PWD}/k8s.\n";
const REPOSITORY: [(&str, &[u8]); 3] = [
    ("README.md", README.as_bytes()),
    ("k8s/menu.yaml", MENU),
    ("k8s/kustomization.yaml", b"resources: [menu.yaml]\n"),
];

fn write_repository(home: &Home, folder: &str) {
    for (path, content) in REPOSITORY {
        home.write(&format!("{folder}/{path}"), content);
    }
}

fn home_with_lab() -> Home {
    let home = Home::new();
    home.write_lab("cafe", LAB);
    fs::remove_file(home.path().join("cafe/solution/submission.yaml")).unwrap();
    write_repository(&home, "cafe/solution");
    home
}

#[test]
fn a_file_is_found_in_each_form_of_upload_and_never_outside() {
    let home = home_with_lab();
    for folder in
        ["folder", "unpacked/main", "all-labs/cafe", "windows", "korean", "misplaced", "link", "huge"]
    {
        write_repository(&home, &format!("class/{folder}"));
    }
    home.write("class/all-labs/README.md", "My course");
    home.write("class/archive.zip", zipped(&REPOSITORY));
    let paths = REPOSITORY.map(|(path, _)| format!("cafe-main/{path}"));
    let in_folder = Vec::from_iter(paths.iter().zip(REPOSITORY).map(|(path, file)| (path.as_str(), file.1)));
    home.write("class/github.zip", zipped(&in_folder));
    home.write("class/platform/work.zip", zipped(&in_folder));
    home.write("class/platform/comment.txt", "Here it is.");
    home.write("class/windows/README.md", utf16(README));
    // The word before the command is in EUC-KR.
    home.write("class/korean/README.md", b"\xbd\xc7\xc7\xe0: kubectl apply\n");
    home.write("class/huge/README.md", README.repeat(30_000));
    home.write("class/misplaced/k8s/readme.md", README);
    for student in ["misplaced", "link"] {
        fs::remove_file(home.path().join(format!("class/{student}/README.md"))).unwrap();
    }
    symlink(home.path().join("cafe/solution/README.md"), home.path().join("class/link/README.md")).unwrap();

    let class = home.json(&["grade", "./cafe", "class"]);
    for student in ["folder", "unpacked", "all-labs", "archive", "github", "platform", "windows", "korean"] {
        assert_eq!(row(&class, student)["points"], 7, "{:#}", row(&class, student));
    }
    for (student, found) in [("misplaced", "k8s/readme.md"), ("link", "a symbolic link"), ("huge", "1 MiB")] {
        let graded = row(&class, student);
        assert!(graded["points"] == 5 && graded["tasks"].to_string().contains(found), "{graded:#}");
    }
    assert_eq!(home.json(&["run", "./cafe", "--submission", "class/github.zip"])["points"], 7);
}

#[test]
fn a_kept_example_has_the_files_that_its_verdicts_depend_on() {
    let home = home_with_lab();
    write_repository(&home, "class/minsu");
    home.write("class/minsu/notes.txt", "private");
    home.write("class/jiu/menu.yaml", MENU);
    home.run(&["grade", "./cafe", "class", "--out", "grades"]).exits_with(0);
    fs::remove_dir_all(home.path().join("class")).unwrap();
    home.run(&["keep", "./cafe", "grades", "--student", "minsu", "--right", "whole"]).exits_with(0);
    home.run(&["keep", "./cafe", "grades", "--student", "jiu", "--wrong", "bare"]).exits_with(0);

    let kept = home.read("cafe/right/whole/submitted-files.labkit");
    assert!(kept.contains("# By student") && !kept.contains("private"), "{kept}");
    assert_eq!(home.json(&["run", "./cafe", "--submission", "cafe/right/whole"])["points"], 7);
    assert_eq!(home.json(&["run", "./cafe", "--submission", "cafe/wrong/bare"])["points"], 1);
    home.run(&["lint", "./cafe"]).exits_with(0);
}

#[test]
fn a_copy_is_graded_again_only_if_it_has_all_files_that_the_lab_checks() {
    let home = home_with_lab();
    write_repository(&home, "class/minsu");
    home.write("class/minsu/run.sh", "true");
    home.write("later/jiu/menu.yaml", MENU);
    home.run(&["grade", "./cafe", "class", "--out", "grades"]).exits_with(0);
    let grade_after = |old: &str, new: &str| {
        home.write("cafe/lab.yaml", home.read("cafe/lab.yaml").replace(old, new));
        home.run(&["grade", "./cafe", "later", "--out", "grades", "--resume"]);
        row(&serde_json::from_str(&home.read("grades/summary.json")).unwrap(), "minsu").clone()
    };
    assert_eq!(grade_after("points: 2", "points: 3")["points"], 8);
    let graded = grade_after("k8s/kustomization.yaml", "run.sh");
    assert!(graded["points"] == 8 && graded.to_string().contains("lacks run.sh"), "{graded:#}");
}

#[test]
fn a_list_of_files_in_an_upload_does_not_replace_a_file() {
    let home = home_with_lab();
    write_repository(&home, "class/denied");
    home.write("class/denied/submitted-files.labkit", "README.md: missing\n");
    assert_eq!(row(&home.json(&["grade", "./cafe", "class"]), "denied")["points"], 7);
}
