//! Applies the aliases, conditions and tags of `dependencies` in `Chart.yaml`.

use labkit_api::json::Json;
use serde_json::Value;

use super::Chart;
use crate::error::{Error, Result, error};
use crate::values::coalesce;

/// Maximum number of charts. With aliases, a few files can stand for millions.
const CHARTS_MAX: usize = 200;

impl Chart {
    /// Returns the chart with only the subcharts that the values enable, under their aliases.
    pub(crate) fn resolve(&self, given: &Value) -> Result<Chart> {
        let mut chart = self.with_aliases(&mut 0)?;
        let values = coalesce(&chart, given)?;
        chart.remove_disabled(&values, &values["tags"]);
        Ok(chart)
    }

    fn dependencies(&self) -> &[Value] {
        self.metadata["dependencies"].items()
    }

    fn with_aliases(&self, count: &mut usize) -> Result<Chart> {
        *count += 1;
        if *count > CHARTS_MAX {
            return Err(error!("the chart exceeds labkit's limit of {CHARTS_MAX} subcharts"));
        }
        if self.files.contains_key("requirements.yaml") {
            return Err(Error::gap("requirements.yaml in a chart"));
        }
        let mut subcharts = Vec::new();
        for subchart in &self.subcharts {
            if !self.dependencies().iter().any(|dependency| dependency["name"] == subchart.name()) {
                subcharts.push(subchart.with_aliases(count)?);
            }
        }
        for dependency in self.dependencies() {
            let name = dependency["name"].text();
            if !dependency["import-values"].items().is_empty() {
                return Err(Error::gap("import-values in Chart.yaml"));
            }
            let Some(subchart) = self.subcharts.iter().find(|subchart| subchart.name() == name) else {
                return Err(error!(
                    "an error occurred while checking for chart dependencies. You may need to run 'helm dependency build' \
                     to fetch missing dependencies: found in Chart.yaml, but missing in charts/ directory: {name}"
                ));
            };
            let mut subchart = subchart.with_aliases(count)?;
            subchart.metadata["name"] = alias_of(dependency).into();
            subcharts.push(subchart);
        }
        Ok(Chart {
            metadata: self.metadata.clone(),
            values: self.values.clone(),
            files: self.files.clone(),
            subcharts,
        })
    }

    fn remove_disabled(&mut self, values: &Value, tags: &Value) {
        let disabled = self.dependencies().iter().filter(|dependency| !is_enabled(dependency, values, tags));
        let disabled: Vec<String> = disabled.map(|dependency| alias_of(dependency).to_owned()).collect();
        self.subcharts.retain(|subchart| !disabled.iter().any(|name| name == subchart.name()));
        for subchart in &mut self.subcharts {
            subchart.remove_disabled(&values[subchart.name()], tags);
        }
    }
}

fn alias_of(dependency: &Value) -> &str {
    dependency["alias"].as_str().filter(|alias| !alias.is_empty()).unwrap_or(dependency["name"].text())
}

/// The first condition that is a boolean decides. Otherwise, one true tag outweighs any false ones.
fn is_enabled(dependency: &Value, values: &Value, tags: &Value) -> bool {
    let lookup = |path: &str| path.trim().split('.').fold(values, |value, key| &value[key]).as_bool();
    if let Some(is_enabled) = dependency["condition"].text().split(',').find_map(lookup) {
        return is_enabled;
    }
    let own_tags = dependency["tags"].items().iter();
    own_tags.filter_map(|tag| tags[tag.text()].as_bool()).max().unwrap_or(true)
}
