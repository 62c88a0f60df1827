//! `labkit status`: shows the components, their addresses and the student's points.

use labkit_cluster::LocalNodePort;
use labkit_lab::{Text, shell_quoted, text};

use crate::failure::{Exit, Outcome};
use crate::layout::{counted, format_duration, pad};
use crate::protocol::replies::{ComponentState, ComponentView, FaultView, Status};
use crate::protocol::{Client, requests};
use crate::screen::{Screen, Style};

/// Environment variable with the folder of a cluster that `labkit up` runs.
pub const UP_FOLDER: &str = "LABKIT_UP";

/// The student's best points.
#[derive(Debug)]
pub struct Scores {
    pub lab: u32,
    /// In each lab of the course that the student has worked on.
    pub course: Vec<u32>,
}

/// `scores` looks up the student's scores, if the lab has one.
pub async fn run(screen: &Screen, lab: &dyn Client, scores: impl Fn(&Status) -> Option<Scores>) -> Outcome {
    let status = lab.ask(requests::Status {}).await?;
    if screen.json {
        screen.print_json(&status);
        return Ok(Exit::Passed);
    }
    let language = screen.language;
    screen.print_prose(format!(
        "{}: {}",
        screen.paint(Style::Bold, &status.lab),
        status.title.for_language(language)
    ));
    let (elapsed, now, pid) = (format_duration(status.elapsed_ms), &status.now, status.host.pid);
    // A lab in a web page has no process.
    let process = if pid == 0 { Text::default() } else { text!("; process {pid}", ", 프로세스 {pid}") };
    screen.print_prose(text!(
        "running for {elapsed} in lab time; the lab's date is {now}{process}",
        "시작한 지 {elapsed}(실습 시간), 실습의 시각 {now}{process}",
        process
    ));
    if status.points.is_some() || status.points_max > 0 {
        print_points(screen, &status, scores);
    }
    if status.paused {
        let text = text!(
            "time is paused: run labkit step to advance it, or labkit resume to continue",
            "시간이 멈춰 있습니다. 조금 보내기: labkit step. 다시 흐르게 하기: labkit resume"
        );
        screen.print_prose(screen.paint(Style::Cyan, &text));
    }
    screen.print("");
    print_components(screen, &status.components);
    if !status.faults.is_empty() {
        screen.print("");
        print_faults(screen, &status.faults);
    }
    if !status.host.node_ports.is_empty() {
        screen.print("");
        status.host.node_ports.iter().for_each(|port| screen.print_prose(node_port_line(port)));
    }
    screen.print("");
    print_env(screen, &status.host.env);
    for bug in &status.bugs {
        screen.print(screen.paint(Style::Red, text!("bug in labkit: {bug}", "labkit의 버그: {bug}")));
    }
    Ok(if status.bugs.is_empty() { Exit::Passed } else { Exit::Bug })
}

fn print_points(screen: &Screen, status: &Status, scores: impl Fn(&Status) -> Option<Scores>) {
    let points_max = status.points_max;
    if let Some(exam) = &status.exam {
        return screen.print(super::exam::time_left(screen, exam));
    }
    screen.print(match status.points {
        Some(points) => text!("{points} of {points_max} points", "{points_max}점 중 {points}점"),
        None => text!(
            "not checked yet; the maximum is {points_max} points",
            "아직 판정하지 않았습니다. 만점은 {points_max}점입니다"
        ),
    });
    if let Some(scores) = scores(status) {
        screen.print_prose(in_course(&scores));
    }
}

pub fn node_port_line(node_port: &LocalNodePort) -> Text {
    let LocalNodePort { port, service, error } = node_port;
    match error {
        None => text!(
            "node port of {service}: http://127.0.0.1:{port}",
            "{service}의 노드 포트: http://127.0.0.1:{port}"
        ),
        Some(error) => text!(
            "the node port {port} of {service} could not be opened on this computer: {error}. Stop the program that uses it, or choose another nodePort.",
            "{service}의 노드 포트 {port}을(를) 이 컴퓨터에서 열지 못했습니다: {error}. 그 포트를 쓰는 프로그램을 끝내거나 다른 nodePort를 고르세요."
        ),
    }
}

/// Summarizes the best scores in the course.
fn in_course(scores: &Scores) -> Text {
    let (here, all, labs) = (scores.lab, scores.course.iter().sum::<u32>(), scores.course.len());
    let counted = counted(labs, "lab");
    text!(
        "your best score in this lab: {here}; in the course: {all} points in {counted}, without drills (run labkit for details)",
        "이 실습의 최고 점수 {here}점, 장애 훈련을 뺀 강의 전체에서는 실습 {labs}개에 {all}점 (전체 보기: labkit)"
    )
}

pub(super) fn print_components(screen: &Screen, components: &[ComponentView]) {
    let columns = components.iter().map(|component| component.target.len()).max().unwrap_or(0);
    for component in components {
        let (style, word) = match component.state {
            ComponentState::Running => (Style::Green, text!("running", "실행 중")),
            ComponentState::Paused => (Style::Yellow, text!("paused", "멈춤")),
            ComponentState::Down => (Style::Red, text!("down", "꺼짐")),
            ComponentState::Hidden => (Style::Dim, Text::default()),
        };
        let role = match component.role.as_deref() {
            Some("leader") => text!("leader", "리더"),
            other => Text::plain(other.unwrap_or_default()),
        };
        let (word, role) = (screen.localize(word), screen.localize(role));
        let line = format!("  {}  {}", pad(&component.target, columns), screen.paint(style, pad(&word, 9)));
        screen.print(format!("{line} {role}").trim_end());
    }
    if hides_faults(components) {
        let text = text!(
            "This lab hides which components are running, so that you can diagnose it yourself.",
            "이 실습에서는 무엇이 실행 중인지 보여 주지 않습니다. 직접 알아내세요."
        );
        screen.print_prose(screen.paint(Style::Dim, &text));
    }
}

/// Whether the lab hides its faults, so that students have to diagnose them.
pub(super) fn hides_faults(components: &[ComponentView]) -> bool {
    components.iter().any(|component| component.state == ComponentState::Hidden)
}

pub(super) fn print_faults(screen: &Screen, faults: &[FaultView]) {
    for fault in faults {
        let (verb, target, at, id) = (&fault.verb, &fault.target, &fault.at, &fault.id);
        let (style, text) = match (&fault.healed_at, &fault.error) {
            (_, Some(error)) => (Style::Yellow, Text::plain(format!("{id}: {verb}: {error}"))),
            (Some(healed), None) => (
                Style::Dim,
                text!(
                    "{id}: {verb} {target} at {at}, healed at {healed}",
                    "{id}: {verb} {target}, {at}에 주입, {healed}에 복구"
                ),
            ),
            (None, None) => {
                (Style::Red, text!("{id}: {verb} {target} since {at}", "{id}: {verb} {target}, {at}부터"))
            }
        };
        screen.print(screen.paint(style, screen.wrap("  ", text).join("\n")));
    }
}

/// Prints `export` lines for [`public_variables`].
pub fn print_env(screen: &Screen, env: &[(String, String)]) {
    for (name, value) in public_variables(env) {
        screen.print(screen.paint(Style::Cyan, format!("  export {name}={}", shell_quoted(value))));
    }
}

/// Returns the variables for kubectl and etcdctl, and the one that selects a cluster of `labkit up`.
pub fn public_variables(env: &[(String, String)]) -> impl Iterator<Item = (&str, &str)> {
    let variables = env.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    variables.filter(|(name, _)| *name == UP_FOLDER || !name.starts_with("LABKIT_"))
}
