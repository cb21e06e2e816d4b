//! Creates several users in one transaction, for imports. Each transaction costs a round trip to the disks of a quorum.

use axum::Json;
use raft_store_core::Tx;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::user::{CreateUsers, MOST_AT_ONCE};
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::step::Stop;

use super::create::Plan;
use super::realm_of;
use crate::call::{Call, bad};

/// The outcome for each user in a batch.
#[derive(Serialize, JsonSchema)]
pub(crate) struct BatchView {
    /// `created`, `exists` or `refused` for each user, in request order. To learn why a user was rejected, create that
    /// user in a separate request.
    outcomes: Vec<&'static str>,
}

/// Encodes the outcomes for the `Idempotency-Key` record, one character each.
fn letters(outcomes: &[&'static str]) -> String {
    outcomes.iter().filter_map(|outcome| outcome.chars().next()).collect()
}

fn of_letters(letters: &str) -> Vec<&'static str> {
    let outcome = |letter| match letter {
        'c' => "created",
        'e' => "exists",
        _ => "refused",
    };
    letters.chars().map(outcome).collect()
}

pub(crate) async fn create(call: Call<CreateUsers>) -> Result<Json<BatchView>, Problem> {
    let users = &call.body.users;
    if !(1..=MOST_AT_ONCE).contains(&users.len()) {
        return Err(bad(format!("users: must have between 1 and {MOST_AT_ONCE}, not {}", users.len())));
    }
    if users.iter().any(|user| user.password.is_some()) {
        return Err(bad(
            "a user with a password can't be created in a batch: hashing takes longer than a transaction may",
        ));
    }
    let (realm_id, realm) = realm_of(&call).await?;
    let key = call.idempotency_key(realm_id.as_str())?;
    let mut plans = Vec::with_capacity(users.len());
    for user in users {
        // A malformed record is rejected without affecting the others.
        plans.push(Plan::of(&call, &realm, user).await.ok().map(|plan| (plan, user.id.is_some())));
    }
    let make = |tx: &mut Tx<'_>| -> Result<Vec<&'static str>, Stop<Problem>> {
        let mut outcomes = Vec::with_capacity(plans.len());
        for plan in &plans {
            outcomes.push(match plan {
                Some((plan, id_given)) => plan.try_out(tx, &call, *id_given)?,
                None => "refused",
            });
        }
        Ok(outcomes)
    };
    let done = call.transact(|tx| idempotent(tx, key.as_ref(), |outcomes: &Vec<_>| letters(outcomes), make)).await?;
    let outcomes = match done.answer {
        Creation::Made(outcomes) => outcomes,
        Creation::Replayed(letters) => of_letters(&letters),
    };
    Ok(Json(BatchView { outcomes }))
}
