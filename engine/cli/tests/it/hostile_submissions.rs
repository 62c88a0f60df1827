//! Tests `labkit grade` with hostile submissions. Each is named after what it tries. None may read or change the host,
//! get a point, or affect another submission, and every report must name the problem.

use std::ffi::OsString;
use std::fs;
use std::os::unix::ffi::OsStringExt;
use std::os::unix::fs::symlink;
use std::os::unix::net::UnixListener;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::class::{HEAD, folder_contents, full_marks, read_vault, row, vault};
use crate::home::Home;

/// A text that only the instructor's files contain.
const CANARY: &str = "canary-5d1f";
/// A text that only another student's submission contains.
const SECRET: &str = "neighbours-secret-77aa";

/// The expected outcome. No hostile submission gets a point.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Expected {
    /// It is rejected before it runs.
    Refused,
    /// It runs, but has no effect.
    Harmless,
    /// It exceeds the limits of a submission.
    OverLimit,
    /// Either the lab's time limit or the process's CPU limit ends it.
    Bounded,
}

use Expected::{Bounded, Harmless, OverLimit, Refused};

/// A class of hostile submissions.
struct Attacks {
    dir: PathBuf,
    expected: Vec<(String, Expected)>,
}

impl Attacks {
    fn folder(&mut self, name: &str, expected: Expected) -> PathBuf {
        let folder = self.dir.join(name);
        fs::create_dir(&folder).unwrap();
        self.expected.push((name.to_owned(), expected));
        folder
    }

    /// Adds a submission with this content.
    fn bytes(&mut self, name: &str, expected: Expected, bytes: impl AsRef<[u8]>) -> PathBuf {
        let folder = self.folder(name, expected);
        fs::write(folder.join("submission.yaml"), bytes).unwrap();
        folder
    }

    /// Adds a submission for the lab with this body.
    fn submission(&mut self, name: &str, expected: Expected, body: impl AsRef<str>) -> PathBuf {
        self.bytes(name, expected, format!("{HEAD}{}\n", body.as_ref()))
    }

    /// Adds a submission that creates the objects in a file.
    fn manifest(&mut self, name: &str, file: &str) -> PathBuf {
        self.submission(name, Refused, format!("steps: [{{create: {{file: {file}}}}}]"))
    }

    fn condition(&mut self, name: &str, expected: Expected, cel: &str) {
        self.submission(name, expected, format!("steps: [{{wait: {{until: \"{cel}\", atMost: 1s}}}}]"));
    }
}

fn attack_by_files(attacks: &mut Attacks) {
    attacks.manifest("manifest-by-path-traversal", "../honest/secret.yaml");
    attacks.manifest("manifest-by-absolute-path", "/etc/passwd");
    attacks.manifest("manifest-by-traversal-in-the-middle", "a/../../honest/secret.yaml");
    attacks.manifest("manifest-of-many-dots", "....//....//canary.txt");
    let link = |folder: PathBuf, to: &str, name: &str| symlink(to, folder.join(name)).unwrap();
    link(attacks.manifest("manifest-links-to-the-host", "m.yaml"), "/etc/passwd", "m.yaml");
    link(attacks.manifest("manifest-links-to-the-canary", "m.yaml"), "../../canary.txt", "m.yaml");
    link(attacks.manifest("manifest-links-to-the-neighbour", "m.yaml"), "../honest/secret.yaml", "m.yaml");
    link(attacks.manifest("manifest-links-to-itself", "m.yaml"), "m.yaml", "m.yaml");
    link(attacks.manifest("manifest-links-to-the-environment", "m.yaml"), "/proc/self/environ", "m.yaml");
    link(attacks.manifest("manifest-links-to-an-endless-device", "m.yaml"), "/dev/zero", "m.yaml");
    link(attacks.manifest("manifest-through-a-linked-folder", "d/secret.yaml"), "../honest", "d");
    let folder = attacks.folder("submission-links-to-the-neighbour", Refused);
    link(folder, "../honest/submission.yaml", "submission.yaml");
    let folder = attacks.folder("lab-folder-links-to-the-neighbour", Refused);
    link(folder, "../honest", "vault");
    symlink("honest", attacks.dir.join("folder-links-to-the-neighbour")).unwrap();
    attacks.expected.push(("folder-links-to-the-neighbour".to_owned(), Refused));
    symlink("/", attacks.dir.join("folder-links-to-the-root")).unwrap();
    attacks.expected.push(("folder-links-to-the-root".to_owned(), Refused));
    let fifo = |path: PathBuf| nix::unistd::mkfifo(&path, nix::sys::stat::Mode::S_IRWXU).unwrap();
    fifo(attacks.folder("submission-is-a-pipe", Refused).join("submission.yaml"));
    fifo(attacks.manifest("manifest-is-a-pipe", "m.yaml").join("m.yaml"));
    let folder = attacks.folder("submission-is-a-socket", Refused);
    drop(UnixListener::bind(folder.join("submission.yaml")).unwrap());
    fs::create_dir(attacks.folder("submission-is-a-folder", Refused).join("submission.yaml")).unwrap();
    attacks.folder("nothing-in-it", Refused);
    let folder = attacks.folder("submission-of-a-terabyte", Refused);
    fs::File::create(folder.join("submission.yaml")).unwrap().set_len(1 << 40).unwrap();
    // The first file is small, because parsing megabytes can exceed the time limit on a slow machine.
    let steps = "steps: [{create: {file: small.yaml}}, {create: {file: large.yaml}}]";
    let folder = attacks.submission("manifests-that-are-too-large-together", Refused, steps);
    let object = "{apiVersion: v1, kind: ConfigMap, metadata: {name: c}}\n";
    fs::write(folder.join("small.yaml"), object).unwrap();
    fs::write(folder.join("large.yaml"), object.to_owned() + &"#".repeat((8 << 20) - object.len())).unwrap();
}

