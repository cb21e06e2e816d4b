//! The VO `test.vo`, with the certificates in `tests/voms`. Its only member is Alice, who has two groups and two roles.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use bytes::Bytes;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::admin::Admin;
use crate::person::Person;
use crate::realm::Realm;

/// The host name that appears in every attribute certificate.
const HOST: &str = "voms.test.example";
const VO: &str = "test.vo";

/// The files and settings that nodes need to serve the test VO.
pub struct TestVo {
    folder: TempDir,
}

impl TestVo {
    /// Returns the directory with the certificates, the keys and the acceptance script.
    #[must_use]
    pub fn vectors() -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("voms")
    }

    /// Copies the server key to a file that only its owner can read, and the CA certificates to a directory that a test
    /// may modify.
    ///
    /// # Errors
    /// When the files can't be written.
    pub fn new() -> Result<Self> {
        let folder = TempDir::with_prefix("woad-vo-")?;
        fs::create_dir(folder.path().join("certificates"))?;
        for file in fs::read_dir(Self::vectors().join("pki/certificates"))? {
            let file = file?;
            fs::copy(file.path(), folder.path().join("certificates").join(file.file_name()))?;
        }
        let key = folder.path().join("host.key.pem");
        fs::write(&key, Self::read("host.key.pem")?)?;
        fs::set_permissions(key, fs::Permissions::from_mode(0o600))?;
        Ok(Self { folder })
    }

    fn read(name: &str) -> Result<String> {
        fs::read_to_string(Self::vectors().join("pki").join(name)).with_context(|| name.to_owned())
    }

    /// Returns the directory of CA certificates that the nodes read.
    #[must_use]
    pub fn authorities(&self) -> PathBuf {
        self.folder.path().join("certificates")
    }

    /// Returns the configuration sections for a node that serves the VO on this loopback port.
    #[must_use]
    pub fn sections(&self, port: u16) -> String {
        let pki = Self::vectors().join("pki");
        format!(
            "[certificates]\nauthorities = '{}'\n[voms]\naddress = '127.0.0.1'\nports = {{ '{VO}' = {port} }}\n\
             certificate = '{}'\nkey = '{}'\n",
            self.authorities().display(),
            pki.join("host.cert.pem").display(),
            self.folder.path().join("host.key.pem").display(),
        )
    }

    /// Creates the VO, its groups and the user Alice, and returns Alice.
    ///
    /// # Errors
    /// When a request is rejected.
    pub async fn create(&self, admin: &Admin, realm: &Realm) -> Result<Person> {
        let path = |rest: String| format!("/v1/realms/{}/{rest}", realm.id);
        let alice = Person::create(admin, realm, "alice").await?;
        let certificate = json!({ "pem": Self::read("user.cert.pem")? });
        admin.post(&path(format!("users/{}/certificates", alice.id)), &certificate).await?.expect(200)?;
        let (group, role) = (json!([]), json!([{ "name": "voms.role" }]));
        for (name, labels) in [
            ("", &group),
            ("/analysis", &group),
            ("/production", &group),
            ("/VO-Admin", &role),
            ("/production/production", &role),
        ] {
            let group = json!({ "full_name": format!("{VO}{name}"), "labels": labels });
            let made = admin.post(&path("groups".to_owned()), &group).await?.expect(201)?.json()?;
            let id = made.get("id").and_then(Value::as_str).context("no id")?;
            let member = path(format!("groups/{id}/members/{}", alice.id));
            admin.send("PUT", &member, "", Bytes::new()).await?.expect(200)?;
        }
        self.serve(admin, realm).await?;
        Ok(alice)
    }

    /// Creates only the VO, in a realm that already has its group.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn serve(&self, admin: &Admin, realm: &Realm) -> Result<()> {
        let vo = json!({
            "name": VO, "host": HOST, "port": 15000,
            "certificate": Self::read("host.cert.pem")?, "key": Self::read("host.key.pem")?,
        });
        admin.post(&format!("/v1/realms/{}/vos", realm.id), &vo).await?.expect(201).map(drop)
    }
}
