//! Tests the commands and the editor for programs, on the workstation of a page.

use labkit_course::LabFolder;
use serde_json::{Value, json};

use crate::browser::Page;
use crate::student::tiny_lab;

const LAB: &str = "\
cluster:
  etcd: {members: 1}
  apiServer: {}
  programs: {greeter: {role: controller, for: ConfigMap}}
tasks:
  - id: first
    checks: [{id: a, title: A, points: 1, answer: {id: a, equals: '1'}}]
";

const SKELETON: &str = "async function reconcile(key, api) {}\n";
const GREETER: &str = "async function reconcile(key, api) { console.log('hello', key.name); }\n";

fn lab() -> LabFolder {
    let mut lab = tiny_lab(LAB);
    lab.skeletons.insert("greeter".to_owned(), SKELETON.to_owned());
    lab
}

async fn save(page: &mut Page, text: &str) -> Value {
    page.request(json!({"verb": "writeFile", "path": "greeter.js", "text": text})).await["done"].take()
}

#[test]
fn a_saved_program_runs_and_its_file_survives_an_import() {
    let work = Page::open(lab(), json!({})).in_world(async |page, _| {
        let untouched = page.request(json!({"verb": "export"})).await["done"].take();
        assert!(!untouched.as_str().unwrap().contains("greeter.js"), "{untouched}");
        page.open_terminal(1).await;
        page.check("labkit logs", "program/greeter is not loaded").await;
        page.check("labkit logs web", "kubectl logs web").await;
        page.check("labkit load", "program/greeter now runs greeter.js").await;

        assert_eq!(save(page, GREETER).await, json!({"name": "greeter", "error": null, "warnings": []}));
        assert_eq!(save(page, GREETER).await, Value::Null);
        assert!(save(page, "function (").await["error"].is_object());
        page.check("labkit skeleton", "Kept your own greeter.js").await;
        page.check("cat greeter.js", "function (").await;
        page.check("labkit load; echo exit $?", "exit 2").await;
        page.check("kubectl create configmap kim; sleep 1; labkit logs --tail 1", "hello kim").await;

        page.press("labkit logs -f --tail 0 & sleep 1; kubectl create configmap lee\r");
        assert!(!page.read_until("hello lee").await.contains("hello kim"));
        page.request(json!({"verb": "export"})).await["done"].take()
    });
    let mut page = Page::open(lab(), json!({}));
    page.in_world(async |page, _| {
        page.request(json!({"verb": "import", "work": work})).await;
        page.receive("restarting").await;
    });
    page.in_world(async |page, _| {
        page.open_terminal(1).await;
        page.check("echo $(ls) $(cat greeter.js)", "greeter.js labkit.d.ts function (").await;
    });
}

#[test]
fn a_program_is_failing_until_it_is_replaced() {
    Page::open(lab(), json!({})).in_world(async |page, _| {
        page.open_terminal(1).await;
        save(page, "async function reconcile() { missing(); }").await;
        page.check("kubectl create configmap kim; sleep 1", "created").await;
        let logs = json!({"verb": "logs", "after": 0});
        assert_eq!(page.request(logs.clone()).await["done"]["isFailing"], true);
        save(page, GREETER).await;
        assert_eq!(page.request(logs).await["done"]["isFailing"], false);
    });
}

#[test]
fn the_example_works_in_a_lab_without_tasks() {
    let cluster = serde_json::from_value(json!({"etcd": {"members": 1}, "apiServer": {}})).unwrap();
    let mut lab = LabFolder::without_tasks("playground", cluster);
    lab.lab.is_playground = true;
    Page::open(lab, json!({})).in_world(async |page, _| {
        page.open_terminal(1).await;
        page.check("labkit load mine.js", "labkit skeleton mine").await;
        page.check("labkit skeleton mine && labkit load mine.js", "program/mine now runs mine.js").await;
        page.check("labkit fault api serverError program/mine --write 1", "Injected a fault").await;
        page.check("kubectl create configmap colors --from-literal=sky=blue; sleep 10", "created").await;
        page.check("labkit logs", "labeled colors with keys=1").await;
        // The fault counts from now on, and its sentence from the start of the program.
        page.check("labkit fault api lostReply program/mine --write 1", "Injected a fault").await;
        page.check("kubectl create configmap sizes --from-literal=s=1; sleep 10", "created").await;
        page.check("labkit timeline --component program/mine --limit 50", "Fault Write 3 (").await;
    });
}
