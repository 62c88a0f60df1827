use super::*;

const NOTE: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: note}\ndata: {text: 안녕하세요}\n";
const POD: &str = "\
apiVersion: v1
kind: Pod
metadata:
  name: web
  labels:
    example.com/tier: front
spec:
  containers:
  - name: web
    image: nginx
";

fn read(files: &[(&str, &[u8])]) -> Manifests {
    let file = |(path, bytes): &(&str, &[u8])| ManifestFile {
        path: (*path).to_owned(),
        content: Ok(bytes.to_vec()),
    };
    Manifests::read(&Vec::from_iter(files.iter().map(file)))
}

fn values(manifests: Manifests) -> Vec<Value> {
    manifests.objects.into_iter().map(|object| object.value).collect()
}

#[test]
fn order_encoding_and_other_files_make_no_difference() {
    let expected = values(read(&[("a.yaml", NOTE.as_bytes()), ("b.yaml", POD.as_bytes())]));
    let both = format!("# mine\n---\n{POD}--- # next\n{NOTE}---\n").replace('\n', "\r\n");
    let utf16 = |text: &str| Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes));
    let korean = encoding_rs::EUC_KR.encode(&both).0.into_owned();
    let western = [b"# caf\xe9\n", POD.as_bytes()].concat();
    for files in [
        vec![("all.yml", both.as_bytes()), ("package.json", b"{}")],
        vec![("all.yaml", &utf16(&format!("\u{feff}{both}")))],
        vec![("all.yaml", &korean)],
        vec![("a.yaml", &western), ("b.yaml", NOTE.as_bytes()), ("b copy.yaml", NOTE.as_bytes())],
    ] {
        let manifests = read(&files);
        assert_eq!((manifests.problems.len(), manifests.notes.len()), (0, 0), "{manifests:?}");
        assert_eq!(values(manifests), expected);
    }
}

#[test]
fn a_broken_document_is_named_and_the_others_count() {
    let manifests =
        read(&[("all.yaml", format!("{NOTE}---\nkind: Pod\nmetadata:\n\tname: a\n---\n{POD}").as_bytes())]);
    assert!(manifests.problems[0].to_string().starts_with("all.yaml:8:1: a tab"), "{:?}", manifests.problems);
    assert_eq!(manifests.objects.len(), 2);
}

#[test]
fn what_is_left_out_gets_a_note() {
    let manifests = read(&[
        ("old/note.yaml", NOTE.replace("안녕", "old").as_bytes()),
        ("note.yaml", NOTE.as_bytes()),
        ("compose.yaml", b"services: {}"),
        (".github/workflows/test.yml", b"jobs: {kind: {runs-on: ubuntu-latest}}"),
        ("cluster.yml", b"{apiVersion: kind.x-k8s.io/v1alpha4, kind: Cluster}"),
    ]);
    let notes = Text::joined(&manifests.notes, "\n").en;
    for part in [
        "note.yaml:1 is applied, and old/note.yaml:1 is not",
        "not applied: cluster.yml, .github/workflows/test.yml, compose.yaml",
    ] {
        assert!(notes.contains(part), "{notes}");
    }
    assert_eq!(manifests.problems, []);
    assert_eq!(manifests.objects.len(), 1);
}

#[test]
fn a_field_has_its_line_or_that_of_its_parent() {
    let manifests = read(&[("all.yaml", format!("{NOTE}---\n{POD}").as_bytes())]);
    for (path, line) in [
        ("", 6),
        ("spec.containers[name=web].image", 15),
        ("spec.containers[0].resources.limits", 14),
        ("metadata.labels.example.com/tier", 11),
        ("metadata.labels[example.com/tier]", 11),
    ] {
        assert_eq!(manifests.objects[1].origin.place(path), format!("all.yaml:{line}"), "{path}");
    }
}

/// Reads a base with [`POD`] and more files. Returns the names of the objects, and the problems and notes.
fn read_with_base(more: &[(&str, &str)]) -> (Vec<String>, String) {
    let base = [("base/kustomization.yaml", "resources: [pod.yaml]"), ("base/pod.yaml", POD)];
    let manifests =
        read(&Vec::from_iter(base.iter().chain(more).map(|(path, text)| (*path, text.as_bytes()))));
    let problems = manifests.problems.iter().map(ToString::to_string);
    let messages: Vec<_> = problems.chain(manifests.notes.iter().map(|note| note.en.to_string())).collect();
    let name = |object: &FoundObject| format!("{} {}", object.value.name(), object.origin.place("spec"));
    (manifests.objects.iter().map(name).collect(), messages.join("\n"))
}

#[track_caller]
fn check_overlay(more: &[(&str, &str)], objects: &[&str], messages: &str) {
    let (names, printed) = read_with_base(more);
    assert_eq!(names, objects);
    assert_eq!(printed, messages);
}

