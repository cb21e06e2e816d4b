//! Simulated hosts, each with its own disk, host name, IP address and running systemd, on which packages are installed
//! as on a real machine.
//!
//! The test re-executes itself in new namespaces, so that everything is cleaned up when it exits.

use std::ffi::OsString;
use std::fs;
use std::net::{Ipv4Addr, SocketAddr};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use anyhow::{Context as _, Result, ensure};
use tempfile::TempDir;

use crate::tools::{find_missing, run_line};
use crate::{AdminClient, HttpsEndpoint, TestCa, eventually, skip_test};

const BOOT_SCRIPT: &str = include_str!("boot.sh");
/// The environment variable that passes the working directory to the re-executed test.
const DIR_VARIABLE: &str = "WOAD_HOSTS_FOLDER";
/// The programs needed to create hosts.
const REQUIRED_TOOLS: [&str; 8] = ["setpriv", "unshare", "nsenter", "ip", "mount", "chroot", "systemctl", "apt-get"];
/// The public host name of the service.
pub const SERVICE_HOST_NAME: &str = "iam.example.org";

/// The network of hosts. The test runs in it too.
pub struct HostNetwork {
    dir: PathBuf,
    ca: TestCa,
    running_hosts: Vec<SystemdHost>,
}

/// A simulated host that runs systemd.
pub struct SystemdHost {
    /// The host name without the domain.
    pub name: String,
    /// The host's IP address.
    pub address: Ipv4Addr,
    /// The process ID of the host's init, as seen from outside the host.
    init_pid: u32,
    child: Child,
}

fn find_missing_requirement() -> Option<String> {
    if !rustix::process::geteuid().is_root() {
        return Some("root is needed to make hosts".to_owned());
    }
    let missing = find_missing(&REQUIRED_TOOLS);
    (!missing.is_empty()).then(|| format!("cannot create hosts without {}", missing.join(", ")))
}

impl HostNetwork {
    /// Returns the network when called inside the namespaces. Otherwise, re-executes the named test inside new
    /// namespaces and returns `None` once it has finished.
    ///
    /// # Errors
    /// When the re-executed test fails.
    pub fn enter(test: &str) -> Result<Option<Self>> {
        if let Some(dir) = std::env::var_os(DIR_VARIABLE) {
            return Self::create_in_namespace(PathBuf::from(dir)).map(Some);
        }
        if let Some(reason) = find_missing_requirement() {
            return skip_test(&reason).map(|()| None);
        }
        let dir = TempDir::with_prefix("woad-hosts-")?;
        let args: Vec<OsString> = ["--exact", test, "--nocapture", "--include-ignored"].map(Into::into).into();
        let status = Command::new("setpriv")
            .args(["--pdeathsig", "KILL", "unshare"])
            .args(["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"])
            .arg(std::env::current_exe()?)
            .args(args)
            .env(DIR_VARIABLE, dir.path())
            .status()?;
        ensure!(status.success(), "the test failed inside its hosts: {status}");
        Ok(None)
    }

    fn create_in_namespace(dir: PathBuf) -> Result<Self> {
        let links = run_line("ip -o link")?;
        ensure!(links.lines().all(|link| link.contains(": lo:")), "this network namespace is not new: {links}");
        run_line("mount --make-rprivate /")?;
        fs::create_dir_all("/run/netns")?;
        run_line("mount -t tmpfs tmpfs /run/netns")?;
        run_line("ip link set lo up")?;
        run_line("ip link add bridge type bridge")?;
        run_line("ip addr add 10.77.1.254/24 dev bridge")?;
        run_line("ip link set bridge up")?;
        fs::create_dir(dir.join("share"))?;
        let cgroups = dir.join("groups");
        fs::create_dir(&cgroups)?;
        run_line(&format!("mount -t cgroup2 cgroup2 {}", cgroups.display()))?;
        let names = (1..=9).map(|number| format!("10.77.1.{number} iam{number}.example.org iam{number}\n"));
        let names: String = names.collect();
        fs::write(dir.join("share/hosts"), format!("127.0.0.1 localhost\n{names}"))?;
        fs::write(dir.join("boot.sh"), BOOT_SCRIPT)?;
        Ok(Self { dir, ca: TestCa::new()?, running_hosts: Vec::new() })
    }

    /// Returns the directory that every host mounts at `/srv`.
    #[must_use]
    pub fn share_dir(&self) -> PathBuf {
        self.dir.join("share")
    }

    /// Returns the certificate (PEM) of the CA that issues all server certificates.
    #[must_use]
    pub fn ca_pem(&self) -> &str {
        self.ca.pem()
    }

    /// Returns the control group of a host. Two systemd instances in one group would stop each other's services.
    fn cgroup_path(&self, name: &str) -> PathBuf {
        self.dir.join(format!("groups/woad-test-{}-{name}", self.dir.file_name().unwrap_or_default().display()))
    }

