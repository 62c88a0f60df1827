//! `--record`, which writes the command line into an annotation. It is deprecated, but many tutorials use it. Counterpart:
//! `genericclioptions.RecordFlags`.

use serde_json::{Value, json};

use crate::context::Kubectl;
use crate::error::Result;
use crate::selection::Item;
use crate::server::PatchType;

pub(crate) const CHANGE_CAUSE: &str = "kubernetes.io/change-cause";

impl Kubectl {
    /// With `--record`, adds the annotation to an object that is about to be sent.
    pub fn record(&self, object: &mut Value) {
        if self.flags.bool("record") {
            object["metadata"]["annotations"][CHANGE_CAUSE] = self.change_cause().into();
        }
    }

    /// With `--record`, adds the annotation in a request of its own, for a verb that does not send the whole object.
    pub async fn record_afterwards(&self, item: &Item) -> Result {
        if self.flags.bool("record") && !crate::changes::is_offline(self) {
            let mut patch = json!({});
            self.record(&mut patch);
            self.patch(item.path(), PatchType::Merge, &patch).write_options().json().await?;
        }
        Ok(())
    }

    /// Returns the command with its operands, and then its flags in their long form.
    fn change_cause(&self) -> String {
        let mut words = vec![self.path.clone()];
        words.extend(self.operands.iter().cloned());
        words.extend(self.flags.given().map(|(name, value)| format!("--{name}={value}")));
        words.join(" ")
    }
}
