//! Limits how fast an autoscaler changes the number of replicas, with its past recommendations and changes. Pure.
//! Counterparts: `normalizeDesiredReplicas` and `normalizeDesiredReplicasWithBehaviors`.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::autoscaling::v2::{HPAScalingPolicy, HPAScalingRules, HorizontalPodAutoscalerBehavior};

/// Without `spec.behavior`, one step may scale up to twice the replicas or to this number, whichever is larger.
const SCALE_UP_MINIMUM: i32 = 4;

/// What an autoscaler recommended and did. It is lost when the controller manager restarts, like upstream.
#[derive(Debug, Clone, Default)]
pub(super) struct History {
    recommendations: Vec<(Timestamp, i32)>,
    /// Number of added or, if negative, removed replicas.
    changes: Vec<(Timestamp, i32)>,
}

/// The replicas that an autoscaler may have.
#[derive(Debug, Clone, Copy)]
pub(super) struct Range {
    pub min: i32,
    pub max: i32,
}

/// The reason and the message of a condition.
pub(super) type Explanation = (&'static str, &'static str);

/// The number of replicas that the limits allow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Limited {
    pub replicas: i32,
    /// Why an earlier recommendation was preferred.
    pub stabilized: Option<Explanation>,
    /// Whether the replicas differ from the stabilized recommendation, and why.
    pub is_limited: bool,
    pub why: Explanation,
}

const LOWER_BEFORE: Explanation = (
    "ScaleUpStabilized",
    "recent recommendations were lower than current one, applying the lowest recent recommendation",
);
const HIGHER_BEFORE: Explanation = (
    "ScaleDownStabilized",
    "recent recommendations were higher than current one, applying the highest recent recommendation",
);
const WITHIN_RANGE: Explanation = ("DesiredWithinRange", "the desired count is within the acceptable range");
const TOO_MANY: Explanation =
    ("TooManyReplicas", "the desired replica count is more than the maximum replica count");
const TOO_FEW: Explanation =
    ("TooFewReplicas", "the desired replica count is less than the minimum replica count");
const TOO_FAST_UP: Explanation =
    ("ScaleUpLimit", "the desired replica count is increasing faster than the maximum scale rate");
const TOO_FAST_DOWN: Explanation =
    ("ScaleDownLimit", "the desired replica count is decreasing faster than the maximum scale rate");

impl History {
    /// Creates a history that starts with the current number of replicas.
    pub fn new(current: i32, now: Timestamp) -> History {
        History { recommendations: vec![(now, current)], changes: Vec::new() }
    }

    /// Records a change of the replicas.
    pub fn record_change(&mut self, before: i32, after: i32, now: Timestamp) {
        self.changes.push((now, after - before));
    }

    /// Records the recommendation `wanted`, and returns the replicas that the limits allow now.
    pub fn limit(
        &mut self,
        current: i32,
        wanted: i32,
        range: Range,
        behavior: Option<&HorizontalPodAutoscalerBehavior>,
        stabilization: Duration,
        now: Timestamp,
    ) -> Limited {
        let rules =
            behavior.and_then(|behavior| Some((behavior.scale_up.as_ref()?, behavior.scale_down.as_ref()?)));
        let Some((up, down)) = rules else {
            return self.limit_by_default(current, wanted, range, stabilization, now);
        };
        let window = |rules: &HPAScalingRules, default: Duration| {
            let seconds = rules.stabilization_window_seconds.and_then(|seconds| u64::try_from(seconds).ok());
            seconds.map_or(default, Duration::from_secs)
        };
        let (up_window, down_window) = (window(up, Duration::ZERO), window(down, stabilization));
        let lowest = self.recent(up_window, now).fold(wanted, i32::min);
        let highest = self.recent(down_window, now).fold(wanted, i32::max);
        let stable = current.max(lowest).min(highest);
        self.remember(wanted, up_window.max(down_window), now);
        let why = if wanted >= current { LOWER_BEFORE } else { HIGHER_BEFORE };
        let (replicas, limit) = self.limit_by_rate(current, stable, range, up, down, now);
        let longest =
            [up, down].into_iter().flat_map(|rules| rules.policies.iter().flatten()).map(period).max();
        self.changes.retain(|(at, _)| *at + longest.unwrap_or_default() >= now);
        Limited {
            replicas,
            stabilized: (stable != wanted).then_some(why),
            is_limited: replicas != stable,
            why: limit,
        }
    }

