//! Finds the part of a course's drills that a path names.

use std::path::Path;

use labkit_course::drills;

/// The part of a course's drills to test. `None` stands for all.
#[derive(Debug, Default)]
pub struct DrillSelection {
    pub application: Option<String>,
    pub cause: Option<String>,
}

impl DrillSelection {
    /// If a canonical path leads into the drills of a course, returns the folder of the course, and the part that the path
    /// names. A question of the practice exam is a lab, and no such part.
    pub fn of_path(path: &Path, is_folder: impl Fn(&Path) -> bool) -> Option<(&Path, DrillSelection)> {
        let has_drills =
            |folder: &Path| ["causes", "applications"].iter().any(|name| is_folder(&folder.join(name)));
        let folder =
            path.ancestors().take(5).find(|folder| folder.ends_with(drills::FOLDER) && has_drills(folder))?;
        let parts: Vec<&str> =
            path.strip_prefix(folder).ok()?.iter().filter_map(|part| part.to_str()).collect();
        let (application, inside) = match parts.as_slice() {
            ["questions", ..] => return None,
            inside @ ([] | ["applications"]) => (None, inside),
            ["applications", name, inside @ ..] => (Some(*name), inside),
            inside => (Some(drills::MAIN), inside),
        };
        let cause = match inside {
            ["causes", _] => path.file_stem().map(|name| name.to_string_lossy().into_owned()),
            _ => None,
        };
        Some((folder.parent()?, DrillSelection { application: application.map(str::to_owned), cause }))
    }
}
