//! Messages in the user's language. English is in the source, and each other language has one catalogue in gettext's
//! format: `locales/LANGUAGE.po` in the crate `translations`, or in a course.
//!
//! - `language`: BCP 47 tags.
//! - `text`: a text in all its languages, as labs write it and reports store it.
//! - `message`: [`text!`], which formats a message; `pieces` splits its template, and `particles` completes Korean.
//! - `io_error`: the reasons of I/O errors.
//! - `catalogue`: the translations; `po` reads and writes their files, and `plural` selects a form.
//!
//! Invariants: a [`Text`] is formatted in all languages at once, so it does not depend on the locale of the process that
//! made it. A missing translation falls back to English. The values of placeholders are never changed.

mod catalogue;
mod io_error;
mod language;
mod message;
mod particles;
mod pieces;
mod plural;
mod po;
mod text;

pub use catalogue::{Catalogue, Entry, install, installed, plural_form, supply};
#[doc(hidden)]
pub use labkit_placeholders::values;
pub use language::Language;
pub use message::{AsText, Message, placeholders};
pub use po::{CatalogueError, template};
pub use text::{Text, from_string_or_mapping, with_languages};
