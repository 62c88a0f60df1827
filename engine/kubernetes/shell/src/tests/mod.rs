//! Tests of the shell: the output and exit codes of scripts.

mod arguments;
mod awk;
mod bash;
mod disks;
mod gnu;
mod jq;
mod network;
mod owners;
mod terminal;
mod yq;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_sim::watch;
use labkit_sim::{Pace, World};
use tokio::sync::mpsc;

use super::*;

fn process_context(world: &World) -> ProcessContext {
    let variables = [("HOME", "/root"), ("HOSTNAME", "web"), ("PATH", PATH_DEFAULT), ("NAME", "a b")];
    ProcessContext {
        environment: Arc::new(variables.map(|(name, value)| (name.to_owned(), value.to_owned())).into()),
        sockets: Arc::new(network::FakeNetwork),
        ..ProcessContext::new(&world.component("machine"))
    }
}

fn words(words: &[&str]) -> Vec<String> {
    words.iter().map(|word| (*word).to_owned()).collect()
}

/// Runs a command. Returns its exit code, its output and its duration.
fn result_of(command: &[&str], stdin: &str) -> (Result<i32, String>, String, Duration) {
    result_with(Arc::new(context::Isolated), command, stdin)
}

fn result_with(
    runtime: Arc<dyn Runtime>,
    command: &[&str],
    stdin: &str,
) -> (Result<i32, String>, String, Duration) {
    let (command, stdin) = (words(command), stdin.to_owned());
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let (output, captured) = Sink::captured();
        let io = Io { stdin: Stdin::from_bytes(stdin.as_bytes()), stdout: output.clone(), stderr: output };
        let context = ProcessContext { runtime, ..process_context(&world) };
        let code = context.component.clone().run(run(&command, context, io)).await;
        let captured = captured.lock();
        (code, String::from_utf8_lossy(&captured).into_owned(), world.clock().elapsed())
    })
}

#[track_caller]
fn check(script: &str, code: i32, printed: &str) {
    let (found, text, _) = result_of(&["sh", "-c", script], "from\nstdin\n");
    assert_eq!((found, text.as_str()), (Ok(code), printed), "{script}");
}

#[test]
fn words_are_expanded_and_split() {
    check("echo a  'b  c' \"d $NAME\" $NAME e\\ f", 0, "a b  c d a b a b e f\n");
    check("echo a | less | more", 0, "a\n");
    check("printf -- '--%s' a", 0, "--a");
    check("printf '%s|' $NAME \"$NAME\" '$NAME'", 0, "a|b|a b|$NAME|");
    check("x=1; echo ${x}2 ${y:-none} $((x + 4)) $?", 0, "12 none 5 0\n");
    check("echo $(echo one; echo two) \"$(printf 'a\\nb')\" `hostname`", 0, "one two a\nb web\n");
    check("echo ~ ~/x 'it'\"'\"'s' # a comment", 0, "/root /root/x it's\n");
    check("sh -c 'echo $0 $1 $# \"$@\"' me 'x y' z", 0, "me x y 2 x y z\n");
    check("sh -c 'for x in \"$@\"; do echo \"<$x>\"; done' me 'x y' z", 0, "<x y>\n<z>\n");
}

#[test]
fn mktemp_creates_a_private_file_or_directory() {
    check(
        "stat -c '%a %F' $(mktemp -d); f=$(mktemp); stat -c %a $f; echo ${f%.*}",
        0,
        "700 directory\n600\n/tmp/tmp\n",
    );
    check("cd /tmp; mktemp a.XXXXXX | cut -c1-2; mktemp a", 1, "a.\nmktemp: a: Invalid argument\n");
}

#[test]
fn the_extensions_of_bash_run_or_name_labkit() {
    check(
        "a=(x 'y z'); a+=(\n w\n); printf '<%s>' \"${a[@]}\" $a ${a[1+1]} ${a[-1]} ${#a[@]}",
        0,
        "<x><y z><w><x><w><w><3>",
    );
    check(
        "a=(1); f() { local a=(2 3); echo ${a[*]}; }; f; e=(); echo ${a[@]} \"${e[@]}\" ${#e[@]}",
        0,
        "2 3\n1 0\n",
    );
    check(
        "s=a; s+=b; n=s; echo ${s^^} ${!n}; echo hi >/tmp/f; echo $(< /tmp/f); cat <<< $NAME",
        0,
        "AB ab\nhi\na b\n",
    );
    check("[[ db-12 =~ -([0-9]+)$ ]] && echo ${BASH_REMATCH[1]}", 0, "12\n");
    check("[[ -d $none || $NAME == a* && $NAME != 'a*' ]] &> /dev/null", 0, "");
    check("n=0; while ((n < 2)); do ((n += 1)); done; ((echo $n); echo b)", 0, "2\nb\n");
    check("ls /none &> /dev/null", 1, "");
    check("a=(x); while :; do a+=(\"${a[@]}\"); done", 2, "sh: out of memory\n");
}

