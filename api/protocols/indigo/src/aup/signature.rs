//! `/iam/aup/signature`: users' AUP signatures.

use axum::Json;
use raft_store_core::Read;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_identity::rules;
use woad_identity::step::Stop;

use super::object::Aup;
use super::{no_account, not_defined, of_signature};
use crate::objects::{Moment, Shown, text_of};
use crate::operation::{Call, Empty, Made, MemberCall};

/// The user who signed.
#[derive(Debug, Serialize, JsonSchema)]
struct Account {
    uuid: String,
    username: String,
    name: String,
}

/// A user's AUP signature.
#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct Signature {
    aup: Aup,
    account: Account,
    #[serde(rename = "signatureTime")]
    signed: String,
}

/// The time at which a user signed the AUP.
#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct SignedAt {
    /// Defaults to the current time.
    signature_time: Moment,
}

/// Parses the user ID in the path.
fn account(call: &MemberCall) -> Result<UserId, IamError> {
    let id = call.parameter(0);
    UserId::parse(id).map_err(|_| no_account(id))
}

fn signature(call: &MemberCall, read: &impl Read, right: Right, id: UserId) -> Result<Signature, Stop<IamError>> {
    let (realm, seen) = (call.realm(read)?, call.see(read, right)?);
    let person = seen.user(id)?.ok_or_else(|| no_account(&id.to_string()))?;
    let aup = Aup::new(&realm.row, rules::get(read, &realm.key)?.ok_or_else(not_defined)?);
    let username = person.row.user_name.clone();
    let signed_ms = rules::signed_ms(&person.row);
    let signed_ms =
        signed_ms.ok_or_else(|| IamError::not_found(format!("AUP signature not found for user '{username}'")))?;
    let name = Shown::new(seen, &realm.row).member(&person).display;
    let account = Account { uuid: id.to_string(), username, name };
    Ok(Signature { aup, account, signed: text_of(signed_ms) })
}

pub(super) async fn own(call: Call) -> Result<Json<Signature>, IamError> {
    let id = call.person()?;
    call.read(|view| signature(&call, view, Right::ReadPerson(id), id)).await.map(Json)
}

pub(super) async fn show(call: Call) -> Result<Json<Signature>, IamError> {
    let id = account(&call)?;
    let right = if call.caller.person() == Some(id) { Right::ReadPerson(id) } else { Right::ReadAccount(id) };
    call.read(|view| signature(&call, view, right, id)).await.map(Json)
}

pub(super) async fn sign(call: Call) -> Result<Empty<201>, IamError> {
    let id = call.person()?;
    let done = call.transact(|tx| {
        Ok(rules::sign(tx, call.realm_id(), id, None, &call.caller)?
            .into_inner()
            .map_err(|error| of_signature(error, id))?)
    });
    done.await.map(|_| Empty)
}

pub(super) async fn sign_for(call: Call<SignedAt>) -> Result<Made<Signature>, IamError> {
    let at = if call.has_body() { call.body(Right::Administer).await? } else { SignedAt::default() };
    let id = account(&call);
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let (id, at) = (id.clone()?, at.signature_time.0);
        match signature(&call, tx, Right::Administer, id) {
            // Nothing to change: INDIGO IAM's importer sends the same signature every night.
            Ok(known) if at.is_some_and(|at| text_of(at) == known.signed) => return Ok(known),
            Err(abort @ Stop::Abort(_)) => return Err(abort),
            Ok(_) | Err(Stop::Answer(_)) => {}
        }
        rules::sign_for(tx, call.realm_id(), id, at, &call.caller)?
            .into_inner()
            .map_err(|error| of_signature(error, id))?;
        signature(&call, tx, Right::Administer, id)
    });
    Ok(Made(done.await?.answer))
}

pub(super) async fn ask(call: Call) -> Result<Empty<204>, IamError> {
    let (id, random) = (account(&call), call.services.random()?);
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let (realm, id) = (call.realm(tx)?, id.clone()?);
        let asked = woad_enrolment::rules::ask(tx, &realm, id, random, &call.caller)?;
        asked.into_inner().map_err(|error| of_signature(error, id))?;
        Ok(())
    });
    done.await.map(|_| Empty)
}
