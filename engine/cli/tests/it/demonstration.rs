//! Tests `labkit new lab --demonstrate`, and the edit loop of a running lab.

use crate::home::{CommandOutput, Home};

const PRICES: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: prices}\ndata: {tea: '4'}\n";

fn type_in(home: &Home, line: &str) -> CommandOutput {
    home.run(&["shell", "shop-draft", "-c", line])
}

#[test]
fn thorough_a_demonstration_becomes_a_lab_and_keeps_the_authors_edits() {
    let home = Home::new();
    home.write("prices.yaml", PRICES);
    home.run(&["new", "lab", "shop", "--demonstrate"]).exits_with(0);
    type_in(&home, "kubectl create deployment shop --image=nginx --replicas=0").exits_with(0);
    type_in(&home, "labkit record").exits_with(2).err_has(&["--task"]);
    type_in(&home, "kubectl create configmap undone && labkit record --task Undone && labkit undo")
        .exits_with(0);
    type_in(&home, "labkit record --task Mistyped").exits_with(0).out_has(&["Task 1"]);
    type_in(&home, "labkit record --task 'Open the shop' && kubectl get pods && labkit node worker1 -- lsmod && kubectl scale deployment shop --replicas=1").exits_with(0);
    type_in(&home, "labkit record").exits_with(0).out_has(&["Deployment shop runs"]);
    assert!(
        home.read("shop/lab.yaml").contains("- kubectl: create deployment shop --image=nginx --replicas=0\n")
    );
    assert!(
        home.read("shop/solution/submission.yaml")
            .ends_with("steps:\n  - kubectl: scale deployment shop --replicas=1\n")
    );

    home.write(
        "shop/lab.yaml",
        home.read("shop/lab.yaml").replace("kind: Lab\n", "# Mine\nkind: Lab\n").replace('\n', "\r\n"),
    );
    home.write("shop/README.md", "# My own page\n\n{{task open-shop}}\n");
    home.write(
        "text/task.md",
        "Create `prices` from the [menu](menu.txt), not the [solution](solution/a.yaml).\n",
    );
    home.write("text/menu.txt", "tea: 4\n");
    home.write("text/solution/a.yaml", PRICES);
    type_in(&home, "labkit record --task Prices --instructions text/task.md").exits_with(0);
    let recorded = type_in(&home, "kubectl apply -f prices.yaml && labkit record");
    recorded.exits_with(0).err_has(&["README.md.draft"]);
    assert!(
        home.read("shop/lab.yaml").contains("# Mine\r\n")
            && home.read("shop/lab.yaml").contains("id: prices")
    );
    assert_eq!(home.read("shop/README.md"), "# My own page\n\n{{task open-shop}}\n");
    assert_eq!(home.read("shop/solution/prices.yaml"), PRICES);
    assert_eq!(home.read("shop/menu.txt"), "tea: 4\n");
    assert!(!home.path().join("shop/solution/a.yaml").exists());
    home.write("shop/README.md.draft", home.read("shop/README.md.draft") + "\nGood luck.\n");
    type_in(&home, "labkit record").exits_with(0);
    assert!(home.read("shop/README.md.draft").ends_with("Good luck.\n"));
    home.run(&["stop"]).exits_with(0);
    home.run_in("shop", &["new", "lab", "shop", "--demonstrate"]).exits_with(2).err_has(&["belongs to"]);

    home.write("shop/README.md", home.read("shop/README.md.draft").replace("(solution/a.yaml)", ""));
    let linted = &home.json(&["lint", "shop", "--seeds", "1"])[0];
    for findings in ["problems", "survivors", "findings"] {
        assert_eq!(linted[findings], serde_json::json!([]), "{linted}");
    }
}

#[test]
fn a_running_lab_follows_its_files_and_keeps_the_work() {
    let home = Home::new();
    let lab = |value: &str| {
        format!(
            "cluster: {{etcd: {{members: 1}}}}\ntasks:\n  - id: one\n    checks: [{{id: key, title: Key, points: 1, etcd: {{keys: [{{key: a, value: {value}}}]}}}}]\n"
        )
    };
    home.write_lab("mine", &lab("first"));
    home.run(&["start", "./mine"]).exits_with(0);
    home.run(&["etcdctl", "put", "a", "second"]).exits_with(0);
    home.run(&["clock", "+1h"]).exits_with(0);
    home.run(&["check"]).exits_with(1);

    home.write_lab("mine", &lab("second").replace("points", "pints"));
    home.run(&["check"]).exits_with(1).err_has(&["before the last edit", "lab.yaml:", "pints"]);
    home.write_lab("mine", &lab("second"));
    home.run(&["check"]).exits_with(0).err_has(&["repeated your work"]);
    home.run(&["stop"]).exits_with(0);
}
