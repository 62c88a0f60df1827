//! Errors of `labkit grade`.

use std::io::{self, ErrorKind};
use std::path::Path;

use labkit_grader::{ClassError, StoredGradebook};
use labkit_lab::{Text, text};
use labkit_live::Failure;

use crate::arguments::{GradeArguments, GradeFormat};
use crate::files::cannot_read;

/// Refuses combinations of arguments that clap cannot express.
pub fn check_arguments(arguments: &GradeArguments) -> Result<(), Failure> {
    let is_for_lab = |format| !matches!(format, GradeFormat::Text | GradeFormat::Json | GradeFormat::Csv);
    if arguments.all.is_some() && arguments.format.is_some_and(is_for_lab) {
        return Err(Failure::usage(text!(
            "--all supports only the formats text, json and csv",
            "--all에는 text, json, csv 형식만 쓸 수 있습니다"
        )));
    }
    let Some(out) = &arguments.out else {
        if arguments.on.is_some() || (arguments.all.is_none() && arguments.policy.is_none()) {
            return Ok(());
        }
        let message = text!(
            "--all and --policy require a folder for the gradebook",
            "--all과 --policy에는 채점표를 쓸 폴더가 필요합니다"
        );
        return Err(Failure::usage(message).next(text!("add --out grades/", "--out grades/를 붙이세요")));
    };
    let is_inside = || {
        let (dir, there) = (arguments.submissions().canonicalize().ok()?, std::path::absolute(out).ok()?);
        let there = there.ancestors().find_map(|folder| folder.canonicalize().ok())?;
        Some(there.starts_with(dir))
    };
    if is_inside() != Some(true) {
        return Ok(());
    }
    let out = out.display();
    let message = text!(
        "{out} is inside the class folder, where it would be treated as a submission",
        "{out}: 학급 폴더 안에 있으면 제출물로 처리됩니다"
    );
    Err(Failure::usage(message)
        .next(text!("choose a folder outside the class folder", "학급 폴더 밖의 폴더를 지정하세요")))
}

/// The gradebook in `out` was made with a flag that this run lacks.
pub fn missing_input(out: &Path, flag: &str) -> Failure {
    let gradebook = StoredGradebook::path(out);
    let gradebook = gradebook.display();
    Failure::usage(text!(
        "{gradebook} was made with {flag}, and grades would change without it",
        "{gradebook}: {flag} 옵션으로 만든 채점표입니다. 이 옵션 없이 채점하면 점수가 달라집니다"
    ))
    .next(text!(
        "add {flag} FILE, or choose another folder with --out",
        "{flag} FILE을 붙이거나 --out으로 다른 폴더를 지정하세요"
    ))
}

pub fn no_downloads(path: &Path) -> Failure {
    let path = path.display();
    Failure::usage(text!(
        "there is no submission for a lab of this course in {path}",
        "{path}에 이 강의의 실습 제출물이 없습니다"
    ))
    .next(text!(
        "put the download of each assignment into that folder; for your own course, pass --course",
        "과제마다 내려받은 파일을 이 폴더에 넣으세요. 직접 만든 강의라면 --course를 붙이세요"
    ))
}

/// Explains to a student why nothing was graded. Problems in the lab's files are not quoted, because they could reveal
/// answers.
pub fn why_nothing_is_graded(failure: &Failure) -> Text {
    let why = match failure.diagnostics.first() {
        Some(problem) => {
            let file = &problem.file;
            text!("the lab has an error in {file}", "실습의 {file} 파일에 오류가 있습니다")
        }
        None => failure.message.clone(),
    };
    let next = failure.next.as_ref().filter(|_| failure.diagnostics.is_empty());
    let next = next.map(|next| text!("\n{next}", "\n{next}", next)).unwrap_or_default();
    text!(
        "No points were awarded because nothing was graded: {why}{next}",
        "채점하지 못해 점수가 없습니다: {why}{next}",
        why,
        next
    )
}

/// Not every report could be written.
pub fn not_written(folder: &Path, error: &io::Error) -> Failure {
    let folder = folder.display();
    let message = text!(
        "cannot write all reports to {folder}: {error}",
        "{folder}에 쓰지 못한 보고서가 있습니다: {error}"
    );
    let is_forbidden = matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem);
    Failure::failed(message).next(if is_forbidden {
        text!("pass a writable folder with --out", "--out으로 쓸 수 있는 폴더를 지정하세요")
    } else {
        text!(
            "free up space, then rerun the command with --resume to write the missing reports",
            "디스크 공간을 만든 뒤 같은 명령에 --resume을 붙이면 빠진 보고서를 씁니다"
        )
    })
}

pub fn not_finished(arguments: &GradeArguments, left: usize, all: usize) -> Failure {
    let message = text!(
        "interrupted: {left} of {all} submissions were not graded",
        "중단됨: 제출물 {all}개 중 {left}개를 채점하지 못했습니다"
    );
    Failure::failed(message).next(if arguments.out.is_some() {
        text!("rerun the command with --resume to continue", "같은 명령에 --resume을 붙이면 이어서 합니다")
    } else {
        text!(
            "use --out DIR to keep the finished reports, so that you can continue with --resume",
            "--out DIR을 붙이면 끝난 보고서가 남고, --resume으로 이어서 할 수 있습니다"
        )
    })
}

pub fn no_class(path: &Path, error: ClassError) -> Failure {
    let shown = path.display();
    match error {
        ClassError::Unreadable(error) => cannot_read(path, &error).next(text!(
            "DIR must be a folder or ZIP file that contains one folder per student",
            "DIR은 학생마다 폴더가 하나씩 있는 폴더나 그 ZIP 파일입니다"
        )),
        ClassError::SeveralStudents => Failure::usage(text!(
            "--student requires a single submission, but {shown} has several",
            "--student는 제출물이 하나일 때만 쓸 수 있습니다. {shown}에는 제출물이 여러 개 있습니다"
        ))
        .next("labkit grade LAB DIR --student ID"),
        ClassError::NoSubmissions => {
            Failure::usage(text!("there is no submission in {shown}", "{shown}에 제출물이 없습니다")).next(
                text!(
                    "create one folder per student, named after the student, with a submission.yaml in it",
                    "학생마다 그 이름의 폴더를 만들고 그 안에 submission.yaml을 두세요"
                ),
            )
        }
    }
}

pub fn no_sandbox(why: &str) -> Failure {
    Failure::usage(text!(
        "cannot run scripts because bubblewrap (bwrap) does not work: {why}",
        "여기서는 스크립트를 실행할 수 없습니다. bubblewrap(bwrap)이 동작하지 않습니다: {why}"
    ))
    .next(text!(
        "on Linux, install it (Debian: apt-get install bubblewrap) and allow it to create namespaces. Otherwise, omit --allow-scripts",
        "Linux에서 bubblewrap을 설치하고(Debian: apt-get install bubblewrap) 네임스페이스를 만들 권한을 주거나, --allow-scripts를 빼세요"
    ))
}

pub fn no_worker(why: &str) -> Failure {
    Failure::failed(text!(
        "a grading process did not start: {why}",
        "채점 프로세스가 시작되지 않았습니다: {why}"
    ))
    .next(text!(
        "increase the memory limit: labkit grade ... --memory 512",
        "메모리를 늘리세요: labkit grade ... --memory 512"
    ))
}
