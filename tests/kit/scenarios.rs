//! The import of killercoda and Katacoda scenarios.

use labkit_course::{MemoryFiles, load_lab};
use labkit_draft::scenario::{ImportedLab, Scenario};
use labkit_live::readme::{Folds, Part, Readme};
use labkit_notation::diagnostic::render_plain;
use labkit_text::Language;
use serde_json::{Value, json};

fn index(image: &str, details: Value) -> Value {
    json!({"title": "Tea", "backend": {"imageid": image}, "details": details})
}

fn one_step() -> Value {
    index(
        "kubernetes-kubeadm-1node",
        json!({"steps": [{"title": "Brew", "text": "a/text.md", "verify": "verify.sh"}]}),
    )
}

fn read(index: &Value, files: &[(&str, &str)]) -> Result<Scenario, String> {
    let mut all = MemoryFiles::default();
    all.0.insert("index.json".to_owned(), index.to_string().into());
    all.0.extend(files.iter().map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec())));
    Scenario::read(&all).map_err(|problems| render_plain(&problems, Language::En))
}

fn import(index: &Value, files: &[(&str, &str)]) -> ImportedLab {
    read(index, files).unwrap().import("tea").unwrap()
}

fn files_of_page(page: &str) -> MemoryFiles {
    let files = [("a/text.md", page), ("verify.sh", "false"), ("assets/cup.png", "image")];
    read(&one_step(), &files).unwrap().lab_files("tea")
}

#[track_caller]
fn check_page(page: &str, expected: &str) {
    let files = files_of_page(page);
    load_lab(&files, "").unwrap();
    assert_eq!(
        str::from_utf8(&files.0["README.md"]).unwrap(),
        format!("# Tea\n\n{{{{task step1}}}}\n\n{expected}\n")
    );
}

#[track_caller]
fn check_solution(page: &str, expected: &[&str]) {
    let lab = load_lab(&files_of_page(page), "").unwrap().with_valid_submissions().unwrap();
    let inputs = lab.solution.steps.iter().filter_map(|step| step.node.as_ref()?.stdin.as_ref()?.text());
    assert_eq!(inputs.collect::<Vec<_>>(), expected);
}

#[track_caller]
fn check_works(imported: &ImportedLab) {
    assert!(imported.tasks.iter().all(|task| task.works()), "{:?}", (&imported.tasks, &imported.warnings));
}

#[test]
fn commands_become_blocks_that_a_reader_can_click() {
    check_page("```\nls\n```{{exec}}", "```bash\nls\n```");
    check_page("\u{feff}```\r\nls\r\n```{{exec interrupt}}\r\n", "```bash\nls\n```");
    check_page("```\nls```{{execute T2}}\nEnd.", "```bash\nls\n```\nEnd.");
    check_page("1. Run:\n   `ls`{{execute}}", "1. Run:\n   ```bash\n   ls\n   ```");
    check_page(
        "Run `ls`{{exec}} with\n`a`{{copy}} or `b`{{}}.",
        "Run `ls` with\n`a` or `b`.\n```bash\nls\n```",
    );
    check_page("`ls`{{execute HOST2}}", "```bash\nssh node01\nls\nexit\n```");
    check_page("```\nNAME READY\n```", "```text\nNAME READY\n```");
    check_page("```sh\n$ ls\na\n```", "```console\n$ ls\na\n```");
    check_page("```yaml\nnot: closed", "```yaml\nnot: closed\n```");
    check_page(
        "<pre class=\"file\" data-filename=\"a b\" data-target=\"append\">1 &lt; 2\n</pre>",
        "```bash\ncat >> 'a b' <<'EOF'\n1 < 2\nEOF\n```",
    );
}

#[test]
fn the_text_of_a_scenario_stays_text() {
    check_page(
        "{{solution}}\n\nA {{task x}} and ${HOME}",
        "{&#123;solution}}\n\nA {&#123;task x}} and ${HOME}",
    );
    check_page("`{{end}}`\n\n```go\n{{fold}}\n```", "`{{end}}`\n\n```go\n{{fold}}\n```");
    check_page("```text\n{{#include ../a}}\n```", "```text\n\\{{#include ../a}}\n```");
    check_page("<script>alert(1)</script>", "&lt;script>alert(1)&lt;/script>");
    check_page("A <pod> is <b onclick=\"a()\">new</b><!-- b\nc -->", "A &lt;pod> is <b>new</b>");
    check_page("`<details>` folds", "`<details>` folds");
    check_page("[a](javascript:b()) [c](https://c.example)", "\\[a](javascript:b()) [c](https://c.example)");

    let mut titled = one_step();
    titled["title"] = "{{a}} ${b} <c>".into();
    titled["details"]["steps"][0]["title"] = "${d".into();
    let files = read(&titled, &[("a/text.md", ""), ("verify.sh", "")]).unwrap().lab_files("tea");
    let lab = load_lab(&files, "").unwrap().lab;
    assert_eq!(lab.title.en, "{{a}} ${b} <c>");
    assert_eq!(lab.tasks[0].title.as_ref().unwrap().en, "${d");
}

