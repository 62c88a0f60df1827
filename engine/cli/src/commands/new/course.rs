//! `labkit new course`: creates a course with one working lab, in one language.

use std::path::{Path, PathBuf};

use include_dir::{Dir, include_dir};
use labkit_lab::{schema_text, schemas, text};
use labkit_live::{Exit, Failure, Outcome, Screen};
use serde_json::json;

use super::template::{TemplateValues, write};
use super::{LAB, new_folder, steps};
use crate::arguments::NewCourseArguments;
use crate::files::{cannot_read, write_file};

static COURSE: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/new-course");

/// Name of the course's first lab.
const FIRST_LAB: &str = "two-replicas";

pub fn course(screen: &Screen, arguments: &NewCourseArguments) -> Outcome {
    let (name, language) = (&arguments.new_name, screen.language);
    let folder = new_folder("course", name, arguments.dir.as_deref())?;
    let whole = std::path::absolute(&folder).map_err(|error| cannot_read(&folder, &error))?;
    let values = TemplateValues {
        names: &[
            ("@@NAME@@: two replicas", "Two replicas"),
            ("@@NAME@@: 레플리카 두 개", "레플리카 두 개"),
            ("@@LAB@@", FIRST_LAB),
        ],
        languages: &[language],
        schemas: &whole.join("schemas"),
    };
    let of_lab = [values.names, &[("@@NAME@@", FIRST_LAB)]].concat();
    let of_course = [values.names, &[("@@NAME@@", name.as_str())]].concat();
    let mut written = write(&COURSE, &folder, &TemplateValues { names: &of_course, ..values })?;
    written.extend(write(&LAB, &folder.join(FIRST_LAB), &TemplateValues { names: &of_lab, ..values })?);
    written.extend(write_schemas(&folder.join("schemas"))?);
    if screen.json {
        screen.print_json(&json!({"course": name, "folder": folder, "lab": FIRST_LAB, "files": written}));
        return Ok(Exit::Passed);
    }
    print_next_steps(screen, &folder);
    Ok(Exit::Passed)
}

fn write_schemas(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let write = |(name, schema): (&str, serde_json::Value)| {
        let path = folder.join(name);
        write_file(&path, schema_text(&schema)).map(|()| path)
    };
    schemas().into_iter().map(write).collect()
}

fn print_next_steps(screen: &Screen, folder: &Path) {
    let shown = folder.display();
    let said =
        text!("Wrote {shown}: a course with one working lab.", "{shown} 작성: 동작하는 실습 하나가 든 강의.");
    screen.print_prose(&said);
    screen.print("");
    steps(
        screen,
        &[
            (
                format!("cd {shown}"),
                text!(
                    "the following commands then use this course",
                    "이 폴더에서는 모든 명령이 이 강의를 대상으로 합니다"
                ),
            ),
            ("labkit lint".to_owned(), text!("tests its labs", "실습이 올바른지 증명")),
            (format!("labkit shell {FIRST_LAB}"), text!("starts the first lab", "첫 실습 시작")),
            ("labkit book build".to_owned(), text!("builds the course's book", "강의의 책 만들기")),
            ("labkit new lab NAME".to_owned(), text!("creates another lab", "다음 실습 만들기")),
        ],
    );
}
