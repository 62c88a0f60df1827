//! Templates with their output or their error.

use serde_json::json;

use super::{JsonPath, MissingKeys};
use crate::canonical::go_text;

fn run(template: &str, missing: MissingKeys) -> Result<String, String> {
    let root = json!({"kind": "List", "labels": {"a.b/c": "x"}, "none": [], "items": [
        {"name": "a", "size": 1, "on": true, "ports": [{"port": 80}, {"port": 443}]},
        {"name": "b)", "size": 2, "ratio": 0.5},
        {"name": "c", "size": 3, "on": false, "ports": [{"port": 53}]},
    ]});
    let path = JsonPath::parse(template)?;
    let found = path.find(&root, missing)?;
    Ok(found.into_iter().map(|part| part.into_iter().map(go_text).collect::<Vec<_>>().join(" ")).collect())
}

#[test]
fn templates_find_values() {
    for (template, expected) in [
        ("종류 {.kind}, {$.kind}}", "종류 List, List}"),
        (r#"{"\t\x41\101\u00e9\""}{'\''}"#, "\tAAé\"'"),
        (r"{.labels.a\.b/c}{.labels['a\.b/c']}{.labels.*}|{.labels['a.b/c']}", "xxx|"),
        ("{.items[0].name}{.items[-1].name}{.items[-2].name}", "acb)"),
        ("{.items[1:].size}|{.items[:-1].size}|{.items[::2].size}|{.none[*]}", "2 3|1 2|1 3|"),
        ("{.items[2, 0]['name','size']}", "c a 3 1"),
        ("{..port}", "80 443 53"),
        (r#"{.items[?(@.name=="b)")].size}{.items[?(@.name != 'a')].size}"#, "22 3"),
        ("{.items[?(@.size>=2)].size}|{.items[?(@.ratio<1.5)].size}", "2 3|2"),
        ("{.items[?(@.on)].name}|{.items[?(@.on==false)].name}", "a c|c"),
        ("{range .items[*]}{.size}:{range .ports[*]}{.port},{end};{end}{.kind}", "1:80,443,;2:;3:53,;List"),
        ("{range .none[*]}x{end}y{.absent.more[3]}", "y"),
        ("{range .items[*]}{.size},", "1,2,3,,"),
    ] {
        assert_eq!(run(template, MissingKeys::Allow).as_deref(), Ok(expected), "{template}");
    }
}

#[test]
fn mistakes_have_the_messages_of_kubectl() {
    for (template, expected) in [
        ("{.kind", "unclosed action"),
        ("{.items[0}", "unterminated array"),
        ("{.items[a]}", "invalid array index a"),
        ("{.items[-]}", "array index - is not a number"),
        ("{.items[?(@.on}", "unterminated filter"),
        ("{.items[?(@.on)}", "unclosed array expect ]"),
        ("{\"a}", "unterminated quoted string"),
        (r#"{"\q"}"#, r#"unquote string "\q" error invalid syntax"#),
        ("{.kind,.kind}", "unrecognized character in action: U+002C ','"),
        ("{....kind}", "invalid multiple recursive descent"),
        ("{1.2.3}", "cannot parse number 1.2.3"),
        ("{kind}", "unrecognized identifier kind"),
        ("{end}", "not in range, nothing to end"),
        ("{.absent}", "absent is not found"),
        ("{.kind[0]}", "string is not array or slice"),
        ("{.items[3]}", "array index out of bounds: index 3, length 3"),
        ("{.none[-1]}", "array index out of bounds: index -1, length 0"),
        ("{.items[2:1]}", "starting index 2 is greater than ending index 1"),
        ("{.items[::0]}", "step must be > 0"),
        ("{.labels[?(@.a)]}", "map[a.b/c:x] is not array or slice and cannot be filtered"),
        ("{.items[?(@.size='1')]}", "unrecognized filter operator ="),
        ("{.items[?(@.size=='1')]}", "incompatible types for comparison"),
        ("{.items[?(@.ports[*].port==80)]}", "can only compare one element at a time"),
        ("{range}".repeat(20).as_str(), "more than 12 nested ranges"),
    ] {
        assert_eq!(run(template, MissingKeys::Refuse), Err(expected.to_owned()), "{template}");
    }
}
