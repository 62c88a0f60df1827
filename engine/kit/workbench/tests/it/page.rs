//! Tests a lab through the messages of its page.

use labkit_workbench::page::playground;
use serde_json::{Value, json};

use crate::browser::Page;
use crate::student::tiny_lab;

const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: first
    checks:
      - {id: a, title: A, points: 1, etcd: {keys: [{key: a, value: x}]}}
  - id: second
    checks:
      - {id: count, title: Count, points: 2, answer: {id: count, equals: '1'}}
";

fn open(fields: Value) -> Page {
    Page::open(tiny_lab(LAB), fields)
}

/// Runs `work` in a new lab with one terminal.
fn with_terminal<T>(work: impl AsyncFnOnce(&mut Page) -> T) -> T {
    open(json!({})).in_world(async |page, _| {
        page.open_terminal(1).await;
        work(page).await
    })
}

/// Solves the first task, and writes a script. Returns the work that the page has stored.
async fn solve_first_task(page: &mut Page) -> String {
    page.check("etcdctl put a x", "OK").await;
    page.check("labkit check --no-color", "1/3 points").await;
    page.check("labkit next", "Do second.").await;
    page.check("mkdir bin; echo 'echo 안녕' > bin/greet; chmod +x bin/greet", "").await;
    page.wait().await;
    page.work.clone().unwrap()
}

async fn points(page: &mut Page) -> Value {
    page.request(json!({"verb": "news", "after": null})).await["done"]["checked"]["points"].take()
}

#[test]
fn a_lab_earns_full_marks_across_a_reload() {
    let work = with_terminal(solve_first_task);
    open(json!({"work": work})).in_world(async |page, started| {
        assert_eq!(
            (&started["task"], &started["notes"]),
            (&json!(2), &json!(["Resuming where you left off."]))
        );
        page.open_terminal(1).await;
        page.check("labkit shell && bin/greet", "안녕").await;
        page.request(json!({"verb": "answer", "id": "count", "value": 1})).await;
        assert_eq!(points(page).await, 3);
        page.check("labkit submit", "earns 3 of 3 points").await;
        let download = page.receive("download").await;
        let stored = page.request(json!({"verb": "readFile", "path": "tiny/submission.yaml"})).await;
        assert_eq!((&download["name"], &download["text"]), (&json!("submission.yaml"), &stored["done"]));
        page.check("labkit submit", "already exists").await;
        page.request(json!({"verb": "stop"})).await;
        assert_eq!(page.receive("stopped").await.get("error"), None);
    });
}

#[test]
fn a_reload_reports_how_much_has_been_replayed() {
    let work = with_terminal(async |page| {
        page.check("sleep 10", "").await;
        solve_first_task(page).await
    });
    open(json!({"work": work})).in_world(async |page, _| {
        let reports = page.unread.iter().filter(|message| message["type"] == "replaying");
        let shares =
            Vec::from_iter(reports.map(|own| own["done"].as_f64().unwrap() / own["total"].as_f64().unwrap()));
        assert!(shares.is_sorted() && shares[0] < 0.1 && shares[shares.len() - 1] > 0.9, "{shares:?}");
    });
}

#[test]
fn credentials_stay_valid_after_a_reload_and_the_kubeconfig_is_not_exported() {
    let lab = || tiny_lab(&LAB.replace("members: 1}", "members: 1}, apiServer: {}"));
    let work = Page::open(lab(), json!({})).in_world(async |page, _| {
        page.open_terminal(1).await;
        let exported = page.request(json!({"verb": "export"})).await["done"].take();
        let exported: Value = exported.as_str().unwrap().parse().unwrap();
        assert_eq!((exported["kept"].get("secret"), exported.get("files")), (None, None));
        page.check("cp .kube/config mine", "").await;
        page.wait().await;
        page.work.clone()
    });
    Page::open(lab(), json!({"work": work})).in_world(async |page, _| {
        page.open_terminal(1).await;
        page.check("kubectl --kubeconfig mine get namespaces -o name", "namespace/default").await;
    });
}

