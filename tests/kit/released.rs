//! Compares the built-in course with that of release 2718534. The files in `testdata/0.1.0-2718534` must never be regenerated.

use labkit_course::{load_drills, load_lab};

use crate::{course_files, labs};

fn rows(table: &str) -> impl Iterator<Item = (&str, &str)> {
    table.lines().map(|line| line.split_once(' ').unwrap())
}

#[test]
fn the_number_of_a_drill_keeps_its_causes() {
    let catalogue = load_drills(&course_files()).unwrap().unwrap().catalogues.remove(0);
    for (number, causes) in rows(include_str!("testdata/0.1.0-2718534/drills.txt")) {
        let drill = catalogue.draw(number.parse().unwrap());
        let names: Vec<&str> = drill.causes.iter().map(|(name, _)| name.as_str()).collect();
        assert_eq!(names.join(" "), causes, "drill {number}");
    }
    // The table has only the first drills, but students also share higher numbers.
    let causes = (1..=1000).flat_map(|number| catalogue.draw(number).causes);
    let names: Vec<&str> = causes.map(|(name, _)| name.as_str()).collect();
    assert_eq!(labkit_sim::seed::fnv1a(names.join(" ").as_bytes()), 5_287_980_285_517_652_138);
}

/// If this fails after you changed a lab, and the saved work still fits it, record the released lab with
/// `labkit lint LAB --earlier FOLDER`.
#[test]
fn saved_work_can_be_continued() {
    let mut labs = labs();
    labs.extend(["drill-1", "drill-33"].map(|name| load_lab(&course_files(), name).unwrap()));
    let is_lost = |(name, digest): &(&str, &str)| {
        !labs.iter().any(|lab| lab.name() == *name && lab.continues(digest.parse().unwrap()))
    };
    let lost: Vec<_> = rows(include_str!("testdata/0.1.0-2718534/saved.txt")).filter(is_lost).collect();
    assert_eq!(lost, []);
}
