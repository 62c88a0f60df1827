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
/// Minimum number of different random intervals in two submissions whose times are all equal.
const IDENTICAL_MIN: usize = 3;
/// Pauses that differ by at most this much are no evidence of scaling, because two runs of a script differ as much.
const SCALED_DIFFERENCE_MIN_MS: u64 = 6 * JITTER_MS;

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
    /// Computes the intervals between the first steps of a submission.
    pub fn of<'a>(steps: impl Iterator<Item = StepTime<'a>>) -> Times {
        let mut times = Times::default();
        let mut previous = None;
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
        times.remove_sleeps();
        times
    }

    /// Removes the pauses of just over whole seconds, if they are at least three quarters of all. They come from a
    /// script, which a class may be too small to reveal.
    fn remove_sleeps(&mut self) {
        let is_sleep = |pause: &u64| pause % 1000 < COMMAND_MAX_MS;
        let sleeps = self.pauses.iter().filter(|pause| is_sleep(pause)).count();
        if sleeps * 4 >= self.pauses.len() * 3 {
            self.pauses.retain(|pause| !is_sleep(pause));
        }
    }

    /// Whether the times come from a clock, and were not typed.
    pub fn is_measured(&self) -> bool {
        self.starts.iter().chain(&self.intervals).any(|interval| !interval.is_multiple_of(10))
    }
}

/// Whether an interval looks typed, and not measured.
fn is_round(interval: u64) -> bool {
    interval.is_multiple_of(50)
}

/// Whether two intervals differ by at most 2%.
fn is_close(one: u64, other: u64) -> bool {
    one.abs_diff(other) * 50 <= one.max(other)
}

/// Returns the submissions whose times share at least `bits_min` of randomness.
pub(super) fn links(fingerprints: &[&Fingerprint], bits_min: f64) -> Vec<Link> {
    let times: Vec<&Times> = fingerprints.iter().map(|fingerprint| &fingerprint.times).collect();
    let pauses = personal_pauses(&times);
    let mut links = link_identical(&times, &pauses, bits_min);
    links.extend(link_aligned(&pauses, bits_min));
    links
}

/// Returns the pauses of each submission, without those that many others have in nearly the same length.
fn personal_pauses(class: &[&Times]) -> Vec<Vec<u64>> {
    // Each pause with its position in its submission, sorted so that a range can be counted quickly.
    let mut all: Vec<(usize, u64)> =
        class.iter().flat_map(|times| times.pauses.iter().copied().enumerate()).collect();
    all.sort_unstable();
    let count = |position: usize, low: u64, high: u64| {
        let start = all.partition_point(|pause| *pause < (position, low));
        let end = all.partition_point(|pause| *pause <= (position, high));
        end - start
    };
    let mut personal = Vec::new();
    for times in class {
        let mut pauses = Vec::new();
        for (position, &pause) in times.pauses.iter().enumerate() {
            let near = count(position, pause.saturating_sub(JITTER_MS), pause + JITTER_MS);
            // Equal pauses may be those of copies.
            let equal = count(position, pause, pause);
            let is_common = near - equal >= 2 + class.len() / 100;
            if !is_common {
                pauses.push(pause);
            }
        }
        personal.push(pauses);
    }
    personal
}

/// Randomness of a pause that is known to within `window_ms`.
fn pause_bits(pause: u64, window_ms: f64) -> f64 {
    (2.0 * pause as f64 / window_ms).log2()
}

/// Finds submissions in which all intervals are equal.
fn link_identical(class: &[&Times], pauses: &[Vec<u64>], bits_min: f64) -> Vec<Link> {
    let mut order: Vec<usize> = (0..class.len()).collect();
    order.sort_by_key(|index| (&class[*index].intervals, &class[*index].starts));
    let mut links = Vec::new();
    for pair in order.windows(2) {
        let one = class[pair[0]];
        let other = class[pair[1]];
        if one.intervals != other.intervals {
            continue;
        }
        let mut equal = one.intervals.clone();
        if one.starts == other.starts {
            equal.extend(&one.starts);
        }
        let random: BTreeSet<u64> =
            equal.iter().copied().filter(|ms| *ms >= COMMAND_MIN_MS && !is_round(*ms)).collect();
        let is_pause = |ms: &u64| pair.iter().all(|index| pauses[*index].contains(ms));
        let bits: f64 =
            random.iter().map(|ms| if is_pause(ms) { pause_bits(*ms, 1.0) } else { COMMAND_BITS }).sum();
        if random.len() >= IDENTICAL_MIN && bits >= bits_min {
            let evidence = Evidence::SameTimes { intervals: equal.len() };
            links.push(Link { one: pair[0], other: pair[1], evidence });
        }
    }
    links
}

/// The ratio of two consecutive pauses of a student.
struct Ratio {
    value: f64,
    student: usize,
    /// The position of the first of the two pauses.
    at: usize,
}

