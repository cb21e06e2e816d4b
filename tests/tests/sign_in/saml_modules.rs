//! Apache's `mod_auth_mellon` and Shibboleth's service provider sign users in and out by SAML, with Chromium. They are
//! at `127.0.0.1` and Woad is at `localhost`, which are different sites.

use std::fs::{self, File};
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::NamedTempFile;
use tokio::process::{Child, Command};
use woad_tests::saml::SamlKey;
use woad_tests::{
    ExternalProgram, TestCa, create_artifacts_dir, eventually, find_chromium, find_node_modules, find_program,
    free_address, skip_test, tools,
};

use crate::fixture::Fixture;

const REQUIRED_FILES: [&str; 4] = [
    "/usr/sbin/apache2",
    "/usr/sbin/shibd",
    "/usr/lib/apache2/modules/mod_auth_mellon.so",
    "/usr/lib/apache2/modules/mod_shib.so",
];
const CONFIGURATIONS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/saml/applications");
const TIMEOUT: Duration = Duration::from_secs(140);

/// Starts a program that writes to `applications.log` and is killed when the test ends.
fn spawn_logged(dir: &Path, program: &str, args: &str) -> Result<Child> {
    let output = File::options().create(true).append(true).open(dir.join("applications.log"))?;
    let mut command = Command::new(program);
    command.args(args.split(' ')).env("SHIBSP_LOGGING", "/etc/shibboleth/console.logger").stdin(Stdio::null());
    Ok(command.stdout(output.try_clone()?).stderr(output).kill_on_drop(true).spawn()?)
}

/// Starts Apache with one of the modules. Returns the process, its origin and its metadata.
async fn start_apache(fixture: &Fixture, ca: &TestCa, module: &str, metadata: &str) -> Result<(Child, String, String)> {
    let dir = fixture.dir.path();
    let address = free_address()?;
    let path = dir.display();
    let args = format!("-X -f {CONFIGURATIONS}/apache.conf -D {module} -d {path} -C Include\t{path}/{module}.conf");
    fs::write(
        dir.join(format!("{module}.conf")),
        format!("Define FOLDER {path}\nDefine ADDRESS {address}\nDefine MODULE {module}\n"),
    )?;
    let child = spawn_logged(dir, "/usr/sbin/apache2", &args)?;
    let origin = format!("https://{address}");
    let trusted = [reqwest::Certificate::from_pem(ca.pem().as_bytes())?];
    let client = reqwest::Client::builder().tls_certs_only(trusted).no_proxy().build()?;
    let fetch_metadata = async || {
        client.get(format!("{origin}{metadata}")).send().await.ok()?.error_for_status().ok()?.text().await.ok()
    };
    let (metadata, _) = eventually("the module tells its metadata", Duration::from_secs(40), fetch_metadata).await?;
    Ok((child, origin, metadata))
}

fn woadctl(fixture: &Fixture, args: &[&str]) -> Result<String> {
    let socket = fixture.cluster.nodes[0].data_dir().join("woad.sock");
    tools::run(&find_program("woadctl")?.to_string_lossy(), &[&["--socket", &*socket.to_string_lossy()], args].concat())
}

/// Writes the files that both modules read: keys, Woad's metadata, and the page that shows the signed-in user.
async fn write_files(fixture: &Fixture, ca: &TestCa) -> Result<()> {
    let dir = fixture.dir.path();
    let key = SamlKey::new()?;
    ca.issue(&["127.0.0.1"], dir)?;
    fs::write(dir.join("saml.key"), key.key)?;
    fs::write(dir.join("saml.pem"), key.certificate)?;
    fs::write(
        dir.join("woad.xml"),
        fixture.cluster.nodes[2].https.get("/saml/idp/metadata").await?.expect_status(200)?.body,
    )?;
    let shibboleth = fs::read_to_string(format!("{CONFIGURATIONS}/shibboleth2.xml"))?;
    let shibboleth = shibboleth.replace("FOLDER", &dir.to_string_lossy()).replace("ISSUER", &fixture.realm.issuer);
    fs::write(dir.join("shibboleth2.xml"), shibboleth)?;
    fs::create_dir_all(dir.join("pages/protected"))?;
    fs::write(dir.join("pages/protected/page.shtml"), "<title>Inside</title><pre><!--#printenv --></pre>")?;
    Ok(fs::write(dir.join("pages/goodbye.shtml"), "<title>Goodbye</title>")?)
}

