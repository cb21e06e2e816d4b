//! Test fixture: three nodes that serve a VO.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::Result;
use serde_json::json;
use tempfile::TempDir;
use tokio::net::TcpStream;
use woad_tests::{Cluster, Person, Realm, Site, TestVo, eventually, free_address};

/// Nodes check for new VOs twice a second.
const OPENS: Duration = Duration::from_secs(10);

pub(crate) struct World {
    pub(crate) cluster: Cluster,
    /// The port on which each node serves the VO.
    pub(crate) ports: Vec<u16>,
    /// The address at which each node requests client certificates from browsers.
    pub(crate) certificates: Vec<SocketAddr>,
    pub(crate) realm: Realm,
    /// A member of the VO who has a certificate.
    pub(crate) alice: Person,
    pub(crate) vo: TestVo,
    _folder: TempDir,
}

impl World {
    pub(crate) async fn new() -> Result<Self> {
        let (folder, vo) = (TempDir::with_prefix("woad-voms-")?, TestVo::new()?);
        let ports: Vec<u16> = (0..3).map(|_| Ok(free_address()?.port())).collect::<Result<_>>()?;
        let certificates: Vec<SocketAddr> = (0..3).map(|_| free_address()).collect::<Result<_, _>>()?;
        let site = |(port, listen): (&u16, &SocketAddr)| {
            let listens = format!("[outgoing]\nallow = ['127.0.0.1']\n[certificates]\nlisten = ['{listen}']\n");
            let sections = vo.sections(*port).replacen("[certificates]\n", &listens, 1);
            Ok(Site { sections, ..Site::loopback()? })
        };
        let sites = ports.iter().zip(&certificates).map(site).collect::<Result<_>>()?;
        let cluster = Cluster::at(sites, 3, folder.path()).await?;
        let realm = cluster.realm(0, json!({})).await?;
        let alice = vo.create(&cluster.nodes[0].admin, &realm).await?;
        for port in &ports {
            let open = async || TcpStream::connect(("127.0.0.1", *port)).await.ok().map(drop);
            eventually("a VOMS listener", OPENS, open).await?;
        }
        Ok(Self { cluster, ports, certificates, realm, alice, vo, _folder: folder })
    }
}
