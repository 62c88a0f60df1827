//! Runs a real etcd (Debian's `etcd-server`) on loopback with its default settings.

use std::process::{Child, Stdio};
use std::time::Duration;

use labkit_test_host::{isolated, reserve_port};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// Timeout for starting the member.
const BEGIN_MAX: Duration = Duration::from_secs(30);

/// A real etcd with one member. Dropping this ends it.
#[derive(Debug)]
pub struct RealEtcd {
    process: Child,
    /// The URL for clients.
    pub url: String,
    _folder: TempDir,
}

impl Drop for RealEtcd {
    fn drop(&mut self) {
        // The process may have ended by itself.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl RealEtcd {
    /// Starts the member and waits until it is healthy.
    pub async fn start() -> RealEtcd {
        let (folder, port) = (TempDir::new().unwrap(), reserve_port());
        let [url, peer] = [port, reserve_port()].map(|port| format!("http://127.0.0.1:{port}"));
        let mut command = isolated("etcd");
        command.arg("--data-dir").arg(folder.path().join("data"));
        command.args(["--listen-client-urls", &url, "--advertise-client-urls", &url]);
        command.args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer]);
        command.args(["--initial-cluster", &format!("default={peer}"), "--logger=zap"]);
        let process = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("etcd starts");
        let etcd = RealEtcd { process, url, _folder: folder };
        let begun = async {
            while !is_healthy(port).await {
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        };
        tokio::time::timeout(BEGIN_MAX, begun).await.expect("a real etcd begins");
        etcd
    }
}

async fn is_healthy(port: u16) -> bool {
    let asked = async {
        let mut socket = TcpStream::connect(("127.0.0.1", port)).await?;
        socket.write_all(b"GET /health HTTP/1.0\r\n\r\n").await?;
        let mut answer = String::new();
        socket.read_to_string(&mut answer).await?;
        std::io::Result::Ok(answer.contains("\"health\":\"true\""))
    };
    asked.await.unwrap_or(false)
}