    fn limit_by_default(
        &mut self,
        current: i32,
        wanted: i32,
        range: Range,
        stabilization: Duration,
        now: Timestamp,
    ) -> Limited {
        let stable = self.recent(stabilization, now).fold(wanted, i32::max);
        self.remember(wanted, stabilization, now);
        let fastest = current.saturating_mul(2).max(SCALE_UP_MINIMUM);
        let (most, why_most) =
            if range.max > fastest { (fastest, TOO_FAST_UP) } else { (range.max, TOO_MANY) };
        let (replicas, why) = if stable < range.min {
            (range.min, TOO_FEW)
        } else if stable > most {
            (most, why_most)
        } else {
            (stable, WITHIN_RANGE)
        };
        let stabilized = (stable != wanted).then_some(HIGHER_BEFORE);
        Limited { replicas, stabilized, is_limited: replicas != stable, why }
    }

    fn limit_by_rate(
        &self,
        current: i32,
        wanted: i32,
        range: Range,
        up: &HPAScalingRules,
        down: &HPAScalingRules,
        now: Timestamp,
    ) -> (i32, Explanation) {
        if wanted > current {
            let fastest = self.rate_limit(current, up, true, now).max(current);
            let (most, why) =
                if range.max > fastest { (fastest, TOO_FAST_UP) } else { (range.max, TOO_MANY) };
            if wanted > most {
                return (most, why);
            }
        } else if wanted < current {
            let fastest = self.rate_limit(current, down, false, now).min(current);
            let (least, why) =
                if range.min < fastest { (fastest, TOO_FAST_DOWN) } else { (range.min, TOO_FEW) };
            if wanted < least {
                return (least, why);
            }
        }
        (wanted, WITHIN_RANGE)
    }

    /// Returns the number of replicas that the policies allow now.
    fn rate_limit(&self, current: i32, rules: &HPAScalingRules, is_up: bool, now: Timestamp) -> i32 {
        let select = rules.select_policy.as_deref().unwrap_or("Max");
        if select == "Disabled" {
            return current;
        }
        let allowed = rules.policies.iter().flatten().map(|policy| {
            let recent = self.changes.iter().filter(|(at, _)| *at + period(policy) > now);
            let before = current - recent.map(|(_, change)| change).sum::<i32>();
            let change = if is_up { policy.value } else { -policy.value };
            if policy.type_ == "Pods" {
                return before.saturating_add(change);
            }
            let share = f64::from(before) * (1.0 + f64::from(change) / 100.0);
            // One more replica is always allowed. Otherwise one replica could never grow by 10 %.
            (if is_up { share.ceil() } else { share.trunc() }) as i32
        });
        // `Max` selects the policy with the largest change, which leaves the fewest replicas on the way down.
        let limit = if is_up == (select != "Min") { allowed.max() } else { allowed.min() };
        limit.unwrap_or(current)
    }

    fn recent(&self, window: Duration, now: Timestamp) -> impl Iterator<Item = i32> {
        let recent = self.recommendations.iter().filter(move |(at, _)| *at + window > now);
        recent.map(|(_, replicas)| *replicas)
    }

    fn remember(&mut self, wanted: i32, window: Duration, now: Timestamp) {
        self.recommendations.retain(|(at, _)| *at + window > now);
        self.recommendations.push((now, wanted));
    }
}

