//! A shell on a terminal: its prompt, line editing, and the input that it reports.

use parking_lot::Mutex;

use super::*;

/// A shell on a terminal, the text on its screen, and the input that it has reported.
struct Screen {
    client: StdinClient,
    output: mpsc::Receiver<Bytes>,
    shell: tokio::task::JoinHandle<Result<i32, String>>,
    shown: String,
    reported: Arc<Mutex<String>>,
}

/// A machine with the program `fruit`, which completes its arguments.
struct Orchard;

impl Runtime for Orchard {
    fn installed(&self) -> Vec<(&'static str, Arc<dyn Program>)> {
        vec![("fruit", Arc::new(Orchard)), ("kubectl", Arc::new(Orchard))]
    }
}

impl Program for Orchard {
    fn run<'a>(&'a self, _: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async { Ok(0) })
    }

    fn complete<'a>(&'a self, arguments: &'a [String], _: &'a ProcessContext) -> BoxFuture<'a, Vec<String>> {
        Box::pin(async { words(if arguments.len() == 1 { &["apple", "apricot"] } else { &["--ripe="] }) })
    }
}

impl Screen {
    fn open(world: &World) -> Screen {
        let ((printed, output), (interrupt, interrupts)) = (mpsc::channel(1000), watch::channel(()));
        let at = ProcessContext {
            is_terminal: true,
            interrupts,
            runtime: Arc::new(Orchard),
            ..process_context(world)
        };
        let send: streams::SessionWriter = Arc::new(move |bytes| {
            let printed = printed.clone();
            Box::pin(async move { printed.send(bytes).await.is_ok() })
        });
        let stdout = Sink::Session { send, is_terminal: true, is_data: false };
        let (writer, stdin) = Stdin::for_clients(Some(History::default()));
        let (typed, reported) = (TypedInput::default(), Arc::new(Mutex::new(String::new())));
        let reports = reported.clone();
        typed.listen(move |keys| reports.lock().push_str(&String::from_utf8_lossy(keys)));
        let client = writer.connect(stdout.clone(), typed, interrupt);
        let io = Io { stdin, stdout: stdout.clone(), stderr: stdout };
        let gaps = labkit_gaps::Gaps::of_session(None, true, labkit_text::Language::En);
        let component = at.component.clone();
        let shell = component.spawn(gaps.collect(async move { run(&words(&["sh"]), at, io).await }));
        Screen { client, output, shell, shown: String::new(), reported }
    }

    /// Types keys, and returns the output of the next second.
    async fn types(&mut self, keys: &str) -> &str {
        self.client.write(Bytes::copy_from_slice(keys.as_bytes())).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        self.shown.clear();
        while let Ok(bytes) = self.output.try_recv() {
            self.shown.push_str(std::str::from_utf8(&bytes).unwrap());
        }
        &self.shown
    }
}

/// Types into a terminal that has a size, and checks the reported input and a part of the last output.
#[track_caller]
fn check_editing(inputs: &[&str], reported: &str, shown: &str) {
    let screen = labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let mut screen = Screen::open(&world);
        screen.types("mkdir -p '/tmp/my 메모' /tmp/music; touch /tmp/music/a.txt /tmp/.hidden\r").await;
        screen.reported.lock().clear();
        screen.client.resize(40, 10);
        screen.types("").await;
        for keys in inputs {
            screen.types(keys).await;
        }
        let reported = screen.reported.lock().clone();
        (reported, screen.shown)
    });
    assert_eq!(screen.0, reported, "{inputs:?}");
    assert!(screen.1.contains(shown), "{inputs:?}: {:?}", screen.1);
}