#[test]
fn scripts_draw_random_numbers_and_reorder_text() {
    check("[ $RANDOM != $RANDOM ] && [ $((RANDOM % 6)) -lt 6 ] && [ $((RANDOM + RANDOM)) -gt 0 ]", 0, "");
    check(
        "echo drawer | rev; shuf -i 1-3 | sort; shuf -i 7-7 -n 1; shuf -e a; shuf | wc -l",
        0,
        "reward\n1\n2\n3\n7\na\n2\n",
    );
    check("shuf -i 0-99999999999 -n 2 | wc -l; shuf -i 2-1", 1, "2\nshuf: bad range '2-1'\n");
}

#[test]
fn xargs_runs_a_program_with_the_words_of_its_input() {
    check("xargs", 0, "from stdin\n");
    check("echo \"a 'b c' d\" | xargs -n 2 printf '<%s>%s\\n'", 0, "<a>b c\n<d>\n");
    check("xargs -I {} echo '{}: {}'", 0, "from: from\nstdin: stdin\n");
    check("true | xargs -r echo never; true | xargs echo once", 0, "once\n");
    check("xargs false", 123, "");
    check("s=$(seq -s a 2000); echo $s | xargs -I a echo $s", 1, "xargs: argument line too long\n");
    check("echo \"'a\" | xargs", 1, "xargs: unmatched single quote\n");
}

#[test]
fn expr_calculates_and_matches() {
    check("i=7; expr $i % 3; expr 2 + 3 \\* 4; expr \\( 2 + 3 \\) \\* 4; expr 10 \\> 9", 0, "1\n14\n20\n1\n");
    check(
        "expr abc : 'a\\(.\\)'; expr abcd : 'a.'; expr length 한글; expr substr abcd 2 2",
        0,
        "b\n2\n2\nbc\n",
    );
    check("expr 1 - 1; echo $?; expr '' \\| x", 0, "0\n1\nx\n");
    check("expr 1 +", 2, "expr: syntax error\n");
    check("expr a + 1", 2, "expr: non-numeric argument\n");
    check("expr 1 / 0", 2, "expr: division by zero\n");
}

#[test]
fn list_operators_depend_on_exit_codes() {
    check("true && echo yes || echo no; false && echo yes || echo no", 0, "yes\nno\n");
    check("false; echo $?; exit 3; echo never", 3, "1\n");
    check("x=$(false); c=$?; echo $c $?; false; x=$(echo $?); echo $x", 0, "1 0\n1\n");
    check("! true || echo not", 0, "not\n");
    check("(cd /tmp; pwd); pwd; { cd /tmp; }; pwd", 0, "/tmp\n/\n/tmp\n");
    check("set -e; false || true; if false; then :; fi; echo on; false; echo never", 1, "on\n");
    check("nope; echo $?", 0, "sh: nope: not found\n127\n");
    check("exit 300", 44, "");
}

#[test]
fn branches_and_loops_run() {
    check("if [ -d /tmp ]; then echo dir; else echo none; fi", 0, "dir\n");
    check("if test 1 -gt 2; then echo a; elif [ x = x ]; then echo b; fi", 0, "b\n");
    check("for i in 1 2 3; do if [ $i = 2 ]; then continue; fi; echo $i; done", 0, "1\n3\n");
    check("i=0; while true; do i=$((i+1)); [ $i -ge 3 ] && break; done; echo $i", 0, "3\n");
    check("while read line; do echo \"<$line>\"; done", 0, "<from>\n<stdin>\n");
}

#[test]
fn streams_are_redirected_and_piped() {
    check("echo one > /tmp/a; echo two >> /tmp/a; cat < /tmp/a; wc -l /tmp/a", 0, "one\ntwo\n2 /tmp/a\n");
    check("cat | tr a-z A-Z | tail -n 1", 0, "STDIN\n");
    check("nope 2> /dev/null; ls /nope 2>&1 | grep -c nope", 0, "1\n");
    check("yes | head -n 2", 0, "y\ny\n");
    check("echo hi > /nope/a", 1, "sh: can't create /nope/a: nonexistent directory\n");
    check("seq 3 | sort -r | head -1; printf 'a,b\\n' | cut -d, -f2", 0, "3\nb\n");
}

