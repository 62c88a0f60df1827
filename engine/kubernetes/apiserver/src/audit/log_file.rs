//! Writes the audit log, and begins a new file when the current one is full. Counterparts:
//! `k8s.io/apiserver/plugin/pkg/audit/log`, lumberjack.

use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use labkit_sim::log_error;

use super::options::LogOptions;

/// The files of the server's machine. Paths are absolute; errors have the C library's text.
pub trait LogFiles: std::fmt::Debug + Send + Sync {
    /// Returns the size of a file in bytes; 0 if it does not exist.
    fn size(&self, path: &str) -> usize;
    /// Appends to a file. Creates it and its directories if they are missing.
    fn append(&self, path: &str, text: &str) -> Result<(), String>;
    fn rename(&self, path: &str, to: &str) -> Result<(), String>;
    fn remove(&self, path: &str) -> Result<(), String>;
    /// Returns the names in a directory.
    fn list(&self, directory: &str) -> Vec<String>;
    /// Writes a line to the server's standard output.
    fn print(&self, line: &str);
}

/// The destination of the events.
#[derive(Debug)]
pub(super) struct LogFile {
    options: LogOptions,
    files: Arc<dyn LogFiles>,
}

impl LogFile {
    /// Creates the file if it is missing, as upstream does at the start.
    pub fn open(options: LogOptions, files: Arc<dyn LogFiles>) -> Result<LogFile, String> {
        if options.path != "-" {
            let opened = files.append(&options.path, "");
            opened.map_err(|error| format!("ensureLogFile: open {}: {error}", options.path))?;
        }
        Ok(LogFile { options, files })
    }

    pub fn is_legacy(&self) -> bool {
        self.options.is_legacy
    }

    /// Writes one line. An error is logged, and the request continues: `--audit-log-mode=blocking`.
    /// Returns whether it was written.
    pub fn write(&self, line: &str, now: Timestamp) -> bool {
        let LogOptions { path, megabytes_max, .. } = &self.options;
        if path == "-" {
            self.files.print(line);
            return true;
        }
        let line = format!("{line}\n");
        let is_full = *megabytes_max > 0 && self.files.size(path) + line.len() > megabytes_max << 20;
        let rotated = if is_full { self.rotate(now) } else { Ok(()) };
        let written = rotated.and_then(|()| self.files.append(path, &line));
        if let Err(error) = &written {
            log_error(|| {
                format!("Error in audit plugin 'log' affecting 1 audit events: write {path}: {error}")
            });
        }
        written.is_ok()
    }

    /// Renames the current file, and removes old ones.
    fn rotate(&self, now: Timestamp) -> Result<(), String> {
        let LogOptions { path, days_max, backups_max, .. } = &self.options;
        let (directory, file) = path.rsplit_once('/').unwrap_or(("", path));
        let (stem, ending) = match file.rsplit_once('.') {
            Some((stem, ending)) => (stem, format!(".{ending}")),
            None => (file, String::new()),
        };
        let backup = |at: Timestamp| format!("{stem}-{}{ending}", at.strftime("%Y-%m-%dT%H-%M-%S.%3f"));
        self.files.rename(path, &format!("{directory}/{}", backup(now)))?;
        let is_backup =
            |name: &String| name.len() == backup(now).len() && name.starts_with(&format!("{stem}-"));
        // The names begin with their time, so that the oldest one comes first.
        let mut backups: Vec<String> = self.files.list(directory).into_iter().filter(is_backup).collect();
        backups.sort();
        let surplus = if *backups_max > 0 { backups.len().saturating_sub(*backups_max) } else { 0 };
        let oldest = now.saturating_sub(SignedDuration::from_hours(24 * days_max)).unwrap_or(now);
        for (index, name) in backups.iter().enumerate() {
            if index < surplus || (*days_max > 0 && *name < backup(oldest)) {
                self.files.remove(&format!("{directory}/{name}"))?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use parking_lot::Mutex;

    use super::*;

    /// Files in memory.
    #[derive(Debug, Default)]
    struct Memory(Mutex<BTreeMap<String, String>>);

    impl LogFiles for Memory {
        fn size(&self, path: &str) -> usize {
            self.0.lock().get(path).map_or(0, String::len)
        }

        fn append(&self, path: &str, text: &str) -> Result<(), String> {
            self.0.lock().entry(path.to_owned()).or_default().push_str(text);
            Ok(())
        }

        fn rename(&self, path: &str, to: &str) -> Result<(), String> {
            let mut files = self.0.lock();
            let text = files.remove(path).ok_or("No such file or directory")?;
            files.insert(to.to_owned(), text);
            Ok(())
        }

        fn remove(&self, path: &str) -> Result<(), String> {
            self.0.lock().remove(path).map(drop).ok_or_else(|| "No such file or directory".to_owned())
        }

        fn list(&self, directory: &str) -> Vec<String> {
            let files = self.0.lock();
            files
                .keys()
                .filter_map(|path| path.strip_prefix(&format!("{directory}/")))
                .map(str::to_owned)
                .collect()
        }

        fn print(&self, _line: &str) {}
    }

    #[test]
    fn a_full_file_is_renamed_and_old_ones_are_removed() {
        let files = Arc::new(Memory::default());
        let options = LogOptions {
            path: "/var/log/audit.log".to_owned(),
            megabytes_max: 1,
            backups_max: 2,
            ..LogOptions::default()
        };
        let log = LogFile::open(options, files.clone()).unwrap();
        let start: Timestamp = "2026-01-01T00:00:00Z".parse().unwrap();
        let line = "x".repeat(700_000);
        for second in 0..5 {
            log.write(&line, start + SignedDuration::from_secs(second));
        }
        let expected =
            ["audit-2026-01-01T00-00-03.000.log", "audit-2026-01-01T00-00-04.000.log", "audit.log"];
        assert_eq!(files.list("/var/log"), expected);
    }
}
