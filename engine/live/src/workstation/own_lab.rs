//! The connection of the workstation's `labkit` to its lab.

use std::sync::Arc;

use async_trait::async_trait;
use labkit_lab::text;
use serde_json::Value;

use crate::arguments::LabSelector;
use crate::failure::Failure;
use crate::lab::LiveLab;
use crate::protocol::{Client, Reply, Request};
use crate::screen::Screen;

/// A client of the workstation's own lab.
pub(super) struct OwnLab {
    pub lab: Arc<LiveLab>,
    pub screen: Screen,
    pub selector: LabSelector,
}

#[async_trait]
impl Client for OwnLab {
    async fn send(&self, request: Request) -> Result<Value, Failure> {
        self.require_own_lab()?;
        self.lab.note_request();
        let (lab, screen) = (self.lab.clone(), self.screen.clone());
        // The request continues after Ctrl-C, because the lab records it only at its end.
        let executing = labkit_sim::spawn(async move {
            let warn = |event| {
                if let Reply::Warning(warning) = event {
                    screen.warn(warning);
                }
            };
            lab.execute(request, &warn).await
        });
        executing.await.map_err(|error| Failure::bug(error.to_string()))?
    }
}

impl OwnLab {
    pub fn require_own_lab(&self) -> Result<(), Failure> {
        let own = self.lab.options().lab.name();
        if self.selector.name.as_ref().is_some_and(|name| name != own) {
            let message = text!(
                "this workstation belongs to the lab {own}",
                "이 워크스테이션은 실습 {own}에 연결되어 있습니다"
            );
            return Err(Failure::usage(message).next(text!("omit --lab", "--lab을 빼세요")));
        }
        Ok(())
    }
}
