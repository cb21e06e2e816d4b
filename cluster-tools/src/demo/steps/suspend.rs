//! Demo step: a user signs in on one node and is suspended on another. Every node then rejects the user's tokens.

use std::time::Instant;

use serde_json::Value;
use woad_admin_api::user::SUSPEND;

use super::{Credentials, Loaded};
use crate::admin::{Call, reference};
use crate::demo::fault::Fault;
use crate::demo::person::{self, Says, Tokens};
use crate::demo::report::Report;
use crate::demo::world::World;

pub(super) async fn run(
    world: &World,
    credentials: &Credentials,
    loaded: &Loaded,
    report: &Report,
) -> Result<(), Fault> {
    let roles = world.roles().await?;
    let (browser, exchanger, suspender) = (&roles.first, &roles.second, &roles.leader);
    let (client, bob) = (&loaded.application, &loaded.bob);

    let signed_in = person::sign_in(browser, client, bob).await?;
    let (code, verifier, seen) = signed_in.value;
    let answer = format!("{} signs in and consents; an authorization code", bob.name);
    report.exchange(browser, &seen.join(", "), &answer, signed_in.took);
    let tokens = person::exchange(exchanger, client, (&code, &verifier)).await?;
    report.exchange(exchanger, "POST /token (code, PKCE)", "access, refresh and ID token", tokens.took);
    let Tokens { access, refresh } = tokens.value;

    for site in &world.sites {
        let who = person::userinfo(site, &access).await?;
        let info = who.value.ok_or_else(|| Fault::NotHeld(format!("node {} rejects a new token", site.number)))?;
        if info.get("preferred_username").and_then(Value::as_str) != Some(&bob.name) {
            return Err(Fault::NotHeld(format!("node {} identifies {} as a different user", site.number, bob.name)));
        }
        let groups = info.get("wlcg.groups").map(Value::to_string).unwrap_or_default();
        report.exchange(site, "GET /userinfo", &format!("{}, groups {groups}", bob.name), who.took);
    }

    let started = Instant::now();
    let call = Call::ask(&SUSPEND, &[&credentials.realm, &reference(&bob.name)]);
    let answer = suspender.admin(call).await?;
    if answer.get("status").and_then(Value::as_str) != Some("suspended") {
        return Err(Fault::NotHeld(format!("{} is not suspended", bob.name)));
    }
    let request = format!("POST /v1/realms/{}/users/{}/suspend", credentials.realm, bob.name);
    report.exchange(suspender, &request, "suspended", started.elapsed());

    for site in &world.sites {
        let held = |what: &str| Fault::NotHeld(format!("node {}: {what}, although the user is suspended", site.number));
        let active = person::active(site, credentials, &access).await?;
        if active.value {
            return Err(held("a token is active"));
        }
        report.exchange(site, "POST /introspect", "inactive", active.took);
        let who = person::userinfo(site, &access).await?;
        if who.value.is_some() {
            return Err(held("userinfo accepts a token"));
        }
        report.exchange(site, "GET /userinfo", "401", who.took);
        let again = person::refresh(site, client, &refresh).await?;
        match again.value {
            Says::Good => return Err(held("a token is refreshed")),
            Says::Refused(words) => report.exchange(site, "POST /token (refresh)", &words, again.took),
        }
    }

    let (here, there) = (browser.number, suspender.number);
    report.told(&format!(
        "{} signed in on node {here} and was suspended on node {there}: all three nodes rejected his tokens \
         immediately.",
        bob.name
    ));

    let account = person::account(suspender, &loaded.alice).await?;
    let answer = format!("{}, who is not suspended, is signed in", loaded.alice.name);
    report.exchange(suspender, &account.value.join(", "), &answer, account.took);
    Ok(())
}
