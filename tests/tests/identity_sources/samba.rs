//! Active Directory for tests: a Samba domain controller that serves only LDAP, on its own loopback address.

use std::fs;
use std::path::Path;
use std::process::Stdio;

use anyhow::Result;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use woad_tests::{TestCa, eventually, tools};

use crate::fixture::TIMEOUT;

const PROGRAM: &str = "/usr/sbin/samba";
const ADMIN_PASSWORD: &str = "Adm1n!strator";
/// The password of the domain's users.
pub(crate) const PASSWORD: &str = "Wond3r!land";
/// The DN of the container that holds the users.
pub(crate) const USERS_DN: &str = "CN=Users,DC=ad,DC=example,DC=org";

pub(crate) struct Samba {
    address: String,
    _child: Child,
    dir: TempDir,
}

impl Samba {
    /// Returns whether Samba can run here. Its ports are fixed and below 1024, so it needs root.
    pub(crate) fn can_run() -> bool {
        Path::new(PROGRAM).exists()
            && tools::find_missing(&["samba-tool"]).is_empty()
            && rustix::process::geteuid().is_root()
    }

    /// Returns the LDIF of a user who signs in with [`PASSWORD`].
    pub(crate) fn user_ldif(cn: &str, name: &str) -> String {
        let password: Vec<u8> = format!("\"{PASSWORD}\"").encode_utf16().flat_map(u16::to_le_bytes).collect();
        let dn = BASE64_STANDARD.encode(format!("CN={cn},{USERS_DN}"));
        let password = BASE64_STANDARD.encode(password);
        format!(
            "dn:: {dn}\nobjectClass: user\nsAMAccountName: {name}\nuserPrincipalName: {name}@ad.example.org\ngivenName: Test\n\
             sn: {name}\nmail: {name}@ad.example.org\nunicodePwd:: {password}\nuserAccountControl: 512\n\n"
        )
    }

    pub(crate) async fn start(ca: &TestCa) -> Result<Self> {
        let dir = TempDir::with_prefix("woad-ad-")?;
        let root = dir.path().to_string_lossy().into_owned();
        let [_, high, middle, low] = std::process::id().to_be_bytes();
        let address = format!("127.{}.{middle}.{low}", high + 100);
        tools::run_line(&format!(
            "samba-tool domain provision -s /dev/null --realm=AD.EXAMPLE.ORG --domain=ADX --adminpass={ADMIN_PASSWORD} \
             --server-role=dc --dns-backend=NONE --host-ip={address} --host-name=dc1 --targetdir={root}/ad"
        ))?;
        // Like the certificate that Samba generates itself, this one does not contain the IP address.
        ca.issue(&["dc1"], dir.path())?;
        let options = [
            "server services=ldap".to_owned(),
            format!("interfaces={address}/8"),
            "bind interfaces only=yes".to_owned(),
            format!("pid directory={root}"),
            format!("ncalrpc dir={root}/rpc"),
            format!("log file={root}/log"),
            format!("tls certfile={root}/server.pem"),
            format!("tls keyfile={root}/server.key"),
            "tls cafile=".to_owned(),
        ];
        let mut command = Command::new(PROGRAM);
        command.args(["-F", "--no-process-group", "-M", "single", "-s", &format!("{root}/ad/etc/smb.conf")]);
        let child = command
            .args(options.map(|option| format!("--option={option}")))
            .stdin(Stdio::null())
            .kill_on_drop(true)
            .spawn()?;
        eventually("Samba listens", TIMEOUT, async || TcpStream::connect((address.as_str(), 636)).await.ok()).await?;
        Ok(Self { address, _child: child, dir })
    }

    /// Applies an LDIF that adds or modifies entries.
    pub(crate) fn modify(&self, ldif: &str) -> Result<()> {
        let file = self.dir.path().join("change.ldif");
        fs::write(&file, ldif)?;
        let bind = format!("-H ldaps://{} -D Administrator@ad.example.org -w {ADMIN_PASSWORD}", self.address);
        tools::run_line(&format!("ldapmodify -a -x -o tls_reqcert=allow {bind} -f {}", file.display())).map(drop)
    }

    /// Returns the settings of an identity source that searches the whole domain and trusts only this server's
    /// certificate.
    pub(crate) fn settings(&self) -> Result<Value> {
        Ok(json!({
            "servers": format!("ldaps://{}", self.address), "bind_dn": "Administrator@ad.example.org", "bind_password": ADMIN_PASSWORD,
            "base": "DC=ad,DC=example,DC=org", "certificate": fs::read_to_string(self.dir.path().join("server.pem"))?,
        }))
    }
}