#[test]
fn grep_prints_the_lines_around_a_match() {
    check("seq 9 | grep -A1 -e 2 -e 4 -e 8", 0, "2\n3\n4\n5\n--\n8\n9\n");
    check("seq 9 | grep -nB2 -e 2 -e 7", 0, "1-1\n2:2\n--\n5-5\n6-6\n7:7\n");
    check("seq 9 | grep -C1 -m1 '[34]'", 0, "2\n3\n4\n");
    check("seq 9 | grep -A x 1", 2, "grep: invalid number 'x'\n");
}

#[test]
fn files_exist_until_they_are_removed() {
    check(
        "mkdir -p /a/b && touch /a/b/c.txt /a/b/d.log && ls /a/b && ls /a/b/*.txt",
        0,
        "c.txt\nd.log\n/a/b/c.txt\n",
    );
    check(
        "echo x > /tmp/a; cp /tmp/a /tmp/b; mv /tmp/b /tmp/c; ls /tmp; rm /tmp/a /tmp/c; ls /tmp",
        0,
        "a\nc\n",
    );
    check("rm /nope", 1, "rm: can't remove '/nope': No such file or directory\n");
    check(
        "cat /nope; cd /nope",
        2,
        "cat: can't open '/nope': No such file or directory\nsh: cd: can't cd to /nope: No such file or directory\n",
    );
    check("echo 'echo $1' > /tmp/s; chmod +x /tmp/s; /tmp/s hi; sh /tmp/s ho", 0, "hi\nho\n");
    check("echo YWJjAGtleT0x/2xhc3Q= | base64 -d | strings | grep -a .", 0, "key=1\nlast\n");
    check("mkdir /tmp/d; touch /tmp/d/x; find /tmp -type f", 0, "/tmp/d/x\n");
}

#[test]
fn a_created_archive_can_be_extracted() {
    check(
        "mkdir -p /src/sub; echo one > /src/a; echo two > /src/sub/b; tar cf - /src | (mkdir /dst; tar xmf - -C /dst); cat /dst/src/a /dst/src/sub/b",
        0,
        "tar: removing leading '/' from member names\none\ntwo\n",
    );
    check("cd /etc; echo x > y; tar cf /tmp/t y; tar tf /tmp/t", 0, "y\n");
    check(
        "tar cf - /nope > /dev/null",
        1,
        "tar: /nope: No such file or directory\ntar: error exit delayed from previous errors\n",
    );
    check("tar xf - -C /nope", 1, "tar: can't change directory to '/nope': No such file or directory\n");
    check("tar xf -", 1, "tar: invalid tar magic\n");
}

#[test]
fn system_commands_report_the_containers_environment() {
    check("hostname; whoami; id -u; pwd; date", 0, "web\nroot\n0\n/\nThu Jan  1 00:00:00 UTC 2026\n");
    check("id", 0, "uid=0(root) gid=0(root) groups=0(root)\n");
    check("export X=1; Y=2; env | grep -c '^[XY]='; env | grep X=; Z=3 env | grep Z=", 0, "1\nX=1\nZ=3\n");
}

#[test]
fn a_missing_program_fails_with_the_runtimes_error() {
    let start = "OCI runtime exec failed: exec failed: unable to start container process: ";
    let refused = |command: &[&str]| result_of(command, "").0.unwrap_err();
    assert_eq!(
        refused(&["foo"]),
        format!("{start}exec: \"foo\": executable file not found in $PATH: unknown")
    );
    assert_eq!(
        refused(&["/foo"]),
        format!("{start}exec: \"/foo\": stat /foo: no such file or directory: unknown")
    );
    assert_eq!(refused(&["/tmp"]), format!("{start}exec: \"/tmp\": permission denied: unknown"));
    assert_eq!(refused(&[]), format!("{start}args must not be empty: unknown"));
    assert_eq!(refused(&[""]), format!("{start}exec: \"\": executable file not found in $PATH: unknown"));
}

