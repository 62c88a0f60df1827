//! `labkit submit`: writes the student's work as a submission.

use std::fs;
use std::path::{Path, PathBuf};

use labkit_lab::Language;

use crate::arguments::SubmitArguments;
use crate::commands::live::ask;
use crate::commands::new::schema;
use crate::control::replies::{ExportedSubmission, LostPoints};
use crate::control::{Request, select_lab};
use crate::daemon::shell_quoted;
use crate::failure::{Exit, Failure, Outcome};
use crate::screen::{Screen, Style, localized};

const SUBMISSION: &str = "submission.yaml";

pub fn run(screen: &Screen, arguments: SubmitArguments) -> Outcome {
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    let out_flag =
        arguments.out.as_ref().map(|out| format!(" --out {}", shell_quoted(&out.to_string_lossy())));
    let out = arguments.out.unwrap_or_else(|| PathBuf::from(&lab.name));
    let path = out.join(SUBMISSION);
    if path.exists() && !arguments.force {
        let message =
            localized!(screen.language, "{} is there already", "{}이(가) 이미 있습니다", path.display());
        let next = localized!(
            screen.language,
            "give another folder with --out, or replace it with --force",
            "--out으로 다른 폴더를 지정하거나 --force로 덮어쓰세요"
        );
        return Err(Failure::usage(message).next(next));
    }
    let submitted: ExportedSubmission = ask(screen, &lab, &Request::Submit {})?;
    for (file, text) in &submitted.files {
        let target = out.join(file);
        let schema = schema("submission", &target).filter(|_| file == SUBMISSION);
        write(&target, &schema.map_or_else(|| text.clone(), |line| format!("{line}\n{text}")))?;
    }
    if screen.json {
        screen.print_json(&submitted);
        return Ok(Exit::Passed);
    }
    let (name, shown) = (&submitted.lab, path.display());
    let (steps, answers) = match screen.language {
        Language::En => (counted(submitted.steps, "step"), counted(submitted.answers, "answer")),
        Language::Ko => (format!("단계 {}개", submitted.steps), format!("답 {}개", submitted.answers)),
    };
    screen.print_prose(
        "",
        &localized!(
            screen.language,
            "Wrote {shown}: {steps}, {answers}.",
            "{shown} 작성: {steps}, {answers}."
        ),
    );
    // Fast-forwards need no mention: the submission contains waits instead.
    let left_out = submitted.left_out.iter().filter(|(verb, _)| *verb != "fastForward");
    let left_out: Vec<String> = left_out.map(|(verb, count)| format!("{verb} ×{count}")).collect();
    if !left_out.is_empty() {
        let left_out = left_out.join(", ");
        screen.print_prose(
            "",
            &screen.paint(
                Style::Yellow,
                &localized!(
                    screen.language,
                    "Left out, because it does not count in this lab: {left_out}.",
                    "이 실습의 채점에 쓰이지 않아 뺀 것: {left_out}."
                ),
            ),
        );
    }
    for lost in &submitted.lost {
        print_lost(screen, lost);
    }
    print_points(screen, &submitted, &out_flag.unwrap_or_default());
    screen.print_prose(
        "",
        &localized!(screen.language, "To grade it as your instructor will:", "강사와 똑같이 채점해 보려면:"),
    );
    let student = submitted.student.as_deref().map(|student| format!(" --student {}", shell_quoted(student)));
    let (out, student) = (out.display(), student.unwrap_or_default());
    screen.print(&format!("  labkit run {name} --submission {out}{student}"));
    Ok(Exit::Passed)
}

/// Prints the points that the submission gets when it is graded.
fn print_points(screen: &Screen, submitted: &ExportedSubmission, out_flag: &str) {
    let (max, Some(points)) = (submitted.points_max, submitted.points) else { return };
    let (style, text) = match points < max {
        true => (
            Style::Yellow,
            localized!(
                screen.language,
                "Graded, it earns {points} of {max} points: labkit check shows what is open. To hand in anew: labkit submit{out_flag} --force.",
                "채점해 보니 {max}점 중 {points}점입니다. 남은 검사: labkit check. 다시 제출하기: labkit submit{out_flag} --force."
            ),
        ),
        false => (
            Style::Green,
            localized!(
                screen.language,
                "Graded, it earns {points} of {max} points.",
                "채점해 보니 {max}점 만점에 {points}점입니다."
            ),
        ),
    };
    screen.print_prose("", &screen.paint(style, &text));
    if let Some(others) = submitted.points_of_others {
        let lab = &submitted.lab;
        let text = localized!(
            screen.language,
            "This lab differs from student to student, and was started without a name: graded under yours it earns {others}. Play it as yourself: labkit start {lab} --student ID",
            "학생마다 조금씩 다른 실습인데 이름 없이 시작했습니다. 다른 이름으로 채점하면 {others}점입니다. 자기 이름으로 시작하세요: labkit start {lab} --student ID"
        );
        screen.print_prose("", &screen.paint(Style::Yellow, &text));
    }
}

/// Explains a check that gets fewer points in grading than in the running lab.
fn print_lost(screen: &Screen, lost: &LostPoints) {
    let (check, live, graded) = (&lost.check, lost.live, lost.graded);
    let title = lost.title.for_language(screen.language);
    let actual = match (&lost.in_korean, screen.language) {
        (Some(korean), Language::Ko) => &korean.actual,
        _ => &lost.actual,
    };
    let text = localized!(
        screen.language,
        "{title} ({check}) had {live} points here and has {graded} when it is graded: {actual}",
        "{title} ({check}): 실습할 때는 {live}점, 채점하면 {graded}점입니다. 이유: {actual}"
    );
    screen.print_prose("", &screen.paint(Style::Yellow, &text));
    for step in &lost.failed_steps {
        screen.print_prose("  ", &screen.paint(Style::Dim, step));
    }
    let next = localized!(
        screen.language,
        "Do that part again and hand in anew. Changes inside a container, by kubectl exec or cp, are not repeated. If it stays so, send your instructor the output of labkit timeline, too.",
        "그 부분을 다시 하고 다시 제출하세요. kubectl exec나 cp로 컨테이너 안을 바꾼 것은 채점할 때 반복되지 않습니다. 그래도 같으면 labkit timeline의 출력을 함께 강사에게 보내세요."
    );
    screen.print_prose("", &screen.paint(Style::Dim, &next));
}

fn counted(count: usize, what: &str) -> String {
    if count == 1 { format!("1 {what}") } else { format!("{count} {what}s") }
}

/// Writes a file atomically.
fn write(path: &Path, text: &str) -> Result<(), Failure> {
    let failed = |error: &std::io::Error| Failure::file("write", path, error);
    let folder = path.parent().unwrap_or(Path::new("."));
    fs::create_dir_all(folder).map_err(|error| failed(&error))?;
    let mut fresh = tempfile::Builder::new()
        .permissions(readable())
        .tempfile_in(folder)
        .map_err(|error| failed(&error))?;
    std::io::Write::write_all(&mut fresh, text.as_bytes()).map_err(|error| failed(&error))?;
    fresh.persist(path).map_err(|error| failed(&error.error))?;
    Ok(())
}

/// Default permissions of a new file, before the umask is applied.
fn readable() -> fs::Permissions {
    std::os::unix::fs::PermissionsExt::from_mode(0o666)
}