fn period(policy: &HPAScalingPolicy) -> Duration {
    Duration::from_secs(u64::try_from(policy.period_seconds).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    const RANGE: Range = Range { min: 1, max: 20 };
    const FIVE_MINUTES: Duration = Duration::from_secs(300);

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    fn behavior(up: Value, down: Value) -> HorizontalPodAutoscalerBehavior {
        serde_json::from_value(json!({"scaleUp": up, "scaleDown": down})).unwrap()
    }

    #[test]
    fn without_a_behavior_the_replicas_double_at_most() {
        let mut history = History::new(1, at(0));
        let mut limit = |current, wanted, second| {
            let limited = history.limit(current, wanted, RANGE, None, FIVE_MINUTES, at(second));
            (limited.replicas, limited.why.0, limited.stabilized.map(|why| why.0))
        };
        assert_eq!(limit(1, 15, 15), (4, "ScaleUpLimit", None));
        assert_eq!(limit(4, 15, 30), (8, "ScaleUpLimit", None));
        assert_eq!(limit(12, 30, 45), (20, "TooManyReplicas", None));
        assert_eq!(limit(20, 2, 60), (20, "TooManyReplicas", Some("ScaleDownStabilized")));
        assert_eq!(limit(20, 2, 350), (2, "DesiredWithinRange", None));
        assert_eq!(limit(2, 0, 700), (1, "TooFewReplicas", None));
    }

    #[test]
    fn policies_limit_the_change_in_their_period() {
        let two_pods = json!([{"type": "Pods", "value": 2, "periodSeconds": 60}]);
        let half = json!([{"type": "Percent", "value": 50, "periodSeconds": 60}]);
        let behavior = behavior(
            json!({"policies": two_pods}),
            json!({"policies": half, "stabilizationWindowSeconds": 0}),
        );
        let mut history = History::new(4, at(0));
        let mut limit = |current, wanted, second| {
            let limited = history.limit(current, wanted, RANGE, Some(&behavior), FIVE_MINUTES, at(second));
            history.record_change(current, limited.replicas, at(second));
            (limited.replicas, limited.why.0)
        };
        assert_eq!(limit(4, 10, 15), (6, "ScaleUpLimit"));
        assert_eq!(limit(6, 10, 30), (6, "ScaleUpLimit"));
        assert_eq!(limit(6, 10, 75), (8, "ScaleUpLimit"));
        assert_eq!(limit(8, 1, 200), (4, "ScaleDownLimit"));
        assert_eq!(limit(4, 1, 215), (4, "ScaleDownLimit"));
        assert_eq!(limit(4, 1, 260), (2, "ScaleDownLimit"));
    }

    #[test]
    fn a_policy_is_selected_by_the_size_of_its_change() {
        let policies = json!([{"type": "Pods", "value": 1, "periodSeconds": 60},
            {"type": "Percent", "value": 100, "periodSeconds": 60}]);
        let check = |select: &str, up: i32, down: i32| {
            let rules =
                json!({"policies": policies, "selectPolicy": select, "stabilizationWindowSeconds": 0});
            let behavior = behavior(rules.clone(), rules);
            let limit = |wanted| {
                let mut history = History::new(5, at(0));
                history.limit(5, wanted, RANGE, Some(&behavior), FIVE_MINUTES, at(15)).replicas
            };
            assert_eq!((limit(20), limit(1)), (up, down), "{select}");
        };
        check("Max", 10, 1);
        check("Min", 6, 4);
        check("Disabled", 5, 5);
    }

    #[test]
    fn recent_recommendations_stabilize_the_replicas() {
        let all = json!([{"type": "Percent", "value": 1000, "periodSeconds": 15}]);
        let behavior = behavior(
            json!({"policies": all, "stabilizationWindowSeconds": 60}),
            json!({"policies": all, "stabilizationWindowSeconds": 120}),
        );
        let mut history = History::new(2, at(0));
        let mut limit = |current, wanted, second| {
            let limited = history.limit(current, wanted, RANGE, Some(&behavior), FIVE_MINUTES, at(second));
            (limited.replicas, limited.stabilized.map(|why| why.0))
        };
        assert_eq!(limit(2, 6, 15), (2, Some("ScaleUpStabilized")));
        assert_eq!(limit(2, 5, 70), (5, None));
        assert_eq!(limit(5, 1, 90), (5, Some("ScaleDownStabilized")));
        assert_eq!(limit(5, 1, 191), (1, None));
    }
}
