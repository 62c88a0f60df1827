//! Lets the cluster's scheduler call the functions `filter` and `score` of a program.

use std::sync::Arc;

use k8s_openapi::api::core::v1::{Node, Pod};
use labkit_scheduler::Extension;
use labkit_sim::watch;
use labkit_text::text;
use serde_json::{Value, json};

use crate::diagnosis::printable;
use crate::process::Process;
use crate::registry::Programs;
use crate::spec::Role;

impl Programs {
    fn plugin(&self, function: &str) -> Option<Arc<Process>> {
        self.running(|_, spec| spec.role == Role::SchedulerPlugin).filter(|process| process.defines(function))
    }
}

impl Extension for Programs {
    fn filters(&self) -> bool {
        self.plugin("filter").is_some()
    }

    fn scores(&self) -> bool {
        self.plugin("score").is_some()
    }

    fn filter(&self, pod: &Pod, node: &Node, pods: &[&Pod]) -> Result<(), String> {
        let Some(process) = self.plugin("filter") else { return Ok(()) };
        let error = match process.call_at_once("filter", json!([pod, node, pods])) {
            Ok(Value::Bool(true)) => return Ok(()),
            Ok(Value::Bool(false)) => return Err("node(s) were rejected by the program".to_owned()),
            Ok(Value::String(reason)) => return Err(printable(&reason).replace('\n', " ")),
            Ok(_) => process.error(text!("filter must return true, false or a reason")),
            Err(error) => error,
        };
        Err(error.en.lines().next().unwrap_or_default().to_owned())
    }

    fn score(&self, pod: &Pod, node: &Node, pods: &[&Pod]) -> i64 {
        let Some(process) = self.plugin("score") else { return 0 };
        let Ok(returned) = process.call_at_once("score", json!([pod, node, pods])) else { return 0 };
        let score = returned.as_f64().map(f64::round).filter(|score| (0.0..=100.0).contains(score));
        if score.is_none() {
            let returned = printable(&returned.to_string());
            process.error(text!("score must return a number from 0 to 100, not {returned}"));
        }
        score.unwrap_or_default() as i64
    }

    fn changes(&self) -> watch::Receiver<()> {
        self.starts()
    }
}
