//! `labkit node`: the user's editor, and line editing in a real terminal.

use labkit_test_host::has;

use crate::home::{CommandOutput, Home, wait_for};
use crate::live::start;
use crate::playground::Playground;
use crate::running_lab::tmux;

/// Starts a lab whose task is to write `on` into a file of a node.
fn start_lab() -> Home {
    let home = Home::new();
    let check = "{id: switched, title: {en: switched}, points: 1, exec: {in: {node: worker1}, command: grep -x on /root/switch}}";
    let cluster = "{etcd: {members: 1}, apiServer: {}, nodes: {count: 1}}";
    let tasks = format!("tasks:\n  - id: switch\n    checks: [{check}]\n");
    home.write_lab("switch", &format!("cluster: {cluster}\n{tasks}"));
    start(&home, "./switch");
    home
}

#[test]
fn an_editor_changes_a_file_and_a_failure_loses_nothing() {
    let home = start_lab();
    let node = |editor: &str, script: &str| {
        let mut command = home.command(&["node", "worker1", "--", script]);
        CommandOutput::of(command.env("EDITOR", editor).env("TMPDIR", home.path()).output().unwrap())
    };
    let kept = |ran: &CommandOutput| {
        let path = ran.err.lines().find_map(|line| line.split_once("on your computer: ")).expect(&ran.err).1;
        std::fs::read_to_string(path).unwrap()
    };
    node("", "vi switch").exits_with(1).err_has(&["an editor needs a terminal"]);
    node("true", "vi /nope/switch").exits_with(1).err_has(&["No such file or directory"]);
    assert_eq!(node("true", "nano switch && ls").exits_with(0).out, "", "nothing was saved");
    assert_eq!(kept(&node("f() { echo lost > \"$1\"; false; }; f", "vi switch").exits_with(1)), "lost\n");
    node("echo other >", "sudo vim switch").exits_with(0);
    let change = format!("{} node worker1 -- 'echo on > switch'", env!("CARGO_BIN_EXE_labkit"));
    let conflict = node(&format!("{change}; echo mine >"), "vi switch").exits_with(1);
    assert!(kept(&conflict) == "mine\n" && conflict.err.contains("the file has changed"), "{conflict:?}");
    wait_for("the check passes", || home.json(&["check"])["points"] == 1);
    assert_eq!(home.json(&["submit"])["points"], 1, "grading does not save the rejected edit either");
}

#[test]
fn a_terminal_edits_lines_and_opens_the_editor() {
    if !has("tmux") {
        return;
    }
    let home = start_lab();
    let editor = home.write("editor", "printf 'text? '; read -r text; echo \"$text\" > \"$1\"");
    let line = format!("EDITOR='sh {}' {} node worker1", editor.display(), env!("CARGO_BIN_EXE_labkit"));
    tmux(&home, &["new-session", "-d", "-x", "30", "-y", "20", &line]);
    let press = |keys: &[&str], end: &str| {
        tmux(&home, &[&["send-keys", "-t", "0"], keys].concat());
        wait_for(end, || tmux(&home, &["capture-pane", "-p", "-t", "0"]).trim_end().ends_with(end));
    };
    press(&[""], "root@worker1:~#");
    press(&["cho 가나다라마바 > switch", "Home", "e"], "root@worker1:~# echo 가나다라\n마바 > switch");
    press(&["Enter", "nan", "Tab", "sw", "Tab", "Enter"], "text?");
    press(&["on", "Enter"], "text? on\nroot@worker1:~#");
    press(&["Up", "C-a", "M-d", "cat", "Enter"], "cat switch\non\nroot@worker1:~#");
    tmux(&home, &["kill-server"]);
    wait_for("the check passes", || home.json(&["check"])["points"] == 1);
    assert_eq!(home.json(&["submit"])["points"], 1);
}

#[test]
fn the_workstation_reaches_the_lab_and_keeps_its_files_after_a_reset() {
    let home = start_lab();
    let run = |script: &str| home.run_with("EDITOR", "echo on >", &["node", "workstation", "--", script]);
    assert_eq!(run("kubectl get nodes -o json | jq -r .items[].metadata.name | tee nodes").out, "worker1\n");
    run("curl --cacert nodes https://localhost:6443").exits_with(60).err_has(&["SSL certificate problem"]);
    run("labkit up").exits_with(2).err_has(&["not available on the workstation"]);
    run("labkit pause; for i in 1 2 3; do true; done; labkit resume").exits_with(0);
    run("labkit node worker1 -- vi switch; until labkit check; do sleep 0.2; done").exits_with(0);
    assert_eq!(home.json(&["submit"])["points"], 1);
    home.run(&["reset"]).exits_with(0);
    assert_eq!(run("cat nodes; echo draft > notes").out, "worker1\n");
    home.run(&["stop"]).exits_with(0);
    home.run(&["start", "./switch", "--continue"]).exits_with(0);
    assert_eq!(run("cat notes").out, "draft\n");
}

#[test]
fn a_gap_reaches_kubectl_also_after_the_api_server_has_restarted() {
    let home = Home::new();
    let cluster = Playground::start(&home, &["--control-plane", "--nodes", "1"]);
    let environment = cluster.ready["env"].as_object().unwrap();
    let run = |line: &str| {
        let mut command = home.command(&Vec::from_iter(line.split(' ')));
        command.envs(environment.iter().map(|(name, value)| (name, value.as_str().unwrap())));
        CommandOutput::of(command.output().unwrap())
    };
    run("kubectl run web --image=nginx").exits_with(0);
    run("node master -- sed -i s/--v=2/--v=1/ /etc/kubernetes/manifests/kube-apiserver.yaml").exits_with(0);
    run("clock +60s").exits_with(0);
    run("kubectl exec web -- cat /proc/mounts").err_has(&["labkit: /proc/mounts is not simulated"]);
}
