//! `labkit join LINK`: enrolls the student in a class, and fetches its course.

use std::io::stdin;
use std::path::{Path, PathBuf};

use labkit_local::class_client::{Enrollment, Membership, Server, claims, memberships, printable, send_rest};
use labkit_local::course_files::handout;
use labkit_local::storage::{CourseKey, State, current_student};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::{Failure, Outcome, Screen, Style, cannot_read};
use labkit_text::{Text, text};

use super::{JoinArguments, folder, in_folder, overview};
use crate::arguments::Global;
use crate::commands::start;
use crate::course;
use crate::terminal::{has_person, print_raw};

/// Maximum number of characters in the name of a course's folder.
const FOLDER_NAME_MAX: usize = 60;

pub fn run(screen: &Screen, global: &Global, link: &str, arguments: &JoinArguments) -> Outcome {
    let mut server = Server::of_link(link, screen.language)?;
    let known = memberships::all()?;
    server.authority_pem = trusted_certificates(arguments.ca_cert.as_deref(), &server, &known)?;
    let welcome = server.join(None)?;
    let title = welcome.course;
    // The address of a lecturer's laptop can change. Another class of the same course gets the same folder.
    let is_same = |class: &&Membership| class.class_id.as_ref() == Some(&welcome.class);
    let earlier = known.iter().find(is_same).or_else(|| known.iter().find(|class| class.title == title));
    let earlier_folder =
        earlier.map(|class| folder(class).to_owned()).filter(|folder| folder.join("labs").is_dir());
    let out = arguments.out.clone().or(earlier_folder).unwrap_or_else(|| folder_name(&title));
    handout::require_free(&out)?;
    print_privacy_notice(screen, &server.url);
    let course = fetch_course(screen, global, &server, &out)?;
    let enrollment = match welcome.enrollment {
        Some(enrollment) => enrollment,
        None => {
            // A token is sent only to the class that has issued it.
            let issued_here = earlier.filter(|class| is_same(class) || class.server.url == server.url);
            join_workshop(screen, &server, issued_here, arguments.name.as_deref())?
        }
    };
    let server = Server { token: enrollment.token, ..server };
    // The edition only serves to announce updates of the course, so joining does not fail without it.
    let edition = server.pulse(None, None).ok().map(|pulse| pulse.edition);
    let class = Membership {
        server,
        id: enrollment.id,
        name: enrollment.name,
        title,
        course,
        announced: Default::default(),
        is_record_refused: false,
        class_id: Some(welcome.class),
        edition,
    };
    replace_member(screen, &class)?;
    if screen.json {
        return overview::run(screen, &class);
    }
    screen.print("");
    let exit = overview::run(screen, &class)?;
    screen.print("");
    screen.print_prose(text!("To list the labs:"));
    let command = format!("  cd {} && labkit", shell_quoted(&out.to_string_lossy()));
    screen.print(screen.paint(Style::Cyan, command));
    Ok(exit)
}

/// Reads the certificates of `--ca-cert`, or else returns those that were given for this server before.
fn trusted_certificates(
    file: Option<&Path>,
    server: &Server,
    known: &[Membership],
) -> Result<String, Failure> {
    if let Some(file) = file {
        return std::fs::read_to_string(file).map_err(|error| cannot_read(file, &error));
    }
    let earlier = known.iter().find(|class| class.server.url == server.url);
    Ok(earlier.map(|class| class.server.authority_pem.clone()).unwrap_or_default())
}

/// Tells the student what the class server will receive.
fn print_privacy_notice(screen: &Screen, url: &str) {
    let notice = text!(
        "labkit will send the following to {url}: your name, the lab that you have open, your results in quizzes, drills and reviews, and your work in the labs of this course, including earlier work. Work consists of your requests to their clusters, your answers, the hints that you used, and the files and commands of their workstations. Your instructor can see all of it. To stop, run labkit join --leave."
    );
    if screen.json {
        screen.print_error(notice);
    } else {
        screen.print_prose(notice);
    }
}

/// Makes a student the one who works in the course on this computer. Labs with another student's work are stopped.
fn replace_member(screen: &Screen, class: &Membership) -> Result<(), Failure> {
    if memberships::find(&class.course)?.is_some_and(|earlier| earlier.id != class.id) {
        send_rest(screen, &class.course);
    }
    remember(class)?;
    for place in State::open()?.running() {
        // A lab on a real cluster has no saved work.
        if place.is_on_real_cluster()
            || !place.occupant().is_some_and(|occupant| class.is_for(&occupant.owner.course))
        {
            continue;
        }
        if claims::try_claim(class, &place.saved_work()?)? {
            start::join_as(screen, &place, &class.id).unwrap_or_else(|failure| screen.warn(failure.message));
        } else {
            start::stop_lab_of_other_student(screen, &place)?;
        }
    }
    Ok(())
}

/// Stores a class in place of an earlier one of the same course, and makes its ID the student's.
pub fn remember(class: &Membership) -> Result<(), Failure> {
    memberships::change(|all| {
        all.retain(|earlier| !earlier.is_for(&class.course));
        all.push(class.clone());
    })?;
    current_student::change(&class.course, &class.id)
}

pub fn fetch_course(
    screen: &Screen,
    global: &Global,
    server: &Server,
    out: &Path,
) -> Result<CourseKey, Failure> {
    handout::unpack(screen, server.handout(None)?, out)?;
    course::key_of(&in_folder(global, out))
}

/// Joins a workshop. A participant who uses its link again stays enrolled, unless the name is another one.
fn join_workshop(
    screen: &Screen,
    server: &Server,
    earlier: Option<&Membership>,
    name: Option<&str>,
) -> Result<Enrollment, Failure> {
    if let Some(class) = earlier
        && name.is_none_or(|name| name == class.name)
    {
        let with_token = Server { token: class.server.token.clone(), ..server.clone() };
        if let Some(enrollment) = with_token.join(None).ok().and_then(|welcome| welcome.enrollment) {
            return Ok(enrollment);
        }
    }
    let name = name.map(str::to_owned).or_else(|| ask_name(screen));
    server.join(name.as_deref())?.enrollment.ok_or_else(|| {
        Failure::usage(text!("this workshop needs your name")).next(text!(
            "add --name NAME; if you have joined on another computer, use the link that labkit join --show-link prints there"
        ))
    })
}

fn ask_name(screen: &Screen) -> Option<String> {
    if !has_person(screen) {
        return None;
    }
    print_raw(&format!("\n{} ", screen.localize(text!("Your name:"))));
    stdin().lines().next()?.ok()
}

/// `How Kubernetes works` becomes `how-kubernetes-works`.
fn folder_name(title: &Text) -> PathBuf {
    let title = printable(&title.en).to_lowercase();
    let words = title.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    let name: String = words.collect::<Vec<_>>().join("-").chars().take(FOLDER_NAME_MAX).collect();
    PathBuf::from(if name.is_empty() { "class" } else { &name })
}
