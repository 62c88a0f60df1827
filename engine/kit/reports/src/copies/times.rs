//! Compares the times of the steps of submissions.
//!
//! An interval in which a person reads or types is random: one of 8 seconds has about 14 bits. An interval between two
//! pasted commands has about 3 bits, even if it is long because of a `sleep`. Such an interval is recognized by the
//! class: other students have nearly the same one.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{Evidence, Fingerprint, Link};

/// Maximum number of steps whose times are compared.
const STEPS_MAX: usize = 48;
/// Minimum length of a pause.
const PAUSE_MIN_MS: u64 = 1000;
/// Shorter intervals lie between the requests of one command, and hardly vary.
const COMMAND_MIN_MS: u64 = 30;
/// A `sleep` of whole seconds and a command take up to this much longer than the `sleep`.
const COMMAND_MAX_MS: u64 = 250;
/// Randomness of the time that a command takes.
const COMMAND_BITS: f64 = 3.0;
/// The intervals of a pasted script vary by about this much.
const JITTER_MS: u64 = 15;
/// Number of pairs of pauses with the most similar ratio that each pair is compared with.
const NEIGHBORS: usize = 8;
/// An added or removed step changes up to this many pauses in a row.
const SKIPPED_MAX: usize = 3;
/// The price of choosing how many pauses to skip, and of choosing where an alignment begins, in bits.
const SKIP_BITS: f64 = 4.0;
const START_BITS: f64 = 7.0;
/// Minimum number of pauses in an alignment.
const ALIGNED_MIN: usize = 4;

/// The time of a step, measured from the start of its task.
#[derive(Clone, Copy)]
pub struct StepTime<'a> {
    pub task: Option<&'a str>,
    pub at_ms: u64,
    /// Whether the step advances the clock.
    pub skips_time: bool,
}

/// The times of a submission's steps, in milliseconds.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Times {
    /// The interval before the first step of each task. Only these change if all times are shifted.
    starts: Vec<u64>,
    /// The intervals before the other steps.
    intervals: Vec<u64>,
    /// The intervals of both kinds in which the student may have paused, in order.
    pauses: Vec<u64>,
}

impl Times {
    pub fn of<'a>(steps: impl Iterator<Item = StepTime<'a>>) -> Times {
        let (mut times, mut previous) = (Times::default(), None);
        for step in steps.take(STEPS_MAX) {
            let before = previous.replace(step).filter(|before| before.task == step.task);
            let interval = step.at_ms.saturating_sub(before.map_or(0, |before| before.at_ms));
            let list = if before.is_some() { &mut times.intervals } else { &mut times.starts };
            list.push(interval);
            let is_skipped = before.is_some_and(|before| before.skips_time);
            // A pause that recurs is a `sleep`.
            let recurs = times.pauses.iter().any(|pause| is_close(*pause, interval));
            if interval >= PAUSE_MIN_MS && !is_round(interval) && !is_skipped && !recurs {
                times.pauses.push(interval);
            }
        }
        // A small class cannot reveal a script, but the lengths of its pauses do.
        let is_sleep = |pause: &u64| pause % 1000 < COMMAND_MAX_MS;
        if times.pauses.iter().filter(|pause| is_sleep(pause)).count() * 4 >= times.pauses.len() * 3 {
            times.pauses.retain(|pause| !is_sleep(pause));
        }
        times
    }

    /// Whether the times come from a clock, and were not typed.
    pub fn is_measured(&self) -> bool {
        self.starts.iter().chain(&self.intervals).any(|interval| !interval.is_multiple_of(10))
    }
}

fn is_round(interval: u64) -> bool {
    interval.is_multiple_of(50)
}

fn is_close(one: u64, other: u64) -> bool {
    one.abs_diff(other) * 50 <= one.max(other)
}

/// Returns the submissions whose times share at least `bits_min` of randomness.
pub(super) fn links(prints: &[&Fingerprint], bits_min: f64) -> Vec<Link> {
    let times: Vec<&Times> = prints.iter().map(|print| &print.times).collect();
    let pauses = personal_pauses(&times);
    let mut links = identical(&times, &pauses, bits_min);
    links.extend(aligned(&pauses, bits_min));
    links
}

/// Returns the pauses of each submission, without those that many others have in nearly the same length.
fn personal_pauses(class: &[&Times]) -> Vec<Vec<u64>> {
    let mut all: Vec<(usize, u64)> =
        class.iter().flat_map(|times| times.pauses.iter().copied().enumerate()).collect();
    all.sort_unstable();
    let count = |position: usize, low: u64, high: u64| {
        all.partition_point(|pause| *pause <= (position, high))
            - all.partition_point(|pause| *pause < (position, low))
    };
    let is_personal = |&(position, pause): &(usize, u64)| {
        let near = count(position, pause.saturating_sub(JITTER_MS), pause + JITTER_MS)
            - count(position, pause, pause);
        near < 2 + class.len() / 100
    };
    let of = |times: &&Times| {
        times.pauses.iter().copied().enumerate().filter(is_personal).map(|(_, pause)| pause).collect()
    };
    class.iter().map(of).collect()
}

/// Randomness of a pause that is known to within `window_ms`.
fn pause_bits(pause: u64, window_ms: f64) -> f64 {
    (2.0 * pause as f64 / window_ms).log2()
}

