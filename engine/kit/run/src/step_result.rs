//! The result of a step.

use labkit_reports::report::{StepReport, is_translated, shortened};
use labkit_text::Text;

/// Output of a step, or its error. Both have the wording of the tool that the step replaces. Only labkit's own errors are
/// translated.
pub type StepResult = Result<String, StepFailure>;

/// The error of a failed step, and its output before the error.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StepFailure {
    pub output: String,
    pub error: Text,
}

impl From<Text> for StepFailure {
    fn from(error: Text) -> StepFailure {
        StepFailure { output: String::new(), error }
    }
}

impl From<String> for StepFailure {
    fn from(error: String) -> StepFailure {
        Text::plain(error).into()
    }
}

impl From<labkit_cluster::client::Error> for StepFailure {
    fn from(error: labkit_cluster::client::Error) -> StepFailure {
        error.to_string().into()
    }
}

pub fn set_outcome(report: &mut StepReport, outcome: StepResult) {
    let (output, error) = match outcome {
        Ok(output) => (output, None),
        Err(failure) => (failure.output, Some(failure.error.map(|error| shortened(error.to_owned())))),
    };
    report.output = shortened(output);
    report.error = error.clone().map(String::from);
    report.localized_error = error.filter(is_translated);
}
