//! Tests undo, redo and the history, with the commands that a student types.

use std::time::Duration;

use labkit_live::StartPoint;
use labkit_live::protocol::{Client, requests};

use crate::laptop::{Laptop, run};
use crate::student::{GRADINGS, tiny_lab};

const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: keys
    hints: [One, Two]
    checks:
      - {id: a, title: A, points: 1, etcd: {keys: [{key: a, value: x}]}}
      - {id: b, title: B, points: 2, etcd: {keys: [{key: b, value: x}]}}
  - id: guess
    checks:
      - {id: color, title: Color, points: 4, answer: {id: color, oneOf: [red], tries: 2}}
";

const CLUSTER: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}, scheduler: {}, controllerManager: {}, nodes: {count: 1}}
tasks:
  - id: guess
    checks:
      - {id: color, title: Color, points: 4, answer: {id: color, oneOf: [red]}}
";

const EXAM: &str = "\
cluster: {etcd: {members: 1}}
exam: {labVersion: original, points: 5}
tasks:
  - id: put
";

#[test]
fn undo_and_redo_repeat_across_the_end_of_a_task() {
    let mut laptop = Laptop::new(LAB);
    laptop.check("labkit undo; labkit redo", &["nothing to undo", "nothing to redo"]);
    laptop.check(
        "etcdctl put a x; sleep 1; etcdctl put b x; etcdctl get a; echo kept > note; labkit undo",
        &["Undid: etcdctl put b x", "1 of 7 points instead of 3", "labkit redo"],
    );
    laptop.check("labkit task; cat note; labkit undo", &["Do keys.", "kept", "Undid: etcdctl put a x"]);
    laptop.check("labkit check; labkit redo", &["0/7 points", "Redid: etcdctl put a x"]);
    laptop.check(
        "labkit history; labkit redo",
        &["1/7 etcdctl put a x (you are here)", "3/7 etcdctl put b x (undone, counts)"],
    );
    laptop.check("labkit task; labkit redo", &["Do guess.", "nothing to redo"]);
}

#[test]
fn each_command_that_changes_something_is_one_entry() {
    let mut laptop = Laptop::new(CLUSTER);
    laptop.check(
        "for name in a b c; do kubectl create configmap $name --dry-run=client -o yaml; echo ---; done > all.yaml
        kubectl apply -f all.yaml; kubectl delete configmap a; kubectl run web --image=nginx
        kubectl get pods; kubectl create configmap b; labkit hint; labkit clock +30s
        kubectl exec web -- touch /tmp/a; kubectl exec web -- cat /etc/hosts
        ssh worker1 vi /root/note; ssh worker1 cat /root/note; labkit undo",
        &["already exists", "edited", "Undid: labkit node worker1 -- vi /root/note"],
    );
    let expected = [
        "kubectl apply -f all.yaml",
        "kubectl delete configmap a",
        "kubectl run web --image=nginx",
        "labkit clock +30s",
        "kubectl exec web -- touch /tmp/a",
        "labkit node worker1 -- vi /root/note",
    ];
    assert_eq!(laptop.labels(), expected);
    let id = &laptop.history().attempts[0].entries[1].id[..6];
    laptop.check(
        &format!("ssh worker1 cat /root/note; labkit restore {id}"),
        &["No such file", "after `kubectl apply"],
    );
    laptop.check("kubectl get configmaps -o name", &["configmap/a configmap/b configmap/c"]);
}

#[test]
fn undo_passes_over_commands_without_an_effect() {
    let mut laptop = Laptop::new(CLUSTER);
    laptop.check(
        "kubectl run web --image=nginx; sleep 30; ssh worker1 ls; ssh worker1 'echo a > f; false'
        ssh worker1 sl; ssh worker1 rm missing; ssh worker1 'echo a > f'; ssh worker1 sed -i s/b/c/ f
        ssh worker1 'mkdir -p /tmp; chmod 644 f; diff f <(echo $RANDOM); sleep 20'
        ssh worker1 'systemctl daemon-reload; systemctl enable --now kubelet'
        kubectl exec web -- sl; kubectl exec web -- curl -d a localhost
        kubectl exec web -- ls /var/run/secrets/kubernetes.io/serviceaccount
        kubectl patch pod web -p '{}'; kubectl get priorityclasses; etcdctl del missing; labkit undo",
        &["no change", "Undid: labkit node worker1 -- echo a > f; false"],
    );
    assert_eq!(laptop.labels().len(), 2);
}

#[test]
fn a_change_of_a_process_or_a_passing_change_of_a_file_is_an_effect() {
    let commands = [
        "mv /etc/hosts /tmp; sleep 1; mv /tmp/hosts /etc",
        "sleep 600 &",
        "crictl stop $(crictl ps -q)",
        "systemctl disable kubelet",
        "systemctl stop kubelet",
    ];
    let script = commands.map(|command| format!("ssh worker1 '{command}'")).join("\n");
    let mut laptop = Laptop::new(CLUSTER);
    laptop.check(&format!("kubectl run web --image=nginx; sleep 30; {script}"), &[]);
    assert_eq!(laptop.labels()[1..], commands.map(|command| format!("labkit node worker1 -- {command}")));
}