#[test]
fn invalid_scripts_are_rejected() {
    for script in [
        "if true",
        "echo 'x",
        "for",
        ")",
        "a | | b",
        "cat << E",
        "${",
        "while; do",
        "echo $(",
        "fi",
        "case a in b) echo",
        "f() ",
        "& true",
        "${x!}",
    ] {
        let (code, printed, _) = result_of(&["sh", "-c", script], "");
        assert_eq!(code, Ok(2), "{script}: {printed}");
        assert!(printed.starts_with("sh: syntax error: "), "{script}: {printed}");
    }
    let deep = "(".repeat(5000);
    assert_eq!(result_of(&["sh", "-c", &deep], "").0, Ok(2));
}

#[test]
fn dd_fills_and_copies_files() {
    check(
        "dd if=/dev/zero of=/tmp/a bs=1M count=2; wc -c < /tmp/a",
        0,
        "2+0 records in\n2+0 records out\n2097152\n",
    );
    check("echo hello | dd bs=2 count=2 status=none", 0, "hell");
    check("head -c 32 /dev/urandom | base64 | wc -c; head -c 5000 </dev/zero | wc -c", 0, "45\n5000\n");
    check("tr -dc a-z </dev/urandom | head -c 9 | grep -c '^[a-z]\\{9\\}$'", 0, "1\n");
    check("dd if=/dev/urandom bs=1k count=3 status=none | wc -c", 0, "3072\n");
    check(
        "dd if=/dev/zero of=/tmp/a status=none",
        1,
        "dd: error writing '/tmp/a': No space left on device\nlabkit: a simulated file system or volume holds at most 64 MiB\n",
    );
    check("dd bs=0", 1, "dd: invalid number '0'\n");
    check("dd seek=1", 1, "dd: unrecognized operand 'seek=1'\n");
}

#[test]
fn no_script_blocks_the_simulation() {
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        for script in [
            "while true; do :; done",
            "yes > /dev/null",
            "dd if=/dev/zero of=/dev/null",
            "while true; do echo x; done | cat > /dev/null",
            "f() { sleep 0; f & f & }; f; while true; do :; done",
            "f() { [ $1 -gt 0 ] && f $(($1 - 1)); [ $1 -gt 0 ] && f $(($1 - 1)); }; f 20",
            "trap 'kill $$' TERM; kill $$; while true; do :; done",
            "while true; do printf x; done | read line",
        ] {
            let io = Io { stdin: Stdin::from_bytes(b""), stdout: Sink::Null, stderr: Sink::Null };
            let command = words(&["sh", "-c", script]);
            let component = world.component("machine");
            let running = component.run(run(&command, process_context(&world), io));
            assert!(tokio::time::timeout(Duration::from_secs(1), running).await.is_err(), "{script}");
        }
    });
    let (code, ..) = result_of(&["sh", "-c", "x=aaaaaaaaaa; while true; do x=$x$x; done"], "");
    assert_eq!(code, Ok(2));
    let (code, _, took) = result_of(&["sleep", "90"], "");
    assert_eq!((code, took), (Ok(0), Duration::from_secs(90)));
}

#[test]
fn functions_have_parameters_and_local_variables() {
    check("greet() { echo \"hi $1 $#\"; }; greet a b; echo $#", 0, "hi a 2\n0\n");
    check("f() { local x=1; x=2; y=3; }; x=0; f; echo $x $y", 0, "0 3\n");
    check("f() { return 4; echo never; }; f; echo $?", 0, "4\n");
    check("fact() { [ $1 -le 1 ] && echo 1 || echo $(($1 * $(fact $(($1 - 1))))); }; fact 5", 0, "120\n");
    check("f() { echo f; }; echo() { command echo own; }; f; unset -f echo; f", 0, "own\nf\n");
    check("f() { f; }; f", 2, "sh: maximum nesting level exceeded\n");
    check("local x", 1, "sh: local: not in a function\n");
    check("X=1 env | grep ^X; f() { echo $X; }; X=2 f; echo \"<$X>\"", 0, "X=1\n2\n<>\n");
}

#[test]
fn case_selects_the_first_pattern_that_matches() {
    let script = "for x in start stop.now 7 other; do case $x in start) echo 1;; stop*|halt) echo 2;; ([0-9]) echo 3 ;; *) echo 4; esac; done";
    check(script, 0, "1\n2\n3\n4\n");
    check("case '*' in \"*\") echo quoted;; esac; case a in b) ;; esac; echo $?", 0, "quoted\n0\n");
}

