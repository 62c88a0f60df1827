//! Tests `labkit shell` on a computer without kubectl and etcdctl: commands, and bash, zsh and fish in a terminal.

use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixListener;

use labkit_test_host::{find_program, has};

use crate::home::{CommandOutput, Home, wait_for};
use crate::running_lab::tmux;

const TASKS: &str = "\
tasks:
  - id: first
    checks: [{id: a, title: {en: A}, points: 1, answer: {id: a, equals: '1'}}]
  - id: second
    checks: [{id: b, title: {en: B}, points: 1, answer: {id: b, equals: '2'}}]
";

/// Returns a home folder with the labs `one`, which has an API server, and `two`, which has only etcd.
fn home_with_labs() -> Home {
    let home = Home::new();
    home.write_lab("one", &format!("cluster: {{etcd: {{members: 1}}, apiServer: {{}}}}\n{TASKS}"));
    home.write_lab("two", &format!("cluster: {{etcd: {{members: 1}}}}\n{TASKS}"));
    home.path_with_only(&["sh", "cat", "grep", "mkdir", "sed", "uname"]);
    home
}

fn shell(home: &Home, words: &[&str]) -> CommandOutput {
    let mut command = home.command(&[&["shell"], words].concat());
    command.env("PATH", home.path().join("bin")).env("KUBECONFIG", home.path().join("another-cluster"));
    CommandOutput::of(command.output().unwrap())
}

#[test]
fn a_command_runs_in_the_lab_with_the_built_in_clients() {
    let home = home_with_labs();
    shell(&home, &["-c", "true"]).exits_with(2).err_has(&["no lab is running"]);
    let started = shell(&home, &["./one", "--", "kubectl", "config", "current-context"]).exits_with(0);
    assert!(started.out.ends_with("one\n") && started.out.lines().count() == 1, "{started:?}");
    assert!(started.err.contains("Started one"), "{started:?}");
    let joined = shell(&home, &["-c", "labkit task | grep Task; exit 7"]).exits_with(7);
    assert_eq!((joined.out.as_str(), joined.err.as_str()), ("Task 1 of 2: first\n", ""));
    shell(&home, &["--", "absent"]).exits_with(127).err_has(&["cannot run absent"]);

    let own = home.write("bin/kubectl", "#!/bin/sh\necho installed\n");
    std::fs::set_permissions(own, std::fs::Permissions::from_mode(0o755)).unwrap();
    assert_eq!(shell(&home, &["--", "kubectl"]).out, "installed\n");

    // Without an API server, kubectl must not reach the cluster that the terminal had before.
    let kubeconfig = shell(&home, &["./two", "-c", "echo $KUBECONFIG"]).exits_with(0).out;
    assert!(kubeconfig.ends_with("/two/kubeconfig\n"), "{kubeconfig}");
    shell(&home, &["-c", "true"]).exits_with(2).err_has(&["several labs"]);
    shell(&home, &["two", "-c", "labkit kubectl get pods"])
        .exits_with(1)
        .err_has(&["the lab two has no API server"]);
}

#[test]
fn only_a_lab_without_an_api_server_points_to_etcdctl() {
    let home = home_with_labs();
    let one = home.run(&["start", "./one"]).exits_with(0);
    assert!(!one.out.contains("no API server"), "{one:?}");
    home.run(&["start", "./two"]).exits_with(0).out_has(&["This lab has no API server."]);
}

#[test]
fn ssh_reaches_the_nodes_of_the_lab_and_leaves_other_hosts_to_the_installed_program() {
    let home = home_with_labs();
    home.write_lab("three", &format!("cluster: {{preset: basic}}\n{TASKS}"));
    shell(&home, &["./three", "-c", "ssh elsewhere"])
        .exits_with(255)
        .err_has(&["not a node of a running lab"]);
    let installed = home.write("bin/ssh", "#!/bin/sh\necho installed \"$@\"\n");
    std::fs::set_permissions(installed, std::fs::Permissions::from_mode(0o755)).unwrap();
    let output = shell(&home, &["-c", "ssh -q root@worker1 hostname; ssh -p 22 elsewhere ls"]).exits_with(0);
    assert_eq!(output.out, "worker1\ninstalled -p 22 elsewhere ls\n");
}

#[test]
fn a_shell_can_have_another_language_than_its_lab() {
    let home = home_with_labs();
    shell(&home, &["./two", "--lang", "ko", "-c", "labkit task 9"]).exits_with(2).err_has(&["과제 `9`"]);
    shell(&home, &["two", "--lang", "en", "-c", "labkit task 9"]).exits_with(2).err_has(&["no task `9`"]);
}

