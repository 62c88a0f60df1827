//! The routes below `class/`. Each kind of caller has a list of its own, and everything else is refused.

use std::fs;

use jiff::Timestamp;
use labkit_grader::class_folder::Member;
use warp::reply::Response;

use super::exams::with_pass;
use super::replies::{json, typed};
use super::{Request, language, token};
use crate::body::{Body, parse};
use crate::protocol::Empty;
use crate::refusal::Refusal;
use crate::room::{Caller, Room};
use crate::session::Session;
use crate::staff::{Access, Staff, calls};

const CSV: &str = "text/csv; charset=utf-8";

/// Runs the route of a request. `received` is the time that counts for deadlines.
pub(super) fn answer(
    room: &Room,
    caller: Caller,
    request: &Request,
    body: &[u8],
    received: Timestamp,
) -> Result<Response, Refusal> {
    match caller {
        Caller::Guest => match (request.method.as_str(), request.path.as_str()) {
            ("POST", "join") => Ok(json(&room.join(parse(body)?)?)),
            _ => Err(Refusal::not_allowed()),
        },
        Caller::Student { session, link } => {
            answer_student(room, &mut session.lock(), &link, request, body, received)
        }
        Caller::Staff(author) => {
            answer_staff(&Staff { room, author, language: language(&request.headers) }, request, body)
        }
    }
}

fn answer_student(
    room: &Room,
    session: &mut Session,
    link: &Member,
    request: &Request,
    body: &[u8],
    received: Timestamp,
) -> Result<Response, Refusal> {
    let path: Vec<_> = request.path.as_str().split('/').collect();
    let base = request.query.base.as_deref();
    Ok(match (request.method.as_str(), &path[..]) {
        ("POST", ["join"]) => with_pass(room, &link.token, json(&room.welcome(link, &session.member))),
        ("POST", ["pulse"]) => with_pass(room, &link.token, json(&room.pulse(session, parse(body)?))),
        ("POST", ["leave"]) => with_pass(room, "", json(&Empty {})),
        ("POST", ["records", lab]) => {
            let lab = room.lab(lab)?;
            let receipt = room.admit_work(session, &lab, received)?;
            let stored = room.store(session, &lab).receive_records(body, base, receipt);
            // A part of the work may have been stored although the rest was refused.
            room.grader.grade_soon();
            json(&stored?)
        }
        ("POST", ["record"]) => {
            typed(Body::reply(room.exchange_record(session, body)?)?, "application/jsonl")
        }
        ("GET", ["records", lab]) => {
            typed(Body::reply(room.store(session, &*room.lab(lab)?).records()?)?, "application/jsonl")
        }
        ("GET", ["grades"]) => json(&room.own_grades(&session.member)),
        ("GET", ["feedback", lab]) => {
            json(&room.own_feedback(&session.member, lab, language(&request.headers))?)
        }
        (_, ["work", _]) => return Err(Refusal::earlier_release()),
        _ => return Err(Refusal::not_allowed()),
    })
}

fn answer_staff(staff: &Staff<'_>, request: &Request, body: &[u8]) -> Result<Response, Refusal> {
    let room = staff.room;
    let path = request.path.as_str().strip_prefix("staff/").ok_or_else(Refusal::not_allowed)?;
    if request.method == "POST"
        && let Some(call) = calls().into_iter().find(|call| call.path == path)
    {
        staff.require(call.access)?;
        return Ok(typed((call.run)(staff, body)?, "application/json"));
    }
    let path: Vec<_> = path.split('/').collect();
    Ok(match (request.method.as_str(), &path[..]) {
        ("GET", ["wall"]) => {
            let wall = json(&staff.wall(request.query.lab.as_deref())?);
            with_pass(room, token(&request.headers).unwrap_or_default(), wall)
        }
        ("GET", ["work", key, lab]) => {
            let lab = room.lab(lab)?;
            if !staff.may_open(&lab) {
                return Err(Refusal::not_allowed());
            }
            let session = room.session_of(staff.member(key)?);
            let journal = room.store(&mut session.lock(), &lab).journal()?;
            typed(Body::reply(journal)?, "application/json")
        }
        ("GET", ["qr.svg"]) => typed(staff.qr_code()?, "image/svg+xml"),
        // The next user of a lecture hall's computer must not be able to read the exams.
        ("POST", ["leave"]) => with_pass(room, "", json(&Empty {})),
        _ => answer_with_files(staff, request, &path, body)?,
    })
}

/// Serves the routes that download or upload a file, which only the instructor may use.
fn answer_with_files(
    staff: &Staff<'_>,
    request: &Request,
    path: &[&str],
    body: &[u8],
) -> Result<Response, Refusal> {
    staff.require(Access::InstructorOnly)?;
    let folder = &staff.room.folder;
    Ok(match (request.method.as_str(), path) {
        ("GET", ["gradebook.csv"]) => typed(staff.file("gradebook.csv")?, CSV),
        ("GET", ["file"]) => typed(staff.file(&request.query.name)?, "application/octet-stream"),
        ("GET", ["links.csv"]) => {
            // Participants who have joined a workshop since the last change are not in the file yet.
            let _lock = folder.lock_members()?;
            folder.write_links()?;
            typed(fs::read(folder.links())?, CSV)
        }
        ("POST", ["roster.csv"]) => {
            json(&staff.replace_roster(request.query.index, body, request.query.preview)?)
        }
        _ => return Err(Refusal::not_allowed()),
    })
}
