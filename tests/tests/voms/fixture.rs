//! Test fixture: three nodes that serve a VO.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::Result;
use serde_json::json;
use tempfile::TempDir;
use tokio::net::TcpStream;
use woad_tests::{Cluster, NodeSpec, Realm, TestUser, TestVo, eventually, free_address};

/// Nodes check for new VOs twice a second.
const LISTEN_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    /// The port on which each node serves the VO.
    pub(crate) ports: Vec<u16>,
    /// The address at which each node requests client certificates from browsers.
    pub(crate) certificate_addresses: Vec<SocketAddr>,
    pub(crate) realm: Realm,
    /// A member of the VO who has a certificate.
    pub(crate) alice: TestUser,
    pub(crate) vo: TestVo,
    _dir: TempDir,
}

impl Fixture {
    pub(crate) async fn new() -> Result<Self> {
        let dir = TempDir::with_prefix("woad-voms-")?;
        let vo = TestVo::new()?;
        let ports: Vec<u16> = (0..3).map(|_| Ok(free_address()?.port())).collect::<Result<_>>()?;
        let certificate_addresses: Vec<SocketAddr> = (0..3).map(|_| free_address()).collect::<Result<_, _>>()?;
        let build_spec = |(port, listen): (&u16, &SocketAddr)| {
            let extra_sections = format!("[outgoing]\nallow = ['127.0.0.1']\n[certificates]\nlisten = ['{listen}']\n");
            let sections = vo.config_sections(*port).replacen("[certificates]\n", &extra_sections, 1);
            Ok(NodeSpec { config_sections: sections, ..NodeSpec::loopback()? })
        };
        let sites = ports.iter().zip(&certificate_addresses).map(build_spec).collect::<Result<_>>()?;
        let cluster = Cluster::start_from_specs(sites, 3, dir.path()).await?;
        let realm = cluster.create_realm(0, json!({})).await?;
        let alice = vo.create_with_member(&cluster.nodes[0].admin, &realm).await?;
        for port in &ports {
            let probe = async || TcpStream::connect(("127.0.0.1", *port)).await.ok().map(drop);
            eventually("a VOMS listener", LISTEN_TIMEOUT, probe).await?;
        }
        Ok(Self { cluster, ports, certificate_addresses, realm, alice, vo, _dir: dir })
    }
}
