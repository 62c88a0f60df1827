//! The screen of plain `labkit`: the next lab, the review and the practice exam, and then what the student knows by topic.

use labkit_notation::shell_words::shell_quoted;
use labkit_practice::today::{Counts, Review, ReviewState, Today, Topic, TopicState};
use labkit_screen::layout::{columns, pad, truncate};
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

use crate::today::lab_list::total_points;
use crate::today::progress::{StudentProgress, open_lab};
use crate::today::review::when;
use crate::today::study::Study;

/// The indentation of a row with three cells, and the two gaps between them, in columns.
const SPACING_COLUMNS: usize = 6;

/// Width of the bar of a topic, in columns.
const BAR_COLUMNS: usize = 12;

/// A narrower screen has each command on a line of its own.
const DESCRIPTION_COLUMNS_MIN: usize = 20;

/// One of the things that a student can do today.
struct Offer {
    label: Text,
    description: Text,
    command: Option<String>,
}

/// Returns the screen. Topics that the student has not begun are left out first, so that it has at most `lines_max` lines.
pub fn lines(
    screen: &Screen,
    study: &Study,
    today: &Today<'_>,
    student: &StudentProgress,
    is_in_exam: bool,
    lines_max: usize,
) -> Vec<String> {
    let mut lines = title(screen, study, student);
    lines.push(String::new());
    let mut offers = vec![lab_offer(study, student), review_offer(&today.review)];
    offers.extend(exam_offer(study, is_in_exam));
    lines.extend(offer_rows(screen, &offers));
    // The topics need a blank line and a heading.
    let room = lines_max.saturating_sub(lines.len() + 2);
    if room > 0 && !today.topics.is_empty() {
        lines.push(String::new());
        lines.extend(topic_rows(screen, &today.topics, room));
    }
    lines
}

fn title(screen: &Screen, study: &Study, student: &StudentProgress) -> Vec<String> {
    let mut title = screen.paint(Style::Bold, &study.course.course.title);
    if let Some(points) = total_points(&study.course, student) {
        title = format!("{title}  {}", screen.paint(Style::Dim, points));
    }
    screen.wrap("", title)
}

/// Offers the lab that is running, or else the next one without full points.
fn lab_offer(study: &Study, student: &StudentProgress) -> Offer {
    let course = &study.course;
    let next = student.current_lab(course).or_else(|| open_lab(course, student));
    let found = next.as_ref().and_then(|name| course.labs().find(|(_, lab)| lab.name() == name));
    let Some((number, lab)) = found else {
        return match next {
            // A drill, or a lab that was started by its path.
            Some(argument) => Offer {
                label: text!("Continue"),
                description: Text::default(),
                command: Some(format!("labkit shell {}", shell_quoted(&argument))),
            },
            None => Offer { label: text!("Labs"), description: text!("All labs are done"), command: None },
        };
    };
    let has_begun = student.is_running(lab) || student.is_unfinished(lab) || student.points(lab).is_some();
    Offer {
        label: if has_begun { text!("Continue") } else { text!("Next lab") },
        description: lab.lab.title.map(|title| format!("{number} {title}")),
        command: Some(format!("labkit shell {number}")),
    }
}

fn review_offer(review: &Review<'_>) -> Offer {
    let description = match (review.state, review.next) {
        (ReviewState::Due, _) if !review.waiting.is_empty() => text!(
            "{first} of {due} items, about {minutes} min",
            first = review.items.len(),
            due = review.items.len() + review.waiting.len(),
            minutes = review.minutes()
        ),
        (ReviewState::Due, _) => text!(
            "{count} item, about {minutes} min" | "{count} items, about {minutes} min",
            count = review.items.len(),
            minutes = review.minutes()
        ),
        (_, Some(next)) => {
            text!("{count} item {when}" | "{count} items {when}", count = next.count, when = when(next))
        }
        (_, None) => text!("Your misses will return here"),
    };
    let command = (review.state != ReviewState::None).then(|| "labkit review".to_owned());
    Offer { label: text!("Review", context = "noun"), description, command }
}

fn exam_offer(study: &Study, is_in_exam: bool) -> Option<Offer> {
    let exam = study.drills.as_ref()?.exam.as_ref()?;
    let description = if is_in_exam {
        text!("In progress", context = "a practice exam")
    } else {
        text!(
            "{count} question in {minutes} min" | "{count} questions in {minutes} min",
            count = usize::from(exam.drills),
            minutes = exam.minutes
        )
    };
    Some(Offer {
        label: text!("Practice exam"),
        description,
        command: Some("labkit drill --exam".to_owned()),
    })
}