/// Finds submissions that share a sequence of pauses. Scaling does not change the ratio of two consecutive pauses, so
/// sorting by this ratio brings a copy next to its original.
fn link_aligned(class: &[Vec<u64>], bits_min: f64) -> Vec<Link> {
    let mut ratios = Vec::new();
    for (student, pauses) in class.iter().enumerate() {
        for (at, pair) in pauses.windows(2).enumerate() {
            ratios.push(Ratio { value: pair[1] as f64 / pair[0] as f64, student, at });
        }
    }
    ratios.sort_by(|one, other| one.value.total_cmp(&other.value));

    let mut found = Vec::new();
    for (index, one) in ratios.iter().enumerate() {
        let neighbors = ratios[index + 1..].iter().take(NEIGHBORS);
        for other in neighbors.filter(|other| other.student != one.student) {
            if let Some(alignment) = align(&class[one.student], &class[other.student], one.at, other.at)
                && alignment.pauses >= ALIGNED_MIN
                && alignment.bits >= bits_min + START_BITS
            {
                let link = Link { one: one.student, other: other.student, evidence: alignment.evidence() };
                found.push((alignment.pauses, link));
            }
        }
    }
    // A group is reported with its first link.
    found.sort_by_key(|(pauses, _)| std::cmp::Reverse(*pauses));
    found.into_iter().map(|(_, link)| link).collect()
}

/// Pauses that two submissions have in common.
struct Alignment {
    pauses: usize,
    bits: f64,
    /// `None` if the pauses are equal.
    scale: Option<f64>,
}

impl Alignment {
    fn evidence(&self) -> Evidence {
        let Some(scale) = self.scale else { return Evidence::SameTimes { intervals: self.pauses } };
        let factor = (f64::max(scale, 1.0 / scale) * 100.0).round() / 100.0;
        Evidence::ScaledTimes { intervals: self.pauses, factor }
    }
}

/// Matches the two pauses at `at` with the two at `other_at`, and then as many of the following pauses as possible.
fn align(one: &[u64], other: &[u64], at: usize, other_at: usize) -> Option<Alignment> {
    let span = (one[at] + one[at + 1]) as f64;
    let is_equal = one[at..at + 2] == other[other_at..other_at + 2];
    let scale = (!is_equal).then(|| (other[other_at] + other[other_at + 1]) as f64 / span);
    let bits_at = |at: usize, other_at: usize| match_bits(*one.get(at)?, *other.get(other_at)?, scale, span);

    let first = bits_at(at, other_at)?;
    let second = bits_at(at + 1, other_at + 1)?;
    // The scale was chosen to fit, which uses up one of the two pauses.
    let bits = if is_equal { first + second } else { first.min(second) };
    let mut alignment = Alignment { pauses: 2, bits, scale };

    let mut next = at + 2;
    let mut other_next = other_at + 2;
    while let Some(found) =
        next_match(|skipped, other_skipped| bits_at(next + skipped, other_next + other_skipped))
    {
        alignment.pauses += 1;
        alignment.bits += found.bits;
        next += found.skipped + 1;
        other_next += found.other_skipped + 1;
    }

    // Two runs of one script have some equal pauses by chance. Unlike in a copy, the others are nearly equal.
    let before = at.min(other_at);
    let pairs = one[at - before..].iter().zip(&other[other_at - before..]);
    let nearly_equal =
        pairs.filter(|(pause, other_pause)| pause != other_pause && is_close(**pause, **other_pause)).count();
    (nearly_equal * ALIGNED_MIN <= alignment.pauses).then_some(alignment)
}

/// The next two pauses that match, with the number of pauses before each that do not.
struct Match {
    skipped: usize,
    other_skipped: usize,
    bits: f64,
}

/// Finds the next match. `bits_after` compares the two pauses that follow the given numbers of skipped ones.
fn next_match(bits_after: impl Fn(usize, usize) -> Option<f64>) -> Option<Match> {
    for skipped in 0..=SKIPPED_MAX {
        for other_skipped in 0..=SKIPPED_MAX {
            let Some(bits) = bits_after(skipped, other_skipped) else { continue };
            let bits = if skipped + other_skipped == 0 { bits } else { bits - SKIP_BITS };
            return Some(Match { skipped, other_skipped, bits });
        }
    }
    None
}

/// Returns the randomness that two pauses share, or `None` if they do not match. `span` is the time from which the scale
/// was computed.
fn match_bits(pause: u64, other_pause: u64, scale: Option<f64>, span: f64) -> Option<f64> {
    let Some(scale) = scale else { return (pause == other_pause).then(|| pause_bits(pause, 1.0)) };
    // Scaled times were rounded to milliseconds, which also makes the scale inexact.
    let error_max = (1.0 + pause as f64 / span) * scale.max(1.0);
    let fits = (pause as f64 * scale - other_pause as f64).abs() <= error_max;
    (fits && pause.abs_diff(other_pause) > SCALED_DIFFERENCE_MIN_MS)
        .then(|| pause_bits(other_pause, 2.0 * error_max))
}
