//! Demo step: a token is issued by one node, verified with the keys that another publishes, and introspected on the
//! third.

use serde_json::Value;

use super::Credentials;
use crate::demo::fault::Fault;
use crate::demo::oauth;
use crate::demo::report::Report;
use crate::demo::verify::Verifier;
use crate::demo::world::World;

const DISCOVERY: &str = "/.well-known/openid-configuration";

pub(super) async fn run(world: &World, credentials: &Credentials, report: &Report) -> Result<Verifier, Fault> {
    let roles = world.roles().await?;
    // The realm was created through the first follower, so the second has it only through replication.
    let issued = oauth::token(&roles.second, credentials).await?;
    let answer = format!("a wlcg token, scope {}", oauth::SCOPE);
    report.exchange(&roles.second, "POST /token (client_credentials)", &answer, issued.took);

    let discovered = oauth::document(&roles.leader, DISCOVERY).await?;
    let published = discovered.value.get("issuer").and_then(Value::as_str);
    if published != Some(&credentials.issuer) {
        return Err(Fault::NotHeld(format!("node {} publishes a different issuer", roles.leader.number)));
    }
    report.exchange(&roles.leader, &format!("GET {DISCOVERY}"), "the realm's issuer", discovered.took);

    let keys = oauth::document(&roles.leader, "/jwk").await?;
    let verifier = Verifier::new(keys.value, credentials)?;
    report.exchange(&roles.leader, "GET /jwk", &format!("{} public keys", verifier.keys()), keys.took);
    let seen = verifier.verify(roles.second.number, &issued.value)?;
    report.line(&format!(
        "           verified locally: {} by key {}, iss, sub, aud, scope, nbf, iat, exp (in {} s), wlcg.ver 1.0",
        seen.alg, seen.kid, seen.lifetime
    ));

    let active = oauth::active(&roles.first, credentials, &issued.value).await?;
    if !active.value {
        return Err(Fault::NotHeld(format!("node {} reports a new token as inactive", roles.first.number)));
    }
    report.exchange(&roles.first, "POST /introspect", "active", active.took);
    let (issuer, publisher) = (roles.second.number, roles.leader.number);
    report.told(&format!("The token was issued by node {issuer} and verified with the keys that node {publisher} publishes."));
    Ok(verifier)
}