#[test]
fn a_reset_keeps_the_files_and_can_be_undone() {
    let mut page = open(json!({}));
    page.in_world(async |page, _| {
        page.open_terminal(1).await;
        solve_first_task(page).await;
        assert_eq!(page.request(json!({"verb": "reset"})).await, json!({"done": null}));
        page.receive("restarting").await;
    });
    page.in_world(async |page, started| {
        assert_eq!((&started["task"], points(page).await), (&json!(1), json!(0)));
        page.open_terminal(1).await;
        page.check("bin/greet", "안녕").await;
        page.check("labkit snapshot empty; labkit restore other", "snapshots: empty, previous").await;
        page.check("labkit restore --list", "1 step done").await;
        page.check("echo > broken; labkit restore ./broken", "broken is not a snapshot").await;
        page.check("labkit reset --lab other", "belongs to the lab tiny").await;
        page.press("labkit restore previous\r");
        page.receive("restarting").await;
    });
    assert_eq!(page.in_world(async |page, _| points(page).await), 1);
}

#[test]
fn an_import_restores_the_work_and_overwrites_no_file() {
    let work = with_terminal(async |page| {
        solve_first_task(page).await;
        page.request(json!({"verb": "export"})).await["done"].take()
    });
    let mut page = open(json!({"language": "ko"}));
    page.in_world(async |page, _| {
        page.request(json!({"verb": "writeFile", "path": "bin/greet", "text": "mine"})).await;
        let refused = page.request(json!({"verb": "import", "work": "<html>"})).await;
        assert!(refused["failed"]["message"].as_str().unwrap().contains("스냅샷이 아닙니다"), "{refused}");
        page.request(json!({"verb": "import", "work": work})).await;
        page.receive("restarting").await;
    });
    page.in_world(async |page, _| {
        assert_eq!(points(page).await, 1);
        let files = json!([{"path": "bin/greet", "size": 4}, {"path": "bin/greet.restored", "size": 12}]);
        assert_eq!(page.request(json!({"verb": "listFiles"})).await["done"], files);
    });
}

#[test]
fn work_is_checked_again_in_a_changed_lab() {
    let work = with_terminal(solve_first_task);
    let further_check =
        "      - {id: b, title: B, points: 4, etcd: {keys: [{key: b, value: y}]}}\n  - id: second";
    for (old, new, task, says) in [
        ("equals: '1'", "equals: '2'", 1, "All of it is kept"),
        ("value: x", "value: z", 0, "earns 0 points instead of 1"),
        ("  - id: second", further_check, 0, "does not pass all of its checks"),
    ] {
        Page::open(tiny_lab(&LAB.replace(old, new)), json!({"work": work})).in_world(async |page, _| {
            let news = page.request(json!({"verb": "news", "after": null})).await;
            assert_eq!(news["done"]["checked"]["currentTask"], task, "{news}");
            let warning = page.receive("warning").await;
            assert!(warning["message"].as_str().unwrap().contains(says), "{warning}");
            page.open_terminal(1).await;
            page.check("etcdctl get a", "x").await;
        });
    }
}

