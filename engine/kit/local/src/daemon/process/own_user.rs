//! Limits the ports of a lab to the processes of its own user. Anybody who has the student's work can derive the
//! cluster's keys, so a certificate or a token does not identify the student.
//!
//! The ports are on the loopback address, so the system knows who owns the other end of a connection.

use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::process::Command;

use labkit_screen::Failure;
use labkit_sim::World;
use labkit_text::text;
use nix::unistd::{Uid, geteuid};

/// Linux's tables of sockets. Some clients, such as Java's, reach an IPv4 address through an IPv6 socket.
const TABLES: [&str; 2] = ["/proc/net/tcp", "/proc/net/tcp6"];
/// A read of a table can miss a row if other sockets close meanwhile.
const READS_MAX: usize = 3;
/// The path on macOS.
const LSOF: &str = "/usr/sbin/lsof";

/// Makes the world's ports refuse other users. Fails on a system that does not report the owners of sockets, where
/// the ports would refuse the student, too.
pub(super) fn restrict_ports(world: &World) -> Result<(), Failure> {
    world.set_connection_filter(is_admitted);
    match admits_this_process() {
        Ok(true) => Ok(()),
        Ok(false) => {
            let source = if cfg!(target_os = "linux") { TABLES[0] } else { LSOF };
            Err(Failure::failed(text!(
                "cannot protect the lab's ports, because {source} does not report the user of a connection"
            )))
        }
        Err(error) => Err(Failure::failed(text!("cannot open the lab's ports: {error}"))),
    }
}

fn admits_this_process() -> io::Result<bool> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let server = listener.local_addr()?;
    let stream = TcpStream::connect(server)?;
    Ok(is_admitted(stream.local_addr()?, server))
}

/// Whether a connection is from this process's user, or from root, who can use the lab's control socket anyway.
fn is_admitted(client: SocketAddr, server: SocketAddr) -> bool {
    let owner = if cfg!(target_os = "linux") {
        (0..READS_MAX).flat_map(|_| TABLES).find_map(|table| owner_in_table(table, client, server))
    } else {
        owner_from_lsof(client, server)
    };
    owner.is_some_and(|owner| owner == geteuid() || owner.is_root())
}

fn owner_in_table(table: &str, client: SocketAddr, server: SocketAddr) -> Option<Uid> {
    let rows = BufReader::new(File::open(table).ok()?).lines();
    rows.map_while(Result::ok).find_map(|row| owner_in_row(&row, client, server))
}

/// Returns the user in a row of `/proc/net/tcp`, if the row is the client's end of the connection.
fn owner_in_row(row: &str, client: SocketAddr, server: SocketAddr) -> Option<Uid> {
    let columns: Vec<&str> = row.split_whitespace().collect();
    let [_, local, remote, _, _, _, _, user, _, inode, ..] = columns[..] else { return None };
    // A socket that its process has closed has no inode, and is listed as root's.
    if inode == "0" || parse_address(local)? != client || parse_address(remote)? != server {
        return None;
    }
    user.parse().ok().map(Uid::from_raw)
}

/// Parses an address such as `0100007F:192B`. The IP address consists of 32-bit words in the processor's byte order.
fn parse_address(text: &str) -> Option<SocketAddr> {
    let (words, port) = text.split_once(':')?;
    let mut bytes = Vec::new();
    for start in (0..words.len()).step_by(8) {
        bytes.extend(u32::from_str_radix(words.get(start..start + 8)?, 16).ok()?.to_ne_bytes());
    }
    let address = match <[u8; 4]>::try_from(bytes) {
        Ok(bytes) => IpAddr::from(bytes),
        Err(bytes) => IpAddr::from(<[u8; 16]>::try_from(bytes).ok()?),
    };
    Some(SocketAddr::new(address.to_canonical(), u16::from_str_radix(port, 16).ok()?))
}

/// Asks lsof for the user of a connection. Without privileges, lsof finds only the sockets of its own user.
fn owner_from_lsof(client: SocketAddr, server: SocketAddr) -> Option<Uid> {
    let selection = format!("-iTCP:{}", client.port());
    let output = Command::new(LSOF).args(["-bnPw", "-Fun", &selection]).output().ok()?;
    owner_in_listing(&String::from_utf8_lossy(&output.stdout), client, server)
}

/// In the output of `lsof -Fun`, the user of each process precedes the names of its sockets.
fn owner_in_listing(listing: &str, client: SocketAddr, server: SocketAddr) -> Option<Uid> {
    let (before, _) = listing.split_once(&format!("\nn{client}->{server}\n"))?;
    let user = before.lines().rev().find_map(|line| line.strip_prefix('u'))?;
    user.parse().ok().map(Uid::from_raw)
}

#[cfg(test)]
mod tests {
    use super::*;

    const CLIENT: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 40000);
    const SERVER: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 6443);

    #[track_caller]
    fn check(addresses: &str, inode: u32, expected: Option<u32>) {
        let row = format!("  1: {addresses} 01 00000000:00000000 00:00000000 00000000  1001  0 {inode} 1");
        assert_eq!(owner_in_row(&row, CLIENT, SERVER), expected.map(Uid::from_raw));
    }

    #[test]
    fn only_the_open_socket_of_the_client_names_the_owner() {
        check("0100007F:9C40 0100007F:192B", 7, Some(1001));
        check("0000000000000000FFFF00000100007F:9C40 0000000000000000FFFF00000100007F:192B", 7, Some(1001));
        check("0100007F:9C40 0100007F:192B", 0, None);
        check("0100007F:192B 0100007F:9C40", 7, None);
        check("0200007F:9C40 0100007F:192B", 7, None);
        check("0100007F:9C40 0100007F:192C", 7, None);
    }

    #[test]
    fn the_end_of_the_server_does_not_count_in_a_listing() {
        let server = "p10\nu501\nf9\nn127.0.0.1:6443->127.0.0.1:40000\n";
        let both = format!("{server}p11\nu502\nf3\nn127.0.0.1:40000->127.0.0.1:6443\n");
        assert_eq!(owner_in_listing(server, CLIENT, SERVER), None);
        assert_eq!(owner_in_listing(&both, CLIENT, SERVER), Some(Uid::from_raw(502)));
    }

    #[test]
    fn this_process_is_admitted_and_an_unknown_client_is_not() {
        assert!(admits_this_process().unwrap());
        assert!(!is_admitted(SERVER, SERVER));
    }
}