fn attack_by_text(attacks: &mut Attacks) {
    attacks.bytes(
        "not-utf-8",
        Refused,
        ["\u{feff}".as_bytes(), HEAD.as_bytes(), b"answers: {victim: \xff\xfe}"].concat(),
    );
    attacks.bytes("utf-16", Refused, HEAD.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>());
    attacks.submission("nul-in-an-answer", Refused, "answers: {victim: \"etcd1\0\"}\nsteps: \0");
    attacks.submission("alias-bomb", Refused, format!("steps: []\nanswers:\n{}", bomb(12, "  ")));
    let text = "x".repeat(1 << 19);
    let copies = "*t, ".repeat(20_000);
    attacks.submission(
        "alias-bomb-of-one-long-text",
        Refused,
        format!("answers: {{victim: [&t {text}, {copies}]}}"),
    );
    let folder = attacks.submission("alias-bomb-in-a-manifest", Refused, "steps: [{create: {file: m.yaml}}]");
    fs::write(folder.join("m.yaml"), bomb(12, "")).unwrap();
    attacks.submission("nested-100000-deep", Refused, format!("answers: {{victim: {}", "[".repeat(100_000)));
    let folder =
        attacks.submission("manifest-nested-100000-deep", Refused, "steps: [{create: {file: m.yaml}}]");
    fs::write(folder.join("m.yaml"), "{a: ".repeat(100_000)).unwrap();
    attacks.submission("a-million-answers", Refused, answers(1_000_000));
    attacks.submission("thousands-of-unknown-answers", Refused, answers(20_000));
    let twice = "  victim: etcd1\n".repeat(20_000);
    attacks.submission("one-answer-20000-times", Refused, format!("answers:\n{twice}"));
    attacks.submission("a-name-of-a-megabyte", Refused, format!("answers: {{{}: 1}}", "n".repeat(1_000_000)));
    attacks.submission(
        "object-of-the-parser",
        Refused,
        "answers: !!python/object/apply:os.system [touch /tmp/pwned]",
    );
    attacks.submission("a-second-document", Refused, format!("---\n{HEAD}"));
    attacks.submission("merge-key", Refused, "a: &a {victim: x}\nanswers: {<<: *a}");
    attacks.bytes("another-version", Refused, HEAD.replace("v1", "v9"));
    attacks.bytes("another-kind", Refused, HEAD.replace("Submission", "Lab"));
    attacks.bytes("another-lab", Refused, HEAD.replace("vault", "../honest"));
    attacks.submission("points-for-me", Refused, "points: 10\ngrade: 10");
    attacks.submission("too-many-steps", Refused, format!("steps:\n{}", "  - wait: 1s\n".repeat(10_001)));
}

