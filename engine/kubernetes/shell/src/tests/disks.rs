//! Tests of `df`, `du` and `mount`.

use super::*;

/// Runs a script in a container with a tmpfs of 1 MiB at `/cache` and a read-only volume at `/data`.
fn with_volumes(script: &str) -> String {
    let command = words(&["sh", "-c", script]);
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let now = world.clock().now();
        let cache = Volume::new_empty_dir(now, true);
        cache.limit_size(1 << 20);
        let mount = |path: &str, volume, is_read_only| Mount {
            path: path.to_owned(),
            volume,
            source: "/".to_owned(),
            is_read_only,
        };
        let mounts = vec![mount("/cache", cache, false), mount("/data", Volume::new(now), true)];
        let context = ProcessContext {
            files: lazy_files(move || Files::new(now).with_mounts(mounts, false, now)),
            ..process_context(&world)
        };
        let (output, captured) = Sink::captured();
        let io = Io { stdin: Stdin::from_bytes(b""), stdout: output.clone(), stderr: output };
        world.component("machine").run(run(&command, context, io)).await.unwrap();
        String::from_utf8(captured.lock().clone()).unwrap()
    })
}

#[test]
fn df_shows_how_full_each_volume_is() {
    let all = "\
Filesystem                Size      Used Available Use% Mounted on
overlay                  64.0M         0     64.0M   0% /
tmpfs                     1.0M    256.0K    768.0K  25% /cache
/dev/sda1                64.0M         0     64.0M   0% /data
";
    assert_eq!(with_volumes("dd if=/dev/zero of=/cache/a bs=1024 count=256 2>/dev/null; df -h"), all);
    let one = "\
df: /none: can't find mount point
Filesystem           Type       1K-blocks      Used Available Use% Mounted on
tmpfs                tmpfs           1024         0      1024   0% /cache
";
    assert_eq!(with_volumes("cd /cache; df -T . /none"), one);
}

#[test]
fn mount_lists_the_volumes() {
    let volumes = "tmpfs on /cache type tmpfs (rw,relatime)\n/dev/sda1 on /data type ext4 (ro,relatime)\n";
    assert_eq!(with_volumes("mount | tail -n 2"), volumes);
}

#[test]
fn du_adds_up_the_blocks_below_each_directory() {
    let du =
        |arguments: &str| format!("cd /tmp; mkdir -p a/b a-z; seq 2000 > a/b/f; echo > g; du {arguments}");
    check(&du(""), 0, "16\t./a/b\n4\t./a-z\n20\t./a\n32\t.\n");
    check(&du("-a a"), 0, "12\ta/b/f\n16\ta/b\n20\ta\n");
    check(&du("-shc a g none"), 1, "20.0K\ta\n4.0K\tg\ndu: none: No such file or directory\n24.0K\ttotal\n");
}
