//! 389 Directory Server for tests, on loopback. It starts from the package's configuration template, because
//! `dscreate` writes to `/etc` and listens on all addresses.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Stdio;

use anyhow::Result;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use woad_tests::{Slapd, TestCa, eventually, free_address, tools};

use crate::fixture::TIMEOUT;

const PROGRAM: &str = "/usr/sbin/ns-slapd";
const TEMPLATE: &str = "/usr/share/dirsrv/data/template-dse.ldif";
const SUFFIX_LDIF: &str = r#"dn: cn=lab,cn=ldbm database,cn=plugins,cn=config
objectClass: extensibleObject
objectClass: nsBackendInstance
nsslapd-suffix: dc=lab

dn: cn=dc\3Dlab,cn=mapping tree,cn=config
objectClass: extensibleObject
objectClass: nsMappingTree
nsslapd-state: backend
nsslapd-backend: lab

dn: dc=lab
objectClass: domain
aci: (targetattr != "userPassword")(version 3.0; acl "read"; allow (read, search, compare) userdn = "ldap:///all";)

"#;

pub(crate) struct DirectoryServer {
    pub(crate) settings: Value,
    address: SocketAddr,
    _child: Child,
    dir: TempDir,
}

impl DirectoryServer {
    pub(crate) fn is_installed() -> bool {
        Path::new(PROGRAM).exists() && tools::find_missing(&["certutil", "pk12util", "ldapmodify"]).is_empty()
    }

    pub(crate) async fn start(entries: &str, ca: &TestCa) -> Result<Self> {
        let dir = TempDir::with_prefix("woad-389-")?;
        let root = dir.path().to_string_lossy().into_owned();
        let (address, tls_address) = (free_address()?, free_address()?);
        ca.issue(&["localhost", "127.0.0.1"], dir.path())?;
        for command in [
            format!(
                "cp -r /etc/dirsrv/schema /etc/dirsrv/config/slapd-collations.conf /etc/dirsrv/config/certmap.conf {root}"
            ),
            format!(
                "openssl pkcs12 -export -in {root}/server.pem -inkey {root}/server.key -name Server-Cert -passout pass:p -out {root}/server.p12"
            ),
            format!("certutil -N --empty-password -d {root}"),
            format!("pk12util -i {root}/server.p12 -W p -d {root}"),
            format!("mkdir {root}/db"),
        ] {
            tools::run_line(&command)?;
        }
        let user = tools::run_line("id -un")?;
        let password_hash = tools::run_line("pwdhash -s SSHA256 root-password")?;
        let listeners = format!(
            "{}\nnsslapd-listenhost: 127.0.0.1\nnsslapd-securelistenhost: 127.0.0.1\nnsslapd-secureport: {}\n\
             nsslapd-security: on",
            address.port(),
            tls_address.port()
        );
        let fill = |name: &str| match name {
            "ds_port" => listeners.clone(),
            "ds_user" => user.trim().to_owned(),
            "ds_suffix" => "dc=lab".to_owned(),
            "ds_passwd" => password_hash.trim().to_owned(),
            "rootdn" => "cn=root".to_owned(),
            "fqdn" => "localhost".to_owned(),
            "db_lib" => "bdb".to_owned(),
            "ldapi_enabled" | "ldapi_autobind" => "off".to_owned(),
            "schema_dir" => format!("{root}/schema"),
            "db_dir" | "db_home_dir" => format!("{root}/db"),
            _ => root.clone(),
        };
        let template = fs::read_to_string(TEMPLATE)?;
        let parts = template
            .split('%')
            .enumerate()
            .map(|(index, part)| if index % 2 == 1 { fill(part) } else { part.to_owned() });
        fs::write(dir.path().join("dse.ldif"), parts.collect::<String>())?;
        // The default PID file is /dev/null, which the server would make writable only by root.
        let pid_file = format!("{root}/pid");
        let child = Command::new(PROGRAM)
            .args(["-d", "0", "-D", &root, "-i", &pid_file])
            .stdin(Stdio::null())
            .kill_on_drop(true)
            .spawn()?;
        eventually("389 listens", TIMEOUT, async || TcpStream::connect(address).await.ok()).await?;
        let password = Slapd::BIND_PASSWORD;
        let settings = json!({
            "servers": format!("ldaps://{tls_address}"), "bind_dn": "cn=woad,dc=lab", "bind_password": password,
            "base": "dc=lab", "certificate": ca.pem(), "sync_every": "0", "max_age": "0",
        });
        let server = Self { settings, address, _child: child, dir };
        let account = format!("dn: cn=woad,dc=lab\nobjectClass: person\nsn: woad\nuserPassword: {password}\n\n");
        server.modify(&[SUFFIX_LDIF, &account, entries].concat())?;
        Ok(server)
    }

    /// Applies an LDIF that adds or modifies entries.
    pub(crate) fn modify(&self, ldif: &str) -> Result<()> {
        let file = self.dir.path().join("change.ldif");
        fs::write(&file, ldif)?;
        let bind = format!("-H ldap://{} -D cn=root -w root-password", self.address);
        tools::run_line(&format!("ldapmodify -a -x {bind} -f {}", file.display())).map(drop)
    }

    /// Runs `dsidm` with space-separated arguments.
    pub(crate) fn dsidm(&self, arguments: &str) -> Result<()> {
        tools::run_line(&format!(
            "/usr/sbin/dsidm -b dc=lab -D cn=root -w root-password ldap://{} {arguments}",
            self.address
        ))
        .map(drop)
    }
}
