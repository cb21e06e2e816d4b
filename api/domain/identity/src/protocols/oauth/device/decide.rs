//! Approves or denies a device's request.

use raft_store_core::{Abort, Read, Stored, Tx};
use serde_json::json;

use super::look::{NotAsked, ask, find, settled, waits};
use super::record::{DeviceCode, DeviceCodes, State};
use super::user_code::UserCode;
use super::{APPROVED_LIFE_MS, ENDED_KEPT_MS};
use crate::Decided;
use crate::access::{self, Caller, Right};
use crate::client::registration;
use crate::grant::Grant;
use crate::realm::Realms;
use crate::scope::ScopeList;
use crate::session::LiveSession;

/// Approves the request with this user code, so that the device gets tokens with the scopes that the page showed. A
/// repeated approval by the same user changes nothing, so the form can be submitted twice. `grant_id` must be fresh
/// random bytes.
///
/// # Errors
/// Inner: see [`NotAsked`]. Outer: when storage fails.
pub fn approve(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    session: &LiveSession,
    (entered, shown): (UserCode, &ScopeList),
    grant_id: &[u8; 16],
    caller: &Caller,
) -> Decided<(), NotAsked> {
    let user = session.user().key.1;
    let answer = match find(tx, &realm.key, user, entered, caller)? {
        Ok(code) if is_approved_by(&code.row, session)? => Ok(()),
        Ok(code) => match waits(tx, &code)? {
            Ok(()) => approve_waiting(tx, realm, session, (code, shown), grant_id, caller)?,
            Err(closed) => Err(closed),
        },
        Err(why) => Err(why),
    };
    settled(tx, answer)
}

fn is_approved_by(code: &DeviceCode, session: &LiveSession) -> Result<bool, Abort> {
    if !matches!(code.state()?, State::Approved | State::Redeemed) {
        return Ok(false);
    }
    let (_, grant) = code.grant()?;
    Ok(grant.user()? == session.user().key.1)
}

fn approve_waiting(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    session: &LiveSession,
    (code, shown): (Stored<DeviceCodes>, &ScopeList),
    grant_id: &[u8; 16],
    caller: &Caller,
) -> Result<Result<(), NotAsked>, Abort> {
    let ask = match ask(tx, realm, session, &code.row)? {
        Ok(ask) if ask.scopes != *shown => return Ok(Err(NotAsked::Changed)),
        Ok(ask) => ask,
        Err(why) => return Ok(Err(why)),
    };
    let (user, client) = (session.user().key.1, &ask.client.key.1);
    let allowed = access::may(tx, &realm.key, caller, Right::ActFor(user))?;
    registration::claim(tx, &ask.client, user)?;
    let audience = code.row.request()?.audience();
    let ends = code.row.ends_ms.max(tx.now().plus_ms(APPROVED_LIFE_MS).0);
    let row = DeviceCode {
        state: State::Approved.stored(),
        ends_ms: ends,
        expires_ms: ends.saturating_add(ENDED_KEPT_MS),
        grant: Some(Grant::new(tx, client, session, &ask.scopes, &audience)),
        grant_id: grant_id.to_vec(),
        ..code.row
    };
    let changes = json!({
        "client": client.as_str(),
        "scope": ask.scopes.to_string(),
        "asked_from": ask.address,
    });
    allowed.record(tx, "device_code.approve", &user.to_string(), changes)?;
    put(tx, code.key, row)?;
    Ok(Ok(()))
}

/// Denies the request with this user code; the device learns of it when it polls. Any user who knows the code may do
/// this.
///
/// # Errors
/// Inner: see [`NotAsked`]. Outer: when storage fails.
pub fn deny(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    session: &LiveSession,
    entered: UserCode,
    caller: &Caller,
) -> Decided<(), NotAsked> {
    let user = session.user().key.1;
    let answer = match find(tx, &realm.key, user, entered, caller)? {
        Ok(code) if code.row.state()? == State::Denied => Ok(()),
        Ok(code) => {
            let waits = waits(tx, &code)?;
            if waits.is_ok() {
                let allowed = access::may(tx, &realm.key, caller, Right::ActFor(user))?;
                let changes = json!({
                    "client": code.row.request()?.client_id(),
                    "asked_from": code.row.address(),
                });
                allowed.record(tx, "device_code.deny", &user.to_string(), changes)?;
                put(tx, code.key, DeviceCode { state: State::Denied.stored(), ..code.row })?;
            }
            waits
        }
        Err(why) => Err(why),
    };
    settled(tx, answer)
}

/// Replaces a record. The user code does not change, so it cannot conflict with another record.
pub(super) fn put(
    tx: &mut Tx<'_>,
    key: <DeviceCodes as raft_store_core::Table>::Key,
    row: DeviceCode,
) -> Result<(), Abort> {
    tx.put::<DeviceCodes>(key, row)?.map_err(|_| Abort::corrupt("another device code has this user code"))
}