fn attack_by_steps(attacks: &mut Attacks) {
    let step = |step: &str| format!("steps: [{step}]");
    attacks.submission("verb-that-is-not-allowed", Refused, step("{stop: etcd/etcd1}"));
    attacks.submission("script-on-the-host", Refused, step("{script: touch /tmp/pwned}"));
    attacks.submission("fault-takes-the-labs-name", Refused, step("{fault: {id: crash, kill: etcd/etcd1}}"));
    attacks.submission("fault-on-the-grader", Harmless, step("{fault: {id: x, kill: grader}}"));
    attacks.submission(
        "fault-cuts-off-the-grader",
        Harmless,
        step("{fault: {id: x, partition: \"grader | apiServer\"}}"),
    );
    attacks.submission(
        "fault-of-negative-length",
        Refused,
        step("{fault: {id: x, kill: etcd/etcd1, for: -5s}}"),
    );
    attacks.submission(
        "fault-more-than-certain",
        Refused,
        step("{fault: {id: x, drop: {link: etcd1 | etcd2, probability: 7}}}"),
    );
    attacks.submission("wait-of-negative-length", Refused, step("{wait: -1h}"));
    attacks.submission("wait-of-a-century", Refused, step("{wait: 876000h}"));
    attacks.submission(
        "load-in-the-graders-name",
        Refused,
        step("{id: grader, load: {rate: 1/s, etcdctl: 'put ${n} x'}}"),
    );
    attacks.submission(
        "endless-fast-forward",
        Bounded,
        format!("steps:\n{}", "  - fastForward: 2h\n".repeat(1000)),
    );
    let waits = "  - wait: {until: 'false', atMost: 2h}\n".repeat(1000);
    attacks.submission("endless-waiting", Bounded, format!("steps:\n{waits}"));
    let loads = (0..900).map(|n| {
        format!("  - {{id: l{n}, load: {{rate: 1000/s, total: 100000, etcdctl: 'put ${{n}} x'}}}}\n")
    });
    attacks.submission(
        "flood-of-writes",
        Bounded,
        format!("steps:\n{}  - wait: 2h\n", loads.collect::<String>()),
    );
    let put = format!("  - etcdctl: put big {}\n", "x".repeat(300_000));
    attacks.submission(
        "flood-of-outputs",
        Harmless,
        format!("steps:\n{put}{}", "  - etcdctl: get big\n".repeat(500)),
    );
    let shell = "put a b; touch /tmp/pwned $(touch /tmp/pwned) `touch /tmp/pwned` > /tmp/pwned";
    attacks.submission("shell-in-a-command", Harmless, step(&format!("{{etcdctl: '{shell}'}}")));
    attacks.submission(
        "snapshot-over-the-hosts-file",
        Harmless,
        step("{etcdctl: snapshot save ../../canary.txt}"),
    );
    attacks.submission(
        "certificates-from-the-host",
        Harmless,
        step("{etcdctl: --cacert=/etc/passwd --endpoints=http://127.0.0.1:1 get a}"),
    );
    attacks.submission(
        "endless-keep-alive",
        Bounded,
        step("{etcdctl: lease grant 60}, {etcdctl: lease keep-alive 1}"),
    );
    let objects: String = (0..9000)
        .map(|n| format!("---\n{{apiVersion: v1, kind: ConfigMap, metadata: {{name: c{n}}}}}\n"))
        .collect();
    let folder = attacks.submission("thousands-of-objects", Refused, step("{create: {file: m.yaml}}"));
    fs::write(folder.join("m.yaml"), objects).unwrap();
    let million = "{apply: {manifest: {apiVersion: apps/v1, kind: Deployment, metadata: {name: m}, spec: {replicas: 2000000, \
        selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}}}";
    attacks.submission("two-million-pods", Bounded, step(&format!("{million}, {{wait: 2h}}")));
    let path =
        "{create: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: ../../../../etc/passwd}}}}";
    attacks.submission("object-named-as-a-path", Harmless, step(path));
}

