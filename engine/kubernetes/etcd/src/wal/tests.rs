//! Logs that are truncated or damaged at every byte, or lose power at any time, on simulated disks and in a directory.

use std::collections::BTreeMap;
use std::path::PathBuf;

use labkit_sim::{Hang, Unsynced};
use labkit_test_host::bless;
use openraft::storage::{RaftLogReader, RaftLogStorage, RaftLogStorageExt};
use openraft::{CommittedLeaderId, EntryPayload, Vote};
use rand::Rng;

use super::fuzz::{read_segments, read_snapshot};
use super::*;
use crate::api::PutRequest;
use crate::entry::{Entry, LogId, Node};
use crate::proposal::{Command, Proposal};
use crate::raft::log::Log;

const IDENTITY: Identity = Identity { member_id: 1, cluster_id: 2 };

fn log_id(term: u64, index: u64) -> LogId {
    LogId::new(CommittedLeaderId::new(term, 1), index)
}

fn entry(term: u64, index: u64, value: &str) -> Entry {
    let command = Command::Put(PutRequest::new(format!("key/{index}"), value.to_owned()));
    let proposal = Proposal { id: index, command, auth_info: None, cause: None };
    Entry { log_id: log_id(term, index), payload: EntryPayload::Normal(std::sync::Arc::new(vec![proposal])) }
}

fn files(disk: &labkit_sim::Disk) -> Vec<(String, Vec<u8>)> {
    disk.files(SEGMENTS).into_iter().map(|file| (file.clone(), disk.read(&file))).collect()
}

/// Returns a segment with a record of every kind, and the offset after each record.
fn small_log() -> (labkit_sim::Disk, Vec<usize>) {
    let disk = labkit_sim::Disk::default();
    let mut wal = Wal::create(Disk::Simulated(disk.clone()), IDENTITY);
    let mut ends = Vec::new();
    let mut end = |wal: &mut Wal| {
        wal.write().unwrap();
        ends.push(disk.read(&wal.file()).len());
    };
    end(&mut wal);
    for index in 0..4 {
        wal.entry(&entry(1, index, "blue"));
        end(&mut wal);
    }
    wal.vote(Vote::new(2, 1));
    end(&mut wal);
    wal.truncate(3);
    end(&mut wal);
    wal.entry(&entry(2, 3, "red"));
    end(&mut wal);
    wal.committed(Some(log_id(2, 3)));
    end(&mut wal);
    wal.purge(log_id(1, 0));
    end(&mut wal);
    (disk, ends)
}

