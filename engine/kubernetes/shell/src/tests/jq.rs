//! `jq`: its options, the functions that labkit defines, and its limits.

use super::*;

const PODS: &str = r#"{"items": [{"name": "web-1", "key": "aGk="}, {"name": "DB", "ready": false}]}"#;

#[track_caller]
fn check_jq(arguments: &[&str], input: &str, code: i32, printed: &str) {
    let (command, input) = (words(&[&["jq"], arguments].concat()), input.to_owned());
    let found = labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let (output, captured) = Sink::captured();
        let io = Io { stdin: Stdin::from_bytes(input.as_bytes()), stdout: output.clone(), stderr: output };
        let code = crate::jq().run(&Call::new(&command, io, &process_context(&world))).await;
        let text = String::from_utf8_lossy(&captured.lock()).into_owned();
        (code, text)
    });
    assert_eq!(found, (Ok(code), printed.to_owned()), "{arguments:?}");
}

#[test]
fn jq_filters_documents() {
    check_jq(&[], "{\"b\":[1]}\n", 0, "{\n  \"b\": [\n    1\n  ]\n}\n");
    check_jq(&["-r", ".items[0].key | @base64d"], PODS, 0, "hi\n");
    check_jq(&["-c", "[.items[].name | select(test(\"db\"; \"i\"))]"], PODS, 0, "[\"DB\"]\n");
    check_jq(&["--arg", "to", "x", ".items[0].name | sub(\"[0-9]\"; $to)"], PODS, 0, "\"web-x\"\n");
    check_jq(&["-e", ".items[1].ready"], PODS, 1, "false\n");
    check_jq(&["-sc", "."], "1\n2\n", 0, "[1,2]\n");
    check_jq(&["-r", "@csv, @tsv"], r#"["a\"\tb", 1, null]"#, 0, "\"a\"\"\tb\",1,\na\"\\tb\t1\t\n");
}

#[test]
fn jq_refuses_what_it_cannot_finish() {
    check_jq(&[".a |"], "{}", 3, "jq: error: syntax error in .a |\n");
    check_jq(&["now"], "{}", 3, "jq: error: now is not defined\n");
    check_jq(&["def f: f; f"], "{}", 3, "jq: error: labkit: `def` is not simulated\n");
    check_jq(&["."], "NAME\n", 2, "jq: error: the input is not JSON: expected value at line 1 column 1\n");
    let endless = "jq: error: the filter exceeds 20000 iterations or 64 MiB of output\n";
    check_jq(&["-n", "try last(repeat(1))"], "", 5, endless);
}