#[test]
fn an_overlay_is_applied_instead_of_its_base() {
    let overlay = "{resources: [../base], namePrefix: prod-, configMapGenerator: [{name: a, envs: [a.env]}], \
        generatorOptions: {disableNameSuffixHash: true}}";
    check_overlay(
        &[
            ("prod/kustomization.yaml", overlay),
            ("prod/a.env", "A=1"),
            ("prod/old.yaml", POD),
            ("note.yaml", NOTE),
        ],
        &["note note.yaml:1", "prod-a prod/kustomization.yaml:1", "prod-web base/pod.yaml:7"],
        "prod/old.yaml is not applied, because no kustomization uses it",
    );
    let file = ManifestFile { path: "prod/kustomization.yaml".to_owned(), content: Ok(overlay.into()) };
    assert_eq!(Vec::from_iter(overlays::missing_files(&[file])), ["base", "prod/a.env"]);
}

#[test]
fn of_several_overlays_the_later_one_counts() {
    let overlay = |tag: &str| format!("{{resources: [../base], images: [{{name: nginx, newTag: {tag}}}]}}");
    check_overlay(
        &[("dev/kustomization.yaml", &overlay("dev")), ("prod/kustomization.yaml", &overlay("prod"))],
        &["web base/pod.yaml:7"],
        "several overlays are applied: dev/kustomization.yaml, prod/kustomization.yaml. If two of them define an \
         object, the later one counts",
    );
}

#[test]
fn an_overlay_that_cannot_be_built_is_named() {
    for (fields, message) in [
        ("bases: [../../other]", "../../other is outside the submitted folder. Copy it into the folder"),
        ("bases: [/etc]", "/etc is outside the submitted folder. Copy it into the folder"),
        ("bases: [.]", "cycle detected: candidate root 'prod' contains visited root 'prod'"),
        ("patches: [{path: a.yaml}]", "prod/a.yaml is not among the submitted files"),
        ("vars: [{name: A}]", "labkit cannot build overlays with the Kustomize field \"vars\""),
    ] {
        let overlay = format!("resources: [../base]\n{fields}");
        let (_, printed) = read_with_base(&[("prod/kustomization.yaml", &overlay)]);
        assert_eq!(printed, format!("prod/kustomization.yaml:1:1: {message}"));
    }
}

#[test]
fn the_base_of_an_overlay_with_a_syntax_error_is_not_applied() {
    let (names, printed) = read_with_base(&[("prod/kustomization.yaml", "resources:\n- ../base\nimages: [")]);
    assert!(names.is_empty() && printed.starts_with("prod/kustomization.yaml"), "{names:?} {printed}");
}

#[test]
fn a_base_is_an_overlay_in_a_part_that_does_not_use_it() {
    let file = |path: &str, text: &str| ManifestFile { path: path.to_owned(), content: Ok(text.into()) };
    let all = [
        file("one/kustomization.yaml", "resources: [pod.yaml]"),
        file("one/pod.yaml", POD),
        file("two/kustomization.yaml", "resources: [../one]"),
    ];
    assert_eq!(Manifests::read_part(&all[..2], &all[..2], &all).objects.len(), 1);
    assert_eq!(Manifests::read_part(&all[..2], &all, &all).objects.len(), 0);
    assert!(NeededFiles::of(&all[2..]).contains("one/pod.yaml"));
}

#[test]
fn a_chart_needs_no_leftovers_of_editors() {
    let needed = NeededFiles::of(&[ManifestFile { path: "Chart.yaml".to_owned(), content: Ok(Vec::new()) }]);
    let paths = ["templates/_helpers.tpl", "templates/a.yaml.bak", "templates/a.yaml~"];
    assert_eq!(paths.map(|path| needed.contains(path)), [true, false, false]);
}

#[test]
fn a_chart_is_rendered_with_its_own_name_and_values() {
    let with_template = |template: &str| {
        read(&[
            ("shop/Chart.yaml", b"apiVersion: v2\r\nname: shop\r\nversion: 1.0.0\r\n"),
            ("shop/values.yaml", b"size: large"),
            ("shop/motto.txt", b"kind: words"),
            ("shop/templates/_helpers.tpl", br#"{{ define "name" }}{{ .Release.Name }}-settings{{ end }}"#),
            ("shop/templates/settings.yaml", template.as_bytes()),
            ("pod.yaml", POD.as_bytes()),
        ])
    };
    let manifests = with_template(
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: {{ include \"name\" . }} }\n\
         data: {size: {{ .Values.size }}, motto: {{ .Files.Get \"motto.txt\" | quote }} }",
    );
    assert_eq!((manifests.problems.len(), manifests.notes.len(), manifests.objects.len()), (0, 0, 2));
    let FoundObject { value, origin } = &manifests.objects[0];
    assert_eq!((value.name(), origin.file.as_str()), ("shop-settings", "shop/templates/settings.yaml"));
    assert_eq!(value["data"], serde_json::json!({"size": "large", "motto": "kind: words"}));

    let broken = with_template("kind: {{ .Values.kind }");
    assert_eq!(broken.objects.len(), 1);
    assert!(
        broken.problems[0].to_string().contains("shop/templates/settings.yaml:1"),
        "{:?}",
        broken.problems
    );
}
