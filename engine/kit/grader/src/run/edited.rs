//! The inputs that the instructor may save while a run grades: the sheet of the answers, the rosters and the policy.

use std::path::{Path, PathBuf};

use labkit_files::EditableFile;
use labkit_gradebook::{AnswerSheet, Context, SheetFile};
use labkit_text::{Text, text};

use super::error::RunError;
use super::host::Host;
use super::inputs::Inputs;
use super::of_class;
use super::options::RunOptions;
use crate::class_folder::{
    POLICY, describe_problems, is_class_folder, marks_of_results, roster_files, shown_path,
};

/// Reads the sheet in the output folder, which may have none.
pub(super) fn read_sheet(out: &Path) -> Result<SheetFile, RunError> {
    let path = out.join(AnswerSheet::FILE);
    let file = EditableFile::read(&path).map_err(|error| RunError::Read(path.clone(), error))?;
    let saved = file.content().map(|content| AnswerSheet::read(&path.display().to_string(), content));
    Ok(SheetFile { saved: saved.transpose().map_err(RunError::Invalid)?.unwrap_or_default(), file })
}

/// If the desk has stored marks for the results in `out`, merges the edits of the sheet into them, and makes the run use
/// the result.
pub(super) fn add_marks_of_desk(out: &Path, context: &mut Context) -> Result<(), RunError> {
    let file = marks_of_results(out);
    if !file.path().exists() {
        return Ok(());
    }
    let merged = file.change(|marks| {
        marks.take_over(&context.sheet, context.previous.as_ref(), file.empty_rows());
        marks.clone()
    });
    let merged = merged.map_err(|error| RunError::Read(out.to_owned(), error))?;
    context.spreadsheet = Some(std::mem::replace(&mut context.sheet, merged));
    Ok(())
}

/// Reads the rosters and the policy, to notice a later change. A class server notices that by itself.
pub(super) fn read_sources(options: &RunOptions) -> Vec<EditableFile> {
    if options.for_wall {
        return Vec::new();
    }
    let mut paths: Vec<PathBuf> = options.rosters.iter().chain(&options.policy).cloned().collect();
    if is_class_folder(&options.submissions) {
        paths.extend(roster_files(&options.submissions));
        if options.policy.is_none() {
            paths.push(options.submissions.join(POLICY));
        }
    }
    // A pipe can be read only once. The run reports a file that cannot be read when it needs it.
    paths.iter().filter(|path| path.is_file()).filter_map(|path| EditableFile::read(path).ok()).collect()
}

impl Inputs {
    /// Takes in the marks that were saved since the run began, and warns of the other inputs that have changed.
    pub fn read_edits(&mut self, host: &dyn Host, options: &RunOptions) {
        for source in self.sources.iter().filter(|source| source.has_changed().unwrap_or(false)) {
            self.warnings.push(saved_too_late(source.path()));
        }
        let (Some(out), Some(first)) = (&self.gradebook_folder, &self.sheet_file) else { return };
        // A sheet that cannot be used stays as it is, because it differs from the one that was read first.
        let latest = match read_sheet(out) {
            Ok(latest) => latest,
            Err(RunError::Invalid(problems)) => return self.warnings.push(describe_problems(&problems)),
            Err(_) => return,
        };
        let mut edits = latest.saved.marks.edits_since(&first.saved.marks);
        if let Some(terms) = &self.context.class {
            edits.remove_empty_rows();
            if terms.keeps_marks && !edits.is_empty() {
                of_class::store_marks(
                    host,
                    &options.submissions,
                    |marks| marks.set_all(&edits),
                    &mut self.warnings,
                );
            }
        } else if self.context.spreadsheet.is_some()
            && let Err(error) = marks_of_results(out).change(|marks| marks.set_all(&edits))
        {
            // The sheet stays as it is, so the next run finds these edits.
            return self.warnings.push(Text::of_io_error(&error));
        }
        self.context.sheet.set_all(&edits);
        self.sheet_file = Some(latest);
    }
}

pub(super) fn saved_too_late(path: &Path) -> Text {
    text!(
        "{path} was saved during this run, so the grades do not have that change; grade again",
        path = shown_path(path)
    )
}
