//! Injects and heals faults, and stops and starts components.

use labkit_cluster::{Fault, InjectedFault};
use labkit_reports::report::FaultReport;
use labkit_sim::RecordId;
use labkit_text::{Text, text};

use super::Run;
use super::fault_state::FaultState;

/// The end of a hold of Raft messages that still lasts.
const OPEN_END: RecordId = RecordId::MAX;

impl Run {
    /// Whether a fault was injected or has failed.
    pub fn was_attempted(&self, id: &str) -> bool {
        self.state.lock().faults.contains_key(id)
    }

    pub fn has_active_fault(&self) -> bool {
        self.state.lock().faults.values().any(|fault| fault.injected.is_some() && fault.healed.is_none())
    }

    /// Records a fault that could not be injected.
    pub fn record_failed_fault(&self, id: &str, verb: &'static str, error: Text) {
        let failed = FaultState { error: Some(error), ..self.new_fault_state(verb) };
        self.state.lock().faults.insert(id.to_owned(), failed);
        self.changes.notify();
    }

    /// Removes the record of a fault that could not be injected.
    pub fn forget_failed_fault(&self, id: &str) {
        self.state.lock().faults.retain(|other, fault| other != id || fault.error.is_none());
    }

    fn new_fault_state(&self, verb: &'static str) -> FaultState {
        FaultState {
            verb,
            target: String::new(),
            at: self.now(),
            after: self.last_message(),
            healed: None,
            injected: None,
            error: None,
        }
    }

    /// Returns the id of the newest message in the trace.
    pub fn last_message(&self) -> u64 {
        self.cluster.world().trace().last_id()
    }

    /// Injects a fault immediately. `verb` is its kind, such as `kill`. Returns its resolved target.
    pub async fn inject(&self, id: &str, verb: &'static str, fault: &Fault) -> Result<String, Text> {
        if self.state.lock().faults.get(id).is_some_and(|fault_state| fault_state.injected.is_some()) {
            return Err(text!("the fault {id} has already been injected"));
        }
        let mut fault_state = self.new_fault_state(verb);
        let outcome = match self.simulation().inject(fault).await {
            Ok(injected) => {
                fault_state.target = injected.target.clone();
                fault_state.at = injected.at;
                fault_state.injected = Some(injected);
                Ok(fault_state.target.clone())
            }
            Err(error) => {
                fault_state.error = Some(error.text());
                Err(error.text())
            }
        };
        self.state.lock().faults.insert(id.to_owned(), fault_state);
        self.changes.notify();
        outcome
    }

    /// Waits until the component that a fault stopped is restarted by a student, a step or its kubelet. The fault then
    /// counts as healed.
    pub async fn record_restart(&self, id: &str) {
        loop {
            let seen = self.changes.count();
            let now = self.moment();
            {
                let mut state = self.state.lock();
                let Some(fault_state) = state.faults.get_mut(id) else { return };
                let injected = fault_state.injected.as_ref().filter(|injected| injected.ended_component());
                let Some(injected) = injected else { return };
                if injected.is_over() {
                    fault_state.healed = Some(now);
                    return;
                }
            }
            self.changes.wait_for_change(seen).await;
        }
    }

    /// Heals a fault. Returns its target.
    pub async fn heal(&self, id: &str) -> Result<String, Text> {
        let injected = self.take_injected(id)?;
        let target = injected.target.clone();
        injected.heal().await.map_err(|error| error.text())?;
        let healed = self.moment();
        if let Some(fault_state) = self.state.lock().faults.get_mut(id) {
            fault_state.healed.get_or_insert(healed);
        }
        self.changes.notify();
        Ok(target)
    }

    /// Takes the handle with which an active fault is healed.
    fn take_injected(&self, id: &str) -> Result<InjectedFault, Text> {
        let faults = &mut self.state.lock().faults;
        if let Some(fault_state) = faults.get_mut(id) {
            return fault_state.injected.take().ok_or_else(|| text!("the fault {id} is not active"));
        }
        if faults.is_empty() {
            return Err(text!("there is no fault {id} to heal"));
        }
        let known: Vec<&str> = faults.keys().map(String::as_str).collect();
        Err(text!("there is no fault {id}; available: {ids}", ids = known.join(", ")))
    }

    /// Notes whether Raft messages are held from now on.
    pub fn note_holding(&self) {
        let next = self.last_message() + 1;
        let holds = &mut self.state.lock().holds;
        let current = holds.last_mut().filter(|hold| hold.end == OPEN_END);
        match (current, self.holds_messages()) {
            (None, true) => holds.push(next..OPEN_END),
            (Some(hold), false) => hold.end = next,
            _ => {}
        }
    }

    /// Whether Raft messages were held when a message was recorded.
    pub fn was_holding(&self, record: RecordId) -> bool {
        let holds = &self.state.lock().holds;
        holds.iter().any(|hold| hold.start <= record && (record < hold.end || hold.end == OPEN_END))
    }

    /// Stops a component. Returns its full name.
    pub async fn stop(&self, target: &str) -> Result<String, Text> {
        let stopped = self.simulation().stop(target).await.map_err(|error| error.text())?;
        self.state.lock().stopped.insert(stopped.to_string());
        self.changes.notify();
        Ok(stopped.to_string())
    }

    /// Starts a stopped component. Returns its full name.
    pub async fn start(&self, target: &str) -> Result<String, Text> {
        let started = self.simulation().start(target).await.map_err(|error| error.text())?;
        self.state.lock().stopped.remove(&started.to_string());
        self.changes.notify();
        Ok(started.to_string())
    }

    /// Heals all faults, and starts the components that steps have stopped. Either can fail if the student has repaired
    /// or removed the component, which needs no report.
    pub async fn recover(&self) {
        self.heal_all().await;
        let stopped = std::mem::take(&mut self.state.lock().stopped);
        for target in stopped {
            let _ = self.start(&target).await;
        }
    }

    /// Releases held messages and heals all active faults, sorted by id. Returns the errors.
    pub async fn heal_all(&self) -> Vec<String> {
        let ids = self.injected_fault_ids();
        let mut errors = Vec::new();
        if self.holds_messages()
            && let Err(error) = self.simulation().release_messages().await
        {
            errors.push(error.to_string());
        }
        self.note_holding();
        for id in ids {
            if let Err(error) = self.heal(&id).await {
                errors.push(format!("heal {id}: {}", error.en));
            }
        }
        errors
    }

    fn injected_fault_ids(&self) -> Vec<String> {
        let state = self.state.lock();
        let injected = state.faults.iter().filter(|(_, fault)| fault.injected.is_some());
        injected.map(|(id, _)| id.clone()).collect()
    }

    /// Returns all faults, in the order of their injection.
    pub fn fault_reports(&self) -> Vec<FaultReport> {
        let state = self.state.lock();
        let mut reports: Vec<FaultReport> = state.faults.iter().map(|(id, fault)| fault.report(id)).collect();
        reports.sort_by_key(|report| (report.at_ms, report.id.clone()));
        reports
    }
}
