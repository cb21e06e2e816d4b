//! Shared Signals: CAEP 1.0 events for revoked sessions and changed credentials, sent as Security Event Tokens (RFC
//! 8417).

use raft_store_core::{AbortError, Read};
use serde_json::{Value, json};
use woad_identity::authentication::backchannel_logout;
use woad_identity::events::subscription;
use woad_identity::tokens::keys::KeyCache;
use woad_identity::{ClientId, UserId, unchecked};

use super::delivery::DeliveryTarget;
use super::published_event::{DeliveryMessage, PublishedEvent};

const SESSION_REVOKED: &str = "https://schemas.openid.net/secevent/caep/event-type/session-revoked";
const CREDENTIAL_CHANGE: &str = "https://schemas.openid.net/secevent/caep/event-type/credential-change";

/// Returns the CAEP event type for an audit event, with the claims specific to that type.
fn to_caep_event(event: &PublishedEvent) -> Option<(&'static str, Value)> {
    let factor = match event.detail("kind") {
        "passkey" => "fido2-roaming",
        "recovery_codes" => "pin",
        _ => "app",
    };
    // The CAEP Interoperability Profile requires `reason_admin`.
    let session_revoked = |reason: &str| (SESSION_REVOKED, json!({ "reason_admin": { "en": reason } }));
    let credential_change = |credential: &str, change: &str, reason: &str| {
        (
            CREDENTIAL_CHANGE,
            json!({ "credential_type": credential, "change_type": change, "reason_admin": { "en": reason } }),
        )
    };
    Some(match event.name.as_str() {
        "session.end" => session_revoked("A session was terminated"),
        "session.sign_out" => session_revoked("The user signed out"),
        "user.end_access" => session_revoked("The user's sessions and tokens were revoked"),
        "user.suspend" => session_revoked("The account was suspended"),
        "user.expire" => session_revoked("The account expired"),
        "user.expire_login" => session_revoked("The sign-in at the identity provider expired"),
        "idm.user_missing" => session_revoked("The identity source no longer lists the user"),
        "user.delete" => session_revoked("The account was deleted"),
        "user.set_password" => credential_change("password", "update", "The password was changed"),
        "user.remove_password" => credential_change("password", "delete", "The password was removed"),
        "user.add_factor" => credential_change(factor, "create", "An MFA factor was added"),
        "user.remove_factor" => credential_change(factor, "delete", "An MFA factor was removed"),
        _ => return None,
    })
}

pub(super) fn build_message(
    read: &dyn Read,
    keys: &KeyCache,
    target: &DeliveryTarget,
    event: &PublishedEvent,
) -> Result<Result<Option<DeliveryMessage>, &'static str>, AbortError> {
    let user = if event.name.starts_with("idm.") { event.detail("user") } else { &event.object };
    let (Some((kind, mut claims)), Ok(user_id)) = (to_caep_event(event), UserId::parse(user)) else {
        return Ok(Ok(None));
    };
    let realm = &target.realm;
    let client_id = &target.subscription.row.application;
    let client = ClientId::parse(client_id).ok().map(|id| unchecked::client::get(read, &realm.key, &id)).transpose()?;
    let Some(client) = client.flatten() else { return Ok(Err("the subscription's application has been deleted")) };
    let knows_sessions = backchannel_logout::receives_sid(&client.row);
    // An event without a session would sign the user out on all of their devices.
    if event.name == "session.sign_out" && !knows_sessions {
        return Ok(Ok(None));
    }
    let initiator = match (event.actor.get("kind").and_then(Value::as_str), event.actor.get("id")) {
        (Some("system"), _) => "system",
        (Some("anonymous"), _) => "user",
        (_, Some(id)) if *id == event.object => "user",
        _ => "admin",
    };
    if let Some(claims) = claims.as_object_mut() {
        claims.insert("event_timestamp".to_owned(), event.timestamp.seconds().into());
        claims.insert("initiating_entity".to_owned(), initiator.into());
    }
    let user = json!({ "format": "iss_sub", "iss": realm.row.issuer, "sub": unchecked::client::pairwise_subject(read, &client, user_id)?.to_string() });
    let subject = match event.detail(if event.details.contains_key("sid") { "sid" } else { "session" }) {
        session if kind == SESSION_REVOKED && !session.is_empty() && knows_sessions => {
            let session = backchannel_logout::client_sid(read, &client, user_id, session)?;
            json!({ "format": "complex", "user": user, "session": { "format": "opaque", "id": session } })
        }
        _ => user,
    };
    // The token has neither `sub` nor `exp`, so that it cannot be mistaken for another kind of token.
    let claims = json!({
        "iss": realm.row.issuer, "aud": client_id, "iat": read.now().seconds(), "jti": event.id, "txn": event.id,
        "sub_id": subject, "events": { kind: claims },
    });
    let token = subscription::sign_security_event_token(read, &realm.row, keys, &client, &claims)?;
    let message =
        token.map(|body| DeliveryMessage { id: event.id.clone(), media_type: "application/secevent+jwt", body });
    Ok(message.map(Some).ok_or("there is no signing key for the subscription's application"))
}
