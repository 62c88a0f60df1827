//! The tables at `/debug/api_priority_and_fairness`. Counterpart: `util/flowcontrol/apf_controller_debug.go`.

use std::time::Duration;

use http::StatusCode;
use labkit_client::Response;
use labkit_sim::Clock;

use super::dispatcher::{Dispatcher, Level, Ticket};
use super::filter::FlowControl;
use super::queues::{ESTIMATED_DURATION, Queue};
use super::statistics::Rejection;
use crate::codec::respond;
use crate::endpoints::query::Query;

/// Queues from this index on are listed only if they were used.
const UNUSED_QUEUES_MAX: u64 = 1024;

const LEVEL_COLUMNS: &str = "PriorityLevelName ActiveQueues IsIdle IsQuiescing WaitingRequests ExecutingRequests \
                             DispatchedRequests RejectedRequests TimedoutRequests CancelledRequests";
const QUEUE_COLUMNS: &str = "PriorityLevelName Index PendingRequests ExecutingRequests SeatsInUse NextDispatchR \
                             InitialSeatsSum MaxSeatsSum TotalWorkSum";
/// `FlowDistingsher` is upstream's spelling.
const REQUEST_COLUMNS: &str = "PriorityLevelName FlowSchemaName QueueIndex RequestIndexInQueue FlowDistingsher \
                               ArriveTime InitialSeats FinalSeats AdditionalLatency StartTime \
                               UserName Verb APIPath Namespace Name APIVersion Resource SubResource";
/// The number of columns of requests without `includeRequestDetails`.
const BRIEF_COLUMNS: usize = 10;

type Row = Vec<String>;

pub(crate) fn serve(flow_control: &FlowControl, table: &str, query: &Query) -> Response {
    let dispatcher = flow_control.locked();
    let mut levels: Vec<&Level> = dispatcher.levels.iter().filter(|level| !level.is_gone()).collect();
    levels.sort_by_key(|level| &level.name);
    let (columns, mut rows): (&str, Vec<Row>) = match table {
        _ if !flow_control.options.has_priority_and_fairness => return respond::page_not_found(),
        "dump_priority_levels" => {
            (LEVEL_COLUMNS, levels.iter().map(|level| level_row(&dispatcher, level)).collect())
        }
        "dump_queues" => (QUEUE_COLUMNS, levels.into_iter().flat_map(queue_rows).collect()),
        "dump_requests" => (REQUEST_COLUMNS, request_rows(&dispatcher, &flow_control.clock)),
        _ => return respond::page_not_found(),
    };
    rows.insert(0, columns.split(' ').map(str::to_owned).collect());
    if query.get("includeRequestDetails").is_empty() {
        rows.iter_mut().for_each(|row| row.truncate(BRIEF_COLUMNS));
    }
    respond::text(StatusCode::OK, &aligned(&rows))
}

fn level_row(dispatcher: &Dispatcher, level: &Level) -> Row {
    let (mut dispatched, mut rejected) = (0, [0; 4]);
    for statistics in dispatcher.statistics.iter().filter(|statistics| statistics.level == level.name) {
        dispatched += statistics.dispatched;
        rejected.iter_mut().zip(statistics.rejected).for_each(|(sum, count)| *sum += count);
    }
    let active = level.queues.used.values().filter(|queue| !queue.waiting.is_empty()).count();
    let is_idle = level.waiting + level.executing == 0;
    let (timed_out, cancelled) =
        (rejected[Rejection::TimeOut as usize], rejected[Rejection::Cancelled as usize]);
    let counts = [level.waiting, level.executing, dispatched, rejected.iter().sum(), timed_out, cancelled];
    let mut row =
        vec![level.name.clone(), active.to_string(), is_idle.to_string(), level.is_quiescing.to_string()];
    row.extend(counts.iter().map(u64::to_string));
    row
}

fn queue_rows(level: &Level) -> Vec<Row> {
    let listed = level.spec.queuing.map_or(0, |queuing| queuing.queues.min(UNUSED_QUEUES_MAX));
    let (used, unused) = (&level.queues.used, Queue::default());
    let row = |index: u64| {
        let queue = used.get(&index).unwrap_or(&unused);
        let (waiting, executing) = (queue.waiting.len().to_string(), queue.executing.to_string());
        let seat_seconds = |seconds: f64| format!("{seconds:.8}ss");
        vec![
            level.name.clone(),
            index.to_string(),
            waiting.clone(),
            executing.clone(),
            executing,
            seat_seconds(queue.service_time.as_secs_f64()),
            waiting.clone(),
            waiting,
            seat_seconds(ESTIMATED_DURATION.as_secs_f64() * queue.waiting.len() as f64),
        ]
    };
    (0..listed).chain(used.range(listed..).map(|(index, _)| *index)).map(row).collect()
}

fn request_rows(dispatcher: &Dispatcher, clock: &Clock) -> Vec<Row> {
    let mut tickets: Vec<(usize, &Ticket)> =
        dispatcher.tickets.iter().enumerate().filter(|(_, ticket)| ticket.is_in_use).collect();
    tickets.sort_by_key(|(_, ticket)| (&dispatcher.levels[ticket.level].name, ticket.queue, ticket.arrived));
    let time = |at: Option<Duration>| {
        at.map_or("0001-01-01T00:00:00Z".to_owned(), |at| clock.date_at(at).to_string())
    };
    let row = |(id, ticket): (usize, &Ticket)| {
        let level = &dispatcher.levels[ticket.level];
        let queue = ticket.queue.and_then(|index| level.queues.used.get(&index));
        let position = queue.and_then(|queue| queue.waiting.iter().position(|waiting| *waiting == id));
        let [flow, user, verb, path, namespace, name, group, version, resource, subresource] =
            ticket.details.clone();
        let mut row = vec![
            level.name.clone(),
            dispatcher.statistics[ticket.statistics].schema.clone(),
            ticket.queue.map_or("-1".to_owned(), |index| index.to_string()),
            position.map_or("-1".to_owned(), |position| position.to_string()),
            flow,
            time(Some(ticket.arrived)),
        ];
        row.extend(["1", "0", "0s"].map(str::to_owned));
        let api_version = if group.is_empty() { version } else { format!("{group}/{version}") };
        row.extend([
            time(ticket.started),
            user,
            verb,
            path,
            namespace,
            name,
            api_version,
            resource,
            subresource,
        ]);
        row
    };
    tickets.into_iter().map(row).collect()
}

/// Separates cells by commas, and pads them to the width of their column.
fn aligned(rows: &[Row]) -> String {
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).fold(6, usize::max);
    let widths: Vec<usize> = (0..rows[0].len() - 1).map(width).collect();
    let mut text = String::new();
    for row in rows {
        for (cell, width) in row.iter().zip(&widths) {
            text.push_str(cell);
            text.push(',');
            text.push_str(&" ".repeat(width + 1 - cell.chars().count()));
        }
        text.push_str(&row[widths.len()]);
        text.push('\n');
    }
    text
}