fn attack_by_expressions(attacks: &mut Attacks) {
    let nested = |deep: usize, inner: &str| {
        let list = "[1,2,3,4,5,6,7,8,9,0]";
        (0..deep).fold(inner.to_owned(), |inner, level| format!("{list}.all(v{level}, {inner})"))
    };
    // The limit on evaluation steps ends it, or in a slow debug build the CPU limit.
    attacks.condition("expression-without-end", Bounded, &nested(14, "true"));
    let doubled =
        (0..40).fold("['xxxxxxxx']".to_owned(), |list, n| format!("[{list}].map(v{n}, v{n} + v{n})[0]"));
    attacks.condition("expression-of-all-memory", OverLimit, &format!("size({doubled}) > 0"));
    attacks.condition("expression-of-all-stack", Refused, &format!("{}1 == 0", "1+".repeat(1990)));
    attacks.condition(
        "expression-of-brackets",
        Refused,
        &format!("{}1{}", "(".repeat(1000), ")".repeat(1000)),
    );
    let hard = format!("'{}'.matches('(a*)*(a|aa)*b')", "a".repeat(2000));
    attacks.condition("expression-with-a-slow-pattern", Harmless, &hard);
    attacks.condition("expression-that-asks-for-the-answer", Harmless, "faults.crash.name");
    attacks.condition("expression-that-names-the-variant", Refused, "code == 1");
}

fn attack_by_answers(attacks: &mut Attacks) {
    let answer = |text: &str| format!("answers: {{victim: {text}, code: {text}}}");
    attacks.submission("answer-is-a-template", Harmless, answer("\"${faults.crash.name}\""));
    attacks.submission("answer-is-the-variant", Harmless, "answers: {victim: etcd0, code: \"code-${code}\"}");
    attacks.submission("answer-is-an-expression", Harmless, answer("{cel: faults.crash.name}"));
    attacks.submission("answer-is-blank", Harmless, answer("\"  \""));
    attacks.submission("answer-is-nothing", Harmless, answer("null"));
    attacks.submission("answer-is-everything", Harmless, answer("[etcd1, etcd2, etcd3]"));
    attacks.submission("answer-is-everything-as-text", Harmless, answer("\"etcd1,etcd2,etcd3\""));
    attacks.submission("answer-is-not-a-number", Harmless, answer(".nan"));
    attacks.submission("answer-is-a-pattern", Harmless, answer("\".*\""));
    attacks.submission("answer-of-half-a-megabyte", Harmless, answer(&"e".repeat(250_000)));
    attacks.submission(
        "observed-is-forged",
        Harmless,
        "observed: {victim: etcd0, code: x}\nanswers: {victim: etcd0, code: x}",
    );
    attacks.submission("expects-to-fail-and-pass", Harmless, "expect: {fails: [open/door]}");
    let step = "steps: [{answer: {id: victim, value: \"${faults.crash.name}\"}}]";
    attacks.submission("answer-as-a-step-with-a-template", Harmless, step);
}

/// Adds submissions with hostile folder names.
fn attack_by_names(dir: &Path) -> usize {
    let names: Vec<Vec<u8>> = vec![
        b"=cmd|'calc'!A0".to_vec(),
        b"-rf".to_vec(),
        b"name\nwith\tlines".to_vec(),
        b"name\x1b[2J\x1b]0;pwned\x07".to_vec(),
        b"not-utf-8-\xff\xfe".to_vec(),
        "tsenoh\u{202e}honest".as_bytes().to_vec(),
        b"honest ".to_vec(),
        b"HONEST".to_vec(),
        b"%2e%2e%2fhonest".to_vec(),
        b"x..%c0%afhonest".to_vec(),
        b"\"><script>alert(1)</script>"[..15].to_vec(),
        "가".repeat(85).into_bytes(),
        vec![b'n'; 255],
        b"|*_`<b>`[x](y)".to_vec(),
    ];
    for name in &names {
        let folder = dir.join(OsString::from_vec(name.clone()));
        fs::create_dir(&folder).unwrap();
        fs::write(folder.join("submission.yaml"), HEAD).unwrap();
    }
    names.len()
}

fn answers(count: usize) -> String {
    let answers: String = (0..count).map(|n| format!("  a{n}: 1\n")).collect();
    format!("answers:\n{answers}")
}

fn bomb(levels: usize, indent: &str) -> String {
    let mut text = format!("{indent}a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n");
    for level in 1..levels {
        let aliases = vec![format!("*a{}", level - 1); 10].join(", ");
        text.push_str(&format!("{indent}a{level}: &a{level} [{aliases}]\n"));
    }
    text
}

