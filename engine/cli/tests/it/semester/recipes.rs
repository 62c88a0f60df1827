//! Runs the book's recipes for Gradescope and GitHub Actions.

use std::fs;
use std::path::Path;

use labkit_test_host::isolated;
use serde_json::Value;

use super::course::Course;
use crate::home::{CommandOutput, Home};

/// Returns the code block that contains `marker`, for a lab of the test. Both languages must have the same one.
fn recipe(marker: &str) -> String {
    let [english, korean] = ["en", "ko"].map(|language| {
        let page =
            format!("{}/../../book/src/{language}/instructors/autograders.md", env!("CARGO_MANIFEST_DIR"));
        let page = fs::read_to_string(page).unwrap();
        let page = labkit_course::page::Page::parse(&page);
        let (_, code) = page.fenced_code().find(|(_, code)| code.contains(marker)).unwrap();
        code.replace("kill-the-leader", "lab-0")
    });
    assert_eq!(english, korean);
    english
}

/// Runs a script with labkit on its path.
fn bash(folder: &Path, script: &str, variables: &[(&str, &str)]) -> CommandOutput {
    let programs = Path::new(env!("CARGO_BIN_EXE_labkit")).parent().unwrap().display();
    let mut command = isolated("bash");
    command.args(["-ec", script]).current_dir(folder).envs(variables.iter().copied());
    CommandOutput::of(
        command.env("PATH", format!("{programs}:{}", std::env::var("PATH").unwrap())).output().unwrap(),
    )
}

#[test]
fn the_autograder_for_gradescope_accepts_the_id_of_any_member_of_a_group() {
    let home = Home::new();
    home.write("submission/homework/submission.yaml", Course::write(&home).submission(0, "203177", true));
    home.write(
        "submission_metadata.json",
        r#"{"users": [{"email": "b@x", "id": 4, "name": "Bomi"}, {"email": "sora@school.example", "id": 5, "name": "Sora"}]}"#,
    );
    home.write(
        "source/roster.csv",
        "Name,SID,Email,Role\nSora,203177,sora@school.example,Student\nBomi,2,b@x,Student\n",
    );
    home.write("results/results.json", "");
    let script = recipe("/autograder/results").replace("/autograder", home.path().to_str().unwrap());
    bash(home.path(), &script, &[]).exits_with(0);
    let results: Value =
        serde_json::from_slice(&fs::read(home.path().join("results/results.json")).unwrap()).unwrap();
    assert_eq!((&results["score"], &results["extra_data"]["student"]), (&10.into(), &"2".into()));
    assert_eq!(results["tests"][0]["visibility"], "visible");
}

#[test]
fn the_workflow_for_github_passes_only_with_full_marks() {
    let home = Home::new();
    let course = Course::write(&home);
    let workflow: Value = serde_yaml::from_str(&recipe("runs-on")).unwrap();
    let script =
        workflow["jobs"]["grade"]["steps"].as_array().unwrap().last().unwrap()["run"].as_str().unwrap();
    for (knows_the_word, code, points) in [(true, 0, "10/10"), (false, 1, "6/10")] {
        home.write("repository/submission.yaml", course.submission(0, "octocat", knows_the_word));
        let summary = home.write("summary.md", "");
        let (summary_path, own_home) = (summary.to_str().unwrap(), home.path().to_str().unwrap());
        let variables = [("GITHUB_STEP_SUMMARY", summary_path), ("HOME", own_home)];
        bash(&home.path().join("repository"), script, &variables).exits_with(code);
        assert!(fs::read_to_string(&summary).unwrap().contains(points));
    }
}
