//! The infrastructure that the nodes run on: a bridge, a network namespace and a disk for each node, and the means to
//! inject faults into them.
//!
//! The harness's side of the bridge is never cut off, because the clients run where the load generator does.

pub(crate) mod bandwidth;
pub(crate) mod boot_id;
pub(crate) mod disk;
pub(crate) mod distant_link;
pub(crate) mod firewall;
pub(crate) mod tracer;

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU16, Ordering};

use anyhow::{Result, ensure};
use woad_tests::NodeSpec;

use disk::LoopDisk;
use woad_tests::tools::run_line;

/// The harness's IP address. Node addresses are below .15, so that one firewall rule matches all of them.
pub(crate) const HARNESS_IP: Ipv4Addr = Ipv4Addr::new(10, 77, 0, 254);
/// Number of nodes in the largest cluster.
pub(crate) const MAX_NODES: usize = 5;

/// The network inside the sandbox.
pub(crate) struct Testbed {
    dir: PathBuf,
    /// The number of clusters created so far. Each has its own ports, so that one that is still shutting down does not
    /// block the next.
    cluster_count: AtomicU16,
}

/// Returns the IP address of a node.
pub(crate) fn node_ip(node_index: usize) -> Ipv4Addr {
    Ipv4Addr::new(10, 77, 0, u8::try_from(node_index + 1).unwrap_or(u8::MAX))
}

/// Returns the path of a node's network namespace.
fn netns_path(node_index: usize) -> String {
    format!("/run/netns/node{}", node_index + 1)
}

impl Testbed {
    /// Creates the bridge and the namespaces. The caller must be inside the sandbox.
    ///
    /// # Errors
    /// When this network namespace is not a new one, or a kernel operation fails.
    pub(crate) fn create(dir: &Path) -> Result<Self> {
        let links = run_line("ip -o link")?;
        ensure!(links.lines().all(|link| link.contains(": lo:")), "this network namespace is not a new one: {links}");
        run_line("mount --make-rprivate /")?;
        std::fs::create_dir_all("/run/netns")?;
        run_line("mount -t tmpfs tmpfs /run/netns")?;
        run_line("ip link set lo up")?;
        run_line("ip link add bridge type bridge")?;
        run_line(&format!("ip addr add {HARNESS_IP}/24 dev bridge"))?;
        run_line("ip link set bridge up")?;
        for node_index in 0..MAX_NODES {
            let name = format!("node{}", node_index + 1);
            run_line(&format!("ip netns add {name}"))?;
            run_line(&format!("ip link add port{node_index} type veth peer name eth0 netns {name}"))?;
            run_line(&format!("ip link set port{node_index} master bridge up"))?;
            run_line(&format!("ip -n {name} addr add {}/24 dev eth0", node_ip(node_index)))?;
            run_line(&format!("ip -n {name} link set eth0 up"))?;
            run_line(&format!("ip -n {name} link set lo up"))?;
        }
        Ok(Self { dir: dir.to_owned(), cluster_count: AtomicU16::new(0) })
    }

    /// Returns the harness's directory.
    pub(crate) fn dir(&self) -> &Path {
        &self.dir
    }

    /// Creates the sites of a new cluster, each with a new disk.
    ///
    /// # Errors
    /// When a disk cannot be created.
    pub(crate) fn create_node_specs(
        &self,
        nodes: usize,
        environment: &[(String, String)],
    ) -> Result<(Vec<NodeSpec>, Vec<LoopDisk>)> {
        let cluster = self.cluster_count.fetch_add(1, Ordering::Relaxed);
        let mut sites = Vec::new();
        let mut disks = Vec::new();
        for node_index in 0..nodes {
            let disk = LoopDisk::create(&self.dir, &format!("{cluster}-{}", node_index + 1))?;
            let socket_address = |port: u16| SocketAddr::from((node_ip(node_index), port + cluster));
            let mut site = NodeSpec::new(socket_address(8_443), socket_address(7_443));
            site.data_dir = Some(disk.mount_point().join("woad"));
            site.wrapper = vec!["nsenter".into(), format!("--net={}", netns_path(node_index)).into()];
            site.environment = environment.to_vec();
            sites.push(site);
            disks.push(disk);
        }
        Ok((sites, disks))
    }
}
