//! Checks that the crate can run in a web page: it uses only libraries without I/O, and of the others only such modules.
//! Clippy bans the wall clock in the whole workspace.

use std::fs;
use std::path::Path;

const DEPENDENCIES: &str = "labkit-work labkit-lab labkit-cluster labkit-sim async-trait base64 clap futures jiff serde serde_json serde_yaml textwrap tokio parking_lot";
const MODULES: [(&str, &str); 2] = [
    ("std::", "cmp collections error ffi fmt future iter marker mem num ops path pin sync time"),
    ("tokio::", "join select sync time"),
];
const FORBIDDEN: [&str; 5] = ["print!", "println!", "dbg!", "disallowed_methods", "labkit_sim::run"];

fn check_folder(folder: &Path) {
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            check_folder(&path);
            continue;
        }
        let source = fs::read_to_string(&path).unwrap();
        assert_eq!(FORBIDDEN.iter().find(|word| source.contains(*word)), None, "{path:?}");
        for (library, allowed) in MODULES {
            for rest in source.split(library).skip(1) {
                let module: String = rest.chars().take_while(char::is_ascii_lowercase).collect();
                assert!(allowed.split(' ').any(|name| name == module), "{path:?} uses {library}{module}");
            }
        }
    }
}

#[test]
fn the_library_does_no_io() {
    let manifest = include_str!("../../Cargo.toml").split_once("[dependencies]\n").unwrap().1;
    let names: Vec<&str> = manifest
        .lines()
        .take_while(|line| !line.is_empty())
        .filter_map(|line| line.split(['.', ' ']).next())
        .collect();
    assert_eq!(names.join(" "), DEPENDENCIES);
    check_folder(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
}