#[test]
fn here_documents_are_input() {
    check("cat <<EOF\n$NAME $((1 + 1)) \\$x \"q\"\nEOF\necho after", 0, "a b 2 $x \"q\"\nafter\n");
    check("cat <<'EOF' | tr a-z A-Z\n$x\nEOF", 0, "$X\n");
    check("cat > /tmp/f <<-E\n\tone\n\tE\ncat /tmp/f", 0, "one\n");
    check("if true; then cat <<A; cat <<B; fi\n1\nA\n2\nB\necho 3", 0, "1\n2\n3\n");
    check("x=$(cat <<E\nin $(echo sub)\nE\n); echo $x", 0, "in sub\n");
}

#[test]
fn parameters_are_expanded_with_operations() {
    check(
        "f=/a/b.tar.gz; echo ${f##*/} ${f%.*} ${f%%.*} ${f#/} ${#f}",
        0,
        "b.tar.gz /a/b.tar /a/b a/b.tar.gz 11\n",
    );
    check("echo ${x:-$(echo none)} ${x:=set} $x ${x:+other} \"${y-}\"", 0, "none set set other \n");
    check("echo ${x:?is missing}; echo never", 2, "sh: x: is missing\n");
    check("set -u; echo $x", 2, "sh: x: parameter not set\n");
    check("IFS=:; p=a:b; set -- $p; echo $2; echo x:y", 0, "b\nx:y\n");
    check("echo 'a:b c' | { IFS=: read x y; echo \"$y\"; }", 0, "b c\n");
    check("i=1; while [ $((i += 2)) -lt 6 ]; do echo $i; done", 0, "3\n5\n");
    check("set -- a 'b c'; shift; echo \"$1\" $#; set -x; echo $1", 0, "b c 1\n+ echo b c\nb c\n");
}

#[test]
fn jobs_run_in_the_background() {
    check("sleep 5 & sleep 3 & wait; date +%s", 0, "1767225605\n");
    check("(sleep 1; exit 3) & wait $!; echo $?", 0, "3\n");
    check("sleep 100 & kill $!; wait $!; echo $?; date +%S", 0, "143\n00\n");
    check("{ sleep 1; echo late; } & echo first; wait", 0, "first\nlate\n");
    check("true & a=$!; sleep 1; false & wait $a; echo $?; wait $!; echo $?", 0, "0\n1\n");
    check("wait 99; echo $?; kill 99", 1, "127\nkill: can't kill pid 99: No such process\n");
    check("cat & wait; echo end", 0, "end\n");
}

#[test]
fn traps_handle_signals_and_the_end() {
    check("trap 'echo bye' EXIT; echo hi; exit 3", 3, "hi\nbye\n");
    check("trap 'echo stop; exit 5' TERM; (sleep 2; kill $$) & while true; do sleep 1; done", 5, "stop\n");
    check(
        "trap 'echo got' TERM; (sleep 1; kill $$) & sleep 10 & wait $!; echo $?; date +%S",
        0,
        "got\n143\n01\n",
    );
    check("trap '' TERM; kill $$; trap - TERM; trap 'echo x' INT; trap", 0, "trap -- 'echo x' INT\n");
    check("(trap 'echo sub' EXIT); sh -c 'kill $$; echo alive'; echo $?", 0, "sub\n143\n");
    check("timeout 5 sleep 60; echo $?; date +%S", 0, "143\n05\n");
}

#[test]
fn processes_are_listed() {
    let head = "PID   USER     TIME  COMMAND\n";
    let script = "sleep 9 & sleep 1; ps; true";
    let own = format!(
        "{head}    1 root      0:00 sh -c {script}\n    2 root      0:00 sleep 9\n    4 root      0:00 ps\n"
    );
    check(script, 0, &own);
    check("ps", 0, &format!("{head}    1 root      0:00 ps\n"));
}

#[test]
fn symbolic_links_are_followed() {
    check(
        "mkdir /a; echo x > /a/f; ln -s /a /b; cat /b/f; ln -s f /a/g; cat /b/g; readlink /a/g",
        0,
        "x\nx\nf\n",
    );
    check(
        "ln -s loop /tmp/loop; cat /tmp/loop",
        1,
        "cat: can't open '/tmp/loop': Too many levels of symbolic links\n",
    );
    check("ln -s /nope /tmp/l; [ -L /tmp/l ] && [ ! -e /tmp/l ] && rm /tmp/l && ls /tmp", 0, "");
    check(
        "ln -s /bin/busybox /tmp/l; ls -l /tmp | grep -o 'l -> .*'; ln -sfn /etc /tmp/l; readlink /tmp/l",
        0,
        "l -> /bin/busybox\n/etc\n",
    );
    check("mkdir /a; touch /a/f; ln -s /a /b; rm /b; ls /a", 0, "f\n");
}

