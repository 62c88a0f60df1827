//! `column` and `paste`, which put texts side by side.

use labkit_gaps::Gap;
use unicode_width::UnicodeWidthStr;

use super::printf::unescape;
use super::text::{TEXT_MAX, content_stream, read_inputs};
use crate::call::{Call, CommandResult};

/// Runs `column -t [-s SEPARATORS] [-o SEPARATOR]`. Counterpart: util-linux.
pub(super) async fn column(call: &Call<'_>) -> CommandResult {
    if !call.has("t") {
        return call.refuse(Gap::only("column", "-t")).await;
    }
    let bytes = match read_inputs(call).await? {
        Ok(bytes) => bytes,
        Err(code) => return Ok(code),
    };
    let text = String::from_utf8_lossy(&bytes);
    let lines = text.lines().filter(|line| !line.trim().is_empty());
    let rows: Vec<Vec<&str>> = match call.options.value("s") {
        Some(separators) => {
            lines.map(|line| line.split(|letter| separators.contains(letter)).collect()).collect()
        }
        None => lines.map(|line| line.split_ascii_whitespace().collect()).collect(),
    };
    let mut widths = Vec::new();
    for row in &rows {
        widths.resize(widths.len().max(row.len()), 0);
        widths.iter_mut().zip(row).for_each(|(width, cell)| *width = cell.width().max(*width));
    }
    let separator = call.options.value("o").unwrap_or("  ");
    let line_width = widths.iter().fold(0_usize, |sum, width| sum.saturating_add(width + separator.len()));
    if line_width.saturating_mul(rows.len()) > TEXT_MAX {
        return call.print_error("the table exceeds 64 MiB").await;
    }
    let mut table = String::new();
    for row in rows {
        for (index, width) in widths.iter().enumerate() {
            let cell = row.get(index).copied().unwrap_or_default();
            table += cell;
            if index + 1 < widths.len() {
                table.extend(std::iter::repeat_n(' ', width - cell.width()).chain(separator.chars()));
            }
        }
        table.push('\n');
    }
    call.print(table).await.map(|()| 0)
}

/// Runs `paste [-s] [-d DELIMITERS] [FILE]...`.
pub(super) async fn paste(call: &Call<'_>) -> CommandResult {
    let inputs: Result<Vec<_>, _> = call.inputs().iter().map(|name| content_stream(call, name)).collect();
    let inputs = match inputs {
        Ok(inputs) => inputs,
        Err(message) => return call.print_error(message).await,
    };
    let delimiters = unescape(call.options.value("d").unwrap_or("\t"));
    let joined = |cells: Vec<&str>| {
        let (mut line, mut delimiters) = (String::new(), delimiters.chars().cycle());
        for (index, cell) in cells.into_iter().enumerate() {
            line.extend(if index > 0 { delimiters.next() } else { None });
            line += cell;
        }
        line + "\n"
    };
    if call.has("s") {
        for input in inputs {
            let bytes = input.read_to_end(TEXT_MAX).await?;
            call.print(joined(String::from_utf8_lossy(&bytes).split_terminator('\n').collect())).await?;
        }
        return Ok(0);
    }
    loop {
        let mut row = Vec::new();
        for input in &inputs {
            row.push(input.read_line().await);
        }
        if row.iter().all(Option::is_none) {
            return Ok(0);
        }
        call.print(joined(row.iter().map(|cell| cell.as_deref().unwrap_or_default()).collect())).await?;
    }
}
