//! Tests of the owners of files, and of what other users and root without its capabilities can do.

use super::*;

/// Runs `as_root`, and then `script` with other credentials. `/data` is an `emptyDir` with the `fsGroup` 2000.
fn printed_as(credentials: Credentials, as_root: &str, script: &str) -> String {
    let scripts = [(Credentials::default(), as_root.to_owned()), (credentials, script.to_owned())];
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let now = world.clock().now();
        let volume = Volume::new_empty_dir(now, false);
        volume.share_with_group("/", 2000, 0o660);
        let data = Mount { path: "/data".to_owned(), volume, source: "/".to_owned(), is_read_only: false };
        let files = Files::new(now).with_mounts(vec![data], false, now);
        let (output, captured) = Sink::captured();
        for (credentials, script) in scripts {
            let ids = (credentials.owner.user, credentials.owner.group);
            let files = files.clone().with_credentials(Arc::new(credentials));
            let context = ProcessContext { files: lazy_files(move || files), ids, ..process_context(&world) };
            let io = Io { stdin: Stdin::from_bytes(b""), stdout: output.clone(), stderr: output.clone() };
            world.component("machine").run(run(&words(&["sh", "-c", &script]), context, io)).await.unwrap();
        }
        String::from_utf8(captured.lock().clone()).unwrap()
    })
}

#[track_caller]
fn check_user(as_root: &str, script: &str, expected: &str) {
    let user =
        Credentials { owner: Owner { user: 1000, group: 3000 }, groups: [2000].into(), ..Default::default() };
    assert_eq!(printed_as(user, as_root, script), expected, "{script}");
}

#[track_caller]
fn check_root_without(dropped: &str, script: &str, expected: &str) {
    let capabilities = Capabilities::of_container(&[], &words(&[dropped]));
    let other = "echo a > /f; chmod 600 /f; chown 5 /f";
    assert_eq!(
        printed_as(Credentials { capabilities, ..Default::default() }, other, script),
        expected,
        "{script}"
    );
}

#[test]
fn a_user_cannot_change_the_files_of_root() {
    let denied = |script: &str, start: &str| {
        check_user("echo a > /etc/f", script, &format!("{start}: Permission denied\n"));
    };
    denied("echo b >> /etc/f", "sh: can't create /etc/f");
    denied("touch /new", "touch: '/new'");
    denied("mkdir -p /etc/a/b", "mkdir: can't create directory '/etc/a/b'");
    denied("rm -f /etc/f", "rm: can't remove '/etc/f'");
    denied("mv /etc/f /tmp", "mv: can't rename '/etc/f'");
    denied("cp /etc/f /etc/g", "cp: can't create '/etc/g'");
    denied("ln -s f /etc/l", "ln: /etc/l");
    denied("sed -i s/a/b/ /etc/f", "sed: can't write '/etc/f'");
    check_user("", "echo a | tee /dev/null", "a\n");
    check_user("", "chmod 777 /etc", "chmod: /etc: Operation not permitted\n");
    check_user("touch /tmp/f", "rm /tmp/f", "rm: can't remove '/tmp/f': Operation not permitted\n");
    check_user(
        "mkdir /data/d; touch /data/d/f",
        "rm -r /data/d",
        "rm: can't remove '/data/d': Permission denied\n",
    );
}

#[test]
fn no_tool_reveals_a_private_file() {
    let private = "mkdir /s; echo secret > /s/key; chmod 600 /s/key; echo secret > /root/secret";
    for script in [
        "cat /s/key",
        "cat < /s/key",
        "cp /s/key /tmp; cat /tmp/key",
        "cp -r /s /tmp; cat /tmp/s/key",
        "tar cf - /s",
        "tar cf - /root",
        "grep -r secret /s",
        "grep -r secret /root",
        "ln -s /root/secret /tmp/l; cat /tmp/l",
        "ls /root",
        "ls /root/none",
        "cd /root",
        "find /root",
        "find / -name s*t",
        "du -s /",
    ] {
        let user = Credentials { owner: Owner { user: 7, group: 7 }, ..Default::default() };
        let printed = printed_as(user, private, script);
        assert!(printed.contains("Permission denied") && !printed.contains("secret"), "{script}: {printed}");
    }
}

#[test]
fn new_files_belong_to_their_creator_and_to_the_group_of_a_setgid_directory() {
    let status = "stat -c '%A %u:%g'";
    check_user("", &format!("touch /tmp/f; {status} /tmp/f"), "-rw-r--r-- 1000:3000\n");
    check_user(
        "",
        &format!("cd /data; mkdir d; echo > d/f; cp -r d e; {status} . d d/f e"),
        "drwxrwsrwx 0:2000\ndrwxr-sr-x 1000:2000\n-rw-r--r-- 1000:2000\ndrwxr-sr-x 1000:2000\n",
    );
    check_user(
        "",
        &format!("umask 277; echo a > /tmp/f; cat /tmp/f; {status} /tmp/f"),
        "a\n-r-------- 1000:3000\n",
    );
    check("umask; (umask 077); umask g-rx; umask; sh -c 'umask -S'", 0, "0022\n0072\nu=rwx,g=,o=rx\n");
}

#[test]
fn only_the_first_class_that_fits_counts() {
    let tests = "for t in r w x; do test -$t /f && printf $t; done";
    check_user("touch /f; chown 1000:2000 /f; chmod 477 /f", tests, "r");
    check_user("touch /f; chgrp 2000 /f; chmod 637 /f", tests, "wx");
    check_user("touch /f; chmod 775 /f", tests, "rx");
    check(&format!("touch /f; chmod 0 /f; {tests}"), 1, "rw");
}

#[test]
fn a_user_can_only_give_its_files_to_its_own_groups() {
    check_user(
        "",
        "cd /tmp; touch f; chgrp 2000 f; chgrp 1 f; chown 1 f; stat -c %u:%g f",
        "chgrp: f: Operation not permitted\nchown: f: Operation not permitted\n1000:2000\n",
    );
}

#[test]
fn root_needs_its_capabilities() {
    check_root_without("KILL", "cat /f; chmod 644 /f; chown 0 /f", "a\n");
    check_root_without("DAC_OVERRIDE", "cat /f", "cat: can't open '/f': Permission denied\n");
    check_root_without("CHOWN", "chown 0 /f", "chown: /f: Operation not permitted\n");
    check_root_without("FOWNER", "chmod 644 /f", "chmod: /f: Operation not permitted\n");
}

#[test]
fn owners_have_names_and_survive_copies() {
    let start =
        "echo app:x:5:6 > /etc/passwd; echo staff:x:6: > /etc/group; mkdir /a; touch /a/f; ln -s /etc /a/l";
    let after =
        |script: &str, code, printed| check(&format!("{start}; chown -R app: /a; {script}"), code, printed);
    after(
        "ls -l /a/f; ls -n /a/f | cut -c 17-33",
        0,
        "-rw-r--r--    1 app      staff            0 Jan  1 00:00 /a/f\n5        6       \n",
    );
    after("stat -c %U /a/l /etc; chown 7:8 /a/f; stat -c %U:%g /a/f", 0, "app\nroot\nUNKNOWN:8\n");
    after("cp -a /a /b; cp -r /a /c; mv /b /d; stat -c %u /c/f /d/f", 0, "0\n5\n");
    after(
        "tar cf /t -C / a; tar xf /t -C /tmp; tar xof /t -C /mnt; stat -c %u /tmp/a/f /mnt/a/f",
        0,
        "5\n0\n",
    );
    after("chown jane /a", 1, "chown: unknown user jane\n");
}
