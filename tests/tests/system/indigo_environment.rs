//! Tests converting INDIGO IAM's documented environment variables into a working cluster.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Output, Stdio};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tokio::process::Command;
use woad_tests::{AdminClient, Client, HttpsEndpoint, Realm, TestCa, eventually, find_program, free_address};

/// INDIGO IAM's example for a first installation, with a keystore that exists.
const ENVIRONMENT: &str = "\
IAM_JAVA_OPTS=-Dspring.profiles.active=prod,registration -Djava.security.egd=file:/dev/./urandom
IAM_HOST=iam.local.io
IAM_BASE_URL=https://iam.local.io
IAM_ISSUER=https://iam.local.io
IAM_USE_FORWARDED_HEADERS=true
IAM_KEY_STORE_LOCATION=file:KEYSTORE
IAM_DB_HOST=db
IAM_DB_NAME=iam
IAM_DB_USERNAME=iam
IAM_DB_PASSWORD=***********
IAM_NOTIFICATION_FROM=iam@iam.local.io
IAM_NOTIFICATION_ADMIN_ADDRESS=iam-administrators@mail.example
IAM_MAIL_HOST=smtp.mail.example
";
const TIMEOUT: Duration = Duration::from_secs(30);

/// Returns a keystore with two keys, the first under the key ID that INDIGO IAM gives it.
fn read_keystore() -> Result<String> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../api/domain/identity/testdata/keystore.jwks");
    Ok(fs::read_to_string(path)?.replace("\"old\"", "\"rsa1\""))
}

/// Runs a program, which must succeed, and returns its standard output.
async fn run(command: &mut Command) -> Result<String> {
    let Output { status, stdout, stderr } = command.stdin(Stdio::null()).output().await?;
    let output = String::from_utf8(stdout)?;
    let errors = String::from_utf8_lossy(&stderr).into_owned();
    ensure!(status.success(), "{status}: {output}{errors}");
    Ok(output)
}

/// Builds a command that runs in this directory and uses its socket, without the `WOAD_` variables that the test
/// inherited.
fn isolated_command(name: impl AsRef<std::ffi::OsStr>, dir: &Path) -> Command {
    let mut command = Command::new(name);
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("WOAD_")) {
        command.env_remove(name);
    }
    command.current_dir(dir).env("WOAD_OPERATIONS_SOCKET", dir.join("woad.sock")).kill_on_drop(true);
    command
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn documented_indigo_iam_environment_converts_to_a_working_cluster() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let root = dir.path();
    let keystore_path = root.join("iam-keystore.jks");
    fs::write(&keystore_path, read_keystore()?)?;
    fs::write(root.join("iam.env"), ENVIRONMENT.replace("KEYSTORE", &keystore_path.display().to_string()))?;
    let woad: PathBuf = find_program("woad")?;
    let woadctl: PathBuf = find_program("woadctl")?;
    let script =
        run(isolated_command(&woadctl, root).args(["config", "from-indigo", "iam.env", "--out", "woad.toml"])).await?;

    // Machine-specific settings: addresses, and the paths of the certificate and key.
    let ca = TestCa::new()?;
    ca.issue(&["iam.test", "iam.local.io"], root)?;
    let https = free_address()?;
    let peer = free_address()?;
    let local_settings = [
        ("WOAD_NODE_DATA_DIR", root.join("data").display().to_string()),
        ("WOAD_HTTPS_LISTEN", https.to_string()),
        ("WOAD_HTTPS_CERTIFICATE", root.join("server.pem").display().to_string()),
        ("WOAD_HTTPS_KEY", root.join("server.key").display().to_string()),
        ("WOAD_PEER_LISTEN", peer.to_string()),
        ("WOAD_PEER_ADVERTISE", peer.to_string()),
    ];
    let node_command = |arguments: &[&str]| {
        let mut command = isolated_command(&woad, root);
        command
            .envs(local_settings.iter().map(|(name, value)| (name, value)))
            .args(["--config", "woad.toml"])
            .args(arguments);
        command
    };
    run(&mut node_command(&["check-config"])).await?;
    let _running = node_command(&[]).stdout(Stdio::null()).stderr(fs::File::create(root.join("log"))?).spawn()?;
    let admin = AdminClient::new(root.join("woad.sock"));
    eventually("the node listens", TIMEOUT, async || admin.get("/livez").await.ok().map(drop)).await?;
    run(isolated_command(&woadctl, root).args(["cluster", "init", "--bundle", "bundle.json"])).await?;

    fs::write(root.join("realm.sh"), &script)?;
    let bin_dir = woadctl.parent().context("no directory")?.display().to_string();
    let path = format!("{bin_dir}:{}", std::env::var("PATH").unwrap_or_default());
    run(isolated_command("sh", root).arg("realm.sh").env("PATH", path)).await?;

    let endpoint = HttpsEndpoint::behind_proxy(https, ca.pem(), "https://iam.local.io/")?;
    let discovered = endpoint.get("/.well-known/openid-configuration").await?.expect_status(200)?.json()?;
    ensure!(discovered["issuer"] == json!("https://iam.local.io/"), "{discovered}");
    let realm = Realm { id: "iam-local-io".to_owned(), issuer: "https://iam.local.io/".to_owned() };
    let client: Client = realm.create_client(&admin, "storage").await?;
    let token = endpoint.obtain_token(&client).await?;
    let header = token.split('.').next().unwrap_or_default();
    let header: Value =
        serde_json::from_slice(&base64::Engine::decode(&base64::engine::general_purpose::URL_SAFE_NO_PAD, header)?)?;
    ensure!(header["kid"] == json!("rsa1"), "the token is not signed with the imported key: {header}");
    Ok(())
}
