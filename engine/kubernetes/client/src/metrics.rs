//! The metrics of one process, in Prometheus' text format. Counterpart: `component-base/metrics`.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_sim::prometheus::{self, number};
use parking_lot::Mutex;
use tokio::time::Instant;

type LabelNames = &'static [&'static str];

/// The description of a metric.
#[derive(Debug)]
pub struct Metric {
    pub name: &'static str,
    pub help: &'static str,
    pub kind: MetricKind,
    /// The names of the labels, sorted. Their values are passed in this order.
    pub labels: LabelNames,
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
        let mut families = families.lock();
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
        families.lock().values().map(Family::text).collect()
    }
}

impl Metric {
    pub const fn counter(name: &'static str, labels: LabelNames, help: &'static str) -> Metric {
        Metric { name, help, kind: MetricKind::Counter, labels }
    }

    pub const fn gauge(name: &'static str, labels: LabelNames, help: &'static str) -> Metric {
        Metric { name, help, kind: MetricKind::Gauge, labels }
    }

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

impl Family {
    fn text(&self) -> prometheus::Family {
        let &Metric { name, help, kind, labels } = self.metric;
        let head = match kind {
            MetricKind::Counter => prometheus::Family::counter,
            MetricKind::Gauge | MetricKind::TimersTotal | MetricKind::TimersMax => prometheus::Family::gauge,
            MetricKind::Histogram { .. } | MetricKind::HistogramWithBounds(_) => {
                prometheus::Family::histogram
            }
        };
        let bounds: Vec<f64> = self.metric.bounds().collect();
        self.series.iter().fold(head(name, help), |text, series| {
            let labels: Vec<_> =
                labels.iter().copied().zip(series.labels.iter().map(String::as_str)).collect();
            let ages = series.timers.iter().map(Instant::elapsed);
            let value = match kind {
                MetricKind::Counter | MetricKind::Gauge => series.value,
                MetricKind::TimersTotal => ages.sum::<std::time::Duration>().as_secs_f64(),
                MetricKind::TimersMax => ages.max().unwrap_or_default().as_secs_f64(),
                MetricKind::Histogram { .. } | MetricKind::HistogramWithBounds(_) => {
                    return text.buckets(&labels, &bounds, &series.buckets, number(series.value));
                }
            };
            text.sample(&labels, number(value))
        })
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
}
