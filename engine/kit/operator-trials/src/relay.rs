//! Connects a sandbox without a network to one port of this computer, through a Unix socket that both can see.

use std::ffi::OsString;
use std::io;
use std::net::SocketAddr;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::thread;

use labkit_sim::Pace;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream, UnixListener, UnixStream};
use tokio::sync::Semaphore;

/// Further connections wait. A client with HTTP/1.1 needs one for each watch.
const CONNECTIONS_MAX: usize = 128;

/// A shell reports the end by a signal as this exit code plus the number of the signal.
const SIGNAL_EXIT_BASE: i32 = 128;

/// Outside the sandbox: passes the connections to `socket` on to `server`, until the current component ends.
pub fn serve(socket: &Path, server: SocketAddr) -> io::Result<()> {
    let listener = UnixListener::bind(socket)?;
    labkit_sim::spawn(async move {
        let permits = Arc::new(Semaphore::new(CONNECTIONS_MAX));
        while let Ok(permit) = permits.clone().acquire_owned().await
            && let Ok((mut client, _)) = listener.accept().await
        {
            labkit_sim::spawn(async move {
                let _permit = permit;
                let mut server = TcpStream::connect(server).await?;
                server.set_nodelay(true)?;
                copy_bidirectional(&mut client, &mut server).await
            });
        }
    });
    Ok(())
}

/// Inside the sandbox: runs a command, and meanwhile passes the connections to `server` on to `socket`. Returns its exit code.
pub fn run(server: SocketAddr, socket: &Path, program: &OsString, arguments: &[OsString]) -> io::Result<i32> {
    let listener = std::net::TcpListener::bind(server)?;
    let socket = socket.to_owned();
    listener.set_nonblocking(true)?;
    let relay = async move |_| {
        let listener = TcpListener::from_std(listener)?;
        while let Ok((mut client, _)) = listener.accept().await {
            let socket = socket.clone();
            labkit_sim::spawn(async move {
                client.set_nodelay(true)?;
                copy_bidirectional(&mut client, &mut UnixStream::connect(socket).await?).await
            });
        }
        io::Result::Ok(())
    };
    thread::Builder::new().spawn(|| labkit_sim::run(Pace::Wall, 0, relay))?;
    let status = Command::new(program).args(arguments).status()?;
    Ok(status.code().unwrap_or(SIGNAL_EXIT_BASE + status.signal().unwrap_or_default()))
}
