use labkit_replay::Forks;

use super::{files, source};
use crate::workshop::{Output, Workshop};

/// Imports pages without commands, and returns that of the lesson `a`.
fn import(texts: &[(&str, &str)]) -> (String, Output) {
    let files = files(texts);
    let output =
        Workshop::read(&source(&files), &Default::default()).unwrap().course("id", "tea", Forks::ONE);
    let (_, page) = output.files.iter().find(|(path, _)| path.starts_with("lessons/a/README")).unwrap();
    (String::from_utf8(page.clone()).unwrap(), output)
}

#[test]
fn no_markup_of_a_lesson_runs_a_script_or_reads_a_file() {
    let hostile = "<script>steal()</script>\n\n<img src=x onerror=steal()>\n\n[a](javascript:steal())\n\n{{#include /etc/passwd}}\n\n\
                   {{solution}}\n\n\u{e000}0\u{e000}\n\n<details><summary><img src=x onerror=steal()></summary>\n\n\
                   [page](x.html) [drawing](x.svg) ![](x.svg) [up](../../secret)\n";
    let (page, output) =
        import(&[("a.md", hostile), ("x.html", "<script>"), ("x.svg", "<svg onload=steal()>")]);
    for active in ["<script", "<img", "\n[a](javascript", "\n{{", "secret", "\u{e000}"] {
        assert!(!page.contains(active), "{active} in {page}");
    }
    assert_eq!(page.matches("<details").count(), 1, "{page}");
    assert!(page.contains("![](data:image/svg+xml;base64,") && page.contains("</details>"), "{page}");
    assert_eq!(
        Vec::from_iter(output.copies.keys()),
        ["lessons/a/linked/x.html.txt", "lessons/a/linked/x.svg.txt"]
    );
}

#[test]
fn links_lead_to_lessons_and_to_copies() {
    let text = "---\ntitle: 노드\n---\n그림과 링크입니다.\n\n![](/img/그림%201.png) [다음](b.html#x) [없음](none.png)\n";
    let (page, output) = import(&[("a.md", text), ("b.md", "# 서비스"), ("static/img/그림 1.png", "")]);
    assert!(
        page.starts_with("# 노드\n")
            && page.contains("![](linked/그림-1.png) [다음](../b/README.ko.md#x) 없음\n"),
        "{page}"
    );
    assert_eq!(output.copies["lessons/a/linked/그림-1.png"], "static/img/그림 1.png");
    assert_eq!(
        (output.lessons[0].notes[0].line, &*output.lessons[0].notes[0].text.en),
        (6, "the link target none.png does not exist")
    );
}

#[test]
fn an_address_becomes_a_link_and_a_style_is_left_out() {
    let text = "# A\n\n<style>\np {}\n</style>\n\nSee https://k8s.io/a_b. https://k8s.io에서 `https://c.io` [d](https://d.io)\n";
    let (page, _) = import(&[("a.md", text)]);
    assert!(
        page.contains("See <https://k8s.io/a_b>. <https://k8s.io>에서 `https://c.io` [d](https://d.io)"),
        "{page}"
    );
    assert!(!page.contains("style"), "{page}");
}

#[test]
fn a_tag_shows_the_file_that_it_names() {
    let text = "<link rel='stylesheet' href='a.css'/>\n\nTitle\n=====\n{{% alert %}}\n{{< readfile file=\"/pod.yaml\" >}}\n{{% /alert %}}\n";
    let (page, _) = import(&[("a.md", text), ("pod.yaml", "kind: Pod\n")]);
    assert!(page.starts_with("# Title\n\n```yaml\nkind: Pod\n```\n\n<!--"), "{page}");
}
