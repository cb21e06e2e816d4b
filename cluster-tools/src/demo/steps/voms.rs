//! Demo step: a group becomes a virtual organisation (VO), and one of its members gets a proxy from a follower.

use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::Value;
use tokio::net::TcpStream;
use woad_admin_api::Object;
use woad_admin_api::user::{ADD_CERTIFICATE, Certificate};
use woad_admin_api::voms::{CREATE, CreateVo, IMPORT, ImportCertificate, VoSettings};

use super::{Credentials, Loaded};
use crate::admin::{Call, reference};
use crate::demo::fault::Fault;
use crate::demo::grid::{HOST, VO};
use crate::demo::grid_client::{self, Proxy};
use crate::demo::report::Report;
use crate::demo::site::Site;
use crate::demo::world::World;

/// Time limit for the VO's listener to open. Nodes check for new VOs twice a second.
const OPENS: Duration = Duration::from_secs(10);
/// The suffix of FQANs without a role, which is usually omitted.
const NO_ROLE: &str = "/Role=NULL/Capability=NULL";

pub(super) async fn run(
    world: &mut World,
    credentials: &Credentials,
    loaded: &Loaded,
    report: &Report,
) -> Result<(), Fault> {
    let roles = world.roles().await?;
    make(world, &roles.leader, &credentials.realm, &loaded.alice.name, report).await?;
    let proxy = proxy(world, &roles.first, report).await?;
    let fqans: Vec<&str> = proxy.fqans.iter().map(|fqan| fqan.trim_end_matches(NO_ROLE)).collect();
    let (name, number) = (&loaded.alice.name, roles.first.number);
    report.told(&format!("{name} got a proxy from node {number}, using {}: {}.", proxy.by, fqans.join(", ")));
    Ok(())
}

/// Creates the VO with a certificate from the demo's CA, and links the user's certificate to the account.
async fn make(world: &World, site: &Site, realm: &str, person: &str, report: &Report) -> Result<(), Fault> {
    let text = |answer: &Value, pointer: &str| {
        let found = answer.pointer(pointer).and_then(Value::as_str).map(str::to_owned);
        found.ok_or_else(|| Fault::NotHeld(format!("the VO response has no {pointer}")))
    };
    let started = Instant::now();
    let body = CreateVo {
        name: VO.to_owned(),
        host: HOST.to_owned(),
        port: world.grid.port,
        settings: Object(VoSettings::default()),
        certificate: String::new(),
        key: None,
        subject: String::new(),
    };
    let made = site.admin(Call::send(&CREATE, &[realm], &body)).await?;
    let request = text(&made, "/certificate_request")?;
    report.exchange(site, &format!("POST /v1/realms/{realm}/vos"), "a certificate request", started.elapsed());

    let started = Instant::now();
    let body = ImportCertificate { certificate: world.authority.answer(&request)?, key: None };
    let vo = site.admin(Call::send(&IMPORT, &[realm, VO], &body)).await?;
    world.grid.put_lsc(&text(&vo, "/signer/lsc")?)?;
    let path = format!("POST /v1/realms/{realm}/vos/{VO}/certificate");
    report.exchange(site, &path, "the VO can sign", started.elapsed());

    let started = Instant::now();
    let body = Certificate { pem: world.grid.certificate.clone(), ..Certificate::default() };
    site.admin(Call::send(&ADD_CERTIFICATE, &[realm, &reference(person)], &body)).await?;
    let path = format!("POST /v1/realms/{realm}/users/{person}/certificates");
    report.exchange(site, &path, "linked", started.elapsed());
    Ok(())
}

/// Gets a proxy from this node. Afterwards, the `vomses` file lists all three nodes.
pub(super) async fn proxy(world: &mut World, site: &Arc<Site>, report: &Report) -> Result<Proxy, Fault> {
    let address = (site.https.ip(), world.grid.port);
    let open = async || TcpStream::connect(address).await.map(drop).map_err(|error| error.to_string());
    world.until(&format!("the VOMS listener of node {}", site.number), OPENS, open).await?;
    let started = Instant::now();
    world.grid.put_vomses([&**site])?;
    let proxy = grid_client::proxy(&world.grid, site).await?;
    world.grid.put_vomses(world.sites.iter().map(|site| &**site))?;
    report.exchange(site, proxy.by, &proxy.fqans.join(" "), started.elapsed());
    Ok(proxy)
}
