//! `labkit pack --student`: writes a copy of the course for students.

mod answers;

use std::path::{Path, PathBuf};

use labkit_lab::solution::without_solution;
use labkit_lab::{Files, LabFolder, schema_text, schemas, text};
use labkit_live::layout::counted;
use labkit_live::{Exit, Failure, Outcome, Screen};
use serde_json::json;

use crate::arguments::{Global, PackArguments};
use crate::course::{self, OpenCourse};
use crate::files::{cannot_read, write_file};

/// Folders of a lab that students do not get.
const EXCLUDED: [&str; 2] = ["solution", "wrong"];

pub fn run(screen: &Screen, global: &Global, arguments: &PackArguments) -> Outcome {
    let open_course = course::open(global)?;
    let chosen = chosen(&open_course, &arguments.labs)?;
    let out = &arguments.out;
    if out.symlink_metadata().is_ok() {
        let shown = out.display();
        let message = text!("{shown} already exists", "{shown}이(가) 이미 있습니다");
        let next = text!("choose another folder with --out", "--out으로 다른 폴더를 지정하세요");
        return Err(Failure::usage(message).next(next));
    }
    let files = course::files(course::folder(global)?.as_deref());
    let mut texts = vec![(PathBuf::from("labs/course.yaml"), course_of(&open_course, &chosen))];
    for lab in &chosen {
        collect(files.as_ref(), &lab.dir, 0, &mut texts)?;
    }
    texts.extend(
        schemas()
            .into_iter()
            .map(|(name, schema)| (Path::new("schemas").join(name), schema_text(&schema).into_bytes())),
    );
    for (path, bytes) in &mut texts {
        if let Some(text) = for_students(path, bytes) {
            *bytes = text.into_bytes();
        }
        write_file(&out.join(path), bytes)?;
    }
    let names: Vec<&str> = chosen.iter().map(|lab| lab.name()).collect();
    if screen.json {
        screen.print_json(&json!({"out": out, "labs": names, "files": texts.len()}));
        return Ok(Exit::Passed);
    }
    let (shown, count, first) = (out.display(), names.len(), names.first().copied().unwrap_or_default());
    let labs = counted(count, "lab");
    screen.print_prose(text!(
        "Wrote {shown}: {labs}, without solutions. Students should run cd {shown}, then labkit start {first}.",
        "{shown} 작성: 모범 답안을 뺀 실습 {count}개. 학생은 이 폴더에서 실습합니다: cd {shown} 다음에 labkit start {first}."
    ));
    Ok(Exit::Passed)
}

/// Returns the text that students get instead of a file, if it differs.
fn for_students(path: &Path, bytes: &[u8]) -> Option<String> {
    let text = std::str::from_utf8(bytes).ok()?;
    match path.file_name()?.to_str()? {
        "lab.yaml" => answers::obfuscate(text),
        "README.md" | "README.ko.md" => Some(without_solution(text)),
        _ => None,
    }
}

/// Returns the named labs in the order of the course, or all if none is named.
fn chosen<'a>(open_course: &'a OpenCourse, wanted: &[String]) -> Result<Vec<&'a LabFolder>, Failure> {
    for word in wanted {
        open_course.lab(word)?;
    }
    let is_chosen = |number: &str, lab: &LabFolder| {
        wanted.is_empty() || wanted.iter().any(|word| word == number || word == lab.name())
    };
    Ok(open_course.labs().filter(|(number, lab)| is_chosen(number, lab)).map(|(_, lab)| lab).collect())
}

/// Returns a course.yaml with only these labs.
fn course_of(open_course: &OpenCourse, chosen: &[&LabFolder]) -> Vec<u8> {
    let mut course = open_course.loaded.course.clone();
    for session in &mut course.sessions {
        session.labs.retain(|path| chosen.iter().any(|lab| lab.dir == Path::new(path)));
    }
    course.sessions.retain(|session| !session.labs.is_empty());
    let text = serde_yaml::to_string(&course).expect("a course is plain data");
    format!("# yaml-language-server: $schema=../schemas/course.schema.json\n{text}").into_bytes()
}

/// Reads the files of a lab's folder, except [`EXCLUDED`].
fn collect(
    files: &dyn Files,
    folder: &Path,
    depth: usize,
    texts: &mut Vec<(PathBuf, Vec<u8>)>,
) -> Result<(), Failure> {
    for name in files.list(&folder.to_string_lossy()) {
        let path = folder.join(&name);
        if depth == 0 && EXCLUDED.contains(&name.as_str()) {
            continue;
        }
        let inner = path.to_string_lossy();
        match files.read(&inner) {
            Ok(bytes) => texts.push((Path::new("labs").join(&path), bytes)),
            Err(_) if !files.list(&inner).is_empty() => collect(files, &path, depth + 1, texts)?,
            Err(error) => return Err(cannot_read(&path, &error)),
        }
    }
    Ok(())
}
