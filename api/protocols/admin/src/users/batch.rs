//! Creates several users in one transaction, for imports. Each transaction costs a round trip to the disks of a quorum.

use axum::Json;
use raft_store_core::Tx;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::user::{CreateUsersRequest, MAX_BATCH_SIZE};
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::transaction_step::HandlerError;

use super::create::UserCreationPlan;
use super::read_realm;
use crate::call::{AdminCall, bad_request};

/// The outcome for each user in a batch.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "BatchView")]
pub(crate) struct CreateUsersResponse {
    /// `created`, `exists` or `refused` for each user, in request order. To learn why a user was rejected, create that
    /// user in a separate request.
    outcomes: Vec<&'static str>,
}

/// Encodes the outcomes for the `Idempotency-Key` record, one character each.
fn encode_outcomes(outcomes: &[&'static str]) -> String {
    outcomes.iter().filter_map(|outcome| outcome.chars().next()).collect()
}

fn decode_outcomes(encoded: &str) -> Vec<&'static str> {
    let decode_outcome = |code| match code {
        'c' => "created",
        'e' => "exists",
        _ => "refused",
    };
    encoded.chars().map(decode_outcome).collect()
}

/// Handles `POST /v1/realms/{realm}/users/batch`.
pub(crate) async fn create(call: AdminCall<CreateUsersRequest>) -> Result<Json<CreateUsersResponse>, Problem> {
    let users = &call.body.users;
    if !(1..=MAX_BATCH_SIZE).contains(&users.len()) {
        return Err(bad_request(format!("users: must have between 1 and {MAX_BATCH_SIZE}, not {}", users.len())));
    }
    if users.iter().any(|user| user.password.is_some()) {
        return Err(bad_request(
            "a user with a password cannot be created in a batch: hashing is too slow for a transaction",
        ));
    }
    let (realm_id, realm) = read_realm(&call).await?;
    let key = call.idempotency_key(realm_id.as_str())?;
    let mut plans = Vec::with_capacity(users.len());
    for user in users {
        // A malformed record is rejected without affecting the others.
        plans.push(UserCreationPlan::prepare(&call, &realm, user).await.ok().map(|plan| (plan, user.id.is_some())));
    }
    let create_all = |tx: &mut Tx<'_>| -> Result<Vec<&'static str>, HandlerError<Problem>> {
        let mut outcomes = Vec::with_capacity(plans.len());
        for plan in &plans {
            outcomes.push(match plan {
                Some((plan, id_given)) => plan.execute_in_batch(tx, &call, *id_given)?,
                None => "refused",
            });
        }
        Ok(outcomes)
    };
    let result = call
        .transact(|tx| create_once(tx, key.as_ref(), |outcomes: &Vec<_>| encode_outcomes(outcomes), create_all))
        .await?;
    let outcomes = match result.value {
        CreateOutcome::Created(outcomes) => outcomes,
        CreateOutcome::Replayed(encoded) => decode_outcomes(&encoded),
    };
    Ok(Json(CreateUsersResponse { outcomes }))
}
