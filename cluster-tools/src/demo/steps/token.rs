//! Demo step: a token is issued by one node, verified with the keys that another publishes, and introspected on the
//! third.

use serde_json::Value;

use super::DemoCredentials;
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::oauth;
use crate::demo::reporter::Reporter;
use crate::demo::verify::TokenVerifier;

const DISCOVERY_PATH: &str = "/.well-known/openid-configuration";

pub(super) async fn run(
    cluster: &DemoCluster,
    credentials: &DemoCredentials,
    reporter: &Reporter,
) -> Result<TokenVerifier, DemoError> {
    let roles = cluster.fetch_roles().await?;
    // The realm was created through the first follower, so the second has it only through replication.
    let issued = oauth::request_token(&roles.second_follower, credentials).await?;
    let summary = format!("a wlcg token, scope {}", oauth::SCOPE);
    reporter.print_request(&roles.second_follower, "POST /token (client_credentials)", &summary, issued.elapsed);

    let discovery = oauth::fetch_document(&roles.leader, DISCOVERY_PATH).await?;
    let published = discovery.value.get("issuer").and_then(Value::as_str);
    if published != Some(&credentials.issuer) {
        return Err(DemoError::CheckFailed(format!("node {} publishes a different issuer", roles.leader.number)));
    }
    reporter.print_request(&roles.leader, &format!("GET {DISCOVERY_PATH}"), "the realm's issuer", discovery.elapsed);

    let keys = oauth::fetch_document(&roles.leader, "/jwk").await?;
    let verifier = TokenVerifier::new(keys.value, credentials)?;
    reporter.print_request(&roles.leader, "GET /jwk", &format!("{} public keys", verifier.key_count()), keys.elapsed);
    let verified = verifier.verify(roles.second_follower.number, &issued.value)?;
    reporter.print_detail(&format!(
        "           verified locally: {} by key {}, iss, sub, aud, scope, nbf, iat, exp (in {} s), wlcg.ver 1.0",
        verified.alg, verified.kid, verified.lifetime_seconds
    ));

    let active = oauth::check_active(&roles.first_follower, credentials, &issued.value).await?;
    if !active.value {
        return Err(DemoError::CheckFailed(format!(
            "node {} reports a new token as inactive",
            roles.first_follower.number
        )));
    }
    reporter.print_request(&roles.first_follower, "POST /introspect", "active", active.elapsed);
    let issuer = roles.second_follower.number;
    let publisher = roles.leader.number;
    reporter.print_result(&format!(
        "The token was issued by node {issuer} and verified with the keys that node {publisher} publishes."
    ));
    Ok(verifier)
}
