//! Converts the settings and the gradebook in a folder that release 0.1.0 has served. `labkit_grader::class_work` converts
//! its work.

use std::{fs, io};

use jiff::SignedDuration;

use super::{Folder, Settings};

/// The gradebook that the wall made for each download.
const GRADEBOOK: &str = ".grades";

impl Folder {
    /// Takes over the gradebook, and gives each exam without an end the duration of its lab. `minutes_of` returns `None` for
    /// a lab that has left the course.
    pub(crate) fn convert_earlier(
        &self,
        settings: &mut Settings,
        minutes_of: impl Fn(&str) -> Option<u32>,
    ) -> io::Result<()> {
        for (lab, exam) in &mut settings.exams {
            let Some(minutes) = minutes_of(lab) else { continue };
            let duration = SignedDuration::from_mins(minutes.into());
            exam.closes = exam.closes.or_else(|| exam.opens?.checked_add(duration).ok());
        }
        let gradebook = self.0.join(GRADEBOOK);
        if gradebook.is_dir() && !self.gradebook().exists() {
            fs::rename(gradebook, self.gradebook())?;
        }
        Ok(())
    }

    /// Deletes a gradebook that has not been taken over, because it names the students.
    pub(super) fn remove_earlier_gradebook(&self) -> io::Result<()> {
        let gradebook = self.0.join(GRADEBOOK);
        if gradebook.exists() { fs::remove_dir_all(gradebook) } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: &str = include_str!("../../../../cli/tests/samples/0.1.0-f5be279c/class/class/class.json");

    #[test]
    fn only_an_exam_without_an_end_gets_one_and_the_gradebook_is_kept() {
        let class = tempfile::tempdir().unwrap();
        let folder = Folder::create(class.path()).unwrap();
        fs::create_dir(class.path().join(GRADEBOOK)).unwrap();
        let end_of = |text: &str| {
            let mut settings: Settings = serde_json::from_str(text).unwrap();
            folder.convert_earlier(&mut settings, |_| Some(30)).unwrap();
            settings.exams["quiz"].closes.unwrap().to_string()
        };
        assert_eq!(end_of(SAMPLE), "2026-12-31T14:09:16Z");
        assert_eq!(end_of(&SAMPLE.replace(r#""2026-12-31T14:09:16Z""#, "null")), "2026-12-31T14:39:04Z");
        assert!(folder.gradebook().is_dir());
    }
}