#[test]
fn the_students_credentials_work_when_the_lab_continues() {
    let home = home_with_labs();
    let add_user = "for part in certificate key; do
          kubectl config set users.jane.client-$part-data $(kubectl config view --raw -o jsonpath={..client-$part-data})
        done
        kubectl config set-context --current --user=jane --namespace=kube-public; labkit answer a 1";
    shell(&home, &["./one", "--", "sh", "-ec", add_user]).exits_with(0);
    let user = ["./one", "-c", "kubectl get configmaps && kubectl config view --minify"];
    for restart in [&["stop"][..], &["reset", "--task"]] {
        home.run(restart).exits_with(0);
        shell(&home, &user).exits_with(0).out_has(&["user: jane", "namespace: kube-public"]);
    }
    home.run(&["reset"]).exits_with(0);
    assert!(!shell(&home, &user).exits_with(0).out.contains("jane"));
}

#[test]
fn a_stopped_lab_continues_unless_it_is_started_fresh() {
    let home = home_with_labs();
    shell(&home, &["./two", "--student", "a", "-c", "labkit answer a 1"]).exits_with(0);
    shell(&home, &["./two", "--student", "a", "-c", "true"]).exits_with(0);
    shell(&home, &["two", "--student", "b"]).exits_with(1).err_has(&["not for the student b"]);
    shell(&home, &["two", "--fresh"]).exits_with(1).err_has(&["labkit reset"]);
    for (flags, task) in [(&[][..], "Task 2 of 2"), (&["--fresh"], "Task 1 of 2")] {
        home.run(&["stop"]).exits_with(0);
        let shown = shell(&home, &[&["./two", "-c", "labkit task"], flags].concat()).exits_with(0);
        assert!(shown.out.contains(task), "{shown:?}");
    }
}

#[test]
fn without_a_name_the_next_lab_of_the_course_starts_but_not_an_exam() {
    let home = Home::new();
    home.run(&["new", "course", "notes"]).exits_with(0);
    home.run(&["pack", "--exam", "--course", "notes", "--out", "exam"]).exits_with(0);
    shell(&home, &["--course", "exam"]).exits_with(2).err_has(&["time limit"]);
    // The shell ends at once, because it has no input.
    shell(&home, &["--course", "notes"]).exits_with(0).out_has(&["kubectl", "two-replicas is still running"]);
}

/// A terminal in tmux, which ends when this is dropped.
struct Terminal<'a>(&'a Home);

impl Terminal<'_> {
    fn shown(&self) -> String {
        tmux(self.0, &["capture-pane", "-p", "-J", "-t", "0"])
    }

    /// Types keys, and waits until the last line on the screen is the expected one.
    #[track_caller]
    fn type_in(&self, keys: &str, last_line: &str) {
        let before = self.shown();
        tmux(self.0, &["send-keys", "-t", "0", "-l", keys]);
        wait_for(&format!("{keys:?} leads to {last_line:?}"), || {
            let shown = self.shown();
            // The old prompt must not pass for the new one.
            let has_changed = keys.is_empty() || shown.trim_end() != before.trim_end();
            // Keys that arrive while a prompt is being prepared are echoed before it.
            has_changed && shown.trim_end().ends_with(last_line)
        });
    }
}

impl Drop for Terminal<'_> {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.shown());
        }
        tmux(self.0, &["kill-server"]);
    }
}

#[test]
fn a_slow_reply_shows_a_spinner_until_the_command_ends() {
    if !has("tmux") {
        return;
    }
    let home = home_with_labs();
    home.run(&["start", "./two"]).exits_with(0);
    // A socket that never replies makes the wait independent of the machine's speed.
    let [socket, aside] = ["two/control.sock", "two/aside"].map(|name| home.state().join(name));
    std::fs::rename(&socket, &aside).unwrap();
    let silent = UnixListener::bind(&socket).unwrap();
    let line = format!("cd; {} submit; echo ENDED; read line", env!("CARGO_BIN_EXE_labkit"));
    let terminal = Terminal(&home);
    tmux(&home, &["new-session", "-d", &line]);
    let is_spinning = || terminal.shown().contains("Replaying your actions");
    wait_for("the spinner appears", is_spinning);
    std::fs::rename(&aside, &socket).unwrap();
    drop(silent);
    terminal.type_in("", "ENDED");
    assert!(!is_spinning());
}

