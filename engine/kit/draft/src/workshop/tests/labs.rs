use labkit_course::{MemoryFiles, load_lab};
use labkit_replay::{Forks, for_verdicts, grade};

use super::{files, source};
use crate::workshop::{Output, Workshop};

const MEMO: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: memo}\ndata: {tea: green}\n";

fn import(texts: &[(&str, &str)]) -> Output {
    let files = files(texts);
    Workshop::read(&source(&files), &Default::default()).unwrap().course("id", "tea", Forks::ONE)
}

fn text<'a>(output: &'a Output, path: &str) -> &'a str {
    str::from_utf8(&output.files[&format!("lessons/{path}")]).unwrap()
}

#[test]
fn changes_become_checks_even_if_the_lesson_undoes_them() {
    let black = MEMO.replace("green", "black");
    let page = format!(
        "# Memo\n```\ngit clone https://example.org/me/notes.git && cd notes/specs\nminikube start\n```\n\
         ## Create\n```\nkubectl apply -f memo.yaml\n```\n## Look\n```\nkubectl get cm | grep none\nkubectl get cm -w\n```\n\
         ## Change\n```yaml\n{black}```\n```\nkubectl apply -f memo.yaml\nkubectl patch cm memo -p '{{\"data\":{{\"tea\":\"green\"}}}}'\n```\n\
         ## Clean up\n```\nkubectl delete -f memo.yaml\nkubectl delete cm memo\n```\n"
    );
    let output = import(&[("a.md", &page), ("specs/memo.yaml", MEMO), ("specs/answers.yaml", MEMO)]);
    let report = &output.lessons[0];
    assert_eq!((report.tasks, report.checks, report.failures), (2, 3, 0), "{report:?}");
    assert_eq!(text(&output, "a/files/notes/specs/memo.yaml"), MEMO);
    assert!(output.files.keys().all(|path| !path.contains("answers")));
    let page = text(&output, "a/README.md");
    for part in [
        "```sh\ncd notes/specs\n# Not needed here: minikube start\n",
        "-w\n# This keeps running",
        "cat > memo.yaml <<'EOF'\n",
    ] {
        assert!(page.contains(part), "{part} in {page}");
    }
    let lab = load_lab(&MemoryFiles(output.files.clone()), "lessons/a").unwrap();
    let titles: Vec<&str> = lab.lab.checks().map(|check| check.title.en.as_str()).collect();
    assert_eq!(
        titles,
        ["ConfigMap memo exists", "ConfigMap memo has tea: black", "ConfigMap memo has tea: green"]
    );
    let mut only_created = lab.solution.clone();
    only_created.steps.truncate(2);
    assert_eq!(grade(&lab, &only_created, &for_verdicts("student", 1)).points, 1);
}

#[test]
fn a_lesson_whose_checks_all_depend_on_chance_says_so() {
    let page = "```\nkubectl create configmap memo-$RANDOM\n```\n";
    let report = &import(&[("a.md", page)]).lessons[0];
    assert_eq!((report.tasks, report.failures, report.causes.len()), (0, 0, 1), "{report:?}");
    assert!(report.causes[0].text.en.contains("other results in each run"), "{report:?}");
}

#[test]
fn names_are_filled_in_only_if_one_object_fits() {
    let page = "```\nkubectl create deployment web --image=nginx\nkubectl exec -it <pod-name> -- sh\nls /\n\
                kubectl delete pod web-5d9c7b6f4-x2x9k\nkubectl port-forward deploy/web 8080:80\ncurl localhost:8080\n\
                kubectl logs -n kube-public [SCHEDULER-POD]\nkubectl label node worker-7 disk=ssd\n```\n";
    let output = import(&[("a.md", page)]);
    let report = &output.lessons[0];
    assert_eq!((report.checks, report.failures, report.causes[0].line), (3, 1, 8), "{report:?}");
    let page = text(&output, "a/README.md");
    for part in [
        "POD=$(kubectl get pods -l app=web ",
        "-it $POD -- sh\n$ ls /\n$ exit\n",
        "delete pod $POD1\n",
        "8080:80 &\n",
        "\nkubectl logs -n",
    ] {
        assert!(page.contains(part), "{part} in {page}");
    }
    assert!(text(&output, "a/lab.yaml").contains("names: [worker-7, node01]"));
}

#[test]
fn a_lesson_continues_an_earlier_one_and_only_causes_are_reported() {
    let first = format!("Apply this:\n```yaml\n{MEMO}```\n```\nkubectl get cm memo\n```\n");
    let old = "apiVersion: extensions/v1beta1\nkind: Deployment\nmetadata: {name: web}\n";
    let output = import(&[
        ("1.md", &first),
        ("2.md", "```\nkubectl label cm memo hot=yes\n```\n"),
        (
            "3.md",
            "```\nkubectl apply -f old.yaml\nkubectl get deployment web\ndocker ps\ndocker images\n```\n",
        ),
        ("old.yaml", old),
    ]);
    let [_, second, third] = &output.lessons[..] else { panic!("{:?}", output.lessons) };
    assert_eq!((second.continues.as_deref(), second.checks), (Some("1.md"), 1), "{second:?}");
    assert_eq!((third.tasks, third.failures), (0, 4));
    assert_eq!(third.causes.iter().map(|cause| cause.line).collect::<Vec<_>>(), [2, 4]);
    assert!(
        third.causes[0].text.en.contains("extensions/v1beta1 for Deployment, which Kubernetes has removed")
    );
}