/// Formats the offers as a table of label, description and command.
fn offer_rows(screen: &Screen, offers: &[Offer]) -> Vec<String> {
    let widest =
        |cell: &dyn Fn(&Offer) -> String| offers.iter().map(|offer| columns(&cell(offer))).max().unwrap_or(0);
    let label_columns = widest(&|offer| screen.localize(&offer.label));
    let command_columns = widest(&|offer| offer.command.clone().unwrap_or_default());
    let room = screen.prose_width().saturating_sub(label_columns + command_columns + SPACING_COLUMNS);
    let description_columns = widest(&|offer| screen.localize(&offer.description)).min(room);
    let mut rows = Vec::new();
    for offer in offers {
        let label = screen.paint(Style::Bold, pad(&screen.localize(&offer.label), label_columns));
        let description = screen.localize(&offer.description);
        let command = offer.command.as_ref().map(|command| screen.paint(Style::Cyan, command));
        if room < DESCRIPTION_COLUMNS_MIN {
            rows.extend(screen.wrap("", format!("{label}  {description}")));
            rows.extend(command.map(|command| format!("  {command}")));
        } else if let Some(command) = command {
            let description = pad(&truncate(&description, description_columns), description_columns);
            rows.push(format!("  {label}  {description}  {command}"));
        } else {
            rows.push(format!("  {label}  {}", truncate(&description, room + command_columns)));
        }
    }
    rows
}

/// Returns a heading, and at most `rows_max` rows.
fn topic_rows(screen: &Screen, topics: &[Topic<'_>], rows_max: usize) -> Vec<String> {
    let mut shown: Vec<&Topic<'_>> = topics.iter().collect();
    while shown.len() > rows_max {
        let least_urgent = (0..shown.len()).max_by_key(|index| drop_rank(shown[*index].counts.state()));
        shown.remove(least_urgent.expect("there are more topics than rows"));
    }
    let heading = if shown.len() == topics.len() {
        text!("What you know")
    } else {
        text!("What you know ({shown} of {total} topics)", shown = shown.len(), total = topics.len())
    };
    let states: Vec<String> = shown.iter().map(|topic| screen.localize(describe_state(topic))).collect();
    let state_columns = states.iter().map(|state| columns(state)).max().unwrap_or(0);
    let room =
        screen.prose_width().saturating_sub(BAR_COLUMNS + state_columns + SPACING_COLUMNS).max(BAR_COLUMNS);
    let widest_title = shown.iter().map(|topic| columns(&screen.localize(&topic.title))).max().unwrap_or(0);
    let title_columns = widest_title.min(room);
    let mut rows = vec![screen.paint(Style::Bold, heading)];
    for (topic, state) in shown.iter().zip(states) {
        let title = pad(&truncate(&screen.localize(&topic.title), title_columns), title_columns);
        rows.push(format!("  {title}  {}  {state}", bar(screen, topic.counts)).trim_end().to_owned());
    }
    rows
}

/// Topics with a higher rank are left out first on a small screen.
fn drop_rank(state: TopicState) -> u8 {
    match state {
        TopicState::Weak => 0,
        TopicState::Improving => 1,
        TopicState::Good => 2,
        TopicState::New => 3,
    }
}

/// Uses the words and the number of the page "Today".
fn describe_state(topic: &Topic<'_>) -> Text {
    let to_review = text!("{count} to review" | "{count} to review", count = topic.misses.len());
    match topic.counts.state() {
        TopicState::New => Text::default(),
        TopicState::Weak => Text::joined(&[text!("Needs work"), to_review], ", "),
        TopicState::Improving => Text::joined(&[text!("Improving"), to_review], ", "),
        TopicState::Good => text!("{count} known", count = topic.counts.known),
    }
}

/// Draws the shares of known, improving, weak and unseen subjects. A share above zero gets at least one column.
fn bar(screen: &Screen, counts: Counts) -> String {
    let parts = [
        (counts.known, "█", Style::Green),
        (counts.improving, "▓", Style::Cyan),
        (counts.weak, "▒", Style::Yellow),
    ];
    let mut bar = String::new();
    let mut free = BAR_COLUMNS;
    let mut subjects_left = counts.total();
    for (index, (count, mark, style)) in parts.into_iter().enumerate() {
        if count == 0 {
            continue;
        }
        let reserved = parts[index + 1..].iter().filter(|(count, ..)| *count > 0).count();
        let width = (free * count / subjects_left).clamp(1, free - reserved);
        bar += &screen.paint(style, mark.repeat(width));
        free -= width;
        subjects_left -= count;
    }
    bar + &screen.paint(Style::Dim, "·".repeat(free))
}