#[test]
fn options_are_obeyed_or_refused() {
    check("mkdir -p /a/b; touch /a/b/f; ls -R /a", 0, "/a:\nb\n\n/a/b:\nf\n");
    check("printf 'b 2\\na 10\\nc 1\\n' | sort -k2 -n", 0, "c 1\nb 2\na 10\n");
    check("printf 'a\\na\\nb\\n' | uniq -c | grep -E '^ +2 a$'", 0, "      2 a\n");
    check(
        "ls --nonsense",
        1,
        "ls: unrecognized option '--nonsense'\n\nUsage: ls [-1AFLRSadhlnrt] [FILE]...\n",
    );
    check("wc -q", 1, "wc: invalid option -- 'q'\n\nUsage: wc [-clmw] [FILE]...\n");
    check("grep -rl x /tmp /nope", 2, "grep: /nope: No such file or directory\n");
    check("find /tmp -inum 3", 1, "find: unrecognized: -inum\n");
    check("mkdir /a; touch /a/x.log /a/y; find /a -name '*.log' -delete; ls /a; chmod -x /a/y", 0, "y\n");
    check("echo abc | tr -d b | base64; echo YWMK | base64 -d; seq -s, 3", 0, "YWMK\nac\n1,2,3\n");
}

#[test]
fn exec_replaces_the_program_or_the_streams() {
    check("exec 2>&1; exec > /tmp/log; echo in; exec sh -c 'cat /tmp/log > /dev/stderr; echo $$'", 0, "in\n");
    check("exec echo last; echo never", 0, "last\n");
    check(
        "eval 'x=1; echo $x'; command -v ls nope; . /nope",
        2,
        "1\n/bin/ls\nsh: .: can't open '/nope': No such file or directory\n",
    );
}

#[test]
fn diff_prints_the_normal_and_the_unified_format() {
    let check_diff = |command: &str, code, printed| {
        check(&format!("cd /tmp; seq 9 > a; seq 0 9 | sed '/3/d; s/8/x/' > b; {command}"), code, printed);
    };
    check_diff("diff a b", 1, "0a1\n> 0\n3d3\n< 3\n8c8\n< 8\n---\n> x\n");
    let hunks = "--- a\n+++ b\n@@ -1,4 +1,4 @@\n+0\n 1\n 2\n-3\n 4\n@@ -7,3 +7,3 @@\n 7\n-8\n+x\n 9\n";
    check_diff("diff -U1 a b", 1, hunks);
    check_diff("printf 1 | diff - /dev/null", 1, "1d0\n< 1\n\\ No newline at end of file\n");
    check_diff("diff a a; diff -q a b", 1, "Files a and b differ\n");
    check_diff("diff a c", 2, "diff: can't open 'c': No such file or directory\n");
}

#[test]
fn an_alias_replaces_the_name_of_a_command() {
    check("alias echo='echo \"a  b\"'; echo c; unalias echo; echo d", 0, "a  b c\nd\n");
    check(
        "alias a='echo $x | tr' s='command ' e=echo; x=1; a 1 \"'\"; s e 2; \\a",
        127,
        "'\n2\nsh: a: not found\n",
    );
    check("alias a=b b=a; a; alias a", 0, "sh: a: not found\na='b'\n");
}

#[test]
fn date_parses_timestamps() {
    check(
        "date -d 1970-01-02T00:00:01.5Z +%s; date -d 1970-01-02 +%s; date -d @60 +%T",
        0,
        "86401\n86400\n00:01:00\n",
    );
    check("date -d soon", 1, "date: invalid date 'soon'\n");
}

#[test]
fn endless_recursion_ends() {
    for script in [
        "f() { f; }; f",
        "f() { x=$(f); }; f",
        "f() { f | f; }; f",
        "f() { while f; do :; done; }; f",
        "f() { eval f; }; f",
        "echo 'sh /tmp/s' > /tmp/s; sh /tmp/s",
        "echo 'env sh -c \". /tmp/s\"' > /tmp/s; sh /tmp/s",
    ] {
        let (code, printed, _) = result_of(&["sh", "-c", script], "");
        assert_eq!(code, Ok(2), "{script}");
        assert!(printed.contains("can't fork") || printed.contains("nesting"), "{script}");
    }
}
