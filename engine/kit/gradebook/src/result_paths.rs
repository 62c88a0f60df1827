//! The names of the folders and files for the results of a lab and of a student.

use std::path::{Path, PathBuf};

use labkit_sim::seed::fnv1a;

/// The instructor's decisions and the teams of each lab, in the folder of `--out`.
pub const DECISIONS_IN_RESULTS: &str = ".decisions.json";
pub const TEAMS_IN_RESULTS: &str = ".teams";

/// The pictures of the runs, in the folder of a lab.
pub const PICTURES: &str = ".pictures";

/// Maximum length of a file name that is derived from a student's name, in bytes.
const NAME_MAX: usize = 120;

/// Returns the name of the subfolder. A lab named `reports` gets `reports_`, which cannot be a lab's name.
pub fn folder_name(lab: &str) -> &str {
    if lab == "reports" { "reports_" } else { lab }
}

/// Returns the path of a student's JSON report in the folder of a gradebook.
pub(crate) fn report_in_course(out: &Path, lab: &str, student: &str) -> PathBuf {
    out.join(folder_name(lab)).join("reports").join(format!("{}.json", file_name(student)))
}

/// Returns the path of the picture of a student's run in the folder of a lab.
pub fn picture_path(folder: &Path, student: &str) -> PathBuf {
    folder.join(PICTURES).join(format!("{}.b64", file_name(student)))
}

/// Derives a file name from a student's name. Letters and digits of any script, `-`, `_`, `.` and blanks stay, and
/// other characters become %XX. A name that is too long is shortened and gets a hash.
pub fn file_name(student: &str) -> String {
    let mut name = String::new();
    for (index, c) in student.chars().enumerate() {
        if c.is_alphanumeric() || c == '-' || c == '_' || ((c == '.' || c == ' ') && index > 0) {
            name.push(c)
        } else {
            c.encode_utf8(&mut [0; 4]).bytes().for_each(|byte| name.push_str(&format!("%{byte:02X}")))
        }
    }
    if name.len() > NAME_MAX {
        let number = fnv1a(student.as_bytes());
        name.truncate(name.floor_char_boundary(NAME_MAX));
        name.push_str(&format!("%-{number:016x}"));
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn report_file_names_are_safe_and_unique() {
        assert_eq!(file_name("김민수_12"), "김민수_12");
        assert_eq!(file_name("../x"), "%2E.%2Fx");
        assert_eq!(file_name("a%2Fb"), "a%252Fb");
        assert_eq!(file_name("a\\x1b"), "a%5Cx1b");
        let one = file_name(&"가".repeat(200));
        let other = file_name(&"가".repeat(201));
        assert!(one != other && one.len() < 160, "{one} {other}");
    }
}
