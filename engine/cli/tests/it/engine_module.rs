//! `--engine` accepts only a whole module from the binary's own source.

use std::io::Write;

use flate2::Compression;
use flate2::write::GzEncoder;
use labkit_stamp::{BUILD, MODULE_STAMP};

use crate::home::Home;

/// Returns a compressed module that has the right stamp and no code.
pub fn matching_module() -> Vec<u8> {
    gzip(&module("labkit.release", MODULE_STAMP))
}

/// Returns a module with an empty section of types, and a custom section whose length is padded as LLVM pads it.
fn module(section: &str, content: &str) -> Vec<u8> {
    let length = (1 + section.len() + content.len()) as u8;
    let header = [0, length | 0x80, 0x80, 0x80, 0x80, 0, section.len() as u8];
    [b"\0asm\x01\0\0\0\x01\x01\0", &header[..], section.as_bytes(), content.as_bytes()].concat()
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

#[track_caller]
fn check_refused(file: &[u8], cause: &str) {
    let home = Home::with_samples("0.1.0-f5be279c/class");
    home.write("engine.gz", file);
    for command in ["book build --out new", "class serve new --listen 127.0.0.1:0"] {
        let words: Vec<&str> = command.split(' ').chain(["--engine", "engine.gz"]).collect();
        home.run(&words).exits_with(2).err_has(&["engine.gz", cause]);
        assert!(!home.path().join("new").exists(), "{command}");
    }
}

#[test]
fn a_module_of_another_release_or_build_is_refused() {
    let other_build = MODULE_STAMP.replace(BUILD, "00000000");
    check_refused(&gzip(&module("labkit.release", &other_build)), "(build 00000000)");
    check_refused(&gzip(&module("labkit.release", r#"{"labkit":"99.0.0"}"#)), "engine of labkit 99.0.0");
    check_refused(&gzip(&module("name", MODULE_STAMP)), "names no release");
}

#[test]
fn a_damaged_module_is_refused() {
    let plain = module("labkit.release", MODULE_STAMP);
    let compressed = gzip(&plain);
    check_refused(&plain, "not compressed with gzip");
    check_refused(&gzip(b"<html>"), "not a WebAssembly module");
    check_refused(&compressed[..compressed.len() - 1], "truncated or damaged");
    check_refused(&gzip(&plain[..plain.len() - 1]), "truncated or damaged");
}
