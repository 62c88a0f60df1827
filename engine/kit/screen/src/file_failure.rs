//! Describes a file that cannot be read or written.

use std::io::{Error, ErrorKind};
use std::path::Path;

use labkit_text::{Text, text};

use crate::failure::Failure;

pub fn cannot_read(path: &Path, error: &Error) -> Failure {
    let path = path.display();
    let reason = Text::of_io_error(error);
    Failure::usage(text!("cannot read {path}: {reason}"))
}

pub fn cannot_write(path: &Path, error: &Error) -> Failure {
    let path = path.display();
    let reason = Text::of_io_error(error);
    write_failure(text!("cannot write {path}: {reason}"), error)
}

pub fn cannot_create(path: &Path, error: &Error) -> Failure {
    let path = path.display();
    let reason = Text::of_io_error(error);
    write_failure(text!("cannot create {path}: {reason}"), error)
}

/// Adds the next step for a full disk or a folder without permission.
pub fn write_failure(message: Text, error: &Error) -> Failure {
    let failure = Failure::usage(message);
    match error.kind() {
        _ if is_disk_full(error) => failure.next(text!("free up space on that disk, then try again")),
        ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem => {
            failure.next(text!("use a writable folder"))
        }
        _ => failure,
    }
}

/// Whether the disk or the user's quota on it is full.
pub fn is_disk_full(error: &Error) -> bool {
    matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_errors_are_translated_and_have_a_next_step() {
        let path = Path::new("/x");
        let full = cannot_write(path, &ErrorKind::StorageFull.into());
        assert_eq!(full.message.en, "cannot write /x: no storage space");
        assert_eq!(
            full.message.for_language(labkit_text::Language::Ko),
            "/x: 쓸 수 없습니다: 디스크가 가득 찼습니다"
        );
        assert!(full.next.unwrap().en.starts_with("free up space"));
        let denied = Error::from(ErrorKind::PermissionDenied);
        assert_eq!(
            cannot_create(path, &denied).next.unwrap().for_language(labkit_text::Language::Ko),
            "쓸 수 있는 폴더에서 실행하세요"
        );
        assert_eq!(cannot_read(path, &denied).next, None);
    }
}