async fn run_scenario(fixture: &Fixture, ca: &TestCa, modules: &Path) -> Result<()> {
    let dir = fixture.dir.path();
    write_files(fixture, ca).await?;
    for args in [
        "user grant alice administrator",
        "group create cms",
        "group create cms/analysis",
        "member add cms/analysis alice",
    ] {
        woadctl(fixture, &args.split(' ').collect::<Vec<_>>())?;
    }
    let _shibd =
        spawn_logged(dir, "/usr/sbin/shibd", &format!("-F -f -c {0}/shibboleth2.xml -p {0}/shibd.pid", dir.display()))?;
    let (_mellon, mellon, mellon_metadata) = start_apache(fixture, ca, "mellon", "/mellon/metadata").await?;
    let (_shibboleth, shibboleth, metadata) =
        start_apache(fixture, ca, "shibboleth", "/Shibboleth.sso/Metadata").await?;
    let file = dir.join("sp.xml");
    fs::write(&file, metadata)?;
    let args = "client create main --id archive --name Archive --approved-for-all-users --saml-encrypt --saml-name-id persistent";
    let extra = ["--scope", "openid profile email", "--saml-metadata", &file.to_string_lossy()];
    let created = woadctl(fixture, &args.split(' ').chain(extra).collect::<Vec<_>>())?;
    ensure!(created.contains("https://archive.example/shibboleth") && !created.contains("secret:"), "{created}");
    let mut input = json!({
        "chromium": find_chromium(), "artifacts": create_artifacts_dir("gallery/saml-applications")?, "issuer": fixture.realm.issuer, "metadata": mellon_metadata,
        "password": fixture.user.password, "id": fixture.user.id, "mellon": mellon, "shibboleth": shibboleth, "by_soap": true,
    });
    let output: Value = ExternalProgram::node(modules, "saml_applications.mjs")
        .run_interactive(&input, &fixture.load_balancer, TIMEOUT)
        .await?;

    // Without SOAP endpoints, each logout goes through the browser.
    for client in ["archive", output["wiki"].as_str().context("no id")?] {
        woadctl(fixture, &["client", "update", "main", client, "--backchannel-logout-uri", ""])?;
    }
    woadctl(fixture, &["cluster", "transfer"])?;
    input["by_soap"] = false.into();
    ExternalProgram::node(modules, "saml_applications.mjs")
        .run_interactive(&input, &fixture.load_balancer, TIMEOUT)
        .await
        .map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn mod_auth_mellon_and_shibboleth_sign_users_in_and_out_with_chromium() -> Result<()> {
    let Some(modules) = find_node_modules()
        .filter(|_| find_chromium().is_some() && REQUIRED_FILES.iter().all(|path| Path::new(path).exists()))
    else {
        return skip_test(
            "this needs Apache with mod_auth_mellon and mod_shib, Chromium and the packages of tests/web",
        );
    };
    let ca = TestCa::with_name("Apache test CA")?;
    let trusted = NamedTempFile::new()?;
    let outgoing = ca.outgoing_section(trusted.path())?;
    let fixture = Fixture::with_config(&outgoing).await?;
    let read_logs = || {
        let log = fs::read_to_string(fixture.dir.path().join("applications.log")).unwrap_or_default();
        log + &woadctl(&fixture, &["webhook", "list"]).unwrap_or_else(|error| error.to_string())
    };
    run_scenario(&fixture, &ca, &modules).await.with_context(read_logs)?;
    fixture.finish().await
}
