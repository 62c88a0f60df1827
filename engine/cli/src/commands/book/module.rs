//! Finds the engine's WebAssembly module, and checks that it is from the same source as this binary. With another module,
//! a student's page and the instructor's grader could disagree.

use std::io::Read;
use std::path::Path;

use flate2::bufread::GzDecoder;
use labkit_built_in::ENGINE_MODULE;
use labkit_screen::{Failure, cannot_read};
use labkit_text::{Text, text};
use labkit_work::Release;

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];
/// The magic number and the version of WebAssembly's binary format.
const PREAMBLE: &[u8] = b"\0asm\x01\0\0\0";
const CUSTOM_SECTION_ID: u8 = 0;
/// The name of the custom section that `labkit-web` declares.
const STAMP_SECTION: &[u8] = b"labkit.release";

/// Why a file cannot be this binary's engine.
enum ModuleError {
    NotGzip,
    NotWebAssembly,
    Damaged,
    Unstamped,
    OtherRelease(Release),
}

/// Returns the compressed module of `--engine`, else the one in this binary, if it has one.
pub fn find(file: Option<&Path>) -> Result<Option<Vec<u8>>, Failure> {
    let (name, module) = match file {
        Some(file) => {
            let module = std::fs::read(file).map_err(|error| cannot_read(file, &error))?;
            (Text::plain(file.display().to_string()), module)
        }
        None if ENGINE_MODULE.is_empty() => return Ok(None),
        None => (text!("the file that LABKIT_ENGINE named when labkit was built"), ENGINE_MODULE.to_vec()),
    };
    match check(&module) {
        Ok(()) => Ok(Some(module)),
        Err(error) => Err(Failure::usage(error.message(name)).next(text!(
            "run ./scripts/install in labkit's repository to install labkit with a matching engine, and omit --engine"
        ))),
    }
}

fn check(compressed: &[u8]) -> Result<(), ModuleError> {
    if !compressed.starts_with(&GZIP_MAGIC) {
        return Err(ModuleError::NotGzip);
    }
    let mut module = Vec::new();
    GzDecoder::new(compressed).read_to_end(&mut module).map_err(|_| ModuleError::Damaged)?;
    let release: Release = serde_json::from_slice(stamp(&module)?).map_err(|_| ModuleError::Damaged)?;
    if release.is_current() { Ok(()) } else { Err(ModuleError::OtherRelease(release)) }
}

/// Returns the content of the stamp's section. Reads all sections, to detect one that is cut off.
fn stamp(module: &[u8]) -> Result<&[u8], ModuleError> {
    let mut sections = module.strip_prefix(PREAMBLE).ok_or(ModuleError::NotWebAssembly)?;
    let mut stamp = None;
    while let Some(&id) = sections.split_off_first() {
        let mut content = take_bytes(&mut sections)?;
        if id == CUSTOM_SECTION_ID && take_bytes(&mut content)? == STAMP_SECTION {
            stamp = Some(content);
        }
    }
    stamp.ok_or(ModuleError::Unstamped)
}

/// Takes a 32-bit length in LEB128, and then that many bytes.
fn take_bytes<'a>(input: &mut &'a [u8]) -> Result<&'a [u8], ModuleError> {
    let mut length = 0;
    for shift in (0..u32::BITS).step_by(7) {
        let byte = input.split_off_first().ok_or(ModuleError::Damaged)?;
        length |= usize::from(byte & 0x7f) << shift;
        if byte & 0x80 == 0 {
            return input.split_off(..length).ok_or(ModuleError::Damaged);
        }
    }
    Err(ModuleError::Damaged)
}

impl ModuleError {
    fn message(self, file: Text) -> Text {
        let current = Release::current();
        match self {
            ModuleError::NotGzip => text!("{file} is not compressed with gzip"),
            ModuleError::NotWebAssembly => text!("{file} is not a WebAssembly module"),
            ModuleError::Damaged => text!("{file} is truncated or damaged"),
            ModuleError::Unstamped => {
                text!("{file} names no release, so it is not the engine of labkit {current}")
            }
            ModuleError::OtherRelease(release) => {
                text!("{file} is the engine of labkit {release}, but this is labkit {current}")
            }
        }
    }
}
