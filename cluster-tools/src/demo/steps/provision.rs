//! Demo step: a realm and a client are created through a follower.

use std::time::Instant;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use woad_admin_api::JsonObject;
use woad_admin_api::realm::{self, CreateRealmRequest, UpdateRealmRequest};

use crate::admin::ApiCall;
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::reporter::Reporter;

/// The ID of the demo's realm.
const REALM: &str = "demo";
/// The logo shown at the top of the realm's pages.
const LOGO: &[u8] = include_bytes!("../logo.png");
/// The client's scopes. `wlcg` selects the profile of its tokens.
const SCOPES: &str = "wlcg openid storage.read:/ storage.modify:/ storage.create:/";

/// The client credentials used to request tokens. Does not implement `Debug`, because it holds a secret.
#[derive(Clone)]
pub(in crate::demo) struct DemoCredentials {
    pub(in crate::demo) realm: String,
    pub(in crate::demo) issuer: String,
    pub(in crate::demo) client_id: String,
    pub(in crate::demo) secret: String,
}

pub(super) async fn run(cluster: &DemoCluster, reporter: &Reporter) -> Result<DemoCredentials, DemoError> {
    let follower = cluster.fetch_roles().await?.first_follower;
    // The issuer is the first node's URL; the tokens of all nodes carry it.
    let first_url = cluster.nodes.first().map_or("", |node| node.url.as_str());
    let issuer = format!("{first_url}/");
    let mut hosts = vec![first_url.trim_start_matches("https://").to_owned()];
    hosts.extend(cluster.nodes.iter().map(|node| node.https_address.to_string()));

    let started = Instant::now();
    let body = CreateRealmRequest {
        id: REALM.to_owned(),
        issuer: issuer.clone(),
        hosts,
        display_name: "Demo Collaboration".to_owned(),
        settings: JsonObject::default(),
    };
    let realm = follower.call_admin(ApiCall::with_body(&realm::CREATE, &[], &body)).await?;
    if realm.get("issuer").and_then(Value::as_str) != Some(&issuer) {
        return Err(DemoError::CheckFailed("the realm's issuer differs from the one it was created with".to_owned()));
    }
    let logo = UpdateRealmRequest { logo_png: Some(STANDARD.encode(LOGO)), ..UpdateRealmRequest::default() };
    follower.call_admin(ApiCall::with_body(&realm::UPDATE, &[REALM], &logo)).await?;
    let summary = format!("realm {REALM}, issuer {issuer}");
    reporter.print_request(&follower, "POST /v1/realms", &summary, started.elapsed());

    let started = Instant::now();
    let client = json!({
        "client_name": "Transfer Service", "grant_types": ["client_credentials"], "scope": SCOPES, "allow_introspection": true
    });
    let created = follower.call_admin(super::build_create_client_request(REALM, "transfer-service", client)).await?;
    let text_at = |pointer: &str| created.pointer(pointer).and_then(Value::as_str).map(str::to_owned);
    let (Some(client), Some(secret)) = (text_at("/client/client_id"), text_at("/client_secret")) else {
        return Err(DemoError::CheckFailed("the new client has no id or no secret".to_owned()));
    };
    let request = format!("POST /v1/realms/{REALM}/clients");
    reporter.print_request(&follower, &request, &format!("client {client} and its secret"), started.elapsed());
    let number = follower.number;
    reporter.print_result(&format!(
        "Realm {REALM} was created on node {number} and is known to all nodes. It has its own keys, users and clients."
    ));
    Ok(DemoCredentials { realm: REALM.to_owned(), issuer, client_id: client, secret })
}
