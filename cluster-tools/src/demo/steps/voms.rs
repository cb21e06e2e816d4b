//! Demo step: a group becomes a virtual organisation (VO), and one of its members gets a proxy from a follower.

use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::Value;
use tokio::net::TcpStream;
use woad_admin_api::JsonObject;
use woad_admin_api::user::{ADD_CERTIFICATE, Certificate};
use woad_admin_api::voms::{CREATE, CreateVoRequest, IMPORT, ImportCertificateRequest, VoSettings};

use super::{DemoCredentials, SeededRealm};
use crate::admin::{ApiCall, format_reference};
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::grid::{HOST, VO};
use crate::demo::grid_client::{self, IssuedProxy};
use crate::demo::node::DemoNode;
use crate::demo::reporter::Reporter;

/// Time limit for the VO's listener to open. Nodes check for new VOs twice a second.
const LISTENER_TIMEOUT: Duration = Duration::from_secs(10);
/// The suffix of FQANs without a role, which is usually omitted.
const NO_ROLE_SUFFIX: &str = "/Role=NULL/Capability=NULL";

pub(super) async fn run(
    cluster: &mut DemoCluster,
    credentials: &DemoCredentials,
    seeded: &SeededRealm,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    let roles = cluster.fetch_roles().await?;
    create_vo(cluster, &roles.leader, &credentials.realm, &seeded.alice.name, reporter).await?;
    let proxy = obtain_proxy(cluster, &roles.first_follower, reporter).await?;
    let fqans: Vec<&str> = proxy.fqans.iter().map(|fqan| fqan.trim_end_matches(NO_ROLE_SUFFIX)).collect();
    let name = &seeded.alice.name;
    let number = roles.first_follower.number;
    reporter.print_result(&format!(
        "{name} got a proxy from node {number}, using {}: {}.",
        proxy.client,
        fqans.join(", ")
    ));
    Ok(())
}

/// Creates the VO with a certificate from the demo's CA, and links the user's certificate to the account.
async fn create_vo(
    cluster: &DemoCluster,
    node: &DemoNode,
    realm: &str,
    user_name: &str,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    let require_text = |response: &Value, pointer: &str| {
        let value = response.pointer(pointer).and_then(Value::as_str).map(str::to_owned);
        value.ok_or_else(|| DemoError::CheckFailed(format!("the VO response has no {pointer}")))
    };
    let started = Instant::now();
    let body = CreateVoRequest {
        name: VO.to_owned(),
        host: HOST.to_owned(),
        port: cluster.grid.port,
        settings: JsonObject(VoSettings::default()),
        certificate: String::new(),
        key: None,
        subject: String::new(),
    };
    let created = node.call_admin(ApiCall::with_body(&CREATE, &[realm], &body)).await?;
    let request = require_text(&created, "/certificate_request")?;
    reporter.print_request(node, &format!("POST /v1/realms/{realm}/vos"), "a certificate request", started.elapsed());

    let started = Instant::now();
    let body = ImportCertificateRequest { certificate: cluster.ca.sign_request(&request)?, key: None };
    let vo = node.call_admin(ApiCall::with_body(&IMPORT, &[realm, VO], &body)).await?;
    cluster.grid.write_lsc(&require_text(&vo, "/signer/lsc")?)?;
    let path = format!("POST /v1/realms/{realm}/vos/{VO}/certificate");
    reporter.print_request(node, &path, "the VO can sign", started.elapsed());

    let started = Instant::now();
    let body = Certificate { pem: cluster.grid.certificate.clone(), ..Certificate::default() };
    node.call_admin(ApiCall::with_body(&ADD_CERTIFICATE, &[realm, &format_reference(user_name)], &body)).await?;
    let path = format!("POST /v1/realms/{realm}/users/{user_name}/certificates");
    reporter.print_request(node, &path, "linked", started.elapsed());
    Ok(())
}

/// Gets a proxy from this node. Afterwards, the `vomses` file lists all three nodes.
pub(super) async fn obtain_proxy(
    cluster: &mut DemoCluster,
    node: &Arc<DemoNode>,
    reporter: &Reporter,
) -> Result<IssuedProxy, DemoError> {
    let address = (node.https_address.ip(), cluster.grid.port);
    let connect = async || TcpStream::connect(address).await.map(drop).map_err(|error| error.to_string());
    cluster.wait_until(&format!("the VOMS listener of node {}", node.number), LISTENER_TIMEOUT, connect).await?;
    let started = Instant::now();
    cluster.grid.write_vomses([&**node])?;
    let proxy = grid_client::obtain_proxy(&cluster.grid, node).await?;
    cluster.grid.write_vomses(cluster.nodes.iter().map(|node| &**node))?;
    reporter.print_request(node, proxy.client, &proxy.fqans.join(" "), started.elapsed());
    Ok(proxy)
}