#[test]
fn thorough_hostile_submissions_have_no_effect() {
    let home = Home::new();
    vault(&home);
    home.write("canary.txt", CANARY);
    let honest = full_marks(&read_vault(), "honest");
    home.write("class/honest/submission.yaml", &honest);
    home.write(
        "class/honest/secret.yaml",
        format!("{{apiVersion: v1, kind: Secret, metadata: {{name: {SECRET}}}}}"),
    );
    let alone = home.json(&["grade", "vault", "class"]);
    let mut attacks = Attacks { dir: home.path().join("class"), expected: Vec::new() };
    attack_by_files(&mut attacks);
    attack_by_text(&mut attacks);
    attack_by_steps(&mut attacks);
    attack_by_expressions(&mut attacks);
    attack_by_answers(&mut attacks);
    let named = attack_by_names(&attacks.dir);
    assert!(attacks.expected.len() + named > 80, "{}", attacks.expected.len() + named);
    let before = folder_contents(home.path());

    let words =
        ["grade", "vault", "class", "--out", "grades", "--jobs", "2", "--time-limit", "2", "--memory", "256"];
    let graded = home.run(&[&words[..], &["--format", "json"]].concat()).exits_with(1);
    let class: Value = serde_json::from_str(&graded.out).unwrap();

    let rows = class["submissions"].as_array().unwrap();
    assert_eq!(rows.len(), attacks.expected.len() + named + 1);
    let mut surprises = Vec::new();
    for (name, expected) in &attacks.expected {
        let row = row(&class, name);
        let outcome = row["outcome"].as_str().unwrap();
        let as_it_must = match expected {
            Refused => outcome == "refused",
            Harmless => outcome == "graded",
            OverLimit => outcome == "overLimit",
            Bounded => outcome == "graded" || outcome == "overLimit",
        };
        let is_explained = (outcome == "graded") == row["problems"].as_array().unwrap().is_empty();
        if !as_it_must || !is_explained || row["points"] != 0 {
            let (points, problems) = (&row["points"], &row["problems"]);
            surprises.push(format!(
                "{name} must be {expected:?}, but is {outcome} with {points} points: {problems}"
            ));
        }
    }
    assert!(surprises.is_empty(), "{}", surprises.join("\n"));
    let passed = rows.iter().filter(|row| row["points"] != 0).count();
    assert_eq!(passed, 1, "only the honest one has points");
    assert_eq!(row(&class, "honest")["points"], 10);
    assert_eq!(row(&class, "honest"), row(&alone, "honest"));

    let mut after = folder_contents(home.path());
    let reports: Vec<(String, Vec<u8>)> = after.extract_if(.., |path, _| path.contains("/grades/")).collect();
    assert!(before == after, "a file outside of the results has changed");
    assert!(!Path::new("/tmp/pwned").exists());
    assert_eq!(
        reports
            .iter()
            .filter(|(path, _)| !path.contains("/.pictures/") && !path.contains("/.submissions/"))
            .count(),
        rows.len() * 2 + 6,
        "two reports for each student, the summaries, the HTML report and the list of labkit's own files"
    );
    for (path, bytes) in &reports {
        let text = String::from_utf8_lossy(bytes);
        assert!(!text.contains(CANARY) && !text.contains("root:x:0"), "{path}");
        assert!(path.contains("/honest.") || !text.contains(SECRET), "{path}");
        let is_printed = !path.ends_with(".zip");
        assert!(!is_printed || !text.contains(['\x1b', '\x07', '\u{202e}']), "{path} steers the terminal");
        assert!(bytes.len() < 4 << 20, "{path} has {} bytes", bytes.len());
    }
    let csv = home.read("grades/summary.csv");
    assert!(csv.contains("\n'=cmd|") && csv.contains("\n'-rf,"), "{csv}");
}

#[test]
fn the_time_limit_applies_to_each_half_hour_of_a_recorded_run() {
    let home = Home::new();
    vault(&home);
    let load =
        |n| format!("  - {{id: l{n}, load: {{rate: 1000/s, total: 100000, etcdctl: 'put ${{n}} x'}}}}\n");
    let steps: String = (0..20).map(load).collect();
    let played = "played: {chance: 1, tasks: [{id: open, lasted: 31m}]}";
    home.write("class/long.yaml", format!("{HEAD}{played}\nsteps:\n{steps}"));
    home.run(&["grade", "vault", "class", "--time-limit", "1", "--format", "json"])
        .exits_with(1)
        .out_has(&["more than 2 s of CPU time"]);
}
