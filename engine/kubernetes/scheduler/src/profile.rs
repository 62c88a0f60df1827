//! Scheduler profiles: the plugins that a `schedulerName` stands for. Counterpart: `KubeSchedulerProfile`.
//!
//! The configuration file has upstream's format: `percentageOfNodesToScore`, and `profiles`, with `plugins` to disable or weigh plugins, and `pluginConfig`
//! for the scoring strategy of NodeResourcesFit. Other fields are refused.

use std::collections::BTreeSet;

use serde::Deserialize;

use crate::framework::{FilterPlugin, ScorePlugin};
use crate::plugins::{FILTERS, MOST_ALLOCATED, SCORES};
use crate::preemption;

const API_VERSION: &str = "kubescheduler.config.k8s.io/v1";

/// The settings of one profile.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Profile {
    /// Only pods with this `schedulerName` use the profile.
    pub scheduler_name: String,
    disabled_filters: BTreeSet<String>,
    /// The weights of the score plugins, in the order of [`SCORES`]. A disabled one has the weight 0.
    weights: Vec<i64>,
    preempts: bool,
    /// Whether NodeResourcesFit prefers full nodes.
    packs: bool,
    percentage_of_nodes_to_score: usize,
}

/// The plugins that decide about a pod.
#[derive(Clone)]
pub(crate) struct Plugins<'a> {
    pub filters: Vec<&'a dyn FilterPlugin>,
    /// With their weights.
    pub scores: Vec<(&'a dyn ScorePlugin, i64)>,
    pub preempts: bool,
    /// The share of the nodes that must be feasible to end the search. With 0, it depends on their number.
    pub percentage_of_nodes_to_score: usize,
}

impl Profile {
    /// Returns a profile with all plugins and upstream's weights.
    pub fn new(scheduler_name: &str) -> Profile {
        Profile {
            scheduler_name: scheduler_name.to_owned(),
            disabled_filters: BTreeSet::new(),
            weights: SCORES.iter().map(|(_, weight)| *weight).collect(),
            preempts: true,
            packs: false,
            percentage_of_nodes_to_score: 0,
        }
    }

    /// Returns the enabled plugins.
    pub(crate) fn plugins(&self) -> Plugins<'static> {
        let is_enabled = |plugin: &&dyn FilterPlugin| !self.disabled_filters.contains(plugin.name());
        Plugins {
            filters: FILTERS.iter().copied().filter(is_enabled).collect(),
            scores: self.scores(),
            preempts: self.preempts,
            percentage_of_nodes_to_score: self.percentage_of_nodes_to_score,
        }
    }

    fn scores(&self) -> Vec<(&'static dyn ScorePlugin, i64)> {
        let weighted = SCORES.iter().zip(&self.weights).filter(|(_, weight)| **weight > 0);
        let plugin = |plugin: &'static dyn ScorePlugin| {
            if self.packs && plugin.name() == MOST_ALLOCATED.name() { MOST_ALLOCATED } else { plugin }
        };
        weighted.map(|((one, _), weight)| (plugin(*one), *weight)).collect()
    }

    /// Disables or enables a plugin at some of its extension points. The name `*` stands for all plugins.
    fn switch(&mut self, point: Point, plugin: &PluginFields, enable: bool) -> Result<(), String> {
        let matches = |name: &str| plugin.name == "*" || plugin.name == name;
        let mut is_known = false;
        if matches!(point, Point::All | Point::Filter) {
            for name in FILTERS.iter().map(|filter| filter.name()).filter(|name| matches(name)) {
                is_known = true;
                if enable {
                    self.disabled_filters.remove(name);
                } else {
                    self.disabled_filters.insert(name.to_owned());
                }
            }
        }
        if matches!(point, Point::All | Point::Score) {
            for ((score, default), weight) in SCORES.iter().zip(&mut self.weights) {
                if matches(score.name()) {
                    is_known = true;
                    let wanted = plugin.weight.filter(|weight| *weight > 0).unwrap_or(*default);
                    *weight = if enable { wanted } else { 0 };
                }
            }
        }
        if matches!(point, Point::All | Point::PostFilter) && matches(preemption::NAME) {
            is_known = true;
            self.preempts = enable;
        }
        if is_known {
            Ok(())
        } else {
            Err(format!("there is no plugin {:?} at this extension point", plugin.name))
        }
    }
}

/// The extension points at which plugins can be switched.
#[derive(Debug, Clone, Copy)]
enum Point {
    All,
    Filter,
    PostFilter,
    Score,
}

