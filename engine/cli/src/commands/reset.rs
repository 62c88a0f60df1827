//! `labkit reset`: restarts the lab on a fresh cluster, with the same ports and files.

use labkit_lab::text;
use labkit_live::protocol::Request;
use labkit_live::{Exit, Outcome, Screen};

use crate::arguments::LiveArguments;
use crate::control::{ask, select_lab};
use crate::daemon::Ready;

pub fn run(screen: &Screen, arguments: &LiveArguments) -> Outcome {
    let lab = select_lab(&arguments.selector)?;
    let ready: Ready = ask(screen, &lab, Request::Reset {})?;
    if screen.json {
        screen.print_json(&ready);
        return Ok(Exit::Passed);
    }
    let Ready { lab: name, boot_ms, .. } = &ready;
    let text = text!(
        "Restarted {name} in {boot_ms} ms. You are back at the first task with a fresh cluster. Ports and files are unchanged, so your terminals keep working.",
        "{name}을(를) 새로 시작했습니다 ({boot_ms} ms). 새 클러스터에서 첫 과제부터 시작합니다. 포트와 파일이 그대로이므로 열어 둔 터미널을 계속 쓸 수 있습니다."
    );
    screen.print_prose(&text);
    screen.print_prose(text!(
        "labkit check shows your progress; labkit timeline --last shows the previous run.",
        "지금 상태: labkit check. 그 전에 일어난 일: labkit timeline --last."
    ));
    Ok(Exit::Passed)
}
