//! Recognizes the names of copies, and decides which of two files counts if both define an object.
//!
//! Names must be in Unicode NFC.

use std::cmp::Reverse;
use std::sync::LazyLock;

use regex::{Captures, Regex};

/// Matches the names of copies: `submission (1)`, `submission copy 2`, `submission - Copy (2)`, `submission-1`,
/// `Copy of submission`.
static COPY: LazyLock<Regex> = LazyLock::new(|| {
    let copied =
        r"(?: -)? (?:copy|복사본|사본)(?: ?\(?(?<copy>\d+)\)?)?|의 사본| ?\((?<download>\d+)\)| (?<mac>\d+)";
    // After `-7`, Canvas appends a UUID.
    let again = r"-(?<again>\d{1,2})|-(?<uuid>[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})";
    let pattern = format!(r"^(?:copy of |사본 - )?(?<stem>.+?)(?:{again}|{copied})?$");
    Regex::new(&pattern).expect("the pattern is valid")
});

/// Matches the names of earlier versions: `deploy_old.yaml`, `backup-deploy.yaml`, `deploy.bak2.yaml`
static BACKUP_NAME: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"(?:^|[-_. (])(?:old|bak|backup|orig|original|copy|백업|이전)\d*[-_. )]")
        .expect("the pattern is valid")
});

/// How well a file name matches. The greatest value is the best match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct NameMatch {
    /// Number that a platform adds when a student submits again. The last submission counts.
    resubmission: u32,
    is_exact: bool,
    /// The number that an operating system or a browser has given a copy.
    copy: u32,
}

/// Compares a file name with the wanted one. Accepts changes by operating systems, browsers and platforms: upper case,
/// `.yml`, `.yaml.txt`, `(1)`.
pub fn match_name(wanted: &str, name: &str) -> Option<NameMatch> {
    if wanted == name {
        return Some(NameMatch { resubmission: 0, is_exact: true, copy: 0 });
    }
    let wanted = normalize(wanted);
    let name = normalize(name);
    let (stem, extension) = name.rsplit_once('.')?;
    let (wanted_stem, wanted_extension) = wanted.rsplit_once('.')?;
    let copy = COPY.captures(stem)?;
    if extension != wanted_extension || (stem != wanted_stem && &copy["stem"] != wanted_stem) {
        return None;
    }
    let number = |group: &str| copy.name(group).and_then(|number| number.as_str().parse().ok()).unwrap_or(0);
    let resubmission = if stem == wanted_stem {
        0
    } else if copy.name("uuid").is_some() {
        // Canvas adds a UUID only after it has used up its numbers.
        u32::MAX
    } else {
        number("again")
    };
    Some(NameMatch {
        resubmission,
        is_exact: false,
        copy: number("copy") + number("download") + number("mac"),
    })
}

/// Returns the name that a file had before it was copied or uploaded again: `web.yaml` for `Web (1).yml`.
fn original_name(name: &str) -> String {
    let name = normalize(name);
    let Some((stem, extension)) = name.rsplit_once('.') else { return name };
    COPY.captures(stem).map_or_else(|| name.clone(), |copy| format!("{}.{extension}", &copy["stem"]))
}

/// Orders the files of a folder. Of two files that define one object, the greater one counts. The first field that differs
/// decides.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Precedence {
    /// Whether neither the file nor a folder around it is named as an earlier version.
    is_current: bool,
    depth: Reverse<usize>,
    is_visible: bool,
    /// With numbers of equal width, so that `week10` follows `week9`.
    original_path: (String, String),
    name: Option<NameMatch>,
}

/// Ranks a file among those of its folder.
pub fn precedence(path: &str) -> Precedence {
    let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
    let original = original_name(name);
    let is_backup = BACKUP_NAME.is_match(&original)
        || folder.split('/').any(|part| BACKUP_NAME.is_match(&format!("{}.", part.to_lowercase())));
    Precedence {
        is_current: !is_backup,
        depth: Reverse(path.matches('/').count()),
        is_visible: !path.split('/').any(|part| part.starts_with('.')),
        original_path: (with_wide_numbers(folder), with_wide_numbers(&original)),
        name: match_name(&original, name),
    }
}

/// Pads each number with zeros, so that names sort in numerical order.
fn with_wide_numbers(name: &str) -> String {
    static NUMBER: LazyLock<Regex> = LazyLock::new(|| Regex::new("[0-9]+").expect("the pattern is valid"));
    NUMBER.replace_all(name, |number: &Captures<'_>| format!("{:0>20}", &number[0])).into_owned()
}

/// Whether a file or folder is not a person's work: the store of Git or npm, a resource fork of macOS, or a lock of Emacs.
pub fn is_left_by_tool(name: &str) -> bool {
    name == ".git" || name == "node_modules" || name.starts_with("._") || name.starts_with(".#")
}

/// Normalizes a file name: lower case, and `.yaml` as the only ending for YAML.
fn normalize(name: &str) -> String {
    let name = name.trim().to_lowercase();
    let is_yaml = |name: &str| name.ends_with(".yaml") || name.ends_with(".yml");
    // Windows hides the `.txt` that it appends.
    let name = name.strip_suffix(".txt").filter(|name| is_yaml(name)).unwrap_or(&name);
    name.strip_suffix(".yml").map_or_else(|| name.to_owned(), |stem| format!("{stem}.yaml"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_current_version_of_a_file_takes_precedence() {
        for (other, current) in [
            ("web_old.yaml", "web.yaml"),
            ("web (백업).yaml", "k8s/web.yaml"),
            ("web.bak2.yaml", "gold.yaml"),
            ("web (1).yaml", "web.yaml"),
            ("web.yaml", "web-1.yaml"),
            ("old/web.yaml", ".deploy/web.yaml"),
            ("k8s - Copy/web.yaml", "k8s/web.yaml"),
            ("src/examples/web.yaml", ".deploy/web.yaml"),
            (".history/web_20261005.yaml", "deploy/web.yaml"),
            ("week9/web.yaml", "week10/web.yaml"),
            ("web-v1.yaml", "web-v2.yaml"),
        ] {
            assert!(precedence(other) < precedence(current), "{other} {current}");
        }
    }
}