/// `KubeSchedulerConfiguration`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct FileFields {
    api_version: String,
    kind: String,
    #[serde(default)]
    profiles: Vec<ProfileFields>,
    #[serde(default)]
    percentage_of_nodes_to_score: usize,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct ProfileFields {
    #[serde(default = "default_name")]
    scheduler_name: String,
    #[serde(default)]
    plugins: PointsFields,
    #[serde(default)]
    plugin_config: Vec<ConfigFields>,
    percentage_of_nodes_to_score: Option<usize>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct PointsFields {
    #[serde(default)]
    multi_point: SetFields,
    #[serde(default)]
    filter: SetFields,
    #[serde(default)]
    post_filter: SetFields,
    #[serde(default)]
    score: SetFields,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct SetFields {
    #[serde(default)]
    enabled: Vec<PluginFields>,
    #[serde(default)]
    disabled: Vec<PluginFields>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PluginFields {
    name: String,
    weight: Option<i64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ConfigFields {
    name: String,
    args: ArgumentFields,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct ArgumentFields {
    scoring_strategy: StrategyFields,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StrategyFields {
    #[serde(rename = "type")]
    type_: Strategy,
}

#[derive(Deserialize)]
enum Strategy {
    LeastAllocated,
    MostAllocated,
}

fn default_name() -> String {
    "default-scheduler".to_owned()
}

/// Parses a configuration file. Without profiles it has the default one.
pub(crate) fn parse(text: &str) -> Result<Vec<Profile>, String> {
    let file: FileFields = serde_yaml::from_str(text).map_err(|error| error.to_string())?;
    if (file.api_version.as_str(), file.kind.as_str()) != (API_VERSION, "KubeSchedulerConfiguration") {
        return Err(format!("want a KubeSchedulerConfiguration of {API_VERSION}"));
    }
    let percentage = file.percentage_of_nodes_to_score;
    let mut profiles =
        file.profiles.into_iter().map(|fields| profile(fields, percentage)).collect::<Result<Vec<_>, _>>()?;
    if profiles.is_empty() {
        profiles.push(Profile { percentage_of_nodes_to_score: percentage, ..Profile::new(&default_name()) });
    }
    if let Some(wrong) =
        profiles.iter().map(|profile| profile.percentage_of_nodes_to_score).find(|one| *one > 100)
    {
        return Err(format!("percentageOfNodesToScore: Invalid value: {wrong}: not in valid range [0-100]"));
    }
    let names: BTreeSet<&str> = profiles.iter().map(|profile| profile.scheduler_name.as_str()).collect();
    if names.len() < profiles.len() {
        return Err("each profile needs its own schedulerName".to_owned());
    }
    Ok(profiles)
}

fn profile(fields: ProfileFields, percentage: usize) -> Result<Profile, String> {
    let mut profile = Profile::new(&fields.scheduler_name);
    profile.percentage_of_nodes_to_score = fields.percentage_of_nodes_to_score.unwrap_or(percentage);
    let PointsFields { multi_point, filter, post_filter, score } = fields.plugins;
    let points = [
        (Point::All, multi_point),
        (Point::Filter, filter),
        (Point::PostFilter, post_filter),
        (Point::Score, score),
    ];
    for (point, SetFields { enabled, disabled }) in points {
        disabled.iter().try_for_each(|plugin| profile.switch(point, plugin, false))?;
        enabled.iter().try_for_each(|plugin| profile.switch(point, plugin, true))?;
    }
    for config in fields.plugin_config {
        if config.name != MOST_ALLOCATED.name() {
            return Err(format!("the plugin {:?} has no configuration here", config.name));
        }
        profile.packs = matches!(config.args.scoring_strategy.type_, Strategy::MostAllocated);
    }
    Ok(profile)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_profiles(profiles: &str) -> Result<Vec<Profile>, String> {
        parse(&format!(
            "{{apiVersion: {API_VERSION}, kind: KubeSchedulerConfiguration, profiles: {profiles}}}"
        ))
    }

    fn weights(profile: &Profile) -> Vec<(&'static str, i64)> {
        profile.scores().iter().map(|(plugin, weight)| (plugin.name(), *weight)).collect()
    }

    #[test]
    fn plugins_are_disabled_and_weighed_per_profile() {
        let profiles = parse_profiles(
            "[{schedulerName: a}, {schedulerName: b, plugins: {
                multiPoint: {disabled: [{name: TaintToleration}, {name: DefaultPreemption}]},
                score: {disabled: [{name: '*'}], enabled: [{name: NodeResourcesFit, weight: 5}, {name: ImageLocality}]}}}]",
        )
        .unwrap();
        assert_eq!(profiles[0], Profile::new("a"));
        assert_eq!(weights(&profiles[1]), [("NodeResourcesFit", 5), ("ImageLocality", 1)]);
        assert!(!profiles[1].preempts);
        let filters: Vec<_> = profiles[1].plugins().filters.iter().map(|plugin| plugin.name()).collect();
        assert_eq!((filters.len(), filters.contains(&"TaintToleration")), (FILTERS.len() - 1, false));
    }

    #[track_caller]
    fn check_refused(profiles: &str, expected: &str) {
        let error = parse_profiles(profiles).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }

    #[test]
    fn what_has_no_effect_is_refused() {
        check_refused(
            "[{plugins: {score: {disabled: [{name: NodeName}]}}}]",
            "there is no plugin \"NodeName\"",
        );
        check_refused("[{plugins: {bind: {}}}]", "unknown field `bind`");
        check_refused("[{percentageOfNodesToScore: 101}]", "not in valid range [0-100]");
        check_refused("[{schedulerName: a}, {schedulerName: a}]", "each profile needs its own schedulerName");
        check_refused(
            "[{pluginConfig: [{name: ImageLocality, args: {scoringStrategy: {type: MostAllocated}}}]}]",
            "\"ImageLocality\"",
        );
    }
}
