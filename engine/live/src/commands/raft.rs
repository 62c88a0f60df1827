//! `labkit raft`: delivers the messages between the etcd members one by one.

use labkit_cluster::{RaftMember, RaftMessage, RaftView};
use labkit_lab::steps::Raft;

use crate::arguments::{RaftArguments, RaftVerb};
use crate::commands::live::ask;
use crate::control::{Request, select_lab};
use crate::failure::{Exit, Outcome};
use crate::screen::{Screen, Style, aligned, columns, localized, pad, truncate};

/// Maximum number of waiting messages that are listed.
const LISTED: usize = 8;

pub fn run(screen: &Screen, arguments: &RaftArguments) -> Outcome {
    let raft = arguments.verb.as_ref().map(|verb| match verb {
        RaftVerb::Hold => Raft::Hold,
        RaftVerb::Deliver { count } => Raft::Deliver(*count),
        RaftVerb::Release => Raft::Release,
    });
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    let view: RaftView = ask(screen, &lab, &Request::Raft { raft })?;
    if screen.json {
        screen.print_json(&view);
        return Ok(Exit::Passed);
    }
    for (index, step) in view.delivered.iter().enumerate() {
        let before = match index {
            0 => None,
            _ => Some(view.delivered[index - 1].members.as_slice()),
        };
        screen.print(&screen.paint(Style::Bold, &message(screen, &step.message, 0)));
        print_members(screen, &step.members, before);
        screen.print("");
    }
    if view.delivered.is_empty() {
        print_members(screen, &view.members, None);
        screen.print("");
    }
    print_waiting(screen, &view);
    screen.print_prose("", &screen.paint(Style::Dim, &next(screen, &view, raft)));
    Ok(Exit::Passed)
}

/// `etcd1 → etcd2  AppendEntries  term=2 prevIndex=5 entries=1 commit=5`
fn message(screen: &Screen, message: &RaftMessage, kind_columns: usize) -> String {
    let kind = pad(&message.kind, kind_columns);
    let line = format!("{} → {}  {kind}  {}", message.from, message.to, message.described());
    truncate(line.trim_end(), screen.width.saturating_sub(6))
}

/// Prints the members as a table, and highlights the cells that changed.
fn print_members(screen: &Screen, members: &[RaftMember], before: Option<&[RaftMember]>) {
    let language = screen.language;
    let heads = [
        localized!(language, "MEMBER", "멤버"),
        localized!(language, "ROLE", "역할"),
        "TERM".to_owned(),
        localized!(language, "LAST INDEX", "마지막 인덱스"),
        localized!(language, "COMMITTED", "커밋"),
        localized!(language, "APPLIED", "적용"),
    ];
    let mut rows = vec![heads.to_vec()];
    rows.extend(members.iter().map(|member| row(screen, member).to_vec()));
    let mut lines = aligned(&rows, 2).into_iter();
    let heads = lines.next().unwrap_or_default();
    screen.print(&screen.paint(Style::Dim, format!("  {}", heads.join("  ")).trim_end()));
    for (index, (cells, line)) in rows[1..].iter().zip(lines).enumerate() {
        let old = before.and_then(|before| before.get(index)).map(|member| row(screen, member));
        let painted = line.into_iter().enumerate().map(|(column, cell)| match &old {
            Some(old) if old[column] != cells[column] => screen.paint(Style::Yellow, &cell),
            _ => cell,
        });
        screen.print(format!("  {}", painted.collect::<Vec<_>>().join("  ")).trim_end());
    }
}

fn row(screen: &Screen, member: &RaftMember) -> [String; 6] {
    let role = match member.role.as_str() {
        "leader" => localized!(screen.language, "leader", "리더"),
        "follower" => localized!(screen.language, "follower", "팔로워"),
        "candidate" => localized!(screen.language, "candidate", "후보"),
        "learner" => localized!(screen.language, "learner", "러너"),
        _ => localized!(screen.language, "down", "꺼짐"),
    };
    let number = |number: u64| if member.role == "down" { "-".to_owned() } else { number.to_string() };
    [
        member.name.clone(),
        role,
        number(member.term),
        number(member.last_index),
        number(member.commit_index),
        number(member.applied_index),
    ]
}

fn print_waiting(screen: &Screen, view: &RaftView) {
    if !view.held || view.waiting.is_empty() {
        return;
    }
    let count = view.waiting.len();
    screen.print(&localized!(
        screen.language,
        "Waiting messages, the next one first: {count}",
        "기다리는 메시지(다음에 전달할 것부터): {count}"
    ));
    let kinds = view.waiting.iter().take(LISTED).map(|message| columns(&message.kind)).max().unwrap_or(0);
    for (index, waiting) in view.waiting.iter().take(LISTED).enumerate() {
        screen.print(&format!("  {:>2}  {}", index + 1, message(screen, waiting, kinds)));
    }
    if count > LISTED {
        screen.print("   …");
    }
    screen.print("");
}

fn next(screen: &Screen, view: &RaftView, raft: Option<Raft>) -> String {
    let language = screen.language;
    match (view.held, view.waiting.is_empty()) {
        (false, _) if raft == Some(Raft::Release) => {
            localized!(
                language,
                "Messages arrive by themselves again.",
                "이제 메시지를 보내는 대로 전달합니다."
            )
        }
        (false, _) => localized!(
            language,
            "Messages arrive as they are sent. labkit raft hold lets them wait.",
            "메시지를 보내는 대로 전달하고 있습니다. 붙잡아 두려면: labkit raft hold"
        ),
        (true, true) => localized!(
            language,
            "No message is waiting, and time is paused. Ask for something in another terminal (etcdctl --command-timeout=10m put a 1), \
             or let time pass: labkit step 200ms.",
            "기다리는 메시지가 없고 시간은 멈춰 있습니다. 다른 터미널에서 요청을 보내거나(etcdctl --command-timeout=10m put a 1) \
             시간을 앞으로 돌리세요: labkit step 200ms."
        ),
        (true, false) => localized!(
            language,
            "labkit raft deliver delivers the next one, labkit raft release all of them.",
            "다음 메시지 전달: labkit raft deliver. 모두 전달: labkit raft release."
        ),
    }
}
