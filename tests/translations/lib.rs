//! Supplies the built-in translations to a test program, as a host does to labkit. A program that expects a translated
//! message links this crate with `use labkit_test_translations as _;`.

ctor::declarative::ctor! {
    /// Runs before `main`, because the test harness has no place for code that all tests need.
    #[ctor(unsafe)]
    fn supply() {
        labkit_translations::supply();
    }
}
