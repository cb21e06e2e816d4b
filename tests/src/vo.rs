//! The VO `test.vo`, with the certificates in `tests/voms`. Its only member is Alice, who has two groups and two roles.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use bytes::Bytes;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::admin_client::AdminClient;
use crate::realm::Realm;
use crate::user::TestUser;

/// The host name that appears in every attribute certificate.
const HOST: &str = "voms.test.example";
const VO_NAME: &str = "test.vo";

/// The files and settings that nodes need to serve the test VO.
pub struct TestVo {
    dir: TempDir,
}

impl TestVo {
    /// Returns the directory with the certificates, the keys and the acceptance script.
    #[must_use]
    pub fn test_data_dir() -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("voms")
    }

    /// Copies the server key to a file that only its owner can read, and the CA certificates to a directory that a test
    /// may modify.
    ///
    /// # Errors
    /// When the files cannot be written.
    pub fn new() -> Result<Self> {
        let dir = TempDir::with_prefix("woad-vo-")?;
        fs::create_dir(dir.path().join("certificates"))?;
        for file in fs::read_dir(Self::test_data_dir().join("pki/certificates"))? {
            let file = file?;
            fs::copy(file.path(), dir.path().join("certificates").join(file.file_name()))?;
        }
        let key = dir.path().join("host.key.pem");
        fs::write(&key, Self::read_pki_file("host.key.pem")?)?;
        fs::set_permissions(key, fs::Permissions::from_mode(0o600))?;
        Ok(Self { dir })
    }

    fn read_pki_file(name: &str) -> Result<String> {
        fs::read_to_string(Self::test_data_dir().join("pki").join(name)).with_context(|| name.to_owned())
    }

    /// Returns the directory of CA certificates that the nodes read.
    #[must_use]
    pub fn ca_dir(&self) -> PathBuf {
        self.dir.path().join("certificates")
    }

    /// Returns the configuration sections for a node that serves the VO on this loopback port.
    #[must_use]
    pub fn config_sections(&self, port: u16) -> String {
        let pki = Self::test_data_dir().join("pki");
        format!(
            "[certificates]\nauthorities = '{}'\n[voms]\naddress = '127.0.0.1'\nports = {{ '{VO_NAME}' = {port} }}\n\
             certificate = '{}'\nkey = '{}'\n",
            self.ca_dir().display(),
            pki.join("host.cert.pem").display(),
            self.dir.path().join("host.key.pem").display(),
        )
    }

    /// Creates the VO, its groups and the user Alice, and returns Alice.
    ///
    /// # Errors
    /// When a request is rejected.
    pub async fn create_with_member(&self, admin: &AdminClient, realm: &Realm) -> Result<TestUser> {
        let realm_path = |rest: String| format!("/v1/realms/{}/{rest}", realm.id);
        let alice = TestUser::create(admin, realm, "alice").await?;
        let certificate = json!({ "pem": Self::read_pki_file("user.cert.pem")? });
        admin.post(&realm_path(format!("users/{}/certificates", alice.id)), &certificate).await?.expect_status(200)?;
        let group = json!([]);
        let role = json!([{ "name": "voms.role" }]);
        for (name, labels) in [
            ("", &group),
            ("/analysis", &group),
            ("/production", &group),
            ("/VO-Admin", &role),
            ("/production/production", &role),
        ] {
            let group = json!({ "full_name": format!("{VO_NAME}{name}"), "labels": labels });
            let created = admin.post(&realm_path("groups".to_owned()), &group).await?.expect_status(201)?.json()?;
            let id = created.get("id").and_then(Value::as_str).context("no id")?;
            let member = realm_path(format!("groups/{id}/members/{}", alice.id));
            admin.send("PUT", &member, "", Bytes::new()).await?.expect_status(200)?;
        }
        self.create_vo(admin, realm).await?;
        Ok(alice)
    }

    /// Creates only the VO, in a realm that already has its group.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_vo(&self, admin: &AdminClient, realm: &Realm) -> Result<()> {
        let vo = json!({
            "name": VO_NAME, "host": HOST, "port": 15000,
            "certificate": Self::read_pki_file("host.cert.pem")?, "key": Self::read_pki_file("host.key.pem")?,
        });
        admin.post(&format!("/v1/realms/{}/vos", realm.id), &vo).await?.expect_status(201).map(drop)
    }
}