    /// Boots the next host (iam1, iam2 and so on), with a certificate in `/root`.
    ///
    /// # Errors
    /// When the host does not come up.
    pub async fn boot_host(&mut self) -> Result<&SystemdHost> {
        let number = self.running_hosts.len() + 1;
        let name = format!("iam{number}");
        let address = Ipv4Addr::new(10, 77, 1, u8::try_from(number)?);
        run_line(&format!("ip netns add {name}"))?;
        run_line(&format!("ip link add port{number} type veth peer name eth0 netns {name}"))?;
        run_line(&format!("ip link set port{number} master bridge up"))?;
        // If udev is installed, it keeps an explicitly set MAC address, but replaces any other with one derived from
        // the host's machine ID.
        run_line(&format!("ip -n {name} link set eth0 address 02:00:00:00:00:{number:02x}"))?;
        run_line(&format!("ip -n {name} addr add {address}/24 dev eth0"))?;
        run_line(&format!("ip -n {name} link set eth0 up"))?;
        run_line(&format!("ip -n {name} link set lo up"))?;

        let cgroup = self.cgroup_path(&name);
        fs::create_dir(&cgroup)?;
        let enter = format!("echo $$ >{}/cgroup.procs && exec \"$@\"", cgroup.display());
        let log = fs::File::create(self.dir.join(format!("{name}.log")))?;
        let child = Command::new("bash")
            .args(["-c", &enter, "bash", "nsenter", &format!("--net=/run/netns/{name}"), "unshare"])
            .args(["--mount", "--pid", "--uts", "--ipc", "--cgroup", "--fork", "--kill-child", "bash"])
            .arg(self.dir.join("boot.sh"))
            .arg(&name)
            .arg(self.dir.join(&name))
            .arg(self.share_dir())
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .process_group(0)
            .spawn()?;
        let parent = child.id();
        let init_pid = eventually("the host has an init", std::time::Duration::from_secs(20), async || {
            let children = fs::read_to_string(format!("/proc/{parent}/task/{parent}/children")).ok()?;
            let init_pid: u32 = children.split_whitespace().next()?.parse().ok()?;
            fs::read_to_string(format!("/proc/{init_pid}/comm")).ok()?.starts_with("systemd").then_some(init_pid)
        });
        let init_pid = init_pid.await.with_context(|| self.read_log(&name))?.0;
        let host = SystemdHost { name, address, init_pid, child };
        let boot_wait = eventually("the host is up", std::time::Duration::from_secs(60), async || {
            let state = host.output("systemctl is-system-running").ok()?;
            ["running", "degraded"].contains(&String::from_utf8_lossy(&state.stdout).trim()).then_some(())
        });
        boot_wait.await.with_context(|| self.read_log(&host.name))?;
        let certificate = self.share_dir().join(&host.name);
        fs::create_dir(&certificate)?;
        let names = [SERVICE_HOST_NAME, crate::HOST, &format!("{}.example.org", host.name)];
        self.ca.issue(&names, &certificate)?;
        host.run(&format!("mv /srv/{}/server.* /root/ && rmdir /srv/{}", host.name, host.name))?;
        self.running_hosts.push(host);
        self.running_hosts.last().context("the host that was just added is missing")
    }

    fn read_log(&self, name: &str) -> String {
        fs::read_to_string(self.dir.join(format!("{name}.log"))).unwrap_or_default()
    }

    /// Returns a host by its number, starting at 1.
    ///
    /// # Errors
    /// When the host was not started.
    pub fn host(&self, number: usize) -> Result<&SystemdHost> {
        self.running_hosts.get(number - 1).context("no such host")
    }

    /// Returns a client for the public service that connects only to this host.
    ///
    /// # Errors
    /// When the certificate is unusable.
    pub fn endpoint(&self, number: usize) -> Result<HttpsEndpoint> {
        let address = SocketAddr::from((self.host(number)?.address, 443));
        HttpsEndpoint::behind_proxy(address, self.ca_pem(), &format!("https://{SERVICE_HOST_NAME}"))
    }
}

impl Drop for HostNetwork {
    fn drop(&mut self) {
        for host in &mut self.running_hosts {
            // The kernel then kills all other processes of the host.
            let _ = host.child.kill();
            let _ = host.child.wait();
        }
    }
}

impl SystemdHost {
    /// Builds a command that runs a shell script inside the host.
    fn command(&self, script: &str) -> Command {
        let mut command = Command::new("nsenter");
        command.args(["--target", &self.init_pid.to_string(), "--all", "--root", "--wd", "/usr/bin/env", "-i"]);
        command.args(["PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "DEBIAN_FRONTEND=noninteractive"]);
        command.args(["bash", "-euo", "pipefail", "-c", script]).stdin(Stdio::null());
        command
    }

    /// Runs a script as root on the host and returns its output, regardless of the exit status.
    ///
    /// # Errors
    /// When the process cannot be started.
    pub fn output(&self, script: &str) -> Result<Output> {
        Ok(self.command(script).output()?)
    }

    /// Runs a script as root on the host and returns its standard output.
    ///
    /// # Errors
    /// When the script fails.
    pub fn run(&self, script: &str) -> Result<String> {
        let output = self.output(script)?;
        let [stdout, stderr] = [&output.stdout, &output.stderr].map(|text| String::from_utf8_lossy(text).into_owned());
        ensure!(output.status.success(), "{}: {script}\n{}\n{stdout}{stderr}", self.name, output.status);
        Ok(stdout)
    }

    /// Starts a script on the host without waiting for it.
    ///
    /// # Errors
    /// When the process cannot be started.
    pub fn spawn(&self, script: &str) -> Result<Child> {
        Ok(self.command(script).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?)
    }

    /// Returns the process ID of the host's init, as seen by the test.
    #[must_use]
    pub const fn init_pid(&self) -> u32 {
        self.init_pid
    }

    /// Returns the path under which the test can access a file of this host.
    #[must_use]
    pub fn path(&self, path: &str) -> PathBuf {
        Path::new("/proc").join(self.init_pid.to_string()).join("root").join(path.trim_start_matches('/'))
    }

    /// Returns a client for the operations socket of the host's node.
    #[must_use]
    pub fn admin(&self) -> AdminClient {
        AdminClient::new(self.path("/var/lib/woad/woad.sock"))
    }
}