#[test]
fn undo_takes_back_one_command_of_a_shell_and_keeps_what_the_others_need() {
    let keys = "cd /tmp\rname=kept\rwhile sleep 1; do date >> log; done &\rsleep 3\rcat > $name <<END\rtext\rEND\r\
                sleep 2; rm kept\rsl\rls\rexit\r";
    for (shell, host, read) in [
        ("ssh worker1", "worker1", "ssh worker1"),
        ("kubectl exec -it box -- sh", "box", "kubectl exec box --"),
        ("kubectl attach -it box", "box", "kubectl exec box --"),
    ] {
        let mut laptop = Laptop::new(CLUSTER);
        laptop.in_world(async |lab| {
            run(lab, "kubectl run box --image=busybox -it --attach=false --leave-stdin-open; sleep 20", None)
                .await;
            // This save has the step of `rm`, which has had no effect yet.
            let save = async {
                tokio::time::sleep(Duration::from_secs(4)).await;
                lab.save(None).await.unwrap();
            };
            tokio::join!(biased; run(lab, shell, Some(keys)), save);
        });
        let changes = ["while sleep 1; do date >> log; done &", "cat > $name <<END", "sleep 2; rm kept"];
        assert_eq!(laptop.labels()[1..], changes.map(|line| format!("{host}# {line}")), "{shell}");
        laptop.check("labkit undo", &["rm kept"]);
        laptop.check(&format!("sleep 5; {read} cat /tmp/kept"), &["text"]);
    }
}

#[test]
fn a_write_without_a_quorum_can_be_undone() {
    let mut laptop = Laptop::new(&LAB.replace("members: 1", "members: 3"));
    laptop.check(
        "labkit fault kill etcd2; labkit fault kill etcd3; etcdctl put a x; labkit undo",
        &["Undid: etcdctl put a x"],
    );
}

#[test]
fn healing_all_faults_is_one_command() {
    let mut laptop = Laptop::new(&LAB.replace("members: 1", "members: 3"));
    laptop.check("labkit fault kill etcd2; labkit fault kill etcd3; labkit fault heal; labkit undo", &[]);
    assert_eq!(laptop.labels(), ["labkit fault kill etcd2", "labkit fault kill etcd3", "labkit fault heal"]);
}

#[test]
fn undoing_a_fast_forward_reopens_the_task_that_ended_during_it() {
    let mut laptop = Laptop::new(&LAB.replace("hints: [One, Two]", "lasts: 30s"));
    laptop.check(
        "etcdctl put a x; etcdctl put b x; labkit clock +1m; labkit task; labkit undo",
        &["Do guess."],
    );
    laptop.check("labkit task; etcdctl get b", &["Do keys.", "b x"]);
}

#[test]
fn tries_and_hints_stay_used() {
    let mut laptop = Laptop::new(LAB);
    laptop.check("etcdctl put c x; labkit hint; labkit undo", &["One", "Undid: etcdctl put c x"]);
    laptop.check("labkit hint; labkit next; labkit answer color blue; labkit undo", &["Two", "stay used"]);
    laptop.check("labkit undo", &["Undid: labkit next"]);
    laptop.check("labkit next; labkit answer color green; labkit reset", &["No tries are left"]);
    laptop.check("labkit next; labkit answer color red", &["the task is done"]);
    let start = &laptop.history().attempts[0].entries[0].id;
    laptop.check(&format!("labkit restore {start}"), &["stay used"]);
    laptop.check("labkit next; labkit answer color red", &["No tries are left"]);
}

#[test]
fn points_are_claimed_without_a_check_and_submitted_after_practice() {
    let mut laptop = Laptop::new(LAB);
    laptop.check("etcdctl put b x; sleep 1; etcdctl del b", &[]);
    assert_eq!(laptop.work().points_reached(), 2);
    laptop.check("labkit reset", &["with 2 of 7 points, is kept", "labkit undo"]);
    laptop.check(
        "etcdctl put a x; labkit submit; labkit reset --task",
        &["score is 1 instead of 2", "earns 2 of 7"],
    );
    laptop.check(
        "labkit restore --list; labkit undo",
        &["1 step done, 1/7 points previous-2:", "Undid: labkit reset --task 1"],
    );
    laptop.check("labkit submit --current --force", &["earns 1 of 7"]);
}

#[test]
fn a_second_submission_does_not_replay_undone_work_again() {
    let mut laptop = Laptop::new(LAB);
    laptop.check("etcdctl put c x; labkit undo", &["Undid"]);
    let gradings = laptop.in_world(async |lab| {
        run(lab, "etcdctl put a x; labkit submit", None).await;
        let first = GRADINGS.take();
        run(lab, "labkit submit --force", None).await;
        [first, GRADINGS.take()]
    });
    assert_eq!(gradings, [2, 1]);
}

