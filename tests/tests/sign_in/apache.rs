use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tempfile::NamedTempFile;
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use woad_tests::{Client, ExternalProgram, TestCa, eventually, find_python, free_address, skip_test};

use crate::fixture::Fixture;
use crate::pasted_settings::copy_settings;

/// The directory of Apache's modules on Debian.
const MODULES_DIR: &str = "/usr/lib/apache2/modules";
const LOADED_MODULES: [&str; 9] =
    ["mpm_prefork", "authn_core", "authz_core", "authz_user", "dir", "mime", "ssl", "include", "auth_openidc"];
const PROGRAM: &str = "/usr/sbin/apache2";
/// Startup takes a fraction of a second, and a visit two or three seconds.
const TIMEOUT: Duration = Duration::from_secs(40);

/// Apache with one protected page, which shows the signed-in user.
struct Apache {
    address: SocketAddr,
    log: PathBuf,
    process: Option<Child>,
}

impl Apache {
    fn is_available() -> bool {
        Path::new(PROGRAM).exists() && Path::new(MODULES_DIR).join("mod_auth_openidc.so").exists()
    }

    fn new(fixture: &Fixture) -> Result<Self> {
        let log = fixture.dir.path().join("apache.log");
        Ok(Self { address: free_address()?, log, process: None })
    }

    fn origin(&self) -> String {
        format!("https://localhost:{}", self.address.port())
    }

    fn page_url(&self) -> String {
        format!("{}/protected/page.shtml", self.origin())
    }

    fn redirect_uri(&self) -> String {
        format!("{}/protected/redirect_uri", self.origin())
    }

    fn render_config(&self, fixture: &Fixture, settings: &str) -> String {
        let dir = fixture.dir.path().display();
        let modules: Vec<String> = LOADED_MODULES
            .iter()
            .map(|name| format!("LoadModule {name}_module {MODULES_DIR}/mod_{name}.so\n"))
            .collect();
        let modules = modules.concat();
        format!(
            "ServerRoot {dir}\nPidFile {dir}/apache.pid\nServerName localhost\nListen {}\n{modules}\
             ErrorLog {}\nLogLevel warn\nUser nobody\nGroup nogroup\nMutex posixsem default\nKeepAlive Off\n\
             DocumentRoot {dir}/pages\nTypesConfig /dev/null\nAddType text/html .shtml\n\
             SSLEngine on\nSSLSessionCache none\n\
             SSLCertificateFile {dir}/server.pem\nSSLCertificateKeyFile {dir}/server.key\n\
             OIDCCABundlePath {}\n\
             <Directory {dir}/pages>\nOptions +Includes\nAddOutputFilter INCLUDES .shtml\nRequire all granted\n</Directory>\n\
             {settings}\n",
            self.address,
            self.log.display(),
            fixture.ca_file().display(),
        )
    }

    /// Starts Apache as a single process that is killed when the test ends.
    async fn start(&mut self, fixture: &Fixture, client: &Client, ca: &TestCa) -> Result<()> {
        let dir = fixture.dir.path();
        ca.issue(&["localhost", "127.0.0.1"], dir)?;
        fs::write(fixture.ca_file(), [fixture.cluster.ca.pem(), ca.pem()].concat())?;
        let pages = dir.join("pages/protected");
        fs::create_dir_all(&pages)?;
        let page = "user=<!--#echo var=\"REMOTE_USER\" --> email=<!--#echo var=\"OIDC_CLAIM_email\" -->";
        fs::write(pages.join("page.shtml"), page)?;
        let settings = copy_settings(fixture, client, "Apache").await?;
        fs::write(dir.join("apache.conf"), self.render_config(fixture, &settings))?;
        let output = File::options().create(true).append(true).open(&self.log)?;
        let mut command = Command::new(PROGRAM);
        command.arg("-X").arg("-f").arg(dir.join("apache.conf"));
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output).kill_on_drop(true);
        self.process = Some(command.spawn()?);
        let probe = async || TcpStream::connect(self.address).await.ok().map(drop);
        eventually("Apache listens", TIMEOUT, probe).await.with_context(|| self.read_log())?;
        Ok(())
    }

    fn read_log(&self) -> String {
        format!("Apache said: {}", fs::read_to_string(&self.log).unwrap_or_default())
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn apache_mod_auth_openidc_signs_a_user_in_and_out() -> Result<()> {
    if !Apache::is_available() {
        return skip_test("Apache with mod_auth_openidc is not installed");
    }
    let Some(python) = find_python() else { return skip_test("WOAD_PYTHON names no Python with Beautiful Soup") };
    // The nodes trust Apache's CA from startup.
    let ca = TestCa::with_name("Apache test CA")?;
    let ca_file = NamedTempFile::new()?;
    let outgoing = ca.outgoing_section(ca_file.path())?;
    let fixture = Fixture::with_config(&outgoing).await?;
    let mut apache = Apache::new(&fixture)?;
    let post_logout_uri = format!("{}/goodbye", apache.origin());
    let client = fixture.register_client("apache", &apache.redirect_uri(), &post_logout_uri).await?;
    let backchannel_uri = format!("https://{}/protected/redirect_uri?logout=backchannel", apache.address);
    fixture
        .update_client(&client, &json!({ "require_second_factor": true, "backchannel_logout_uri": backchannel_uri }))
        .await?;
    apache.start(&fixture, &client, &ca).await?;
    let input = json!({
        "authority": fixture.ca_file(),
        "issuer": fixture.realm.issuer,
        "page": apache.page_url(),
        "redirect_uri": apache.redirect_uri(),
        "goodbye": post_logout_uri,
        "user": fixture.user.user_name,
        "password": fixture.user.password,
    });
    let script = ExternalProgram::python(&python, "protected_page.py");
    let output =
        script.run_interactive(&input, &fixture.load_balancer, TIMEOUT).await.with_context(|| apache.read_log())?;
    let expected = format!("user={} email=alice@example.org", fixture.user.id);
    ensure!(output["seen"].as_str().map(str::trim) == Some(expected.as_str()), "the page shows {}", output["seen"]);
    fixture.finish().await
}
