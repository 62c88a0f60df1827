//! Observations about objects that do not fail. They decide whether an answer may say that nothing is wrong.

use labkit_objects::Id;
use labkit_text::Text;

use crate::answer::Link;

#[derive(Debug, Default)]
pub(crate) struct Notes {
    /// Observations that may be the sign of a failure, such as a recent restart. With one of them, labkit does not reassure.
    pub doubts: Vec<Text>,
    /// Whether a pod has failed within the period, and works again.
    pub has_lapse: bool,
    /// Settings that work, but that may not do what their author meant.
    pub remarks: Vec<Link>,
    /// The results of requests that labkit has tried, each with the object that it was for.
    pub answers: Vec<(Id, Text)>,
}

impl Notes {
    pub fn add_doubt(&mut self, doubt: Text) {
        if !self.doubts.contains(&doubt) {
            self.doubts.push(doubt);
        }
    }

    pub fn add_answer(&mut self, id: &Id, text: Text) {
        let answer = (id.clone(), text);
        if !self.answers.contains(&answer) {
            self.answers.push(answer);
        }
    }
}