#[track_caller]
fn check_corrupt(segments: Vec<(String, Vec<u8>)>, file: &str, offset: u64) {
    match read_segments(segments) {
        Err(WalError::Corrupt { file: f, offset: o, .. }) => assert_eq!((f.as_str(), o), (file, offset)),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_truncated_log_contains_the_records_before_the_cut() {
    let (disk, ends) = small_log();
    let (file, bytes) = files(&disk).remove(0);
    let entries_after = [0, 1, 2, 3, 4, 4, 3, 4, 4, 3];
    for cut in 0..=bytes.len() {
        let read = read_segments(vec![(file.clone(), bytes[..cut].to_vec())]).unwrap();
        let whole = ends.iter().filter(|end| **end <= cut).count();
        let Some(last) = whole.checked_sub(1) else {
            assert_eq!(read, None, "{cut}");
            continue;
        };
        let summary = read.unwrap();
        assert_eq!(summary.entries, entries_after[last], "{cut}");
        assert_eq!(summary.torn_bytes, (cut - ends[last]) as u64, "{cut}");
    }
}

#[test]
fn a_flipped_byte_is_reported_with_its_file_and_record() {
    let (disk, ends) = small_log();
    let (file, bytes) = files(&disk).remove(0);
    for at in 0..bytes.len() {
        let record = ends.iter().rev().find(|end| **end <= at).copied().unwrap_or(0);
        for flipped in
            [bytes[at] ^ 0x01, bytes[at] ^ 0x80, !bytes[at], 0].into_iter().filter(|b| *b != bytes[at])
        {
            let mut bytes = bytes.clone();
            bytes[at] = flipped;
            check_corrupt(vec![(file.clone(), bytes)], &file, record as u64);
        }
    }
}

#[test]
fn unwritten_sectors_count_as_a_torn_tail() {
    let disk = labkit_sim::Disk::default();
    let mut wal = Wal::create(Disk::Simulated(disk.clone()), IDENTITY);
    wal.entry(&entry(1, 0, "blue"));
    wal.write().unwrap();
    let whole = disk.read(&wal.file()).len();
    wal.entry(&entry(1, 1, &"x".repeat(2000)));
    wal.write().unwrap();
    let (file, bytes) = files(&disk).remove(0);
    let small = [&bytes[..whole], &[0; 20]].concat();
    assert_eq!(read_segments(vec![(file.clone(), small)]).unwrap().unwrap().torn_bytes, 20);
    for written in [whole, 512, 1024, 1536] {
        let mut torn = bytes.clone();
        torn[written..].fill(0);
        let summary = read_segments(vec![(file.clone(), torn.clone())]).unwrap().unwrap();
        assert_eq!((summary.entries, summary.torn_bytes), (1, (bytes.len() - whole) as u64), "{written}");
        // Damage before the torn tail is still detected.
        for at in 0..whole {
            let mut flipped = torn.clone();
            flipped[at] ^= 0x20;
            assert!(read_segments(vec![(file.clone(), flipped)]).is_err(), "{written}, {at}");
        }
    }
}

/// Returns a log with three segments.
async fn three_segments() -> labkit_sim::Disk {
    let disk = labkit_sim::Disk::default();
    let mut wal = Wal::create(Disk::Simulated(disk.clone()), IDENTITY);
    for index in 0..6 {
        if index > 0 && index % 2 == 0 {
            wal.begin_segment(index);
        }
        wal.entry(&entry(1, index, "blue"));
        wal.write().unwrap();
    }
    disk
}

#[tokio::test]
async fn a_torn_or_missing_segment_before_the_last_one_is_an_error() {
    let segments = files(&three_segments().await);
    assert_eq!(read_segments(segments.clone()).unwrap().unwrap().entries, 6);
    for cut in 0..segments[1].1.len() {
        let mut segments = segments.clone();
        segments[1].1.truncate(cut);
        assert!(read_segments(segments).is_err(), "{cut}");
    }
    for missing in [0, 1] {
        let mut segments = segments.clone();
        segments.remove(missing);
        assert!(read_segments(segments).is_err(), "{missing}");
    }
    let mut moved = segments.clone();
    (moved[0].1, moved[1].1) = (segments[1].1.clone(), segments[0].1.clone());
    assert!(read_segments(moved).is_err());
    let mut without_a_head = segments.clone();
    without_a_head[2].1.truncate(5);
    assert_eq!(read_segments(without_a_head).unwrap().unwrap().entries, 4, "it had only just begun");
}

#[tokio::test]
async fn a_segment_with_an_incomplete_header_is_replaced() {
    let disk = three_segments().await;
    let last = disk.files(SEGMENTS).pop().unwrap();
    disk.truncate(&last, 5);
    let (mut wal, log) = Wal::open(Disk::Simulated(disk.clone())).await.unwrap().unwrap();
    assert_eq!(log.torn.unwrap(), TornRecord { file: last.clone(), offset: 0, bytes: 5 });
    wal.begin_segment(4);
    wal.entry(&entry(1, 4, "red"));
    wal.write().unwrap();
    assert_eq!(disk.files(SEGMENTS).pop().unwrap(), last);
    assert_eq!(read_segments(files(&disk)).unwrap().unwrap().entries, 5);
}

/// A change of a log.
#[derive(Debug, Clone)]
enum Change {
    Vote(Vote<u64>),
    Truncate(LogId),
    Purge(LogId),
    Commit(Option<LogId>),
    Append(Vec<Entry>),
}

/// Expected content of a log.
#[derive(Debug, Clone)]
struct Content {
    entries: BTreeMap<u64, Entry>,
    purged: Option<LogId>,
    vote: Vote<u64>,
}

impl Content {
    fn next(&self) -> u64 {
        let after_purged = self.purged.map_or(0, |purged| purged.index + 1);
        self.entries.keys().next_back().map_or(after_purged, |last| last + 1)
    }

    fn random_change(&self, rng: &mut impl Rng) -> Change {
        let term = self.vote.leader_id.term;
        match rng.gen_range(0..10) {
            0 => Change::Vote(Vote::new(term + 1, rng.gen_range(1..4))),
            1 if self.entries.len() > 1 => {
                let from = self.next() - rng.gen_range(1..self.entries.len() as u64);
                Change::Truncate(log_id(term, from))
            }
            2 if self.entries.len() > 1 => {
                let upto = self.next() - rng.gen_range(1..self.entries.len() as u64);
                Change::Purge(self.entries[&upto].log_id)
            }
            3 => Change::Commit(self.entries.values().next_back().map(|entry| entry.log_id)),
            _ => {
                let (from, count) = (self.next(), rng.gen_range(1..4));
                let value = "v".repeat(rng.gen_range(0..200));
                Change::Append((from..from + count).map(|index| entry(term, index, &value)).collect())
            }
        }
    }

    fn apply(&mut self, change: Change) {
        match change {
            Change::Vote(vote) => self.vote = vote,
            Change::Truncate(from) => drop(self.entries.split_off(&from.index)),
            Change::Purge(upto) => {
                self.entries = self.entries.split_off(&(upto.index + 1));
                self.purged = Some(upto);
            }
            Change::Commit(_) => {}
            Change::Append(new) => {
                self.entries.extend(new.into_iter().map(|entry| (entry.log_id.index, entry)));
            }
        }
    }
}

/// A log on a disk, and its expected content.
struct Model {
    log: Log,
    content: Content,
}

impl Model {
    async fn open(disk: Disk) -> Model {
        let founders = BTreeMap::from([(1, Node::default())]);
        let mut log = Log::open(disk, IDENTITY, Some(founders)).await.unwrap().log;
        let entries = log.try_get_log_entries(..).await.unwrap();
        let entries = entries.into_iter().map(|entry| (entry.log_id.index, entry)).collect();
        log.set_segment_bytes_max(1500);
        Model { log, content: Content { entries, purged: None, vote: Vote::new(1, 0) } }
    }

    async fn step(&mut self, rng: &mut impl Rng) {
        let change = self.content.random_change(rng);
        self.apply_to_log(change.clone()).await;
        self.content.apply(change);
    }

    async fn apply_to_log(&mut self, change: Change) {
        match change {
            Change::Vote(vote) => self.log.save_vote(&vote).await.unwrap(),
            Change::Truncate(from) => self.log.truncate(from).await.unwrap(),
            Change::Purge(upto) => self.log.purge(upto).await.unwrap(),
            Change::Commit(last) => self.log.save_committed(last).await.unwrap(),
            Change::Append(new) => self.log.blocking_append(new).await.unwrap(),
        }
    }

    /// Returns what a restarted member reads.
    async fn read_back(&mut self, disk: Disk) -> Content {
        self.log = Log::open(disk, IDENTITY, None).await.unwrap().log;
        self.log.set_segment_bytes_max(1500);
        let purged = self.log.get_log_state().await.unwrap().last_purged_log_id;
        let found = self.log.try_get_log_entries(..).await.unwrap();
        let entries = found.into_iter().map(|entry| (entry.log_id.index, entry)).collect();
        Content { entries, purged, vote: self.log.read_vote().await.unwrap().unwrap_or_default() }
    }

    /// Opens the log again and compares it with the expected content. Truncations and purges are not synced, so a power
    /// loss may undo them.
    async fn reopen(&mut self, disk: Disk, power_lost: bool) {
        let found = self.read_back(disk).await;
        let Content { entries, purged, vote } = &self.content;
        if power_lost {
            for (index, entry) in entries {
                assert_eq!(found.entries.get(index), Some(entry));
            }
            assert!(found.purged <= *purged);
        } else {
            assert_eq!((&found.entries, found.purged), (entries, *purged));
        }
        assert_eq!(found.vote, *vote);
        self.content = found;
    }

    /// Like [`Model::reopen`], after a crash during `change`, which may or may not have been applied.
    async fn reopen_after_crash(&mut self, change: Change, disk: Disk) {
        let found = self.read_back(disk).await;
        let before = self.content.clone();
        self.content.apply(change);
        for (index, entry) in &before.entries {
            if self.content.entries.get(index) == Some(entry) {
                assert_eq!(found.entries.get(index), Some(entry), "{index} was acknowledged");
            }
        }
        assert!(found.purged <= self.content.purged);
        assert!(found.vote == before.vote || found.vote == self.content.vote, "{:?}", found.vote);
        self.content = found;
    }
}

/// The process crashes at every operation on its disk, including those that create and remove segments.
#[test]
fn a_log_survives_a_crash_at_every_disk_operation() {
    const CHANGES: usize = 60;
    let mut steps = 0;
    for unsynced in [None, Some(Unsynced::Lost), Some(Unsynced::Torn), Some(Unsynced::Zeros)] {
        for after in 0.. {
            let hang = Hang { after: after / 2, answers_last: after % 2 == 1 };
            let is_through = labkit_sim::run(labkit_sim::Pace::Virtual, 1, |world| async move {
                let (raw, mut rng) = (world.disk("etcd1"), world.seed().stream("steps"));
                let disk = Disk::Simulated(raw.clone());
                let mut model = Model::open(disk.clone()).await;
                raw.hang(hang);
                for _ in 0..CHANGES {
                    let change = model.content.random_change(&mut rng);
                    let is_made = tokio::select! {
                        biased;
                        () = raw.hung() => false,
                        () = model.apply_to_log(change.clone()) => true,
                    };
                    if is_made {
                        model.content.apply(change);
                        continue;
                    }
                    raw.recover();
                    if let Some(unsynced) = unsynced {
                        raw.power_loss_with(unsynced);
                    }
                    model.reopen_after_crash(change, disk.clone()).await;
                    for _ in 0..5 {
                        model.step(&mut rng).await;
                    }
                    model.reopen(disk, false).await;
                    return false;
                }
                true
            });
            steps = steps.max(after / 2);
            if is_through {
                break;
            }
        }
    }
    assert!(steps > CHANGES as u64, "{steps}");
}

#[test]
fn a_log_on_a_simulated_disk_survives_kills_and_power_losses() {
    for seed in 0..50 {
        labkit_sim::run(labkit_sim::Pace::Virtual, seed, |world| async move {
            let (raw, mut rng) = (world.disk("etcd1"), world.seed().stream("steps"));
            let disk = Disk::Simulated(raw.clone());
            let mut model = Model::open(disk.clone()).await;
            for _ in 0..100 {
                model.step(&mut rng).await;
                if rng.gen_bool(0.1) {
                    let power_lost = rng.gen_bool(0.5);
                    if power_lost {
                        raw.power_loss();
                    }
                    model.reopen(disk.clone(), power_lost).await;
                }
            }
            assert!(!raw.files(SEGMENTS)[0].contains("0000000000000000-"), "old segments were removed");
        });
    }
}

#[tokio::test]
async fn a_grown_log_is_reported_and_keeps_recent_entries_for_followers() {
    let log = Model::open(Disk::Simulated(labkit_sim::Disk::default())).await.log;
    let append = async |from: u64| {
        let new: Vec<Entry> = (from..from + 10).map(|index| entry(2, index, &"v".repeat(1000))).collect();
        log.clone().blocking_append(new).await.unwrap();
    };
    append(1).await;
    // Each entry takes about 1,260 bytes.
    log.wait_size_exceeded(None, 10_000).await;
    let mut waits = std::pin::pin!(log.wait_size_exceeded(Some(log_id(2, 10)), 15_000));
    assert!(futures::poll!(waits.as_mut()).is_pending(), "what is in the snapshot does not count");
    append(11).await;
    assert!(futures::poll!(waits.as_mut()).is_pending());
    append(21).await;
    waits.await;
    assert_eq!(log.purge_index(30, 4_000), Some(27));
    assert_eq!(log.purge_index(30, 1 << 20), None);
}

#[cfg(feature = "grpc")]
#[tokio::test]
async fn a_log_in_a_directory_survives_restarts() {
    use labkit_sim::Seed;

    use super::directory::Directory;

    let folder = tempfile::tempdir().unwrap();
    let open = || Disk::Directory(Directory::open(folder.path()).unwrap());
    let mut rng = Seed(7).stream("steps");
    let mut model = Model::open(open()).await;
    assert!(Directory::open(folder.path()).is_err(), "the directory is in use");
    for _ in 0..20 {
        for _ in 0..5 {
            model.step(&mut rng).await;
        }
        model.log = Model::open(Disk::Simulated(labkit_sim::Disk::default())).await.log;
        model.reopen(open(), false).await;
    }
}

fn small_snapshot() -> Vec<u8> {
    let mut store = crate::mvcc::Store::new(2);
    for (key, value) in [("a", "1"), ("b", "2"), ("a", "3")] {
        let mut write = store.write(None);
        write.put(key.into(), value.into(), 0);
        write.end();
    }
    let meta = snapshot::Meta { last_log_id: Some(log_id(2, 9)), ..Default::default() };
    snapshot::close(&meta, &postcard::to_vec(&store.dump()).unwrap())
}

#[test]
fn a_truncated_or_damaged_snapshot_is_rejected() {
    let bytes = small_snapshot();
    assert_eq!(read_snapshot("s", &bytes).unwrap(), 3);
    for at in 0..bytes.len() {
        assert!(read_snapshot("s", &bytes[..at]).is_err(), "{at}");
        let mut flipped = bytes.clone();
        flipped[at] ^= 0x04;
        assert!(read_snapshot("s", &flipped).is_err(), "{at}");
    }
}

fn corpus(target: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../../tests/fuzz/corpus").join(target)
}

/// Replays the inputs of the fuzz targets. `LABKIT_BLESS=1` writes the initial corpus.
#[test]
fn reading_the_fuzz_corpus_does_not_panic() {
    let (disk, ends) = small_log();
    let (_, bytes) = files(&disk).remove(0);
    let mut flipped = bytes.clone();
    flipped[ends[2] + 20] ^= 1;
    for (name, content) in [
        ("whole", bytes.as_slice()),
        ("torn", &bytes[..bytes.len() - 3]),
        ("flipped", &flipped),
        ("garbage", b"\xff\xff\xff\xff no log at all"),
        ("empty", b""),
    ] {
        bless(corpus("wal").join(name), [&[0], content].concat());
    }
    bless(corpus("wal").join("sealed"), sealed(&bodies(&bytes)));
    let snapshot = small_snapshot();
    for (name, content) in [
        ("whole", snapshot.as_slice()),
        ("cut", &snapshot[..30]),
        ("garbage", b"LABSNAP1 no snapshot"),
        ("empty", b""),
    ] {
        bless(corpus("snapshot").join(name), [&[0], content].concat());
    }
    bless(corpus("snapshot").join("sealed"), [&[1], &snapshot[12..]].concat());
    let mut read = [0; 2];
    for (target, fuzz) in [fuzz::segment as fn(&[u8]), fuzz::snapshot].into_iter().enumerate() {
        for input in std::fs::read_dir(corpus(["wal", "snapshot"][target])).unwrap() {
            fuzz(&std::fs::read(input.unwrap().path()).unwrap());
            read[target] += 1;
        }
    }
    assert!(read.iter().all(|read| *read >= 4), "{read:?}");
}

/// Returns the bodies of a segment's records.
fn bodies(bytes: &[u8]) -> Vec<Vec<u8>> {
    let (mut at, mut chain, mut bodies) = (0, 0, Vec::new());
    while let frame::Frame::Record { body, next, chain: chained } = frame::read(bytes, at, chain) {
        bodies.push(body.to_vec());
        (at, chain) = (next, chained);
    }
    bodies
}

/// Encodes records as an input to which the fuzz target adds checksums.
fn sealed(bodies: &[Vec<u8>]) -> Vec<u8> {
    let record = |body: &Vec<u8>| [&[u8::try_from(body.len()).unwrap()], body.as_slice()].concat();
    std::iter::once(vec![1]).chain(bodies.iter().map(record)).collect::<Vec<_>>().concat()
}

/// A small fuzzer for every test run. It changes some bytes in records and snapshots, and gives them valid checksums.
#[test]
fn damaged_records_with_valid_checksums_do_not_panic() {
    let mut rng = labkit_sim::Seed(1).stream("fuzz");
    let (disk, _) = small_log();
    let bodies = bodies(&files(&disk).remove(0).1);
    assert_eq!(bodies.len(), 10);
    let snapshot = [&[1], &small_snapshot()[12..]].concat();
    for _ in 0..5_000 {
        let mut mutated = bodies.clone();
        let mut cut = snapshot.clone();
        for _ in 0..rng.gen_range(1..8) {
            // The segment's header is rarely changed, because without a valid header nothing else is read.
            let spares_the_head = rng.gen_bool(0.9);
            let body = rng.gen_range(usize::from(spares_the_head)..mutated.len());
            let at = rng.gen_range(0..mutated[body].len());
            mutated[body][at] = rng.r#gen();
            let at = rng.gen_range(1..cut.len());
            cut[at] = rng.r#gen();
        }
        fuzz::segment(&sealed(&mutated));
        cut.truncate(rng.gen_range(1..=2 * cut.len()));
        fuzz::snapshot(&cut);
    }
}
