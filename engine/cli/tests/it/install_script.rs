//! Tests what `scripts/install` does before it compiles anything.

use labkit_test_host::isolated;

use crate::home::{CommandOutput, Home};

/// Runs the script on a computer that has no compiler of any kind.
fn install(home: &Home, words: &[&str]) -> CommandOutput {
    let mut script = isolated(concat!(env!("CARGO_MANIFEST_DIR"), "/../../scripts/install"));
    script.env("PATH", home.path_with_only(&["bash", "cat", "cut", "dirname", "grep", "gzip", "sed"]));
    script.env("WASI_SYSROOT", home.path());
    CommandOutput::of(script.args(words).current_dir(home.path()).output().unwrap())
}

#[test]
fn missing_tools_are_listed_together_and_the_installed_program_stays() {
    let home = Home::new();
    home.write("prefix/bin/labkit", "earlier");
    let rust = format!("- Rust {} or later", env!("CARGO_PKG_RUST_VERSION"));
    let tools = [&rust, "- a C compiler", "- clang", "- llvm-ar", "- wasi-libc"];
    install(&home, &["--root", "prefix"]).exits_with(1).err_has(&tools);
    assert_eq!(home.read("prefix/bin/labkit"), "earlier");
}

#[test]
fn wrong_arguments_get_the_usage() {
    for words in [&["--prefix", "here"][..], &["--root"], &["here"]] {
        install(&Home::new(), words).exits_with(2).err_has(&["Usage: ./scripts/install [--root DIR]"]);
    }
}
