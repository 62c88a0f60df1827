//! Writes the results of a class as JSON, with the statistics, copies and groups that are computed from them.

use labkit_work::Release;
use serde::Serialize;
use serde_json::Value;

use crate::copies::Finding;
use crate::groups::{CheckGroups, DifferenceGroup};
use crate::report::{CheckStatistics, ClassReport};

/// The JSON of a class: the stored report, followed by everything that is computed from it.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct AnalyzedClass {
    #[serde(flatten)]
    report: Value,
    made_with: Release,
    statistics: Vec<CheckStatistics>,
    copies: Vec<Finding>,
    findings: Vec<CheckGroups>,
    differences: Vec<DifferenceGroup>,
}

impl ClassReport {
    /// Formats the results of the class as JSON.
    pub fn to_json(&self) -> String {
        let mut json = serde_json::to_value(self).expect("a report is plain data");
        for (index, graded) in self.submissions.iter().enumerate() {
            let row = &mut json["submissions"][index];
            // JavaScript and jq round integers above 2^53.
            row["seedText"] = graded.seed.to_string().into();
            if graded.is_pending() {
                row["isPending"] = true.into();
            }
        }
        let analyzed = AnalyzedClass {
            report: json,
            made_with: Release::current(),
            statistics: self.statistics(),
            copies: self.copies(),
            findings: self.findings(),
            differences: self.differences(),
        };
        let json = serde_json::to_value(analyzed).expect("a report is plain data");
        format!("{json:#}\n")
    }
}
