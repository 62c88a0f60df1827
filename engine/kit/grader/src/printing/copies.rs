//! Prints the submissions that may be copies, with the evidence.

use labkit_gradebook::Gradebook;
use labkit_screen::{Screen, Style};
use labkit_text::text;

use super::list_ids;

/// Maximum number of students that are listed for a finding, and the maximum width of an id.
const STUDENTS_MAX: usize = 20;
const ID_WIDTH_MAX: usize = 40;

/// Returns the findings for these labs. Empty if there are none.
pub fn lines(screen: &Screen, gradebook: &Gradebook, labs: &[&str]) -> Vec<String> {
    let mut lines = Vec::new();
    let classes = gradebook.labs.iter().map(|lab| &lab.class);
    for class in classes.filter(|class| labs.contains(&class.lab.as_str())) {
        let lab = &class.lab;
        let findings = class.copies();
        if findings.is_empty() {
            continue;
        }
        let head = text!("Possible copies in {lab} (no points were deducted):");
        lines.extend(screen.wrap("", screen.paint(Style::Yellow, head)));
        for finding in findings {
            lines.extend(screen.wrap("  ", list_ids(screen, &finding.students, STUDENTS_MAX, ID_WIDTH_MAX)));
            for evidence in &finding.evidence {
                lines.extend(screen.wrap("    ", format!("- {}", screen.localize(evidence.text()))));
            }
        }
    }
    lines
}
