//! `yq`: the same output as the original, or a gap.

use labkit_gaps::Gaps;
use labkit_text::Language;

use super::*;

/// An input, and what yq 4.53 prints for it. Each line with `$` has the arguments of a call.
const RECORDED: &str = include_str!("yq.txt");

struct Outcome {
    code: i32,
    printed: String,
    /// The content of `/f.yaml`, which had the input.
    file: String,
    gaps: String,
}

fn run_yq(arguments: &[&str], input: &str) -> Outcome {
    let command = words(&[&["yq"], arguments].concat());
    let input = input.to_owned();
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let context = process_context(&world);
        context.files.seed("/f.yaml", input.as_bytes(), context.now());
        let (output, captured) = Sink::captured();
        let io = Io { stdin: Stdin::from_bytes(input.as_bytes()), stdout: output.clone(), stderr: output };
        let gaps = Gaps::silent();
        let code = gaps.collect(crate::yq().run(&Call::new(&command, io, &context))).await.unwrap();
        let printed = String::from_utf8_lossy(&captured.lock()).into_owned();
        let file = String::from_utf8(context.files.read("/f.yaml").unwrap()).unwrap();
        Outcome { code, printed, file, gaps: gaps.met().iter().map(|gap| gap.line(Language::En)).collect() }
    })
}

#[test]
fn yq_prints_what_the_original_prints() {
    let mut parts = RECORDED.split("$ ");
    let input = parts.next().unwrap();
    let mut differences = Vec::new();
    for call in parts {
        let (line, expected) = call.split_once('\n').unwrap();
        let arguments: Vec<String> = serde_json::from_str(line).unwrap();
        let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
        let outcome = run_yq(&arguments, input);
        if outcome.code != 0 || outcome.printed != expected || !outcome.gaps.is_empty() {
            differences.push(format!("{line}\n{}{}", outcome.printed, outcome.gaps));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn patterns_have_the_syntax_of_go() {
    for (call, printed) in [
        (r#"test("^[\\w-.]+$")"#, "- true\n- false\n- false\n"),
        (r#"test("^\w-\w\.\d$")"#, "- true\n- false\n- false\n"),
        (r#"test("^{{"; "g")"#, "- false\n- false\n- true\n"),
        (r#"test("(?i)É")"#, "- false\n- true\n- false\n"),
    ] {
        let outcome = run_yq(&[&format!("map({call})")], "- a-b.1\n- é\n- '{{ a }}'\n");
        assert_eq!(outcome.printed, printed, "{call}");
    }
}

#[test]
fn an_edit_in_place_reports_the_comments_and_the_layout_that_it_loses() {
    let edit = ["-i", ".a.b = 2", "/f.yaml"];
    let plain = run_yq(&edit, "a:\n  b: 1\nc: '#1'\n");
    assert_eq!([plain.file, plain.printed, plain.gaps], ["a:\n  b: 2\nc: '#1'\n", "", ""]);
    assert!(run_yq(&edit, "a:\n  b: 1 # why\n").gaps.contains("drops the comments"));
    assert!(run_yq(&edit, "a: {b: 1}\n").gaps.contains("keeps brackets and braces"));
    assert_eq!(run_yq(&["-P"], "{\"a\": [1]}").gaps, "");
}

#[test]
fn a_failed_edit_leaves_the_file_unchanged() {
    for (expression, input, message) in [
        (".a |", "a: 1\n", "Error: cannot parse the expression"),
        (".a = 2", "a: [\n", "Error: bad file '/f.yaml'"),
        (".a.b = 2", "a:\n- 1\n", "Error: cannot index"),
        (".b[99999999] = 2", "a: 1\n", "exceeds 20000 iterations"),
        (r#".a | test("b(")"#, "a: b\n", "error parsing regexp: missing closing ): `b(`"),
        (r#".a | test("B"; "i")"#, "a: b\n", "Error: 'i' is not a valid option for match"),
        (r#".a | test("b"; "x")"#, "a: b\n", "unrecognised match params 'x'"),
        (".a | line", "a: 1\n", "the operator `line` in yq is not simulated"),
        (".a | .b, .c", "a: 1\n", "without parentheses in yq is not simulated"),
        (".a = 2", "a: &x 1\nb: *x\n", "anchors or tags in yq is not simulated"),
    ] {
        let outcome = run_yq(&["-i", expression, "/f.yaml"], input);
        assert!(outcome.printed.contains(message), "{expression}: {}", outcome.printed);
        assert_eq!((outcome.code, outcome.file.as_str()), (1, input));
    }
    assert_eq!(run_yq(&["-e", ".b"], "a: 1\n").code, 1);
}
