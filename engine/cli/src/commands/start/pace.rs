//! `--pace`: whether a lab waits after a finished task.

use clap::ValueEnum;
use labkit_live::session::TaskPace;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub enum Pace {
    /// When you open it with labkit next.
    Student,
    /// As soon as all checks of the current task pass.
    #[default]
    Auto,
}

impl From<Pace> for TaskPace {
    fn from(pace: Pace) -> TaskPace {
        match pace {
            Pace::Student => TaskPace::Student,
            Pace::Auto => TaskPace::Auto,
        }
    }
}
