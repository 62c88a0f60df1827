//! Finds the error to quote from the log of a component or a kubelet.

use jiff::Timestamp;
use labkit_text::{Text, text};

use crate::answer::quote;

/// The first letter of a klog header.
const SEVERITIES: [char; 4] = ['E', 'W', 'I', 'F'];

/// Quotes the last error in a component's log, unless it is older than `since`.
pub(super) fn last_error(log: &str, since: Option<Timestamp>) -> Option<Text> {
    error_line(log, since).map(|line| text!("Its log says: {line}"))
}

/// Returns the last error near the end of a log. It is only quoted: no conclusion is drawn from it.
pub(super) fn error_line(log: &str, since: Option<Timestamp>) -> Option<String> {
    const LINES_MAX: usize = 8;
    const MARKS: [&str; 6] = ["Error", "error", "err=", "Err:", "Failed", "No such file"];
    // An etcd member without a leader logs an election every second or two, and the second line follows the reason.
    const NOISE: [&str; 2] = [" at term ", "Error creating leases"];
    let lines = log.lines().rev().filter(|line| !NOISE.iter().any(|noise| line.contains(noise)));
    let line = lines.take(LINES_MAX).find(|line| MARKS.iter().any(|mark| line.contains(mark)))?;
    if since.is_some_and(|since| is_logged_before(line, since)) {
        return None;
    }
    Some(quote(message_of(line)))
}

/// Removes the headers of the journal and of klog from a line, and the wrapping of a gRPC error.
fn message_of(line: &str) -> &str {
    let line = line.split_once("]: ").map_or(line, |(_, message)| message);
    let has_klog_header =
        line.starts_with(SEVERITIES) && line.get(1..5).is_some_and(|date| date.parse::<u16>().is_ok());
    let line =
        if has_klog_header { line.split_once("] ").map_or(line, |(_, message)| message) } else { line };
    line.split_once("desc = ").map_or(line, |(_, reason)| reason.trim_matches('"'))
}

/// Compares klog's header, such as `E0104 12:16:37.304552`, with a date. A line without one counts as new.
fn is_logged_before(line: &str, date: Timestamp) -> bool {
    let words: Vec<&str> = line.split_whitespace().collect();
    let logged = words.windows(2).find_map(|pair| {
        let day = pair[0].strip_prefix(SEVERITIES)?;
        let time = format!("{}{day} {}", date.strftime("%Y"), pair[1]);
        jiff::civil::DateTime::strptime("%Y%m%d %H:%M:%S%.f", time).ok()
    });
    logged.is_some_and(|logged| logged < jiff::tz::Offset::UTC.to_datetime(date))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_is_quoted_only_if_it_is_recent() {
        let log = "W0104 12:10:40.933593       1 to_etcd.rs:46] Error while dialing";
        let quoted = |since: &str| error_line(log, since.parse().ok());
        assert_eq!(quoted("2027-01-04T12:10:30Z").as_deref(), Some("Error while dialing"));
        assert_eq!(quoted("2027-01-04T12:10:50Z"), None);
    }
}
