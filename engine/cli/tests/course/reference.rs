//! Another course can refer to a built-in lab.

use labkit_course::{BuiltInCourse, Examples, LabFolder, MemoryFiles, load_course, with_built_in};

use crate::files::{CourseFiles, valid};

/// The lab keeps its version with another title, and can lose its last task.
pub fn check(lab: &LabFolder) {
    assert_eq!(refer_to(lab, "title: Mine").version(), lab.version());

    let kept = &lab.lab.tasks[..lab.lab.tasks.len().max(2) - 1];
    let ids: Vec<&str> = kept.iter().map(|task| task.id.as_str()).collect();
    let cut = refer_to(lab, &format!("tasks: [{}]", ids.join(", ")));
    assert_eq!(cut.lab.tasks.len(), kept.len());
    assert!(cut.invalid.is_empty(), "{:?}", cut.invalid);
}

/// Loads the lab from a course whose only entry has this field.
fn refer_to(lab: &LabFolder, field: &str) -> LabFolder {
    let name = lab.name();
    let session = format!("{{id: one, title: One, labs: [{{lab: builtin:{name}, {field}}}]}}");
    let text = format!("apiVersion: labkit.dev/v1\nkind: Course\ntitle: Mine\nsessions: [{session}]\n");
    let files = MemoryFiles([("course.yaml".to_owned(), text.into_bytes())].into());
    let files = valid(with_built_in(Box::new(files), BuiltInCourse::new(Box::new(CourseFiles))));
    valid(load_course(files.as_ref(), Examples::Load)).labs.remove(&format!("builtin/{name}")).unwrap()
}
