//! `rev`, `tac` and `shuf`.

use std::collections::BTreeMap;

use super::diff::lines_of;
use super::text::content;
use crate::call::{Call, CommandResult};

/// Maximum number of lines that `shuf` prints.
const SHUFFLED_MAX: u64 = 100_000;

pub(super) async fn reverse(call: &Call<'_>) -> CommandResult {
    let text = match input(call).await {
        Ok(text) => text,
        Err(message) => return call.print_error(message).await,
    };
    call.print(text.lines().flat_map(|line| line.chars().rev().chain(['\n'])).collect::<String>()).await?;
    Ok(0)
}

pub(super) async fn reverse_lines(call: &Call<'_>) -> CommandResult {
    let mut code = 0;
    for name in call.inputs() {
        match content(call, &name).await {
            Ok(bytes) => call.print(Vec::from_iter(lines_of(&bytes).into_iter().rev()).concat()).await?,
            Err(message) => code = call.print_error(message).await?,
        }
    }
    Ok(code)
}

pub(super) async fn shuffle(call: &Call<'_>) -> CommandResult {
    match shuffled(call).await {
        Ok(text) => call.print(text).await.map(|()| 0),
        Err(message) => call.print_error(message).await,
    }
}

async fn shuffled(call: &Call<'_>) -> Result<String, String> {
    let range =
        call.options.value("i").map(|text| range(text).ok_or(format!("bad range '{text}'"))).transpose()?;
    if let Some(surplus) = call.operands().get(usize::from(range.is_none())).filter(|_| !call.has("e")) {
        return Err(format!("extra operand '{surplus}'"));
    }
    let text =
        if range.is_some() || call.has("e") { call.operands().join("\n") } else { input(call).await? };
    let lines: Vec<&str> = text.lines().collect();
    let (first, length) = range.unwrap_or((0, lines.len() as u64));
    let count =
        call.options.value("n").map(|text| text.parse().map_err(|_| format!("invalid number '{text}'")));
    let count = count.transpose()?.unwrap_or(length).min(length);
    if count > SHUFFLED_MAX {
        return Err(format!("labkit prints at most {SHUFFLED_MAX} lines"));
    }
    // A Fisher-Yates shuffle that stores only the positions that it has changed.
    let (mut moved, mut output) = (BTreeMap::new(), String::new());
    for position in 0..count {
        let other = position + call.context.random_below(length - position);
        let replaced = moved.get(&position).copied().unwrap_or(position);
        let chosen = moved.insert(other, replaced).unwrap_or(other);
        let line =
            usize::try_from(chosen).ok().and_then(|index| lines.get(index)).filter(|_| range.is_none());
        output += &line.map_or_else(|| format!("{}\n", first + chosen), |line| format!("{line}\n"));
    }
    Ok(output)
}

/// Parses `LOW-HIGH`. Returns the first number and the length.
fn range(text: &str) -> Option<(u64, u64)> {
    let (low, high) = text.split_once('-')?;
    let low = low.parse().ok()?;
    Some((low, high.parse::<u64>().ok()?.checked_sub(low)?.checked_add(1)?))
}

async fn input(call: &Call<'_>) -> Result<String, String> {
    let mut text = String::new();
    for name in call.inputs() {
        text += &String::from_utf8_lossy(&content(call, &name).await?);
    }
    Ok(text)
}