/// `start_up` is the student's own file. It sets the prompt `own>`, and points kubectl at another cluster.
#[track_caller]
fn check_shell(name: &str, start_up_file: &str, start_up: &str) {
    if !has("tmux") || !has(name) {
        return;
    }
    let home = home_with_labs();
    home.write(start_up_file, start_up);
    home.write("tmp/.keep", "");
    let (labkit, shell) = (env!("CARGO_BIN_EXE_labkit"), find_program(name).unwrap().display().to_string());
    let line =
        format!("cd; PATH=~/bin TMPDIR=~/tmp SHELL={shell} {labkit} shell ./one; echo LEFT $?; read line");
    let terminal = Terminal(&home);
    tmux(&home, &["new-session", "-d", "-x", "120", "-y", "100", &line]);
    terminal.type_in("", "(one) own>");
    terminal.type_in("kubectl config current-context > context\r", "(one) own>");
    let context = || std::fs::read_to_string(home.path().join("context")).unwrap_or_default();
    wait_for("kubectl uses the lab", || context().ends_with("one\n"));

    // With JSON output, the command itself announces nothing.
    terminal.type_in("labkit answer a 1 --json\r", "(one) own>");
    wait_for("a prompt announces the end of the task", || {
        terminal.type_in("\r", "(one) own>");
        terminal.shown().contains("Task 1 of 2 is done")
    });

    terminal.type_in("labkit shel\tkill-the-l\t", "(one) own> labkit shell kill-the-leader");
    terminal.type_in("\u{15}kubectl versi\t", "(one) own> kubectl version");

    terminal.type_in("\u{15}labkit start ./two; echo \"now in $LABKIT_LAB\"\r", "(two) own>");
    assert!(terminal.shown().contains("now in two") && terminal.shown().contains("one is also running"));
    terminal.type_in("labkit stop\r", "(two, stopped) own>");
    terminal.type_in("labkit shell\r", "(one) own>");
    // A script does not switch the shell that it was started from.
    terminal.type_in("sh -c 'labkit start ./two'; labkit stop\r", "(one, stopped) own>");
    let installed = home.write("bin/kubectl", "#!/bin/sh\necho installed $LABKIT_LANG\n");
    std::fs::set_permissions(installed, std::fs::Permissions::from_mode(0o755)).unwrap();
    terminal.type_in("kubectl get pods; labkit resume\r", "(one) own>");
    assert!(terminal.shown().contains("the lab one is stopped"));
    terminal.type_in("labkit --lang ko shell two; kubectl\r", "(two) own>");
    assert!(terminal.shown().contains("installed ko"));

    // One `exit` is enough, because no shell was nested.
    terminal.type_in("exit 3\r", "LEFT 3");
    assert!(terminal.shown().contains("two is still running"));
    let left = std::fs::read_dir(home.path().join("tmp")).unwrap().map(|entry| entry.unwrap().file_name());
    assert_eq!(left.filter(|name| name.to_string_lossy().starts_with("labkit")).count(), 0);
}

#[test]
fn bash_follows_the_student_from_lab_to_lab() {
    check_shell("bash", ".bashrc", "PROMPT_COMMAND='PS1=\"own> \";'\nexport KUBECONFIG=~/another-cluster\n");
}

#[test]
fn zsh_follows_the_student_from_lab_to_lab() {
    check_shell("zsh", ".zshrc", "PROMPT='own> '\nexport KUBECONFIG=~/another-cluster\n");
}

#[test]
fn fish_follows_the_student_from_lab_to_lab() {
    let start_up = "function fish_prompt; echo 'own> '; end\nset -gx KUBECONFIG ~/another-cluster\n\
        set -g fish_autosuggestion_enabled 0\n";
    check_shell("fish", ".config/fish/config.fish", start_up);
}

#[test]
fn next_leads_a_person_to_the_next_lab_and_asks_a_script_nothing() {
    if !has("tmux") || !has("bash") {
        return;
    }
    let home = home_with_labs();
    let sessions = "[{id: a, title: A, labs: [two, one]}]";
    home.write(
        "course.yaml",
        format!("{{apiVersion: labkit.dev/v1, kind: Course, title: Two, sessions: {sessions}}}"),
    );
    home.write(".bashrc", "PS1='own> '\n");
    let shell = find_program("bash").unwrap().display().to_string();
    let line = format!("cd; PATH=~/bin SHELL={shell} {} shell two", env!("CARGO_BIN_EXE_labkit"));
    let terminal = Terminal(&home);
    tmux(&home, &["new-session", "-d", "-x", "120", "-y", "100", &line]);
    terminal.type_in("", "(two) own>");
    terminal.type_in("labkit answer a 1; labkit next; labkit answer b 2; labkit next\r", "(one) own>");
    assert!(terminal.shown().contains("Your work in two is saved: 2/2 points"));
    terminal
        .type_in("labkit next\r", "Task 1 is not finished, and has 0 of 1 points. Leave it anyway? [y/N]");
    terminal.type_in("\r", "(one) own>");
    terminal.type_in("sh -c 'labkit next; :'; PS1='end> '\r", "(one) end>");
    assert!(terminal.shown().contains("Task 1 ended with 0 of 1 points"));
}
