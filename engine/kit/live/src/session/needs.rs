//! Finds the steps that earn no points, but that the student has to take before or after the work on a task.

use labkit_checks::missing_steps;
use labkit_text::Text;

use super::Session;

impl Session {
    /// Says what the current task needs and does not have. Once it has ended, says which of its steps are left.
    pub async fn missing_steps(&self) -> Vec<Text> {
        let run = &self.inner.run;
        let is_practice = self.is_simulated() && self.mode().shows_results();
        // While Raft messages are held, only the student's requests may be in flight.
        if !is_practice || run.holds_messages() {
            return Vec::new();
        }
        let index = self.task_index();
        let tasks = &self.lab().tasks;
        // Only a lab with tasks shows results, so the index is valid.
        let conditions = if self.has_task_ended() {
            tasks[index].closing_conditions(tasks.get(index + 1))
        } else {
            tasks[index].needs.iter().collect()
        };
        // The future is large, and would otherwise be a part of each caller's.
        Box::pin(missing_steps(run, &conditions)).await
    }
}