#[test]
fn a_terminal_without_a_size_passes_whole_lines() {
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let mut screen = Screen::open(&world);
        assert_eq!(screen.types("").await, "/ # ");
        for (keys, shown) in [
            ("cd /tmp\r", "cd /tmp\r\n/tmp # "),
            ("\x1b[A\x7f\x7fecho\thi\r", "[A\x08 \x08\x08 \x08echo\thi\r\nhi\r\n/tmp # "),
            ("if true\rthen echo a\rfi\r", "if true\r\nthen echo a\r\nfi\r\n> > a\r\n/tmp # "),
            ("fi\r", "fi\r\nsh: syntax error: unexpected \"fi\"\r\n/tmp # "),
            ("sleep 1000\r", "sleep 1000\r\n"),
            ("never\x03", "never^C\r\n/tmp # "),
            ("cat\rx\r\x04", "cat\r\nx\r\nx\r\n/tmp # "),
            ("exit 4\r", "exit 4\r\n"),
        ] {
            assert_eq!(screen.types(keys).await, shown);
        }
        assert_eq!(screen.shell.await.unwrap(), Ok(4));
    });
}

#[test]
fn edited_commands_are_reported_as_lines() {
    check_editing(&["cho 한글\x01e\r"], "echo 한글\n", "\r\n한글\r\n");
    check_editing(&["echo a\r", "\x1b[A\x7fb\r"], "echo a\necho b\n", "\r\nb\r\n");
    check_editing(&["echo a\r", "history\r"], "echo a\nhistory\n", "1  echo a\r\n    2  history\r\n");
    check_editing(&["if true\r", "rm\x03"], "if true\n\x03", "rm^C");
    check_editing(&["cat\r", "ab\x7f\r\x04", "\x04"], "cat\na\n\x04\x04", "");
    check_editing(&["a", "\x0c"], "", "\x1b[H\x1b[2J/ # a");
}

#[test]
fn keys_that_are_typed_during_a_command_are_edited_afterwards() {
    check_editing(&["sleep 2.5\r", "cho a\x01e\r", ""], "sleep 2.5\necho a\n", "\r\na\r\n");
    check_editing(&["sleep 9\r", "rm", "\x03", "echo $?\r"], "sleep 9\n\x03echo $?\n", "\r\n130\r\n");
}

#[test]
fn a_shell_survives_many_interrupts() {
    let inputs = [["f() { sleep 9; }; f\r", "\x03"].repeat(40), vec!["echo alive\r"]].concat();
    check_editing(&inputs, &inputs.concat().replace('\r', "\n"), "\r\nalive\r\n");
}

#[test]
fn pasted_text_waits_for_enter() {
    let paste = "\x1b[200~cat <<END\r\na\tb\r\nEND\r\n\x1b[201~";
    check_editing(&[paste], "", "cat <<END\r\na b\r\nEND\r\n");
    check_editing(&[paste, "\r"], "cat <<END\na\tb\nEND\n", "\r\na\tb\r\n");
    check_editing(&["\x1b[200~sleep 9\rrm x\x1b[201~\r", "\x03"], "sleep 9\n\x03", "/ # ");
    check_editing(&["\x1b[200~cat\recho b\x1b[201~\r", "a\r\x04"], "cat\na\n\x04echo b\n", "a\r\nb\r\n");
    check_editing(&[&"a".repeat(300_000), "\r"], "\x03", "sh: the command exceeds 262144 characters");
}

#[test]
fn tab_completes_commands_paths_and_arguments() {
    check_editing(&["true | hexd\t/tmp/mu\t\t\r"], "true | hexdump /tmp/music/a.txt \n", "");
    check_editing(&["cd /tmp/my\t\r"], "cd /tmp/my\\ 메모/\n", "/tmp/my 메모 # ");
    check_editing(&["echo >'/tmp/.\t\r"], "echo >'/tmp/.hidden' \n", "");
    check_editing(&["ls /tmp/\t", "\t"], "", "\r\nmusic/    my 메모/\r\n/ # ls /tmp/m");
    check_editing(&["A=1 fruit a\tp\t\tyes /tm\t\r"], "A=1 fruit apple --ripe=yes /tmp/\n", "");
    check_editing(&["alias f=fruit\r", "f apr\t\r"], "alias f=fruit\nf apricot \n", "");
}

#[test]
fn watch_repeats_a_command_and_crops_its_output() {
    check_editing(
        &["watch -t -n 0.3 seq 20\r", ""],
        "watch -t -n 0.3 seq 20\n",
        "8\r\n9\r\n\x1b[H\x1b[2J1\r\n",
    );
}

