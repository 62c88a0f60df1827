//! Tests `labkit raft`.

use crate::home::{Home, wait_for};
use crate::live::{built_in, start};

#[test]
fn a_put_is_delivered_message_by_message_while_time_is_paused() {
    let home = Home::new();
    let (ready, _) = start(&home, "kill-the-leader");
    let view = home.json(&["raft"]);
    assert!(view["held"] == false && view["members"].as_array().unwrap().len() == 3, "{view}");
    home.run(&["raft", "deliver"]).exits_with(2).err_has(&["are not held"]);

    assert_eq!(home.json(&["raft", "hold"])["held"], true);
    let stood = home.json(&["clock"]);
    assert_eq!(stood["paused"], true);
    let mut delivered = Vec::new();
    let put = std::thread::scope(|scope| {
        let put = scope.spawn(|| built_in(&ready, "etcdctl --command-timeout=60s put slowly 1"));
        while !put.is_finished() {
            let view = home.json(&["raft"]);
            if view["waiting"].as_array().unwrap().is_empty() {
                std::thread::sleep(std::time::Duration::from_millis(20));
                continue;
            }
            let view = home.json(&["raft", "deliver"]);
            delivered.push(view["delivered"][0]["message"]["kind"].as_str().unwrap().to_owned());
        }
        put.join().unwrap()
    });
    assert_eq!(put.unwrap(), "OK\n");
    assert!(delivered.iter().any(|kind| kind == "AppendEntriesResponse"), "{delivered:?}");
    assert_eq!(home.json(&["clock"])["elapsedMs"], stood["elapsedMs"], "time stood");
    assert_eq!(home.json(&["raft", "release"])["held"], false);
    assert_eq!(home.json(&["clock"])["paused"], false);
    for (language, heading) in [("en", "LAST INDEX"), ("ko", "마지막 인덱스")] {
        let shown = home.run(&["raft", "--lang", language]).exits_with(0);
        assert!(shown.out.contains(heading), "{}", shown.out);
    }
    home.json(&["stop"]);
}

#[test]
fn a_write_that_waits_for_held_messages_is_undone_at_once() {
    let home = Home::new();
    let (ready, _) = start(&home, "raft-in-slow-motion");
    home.json(&["raft", "hold"]);
    std::thread::scope(|scope| {
        let put = scope.spawn(|| built_in(&ready, "etcdctl --command-timeout=10m put color blue"));
        wait_for("the write in the history", || home.run(&["history"]).out.contains("put color blue"));
        home.run(&["undo"]).exits_with(0).out_has(&["put color blue"]);
        home.json(&["stop"]);
        put.join().unwrap().unwrap_err();
    });
}
