//! The infrastructure that the nodes run on: a bridge, a network namespace and a disk for each node, and the means to
//! inject faults into them.
//!
//! The lab's own side of the bridge is never cut off, because the clients run where the load generator does.

pub(crate) mod bandwidth;
pub(crate) mod boot_id;
pub(crate) mod disk;
pub(crate) mod firewall;
pub(crate) mod tracer;

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU16, Ordering};

use anyhow::{Result, ensure};
use woad_tests::Site;

use disk::Disk;
use woad_tests::tools::line;

/// The lab's own IP address. Node addresses are below .15, so that one firewall rule matches all of them.
pub(crate) const LAB: Ipv4Addr = Ipv4Addr::new(10, 77, 0, 254);
/// Number of nodes in the largest cluster.
pub(crate) const PLACES: usize = 5;

/// The network inside the sandbox.
pub(crate) struct Field {
    folder: PathBuf,
    /// The number of clusters created so far. Each has its own ports, so that one that is still shutting down does not
    /// block the next.
    clusters: AtomicU16,
}

/// Returns the IP address of a node.
pub(crate) fn address(place: usize) -> Ipv4Addr {
    Ipv4Addr::new(10, 77, 0, u8::try_from(place + 1).unwrap_or(u8::MAX))
}

/// Returns the path of a node's network namespace.
fn namespace(place: usize) -> String {
    format!("/run/netns/node{}", place + 1)
}

impl Field {
    /// Creates the bridge and the namespaces. The caller must be inside the sandbox.
    ///
    /// # Errors
    /// When this network namespace is not a new one, or a kernel operation fails.
    pub(crate) fn make(folder: &Path) -> Result<Self> {
        let links = line("ip -o link")?;
        ensure!(links.lines().all(|link| link.contains(": lo:")), "this network namespace is not a new one: {links}");
        line("mount --make-rprivate /")?;
        std::fs::create_dir_all("/run/netns")?;
        line("mount -t tmpfs tmpfs /run/netns")?;
        line("ip link set lo up")?;
        line("ip link add bridge type bridge")?;
        line(&format!("ip addr add {LAB}/24 dev bridge"))?;
        line("ip link set bridge up")?;
        for place in 0..PLACES {
            let name = format!("node{}", place + 1);
            line(&format!("ip netns add {name}"))?;
            line(&format!("ip link add port{place} type veth peer name eth0 netns {name}"))?;
            line(&format!("ip link set port{place} master bridge up"))?;
            line(&format!("ip -n {name} addr add {}/24 dev eth0", address(place)))?;
            line(&format!("ip -n {name} link set eth0 up"))?;
            line(&format!("ip -n {name} link set lo up"))?;
        }
        Ok(Self { folder: folder.to_owned(), clusters: AtomicU16::new(0) })
    }

    /// Returns the lab's directory.
    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    /// Creates the sites of a new cluster, each with a new disk.
    ///
    /// # Errors
    /// When a disk cannot be created.
    pub(crate) fn sites(&self, nodes: usize, environment: &[(String, String)]) -> Result<(Vec<Site>, Vec<Disk>)> {
        let cluster = self.clusters.fetch_add(1, Ordering::Relaxed);
        let (mut sites, mut disks) = (Vec::new(), Vec::new());
        for place in 0..nodes {
            let disk = Disk::make(&self.folder, &format!("{cluster}-{}", place + 1))?;
            let at = |port: u16| SocketAddr::from((address(place), port + cluster));
            let mut site = Site::at(at(8_443), at(7_443));
            site.data = Some(disk.mount().join("woad"));
            site.wrapper = vec!["nsenter".into(), format!("--net={}", namespace(place)).into()];
            site.environment = environment.to_vec();
            sites.push(site);
            disks.push(disk);
        }
        Ok((sites, disks))
    }
}
