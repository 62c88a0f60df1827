//! Judges the share of the points that a student earns by pasting the open commands of the pages.

use labkit_reports::report::Pasted;
use labkit_text::{Text, text};

use crate::lint::LintResult;

/// If pasting earns a larger share of the points, the author gets advice.
const LAB_PERCENT_MAX: u32 = 50;
const COURSE_PERCENT_MAX: u32 = 25;

#[derive(Debug)]
pub(crate) struct PastedShare {
    /// Includes the advice if the share is too large.
    pub description: Text,
    pub is_too_large: bool,
}

impl PastedShare {
    pub fn of_lab(pasted: Pasted) -> PastedShare {
        PastedShare::new(pasted, LAB_PERCENT_MAX)
    }

    /// Returns the number of labs that were measured with their total share, if there are several.
    pub fn of_course(results: &[LintResult]) -> Option<(usize, PastedShare)> {
        let all: Vec<Pasted> = results.iter().filter_map(|result| result.pasted).collect();
        if all.len() < 2 {
            return None;
        }
        let points = all.iter().map(|lab| lab.points).sum();
        let points_max = all.iter().map(|lab| lab.points_max).sum();
        Some((all.len(), PastedShare::new(Pasted { points, points_max }, COURSE_PERCENT_MAX)))
    }

    fn new(Pasted { points, points_max }: Pasted, percent_max: u32) -> PastedShare {
        let percent = (100 * points).div_ceil(points_max.max(1));
        let share = text!("pasting the open commands earns {points} of {points_max} points ({percent}%)");
        if percent <= percent_max {
            return PastedShare { description: share, is_too_large: false };
        }
        let description = text!(
            "{share}. To stay within {percent_max}%, put {{{{fold}}}} before the commands that solve a task."
        );
        PastedShare { description, is_too_large: true }
    }
}
