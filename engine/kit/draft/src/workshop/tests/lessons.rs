use super::{files, lesson, source};

/// Returns each command of a page as `line: text`.
fn commands(page: &str) -> Vec<String> {
    let files = files(&[("a.md", page), ("hugo.toml", "[params]\ntool = 'kubectl'\n")]);
    let lesson = lesson(&source(&files), "a.md");
    lesson.commands().map(|command| format!("{}: {}", command.line, command.text)).collect()
}

#[test]
fn commands_are_found_behind_any_prompt() {
    for prompt in
        ["", "$ ", "$", "% ", "# ", "> ", "ubuntu@ip-1:~/lab$ ", "[root@master ~]# ", "(env) $ ", "PS C:\\> "]
    {
        let page = format!("```\n{prompt}kubectl get pods\nNAME   READY\nweb    1/1\n```\n");
        assert_eq!(commands(&page), ["2: kubectl get pods"], "{prompt}");
    }
}

#[test]
fn the_lines_in_the_shell_of_a_container_are_commands() {
    let page = "```\n$ kubectl exec -it web -- sh\n# ls\ntotal 0\n/ # exit\n```\n```\n$ ls\n# ls -l also works\n```\n";
    assert_eq!(commands(page), ["2: kubectl exec -it web -- sh", "3: ls", "5: exit", "8: ls"]);
}

#[test]
fn output_and_files_are_no_commands() {
    let page = "```bash\n# first\nkubectl delete svc web\nservice \"web\" deleted\ntrue\n\nkubectl get svc\n```\n\
                ```\napiVersion: v1\nkind: Pod\n```\n```sh\n#!/bin/sh\nls\n```\n```\n  % Total    % Received\n```\n";
    assert_eq!(commands(page), ["3: kubectl delete svc web", "7: kubectl get svc"]);
}

#[test]
fn a_command_has_the_lines_that_the_shell_would_ask_for() {
    let page = "```console\n$ cat <<EOF >a\n> one\n> EOF\n$ kubectl run a \\ \n  --image=b\n$ echo it's\n$ ls\n```\n";
    assert_eq!(
        commands(page),
        ["2: cat <<EOF >a\none\nEOF", "5: kubectl run a \\\n  --image=b", "7: echo it's", "8: ls"]
    );
}

#[test]
fn commands_are_found_in_the_markup_of_site_generators() {
    let page = "---\ntitle: A\n---\n!!! tip\n    ```\n    kubectl get a\n    ```\n\nText\n\n    kubectl get b\n\n`kubectl get c`\n\
                {{< highlight bash >}}\n{{% param tool %}} get d\n{{< /highlight >}}\n1. ```sh\n   kubectl get e\n   ```\n";
    assert_eq!(
        commands(page),
        [
            "6: kubectl get a",
            "11: kubectl get b",
            "13: kubectl get c",
            "15: kubectl get d",
            "18: kubectl get e"
        ]
    );
}

#[test]
fn a_command_that_is_shown_twice_runs_once_with_the_name_of_the_transcript() {
    let page = "```\n$ kubectl logs web\nready\n```\n> ```bash\n> kubectl logs [POD-NAME]\n> ```\n";
    assert_eq!(commands(page), ["6: kubectl logs web"]);
}

#[test]
fn the_form_of_a_command_before_its_example_is_only_shown() {
    let page = "```\nkubectl logs <name>\nkubectl logs web\nkubectl top pod <name>\ndocker ps\n```\n";
    assert_eq!(commands(page), ["3: kubectl logs web", "4: kubectl top pod <name>", "5: docker ps"]);
}

#[test]
fn annotations_skip_replace_and_add_commands() {
    let page = "<!-- labkit: skip -->\n```\nls a\n```\n<!-- labkit: replace <x> with b -->\n```\nls <x>\n```\n\
                ## Cloud\n<!-- labkit: skip section -->\n### More\n```\nls c\n```\n## Next\n<!-- labkit: run ls d -->\n\
                <!-- labkit: file e.txt -->\n```\ntea\n```\n";
    assert_eq!(commands(page), ["7: ls b", "16: ls d", "19: cat > e.txt <<'EOF'\ntea\nEOF"]);
}

#[test]
fn a_mistake_in_an_annotation_has_its_line() {
    let files = files(&[("a.md", "text\n<!-- labkit: skipp -->\n<!-- labkit: replace a -->\n")]);
    let notes = lesson(&source(&files), "a.md").notes;
    assert_eq!(notes.iter().map(|note| note.line).collect::<Vec<_>>(), [2, 3]);
    assert!(
        notes[0].text.en.contains("`skip`") && notes[1].text.en.contains("replace OLD with NEW"),
        "{notes:?}"
    );
}
