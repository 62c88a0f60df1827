//! The metrics of one process, in Prometheus' text format. Counterpart: `component-base/metrics`.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::{Arc, Mutex};

use tokio::time::Instant;

/// The description of a metric.
#[derive(Debug)]
pub struct Metric {
    pub name: &'static str,
    pub help: &'static str,
    pub kind: MetricKind,
    /// The names of the labels, sorted. Their values are passed in this order.
    pub labels: &'static [&'static str],
}

#[derive(Debug, Clone, Copy)]
pub enum MetricKind {
    Counter,
    Gauge,
    /// The upper bound of each bucket is `factor` times that of the bucket before.
    Histogram {
        first: f64,
        factor: f64,
        buckets: usize,
    },
    /// A histogram with these upper bounds.
    HistogramWithBounds(&'static [f64]),
    /// A gauge: the seconds of all running timers together.
    TimersTotal,
    /// A gauge: the seconds of the oldest running timer.
    TimersMax,
}

/// A handle to the metrics of a process. Clones share them. The default counts nothing, so that a process without a port
/// for metrics pays only for a comparison.
#[derive(Debug, Clone, Default)]
pub struct Metrics(Option<Arc<Mutex<BTreeMap<&'static str, Family>>>>);

#[derive(Debug)]
struct Family {
    metric: &'static Metric,
    /// Sorted by the values of their labels.
    series: Vec<Series>,
}

#[derive(Debug, Default)]
struct Series {
    labels: Vec<String>,
    /// For a histogram, the sum of all observations.
    value: f64,
    /// Observations by bucket, not cumulative. The last bucket has no bound.
    buckets: Vec<u64>,
    /// When each running timer was started.
    timers: Vec<Instant>,
}

/// The observations of one series of a histogram, for code that is too busy to look up labels each time.
#[derive(Debug, Clone, Default)]
pub struct Observations {
    sum: f64,
    /// Not cumulative. Ends with the last bucket that is not empty.
    buckets: Vec<u64>,
}

impl Observations {
    pub fn add(&mut self, metric: &Metric, value: f64) {
        let bucket = metric.bounds().take_while(|bound| *bound < value).count();
        if self.buckets.len() <= bucket {
            self.buckets.resize(bucket + 1, 0);
        }
        self.buckets[bucket] += 1;
        self.sum += value;
    }

    pub fn count(&self) -> u64 {
        self.buckets.iter().sum()
    }
}

impl Metrics {
    /// Returns empty metrics that count.
    pub fn enabled() -> Metrics {
        Metrics(Some(Arc::default()))
    }

    /// Returns the current time, or `None` if nothing is counted.
    pub fn now(&self) -> Option<Instant> {
        self.0.as_ref().map(|_| Instant::now())
    }

    /// Adds to a counter or gauge. Adding zero makes a series of any kind appear.
    pub fn add(&self, metric: &'static Metric, labels: &[&str], amount: f64) {
        self.change(metric, labels, &mut |series| series.value += amount);
    }

    pub fn set(&self, metric: &'static Metric, labels: &[&str], value: f64) {
        self.change(metric, labels, &mut |series| series.value = value);
    }

    /// Adds an observation to a histogram.
    pub fn observe(&self, metric: &'static Metric, labels: &[&str], value: f64) {
        self.change(metric, labels, &mut |series| {
            series.value += value;
            series.buckets[metric.bounds().take_while(|bound| *bound < value).count()] += 1;
        });
    }

    /// Adds observations that were made for this metric. Without any, the series does not appear.
    pub fn add_observations(&self, metric: &'static Metric, labels: &[&str], observations: &Observations) {
        if !observations.buckets.is_empty() {
            self.change(metric, labels, &mut |series| {
                series.value += observations.sum;
                series.buckets.iter_mut().zip(&observations.buckets).for_each(|(sum, own)| *sum += own);
            });
        }
    }

    /// Adds the seconds since a time from [`Metrics::now`] to a histogram.
    pub fn observe_since(&self, metric: &'static Metric, labels: &[&str], since: Option<Instant>) {
        if let Some(since) = since.filter(|_| self.0.is_some()) {
            self.observe(metric, labels, since.elapsed().as_secs_f64());
        }
    }

    pub fn start_timer(&self, metric: &'static Metric, labels: &[&str], now: Instant) {
        self.change(metric, labels, &mut |series| series.timers.push(now));
    }

    pub fn stop_timer(&self, metric: &'static Metric, labels: &[&str], started: Instant) {
        self.change(metric, labels, &mut |series| {
            if let Some(index) = series.timers.iter().position(|timer| *timer == started) {
                series.timers.swap_remove(index);
            }
        });
    }

    fn change(&self, metric: &'static Metric, labels: &[&str], change: &mut dyn FnMut(&mut Series)) {
        let Some(families) = &self.0 else { return };
        let mut families = families.lock().expect("no panic happens under this lock");
        let all = &mut families.entry(metric.name).or_insert(Family { metric, series: Vec::new() }).series;
        let order = |series: &Series| series.labels.iter().map(String::as_str).cmp(labels.iter().copied());
        let index = all.binary_search_by(order).unwrap_or_else(|index| {
            let labels = labels.iter().map(|label| (*label).to_owned()).collect();
            let buckets = vec![0; metric.bounds().count() + 1];
            all.insert(index, Series { labels, buckets, ..Series::default() });
            index
        });
        change(&mut all[index]);
    }

    /// Returns the body of `/metrics`.
    pub fn text(&self) -> String {
        let Some(families) = &self.0 else { return String::new() };
        let mut text = String::new();
        for Family { metric, series } in families.lock().expect("no panic happens under this lock").values() {
            let Metric { name, help, kind, .. } = metric;
            let kind = match kind {
                MetricKind::Counter => "counter",
                MetricKind::Histogram { .. } | MetricKind::HistogramWithBounds(_) => "histogram",
                MetricKind::Gauge | MetricKind::TimersTotal | MetricKind::TimersMax => "gauge",
            };
            let _writing_to_a_string_cannot_fail =
                writeln!(text, "# HELP {name} {help}\n# TYPE {name} {kind}");
            series.iter().for_each(|series| series.write(metric, &mut text));
        }
        text
    }
}

impl Metric {
    /// Returns the upper bounds of a histogram's buckets.
    fn bounds(&self) -> impl Iterator<Item = f64> {
        let (listed, first, factor, buckets) = match self.kind {
            MetricKind::Histogram { first, factor, buckets } => (&[][..], first, factor, buckets),
            MetricKind::HistogramWithBounds(listed) => (listed, 0.0, 0.0, 0),
            _ => (&[][..], 0.0, 0.0, 0),
        };
        let computed = std::iter::successors(Some(first), move |bound| Some(bound * factor));
        listed.iter().copied().chain(computed.take(buckets))
    }
}

impl Series {
    fn write(&self, metric: &Metric, text: &mut String) {
        let mut line = |suffix: &str, bound: Option<String>, value: f64| {
            let own = metric.labels.iter().zip(&self.labels).map(|(name, value)| format!("{name}={value:?}"));
            let labels: Vec<String> = own.chain(bound.map(|bound| format!("le={bound:?}"))).collect();
            let labels = if labels.is_empty() { String::new() } else { format!("{{{}}}", labels.join(",")) };
            let _writing_to_a_string_cannot_fail =
                writeln!(text, "{}{suffix}{labels} {}", metric.name, number(value));
        };
        let ages = self.timers.iter().map(|started| started.elapsed());
        match metric.kind {
            MetricKind::Counter | MetricKind::Gauge => line("", None, self.value),
            MetricKind::TimersTotal => line("", None, ages.sum::<std::time::Duration>().as_secs_f64()),
            MetricKind::TimersMax => line("", None, ages.max().unwrap_or_default().as_secs_f64()),
            MetricKind::Histogram { .. } | MetricKind::HistogramWithBounds(_) => {
                let mut count = 0;
                for (bound, own) in
                    metric.bounds().map(bound_label).chain(["+Inf".to_owned()]).zip(&self.buckets)
                {
                    count += own;
                    line("_bucket", Some(bound), count as f64);
                }
                line("_sum", None, self.value);
                line("_count", None, count as f64);
            }
        }
    }
}

/// Formats a number as Go does: small ones have an exponent of two digits.
fn number(value: f64) -> String {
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

    static SIZES: Metric = Metric {
        name: "sizes",
        help: "Sizes.",
        kind: MetricKind::Histogram { first: 1.0, factor: 2.0, buckets: 2 },
        labels: &["of"],
    };

    #[test]
    fn buckets_are_cumulative_and_include_their_bound() {
        let metrics = Metrics::enabled();
        [1.0, 1.5, 7.0].into_iter().for_each(|size| metrics.observe(&SIZES, &["a"], size));
        let expected = "# HELP sizes Sizes.\n# TYPE sizes histogram\nsizes_bucket{of=\"a\",le=\"1\"} 1\n\
                        sizes_bucket{of=\"a\",le=\"2\"} 2\nsizes_bucket{of=\"a\",le=\"+Inf\"} 3\n\
                        sizes_sum{of=\"a\"} 9.5\nsizes_count{of=\"a\"} 3\n";
        assert_eq!(metrics.text(), expected);
    }

    #[test]
    fn small_numbers_have_an_exponent() {
        assert_eq!([0.0, 1e-8, 0.0001, 16.384].map(number), ["0", "1e-08", "0.0001", "16.384"]);
        assert_eq!([0.005, 1e5, 1e6].map(bound_label), ["0.005", "100000", "1e+06"]);
    }
}
