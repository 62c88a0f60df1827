//! Errors, with messages made from those of the `cel` crate.

/// The error of a compilation or an evaluation.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ExprError {
    #[error("{message}")]
    Compile {
        message: String,
        /// Byte offset in the source, if the parser reports one.
        offset: Option<usize>,
    },
    /// The expression's value has another type than the language demands.
    #[error("{0}")]
    ResultType(String),
    #[error("{0}")]
    Evaluate(String),
}

/// An error, with the id of its node in the syntax tree.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct TypeError {
    pub id: u64,
    pub message: String,
}

pub(crate) fn compile_error(source: &str, errors: &cel::ParseErrors) -> ExprError {
    let Some(first) = errors.errors.first() else {
        return ExprError::Compile { message: "not a CEL expression".to_owned(), offset: None };
    };
    let (line, column) =
        (usize::try_from(first.pos.0).unwrap_or(1), usize::try_from(first.pos.1).unwrap_or(1));
    let before: usize = source.split_inclusive('\n').take(line.saturating_sub(1)).map(str::len).sum();
    let offset = (before + column.saturating_sub(1)).min(source.len());
    let message = first.msg.lines().next().unwrap_or_default().to_owned();
    ExprError::Compile { message, offset: Some(offset) }
}

/// Returns the error with its position in the source.
pub(crate) fn located(positions: &cel::common::ast::SourceInfo, error: TypeError) -> ExprError {
    let start = positions.offset_for(error.id).map(|(start, _)| start as usize);
    ExprError::Compile { message: error.message, offset: start }
}
