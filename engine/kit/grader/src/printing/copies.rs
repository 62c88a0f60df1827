//! Prints the submissions that may be copies, with the evidence.

use labkit_screen::layout::truncate;
use labkit_screen::{Screen, Style};
use labkit_text::text;

use crate::gradebook::Gradebook;

/// Maximum number of students that are listed for a finding, and the maximum width of an id.
const STUDENTS_MAX: usize = 20;
const ID_WIDTH_MAX: usize = 40;

/// Returns the findings for these labs. Empty if there are none.
pub fn lines(screen: &Screen, gradebook: &Gradebook, labs: &[&str]) -> Vec<String> {
    let mut lines = Vec::new();
    for class in
        gradebook.labs.iter().map(|lab| &lab.class).filter(|class| labs.contains(&class.lab.as_str()))
    {
        let lab = &class.lab;
        let findings = class.copies();
        if findings.is_empty() {
            continue;
        }
        let head = text!("Possible copies in {lab} (no points were deducted):");
        lines.extend(screen.wrap("", screen.paint(Style::Yellow, head)));
        for finding in findings {
            let mut names: Vec<String> =
                finding.students.iter().take(STUDENTS_MAX).map(|id| truncate(id, ID_WIDTH_MAX)).collect();
            let more = finding.students.len() - names.len();
            names.extend((more > 0).then(|| screen.localize(text!("and {more} more", context = "students"))));
            lines.extend(screen.wrap("  ", names.join(", ")));
            let evidence =
                finding.evidence.iter().map(|evidence| format!("- {}", screen.localize(evidence.text())));
            lines.extend(evidence.flat_map(|line| screen.wrap("    ", line)));
        }
    }
    lines
}
