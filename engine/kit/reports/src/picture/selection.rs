//! The part of a run that an author wants to show: the options of `{{picture}}` and `{{diagram}}`.

use labkit_notation::document::{list_of, suggestion};
use labkit_text::{Text, text};

const OPTIONS: [&str; 3] = ["task", "check", "components"];

/// The subject of a directive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Figure<'a> {
    Messages(Selection),
    /// The resources that this component wrote.
    Writes(&'a str),
    /// The stages of the request that wrote this key.
    Request(&'a str),
}

impl<'a> Figure<'a> {
    pub fn parse(directive: &str, options: &'a str) -> Result<Figure<'a>, Text> {
        let mut pairs = options.split_whitespace().filter_map(|option| option.split_once('='));
        match pairs.find(|(name, _)| ["writes", "request"].contains(name)) {
            None => Selection::parse(options).map(Figure::Messages),
            Some((name, _)) if directive != "diagram" || options.split_whitespace().count() > 1 => {
                Err(text!("`{name}` must be the only option of a `diagram`"))
            }
            Some(("writes", component)) => Ok(Figure::Writes(component.trim_matches('"'))),
            Some((_, key)) => Ok(Figure::Request(key.trim_matches('"'))),
        }
    }
}

/// The default selects the whole run after its setup.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Selection {
    /// Only the time of this task.
    pub task: Option<String>,
    /// Only the messages that this `trace` check has matched.
    pub check: Option<String>,
    /// Only the messages between these components.
    pub components: Vec<String>,
}

impl Selection {
    /// Parses options such as `task=cut components=kubectl,apiServer`.
    pub fn parse(options: &str) -> Result<Selection, Text> {
        let mut selection = Selection::default();
        let commas_joined = options.split(',').map(str::trim).collect::<Vec<_>>().join(",");
        for option in commas_joined.split_whitespace() {
            let (name, value) = option.split_once('=').unwrap_or((option, ""));
            match (name, value.trim_matches('"')) {
                (_, "") if OPTIONS.contains(&name) => {
                    return Err(text!("`{name}` requires a value: {name}=..."));
                }
                ("task", id) => selection.task = Some(id.to_owned()),
                ("check", id) => selection.check = Some(id.to_owned()),
                ("components", names) => {
                    selection.components.extend(names.split_terminator(',').map(str::to_owned))
                }
                _ => {
                    let known = list_of(OPTIONS);
                    return Err(text!("unknown option `{name}`; available: {known}"));
                }
            }
        }
        Ok(selection)
    }

    /// Checks the selection against the ids of a lab's tasks and `trace` checks.
    pub fn validate(&self, tasks: &[&str], checks: &[&str]) -> Result<(), Text> {
        if let Some(task) = self.task.as_deref().filter(|task| !tasks.contains(task)) {
            let help = suggestion(task, tasks.iter().copied());
            return Err(text!("the lab has no task `{task}`; {help}"));
        }
        if let Some(check) = self.check.as_deref().filter(|check| !checks.contains(check)) {
            let known = list_of(checks.iter().copied());
            return Err(text!("the lab has no `trace` check `{check}`; available: {known}"));
        }
        Ok(())
    }

    /// Whether the selection includes a component.
    pub(super) fn includes(&self, component: &str) -> bool {
        self.components.is_empty() || self.components.iter().any(|name| is_named(component, name))
    }
}

/// Whether a name stands for a component. `etcd` stands for all members, and `worker1` for the node and its kubelet.
pub(super) fn is_named(component: &str, name: &str) -> bool {
    crate::query::matches_component(component, name)
        || (super::is_etcd(component) && name.eq_ignore_ascii_case("etcd"))
        || component.strip_prefix("node/").is_some_and(|node| is_named(&format!("kubelet/{node}"), name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_are_parsed_and_validated() {
        let selection = Selection::parse("task=cut  components=\"etcd, Worker1\"").unwrap();
        let included =
            ["etcd2", "etcdctl", "kubelet/worker1", "node/worker2"].map(|name| selection.includes(name));
        assert_eq!(included, [true, false, true, false]);
        assert_eq!(selection.validate(&["cut"], &[]), Ok(()));
        let error = |options| {
            Selection::parse(options)
                .and_then(|parsed| parsed.validate(&["cut"], &["arrows"]))
                .unwrap_err()
                .en
        };
        assert_eq!(error("task"), "`task` requires a value: task=...");
        assert!(error("tsak=cut").starts_with("unknown option `tsak`"));
        assert!(error("task=cat").starts_with("the lab has no task `cat`"));
        assert_eq!(error("check=x"), "the lab has no `trace` check `x`; available: `arrows`");
    }

    #[test]
    fn only_a_diagram_without_other_options_shows_writes() {
        assert_eq!(Figure::parse("diagram", "writes=scheduler"), Ok(Figure::Writes("scheduler")));
        assert!(Figure::parse("picture", "writes=scheduler").is_err());
        assert!(Figure::parse("diagram", "task=cut request=/a").is_err());
    }
}
