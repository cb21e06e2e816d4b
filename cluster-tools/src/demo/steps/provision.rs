//! Demo step: a realm and a client are created through a follower.

use std::time::Instant;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use woad_admin_api::Object;
use woad_admin_api::realm::{self, CreateRealm, UpdateRealm};

use crate::admin::Call;
use crate::demo::fault::Fault;
use crate::demo::report::Report;
use crate::demo::world::World;

/// The ID of the demo's realm.
const REALM: &str = "demo";
/// The logo shown at the top of the realm's pages.
const LOGO: &[u8] = include_bytes!("../logo.png");
/// The client's scopes. `wlcg` selects the profile of its tokens.
const SCOPES: &str = "wlcg openid storage.read:/ storage.modify:/ storage.create:/";

/// The client credentials used to request tokens. Does not implement `Debug`, because it holds a secret.
#[derive(Clone)]
pub(in crate::demo) struct Credentials {
    pub(in crate::demo) realm: String,
    pub(in crate::demo) issuer: String,
    pub(in crate::demo) client: String,
    pub(in crate::demo) secret: String,
}

pub(super) async fn run(world: &World, report: &Report) -> Result<Credentials, Fault> {
    let follower = world.roles().await?.first;
    let hosts: Vec<String> = world.sites.iter().map(|site| site.https.to_string()).collect();
    // The issuer is the first node's URL; the tokens of all nodes carry it.
    let issuer = format!("https://{}/", hosts.first().map_or("", String::as_str));

    let started = Instant::now();
    let body = CreateRealm {
        id: REALM.to_owned(),
        issuer: issuer.clone(),
        hosts,
        display_name: "Demo".to_owned(),
        settings: Object::default(),
    };
    let realm = follower.admin(Call::send(&realm::CREATE, &[], &body)).await?;
    if realm.get("issuer").and_then(Value::as_str) != Some(&issuer) {
        return Err(Fault::NotHeld("the realm's issuer differs from the one it was created with".to_owned()));
    }
    let logo = UpdateRealm { logo_png: Some(STANDARD.encode(LOGO)), ..UpdateRealm::default() };
    follower.admin(Call::send(&realm::UPDATE, &[REALM], &logo)).await?;
    let answer = format!("realm {REALM}, issuer {issuer}");
    report.exchange(&follower, "POST /v1/realms", &answer, started.elapsed());

    let started = Instant::now();
    let client = json!({
        "client_name": "demo", "grant_types": ["client_credentials"], "scope": SCOPES, "allow_introspection": true
    });
    let made = follower.admin(super::create_client(REALM, client)).await?;
    let text = |pointer: &str| made.pointer(pointer).and_then(Value::as_str).map(str::to_owned);
    let (Some(client), Some(secret)) = (text("/client/client_id"), text("/client_secret")) else {
        return Err(Fault::NotHeld("the new client has no id or no secret".to_owned()));
    };
    let request = format!("POST /v1/realms/{REALM}/clients");
    report.exchange(&follower, &request, &format!("client {client} and its secret"), started.elapsed());
    let number = follower.number;
    report.told(&format!(
        "Realm {REALM} was created on node {number} and is known to all nodes. It has its own keys, users and clients."
    ));
    Ok(Credentials { realm: REALM.to_owned(), issuer, client, secret })
}