#[test]
fn work_that_does_not_fit_the_lab_is_rejected() {
    let work = with_terminal(solve_first_task);
    for (lab, work, reason) in [
        (tiny_lab(&LAB.replace("id: first", "id: other")), &*work, "another version of tiny"),
        (tiny_lab(LAB), r#"{"kept": {"at": "2026-"#, "is not a snapshot"),
        (playground(None), &work, "belongs to the lab tiny"),
    ] {
        let stopped = Page::open(lab, json!({"work": work})).refusal();
        assert_eq!(stopped["workRejected"], true);
        assert!(stopped["error"]["message"].as_str().unwrap().contains(reason), "{stopped}");
    }
}

#[test]
fn a_page_of_an_earlier_release_is_asked_to_reload_before_anything_is_saved() {
    let stopped = open(json!({"computer": ""})).refusal();
    assert_eq!(stopped["error"]["next"], "reload the page");
    assert_eq!(stopped["workRejected"], false);
}

#[test]
fn starting_over_keeps_work_that_does_not_fit() {
    let work = with_terminal(solve_first_task);
    let mut page = Page::open(
        tiny_lab(&LAB.replace("id: first", "id: other")),
        json!({"work": work, "startsOver": true}),
    );
    page.in_world(async |page, _| {
        assert_eq!(points(page).await, 0);
        page.wait().await;
    });
    let kept = labkit_work::Work::parse(page.work.unwrap().as_bytes()).unwrap().work;
    assert_eq!((kept.history().len(), kept.points_reached()), (2, 1));
}

#[test]
fn a_damaged_record_is_reported_and_the_rest_is_resumed() {
    let work = with_terminal(solve_first_task) + "{\"entry\":";
    open(json!({"work": work})).in_world(async |page, started| {
        assert_eq!(started["notes"][0], "1 damaged record of the history was left out.");
        assert_eq!(points(page).await, 1);
    });
}

#[test]
fn endless_output_waits_for_the_page_and_blocks_no_other_terminal() {
    with_terminal(async |page| {
        page.press("while true; do seq 20000; done\r");
        page.wait().await;
        page.wait().await;
        let held = std::mem::take(&mut page.unread);
        assert_eq!(held.len(), 4);
        assert!(held.iter().all(|output| output["text"].as_str().unwrap().len() <= 32 * 1024));
        page.open_terminal(2).await;
        assert_eq!(points(page).await, 0);
        page.press("\u{3}");
        held.iter().for_each(|_| page.send(json!({"type": "ack", "terminal": 1})));
        page.expect("").await;
        page.press("exit 3\r");
        assert_eq!(page.receive("exited").await, json!({"type": "exited", "terminal": 1, "code": 3}));
    });
}

#[test]
fn a_large_paste_arrives_whole_or_can_be_interrupted() {
    with_terminal(async |page| {
        let paste = format!("{}\r", "한".repeat(341)).repeat(1024);
        page.press("wc -c\r");
        page.wait().await;
        page.press(&paste);
        page.press("\u{4}");
        page.expect("1048576").await;

        page.press(&paste.repeat(5));
        assert!(page.receive("warning").await["message"].as_str().unwrap().contains("at most 4 MiB"));

        // Nothing reads this paste, so the first Ctrl-C waits behind it.
        for keys in ["sleep 1000\r", &paste, "\u{3}", "\u{3}", "\u{3}"] {
            page.press(keys);
            page.wait().await;
        }
        page.expect("").await;
        page.check("echo $((6 * 7))", "42").await;
    });
}

#[test]
fn large_files_are_named_when_they_are_not_saved_or_opened() {
    with_terminal(async |page| {
        page.check("dd if=/dev/zero of=large bs=1M count=3; echo a > small", "").await;
        page.wait().await;
        let refused = page.request(json!({"verb": "readFile", "path": "large"})).await;
        assert_eq!(refused["failed"]["message"], "large exceeds the editor's limit of 1 MiB");
        assert!(
            page.receive("warning").await["message"].as_str().unwrap().starts_with("~/large is not saved")
        );
        assert!(page.work.as_ref().is_some_and(|work| work.contains("small") && work.len() < 10_000));
    });
}

#[test]
fn a_file_keeps_its_bytes_and_its_mode_from_upload_to_download() {
    with_terminal(async |page| {
        // 한 in CP949, a zero, and the line end of Windows.
        page.request(json!({"verb": "uploadFile", "path": "a", "base64": "x9EADQo="})).await;
        page.check("chmod 700 a; ln -s a link; wc -c a", "5 a").await;
        page.request(json!({"verb": "renameFile", "path": "a", "to": "new/b"})).await;
        assert_eq!(page.request(json!({"verb": "downloadFile", "path": "new/b"})).await["done"], "x9EADQo=");
        page.request(json!({"verb": "renameFile", "path": "link", "to": "dangling"})).await;
        page.check("ls -l new/b", "-rwx------").await;
        page.check("ls -l", "dangling -> a").await;
        page.request(json!({"verb": "deleteFile", "path": "dangling"})).await;
        assert_eq!(
            page.request(json!({"verb": "listFiles"})).await["done"],
            json!([{"path": "new/b", "size": 5}])
        );
        for (request, reason) in [
            (json!({"verb": "renameFile", "path": "new/b", "to": "new"}), "File exists"),
            (json!({"verb": "renameFile", "path": "a", "to": "c"}), "No such file"),
            (json!({"verb": "deleteFile", "path": "new"}), "not empty"),
            (json!({"verb": "uploadFile", "path": "c", "base64": "?"}), "cannot read c"),
            (json!({"verb": "uploadFile", "path": "c", "base64": "AAAA".repeat(350_000)}), "limit of 1 MiB"),
        ] {
            let refused = page.request(request).await;
            assert!(refused["failed"]["message"].as_str().unwrap().contains(reason), "{refused}");
        }
    });
}

#[test]
fn requests_and_commands_for_the_host_are_refused() {
    with_terminal(async |page| {
        let node = json!({"verb": "node", "node": "workstation", "command": [], "tty": false});
        for request in [node, json!({"verb": "restore", "file": "last.json"}), json!({"verb": "explode"})] {
            assert_eq!(page.request(request).await["failed"]["exit"], "usage");
        }
        page.send(json!({"type": "explode"}));
        assert!(page.receive("warning").await["message"].as_str().unwrap().contains("explode"));
        page.check("labkit up", "labkit up is not available on the workstation").await;
        page.check("labkit chek", "check").await;
        page.check("labkit --help", "Work through a lab:").await;
        page.check("labkit fault --lang ko --help", "장애를 주입하거나").await;
        page.check("labkit shell another-lab", "open the page of that lab").await;
    });
}

#[test]
fn the_playground_opens_the_editor_of_the_page_and_can_be_reset() {
    let mut page = Page::open(playground(None), json!({}));
    page.in_world(async |page, started| {
        assert_eq!(started["hasTasks"], false);
        page.open_terminal(1).await;
        page.check("labkit kubectl create configmap colors --from-literal sky=blue", "created").await;
        page.check("k get configmap colors -o name", "configmap/colors").await;
        page.check("ssh root@worker2 hostname | tr a-z A-Z", "WORKER2").await;
        page.check("systemctl status kubelet", "only on the nodes").await;
        page.check("help", "open a shell on a node").await;
        page.press("kubectl edit configmap colors\r");
        let edit = page.receive("edit").await;
        page.send(json!({"type": "edited", "id": edit["id"], "text": edit["text"].as_str().unwrap().replace("blue", "red")}));
        page.expect("configmap/colors edited").await;
        page.check("kubectl get configmap colors -o jsonpath={.data.sky} | tee sky", "red").await;

        page.press("labkit node worker1 -- vi /etc/hosts\r");
        let edit = page.receive("edit").await;
        page.press("\u{3}");
        assert_eq!(page.receive("editCancelled").await["id"], edit["id"]);
        page.expect("").await;
        page.check("labkit check", "the playground has no tasks").await;
        page.check("labkit why ns default", "The Namespace default reports no problem").await;
        page.press("labkit reset\r");
        page.receive("restarting").await;
    });
    page.in_world(async |page, _| {
        page.open_terminal(1).await;
        page.check("cat sky; kubectl get configmap colors", "redError from server (NotFound)").await;
    });
}

#[test]
fn closing_a_terminal_ends_its_command() {
    with_terminal(async |page| {
        page.press("while sleep 0.5; do echo >> ticks; done\r");
        page.wait().await;
        page.send(json!({"type": "close", "terminal": 1}));
        page.wait().await;
        let before = page.request(json!({"verb": "listFiles"})).await;
        page.wait().await;
        assert_eq!(before["done"][0]["path"], "ticks");
        assert_eq!(page.request(json!({"verb": "listFiles"})).await, before);
    });
}
