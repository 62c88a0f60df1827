//! Identifies the source that labkit was built from. `build.rs` computes the digest.
//!
//! Invariants: only `cli` and `web` depend on this crate, because every edit of the engine rebuilds it. The digest does not
//! depend on Git, the target, the profile or the location of the source.

/// A digest of the engine's source, in hexadecimal digits.
pub const BUILD: &str = env!("LABKIT_BUILD");

/// The content of the WebAssembly module's custom section `labkit.release`: a `labkit_work::Release` as JSON.
pub const MODULE_STAMP: &str =
    concat!(r#"{"labkit":""#, env!("CARGO_PKG_VERSION"), r#"","build":""#, env!("LABKIT_BUILD"), r#""}"#);
