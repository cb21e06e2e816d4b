//! Redeems a code for the content of a SAML assertion.

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision};
use woad_saml::{Statement, Status};

use super::attributes::{attributes, name_id};
use super::logout::session_index;
use super::request::Pending;
use crate::client::{GrantType, registration};
use crate::code::Codes;
use crate::grant::{self, Grant};
use crate::obstacle::Way;
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::session::LiveSession;
use crate::{backchannel, token};

/// Redeems the code for a request, once, and only in the session in which it was issued. Returns `None` if there is no
/// such code.
///
/// # Errors
/// When storage fails.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (pending, code): (&Pending, &str),
    session: &LiveSession,
) -> Result<TxDecision<Option<Result<Statement, Status>>>, Abort> {
    let found = TokenHash::of_presented(code).map(|hash| tx.get::<Codes>(&(realm.key.clone(), hash))).transpose()?;
    let Some(code) = found.flatten() else { return Ok(TxDecision::NoWrite(None)) };
    let held = code.row.grant()?;
    let Some(client) = crate::client::get(tx, &realm.key, &held.client()?)? else {
        return Ok(TxDecision::NoWrite(None));
    };
    if held.client_id != pending.client
        || held.sid != backchannel::client_sid(tx, &client, session.user().key.1, &session.sid())?
        || code.row.redirect_uri != pending.request.consumer
    {
        return Ok(TxDecision::NoWrite(None));
    }
    tx.delete::<Codes>(&code.key)?;
    let told = statement(tx, realm, pending, (held, session))?;
    if let Ok(told) = &told {
        backchannel::note(
            tx,
            &session.user().key,
            (&session.sid(), &held.sid),
            &held.client()?,
            Some(told.name_id.clone()),
        )?;
        registration::note_use(tx, realm, &held.client()?)?;
    }
    Ok(TxDecision::Commit(Some(told)))
}

fn statement(
    tx: &Tx<'_>,
    realm: &Stored<Realms>,
    pending: &Pending,
    (held, session): (&Grant, &LiveSession),
) -> Result<Result<Statement, Status>, Abort> {
    let live = grant::live(tx, &realm.key, held, Way::of_grant(GrantType::AuthorizationCode, false))?;
    let live = live.ok().filter(|live| live.client.row.active);
    let Some((saml, live)) = live.and_then(|live| Some((live.client.row.saml.clone()?, live))) else {
        return Ok(Err(Status::RequestDenied));
    };
    if pending.request.force && session.auth_time_ms() < pending.came_ms {
        return Ok(Err(if pending.request.passive { Status::NoPassive } else { Status::RequestDenied }));
    }
    let Some(context) = pending.context(session.amr()) else { return Ok(Err(Status::NoAuthnContext)) };
    let session_index = session_index(tx, &session.user().key, &pending.client, &held.sid)?;
    let claims = token::claims_without_token(tx, realm, live, &held.scopes()?)?;
    let name_id = name_id(&saml, &pending.request.name_format, &claims, &session_index);
    Ok(name_id.ok_or(Status::InvalidNameIdPolicy).map(|name_id| Statement {
        attributes: attributes(&saml, &claims),
        audience: saml.application.entity_id,
        recipient: saml.encrypt.then_some(saml.application.encryption_certificate),
        name_id,
        session_index,
        signed_in: session.auth_time_ms() / 1000,
        context,
    }))
}