/// Finds submissions in which all intervals are equal.
fn identical(class: &[&Times], pauses: &[Vec<u64>], bits_min: f64) -> Vec<Link> {
    let mut order: Vec<usize> = (0..class.len()).collect();
    order.sort_by_key(|index| (&class[*index].intervals, &class[*index].starts));
    let link = |pair: &[usize]| {
        let (one, other) = (class[pair[0]], class[pair[1]]);
        let starts = one.starts.iter().filter(|_| one.starts == other.starts);
        let equal: Vec<u64> = one.intervals.iter().chain(starts).copied().collect();
        let random: BTreeSet<u64> =
            equal.iter().copied().filter(|ms| *ms >= COMMAND_MIN_MS && !is_round(*ms)).collect();
        let is_pause = |ms: &u64| pair.iter().all(|index| pauses[*index].contains(ms));
        let bits: f64 =
            random.iter().map(|ms| if is_pause(ms) { pause_bits(*ms, 1.0) } else { COMMAND_BITS }).sum();
        let is_copy = one.intervals == other.intervals && random.len() >= 3 && bits >= bits_min;
        is_copy.then_some((pair[0], pair[1], Evidence::SameTimes { intervals: equal.len() }))
    };
    order.windows(2).filter_map(link).collect()
}

/// Finds submissions that share a sequence of pauses. Scaling does not change the ratio of two consecutive pauses, so
/// sorting by this ratio brings a copy next to its original.
fn aligned(pauses: &[Vec<u64>], bits_min: f64) -> Vec<Link> {
    let mut ratios: Vec<(f64, usize, usize)> = Vec::new();
    for (student, own) in pauses.iter().enumerate() {
        ratios.extend(
            own.windows(2).enumerate().map(|(at, pair)| (pair[1] as f64 / pair[0] as f64, student, at)),
        );
    }
    ratios.sort_by(|one, other| one.0.total_cmp(&other.0));
    let mut found = Vec::new();
    for (index, &(_, one, at)) in ratios.iter().enumerate() {
        for &(_, other, other_at) in ratios[index + 1..].iter().take(NEIGHBORS).filter(|next| next.1 != one) {
            let Some(alignment) = align(&pauses[one], &pauses[other], at, other_at) else { continue };
            if alignment.pauses >= ALIGNED_MIN && alignment.bits >= bits_min + START_BITS {
                found.push((one, other, alignment));
            }
        }
    }
    found.sort_by_key(|(_, _, alignment)| std::cmp::Reverse(alignment.pauses));
    let link = |(one, other, Alignment { pauses: intervals, scale, .. })| match scale {
        None => (one, other, Evidence::SameTimes { intervals }),
        Some(scale) => {
            let factor = (f64::max(scale, 1.0 / scale) * 100.0).round() / 100.0;
            (one, other, Evidence::ScaledTimes { intervals, factor })
        }
    };
    found.into_iter().map(link).collect()
}

/// Pauses that two submissions have in common.
struct Alignment {
    pauses: usize,
    bits: f64,
    /// `None` if the pauses are equal.
    scale: Option<f64>,
}

/// Matches the two pauses at `at` with the two at `other_at`, and then as many of the following pauses as possible.
fn align(one: &[u64], other: &[u64], at: usize, other_at: usize) -> Option<Alignment> {
    let span = (one[at] + one[at + 1]) as f64;
    let is_equal = one[at..at + 2] == other[other_at..other_at + 2];
    let scale = (!is_equal).then(|| (other[other_at] + other[other_at + 1]) as f64 / span);
    let bits_of = |at: usize, other_at: usize| {
        let (pause, theirs) = (*one.get(at)?, *other.get(other_at)?);
        let Some(scale) = scale else { return (pause == theirs).then(|| pause_bits(pause, 1.0)) };
        // Scaled times were rounded to milliseconds, which also makes the scale inexact.
        let error_max = (1.0 + pause as f64 / span) * scale.max(1.0);
        let fits = (pause as f64 * scale - theirs as f64).abs() <= error_max;
        (fits && pause.abs_diff(theirs) > 6 * JITTER_MS).then(|| pause_bits(theirs, 2.0 * error_max))
    };
    let (first, second) = (bits_of(at, other_at)?, bits_of(at + 1, other_at + 1)?);
    // The scale was chosen to fit, which uses up one of the two pauses.
    let mut alignment =
        Alignment { pauses: 2, bits: if is_equal { first + second } else { first.min(second) }, scale };
    let mut next = (at + 2, other_at + 2);
    let skips = || (0..=SKIPPED_MAX).flat_map(|own| (0..=SKIPPED_MAX).map(move |theirs| (own, theirs)));
    while let Some((skip, bits)) =
        skips().find_map(|skip| Some((skip, bits_of(next.0 + skip.0, next.1 + skip.1)?)))
    {
        alignment.pauses += 1;
        alignment.bits += if skip == (0, 0) { bits } else { bits - SKIP_BITS };
        next = (next.0 + skip.0 + 1, next.1 + skip.1 + 1);
    }
    // Two runs of one script have some equal pauses by chance. Unlike in a copy, the others are nearly equal.
    let before = at.min(other_at);
    let pairs = one[at - before..].iter().zip(&other[other_at - before..]);
    let nearly_equal = pairs.filter(|(pause, theirs)| pause != theirs && is_close(**pause, **theirs)).count();
    (nearly_equal * ALIGNED_MIN <= alignment.pauses).then_some(alignment)
}
