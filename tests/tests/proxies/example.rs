//! The example proxy configurations, and the code that starts the proxies.

use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use woad_tests::{HOST, eventually};

const START: Duration = Duration::from_secs(20);
/// The path of the nginx stream module on Debian.
const STREAM_MODULE: &str = "/usr/lib/nginx/modules/ngx_stream_module.so";

/// An example proxy configuration in `deploy/`.
pub(crate) struct Example {
    file: &'static str,
    program: &'static str,
    /// Whether the proxy passes TLS through to the nodes.
    pub(crate) passthrough: bool,
}

pub(crate) const NGINX: Example = Example { file: "nginx.conf", program: "/usr/sbin/nginx", passthrough: false };
pub(crate) const NGINX_PASSTHROUGH: Example =
    Example { file: "nginx-passthrough.conf", program: "/usr/sbin/nginx", passthrough: true };
pub(crate) const HAPROXY: Example = Example { file: "haproxy.cfg", program: "/usr/sbin/haproxy", passthrough: false };
pub(crate) const HAPROXY_PASSTHROUGH: Example =
    Example { file: "haproxy-passthrough.cfg", program: "/usr/sbin/haproxy", passthrough: true };

/// The values that the test substitutes for names, ports and paths.
pub(crate) struct Places<'a> {
    /// Holds `server.pem` and `server.key` for the proxy, `authority.pem` and `clients.pem`.
    pub(crate) folder: &'a Path,
    /// Each node's HTTPS address, and the address at which it requests client certificates.
    pub(crate) nodes: &'a [(SocketAddr, SocketAddr)],
    /// The same two addresses for the proxy to listen on.
    pub(crate) proxy: (SocketAddr, SocketAddr),
}

impl Example {
    /// Returns a required file that is not installed on this machine, if any.
    pub(crate) fn missing(&self) -> Option<&'static str> {
        let needed =
            if self.is_nginx() && self.passthrough { &[self.program, STREAM_MODULE][..] } else { &[self.program] };
        needed.iter().copied().find(|path| !Path::new(path).exists())
    }

    fn is_nginx(&self) -> bool {
        self.program.ends_with("nginx")
    }

    fn configuration(&self, places: &Places<'_>) -> Result<String> {
        let shipped = Path::new(env!("CARGO_MANIFEST_DIR")).join("../deploy").join(self.file);
        let mut text = fs::read_to_string(shipped)?;
        let folder = places.folder.display();
        let mut replaced = Vec::new();
        for (number, (https, certificates)) in (1..).zip(places.nodes) {
            replaced.push((format!("iam{number}.example.org:443"), https.to_string()));
            if self.passthrough {
                replaced.push((format!("iam{number}.example.org:8444"), certificates.to_string()));
            }
        }
        let listens = if self.is_nginx() { "listen " } else { "bind :" };
        let listen = listens.trim_end_matches(':');
        replaced.push((format!("{listens}443"), format!("{listen}{}", places.proxy.0)));
        replaced.push((format!("{listens}8444"), format!("{listen}{}", places.proxy.1)));
        if self.is_nginx() {
            replaced.push(("/run/nginx.pid".to_owned(), format!("{folder}/nginx.pid")));
            replaced.push(("/var/log/nginx".to_owned(), folder.to_string()));
        } else {
            replaced.push(("/dev/log".to_owned(), "stdout format raw".to_owned()));
        }
        if !self.passthrough {
            let tls = if self.is_nginx() { "/etc/nginx/tls" } else { "/etc/haproxy/tls" };
            replaced.push((format!("{tls}/iam.example.org"), format!("{folder}/server")));
            if !self.is_nginx() {
                replaced.push((format!("{tls}/client-authorities.pem"), format!("{folder}/clients.pem")));
            }
        }
        if !(self.is_nginx() && self.passthrough) {
            replaced.push(("/etc/ssl/certs/ca-certificates.crt".to_owned(), format!("{folder}/authority.pem")));
            replaced.push(("iam.example.org".to_owned(), HOST.to_owned()));
        }
        for (from, to) in replaced {
            ensure!(text.contains(&from), "{} has no {from}", self.file);
            text = text.replace(&from, &to);
        }
        ensure!(!text.contains("example.org"), "a name is left in {}", self.file);
        Ok(text)
    }

    /// Starts the proxy as a single process that is killed when the test ends.
    pub(crate) async fn start(&self, places: &Places<'_>) -> Result<Proxy> {
        let file = places.folder.join(self.file);
        fs::write(&file, self.configuration(places)?)?;
        let log = places.folder.join("proxy.log");
        let output = File::create(&log)?;
        let mut command = Command::new(self.program);
        if self.is_nginx() {
            command.arg("-c").arg(&file).args(["-g", "daemon off; master_process off;"]);
        } else {
            // HAProxy needs the certificate and the key in one file.
            let pem = places.folder.join("server.pem");
            let both = fs::read_to_string(&pem)? + &fs::read_to_string(places.folder.join("server.key"))?;
            fs::write(pem, both)?;
            command.arg("-db").arg("-f").arg(&file);
        }
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output).kill_on_drop(true);
        let proxy = Proxy { log, _process: command.spawn()? };
        let look = async || TcpStream::connect(places.proxy.1).await.ok().map(drop);
        eventually("the proxy listens", START, look).await.with_context(|| proxy.said())?;
        Ok(proxy)
    }
}

/// A running proxy.
pub(crate) struct Proxy {
    log: PathBuf,
    _process: Child,
}

impl Proxy {
    /// Returns the last lines of the proxy's logs, to attach to a test failure.
    pub(crate) fn said(&self) -> String {
        let read = |path: &Path| fs::read_to_string(path).unwrap_or_default();
        let errors = read(&self.log.with_file_name("error.log"));
        let all = read(&self.log) + &errors;
        let last: Vec<&str> = all.lines().rev().take(40).collect();
        format!("the proxy said: {}", last.into_iter().rev().collect::<Vec<_>>().join("\n"))
    }
}
