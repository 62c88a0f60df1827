use super::*;

const NOTE: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: note}\ndata: {text: 안녕}\n";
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
        ("chart/Chart.yaml", b"apiVersion: v2"),
        ("chart/templates/web.yaml", b"kind: {{ .Values.kind }"),
    ]);
    let notes = Text::joined(&manifests.notes, "\n").en;
    for part in ["note.yaml:1 is applied, and old/note.yaml:1 is not", "compose.yaml has no", "Helm"] {
        assert!(notes.contains(part), "{notes}");
    }
    assert_eq!(manifests.problems, []);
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
