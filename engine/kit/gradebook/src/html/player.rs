//! The book's player in the report: the picture of a student's run, and the script that plays it.

use std::io::Write;
use std::sync::LazyLock;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::write::ZlibEncoder;
use labkit_reports::picture::{Excerpt, Selection};
use labkit_templates::catalogue_script;
use labkit_text::Language;
use regex::Regex;
use serde::Serialize;
use sha2::{Digest, Sha256};

/// Maximum number of messages in a picture.
const MESSAGES_MAX: usize = 120;

/// Maximum size of a packed picture, in bytes.
const PACKED_MAX: usize = 16 << 10;

macro_rules! theme {
    ($($file:literal),*) => { concat!($(include_str!(concat!("../../../../../book/theme/", $file))),*) };
}

const STYLE: &str = theme!("picture/standalone.css", "picture/picture.css");

/// The player's JavaScript modules, each after those that it imports.
const MODULES: &str = theme!(
    "book/particles.js",
    "book/messages.js",
    "book/page.js",
    "picture/frames.js",
    "picture/captions.js",
    "picture/labels.js",
    "picture/pods.js",
    "picture/plane.js",
    "picture/layout.js",
    "picture/routes.js",
    "picture/shapes.js",
    "picture/sparks.js",
    "picture/stage.js",
    "picture/narration.js",
    "picture/inspector.js",
    "picture/player.js",
    "picture/report.js"
);

static IMPORT: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"(?m)^import \{([^}]*)\} from .*\n").expect("the pattern is valid"));

/// Returns the picture of a run as compressed JSON in Base64, or `None` if it has no frames or is too large.
pub fn pack(excerpt: &Excerpt) -> Option<String> {
    let picture = excerpt.picture(&Selection::default(), MESSAGES_MAX).ok()?;
    let mut encoder = ZlibEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(&serde_json::to_vec(&picture).ok()?).ok()?;
    let packed = STANDARD.encode(encoder.finish().ok()?);
    (!picture.frames.is_empty() && packed.len() <= PACKED_MAX).then_some(packed)
}

/// The style and the script of the player, for embedding in a report.
#[derive(Serialize)]
pub(super) struct Player {
    style: &'static str,
    script: Script,
}

/// The modules and their messages as one script.
#[derive(Serialize)]
struct Script {
    text: String,
    /// The report's security policy allows only the script with this digest.
    digest: String,
}

impl Player {
    pub(super) fn new(language: Language) -> Player {
        // Browsers compute the digest after they have converted the line ends.
        let text = catalogue_script(MODULES, language) + &IMPORT.replace_all(&MODULES.replace('\r', ""), "");
        let digest = STANDARD.encode(Sha256::digest(&text));
        Player { style: STYLE, script: Script { text, digest } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_modules_can_share_one_scope() {
        let declaration =
            Regex::new(r"(?m)^(?:export )?(?:async )?(?:function|const|let|class) (\w+)").unwrap();
        let declared: Vec<String> =
            declaration.captures_iter(MODULES).map(|found| found[1].to_owned()).collect();
        let imports: Vec<String> = IMPORT.captures_iter(MODULES).map(|found| found[1].to_owned()).collect();
        let imported = imports.iter().flat_map(|names| names.split(',')).map(str::trim);
        for name in imported.filter(|name| !name.is_empty()).chain(declared.iter().map(String::as_str)) {
            assert_eq!(declared.iter().filter(|other| *other == name).count(), 1, "{name}");
        }
    }
}
