//! No tool ignores an argument: it obeys it, or it refuses it by name.

use super::*;
use crate::commands::COMMANDS;

/// The real programs of these names take any word as data, or ignore it by definition.
const ANY_WORDS: &[&str] = &["[", "[[", "echo", "expr", "false", "printf", "test", "true", "yes"];

/// Arguments with which a tool succeeds, unless the file `f` is enough.
fn valid_arguments(tool: &str) -> &'static str {
    match tool {
        "ash" | "sh" => "-c 'echo $0'",
        "awk" => "1 f",
        "chgrp" | "chown" => "0 f",
        "chmod" => "600 f",
        "column" => "-t f",
        "cp" | "mv" => "f g",
        "curl" => "10.96.0.80",
        "cut" => "-c 1 f",
        "dd" => "if=f",
        "dig" | "nslookup" => "web.default.svc.cluster.local",
        "egrep" | "fgrep" | "grep" => "a f",
        "env" | "xargs" => "echo",
        "getent" => "hosts web",
        "gunzip" | "zcat" => "z.gz",
        "hexdump" => "-C f",
        "ip" => "address show lo",
        "kill" => "$!",
        "ln" => "-s f g",
        "mkdir" => "g",
        "nc" => "-z 10.96.0.80 80",
        "ping" => "-c 1 10.96.0.80",
        "printenv" => "HOME",
        "rmdir" => "d",
        "sed" => "p f",
        "sleep" => "1",
        "sysctl" => "kernel.x",
        "tar" => "tf t",
        "timeout" => "1 echo",
        "wget" => "-O- 10.96.0.80",
        "whereis" | "which" => "sh",
        _ => "f",
    }
}

/// Returns the exit code of a command, and its output followed by the files that exist afterwards.
fn effect(command: &str) -> (i32, String) {
    let setup = "echo nameserver 10.96.0.10 > /etc/resolv.conf; echo search default.svc.cluster.local >> /etc/resolv.conf
        mkdir -p /tmp/d /proc/sys/kernel; echo 1 > /proc/sys/kernel/x; cd /tmp; echo a > f; tar cf t f; gzip < f > z.gz; sleep 9 &";
    let (code, printed, _) =
        result_of(&["sh", "-c", &format!("{setup} {command}; code=$?; ls; exit $code")], "");
    (code.unwrap(), printed)
}

fn tools() -> impl Iterator<Item = (&'static str, Option<usize>)> {
    let tools = COMMANDS.iter().filter(|command| command.is_in_bin && !ANY_WORDS.contains(&command.name));
    tools.map(|command| (command.name, command.usage.and_then(|usage| usage.operands_max())))
}

#[test]
fn each_tool_refuses_an_unknown_option() {
    for (tool, _) in tools() {
        for option in ["--surplus", "-7Y"] {
            let (code, printed) = effect(&format!("{tool} {option} {}", valid_arguments(tool)));
            let is_named = printed.contains(["surplus", "7"][usize::from(option == "-7Y")])
                || printed.contains("illegal option -");
            assert!(code != 0 && is_named, "{tool} {option}: {code} {printed}");
        }
    }
}

#[test]
fn each_tool_uses_or_refuses_a_surplus_operand() {
    for (tool, operands_max) in tools() {
        if let Some(max) = operands_max {
            let (code, printed) = effect(&format!("{tool} {} surplus", "f ".repeat(max)));
            assert!(code != 0 && printed.contains("Usage: "), "{tool}: {printed}");
            continue;
        }
        // `watch` never ends.
        let command = if tool == "watch" {
            "timeout 1 watch echo".to_owned()
        } else {
            format!("{tool} {}", valid_arguments(tool))
        };
        let without = effect(&command);
        assert!(without.0 == 0 || tool == "watch", "add valid arguments for {tool}: {}", without.1);
        assert_ne!(without, effect(&format!("{command} surplus")), "{tool} ignores an operand");
    }
}

#[test]
fn operands_that_have_no_use_are_refused() {
    check("cd /tmp x", 1, "cd: extra operand 'x'\n\nUsage: cd [DIRECTORY]\n");
    check("shuf -i 1-2 x", 1, "shuf: extra operand 'x'\n");
    check("tr -d a b", 1, "tr: extra operand 'b'\n");
    check("sysctl -a x", 1, "sysctl: extra operand 'x'\n");
    check("echo a | sed -i p", 1, "sed: no input files\n");
}

#[test]
fn tail_follows_each_file() {
    let script = "cd /tmp; echo 1 > a; echo 2 > b; (sleep 1; echo 3 >> a) & timeout 3 tail -f a b";
    check(script, 143, "==> a <==\n1\n\n==> b <==\n2\n\n==> a <==\n3\n");
}

#[test]
fn column_aligns_a_table() {
    check("printf 'NAME AGE\\n\\n웹서버 1d\\nx\\n' | column -t", 0, "NAME    AGE\n웹서버  1d\nx       \n");
    check("printf 'a,,c\\ndd,e,f\\n' | column -t -s, -o '|'", 0, "a | |c\ndd|e|f\n");
}
