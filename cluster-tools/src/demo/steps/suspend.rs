//! Demo step: a user signs in on one node and is suspended on another. Every node then rejects the user's tokens.

use std::time::Instant;

use serde_json::Value;
use woad_admin_api::user::SUSPEND;

use super::{DemoCredentials, SeededRealm};
use crate::admin::{ApiCall, format_reference};
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::reporter::Reporter;
use crate::demo::user_flows::{self, RefreshOutcome, UserTokens};

pub(super) async fn run(
    cluster: &DemoCluster,
    credentials: &DemoCredentials,
    seeded: &SeededRealm,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    let roles = cluster.fetch_roles().await?;
    let login_node = &roles.first_follower;
    let token_node = &roles.second_follower;
    let admin_node = &roles.leader;
    let client = &seeded.public_client_id;
    let bob = &seeded.bob;

    let signed_in = user_flows::sign_in(login_node, client, bob).await?;
    let (code, verifier, visited) = signed_in.value;
    let result = format!("{} signs in and consents; an authorization code", bob.name);
    reporter.print_request(login_node, &visited.join(", "), &result, signed_in.elapsed);
    let tokens = user_flows::exchange_code(token_node, client, &code, &verifier).await?;
    reporter.print_request(token_node, "POST /token (code, PKCE)", "access, refresh and ID token", tokens.elapsed);
    let UserTokens { access, refresh } = tokens.value;

    for node in &cluster.nodes {
        let userinfo = user_flows::fetch_userinfo(node, &access).await?;
        let info = userinfo
            .value
            .ok_or_else(|| DemoError::CheckFailed(format!("node {} rejects a new token", node.number)))?;
        if info.get("preferred_username").and_then(Value::as_str) != Some(&bob.name) {
            return Err(DemoError::CheckFailed(format!(
                "node {} identifies {} as a different user",
                node.number, bob.name
            )));
        }
        let groups = info.get("wlcg.groups").map_or_default(Value::to_string);
        reporter.print_request(node, "GET /userinfo", &format!("{}, groups {groups}", bob.name), userinfo.elapsed);
    }

    let started = Instant::now();
    let call = ApiCall::new(&SUSPEND, &[&credentials.realm, &format_reference(&bob.name)]);
    let result = admin_node.call_admin(call).await?;
    if result.get("status").and_then(Value::as_str) != Some("suspended") {
        return Err(DemoError::CheckFailed(format!("{} is not suspended", bob.name)));
    }
    let request = format!("POST /v1/realms/{}/users/{}/suspend", credentials.realm, bob.name);
    reporter.print_request(admin_node, &request, "suspended", started.elapsed());

    for node in &cluster.nodes {
        let violation = |problem: &str| {
            DemoError::CheckFailed(format!("node {}: {problem}, although the user is suspended", node.number))
        };
        let active = user_flows::check_active(node, credentials, &access).await?;
        if active.value {
            return Err(violation("a token is active"));
        }
        reporter.print_request(node, "POST /introspect", "inactive", active.elapsed);
        let userinfo = user_flows::fetch_userinfo(node, &access).await?;
        if userinfo.value.is_some() {
            return Err(violation("userinfo accepts a token"));
        }
        reporter.print_request(node, "GET /userinfo", "401", userinfo.elapsed);
        let refreshed = user_flows::refresh(node, client, &refresh).await?;
        match refreshed.value {
            RefreshOutcome::Accepted => return Err(violation("a token is refreshed")),
            RefreshOutcome::Rejected(description) => {
                reporter.print_request(node, "POST /token (refresh)", &description, refreshed.elapsed);
            }
        }
    }

    let login_number = login_node.number;
    let admin_number = admin_node.number;
    reporter.print_result(&format!(
        "{} signed in on node {login_number} and was suspended on node {admin_number}: all three nodes rejected his tokens \
         immediately.",
        bob.name
    ));

    let account = user_flows::open_account_page(admin_node, &seeded.alice).await?;
    let result = format!("{}, who is not suspended, is signed in", seeded.alice.name);
    reporter.print_request(admin_node, &account.value.join(", "), &result, account.elapsed);
    Ok(())
}