#[test]
fn a_backslash_continues_a_line() {
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let mut screen = Screen::open(&world);
        assert!(screen.types("echo a \\\r").await.ends_with("> "));
        assert!(screen.types("  b\r").await.contains("\na b\r\n"));
        assert!(screen.types("echo c\\\\\r").await.contains("\nc\\\r\n"));
        assert!(screen.types("echo d # \\\r").await.contains("\nd\r\n"));
    });
}

/// Starts bash with a `~/.bashrc`, and then does what [`check_editing`] does.
#[track_caller]
fn check_bash(bashrc: &str, inputs: &[&str], reported: &str, shown: &str) {
    let (file, bashrc) = (syntax::single_quoted(BASH_FILE), syntax::single_quoted(bashrc));
    let start = format!("printf %s {file} >/bin/bash; chmod +x /bin/bash; echo {bashrc} >~/.bashrc; bash\n");
    check_editing(&[&[start.as_str()], inputs].concat(), &(start.clone() + reported), shown);
}

#[test]
fn bash_reads_its_bashrc_and_busybox_does_not() {
    let bashrc = "case $- in *i*) ;; *) return;; esac; x=read; complete -o default -F __start_kubectl kc";
    check_bash(bashrc, &["echo $x\r"], "echo $x\n", "\r\nread\r\n");
    check_bash(bashrc, &["kc apr\t\r"], "kc apricot \n", "");
    check_bash(bashrc, &["sh\r", "echo -$x- !!\r"], "sh\necho -$x- !!\n", "\r\n-- !!\r\n");
    check_bash("PS1=a", &[], "", "labkit: PS1 has no effect");
}

#[test]
fn a_broken_bashrc_leaves_the_terminal_usable() {
    check_bash("sleep 99", &["\x03"], "\x03", "~/.bashrc was stopped; it can run for at most 5 seconds");
    check_bash("if", &[], "", "~/.bashrc was skipped: syntax error");
    for bashrc in ["while :; do :; done", "exit", "exec bash", "bash", "cat", ". ~/.bashrc"] {
        check_bash(bashrc, &["", "", "", "", "", "echo {1..2}\r"], "echo {1..2}\n", "\r\n1 2\r\n");
    }
}

#[test]
fn references_to_the_history_are_reported_after_their_expansion() {
    check_bash("", &["echo a b\r", "!! !$\r"], "echo a b\necho a b b\n", "echo a b b\r\na b b\r\n");
    check_bash("", &["rm !none\r"], "\n", "bash: !none: event not found");
    check_bash("set +H", &["echo !!\r"], "echo !!\n", "\r\n!!\r\n");
}

#[test]
fn jobs_survive_ctrl_c_unless_they_are_in_the_foreground() {
    let check = |keys: &[&str], shown| check_bash("", keys, &keys.concat().replace('\r', "\n"), shown);
    check(&["sleep 99 &\r", "wait\r", "\x03", "jobs\r"], "[1]+  Running                 sleep 99 &\r\n");
    check(&["sleep 99 &\r", "fg\r", "\x03", "ps | grep -c '[s]leep'; jobs\r"], "\r\n0\r\n");
    check(&["(sleep 0.5; exit 3) &\r", "\r"], "[1]+  Exit 3                  (sleep 0.5; exit 3)\r\n");
    check(&["kill %2\r"], "kill: %2: no such job");
}

#[test]
fn the_keys_of_the_pager_are_not_reported() {
    check_editing(&["seq 50 | less\r", "G"], "seq 50 | less\n", "50\r\n\x1b[K\x1b[7m(END)");
    check_editing(&["seq 50 | less\r", " q", "echo a\r"], "seq 50 | less\necho a\n", "\r\na\r\n");
    check_editing(&["seq 2 | more\r"], "seq 2 | more\n", "\r\n1\r\n2\r\n");
    let slow = "(echo a; sleep 99) | less";
    check_editing(&[&format!("{slow}\r"), "", "\x03"], &format!("{slow}\n\x03"), "/ # ");
}

#[test]
fn watch_marks_what_has_changed() {
    let command = "watch -dt -n 0.7 'echo >>/f; echo n$(wc -l </f)'";
    check_editing(&[&format!("{command}\r")], &format!("{command}\n"), "n\x1b[7m2\x1b[27m\r\n");
}
