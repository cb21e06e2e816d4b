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

const START_TIMEOUT: Duration = Duration::from_secs(20);
/// The path of the nginx stream module on Debian.
const STREAM_MODULE: &str = "/usr/lib/nginx/modules/ngx_stream_module.so";

/// An example proxy configuration in `deploy/`.
pub(crate) struct ProxyExample {
    file: &'static str,
    program: &'static str,
    /// Whether the proxy passes TLS through to the nodes.
    pub(crate) passthrough: bool,
}

pub(crate) const NGINX: ProxyExample =
    ProxyExample { file: "nginx.conf", program: "/usr/sbin/nginx", passthrough: false };
pub(crate) const NGINX_PASSTHROUGH: ProxyExample =
    ProxyExample { file: "nginx-passthrough.conf", program: "/usr/sbin/nginx", passthrough: true };
pub(crate) const HAPROXY: ProxyExample =
    ProxyExample { file: "haproxy.cfg", program: "/usr/sbin/haproxy", passthrough: false };
pub(crate) const HAPROXY_PASSTHROUGH: ProxyExample =
    ProxyExample { file: "haproxy-passthrough.cfg", program: "/usr/sbin/haproxy", passthrough: true };

/// The values that the test substitutes for names, ports and paths.
pub(crate) struct Substitutions<'a> {
    /// Holds `server.pem` and `server.key` for the proxy, `authority.pem` and `clients.pem`.
    pub(crate) dir: &'a Path,
    /// Each node's HTTPS address, and the address at which it requests client certificates.
    pub(crate) nodes: &'a [(SocketAddr, SocketAddr)],
    /// The same two addresses for the proxy to listen on.
    pub(crate) proxy_addresses: (SocketAddr, SocketAddr),
}

impl ProxyExample {
    /// Returns a required file that is not installed on this machine, if any.
    pub(crate) fn find_missing_file(&self) -> Option<&'static str> {
        let needed =
            if self.is_nginx() && self.passthrough { &[self.program, STREAM_MODULE][..] } else { &[self.program] };
        needed.iter().copied().find(|path| !Path::new(path).exists())
    }

    fn is_nginx(&self) -> bool {
        self.program.ends_with("nginx")
    }

    fn render_config(&self, substitutions: &Substitutions<'_>) -> Result<String> {
        let shipped = Path::new(env!("CARGO_MANIFEST_DIR")).join("../deploy").join(self.file);
        let mut text = fs::read_to_string(shipped)?;
        let dir = substitutions.dir.display();
        let mut replacements = Vec::new();
        for (number, (https, certificates)) in (1..).zip(substitutions.nodes) {
            replacements.push((format!("iam{number}.example.org:443"), https.to_string()));
            if self.passthrough {
                replacements.push((format!("iam{number}.example.org:8444"), certificates.to_string()));
            }
        }
        let directive = if self.is_nginx() { "listen " } else { "bind :" };
        let listen = directive.trim_end_matches(':');
        replacements.push((format!("{directive}443"), format!("{listen}{}", substitutions.proxy_addresses.0)));
        replacements.push((format!("{directive}8444"), format!("{listen}{}", substitutions.proxy_addresses.1)));
        if self.is_nginx() {
            replacements.push(("/run/nginx.pid".to_owned(), format!("{dir}/nginx.pid")));
            replacements.push(("/var/log/nginx".to_owned(), dir.to_string()));
        } else {
            replacements.push(("/dev/log".to_owned(), "stdout format raw".to_owned()));
        }
        if !self.passthrough {
            let tls = if self.is_nginx() { "/etc/nginx/tls" } else { "/etc/haproxy/tls" };
            replacements.push((format!("{tls}/iam.example.org"), format!("{dir}/server")));
            if !self.is_nginx() {
                replacements.push((format!("{tls}/client-authorities.pem"), format!("{dir}/clients.pem")));
            }
        }
        if !(self.is_nginx() && self.passthrough) {
            replacements.push(("/etc/ssl/certs/ca-certificates.crt".to_owned(), format!("{dir}/authority.pem")));
            replacements.push(("iam.example.org".to_owned(), HOST.to_owned()));
        }
        for (from, to) in replacements {
            ensure!(text.contains(&from), "{} has no {from}", self.file);
            text = text.replace(&from, &to);
        }
        ensure!(!text.contains("example.org"), "an example host name is left in {}", self.file);
        Ok(text)
    }

    /// Starts the proxy as a single process that is killed when the test ends.
    pub(crate) async fn start(&self, substitutions: &Substitutions<'_>) -> Result<Proxy> {
        let file = substitutions.dir.join(self.file);
        fs::write(&file, self.render_config(substitutions)?)?;
        let log = substitutions.dir.join("proxy.log");
        let output = File::create(&log)?;
        let mut command = Command::new(self.program);
        if self.is_nginx() {
            command.arg("-c").arg(&file).args(["-g", "daemon off; master_process off;"]);
        } else {
            // HAProxy needs the certificate and the key in one file.
            let pem = substitutions.dir.join("server.pem");
            let certificate_and_key =
                fs::read_to_string(&pem)? + &fs::read_to_string(substitutions.dir.join("server.key"))?;
            fs::write(pem, certificate_and_key)?;
            command.arg("-db").arg("-f").arg(&file);
        }
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output).kill_on_drop(true);
        let proxy = Proxy { log, _process: command.spawn()? };
        let probe = async || TcpStream::connect(substitutions.proxy_addresses.1).await.ok().map(drop);
        eventually("the proxy listens", START_TIMEOUT, probe).await.with_context(|| proxy.log_tail())?;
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
    pub(crate) fn log_tail(&self) -> String {
        let read = |path: &Path| fs::read_to_string(path).unwrap_or_default();
        let errors = read(&self.log.with_file_name("error.log"));
        let combined_log = read(&self.log) + &errors;
        let last: Vec<&str> = combined_log.lines().rev().take(40).collect();
        format!("the proxy said: {}", last.into_iter().rev().collect::<Vec<_>>().join("\n"))
    }
}
