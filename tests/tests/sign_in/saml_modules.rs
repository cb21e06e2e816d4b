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
    Authority, Foreign, artifacts, eventually, free_address, node_modules, not_exercised, program, tools,
};

use crate::world::World;

const CHROMIUM: &str = "/usr/bin/chromium";
const NEEDED: [&str; 5] = [
    CHROMIUM,
    "/usr/sbin/apache2",
    "/usr/sbin/shibd",
    "/usr/lib/apache2/modules/mod_auth_mellon.so",
    "/usr/lib/apache2/modules/mod_shib.so",
];
const CONFIGURATIONS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/saml/applications");
const PATIENCE: Duration = Duration::from_secs(140);

/// Starts a program that writes to `applications.log` and is killed when the test ends.
fn start(folder: &Path, program: &str, words: &str) -> Result<Child> {
    let output = File::options().create(true).append(true).open(folder.join("applications.log"))?;
    let mut command = Command::new(program);
    command.args(words.split(' ')).env("SHIBSP_LOGGING", "/etc/shibboleth/console.logger").stdin(Stdio::null());
    Ok(command.stdout(output.try_clone()?).stderr(output).kill_on_drop(true).spawn()?)
}

/// Starts Apache with one of the modules. Returns the process, its origin and its metadata.
async fn apache(
    world: &World,
    authority: &Authority,
    (module, metadata): (&str, &str),
) -> Result<(Child, String, String)> {
    let (folder, address) = (world.folder.path(), free_address()?);
    let path = folder.display();
    let words = format!("-X -f {CONFIGURATIONS}/apache.conf -D {module} -d {path} -C Include\t{path}/{module}.conf");
    fs::write(
        folder.join(format!("{module}.conf")),
        format!("Define FOLDER {path}\nDefine ADDRESS {address}\nDefine MODULE {module}\n"),
    )?;
    let (child, origin) = (start(folder, "/usr/sbin/apache2", &words)?, format!("https://{address}"));
    let trusted = [reqwest::Certificate::from_pem(authority.pem().as_bytes())?];
    let client = reqwest::Client::builder().tls_certs_only(trusted).no_proxy().build()?;
    let look = async || {
        client.get(format!("{origin}{metadata}")).send().await.ok()?.error_for_status().ok()?.text().await.ok()
    };
    let (metadata, _) = eventually("the module tells its metadata", Duration::from_secs(40), look).await?;
    Ok((child, origin, metadata))
}

fn woadctl(world: &World, words: &[&str]) -> Result<String> {
    let socket = world.cluster.nodes[0].data().join("woad.sock");
    tools::run(&program("woadctl")?.to_string_lossy(), &[&["--socket", &*socket.to_string_lossy()], words].concat())
}

/// Writes the files that both modules read: keys, Woad's metadata, and the page that shows the signed-in user.
async fn prepare(world: &World, authority: &Authority) -> Result<()> {
    let (folder, key) = (world.folder.path(), SamlKey::new()?);
    authority.issue(&["127.0.0.1"], folder)?;
    fs::write(folder.join("saml.key"), key.key)?;
    fs::write(folder.join("saml.pem"), key.certificate)?;
    fs::write(
        folder.join("woad.xml"),
        world.cluster.nodes[2].https.get("/saml/idp/metadata").await?.expect(200)?.body,
    )?;
    let shibboleth = fs::read_to_string(format!("{CONFIGURATIONS}/shibboleth2.xml"))?;
    let shibboleth = shibboleth.replace("FOLDER", &folder.to_string_lossy()).replace("ISSUER", &world.realm.issuer);
    fs::write(folder.join("shibboleth2.xml"), shibboleth)?;
    fs::create_dir_all(folder.join("pages/protected"))?;
    fs::write(folder.join("pages/protected/page.shtml"), "<title>Inside</title><pre><!--#printenv --></pre>")?;
    Ok(fs::write(folder.join("pages/goodbye.shtml"), "<title>Goodbye</title>")?)
}

async fn visit(world: &World, authority: &Authority, modules: &Path) -> Result<()> {
    let folder = world.folder.path();
    prepare(world, authority).await?;
    for words in [
        "user grant alice administrator",
        "group create cms",
        "group create cms/analysis",
        "member add cms/analysis alice",
    ] {
        woadctl(world, &words.split(' ').collect::<Vec<_>>())?;
    }
    let _shibd =
        start(folder, "/usr/sbin/shibd", &format!("-F -f -c {0}/shibboleth2.xml -p {0}/shibd.pid", folder.display()))?;
    let (_mellon, mellon, pasted) = apache(world, authority, ("mellon", "/mellon/metadata")).await?;
    let (_shibboleth, shibboleth, metadata) =
        apache(world, authority, ("shibboleth", "/Shibboleth.sso/Metadata")).await?;
    let file = folder.join("sp.xml");
    fs::write(&file, metadata)?;
    let words = "client create main --id archive --name Archive --approved-for-everybody --saml-encrypt --saml-name-id persistent";
    let more = ["--scope", "openid profile email", "--saml-metadata", &file.to_string_lossy()];
    let made = woadctl(world, &words.split(' ').chain(more).collect::<Vec<_>>())?;
    ensure!(made.contains("https://archive.example/shibboleth") && !made.contains("secret:"), "{made}");
    let mut asked = json!({
        "chromium": CHROMIUM, "artifacts": artifacts("saml-applications")?, "issuer": world.realm.issuer, "metadata": pasted,
        "password": world.person.password, "id": world.person.id, "mellon": mellon, "shibboleth": shibboleth, "by_soap": true,
    });
    let saw: Value = Foreign::node(modules, "saml_applications.mjs").converse(&asked, &world.gate, PATIENCE).await?;

    // Without SOAP endpoints, each logout goes through the browser.
    for client in ["archive", saw["wiki"].as_str().context("no id")?] {
        woadctl(world, &["client", "update", "main", client, "--backchannel-logout-uri", ""])?;
    }
    woadctl(world, &["cluster", "transfer"])?;
    asked["by_soap"] = false.into();
    Foreign::node(modules, "saml_applications.mjs").converse(&asked, &world.gate, PATIENCE).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn mod_auth_mellon_and_shibboleth_sign_people_in_and_out_with_chromium() -> Result<()> {
    let Some(modules) = node_modules().filter(|_| NEEDED.iter().all(|path| Path::new(path).exists())) else {
        return not_exercised(
            "this needs Apache with mod_auth_mellon and mod_shib, Chromium and the packages of tests/web",
        );
    };
    let (authority, trusted) = (Authority::named("Authority of Apache")?, NamedTempFile::new()?);
    fs::write(&trusted, authority.pem())?;
    let outgoing = format!("[outgoing]\nallow = ['127.0.0.0/8']\nauthorities = '{}'\n", trusted.path().display());
    let world = World::configured(&outgoing).await?;
    let said = || {
        let log = fs::read_to_string(world.folder.path().join("applications.log")).unwrap_or_default();
        log + &woadctl(&world, &["webhook", "list"]).unwrap_or_else(|error| error.to_string())
    };
    visit(&world, &authority, &modules).await.with_context(said)?;
    world.finish().await
}
