//! The ports for real clients.

use std::io::ErrorKind;
use std::net::SocketAddr;
use std::time::Duration;

use labkit_cluster::{Cluster, ClusterSpec, ServeOptions};
use labkit_sim::{Pace, run};
use tokio::io::AsyncReadExt;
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

#[test]
fn the_ports_close_a_connection_that_the_filter_refuses() {
    for replicas in [1, 2] {
        let spec = format!("{{etcd: {{members: 1}}, apiServer: {{replicas: {replicas}}}}}");
        let spec: ClusterSpec = serde_yaml::from_str(&spec).unwrap();
        run(Pace::Wall, 1, |world| async move {
            world.set_connection_filter(|_, _| false);
            let cluster = world.clock().run_accelerated(Cluster::boot(&world, &spec)).await.unwrap();
            let served = cluster.serve(&ServeOptions::default()).await.unwrap();
            for url in [&served.api_server_url.unwrap(), &served.etcd_endpoints[0].1] {
                let mut stream = TcpStream::connect(url.strip_prefix("https://").unwrap()).await.unwrap();
                let read = tokio::time::timeout(Duration::from_secs(5), stream.read_u8()).await;
                assert_eq!(read.unwrap().unwrap_err().kind(), ErrorKind::UnexpectedEof);
            }
        });
    }
}
