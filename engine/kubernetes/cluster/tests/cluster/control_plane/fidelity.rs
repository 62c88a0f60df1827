//! Generates the tables of pod fields, flags and files on the book's page on fidelity.

use labkit_cluster::node::NODE_LAYOUT;
use labkit_cluster::upstream_flags;
use labkit_kinds::pod_spec::effects::EFFECTS;

const START: &str =
    "<!-- Generated from effects.yaml, upstream_flags.txt and layouts.rs by `just bless`. -->\n";
const END: &str = "<!-- End of the generated tables. -->";

fn code<'a>(names: impl Iterator<Item = &'a str>) -> String {
    names.map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}

fn tables(is_korean: bool) -> String {
    let text = |en, ko| if is_korean { ko } else { en };
    let mut page = format!("\n{}\n|---|---|\n", text("| Field | Difference |", "| 필드 | 차이 |"));
    for own in EFFECTS.warned.iter().chain(&EFFECTS.reported) {
        page +=
            &format!("| {} | {} |\n", code(own.fields.iter().map(String::as_str)), text(&own.en, &own.ko));
    }
    page += &format!(
        "\n{}\n|---|---|\n",
        text("| Component | Flags with an effect |", "| 컴포넌트 | 효과가 있는 플래그 |")
    );
    for program in ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"] {
        let flags = upstream_flags::of(program).filter(|flag| !upstream_flags::is_ignored(program, flag));
        page += &format!("| {program} | {} |\n", code(flags));
    }
    page += &format!("\n{}\n|---|---|\n", text("| On a node | Paths |", "| 노드 | 경로 |"));
    for (meaning, paths) in [
        (text("A real node has more files", "실제 노드에는 파일이 더 있음"), NODE_LAYOUT.partial),
        (text("Exceptions, which are complete", "그중 파일이 모두 있는 곳"), NODE_LAYOUT.complete),
        (text("Settings with an effect", "효과가 있는 설정"), NODE_LAYOUT.read),
    ] {
        page += &format!("| {meaning} | {} |\n", code(paths.iter().copied()));
    }
    page
}

#[test]
fn the_page_on_fidelity_has_the_current_tables() {
    for language in ["en", "ko"] {
        let path = format!(
            "{}/../../../book/src/{language}/reference/fidelity/fields.md",
            env!("CARGO_MANIFEST_DIR")
        );
        let page = std::fs::read_to_string(&path).unwrap();
        let (before, after) = (page.split_once(START).unwrap().0, page.split_once(END).unwrap().1);
        labkit_test_host::check_golden(
            path,
            &format!("{before}{START}{}\n{END}{after}", tables(language == "ko")),
        );
    }
}
