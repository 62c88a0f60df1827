//! The groups of students with the same finding, and the differences of right work from the solution.

use labkit_text::Text;

use super::Staff;
use super::names::Names;
use crate::protocol::{CheckFindings, Findings, FindingsRequest, StudentGroup};
use crate::refusal::Refusal;

/// Returns the findings of a lab. A lab that nobody has worked on has none.
pub(super) fn of_lab(staff: &Staff<'_>, request: FindingsRequest) -> Result<Findings, Refusal> {
    let overview = staff.room.grader.overview();
    let names = Names::read(staff.room)?;
    let group = |summary: &Text, students: &[String]| StudentGroup {
        summary: summary.clone(),
        students: students.iter().map(|id| names.by_id(id)).collect(),
    };
    let mut findings = Findings { checks: Vec::new(), is_at_desk: false, differences: Vec::new() };
    let Some(lab) = overview.labs.iter().find(|lab| lab.name == request.lab) else { return Ok(findings) };
    findings.is_at_desk = lab.has_deviations;
    for check in &lab.findings {
        findings.checks.push(CheckFindings {
            check: check.check.clone(),
            title: check.title.clone(),
            groups: check.groups.iter().map(|found| group(&found.summary, &found.students)).collect(),
        });
    }
    findings.differences =
        lab.differences.iter().map(|found| group(&found.summary, &found.students)).collect();
    Ok(findings)
}