#[test]
fn a_second_submission_also_contains_the_better_earlier_work() {
    let mut laptop = Laptop::new(LAB);
    laptop.check("etcdctl put b x; labkit undo", &["Undid"]);
    let printed = laptop.in_world(async |lab| run(lab, "labkit submit; labkit submit --force", None).await);
    assert_eq!(printed.matches("earns 2 of 7").count(), 2, "{printed}");
}

#[test]
fn the_history_gives_no_verdict_that_has_cost_no_try() {
    let lab =
        format!("{LAB}      - {{id: c, title: C, points: 1, etcd: {{keys: [{{key: c, value: x}}]}}}}\n");
    let mut laptop = Laptop::new(&lab);
    laptop.in_world(async |lab| {
        lab.send(requests::Next {}.into()).await.unwrap();
        lab.send(requests::Answer { id: "color".to_owned(), value: "red".into() }.into()).await.unwrap();
    });
    assert_eq!(laptop.work().points_reached(), 0);
    laptop.check("labkit check", &[]);
    assert_eq!(laptop.work().points_reached(), 4);
}

#[test]
fn records_that_could_not_be_stored_are_stored_later() {
    let mut laptop = Laptop::new(LAB);
    let memory = laptop.host.0.clone();
    laptop.in_world(async |lab| {
        memory.lock().is_full = true;
        run(lab, "etcdctl put a x", None).await;
        assert!(lab.save(None).await.is_err());
        memory.lock().is_full = false;
        run(lab, "etcdctl put c x", None).await;
    });
    assert_eq!(laptop.labels(), ["etcdctl put a x", "etcdctl put c x"]);
}

#[test]
fn work_from_elsewhere_counts_without_moving_the_student() {
    let mut other = Laptop::new(LAB);
    other.check("etcdctl put b x", &[]);
    let records = other.work().lines().to_text();
    let mut laptop = Laptop::new(LAB);
    let printed = laptop.in_world(async |lab| {
        run(lab, "etcdctl put a x", None).await;
        lab.send(requests::Merge { records }.into()).await.unwrap();
        assert!(lab.send(requests::Merge { records: "{".to_owned() }.into()).await.is_err());
        run(lab, "labkit history; labkit submit", None).await
    });
    assert!(printed.contains("put a x (you are here)") && printed.contains("earns 2 of 7"), "{printed}");
    assert_eq!(laptop.work().points_reached(), 2);
}

#[test]
fn an_export_carries_the_history_and_a_link_does_not() {
    let mut other = Laptop::new(LAB);
    other.check("etcdctl put b x; labkit undo", &[]);
    for (without_history, points) in [(false, 2), (true, 0)] {
        let file =
            other.in_world(async |lab| lab.send(requests::Export { without_history }.into()).await.unwrap());
        let mut laptop = Laptop::new(LAB);
        laptop.next = StartPoint::File { name: "export".to_owned(), bytes: file.as_str().unwrap().into() };
        laptop.check("labkit check", &["0/7 points"]);
        assert_eq!(laptop.work().points_reached(), points);
    }
}

#[test]
fn an_exam_has_no_undo_unless_it_says_so() {
    let mut laptop = Laptop::new(EXAM);
    laptop.check("etcdctl put a x; labkit undo", &["this exam has no undo"]);
    let start = &laptop.history().attempts[0].entries[0].id;
    laptop.check(&format!("labkit restore {start}"), &["this exam has no undo"]);
    let handout = tiny_lab(&format!("allowUndo: true\n{LAB}")).exam_handout(30);
    assert!(handout.contains(r#""allowUndo": true"#), "{handout}");
    Laptop::new(&format!("allowUndo: true\n{EXAM}")).check("etcdctl put a x; labkit undo", &["Undid"]);
}

#[test]
fn an_exam_asks_before_a_reset() {
    let mut laptop = Laptop::new(EXAM);
    let printed = laptop.in_world(async |lab| run(lab, "etcdctl put a x; labkit reset", Some("\r")).await);
    assert!(printed.contains("will no longer count") && printed.contains("Nothing was reset"), "{printed}");
    laptop.check("labkit reset", &["cannot ask for confirmation", "--yes"]);
    laptop.check("labkit reset --yes", &["labkit restore previous"]);
    laptop.check("labkit submit", &["1 step", "from an earlier attempt"]);
    laptop.check("etcdctl put b x; etcdctl put c x; labkit submit --force", &["2 steps"]);
    laptop.check("labkit restore previous", &["Restored"]);
    laptop.check("labkit submit --force", &["1 step"]);
}

#[test]
fn a_full_reset_keeps_the_tries_of_a_typed_question() {
    let mut laptop = Laptop::new(&LAB.replace("tries: 2", "tries: 2, form: {type: text, shape: word}"));
    laptop.check("labkit next; labkit answer color blue; labkit reset", &["1 try left"]);
    laptop.check("labkit next; labkit answer color green; labkit reset", &["No tries are left"]);
    laptop.check("labkit next; labkit answer color red", &["takes no more answers"]);
}
