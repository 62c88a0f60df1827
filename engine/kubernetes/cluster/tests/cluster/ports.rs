//! The ports for real clients.

use std::io::ErrorKind;
use std::net::SocketAddr;

use labkit_cluster::{Cluster, ClusterSpec, ServeOptions};
use labkit_sim::{Pace, run};
use tokio::net::{TcpSocket, TcpStream};

#[test]
fn a_stopped_api_server_keeps_its_port_and_refuses_connections() {
    run(Pace::Wall, 1, |world| async move {
        let cluster = Cluster::boot(&world, &ClusterSpec::whole(1, 1)).await.unwrap();
        let url = cluster.serve(&ServeOptions::default()).await.unwrap().api_server_url.unwrap();
        let address: SocketAddr = url.strip_prefix("https://").unwrap().parse().unwrap();

        cluster.stop("apiServer/0").await.unwrap();
        assert_eq!(TcpStream::connect(address).await.unwrap_err().kind(), ErrorKind::ConnectionRefused);
        let stranger = TcpSocket::new_v4().unwrap();
        assert_eq!(stranger.bind(address).unwrap_err().kind(), ErrorKind::AddrInUse);

        cluster.start("apiServer/0").await.unwrap();
        TcpStream::connect(address).await.unwrap();
    });
}
