//! Prometheus' text format, in which every component serves `/metrics`.

use std::fmt::Display;

/// The text of one metric: its description, followed by its samples in the order in which they are added.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Family {
    name: String,
    text: String,
}

/// Names and values of a sample's labels.
pub type Labels<'a> = &'a [(&'a str, &'a str)];

impl Family {
    pub fn counter(name: &str, help: &str) -> Family {
        Family::new(name, "counter", help)
    }

    pub fn gauge(name: &str, help: &str) -> Family {
        Family::new(name, "gauge", help)
    }

    pub fn histogram(name: &str, help: &str) -> Family {
        Family::new(name, "histogram", help)
    }

    fn new(name: &str, kind: &str, help: &str) -> Family {
        Family { name: name.to_owned(), text: format!("# HELP {name} {help}\n# TYPE {name} {kind}\n") }
    }

    /// Adds a series of a counter or gauge.
    #[must_use]
    pub fn sample(mut self, labels: Labels<'_>, value: impl Display) -> Family {
        self.line("", labels, &value);
        self
    }

    /// Adds a series of a histogram. `counts` are not cumulative, and the last of them has no upper bound.
    #[must_use]
    pub fn buckets(
        mut self,
        labels: Labels<'_>,
        bounds: &[f64],
        counts: &[u64],
        sum: impl Display,
    ) -> Family {
        let mut total = 0;
        for (bound, count) in bounds.iter().copied().map(bound_label).chain(["+Inf".to_owned()]).zip(counts) {
            total += count;
            self.line("_bucket", &[labels, &[("le", &bound)]].concat(), &total);
        }
        self.line("_sum", labels, &sum);
        self.line("_count", labels, &total);
        self
    }

    fn line(&mut self, suffix: &str, labels: Labels<'_>, value: &dyn Display) {
        let labels: Vec<String> = labels.iter().map(|(name, value)| format!("{name}={value:?}")).collect();
        let labels = if labels.is_empty() { String::new() } else { format!("{{{}}}", labels.join(",")) };
        self.text += &format!("{}{suffix}{labels} {value}\n", self.name);
    }
}

impl FromIterator<Family> for String {
    fn from_iter<I: IntoIterator<Item = Family>>(families: I) -> String {
        families.into_iter().map(|family| family.text).collect()
    }
}

/// Formats a number as Go does: small ones have an exponent of two digits.
pub fn number(value: f64) -> String {
    match format!("{value:e}").split_once("e-") {
        Some((digits, exponent)) if value.abs() < 1e-4 => format!("{digits}e-{exponent:0>2}"),
        _ => value.to_string(),
    }
}

/// Formats the label `le`. Queries compare it as text, so large bounds have Go's exponent, too.
fn bound_label(bound: f64) -> String {
    match format!("{bound:e}").split_once('e') {
        Some((digits, exponent)) if bound >= 1e6 => format!("{digits}e+{exponent:0>2}"),
        _ => number(bound),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_are_quoted() {
        let family = Family::gauge("up", "Up.").sample(&[], 1).sample(&[("a", "x\"y"), ("b", "")], 0.5);
        let expected = "# HELP up Up.\n# TYPE up gauge\nup 1\nup{a=\"x\\\"y\",b=\"\"} 0.5\n";
        assert_eq!(String::from_iter([family]), expected);
    }

    #[test]
    fn small_numbers_have_an_exponent() {
        assert_eq!([0.0, 1e-8, 0.0001, 16.384].map(number), ["0", "1e-08", "0.0001", "16.384"]);
        assert_eq!([0.005, 1e5, 1e6].map(bound_label), ["0.005", "100000", "1e+06"]);
    }
}