#[test]
fn headings_stay_inside_their_task_and_images_are_copied() {
    check_page("# Brew\n## Leaves\nWater\n---\n### Cups", "### Leaves\n### Water\n#### Cups");
    check_page("![](../assets/cup.png) ![none](none.png)", "![](scenario/assets/cup.png) none");
    check_page("<img src=\"../assets/cup.png\" onerror=\"a()\">", "![](scenario/assets/cup.png)");
    check_page("[out](../../secret) [port]({{TRAFFIC_HOST1_80}})", "out port");
}

#[test]
fn details_are_folded_in_the_page_and_in_a_terminal() {
    let page = "Do it.\n<DETAILS open>\n<summary>\n<b>Tip</b></summary>\n## Secret\n<details><summary>More</summary>`ls`{{exec}}</details>";
    let start = "<details class=\"fold\"><summary>";
    check_page(
        page,
        &format!(
            "Do it.\n\n{{{{fold}}}}\n\n{start}Tip</summary>\n\n**Secret**\n\n{start}More</summary>\n\n```bash\nls\n```\n\n</details>\n\n</details>"
        ),
    );
    let folder = load_lab(&files_of_page(page), "").unwrap();
    let text =
        |folds, part| Readme::new(&folder.lab, &folder.readme[&Language::En], Language::En, folds).text(part);
    assert_eq!(
        text(Folds::Closed, Part::Task("step1")),
        "Do it.\n\n(To see the commands, run `labkit task --commands`.)"
    );
    assert_eq!(text(Folds::Open, Part::Task("step1")), "Do it.\n\nTip\n\nSecret\n\nMore\n\n    ls");
    assert!(text(Folds::Closed, Part::Introduction).contains("`labkit node controlplane`"));
}

#[test]
fn the_solution_has_the_commands_and_the_whole_manifests() {
    let manifest = "apiVersion: v1\nkind: Namespace\nmetadata: {name: a}\n";
    let block = format!("```yaml\n{manifest}```\n");
    let with_manifest = |command: &str| format!("{command} <<'EOF'\n{manifest}EOF\n");
    check_solution("```\noutput\n```\n```yaml\nspec: {}\n```\n`a`{{copy}}", &[]);
    check_solution("```bash\necho ${A}\n```\n```console\n$ ls\na\n```", &["echo $${A}\n", "ls\n"]);
    check_solution(&block, &[&with_manifest("kubectl apply --force -f -")]);
    check_solution(&format!("```sh\ncd\nsudo vi ~/a\n```\n{block}"), &["cd\n", &with_manifest("cat > ~/a")]);
    check_solution(
        &format!("{block}`k create -f a.yaml`{{{{exec}}}}"),
        &[&with_manifest("cat > a.yaml"), "k create -f a.yaml\n"],
    );
}

#[test]
fn missing_files_and_paths_outside_are_refused_by_name() {
    let details = json!({
        "intro": {"background": "/etc/profile"},
        "steps": [{"text": "../page.md", "verify": "none.sh"}],
        "assets": {"host01": [{"file": "../../*", "target": "~"}, {"file": "*.yaml", "target": "~"}]},
    });
    let problems = read(&index("kubernetes", details), &[]).unwrap_err();
    for expected in [
        "`/etc/profile` is outside",
        "`../page.md` is outside",
        "cannot read `none.sh`",
        "`../../*` is outside",
        "matches `*.yaml`",
    ] {
        assert!(problems.contains(expected), "{problems}");
    }
    assert!(
        read(&index("ubuntu", json!({"steps": [{}]})), &[]).unwrap_err().contains("no step has a `verify`")
    );
    assert!(read(&json!({"title": "Tea"}), &[]).unwrap_err().contains("missing field `details`"));
}

#[test]
fn a_killercoda_scenario_is_solved_in_one_shell_on_its_only_node() {
    let details = json!({
        "intro": {"foreground": "wait.sh", "background": "setup.sh"},
        "steps": [
            {"title": "Look", "text": "look.md"},
            {"title": "Run", "text": "run.md", "verify": "run.sh"},
            {"title": "Note", "text": "note.md", "background": "later.sh", "verify": "note.sh"},
        ],
        "assets": {"host01": [{"file": "**/*.sh", "target": "~/", "chmod": "+x"}, {"file": "raw", "target": "/opt"}]},
    });
    let files = [
        ("wait.sh", "while [ ! -f /tmp/ready ]; do sleep 1; done"),
        ("setup.sh", "#!/bin/bash\r\nkubectl create namespace shop && touch /tmp/ready\r\n"),
        ("look.md", "```\nNAME=web\nkubectl get pods --watch\nvi notes\necho 'open\n```{{exec}}"),
        ("run.md", "`bin/run.sh ${NAME}`{{exec}}"),
        (
            "run.sh",
            "kubectl -n shop wait pod/web --for=condition=Ready && [ $(kubectl get nodes -o name) = node/controlplane ]",
        ),
        ("later.sh", "echo tea > ~/order"),
        ("note.md", "```bash\nexit\ncat order /opt/raw - > note <<EOF\n\tend\nEOF\n```"),
        ("note.sh", "[ \"$(cat ~/note)\" = \"$(printf 'tea\\na\\r\\tend')\" ]"),
        ("assets/bin/run.sh", "#!/bin/sh\nk -n shop run ${1} --image=nginx\n"),
        ("assets/raw", "a\r"),
    ];
    let imported = import(&index("kubernetes-kubeadm-1node", details), &files);
    check_works(&imported);
    assert_eq!(imported.tasks.iter().map(|task| task.id.as_str()).collect::<Vec<_>>(), ["step2", "step3"]);
    assert_eq!(imported.files.0["scenario/setup.sh"], files[1].1.as_bytes());
    assert_eq!(imported.gaps, []);
}

