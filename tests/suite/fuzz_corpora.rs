//! Runs the fuzz targets of `labkit-api` and `labkit-work` on their corpora, as regression tests. The other crates replay their own.

#[path = "../fuzz/src/patches.rs"]
mod patches;
#[path = "../fuzz/src/selectors.rs"]
mod selectors;
#[path = "../fuzz/src/strategic_merge.rs"]
mod strategic_merge;
#[path = "../fuzz/src/work.rs"]
mod work;

/// Runs a target on each file of its corpus.
#[track_caller]
fn replay(target: &str, run: impl Fn(&[u8])) {
    let files = crate::support::entries(format!("tests/fuzz/corpus/{target}"));
    assert!(!files.is_empty());
    for file in files {
        println!("{}", file.display());
        run(&std::fs::read(file).unwrap());
    }
}

#[test]
fn the_corpora_of_selectors_and_patches_cause_no_failure() {
    replay("selectors", selectors::run);
    replay("patches", patches::run);
    replay("strategic_merge", strategic_merge::run);
}

#[test]
fn the_corpus_of_work_causes_no_failure() {
    replay("work", work::run);
}
