//! `PUT /iam/account/{id}/endTime`.

use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::step::Step;
use woad_identity::user;

use super::existing;
use crate::fields::account;
use crate::objects::Moment;
use crate::operation::{Call, Empty};

/// An account's new end time.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct EndTime {
    /// If omitted, the account never expires.
    #[serde(default)]
    end_time: Moment,
}

pub(super) async fn set(call: Call<EndTime>) -> Result<Empty<200>, IamError> {
    let id = account(&call, 0);
    let right = id.as_ref().map_or(Right::Administer, |id| Right::SetEnd(*id));
    let end = call.body(right).await?.end_time.0;
    let id = id?;
    let done = call.transact(|tx| {
        existing(&call, tx, right, id)?;
        user::set_end_time(tx, call.realm_id(), id, end, &call.caller).step()?;
        Ok(())
    });
    done.await.map(|_| Empty)
}
