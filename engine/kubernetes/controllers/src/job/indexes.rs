//! Sets of completion indexes, and the completion index of a pod. Counterpart: `indexed_job_utils.go`.

use std::fmt;

use k8s_openapi::api::core::v1::Pod;

use super::COMPLETION_INDEX;

/// A set of completion indexes: ordered ranges that neither overlap nor touch. Both ends are included.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Indexes(Vec<(i32, i32)>);

impl Indexes {
    /// Parses the format of `status.completedIndexes`, such as `1,3-5,7`. Ignores invalid parts, and indexes that are
    /// not below `completions`.
    pub fn parse(text: &str, completions: i32) -> Indexes {
        Indexes::from_ranges(text.split(',').filter_map(|part| {
            let (first, last) = part.split_once('-').unwrap_or((part, part));
            let (first, last) = (first.parse().ok()?, last.parse::<i32>().ok()?.min(completions - 1));
            (0 <= first && first <= last).then_some((first, last))
        }))
    }

    fn from_ranges(ranges: impl Iterator<Item = (i32, i32)>) -> Indexes {
        let mut ranges: Vec<(i32, i32)> = ranges.collect();
        ranges.sort_unstable();
        let mut merged: Vec<(i32, i32)> = Vec::new();
        for (first, last) in ranges {
            match merged.last_mut() {
                Some((_, end)) if first <= end.saturating_add(1) => *end = last.max(*end),
                _ => merged.push((first, last)),
            }
        }
        Indexes(merged)
    }

    pub fn union(&self, other: &Indexes) -> Indexes {
        Indexes::from_ranges(self.0.iter().chain(&other.0).copied())
    }

    /// Number of indexes.
    pub fn total(&self) -> i32 {
        self.0.iter().map(|(first, last)| last - first + 1).sum()
    }

    pub fn contains(&self, index: i32) -> bool {
        self.0.iter().any(|(first, last)| (*first..=*last).contains(&index))
    }

    /// Number of indexes that are in both sets.
    pub fn overlap(&self, other: &Indexes) -> i32 {
        let common = |(first, last): &(i32, i32)| -> i32 {
            let of_range = other.0.iter().map(|(from, to)| last.min(to) - first.max(from) + 1);
            of_range.filter(|count| *count > 0).sum()
        };
        self.0.iter().map(common).sum()
    }

    /// Returns the first `count` indexes below `completions` that are not in the set.
    pub fn first_missing(&self, count: usize, completions: i32) -> Vec<i32> {
        let mut next = 0;
        let mut missing = Vec::new();
        for (first, last) in self.0.iter().copied().chain([(completions, completions)]) {
            let room = count - missing.len();
            missing.extend((next..first.min(completions)).take(room));
            next = last.saturating_add(1);
        }
        missing
    }
}

impl FromIterator<i32> for Indexes {
    fn from_iter<I: IntoIterator<Item = i32>>(indexes: I) -> Indexes {
        Indexes::from_ranges(indexes.into_iter().map(|index| (index, index)))
    }
}

impl fmt::Display for Indexes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, (first, last)) in self.0.iter().enumerate() {
            let comma = if position > 0 { "," } else { "" };
            match last - first {
                0 => write!(f, "{comma}{first}")?,
                1 => write!(f, "{comma}{first},{last}")?,
                _ => write!(f, "{comma}{first}-{last}")?,
            }
        }
        Ok(())
    }
}

/// Returns the completion index of a pod of an Indexed job.
pub(super) fn completion_index(pod: &Pod) -> Option<i32> {
    let index = pod.metadata.annotations.as_ref()?.get(COMPLETION_INDEX)?.parse().ok()?;
    (index >= 0).then_some(index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, completions: i32, expected: &str, total: i32) {
        let indexes = Indexes::parse(text, completions);
        assert_eq!((indexes.to_string().as_str(), indexes.total()), (expected, total));
    }

    #[test]
    fn indexes_have_the_format_of_the_status() {
        check("", 10, "", 0);
        check("0,1,2,4", 10, "0-2,4", 4);
        check("1,3-5,6,8,9", 10, "1,3-6,8,9", 7);
        check("1-5,7", 4, "1-3", 3);
        check("x,2-y,4,-1", 10, "4", 1);
        assert_eq!([5, 3, 4, 3, 0].into_iter().collect::<Indexes>().to_string(), "0,3-5");
    }

    #[test]
    fn missing_indexes_are_found_in_order() {
        let some = Indexes::parse("0,3-5", 100);
        assert_eq!(some.first_missing(4, 100), [1, 2, 6, 7]);
        assert_eq!(some.first_missing(4, 7), [1, 2, 6]);
        assert_eq!(some.first_missing(1, 100), [1]);
        assert_eq!(Indexes::default().first_missing(9, 2), [0, 1]);
        assert_eq!(some.overlap(&Indexes::parse("3,5-9", 100)), 2);
        assert!(some.contains(4) && !some.contains(2));
        assert_eq!(some.union(&Indexes::parse("1,2,9", 100)).to_string(), "0-5,9");
    }
}
