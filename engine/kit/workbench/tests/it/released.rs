//! Opens work that a page of release 2718534 stored in the browser, and its export. Never regenerate these files.

use labkit_course::{LabFolder, MemoryFiles, load_lab};
use serde_json::json;

use crate::browser::Page;

fn sample(path: &str) -> String {
    std::fs::read_to_string(format!(
        "{}/../../cli/tests/samples/0.1.0-2718534/{path}",
        env!("CARGO_MANIFEST_DIR")
    ))
    .unwrap()
}

fn lab() -> LabFolder {
    let files = ["lab.yaml", "README.md", "start/submission.yaml"];
    let files = files.map(|name| (name.to_owned(), sample(&format!("labs/secret/{name}")).into_bytes()));
    load_lab(&MemoryFiles(files.into()), "").unwrap()
}

/// The student had written a key and a file, and answered the question.
async fn check_work(page: &mut Page) {
    page.open_terminal(1).await;
    page.check("echo $(etcdctl get color --print-value-only) $(cat note)", "blue 하늘").await;
    page.check("labkit check --no-color", "10/10 points").await;
}

#[test]
fn stored_work_is_continued() {
    let start = json!({"student": "1001", "work": sample("browser/secret.stored.json")});
    Page::open(lab(), start).in_world(async |page, _| check_work(page).await);
}

#[test]
fn stored_work_keeps_its_points_when_the_id_is_corrected() {
    let start = json!({"student": "1010", "work": sample("browser/secret.stored.json")});
    Page::open(lab(), start).in_world(async |page, started| {
        assert!(started["notes"].to_string().contains("before you entered 1010"), "{started}");
        page.request(json!({"verb": "student", "id": " 1011 "})).await;
        assert_eq!(page.receive("student").await["id"], "1011");
        let submitted = page.request(json!({"verb": "submit"})).await["done"].take();
        assert_eq!((&submitted["student"], &submitted["points"]), (&json!("1011"), &json!(10)));
        let seed = format!("variantSeed: '{}'", labkit_course::variants::student_seed("secret", "1001"));
        assert!(submitted["files"].to_string().contains(&seed), "{submitted}");
    });
}

#[test]
fn an_export_is_imported() {
    let mut page = Page::open(lab(), json!({"student": "1001"}));
    page.in_world(async |page, _| {
        page.request(json!({"verb": "import", "work": sample("browser/secret.labkit.json")})).await;
        page.receive("restarting").await;
    });
    page.in_world(async |page, _| check_work(page).await);
}