#[test]
fn a_katacoda_scenario_has_two_hosts_and_an_answer() {
    let details = json!({
        "intro": {"courseData": "env.sh", "code": "", "credits": ""},
        "steps": [{"text": "step.md", "answer": "answer.md", "verify": "verify.sh"}],
        "finish": {"courseData": "env.sh"},
    });
    let files = [
        ("env.sh", "cp assets/leaf /tmp"),
        ("assets/leaf", "green\n"),
        ("step.md", "Create a file on the worker."),
        ("answer.md", "`touch cup`{{execute HOST2}}"),
        ("verify.sh", "[ -f /tmp/leaf ] && ssh node01 test -f cup && echo done"),
    ];
    let imported = import(&index("kubernetes-cluster", details), &files);
    check_works(&imported);
    let expected = ["does not list assets/leaf", "scenario/env.sh does not run", "index.json: credits"];
    assert_eq!(imported.warnings.len(), expected.len());
    for (warning, expected) in imported.warnings.iter().zip(expected) {
        assert!(warning.en.contains(expected), "{warning:?}");
    }
}

#[test]
fn the_import_says_why_a_task_does_not_work() {
    let step = |text: &str, verify: &str| json!({"text": text, "verify": verify});
    let steps = [
        step("none.md", "true.sh"),
        step("none.md", "tool.sh"),
        step("ls.md", "tool.sh"),
        step("pod.md", "pod.sh"),
    ];
    let files = [
        ("setup.sh", "set -e; echo Installing; kubectl apply -f https://tea.example/all.yaml 2>/dev/null"),
        ("none.md", "Think."),
        ("ls.md", "`ls`{{exec}}"),
        (
            "pod.md",
            "```sh\nk run web --image=nginx\nk wait pod/web --for=condition=Ready\nk exec web -- touch /cup\n```",
        ),
        ("true.sh", "true"),
        ("tool.sh", "brew 2>/dev/null || { echo No tea.; exit 1; }"),
        ("pod.sh", "kubectl exec web -- test -f /cup"),
    ];
    let imported =
        import(&index("kubernetes", json!({"intro": {"background": "setup.sh"}, "steps": steps})), &files);
    let gaps: Vec<String> =
        imported.gaps.iter().map(|gap| format!("{}: {}", gap.file, gap.text.en)).collect();
    assert_eq!(
        gaps,
        [
            "scenario/setup.sh: kubectl -f https://tea.example/all.yaml is not simulated",
            "scenario/tool.sh: no program brew is simulated here. A real system may have it",
        ]
    );
    assert_eq!(imported.warnings.len(), 1, "{:?}", imported.warnings);
    assert!(imported.warnings[0].en.starts_with("scenario/setup.sh has failed"));
    assert!(!imported.tasks[0].fails_at_start);
    let failure = |index: usize| imported.tasks[index].failure.clone().unwrap().en;
    assert!(failure(1).contains("no commands"));
    assert!(failure(2).contains("No tea.") && failure(2).contains("no program brew"), "{}", failure(2));
    assert!(failure(3).contains("not in the copy"), "{}", failure(3));
}

#[test]
fn the_control_plane_loses_its_taint_if_the_scenario_needs_that() {
    let details = json!({"steps": [{"text": "step.md", "verify": "verify.sh"}]});
    let page = r#"`k run web --image=nginx --overrides='{"spec":{"nodeSelector":{"kubernetes.io/hostname":"controlplane"}}}'`{{exec}}"#;
    let files = [("step.md", page), ("verify.sh", "kubectl wait pod/web --for=condition=Ready")];
    let imported = import(&index("kubernetes-kubeadm-2nodes", details), &files);
    check_works(&imported);
    assert!(imported.warnings[0].en.contains("removes the taint"));
}

#[test]
fn a_verification_reads_the_log_of_a_finished_pod_and_retries_a_request() {
    let page = "`k run once --image=busybox --restart=Never -- echo brewed; sleep 20`{{exec}}";
    let verify = "kubectl logs once | grep -q brewed || exit 1
        start=$(date +%s); curl --retry 2 --retry-delay 3 --retry-connrefused localhost:81
        [ $? = 7 ] && [ $(($(date +%s) - start)) = 6 ]";
    check_works(&import(&one_step(), &[("a/text.md", page), ("verify.sh", verify)]));
}
